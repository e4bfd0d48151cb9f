//! The words that all tables share: the marks of their cells, and the reasons for them.

use document::text::capitalised;

use crate::kit::covered::Covered;
use crate::kit::mark::Mark;

pub(super) const OWN_RETRY: &str = "A holder that gets no answer from its store sends its write again. No lock or fence \
                                    tells the two copies apart; an idempotency key, a unique key or a version check does. \
                                    A late copy can also replace the holder's newer value.";

/// A cell in words, for a reader who has selected it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CellText {
    pub mark: Mark,
    /// The second mark, if `mark` is about the data and the work stops too.
    pub work: Option<Mark>,
    /// True if the scenario as it is has a better result.
    pub is_new: bool,
    /// The result, and the fault of the cell's run: "Damage if the holder is paused."
    pub result: String,
    /// The runs that a result without damage rests on, or the reason why it is unknown; may be empty.
    pub basis: String,
    /// True if the result is unknown only for lack of budget.
    pub can_search_longer: bool,
}

impl CellText {
    /// `covered` is `None` for a cell that is a single run.
    pub(super) fn new(mark: Mark, result: String, covered: Option<&Covered>) -> Self {
        let basis = match covered {
            Some(covered) if mark != Mark::Damage => covered.text(),
            Some(_) | None => String::new(),
        };
        let lacks_budget = covered.is_some_and(|covered| !covered.is_complete && !covered.lacks_end_of_job);
        Self {
            mark,
            work: None,
            is_new: false,
            result,
            basis,
            can_search_longer: mark == Mark::Unknown && lacks_budget,
        }
    }

    /// Returns the sign of the mark with its word, or with "new": "! stuck", "✗ new".
    pub fn label(&self) -> String {
        format!("{} {}", self.mark.sign(), self.word()).trim_end().to_owned()
    }

    /// Returns the word after the sign; may be empty.
    pub fn word(&self) -> &'static str {
        if self.is_new_damage() { "new" } else { self.mark.word() }
    }

    fn is_new_damage(&self) -> bool {
        self.is_new && self.mark == Mark::Damage
    }

    /// Explains the marks of these cells, one entry for each: "✓ none found".
    pub fn legend<'a>(cells: impl IntoIterator<Item = &'a Self>) -> Vec<String> {
        let cells: Vec<&Self> = cells.into_iter().collect();
        let is_used = |mark: &Mark| cells.iter().any(|cell| cell.mark == *mark || cell.work == Some(*mark));
        let mut legend = Vec::new();
        for mark in Mark::ALL.into_iter().rev().filter(is_used) {
            let word = if mark.word().is_empty() { String::new() } else { format!("{}: ", mark.word()) };
            legend.push(format!("{} {word}{}", mark.sign(), mark.text()));
            if cells.iter().any(|cell| cell.mark == mark && cell.is_new_damage()) {
                legend.push(format!("{} new: damage only with this remedy", mark.sign()));
            }
        }
        legend
    }
}

impl Mark {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NoneFound => "none-found",
            Self::LostLock => "lost-lock",
            Self::StuckLock => "stuck-lock",
            Self::NotDone => "not-done",
            Self::GrantedTwice => "granted-twice",
            Self::Unknown => "unknown",
            Self::Damage => "damage",
        }
    }

    /// Returns one of ✓, !, ? and ✗.
    pub const fn sign(self) -> &'static str {
        match self {
            Self::NoneFound => "✓",
            Self::LostLock | Self::StuckLock | Self::NotDone | Self::GrantedTwice => "!",
            Self::Unknown => "?",
            Self::Damage => "✗",
        }
    }

    /// Returns the word that tells apart the marks with the sign "!"; empty for the others.
    pub const fn word(self) -> &'static str {
        match self {
            Self::LostLock => "lost",
            Self::StuckLock => "stuck",
            Self::NotDone => "undone",
            Self::GrantedTwice => "twice",
            Self::NoneFound | Self::Unknown | Self::Damage => "",
        }
    }

    /// Returns the meaning: "no damage, but the lock is stuck".
    pub const fn text(self) -> &'static str {
        match self {
            Self::NoneFound => "none found",
            Self::LostLock => "no damage, but a holder loses the lock",
            Self::StuckLock => "no damage, but the lock is stuck",
            Self::NotDone => "no damage, but the job is not done",
            Self::GrantedTwice => "no damage, but two workers have the lock",
            Self::Unknown => "unknown",
            Self::Damage => "damage",
        }
    }
}

/// Returns the sentence of a cell that is unknown although it has runs.
pub(super) fn unknown(covered: Option<&Covered>, left_out: Option<&str>) -> String {
    if let Some(left_out) = left_out {
        return format!("Unknown: no run has damage, but a real system may. {left_out}");
    }
    let reason = match covered {
        Some(covered) if covered.lacks_end_of_job => {
            "the job is too long for a run, so no fault hit its last part"
        }
        Some(covered) if !covered.is_complete => "the runs are so long that the budget ended first",
        Some(_) | None => "a run has not settled, so it could still do damage",
    };
    format!("{}: {reason}.", capitalised(Mark::Unknown.text()))
}

//! The first fixes in a few words: what to do, its effect, its price, and what it does not cover.

use document::remedies::RemedyKind;
use document::text::capitalised;

use super::fixes::{idle, joined};
use crate::kit::failed_run::FailedRun;
use crate::kit::outcome::Failure;
use crate::questions::fixes::order::FIRST;
use crate::questions::fixes::{Fix, Fixes, Purpose};

/// A fix in a few short lines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RemedyLines {
    /// Imperative, with the names of the product's settings: "Raise the lease to 20 s (lockAtMostFor)".
    pub heading: String,
    pub effect: String,
    pub price: String,
    /// The failures that the fix leaves, and the risks that it adds.
    pub limit: String,
    /// Sentences about what the change needs in a real system; may be empty.
    pub precondition: String,
    /// The part of `limit` that no cell of a [`FixTable`](crate::FixTable) shows; may be empty.
    pub risks: String,
}

impl Purpose {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Prevent => "prevent",
            Self::Protect => "protect",
        }
    }

    pub const fn heading(self) -> &'static str {
        match self {
            Self::Prevent => "Stop this from happening",
            Self::Protect => "Make it harmless",
        }
    }
}

impl Fixes {
    /// Number of fixes that a reader is likely to look at.
    pub const FIRST: usize = FIRST;

    /// Says in a sentence or two what goes wrong. [`Fixes::summary`] has all details.
    pub fn headline(&self) -> String {
        self.lead(false).join(" ")
    }

    /// Returns the sentences that limit the whole answer: the assumptions of an import, an incomplete list, and what the model leaves out
    /// of a safe result.
    pub fn caveats(&self) -> Vec<String> {
        let mut sentences = [self.assumed(), self.limits_of_list()].concat();
        if self.needs_no_fix() || self.is_left_open || !self.fixes.is_empty() {
            sentences.extend(self.evidence.condition());
        }
        sentences
    }

    pub(super) fn limits_of_list(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if !self.fixes.is_empty() && self.fixes.iter().all(|fix| fix.is_luck) {
            sentences.push("The changes that were found repair this run only by luck.".to_owned());
        }
        if self.is_cut_short && !self.fixes.is_empty() {
            sentences
                .push("This list may be incomplete: the runs are too long to try every remedy.".to_owned());
        }
        sentences
    }

    /// Describes a fix briefly. [`Fixes::effect_of`], [`Fixes::cost_of`] and [`Fixes::breaks_of`] have all details.
    pub fn lines_of(&self, fix: &Fix) -> RemedyLines {
        let settings: Vec<&str> = fix.remedies.iter().filter_map(|remedy| remedy.setting).collect();
        let names = if settings.is_empty() { String::new() } else { format!(" ({})", settings.join("; ")) };
        let run = self.failures.get(fix.repairs);
        // A risk is part of the limit, which every listed fix shows.
        let kinds = fix.remedies.iter().map(|remedy| remedy.kind);
        let kinds = kinds.filter(|kind| kind.precondition() != kind.risk());
        let preconditions: Vec<&str> = kinds.filter_map(RemedyKind::precondition).collect();
        let remainder = run.and_then(|run| self.remainder(run.failure, fix));
        RemedyLines {
            precondition: preconditions.join(" "),
            risks: remainder.iter().cloned().chain(self.risks_of(fix)).collect::<Vec<_>>().join(" "),
            heading: fix.action() + &names,
            effect: run.map(|run| self.short_effect(run, fix)).unwrap_or_default(),
            price: self.price(fix).unwrap_or_else(|| "Same takeover, same renewals.".to_owned()),
            limit: remainder.into_iter().chain([self.breaks_of(fix)]).collect::<Vec<_>>().join(" "),
        }
    }

    fn short_effect(&self, run: &FailedRun, fix: &Fix) -> String {
        let failure = run.failure;
        let is_of_other_run = fix.repairs > 0 && !run.is_as_written();
        let noun = self.noun(failure);
        if failure == Failure::Stuck {
            format!("In this run, nobody works for {}.", idle(&fix.after))
        } else if !fix.removes && failure == Failure::Lost {
            "The work resumes.".to_owned()
        } else if !fix.removes {
            format!("Less {noun} in this run.")
        } else if fix.is_luck {
            format!("No {noun} in this run, by luck.")
        } else if is_of_other_run {
            format!("No {noun} {}.", self.scope(run))
        } else {
            format!("No {noun} in this run.")
        }
    }

    /// Says that the lock or a grant is still lost in the repaired run. A protection does not promise to keep the lock.
    pub(super) fn remaining_loss(&self, fix: &Fix) -> Option<&'static str> {
        if fix.after.verdict.lost_acks > 0 {
            Some("The lock service still loses a grant.")
        } else if fix.purpose(self) == Purpose::Prevent && fix.after.losses > 0 {
            Some("The holder still loses its lock.")
        } else {
            None
        }
    }

    /// Says what the scenario's own faults still do with a fix, unless [`Fixes::breaks_of`] does.
    fn remainder(&self, failure: Failure, fix: &Fix) -> Option<String> {
        let remains = |other: &Failure| other.occurs_in(&fix.after) && self.new_failure(fix) != Some(*other);
        if let Some(left) = [Failure::Damage, Failure::NoProgress].into_iter().find(remains) {
            Some(format!("Some {} remains.", self.noun(left)))
        } else if failure == Failure::Stuck && !fix.removes {
            Some("The wait is still too long.".to_owned())
        } else {
            self.remaining_loss(fix).map(str::to_owned)
        }
    }
}

impl Fix {
    /// Returns the imperative: "Raise the lease to 20 s".
    pub(super) fn action(&self) -> String {
        capitalised(&joined(&self.remedies, |remedy| &remedy.action))
    }
}

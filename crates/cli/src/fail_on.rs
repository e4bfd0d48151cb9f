//! `--fail-on`: turns the findings of `run`, `search` and `compare` into an exit code.
//!
//! A command passes only if it has looked for the finding and has not seen it. If it cannot tell, the exit code is 3.

use clap::ValueEnum;
use explore::{Cell, Mark, SearchAnswer, SearchEnd};
use scenario::{Assessment, Data, Run, Trial, Verdict};

use crate::CommandOutcome;
use crate::output::print_warning;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum FailOn {
    /// Damaged data
    Damage,
    /// Any safety violation, including damage
    Unsafe,
    /// No finding
    Never,
}

impl FailOn {
    /// Returns the outcome for the findings, which are computed only if they matter. Prints the reason if the outcome
    /// is unknown.
    pub(crate) fn outcome(self, findings: impl FnOnce() -> Findings) -> CommandOutcome {
        let finding = match self {
            Self::Damage => findings().damage,
            Self::Unsafe => findings().violation,
            Self::Never => Finding::Absent,
        };
        match finding {
            Finding::Absent => CommandOutcome::Done,
            Finding::Present => CommandOutcome::Failed,
            Finding::Unknown(reason) => {
                print_warning(&format!("--fail-on cannot decide, because {}", reason.text()));
                CommandOutcome::Unknown
            }
        }
    }
}

/// Result of looking for one kind of harm. The greater of two is the worse one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Finding {
    Absent,
    /// The command cannot tell, for this reason.
    Unknown(Reason),
    Present,
}

/// Of several reasons, the greatest is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reason {
    LeftOut,
    NoResult,
    AtRisk,
    NotSettled,
    NoneJudged,
    NoWork,
    /// Searches stop at a violation, so other faults can still do damage.
    Stopped,
    NotCovered,
    Interrupted,
    NotModelled,
}

impl Reason {
    const fn text(self) -> &'static str {
        match self {
            Self::LeftOut => "the model leaves out something that could do damage with these faults",
            Self::NoResult => "a cell has no result",
            Self::AtRisk => "a cell is at risk",
            Self::NotSettled => "a run has not settled",
            Self::NoneJudged => "no run with a fault was judged",
            Self::NoWork => "no work gets done",
            Self::Stopped => "the search ended at a safety violation without damage",
            Self::NotCovered => "the search ended before it had covered each fault",
            Self::Interrupted => "the search was interrupted",
            Self::NotModelled => "the workers have no common store, so damage is not modelled",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Findings {
    damage: Finding,
    /// Any [safety violation](Assessment::violates_safety).
    pub(crate) violation: Finding,
}

impl Findings {
    const fn both(finding: Finding) -> Self {
        Self { damage: finding, violation: finding }
    }

    fn worst(self, other: Self) -> Self {
        Self { damage: self.damage.max(other.damage), violation: self.violation.max(other.violation) }
    }

    /// Makes an absent finding unknown if the model leaves the effect of the faults open.
    fn unless_open(self, is_open: bool) -> Self {
        if is_open { self.worst(Self::both(Finding::Unknown(Reason::LeftOut))) } else { self }
    }

    /// Judges a run after continuing it until it has settled, because the scenario can end before the damage.
    pub(crate) fn of_run(run: &Run) -> Self {
        let is_cut_short = run.stopped_at.is_some();
        if is_cut_short || run.assessment.data == Data::Damaged {
            return Self::of_assessment(run.assessment, &run.verdict);
        }
        let settled = run.settled();
        let mut findings = Self::of_assessment(settled.assessment, &settled.verdict);
        if run.assessment.violates_safety(&run.verdict) {
            findings.violation = Finding::Present;
        }
        findings.unless_open(run.is_left_open())
    }

    fn of_assessment(assessment: Assessment, verdict: &Verdict) -> Self {
        let otherwise = if assessment.unsettled.is_some() {
            Finding::Unknown(Reason::NotSettled)
        } else {
            Finding::Absent
        };
        Self {
            damage: damage_of(assessment.data),
            violation: if assessment.violates_safety(verdict) { Finding::Present } else { otherwise },
        }
    }

    /// Judges a search. It passes only if it has covered each fault and ended by itself, and all its runs have settled.
    pub(crate) fn of_search(answer: &SearchAnswer) -> Self {
        let result = &answer.result;
        // A repeated write damages data, also if the report shows another run.
        if answer.repeats_write {
            return Self::both(Finding::Present);
        }
        if let Some(found) = &result.found {
            let shown = found.document.scenario().map(|scenario| Trial::new(&scenario).settle());
            let damage = match shown.map(|run| run.assessment.data) {
                Ok(Data::Damaged) => Finding::Present,
                Ok(Data::NotModelled) => Finding::Unknown(Reason::NotModelled),
                Ok(Data::Intact | Data::Open) | Err(_) => Finding::Unknown(Reason::Stopped),
            };
            return Self { damage, violation: Finding::Present };
        }
        let violation = if result.end == SearchEnd::Interrupted {
            Finding::Unknown(Reason::Interrupted)
        } else if !answer.gets_work_done {
            Finding::Unknown(Reason::NoWork)
        } else if !result.unjudged.is_empty() {
            Finding::Unknown(Reason::NotSettled)
        } else if result.judged <= 1 {
            // The first run of a search has no fault.
            Finding::Unknown(Reason::NoneJudged)
        } else if !answer.has_covered_each_fault() {
            Finding::Unknown(Reason::NotCovered)
        } else if answer.is_left_open() {
            Finding::Unknown(Reason::LeftOut)
        } else {
            Finding::Absent
        };
        Self {
            damage: if result.scope.has_store { violation } else { Finding::Unknown(Reason::NotModelled) },
            violation,
        }
    }

    /// Returns the worst findings in rows of `compare`.
    pub(crate) fn of_rows<'a>(rows: impl Iterator<Item = &'a [Option<Cell>]>) -> Self {
        let missing = Self::both(Finding::Unknown(Reason::NoResult));
        let of_row = |cells: &[Option<Cell>]| {
            let does_work = cells.iter().flatten().any(|cell| cell.mark() != Mark::NotDone);
            let has_cells = cells.iter().any(Option::is_some);
            let least = Self::both(if has_cells && !does_work {
                Finding::Unknown(Reason::NoWork)
            } else {
                Finding::Absent
            });
            cells.iter().map(|cell| cell.as_ref().map_or(missing, Self::of_cell)).fold(least, Self::worst)
        };
        rows.map(of_row).reduce(Self::worst).unwrap_or(missing)
    }

    fn of_cell(cell: &Cell) -> Self {
        let damage = damage_of(cell.data);
        if cell.has_own_retry() {
            Self::both(Finding::Present)
        } else if cell.is_unsafe() {
            let damage = if damage == Finding::Absent { Finding::Unknown(Reason::Stopped) } else { damage };
            Self { damage, violation: Finding::Present }
        } else if cell.is_at_risk {
            Self::both(Finding::Unknown(Reason::AtRisk))
        } else {
            Self {
                damage,
                violation: if cell.data == Data::Open {
                    Finding::Unknown(Reason::NotSettled)
                } else {
                    Finding::Absent
                },
            }
            .unless_open(cell.is_left_open())
        }
    }
}

const fn damage_of(data: Data) -> Finding {
    match data {
        Data::Intact => Finding::Absent,
        Data::NotModelled => Finding::Unknown(Reason::NotModelled),
        Data::Open => Finding::Unknown(Reason::NotSettled),
        Data::Damaged => Finding::Present,
    }
}

#[cfg(test)]
mod tests {
    use document::Document;
    use document::model::FaultKind;
    use explore::{Bounds, CounterexampleSearch};
    use scenario::Unsettled;

    use super::*;

    #[test]
    fn a_search_passes_only_if_it_has_ended_and_judged_all_its_runs() {
        let document = Document::parse(scenario::story("versioned-row").unwrap().text).unwrap();
        let bounds = Bounds { faults: 2, kinds: vec![FaultKind::ClockJump], budget: 600 };
        let mut search = CounterexampleSearch::new(&document, bounds).unwrap();
        assert!(search.advance(u64::MAX));
        let findings = |change: fn(&mut SearchAnswer)| {
            let mut answer = search.answer();
            change(&mut answer);
            Findings::of_search(&answer)
        };
        assert_eq!(findings(|_| {}), Findings::both(Finding::Absent));
        assert_eq!(findings(|answer| answer.repeats_write = true), Findings::both(Finding::Present));
        for unknown in [
            findings(|answer| answer.result.end = SearchEnd::Interrupted),
            findings(|answer| answer.result.unjudged.push((Unsettled::FaultWaits, 1))),
            findings(|answer| answer.gets_work_done = false),
        ] {
            assert!(matches!(
                unknown,
                Findings { damage: Finding::Unknown(_), violation: Finding::Unknown(_) }
            ));
        }
    }
}

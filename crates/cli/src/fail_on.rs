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
                print_warning(&format!("--fail-on cannot decide, because {reason}"));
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
    Unknown(&'static str),
    Present,
}

const NOT_MODELLED: Finding = Finding::Unknown("the workers have no common store, so damage is not modelled");
const NOT_SETTLED: Finding = Finding::Unknown("a run has not settled");
const NO_WORK: Finding = Finding::Unknown("no work gets done");
/// Searches stop at a violation, so other faults can still do damage.
const STOPPED: Finding = Finding::Unknown("the search ended at a safety violation without damage");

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
        findings
    }

    fn of_assessment(assessment: Assessment, verdict: &Verdict) -> Self {
        let otherwise = if assessment.unsettled.is_some() { NOT_SETTLED } else { Finding::Absent };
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
                Ok(Data::NotModelled) => NOT_MODELLED,
                Ok(Data::Intact | Data::Open) | Err(_) => STOPPED,
            };
            return Self { damage, violation: Finding::Present };
        }
        let violation = if result.end == SearchEnd::Interrupted {
            Finding::Unknown("the search was interrupted")
        } else if !answer.gets_work_done {
            NO_WORK
        } else if !result.unjudged.is_empty() {
            NOT_SETTLED
        } else if result.judged <= 1 {
            // The first run of a search has no fault.
            Finding::Unknown("no run with a fault was judged")
        } else if !answer.has_covered_each_fault() {
            Finding::Unknown("the search ended before it had covered each fault")
        } else {
            Finding::Absent
        };
        Self { damage: if result.scope.has_store { violation } else { NOT_MODELLED }, violation }
    }

    /// Returns the worst findings in rows of `compare`.
    pub(crate) fn of_rows<'a>(rows: impl Iterator<Item = &'a [Option<Cell>]>) -> Self {
        let missing = Self::both(Finding::Unknown("a cell has no result"));
        let of_row = |cells: &[Option<Cell>]| {
            let does_work = cells.iter().flatten().any(|cell| cell.mark() != Mark::NotDone);
            let has_cells = cells.iter().any(Option::is_some);
            let least = Self::both(if has_cells && !does_work { NO_WORK } else { Finding::Absent });
            cells.iter().map(|cell| cell.as_ref().map_or(missing, Self::of_cell)).fold(least, Self::worst)
        };
        rows.map(of_row).reduce(Self::worst).unwrap_or(missing)
    }

    fn of_cell(cell: &Cell) -> Self {
        let damage = damage_of(cell.data);
        if cell.has_own_retry() {
            Self::both(Finding::Present)
        } else if cell.is_unsafe() {
            let damage = if damage == Finding::Absent { STOPPED } else { damage };
            Self { damage, violation: Finding::Present }
        } else if cell.is_at_risk {
            Self::both(Finding::Unknown("a cell is at risk"))
        } else {
            Self { damage, violation: if cell.data == Data::Open { NOT_SETTLED } else { Finding::Absent } }
        }
    }
}

const fn damage_of(data: Data) -> Finding {
    match data {
        Data::Intact => Finding::Absent,
        Data::NotModelled => NOT_MODELLED,
        Data::Open => NOT_SETTLED,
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

//! Asks `search` for one fault that does damage to a scenario whose own faults do none.

use document::ValueChange;
use document::model::FaultKind;
use kernel::{SimTime, Span};
use scenario::Trial;
use scenario::facts::{Write, WriteKind};

use super::goal::{Subject, failures};
use super::labels::NO_FAULT;
use super::variations::Range;
use crate::kit::catalogue::{KINDS, Lengths, Role};
use crate::kit::labels::faults;
use crate::kit::new_fault::{NewFault, faults_of};
use crate::kit::shown_run::lasting_for_start;
use crate::kit::trial::scenario_with;
use crate::kit::violation::Sought;
use crate::questions::counterexample::{CounterexampleSearch, SingleFault};

/// Number of runs for a scenario with a failure, whose table has all faults anyway.
const PAUSE_RUNS: u64 = 200;

/// Starts the search with the faults of the table. Beside a failure, it tries only pauses. Returns `None` if the document
/// allows no fault.
pub(super) fn search(subject: &Subject, steps: u64) -> Option<CounterexampleSearch> {
    let has_failure = !failures(subject, &subject.written?).is_empty();
    let faults = if has_failure { (&[FaultKind::Pause][..], PAUSE_RUNS) } else { (&KINDS[..], u64::MAX) };
    let search =
        CounterexampleSearch::for_one_fault(&subject.document, faults, Sought::AnyViolation, &|_| true);
    Some(search.ok()?.with_budget(steps))
}

/// A run that does damage with other faults than those of the document.
#[derive(Clone, Debug)]
pub(super) struct Exposure {
    pub(super) condition: String,
    pub(super) changes: Vec<ValueChange>,
    pub(super) has_fault: bool,
    /// All starts of its fault; `None` also if several servers have it.
    pub(super) range: Option<Range>,
}

impl Exposure {
    pub(super) fn of(subject: &Subject, found: &SingleFault) -> Option<Self> {
        let document = found.flaw.as_ref()?;
        let Some((fault, at)) = &found.fault else {
            return Some(Self {
                condition: NO_FAULT.to_owned(),
                changes: faults_of(document),
                has_fault: false,
                range: None,
            });
        };
        if fault.other_side.is_empty() && fault.on.len() > 1 {
            let condition = faults::clause(fault, Role::Servers);
            let changes = [lasting_for_start(&subject.scenario, *at), faults_of(document)].concat();
            return Some(Self { condition, changes, has_fault: true, range: None });
        }
        let range = Range::of_added(subject, &past_the_race(subject, fault, *at), *at)?;
        let start = range.added_start()?;
        Some(Self {
            condition: range.condition(start),
            changes: range.changes(start),
            has_fault: true,
            range: Some(range),
        })
    }
}

/// Returns a fault with its usual length if only that lets a stale write arrive after one of the successor. With the shortest
/// fault it can arrive before. A version check then rejects the successor, and would seem to be no remedy.
fn past_the_race(subject: &Subject, shortest: &NewFault, at: Span) -> NewFault {
    let overwrites = |fault: &NewFault| {
        let changes =
            [lasting_for_start(&subject.scenario, at), fault.changes(&subject.document, at)].concat();
        let scenario = scenario_with(&subject.document, &changes);
        scenario.is_some_and(|scenario| {
            let writes = Trial::new(&scenario).settle_with_facts().1.writes;
            let Some(stale) = writes.iter().position(|write| write.stale && write.accepted) else {
                return false;
            };
            let is_successors = |write: &Write| {
                write.worker != writes[stale].worker
                    && write.kind != WriteKind::Raise
                    && SimTime::ZERO + at < write.at
            };
            writes[..stale].iter().any(is_successors)
        })
    };
    let usual = Lengths::of(&subject.scenario).long;
    if shortest.has_ends() && shortest.size() < Some(usual) && !overwrites(shortest) {
        let longer = shortest.resized(usual);
        if overwrites(&longer) {
            return longer;
        }
    }
    shortest.clone()
}

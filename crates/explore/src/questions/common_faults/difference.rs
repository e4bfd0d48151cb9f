//! How much a fault changes a run.

use kernel::{ProcessId, SimTime};
use scenario::Run;
use scenario::facts::{Ending, Loss, Write};

use super::sizes;

/// Difference between two runs with the same processes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Difference {
    /// The same grants, ends of leases, holds and decisions of writes.
    None,
    /// Too small to see on a timeline, or only in the number and order of writes.
    Slight,
    /// A lease or a hold begins or ends at a clearly different time.
    Times,
    /// Another worker gets a lock, a lock is lost, a write is decided differently, or an election differs.
    Decisions,
}

impl Difference {
    pub(super) fn of(one: &Run, other: &Run) -> Self {
        let (periods, other_periods) = (periods(one), periods(other));
        let tolerance = sizes::lease(&one.scenario).min(one.scenario.duration.0).scaled(1, 20);
        let is_far = |one: SimTime, other: SimTime| one.max(other).since(one.min(other)) > tolerance;
        let has_moved = |(one, other): (&Period, &Period)| is_far(one.1, other.1) || is_far(one.2, other.2);
        let mut leases = one.facts.leases.iter().zip(&other.facts.leases);
        let mut terms = one.facts.leader_terms.iter().zip(&other.facts.leader_terms);
        if leases.any(|(one, other)| one.worker != other.worker)
            || terms.any(|(one, other)| is_far(one.from, other.from))
            || upsets(one) != upsets(other)
        {
            Self::Decisions
        } else if periods.len() != other_periods.len() || periods.iter().zip(&other_periods).any(has_moved) {
            Self::Times
        } else if periods != other_periods || !decisions(one).eq(decisions(other)) {
            Self::Slight
        } else {
            Self::None
        }
    }
}

/// Worker, start and end of a lease or a hold.
type Period = (ProcessId, SimTime, SimTime);

fn periods(run: &Run) -> Vec<Period> {
    let (facts, end) = (&run.facts, run.end());
    let leases = facts.leases.iter().map(|of| (of.worker, of.granted, of.ended.map_or(end, |(at, _)| at)));
    let holds = facts.beliefs.iter().map(|of| (of.worker, of.from, of.ended.map_or(end, |(at, _)| at)));
    leases.chain(holds).collect()
}

fn decisions(run: &Run) -> impl Iterator<Item = impl PartialEq> {
    run.facts.writes.iter().map(|write| (write.worker, write.store, write.kind, write.accepted, write.stale))
}

/// Returns what does not happen in a calm run, without times.
fn upsets(run: &Run) -> impl PartialEq {
    let facts = &run.facts;
    let endings = facts.leases.iter().filter_map(|lease| Some((lease.worker, lease.ended?.1)));
    let losses = facts.beliefs.iter().filter_map(|belief| Some((belief.worker, belief.ended?.1)));
    let count = |has: fn(&Write) -> bool| facts.writes.iter().filter(|write| has(write)).count();
    (
        endings.filter(|(_, ending)| *ending != Ending::Released).collect::<Vec<_>>(),
        losses.filter(|(_, loss)| *loss != Loss::Released).collect::<Vec<_>>(),
        facts.leader_terms.iter().map(|term| term.process).collect::<Vec<_>>(),
        [count(|write| !write.accepted), count(|write| write.stale), count(|write| write.duplicates > 0)],
    )
}

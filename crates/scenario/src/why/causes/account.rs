//! Gathers what the focus needs from the explanation of a run.

use document::model::{Scenario, Shape};
use kernel::{ProcessId, SimTime};

use super::outcome::{self, Outcome};
use super::{Candidate, Explainer, Removal, steps};
use crate::assessment::Assessor;
use crate::facts::{Block, Ending, Lease};
use crate::focus::FocusStep;
use crate::topology::Group;

/// The way to the outcome of a run.
pub(crate) struct Account {
    pub(crate) steps: Vec<FocusStep>,
    /// See [`Focus::cause`](crate::Focus::cause).
    pub(crate) cause: String,
    /// See [`Focus::decisive`](crate::Focus::decisive).
    pub(crate) decisive: Option<(SimTime, SimTime)>,
    /// See [`Focus::settings`](crate::Focus::settings).
    pub(crate) settings: Vec<(Group, String)>,
    /// Processes whose state matters, although they have no step.
    pub(crate) processes: Vec<ProcessId>,
}

pub(crate) fn account(assessor: &Assessor<'_>, scenario: &Scenario) -> Account {
    let activity = &assessor.activity;
    let explainer = Explainer::new(assessor, scenario).unwrap_or_else(|| {
        Explainer::about(assessor, scenario, Outcome::Uneventful, outcome::uneventful(activity))
    });
    let mut causes =
        if explainer.outcome == Outcome::Uneventful { explainer.faults() } else { explainer.candidates() };
    causes.retain(|candidate| candidate.is_cause || explainer.hastened_takeover(candidate));
    let (cause, decisive) = (explainer.cause_line(&causes), explainer.decisive());
    let servers = activity.topology.group(Group::LockService).filter(|_| explainer.servers_disagree());
    let mut settings: Vec<_> = causes.iter().filter_map(setting).collect();
    settings.dedup_by_key(|(group, _)| *group);
    Account {
        steps: steps::of(explainer, &causes),
        cause,
        decisive,
        settings,
        processes: servers.map(|server| server.process).collect(),
    }
}

/// Returns the group that a setting belongs to, with its description. `None` if the cause is not a setting.
fn setting(cause: &Candidate) -> Option<(Group, String)> {
    let group = match cause.removal {
        Removal::Fault(_) | Removal::Offset(_) | Removal::Drift(_) => return None,
        Removal::Lock(_) | Removal::Scenario(_) => Group::LockService,
        Removal::Worker(..) => Group::Workers,
        Removal::Store(..) => Group::Stores,
    };
    Some((group, cause.clause.text.to_string()))
}

impl Explainer<'_> {
    /// Returns the time until which the subject worked, or believed that it held the lock.
    pub(super) fn end_of_hold(&self) -> Option<SimTime> {
        let hold = self.subject.hold?;
        let believed = hold.belief.ended.map(|(at, _)| at);
        Some(
            if self.outcome == Outcome::ConcurrentWork { hold.until } else { believed }
                .unwrap_or(self.activity.end),
        )
    }

    fn decisive(&self) -> Option<(SimTime, SimTime)> {
        let (from, to) = match (self.outcome, self.subject.write) {
            (Outcome::Stuck { .. } | Outcome::Abandoned(_), _) => {
                self.assessor.longest_idle_period().map(|(_, from, until)| (from, until))?
            }
            // A lease that was taken over at once would be a sliver.
            (_, Some(write))
                if let (Some(own), Some(next)) = (self.subject.lease, self.successor())
                    && next.granted.since(own.granted) < write.at.since(next.granted).scaled(1, 20) =>
            {
                (own.granted, next.granted)
            }
            (_, Some(write)) => (self.successor().filter(|_| write.stale)?.granted, write.at),
            (_, None) => (
                self.next_lease()
                    .filter(|_| self.subject.hold.is_some_and(|hold| hold.lost.is_some()))?
                    .granted,
                self.end_of_hold()?,
            ),
        };
        (from < to).then_some((from, to))
    }

    /// Returns true for a wrong clock of a worker that took the subject's lease before its end.
    fn hastened_takeover(&self, candidate: &Candidate) -> bool {
        let (Removal::Offset(host) | Removal::Drift(host)) = candidate.removal else { return false };
        let taker = self.subject.lease.and_then(Lease::taken_early).and(self.next_lease());
        taker.is_some_and(|next| usize::from(self.topology.members[next.worker.index()].host.0) == host)
    }

    /// Returns true if the outcome depends on which servers have the subject's grant.
    fn servers_disagree(&self) -> bool {
        matches!(self.subject.ended(), Some((_, Ending::Forgotten)))
            || (self.topology.shape == Shape::IndependentMajority && self.outcome != Outcome::Uneventful)
    }

    /// Returns the block of a candidate that is a fault.
    pub(super) fn block_of(&self, candidate: &Candidate) -> Option<&Block> {
        let Removal::Fault(index) = candidate.removal else { return None };
        self.facts.blocks.iter().find(|block| usize::from(block.fault.0) == index)
    }
}

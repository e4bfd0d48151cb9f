//! The facts of a run that a log can also show, in the clock times and the parties of that log.

use std::ops::Range;

use document::model::FaultKind;
use kernel::{ProcessId, SimTime};
use scenario::Run;
use scenario::facts::{Belief, Ending, IncidentKind, Loss};

use super::draft::{Draft, restarted};
use crate::time::Millis;

/// A time after all lines.
pub(super) const NEVER: Millis = Millis::MAX / 2;

/// Time in which a worker believed that it held the lock.
pub(super) struct Hold {
    pub(super) worker: String,
    /// `None` if the worker stands for no party.
    pub(super) party: Option<usize>,
    pub(super) from: Millis,
    pub(super) until: Millis,
    /// True if it ended against the worker's will.
    pub(super) is_lost: bool,
}

/// A lease, as the lock service recorded it.
struct Lease {
    party: Option<usize>,
    /// Times of its grant and its renewals.
    answers: Vec<Millis>,
    is_released: bool,
}

pub(super) struct Fault {
    pub(super) kind: FaultKind,
    pub(super) time: Range<Millis>,
    /// Parties that have a worker, and that the fault does not hit.
    spared: Vec<usize>,
}

pub(super) struct Simulated {
    pub(super) starts: Millis,
    pub(super) ends: Millis,
    pub(super) holds: Vec<Hold>,
    pub(super) has_failed_renewal: bool,
    leases: Vec<Lease>,
    fault: Option<Fault>,
}

impl Simulated {
    pub(super) fn new(draft: &Draft, run: &Run) -> Self {
        let (starts, parties, facts) = (draft.starts(), &draft.history.parties, &run.facts);
        let time = |at: SimTime| starts + (at.as_micros() / 1_000) as Millis;
        let party = |worker: ProcessId| {
            let name = run.topology.name(worker);
            parties.iter().position(|party| name == party || name == restarted(party))
        };
        // A log is that of the lock's client, so it ends with that even if the work goes on.
        let crash_of_client = |belief: &Belief| {
            let client = run.topology.stopped_for(belief.worker);
            let mut faults = facts.blocks_at(client, run.topology.host_of(client), belief.from, run.end());
            let crash = faults
                .find(|block| block.from >= belief.from && run.topology.fault(block.fault).kind.is_crash());
            crash.map(|crash| (crash.from, Loss::Crashed))
        };
        let end = |belief: &Belief| {
            belief.ended.into_iter().chain(crash_of_client(belief)).min_by_key(|(at, _)| *at)
        };
        let holds = facts.beliefs.iter().map(|belief| Hold {
            worker: run.topology.name(belief.worker).to_owned(),
            party: party(belief.worker),
            from: time(belief.from),
            until: end(belief).map_or(NEVER, |(at, _)| time(at)),
            is_lost: !matches!(
                end(belief),
                None | Some((_, Loss::Released | Loss::Crashed | Loss::Abandoned))
            ),
        });
        let leases = facts.leases.iter().map(|lease| Lease {
            party: party(lease.worker),
            answers: lease.deadlines.iter().map(|deadline| time(deadline.set)).collect(),
            is_released: matches!(lease.ended, Some((_, Ending::Released))),
        });
        let fault = facts.blocks.first().map(|block| {
            let is_spared = |party: &usize| {
                let process = run.topology.process(&parties[*party]);
                let is_hit = |process| block.affects(process, run.topology.host_of(process));
                process.is_some_and(|process| !is_hit(process) && !is_hit(run.topology.stopped_for(process)))
            };
            Fault {
                kind: run.topology.faults[usize::from(block.fault.0)].kind,
                time: time(block.from)..block.until.map_or(NEVER, time),
                spared: (0..parties.len()).filter(is_spared).collect(),
            }
        });
        Self {
            starts,
            ends: time(run.horizon()),
            holds: holds.collect(),
            has_failed_renewal: facts
                .incidents
                .iter()
                .any(|one| matches!(one.what, IncidentKind::RenewalFailed { .. })),
            leases: leases.collect(),
            fault,
        }
    }

    pub(super) fn holds_of(&self, party: usize) -> impl Iterator<Item = &Hold> {
        self.holds.iter().filter(move |hold| hold.party == Some(party))
    }

    /// Returns the worker that holds the lock at a time. Of two, it is the newer one.
    pub(super) fn holder_at(&self, at: Millis) -> Option<&Hold> {
        self.holds.iter().rfind(|hold| (hold.from..hold.until).contains(&at))
    }

    /// Returns the fault, if it hits a party. A partition stands for that of a party without a worker, too.
    pub(super) fn fault_of(&self, party: usize) -> Option<&Fault> {
        self.fault.as_ref().filter(|fault| !fault.spared.contains(&party))
    }

    /// Returns whether a party releases the last lease that it has got by a time.
    pub(super) fn releases(&self, party: usize, at: Millis) -> bool {
        let is_own = |lease: &&Lease| {
            lease.party == Some(party) && lease.answers.first().is_some_and(|granted| *granted < at)
        };
        self.leases.iter().rfind(is_own).is_some_and(|lease| lease.is_released)
    }

    /// Returns the longest part of a time in which the lock service neither grants nor renews a lease of a party.
    pub(super) fn longest_silence(&self, party: usize, time: Range<Millis>) -> Millis {
        let leases = self.leases.iter().filter(|lease| lease.party == Some(party));
        let answers = leases.flat_map(|lease| &lease.answers).filter(|at| time.contains(at));
        let (mut longest, mut previous) = (0, time.start);
        for at in answers.chain([&time.end]) {
            (longest, previous) = (longest.max(at - previous), *at);
            // The intervals between later renewals are no silence.
            if self.fault.as_ref().is_none_or(|fault| *at >= fault.time.end) {
                break;
            }
        }
        longest
    }
}

//! Computes the verdict from the facts.

mod activity;
mod after_loss;
mod holds;
mod orphans;
mod schedules;
mod times;
pub mod verdict_number;
mod waits;
mod work;

use document::model::{Scenario, Worker};
use kernel::{Map, ProcessId, SimTime, Span};

pub use self::activity::Period;
pub use self::activity::covered;
pub use self::activity::without;
pub(crate) use self::activity::{Absences, absences};
pub use self::after_loss::{WorkAfterLoss, work_after_loss};
pub use self::holds::Hold;
pub use self::holds::LostBy;
pub use self::holds::periods_of;
pub use self::orphans::orphans;
pub use self::schedules::Missed;
pub(crate) use self::times::instant_work;
use self::times::{Times, times};
pub use self::waits::Awaited;
pub use self::waits::Wait;
pub use self::waits::waits;
pub(crate) use self::waits::without_waits;
pub use self::work::UnfinishedJob;
pub use self::work::last_claim;
pub use self::work::unfinished_jobs;
pub(crate) use self::work::waits_forever;
use crate::facts::{Belief, Ending, Facts, Incident, IncidentKind, Lease, Loss, Write, WriteKind};
use crate::world::topology::{Group, Topology};

/// Numbers of the verdict. Beliefs and true states are counted separately.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Verdict {
    /// Time during which two workers both believed that they held the same lock and still had a use
    /// for it. A paused worker keeps its belief. The belief of a worker that has crashed or whose
    /// program is over does not count.
    pub overlap: Span,
    /// Part of `overlap` in which both workers ran, so that both could act under the lock.
    pub concurrent_holders: Span,
    /// Writes accepted after a newer grant of the lock had been issued.
    pub stale_accepted: u64,
    /// Stale writes accepted after the newer holder had accessed the same store.
    pub corrupting: u64,
    /// Writes accepted from a worker that the lock service had not granted the store's lock, while
    /// it was granted to another worker.
    pub unlocked_accepted: u64,
    /// Stale writes rejected.
    pub stale_rejected: u64,
    /// Writes rejected although their worker was the newest holder and its lease was valid.
    pub valid_rejected: u64,
    /// Effects applied twice, for example invoices charged twice.
    pub duplicates: u64,
    /// Received grants whose token is not above every earlier token of the same lock. A worker may get the
    /// same token again if the token is the term of the leader that granted the lock both times.
    pub token_regressions: u64,
    /// Acknowledged grants and writes that were lost later.
    pub lost_acks: u64,
    /// Reads that returned an older value than one already acknowledged.
    pub stale_reads: u64,
    /// Time during which a worker waited for a lock and no worker could act under it: no worker
    /// believed that it held the lock, or the only holder had crashed, was paused, had ended its
    /// program or was waiting for another lock or a store. The lock service's record does not matter.
    pub gap: Span,
    /// Longest single period of `gap`.
    pub longest_takeover: Span,
    /// Leases lost by running, connected holders.
    pub spurious_losses: u64,
    /// Items that the workers' programs have not written and that no worker will write. A job of
    /// which only the completion is missing, or whose programs do not give a number of items, counts
    /// as one. Work that a worker continues after the end of the simulation does not count,
    /// unless every attempt loses the lock before it completes anything. On a schedule, each period that no worker
    /// completes counts with its items.
    pub unfinished: u64,
    /// Time during which two running workers both worked under the same lock, whatever they
    /// believed. Includes the shutdown steps of a worker that has lost the lock, and the work that
    /// leads to an accepted write without the lock.
    pub concurrent_work: Span,
}

/// Facts of a run, with the periods in which its workers ran and worked. The verdict and the
/// assessment are computed from it.
pub struct Activity<'a> {
    pub facts: &'a Facts,
    pub topology: &'a Topology,
    /// Workers of the scenario; empty if only the facts are known.
    workers: &'a [Worker],
    pub end: SimTime,
    pub absences: Map<ProcessId, Absences>,
    pub holds: Vec<Hold<'a>>,
    /// Periods in which running workers work under each lock.
    pub working: Map<&'a str, Vec<Period>>,
    /// Periods of schedules that no worker has completed; empty if only the facts are known.
    pub missed: Vec<Missed>,
}

impl<'a> Activity<'a> {
    pub fn new(facts: &'a Facts, topology: &'a Topology, end: SimTime) -> Self {
        let absences = absences(facts, topology, end);
        let holds = holds::holds(facts, topology, &absences);
        let working = holds::working(&holds, holds::unlocked_work(facts, topology, &holds), &absences, end);
        Self { facts, topology, workers: &[], end, absences, holds, working, missed: Vec::new() }
    }

    pub(crate) fn with_programs_of(self, scenario: &'a Scenario) -> Self {
        let activity = Self { workers: &scenario.worker, ..self };
        Self { missed: schedules::missed_periods(&activity), ..activity }
    }

    pub fn missed_periods(&self) -> u64 {
        self.missed.iter().map(|missed| missed.periods).sum()
    }

    pub(crate) fn workers(&self) -> impl Iterator<Item = (ProcessId, &Worker)> {
        self.topology.group(Group::Workers).map(|member| member.process).zip(self.workers)
    }

    pub(crate) fn worker(&self, process: ProcessId) -> Option<&Worker> {
        self.workers().find(|(of, _)| *of == process).map(|(_, worker)| worker)
    }

    /// Returns true if the worker will do nothing more, even after the end of the simulation.
    pub fn is_final(&self, worker: ProcessId) -> bool {
        self.absences.get(&worker).is_some_and(Absences::is_final)
    }
}

/// Computes the verdict.
pub(crate) fn verdict_of(activity: &Activity<'_>) -> Verdict {
    let Activity { facts, topology, end, absences, working, .. } = activity;
    let writes = || facts.writes.iter().filter(|write| write.kind != WriteKind::Requeue);
    let count = |holds: &dyn Fn(&Write) -> bool| writes().filter(|write| holds(write)).count() as u64;
    let is_stale_read = |read: &&Incident| matches!(read.what, IncidentKind::Read { stale: true, .. });
    let Times { overlap, concurrent_holders, gap, longest_takeover } = times(facts, absences, *end);
    let concurrent: Vec<Period> = working.values().flat_map(|periods| covered(periods, 2)).collect();
    Verdict {
        overlap,
        concurrent_holders,
        stale_accepted: count(&|write| write.stale && write.accepted),
        corrupting: count(&|write| write.corrupting),
        unlocked_accepted: count(&|write| write.unlocked && write.accepted),
        stale_rejected: count(&|write| write.stale && !write.accepted),
        valid_rejected: valid_rejections(facts, topology).count() as u64,
        duplicates: writes().map(|write| write.duplicates).sum(),
        token_regressions: regressions(facts, topology).count() as u64,
        lost_acks: facts.lost_writes + facts.forgotten_grants().count() as u64,
        stale_reads: facts.incidents.iter().filter(is_stale_read).count() as u64,
        gap,
        longest_takeover,
        spurious_losses: spurious_losses(activity),
        unfinished: unfinished(activity),
        concurrent_work: activity::total(&concurrent),
    }
}

fn unfinished(activity: &Activity<'_>) -> u64 {
    // A job without a number of items can be that of a schedule, whose periods count instead.
    let jobs = unfinished_jobs(activity).filter(|job| job.items > 0 || activity.missed.is_empty());
    let missed = activity.missed.iter().map(|missed| missed.items);
    jobs.map(UnfinishedJob::missing).chain(missed).fold(0, u64::saturating_add)
}

/// Returns the rejected writes of the newest holder whose lease was valid.
pub fn valid_rejections<'a>(facts: &'a Facts, topology: &'a Topology) -> impl Iterator<Item = &'a Write> {
    facts.writes.iter().filter(|write| write.is_wrongly_rejected(facts, topology))
}

impl Write {
    /// Returns true if the store rejected this write of the lock's rightful holder. [`Verdict::valid_rejected`] counts these.
    pub fn is_wrongly_rejected(&self, facts: &Facts, topology: &Topology) -> bool {
        !self.stale && !self.accepted && is_newest_holders(facts, topology, self)
    }
}

/// Returns true if the newest holder made this write while the lock service still had its grant.
fn is_newest_holders(facts: &Facts, topology: &Topology, write: &Write) -> bool {
    let (Some(lock), Some(under)) = (topology.lock_of(write.store), write.under) else { return false };
    let newest = facts.newest_lease(lock, write.at).map(|index| &facts.leases[index]);
    newest.is_some_and(|lease| {
        lease.worker == write.worker
            && lease.grant == under
            && lease.ended.is_none_or(|(at, _)| at > write.at)
    })
}

/// Returns the grants whose token is not above all earlier tokens of their lock, each preceded by
/// the last grant with the highest of these tokens. A token that no worker has received does not count.
///
/// With Raft, the token is the leader's term. A worker that acquires the lock again in the same term
/// gets the same token, which then still identifies the worker, so such a grant is left out.
pub fn regressions<'a>(
    facts: &'a Facts,
    topology: &'a Topology,
) -> impl Iterator<Item = (&'a Lease, &'a Lease)> {
    let mut highest: Map<&str, &Lease> = Map::new();
    let received = facts.leases.iter().filter(|lease| lease.token.is_some() && lease.is_known_to_holder());
    received.filter_map(move |lease| {
        let before = highest.get(&*lease.lock).copied();
        if before.is_none_or(|before| lease.token >= before.token) {
            highest.insert(&lease.lock, lease);
        }
        let before = before.filter(|before| lease.token <= before.token)?;
        let is_same_term =
            topology.tokens_are_terms && lease.token == before.token && lease.worker == before.worker;
        (!is_same_term).then_some((before, lease))
    })
}

/// Counts the holders that lost their lease although no fault affected them or their links since
/// the last renewal, whether they were told or not.
fn spurious_losses<'a>(activity: &Activity<'a>) -> u64 {
    let Activity { facts, topology, holds, absences, .. } = activity;
    let lost = |hold: &Hold<'a>| match (hold.belief.ended, hold.lost) {
        (
            Some((
                at,
                Loss::StopTime | Loss::LeaseGone | Loss::RenewalFailed | Loss::Expired | Loss::Disconnected,
            )),
            _,
        )
        | (_, Some((at, LostBy::Service(_)))) => Some((hold.belief, at)),
        // A second grant does not end the first one, which the service can still end later.
        (told, Some((_, LostBy::SecondGrant(_)))) => {
            let (at, how) = facts.lease_of(hold.belief)?.ended?;
            let is_gone = absences.get(&hold.belief.worker).is_some_and(|absent| absent.is_gone_at(at));
            (how != Ending::Released && told.is_none_or(|(until, _)| at < until) && !is_gone)
                .then_some((hold.belief, at))
        }
        (_, _) => None,
    };
    // A fault at the sidecar that holds the lock counts as well.
    let holders = |worker| std::iter::once(worker).chain(topology.sidecar_of(worker));
    let undisturbed = |&(belief, until): &(&Belief, SimTime)| {
        let from = belief.last_renewal().map_or(belief.from, |stop| stop.set);
        !facts.blocks.iter().any(|block| {
            block.overlaps(from, until)
                && holders(belief.worker).any(|holder| block.affects(holder, topology.host_of(holder)))
        })
    };
    holds.iter().filter_map(lost).filter(undisturbed).count() as u64
}

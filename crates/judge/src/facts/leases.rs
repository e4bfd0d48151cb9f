//! Leases as the lock service recorded them, and the terms of its leaders.

use std::rc::Rc;

use document::limits::HORIZON_MAX;
use document::model::{FaultKind, Scenario};
use kernel::{ProcessId, RecordId, SimTime, Span};
use locks::LeaseId;
use locks::message_queue::MessageChange;

use super::{Belief, Facts, IncidentKind, Loss};
use crate::world::topology::{Group, Topology};

/// Time during which a server was the leader.
#[derive(Clone, Debug, PartialEq)]
pub struct LeaderTerm {
    pub process: ProcessId,
    pub term: u64,
    pub from: SimTime,
    /// End of the leadership as far as the server knew; `None` if it lasts until the end of the
    /// simulation.
    pub until: Option<SimTime>,
    pub record: RecordId,
}

/// A lease with the lock that it protects, as the lock service recorded it.
#[derive(Clone, Debug, PartialEq)]
pub struct Lease {
    pub lock: Rc<str>,
    pub worker: ProcessId,
    /// ID of the grant.
    pub grant: u64,
    /// ID of the lease or session at its service. Several grants can share it.
    pub id: LeaseId,
    /// Fencing token, if the service issues tokens.
    pub token: Option<u64>,
    /// Time of the grant. In a queue, the time at which the entry became the first.
    pub granted: SimTime,
    /// Deadlines in the order in which the service set them, starting with the grant's. Empty if
    /// the grant does not expire.
    pub deadlines: Vec<Deadline>,
    /// Time and reason of the end; `None` if the lease lasts until the end of the simulation.
    pub ended: Option<(SimTime, Ending)>,
    /// Revision number that the service gave to the end, if it numbers its changes.
    pub end_revision: Option<u64>,
    /// Indices in [`Facts::beliefs`](super::Facts::beliefs).
    pub beliefs: Vec<usize>,
    pub record: RecordId,
    pub end_record: RecordId,
    /// Server that recorded the end; [`ProcessId::NONE`] if the lease has not ended.
    pub ended_by: ProcessId,
    /// Time of a release that has left the lock taken for the rest of the holder's `hold_at_least`. The last deadline is
    /// then the end of that minimum time.
    pub kept_since: Option<SimTime>,
}

/// A grant on one of several independent servers, such as a key of Redlock or an item in a region.
#[derive(Clone, Debug, PartialEq)]
pub struct GrantCopy {
    pub server: ProcessId,
    pub worker: ProcessId,
    /// ID of the grant.
    pub grant: u64,
    pub from: SimTime,
    /// Time at which the server removed the copy, or else its deadline.
    pub until: SimTime,
}

/// Change of a queue's message between or after its leases.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageStep {
    pub at: SimTime,
    pub queue: ProcessId,
    /// Name of the message.
    pub lock: Rc<str>,
    pub change: MessageChange,
    pub record: RecordId,
}

/// A deadline that the lock service set.
#[derive(Clone, Debug, PartialEq)]
pub struct Deadline {
    /// Time at which the server set the deadline.
    pub set: SimTime,
    /// Reading of the server's clock at the deadline, in microseconds.
    pub reading: i64,
    /// True if the deadline is on the wall clock, false if on the monotonic clock.
    pub on_wall: bool,
    /// True time at which the clock reaches the reading. After the end of the simulation, the clock
    /// is assumed to keep its rate. An error of the server's clock does not count while that server is down, or if the
    /// workers judge the expiry.
    pub until: SimTime,
    pub by: DeadlineBy,
    pub server: ProcessId,
    pub record: RecordId,
}

impl Deadline {
    /// Returns true if no simulation lasts until the deadline.
    pub fn is_out_of_reach(&self) -> bool {
        self.until.since(self.set) >= HORIZON_MAX
    }
}

/// Reason for which a deadline was set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DeadlineBy {
    Grant,
    Renewal,
    /// A new leader restarted the lease at full length.
    NewLeader,
    /// A new leader restarted the lease with the time left at the last checkpoint.
    Checkpoint,
    /// A new leader extended the lease by one heartbeat interval.
    Added,
    /// A new leader kept the expiry time that is stored with the lease.
    Date,
}

/// Reason for which a lease ended, as recorded by the lock service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ending {
    /// The lease expired.
    Expired,
    /// The holder released the lock.
    Released,
    /// Another worker took over: it judged that the lease had expired.
    Replaced,
    /// The connection to which the lock was bound was closed.
    Disconnected,
    /// The lock service lost the lease, for example in a restore or a failover.
    Forgotten,
    /// This process deleted the lock, although it did not hold it. [`ProcessId::NONE`]: an operator.
    Deleted(ProcessId),
    /// The holder's host failed the health check to which the lease was bound.
    HostFailed,
}

impl Lease {
    /// Returns "lease", or "lock" if it has no deadline.
    pub fn noun(&self) -> &'static str {
        if self.deadlines.is_empty() { "lock" } else { "lease" }
    }

    /// Returns true if the worker learned of its grant.
    pub fn is_known_to_holder(&self) -> bool {
        !self.beliefs.is_empty()
    }

    /// Returns true for a later grant of the same lock, unless it went unnoticed to the worker that still held the `earlier` one.
    pub fn follows(&self, earlier: &Self) -> bool {
        let is_held = earlier.ended.is_none() || earlier.end_record > self.record;
        self.supersedes(earlier, is_held && !self.is_known_to_holder())
    }

    /// Returns true for a later grant of the same lock. `keeps_earlier` is true if the `earlier` grant lasts, and this
    /// one has not reached its worker.
    pub(super) fn supersedes(&self, earlier: &Self, keeps_earlier: bool) -> bool {
        let is_surplus = self.worker == earlier.worker && keeps_earlier;
        self.lock == earlier.lock && self.record > earlier.record && !is_surplus
    }

    /// Returns true if no deadline will end the lease.
    pub fn never_expires(&self) -> bool {
        self.deadlines.last().is_none_or(Deadline::is_out_of_reach)
    }

    /// Returns the instant of an expiry that was recorded at `recorded`. Some services record it only when the next
    /// worker asks.
    pub fn expiry(&self, recorded: SimTime) -> SimTime {
        self.deadlines.last().map_or(recorded, |deadline| deadline.until.min(recorded))
    }

    /// Returns when and how the lease ends, if it does by `until`. A lease expires at its last deadline, even if the
    /// service records that later, or records only the next takeover or release. Sentences and pictures show this time.
    pub fn end(&self, until: SimTime) -> Option<(SimTime, Ending)> {
        let expiry = self.deadlines.last().map(|deadline| (deadline.until, Ending::Expired));
        // Of two ends at one instant, the recorded one comes first and counts.
        let first = self.ended.into_iter().chain(expiry).min_by_key(|(at, _)| *at);
        first.filter(|(at, _)| *at <= until)
    }

    /// Returns the server by whose clock the lease expires. That is not the one with the last deadline if a deposed
    /// leader has gone on renewing.
    pub fn expiring_server(&self) -> Option<ProcessId> {
        let last = self.deadlines.last()?;
        let is_ended_before = matches!(self.ended, Some((at, Ending::Expired)) if at < last.until);
        Some(if is_ended_before { self.ended_by } else { last.server })
    }

    /// Returns the time at which the lease runs out or is taken from its holder; `None` if it was released
    /// in time.
    pub fn lapse(&self) -> Option<SimTime> {
        let (at, ending) = self.end(SimTime::NEVER)?;
        (ending != Ending::Released).then_some(at)
    }

    /// Returns the time that was left of the lease when it was taken over, if that is more than a tenth of it.
    pub fn taken_early(&self) -> Option<Span> {
        let ((at, Ending::Replaced), last) = (self.ended?, self.deadlines.last()?) else { return None };
        let left = last.until.since(at);
        (last.until < SimTime::NEVER && left > last.until.since(last.set).scaled(1, 10)).then_some(left)
    }
}

/// Time after the end of a lease in which the service granted its lock to nobody.
#[derive(Clone, Copy)]
pub struct LockDelay {
    pub from: SimTime,
    /// Time of the next grant; [`SimTime::NEVER`] if there is none.
    pub next_grant: SimTime,
    /// True if the clock of a server ran at a wrong rate before that grant.
    pub is_skewed: bool,
    /// Length that the holder had asked for. A new leader can forget the delay, and so end it early.
    pub requested: Span,
}

impl Facts {
    /// Sets [`Lease::kept_since`]. A service takes such a release for a renewal.
    pub(super) fn find_minimum_holds(&mut self, scenario: &Scenario, topology: &Topology) {
        for worker in scenario.worker.iter().filter(|worker| worker.hold_at_least.is_some()) {
            for lease in self.leases.iter_mut().filter(|lease| topology.name(lease.worker) == worker.name) {
                let ended = lease.beliefs.last().and_then(|last| self.beliefs[*last].ended);
                if let (Some((at, Loss::Released)), Some(last)) = (ended, lease.deadlines.last()) {
                    lease.kept_since = (last.by == DeadlineBy::Renewal && at <= last.set).then_some(at);
                }
            }
        }
    }

    /// Returns the lock-delay that followed a lease. Its length is a setting of the holder's client.
    pub fn lock_delay(&self, lease: &Lease, scenario: &Scenario, topology: &Topology) -> Option<LockDelay> {
        let (from, Ending::Expired | Ending::HostFailed) = lease.ended? else { return None };
        let holder = scenario.worker.iter().find(|worker| worker.name == topology.name(lease.worker))?;
        let requested = scenario.lock_of(holder).delay().0;
        if requested == Span::ZERO {
            return None;
        }
        let next = self.leases.iter().find(|next| next.lock == lease.lock && next.record > lease.record);
        let next_grant = next.map_or(SimTime::NEVER, |next| next.granted);
        let is_skewed = topology.group(Group::LockService).any(|server| {
            let mut faults = self.blocks_at(server.process, server.host, from, next_grant);
            faults.any(|block| {
                matches!(topology.fault(block.fault).kind, FaultKind::ClockDrift | FaultKind::Suspend)
            }) || self.wrong_clocks.iter().any(|clock| clock.host == server.host && clock.drift_ppm != 0)
        });
        Some(LockDelay { from, next_grant, is_skewed, requested })
    }

    /// Returns the grants that the service lost after their holders had learned of them.
    pub(crate) fn forgotten_grants(&self) -> impl Iterator<Item = &Lease> {
        self.leases
            .iter()
            .filter(|lease| matches!(lease.ended, Some((_, Ending::Forgotten))) && lease.is_known_to_holder())
    }

    /// Returns true if the holder has released a lease because it stopped. A queue then delivers the message again.
    pub fn is_given_back(&self, lease: &Lease) -> bool {
        lease.beliefs.last().is_some_and(|last| self.gives_back(&self.beliefs[*last]))
    }

    /// Returns true if a belief ends with such a release.
    pub fn gives_back(&self, belief: &Belief) -> bool {
        let Some((released, Loss::Released)) = belief.ended else { return false };
        self.incidents.iter().any(|end| {
            (end.process, end.at) == (belief.worker, released)
                && end.record <= belief.end_record
                && matches!(end.what, IncidentKind::Stopped { .. })
        })
    }

    /// Returns the last renewal of a lease, if the service granted it after the holder had run out of time.
    pub fn late_renewal<'a>(&self, lease: &'a Lease) -> Option<&'a Deadline> {
        let belief = &self.beliefs[*lease.beliefs.last()?];
        let (ended, Loss::StopTime | Loss::RenewalFailed) = belief.ended? else { return None };
        let last = lease.deadlines.iter().rfind(|deadline| deadline.by == DeadlineBy::Renewal)?;
        (last.set >= ended && last.until > last.set).then_some(last)
    }
}

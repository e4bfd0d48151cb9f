//! The holders' beliefs about their leases, and the workers that wait for a lock.

use std::rc::Rc;

use kernel::{ProcessId, RecordId, SimTime, Span};

use super::{Facts, IncidentKind, Lease};

/// A holder's belief that it holds a lock.
#[derive(Clone, Debug, PartialEq)]
pub struct Belief {
    pub lock: Rc<str>,
    pub worker: ProcessId,
    /// ID of the grant.
    pub grant: u64,
    /// Token that the holder received.
    pub token: Option<u64>,
    pub from: SimTime,
    /// Stop times that the holder has set, in order.
    pub stops: Vec<Stop>,
    /// Time and reason of the end; `None` if the belief lasts until the end of the simulation.
    pub ended: Option<(SimTime, Loss)>,
    /// Index in [`Facts::leases`](super::Facts::leases); `None` if the service never granted this
    /// lock.
    pub lease: Option<usize>,
    /// Record in which the belief began.
    pub record: RecordId,
    /// Record in which the belief ended.
    pub end_record: RecordId,
}

/// A stop time that a holder has set for itself.
#[derive(Clone, Debug, PartialEq)]
pub struct Stop {
    /// Time at which the holder set the stop time.
    pub set: SimTime,
    /// Time from which the stop time counts: that of the request, unless the client counts from the answer.
    pub sent: SimTime,
    /// Time at which the holder had sent its latest renewal; `None` before the first, and in a recording.
    pub requested: Option<SimTime>,
    /// Reading of the holder's clock at the stop time, in microseconds.
    pub reading: i64,
    /// True if the stop time is on the wall clock, false if on the monotonic clock.
    pub on_wall: bool,
    /// True time at which the clock reaches the reading. After the end of the simulation, the clock
    /// is assumed to keep its rate.
    pub at: SimTime,
    /// Delay of the renewal attempt that postponed the stop time; `None` if the stop time came with
    /// a grant or a renewal.
    pub put_off: Option<Span>,
    pub record: RecordId,
}

impl Belief {
    /// Returns the stop time of the last renewal, or of the grant.
    pub fn last_renewal(&self) -> Option<&Stop> {
        self.stops.iter().rfind(|stop| stop.put_off.is_none())
    }
}

/// Reason for which a holder stopped believing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Loss {
    /// The holder released the lock.
    Released,
    /// The holder's stop time passed.
    StopTime,
    /// The service reported that the lease is gone.
    LeaseGone,
    /// A store rejected the holder's write.
    WriteRefused,
    /// A renewal failed, and the client gives up at the first error.
    RenewalFailed,
    /// The lease expired by the holder's own clock, and the holder does not know whether the
    /// service has extended it. A later belief in the same grant means that the service had.
    Jeopardy,
    /// The grace period after a jeopardy ended, or the service reported that the session has
    /// expired.
    Expired,
    /// The holder crashed, or it learned that its sidecar had crashed.
    Crashed,
    /// The holder stopped without a release.
    Abandoned,
    /// The holder's connection was closed, and its client gives up then.
    Disconnected,
}

/// Time during which a worker waited for a lock.
#[derive(Clone, Debug, PartialEq)]
pub struct LockWait {
    pub lock: Rc<str>,
    pub worker: ProcessId,
    pub from: SimTime,
    /// End of the wait; `None` if it lasts until the end of the simulation.
    pub until: Option<SimTime>,
    /// True if the worker held the lock when it asked for it.
    pub is_for_own_lock: bool,
}

/// Time in which a worker has a lock only because it has acquired it more often than its program releases it.
#[derive(Clone, Debug, PartialEq)]
pub struct LeftoverHold {
    /// Index in [`Facts::beliefs`](super::Facts::beliefs).
    pub belief: usize,
    /// Time of the program's last release.
    pub from: SimTime,
    /// Time at which the worker had a use for the lock again, if it had.
    pub until: Option<SimTime>,
}

/// The workers that waited for a lock when a lease ended.
#[derive(Clone, Copy, Debug)]
pub struct Candidates {
    pub waiting: usize,
    /// Number of those that the lock service woke before the next lease ended.
    pub woken: usize,
    /// Time at which the first one woke.
    pub at: SimTime,
}

impl Facts {
    /// Returns the candidates for a lease, if there were several and its end woke any.
    pub fn candidates_after(&self, lease: &Lease) -> Option<Candidates> {
        let (ended, _) = lease.ended?;
        let next = self.leases.iter().find(|next| next.lock == lease.lock && next.record > lease.record);
        let next_end = next.and_then(|next| next.ended).map_or(SimTime::NEVER, |(at, _)| at);
        let mut found = Candidates { waiting: 0, woken: 0, at: SimTime::NEVER };
        for wait in &self.lock_waits {
            if wait.lock != lease.lock || !(wait.from..=wait.until.unwrap_or(SimTime::NEVER)).contains(&ended)
            {
                continue;
            }
            found.waiting += 1;
            let woken = self.incidents.iter().find(|incident| {
                let is_woken = matches!(&incident.what, IncidentKind::Woken { lock } if *lock == lease.lock);
                is_woken && incident.process == wait.worker && (ended..next_end).contains(&incident.at)
            });
            if let Some(woken) = woken {
                found.woken += 1;
                found.at = found.at.min(woken.at);
            }
        }
        (found.waiting > 1 && found.woken > 0).then_some(found)
    }
}

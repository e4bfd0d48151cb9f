//! How a run gets past the repairs and charges a customer twice.

use kernel::{ProcessId, Span};
use scenario::Run;
use scenario::facts::{Ending, EntryKind, IncidentKind, Lease, Write};

/// The reason for a second charge.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Defeat {
    /// The store had forgotten the charge's idempotency key.
    KeyForgotten,
    /// A worker had no answer in time, and sent its charge again.
    SentAgain { worker: ProcessId },
    /// The new holder has not raised the fence when the stale write arrives.
    FenceNotRaised { late: ProcessId, holder: ProcessId },
    /// The token of the new holder is not higher than that of the old one.
    TokenNotHigher { late: (ProcessId, u64), holder: (ProcessId, u64) },
    /// A worker's lease expires during its pause, and the store checks nothing.
    PausedPastLease { late: ProcessId, length: Span, follows_check: bool },
}

impl Defeat {
    /// Returns `None` if nobody is charged twice, or for another reason than these.
    pub(crate) fn of(run: &Run) -> Option<Self> {
        let facts = &run.facts;
        let duplicates =
            facts.writes.iter().enumerate().filter(|(_, write)| write.accepted && write.duplicates > 0);
        // A worker that wakes up late can also repeat its own write. The clash of two workers comes first.
        let (place, second) = duplicates.min_by_key(|(_, write)| facts.is_own_retry(write))?;
        let is_same_charge =
            |write: &&Write| write.accepted && (write.store, write.kind) == (second.store, second.kind);
        let first = facts.writes[..place].iter().rfind(is_same_charge)?;
        let mut expired = facts.expired_entries.iter();
        if expired
            .any(|entry| matches!(entry.kind, EntryKind::IdempotencyKey(_)) && entry.replaced == second.at)
        {
            return Some(Self::KeyForgotten);
        }
        if facts.is_own_retry(second) {
            return Some(Self::SentAgain { worker: second.worker });
        }
        let lease_of = |write: &Write| {
            facts.leases.iter().rfind(|lease| {
                (lease.worker, Some(lease.grant)) == (write.worker, write.under)
                    && lease.granted <= write.sent
            })
        };
        let (late, holder) = if lease_of(first)?.granted < lease_of(second)?.granted {
            (first, second)
        } else {
            (second, first)
        };
        if late.worker == holder.worker || !late.stale {
            return None;
        }
        let clash = Clash { run, late, holder, old: lease_of(late)?, new: lease_of(holder)? };
        if second.fence.is_some() { clash.past_fence() } else { clash.past_lease() }
    }
}

/// The stale write of an old holder and the write of a new one, for the same customer, with their leases.
struct Clash<'a> {
    run: &'a Run,
    late: &'a Write,
    holder: &'a Write,
    old: &'a Lease,
    new: &'a Lease,
}

impl Clash<'_> {
    fn past_fence(&self) -> Option<Defeat> {
        let Self { run, late, holder, new, .. } = *self;
        let (late_token, token) = late.token.zip(holder.token)?;
        if token <= late_token {
            return Some(Defeat::TokenNotHigher {
                late: (late.worker, late_token),
                holder: (holder.worker, token),
            });
        }
        let has_read = run.facts.incidents.iter().any(|incident| {
            let is_read = matches!(incident.what, IncidentKind::Read { from, .. } if from == late.store);
            is_read && incident.process == holder.worker && (new.granted..=late.at).contains(&incident.at)
        });
        let is_fence_old = late.fence.is_none_or(|fence| fence < token);
        (has_read && is_fence_old)
            .then_some(Defeat::FenceNotRaised { late: late.worker, holder: holder.worker })
    }

    fn past_lease(&self) -> Option<Defeat> {
        let Self { run, late, old, .. } = *self;
        let (expiry, Ending::Expired) = old.ended? else { return None };
        let host = run.topology.host_of(late.worker);
        let pause = run.facts.blocks.iter().find(|block| {
            let is_pause = run.topology.faults[usize::from(block.fault.0)].kind.stops_processes();
            let ends_late = block.until.is_some_and(|until| (expiry..=late.sent).contains(&until));
            is_pause && block.affects(late.worker, host) && block.from < expiry && ends_late
        })?;
        let follows_check = run.facts.incidents.iter().any(|incident| {
            let has_passed = matches!(incident.what, IncidentKind::Checked { passed: true, .. });
            has_passed && incident.process == late.worker && (old.granted..=pause.from).contains(&incident.at)
        });
        let checks_nothing = run.scenario.store.iter().all(|store| store.checks_nothing());
        let length = run.facts.interval(pause, &run.topology).length?;
        checks_nothing.then_some(Defeat::PausedPastLease { late: late.worker, length, follows_check })
    }
}

//! Compares the grants, holds and decisions of stores in two runs with the same processes.

use document::model::Scenario;
use kernel::{ProcessId, SimTime, Span};

use crate::judge::facts::{Ending, IncidentKind, Lease, Loss, Write, WriteKind};
use crate::judge::verdict::Activity;

/// The grants, holds and decisions of a run, by topic and then by time.
pub(in crate::explain) struct Course {
    entries: Vec<Entry>,
    /// Expiries that the service recorded only after their deadline, each with the time of that record.
    late_records: Vec<(Entry, SimTime)>,
    end: SimTime,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) at: SimTime,
    pub(super) worker: ProcessId,
    pub(super) what: What,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum What {
    Granted,
    /// The worker learned of its grant.
    HoldBegan,
    LeaseEnded(Ending),
    /// A new grant to the same worker replaced its lease.
    LeaseSuperseded,
    /// The worker stopped believing in its lock, other than by a release.
    HoldEnded(HoldEnd),
    RowLocked,
    RolledBack,
    Wrote {
        store: ProcessId,
        kind: WriteKind,
        decision: Decision,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum HoldEnd {
    Crashed,
    Jeopardy,
    /// For any reason.
    GaveUp,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Decision {
    Accepted,
    StaleAccepted,
    /// Accepted, although its effects had been applied.
    Repeated,
    Rejected,
}

/// The entries of a worker with one topic are compared in order: the first with the first, and so on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    Grant,
    LeaseEnd,
    HoldStart,
    HoldEnd,
    RowLock,
    Rollback,
    Claim(ProcessId),
    Item(ProcessId, u32),
    Finish(ProcessId),
    Requeue(ProcessId),
}

impl Entry {
    pub(super) const fn topic(self) -> Topic {
        match self.what {
            What::Granted => Topic::Grant,
            What::RowLocked => Topic::RowLock,
            What::RolledBack => Topic::Rollback,
            What::HoldBegan => Topic::HoldStart,
            What::LeaseEnded(_) | What::LeaseSuperseded => Topic::LeaseEnd,
            What::HoldEnded(_) => Topic::HoldEnd,
            What::Wrote { store, kind: WriteKind::Raise, .. } => Topic::Claim(store),
            What::Wrote { store, kind: WriteKind::Item { item, .. }, .. } => Topic::Item(store, item),
            What::Wrote { store, kind: WriteKind::Finish, .. } => Topic::Finish(store),
            What::Wrote { store, kind: WriteKind::Requeue, .. } => Topic::Requeue(store),
        }
    }

    const fn key(&self) -> (ProcessId, Topic) {
        (self.worker, self.topic())
    }

    /// Returns true for what does not happen in a calm run.
    pub(super) fn is_upset(self) -> bool {
        match self.what {
            What::Granted | What::HoldBegan | What::LeaseSuperseded | What::RowLocked => false,
            What::RolledBack => true,
            What::LeaseEnded(ending) => ending != Ending::Released,
            What::HoldEnded(end) => end != HoldEnd::Crashed,
            What::Wrote { decision, .. } => decision != Decision::Accepted,
        }
    }
}

/// Difference between the run with a fault and the run without it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Added(Entry),
    Removed(Entry),
    /// The same happens at another time.
    Moved {
        with: Entry,
        without: Entry,
    },
    /// A lease or a hold ends in another way, or a store decides otherwise.
    Replaced {
        with: Entry,
        without: Entry,
    },
}

impl Change {
    pub(super) const fn with(self) -> Option<Entry> {
        match self {
            Self::Added(with) | Self::Moved { with, .. } | Self::Replaced { with, .. } => Some(with),
            Self::Removed(_) => None,
        }
    }

    pub(super) const fn without(self) -> Option<Entry> {
        match self {
            Self::Removed(without) | Self::Moved { without, .. } | Self::Replaced { without, .. } => {
                Some(without)
            }
            Self::Added(_) => None,
        }
    }

    /// Returns the entry at which the difference begins.
    pub(super) fn earlier(self) -> Entry {
        match self {
            Self::Added(entry) | Self::Removed(entry) => entry,
            Self::Moved { with, without } | Self::Replaced { with, without } => {
                if with.at < without.at {
                    with
                } else {
                    without
                }
            }
        }
    }
}

impl Course {
    pub(in crate::explain) fn of(activity: &Activity<'_>) -> Self {
        let Activity { facts, end, .. } = *activity;
        let mut entries = Vec::new();
        let mut add = |at, worker, what| entries.push(Entry { at, worker, what });
        for (index, lease) in facts.leases.iter().enumerate() {
            let successor =
                || Some(facts.leases[index + 1..].iter().find(|next| next.lock == lease.lock)?.worker);
            add(lease.granted, lease.worker, What::Granted);
            // Some services record an expiry only when the next worker asks.
            match (lease.ended, lease.lapse()) {
                (Some((_, Ending::Expired)) | None, Some(at)) if at <= end => {
                    add(at, lease.worker, What::LeaseEnded(Ending::Expired))
                }
                (Some((at, Ending::Replaced)), _) if successor() == Some(lease.worker) => {
                    add(at, lease.worker, What::LeaseSuperseded)
                }
                (Some((at, ending)), _) => add(at, lease.worker, What::LeaseEnded(ending)),
                (None, _) => {}
            }
        }
        for belief in &facts.beliefs {
            add(belief.from, belief.worker, What::HoldBegan);
            let Some((at, loss)) = belief.ended else { continue };
            let end = match loss {
                Loss::Released => continue,
                Loss::Crashed => HoldEnd::Crashed,
                Loss::Jeopardy => HoldEnd::Jeopardy,
                _ => HoldEnd::GaveUp,
            };
            add(at, belief.worker, What::HoldEnded(end));
        }
        let mut with_row_locks = Vec::new();
        for incident in &facts.incidents {
            if let IncidentKind::RowLocked { store } = incident.what {
                add(incident.at, incident.process, What::RowLocked);
                if !with_row_locks.contains(&store) {
                    with_row_locks.push(store);
                }
            } else if matches!(incident.what, IncidentKind::RolledBack { .. }) {
                add(incident.at, incident.process, What::RolledBack);
            }
        }
        // The claim of a transaction is recorded with its commit. The row lock has its time.
        let is_row_lock = |write: &Write| {
            write.kind == WriteKind::Raise && write.accepted && with_row_locks.contains(&write.store)
        };
        for write in facts.writes.iter().filter(|write| !is_row_lock(write)) {
            add(
                write.at,
                write.worker,
                What::Wrote { store: write.store, kind: write.kind, decision: decision(write) },
            );
        }
        kernel::order::by_key(&mut entries, |entry| (entry.key(), entry.at));
        let late_record = |lease: &Lease| {
            let (recorded, Ending::Expired) = lease.ended? else { return None };
            let at = lease.lapse().filter(|at| *at < recorded)?;
            Some((Entry { at, worker: lease.worker, what: What::LeaseEnded(Ending::Expired) }, recorded))
        };
        Self { entries, late_records: facts.leases.iter().filter_map(late_record).collect(), end }
    }

    pub(in crate::explain) fn has_ending(&self, worker: ProcessId, ending: Ending) -> bool {
        let is_it = |what| {
            what == What::LeaseEnded(ending) || (what == What::LeaseSuperseded && ending == Ending::Replaced)
        };
        self.entries.iter().any(|entry| entry.worker == worker && is_it(entry.what))
    }

    /// Returns the number of a worker's writes of items that the stores have accepted.
    pub(super) fn accepted_items(&self, worker: ProcessId) -> u64 {
        let is_accepted = |what| matches!(what, What::Wrote { kind: WriteKind::Item { .. }, decision, .. } if decision != Decision::Rejected);
        self.entries.iter().filter(|entry| entry.worker == worker && is_accepted(entry.what)).count() as u64
    }

    /// Returns the time of the last entry.
    pub(super) fn last(&self) -> Option<SimTime> {
        self.entries.iter().map(|entry| entry.at).max()
    }

    /// Returns true if the same happens in this run, at about the same time.
    fn has(&self, entry: Entry, tolerance: Span) -> bool {
        let first =
            self.entries.partition_point(|own| (own.key(), own.at + tolerance) < (entry.key(), entry.at));
        let mut near = self.entries[first..]
            .iter()
            .take_while(|own| own.key() == entry.key() && own.at <= entry.at + tolerance);
        near.any(|own| own.what == entry.what)
    }

    /// Returns the first difference from the run `without` a fault that begins at `from` or later, while both runs last.
    pub(super) fn first_change_from(
        &self,
        from: SimTime,
        without: &Self,
        scenario: &Scenario,
    ) -> Option<Change> {
        let end = self.end.min(without.end);
        if end <= from {
            return None;
        }
        let is_in_both = |at: SimTime| from <= at && at + tolerance(scenario) < end;
        self.changes_from(without, scenario).into_iter().find(|change| is_in_both(change.earlier().at))
    }

    /// Returns the differences from the run `without` a fault, in order of time.
    pub(super) fn changes_from(&self, without: &Self, scenario: &Scenario) -> Vec<Change> {
        let tolerance = tolerance(scenario);
        let (mut ours, mut theirs) =
            (self.entries.iter().copied().peekable(), without.entries.iter().copied().peekable());
        let mut changes = Vec::new();
        while let Some(key) = ours.peek().into_iter().chain(theirs.peek()).map(Entry::key).min() {
            // The other run can have such an entry just after its end. A grant counts anyway: the picture shows it.
            let counts = |entry: Entry| entry.at + tolerance < self.end || entry.what == What::Granted;
            // An entry that both runs have waits for its twin, and is not paired with an earlier one.
            let waits = |entry: &Entry, rival: Option<Entry>, other: &Self| {
                rival.is_some_and(|rival| rival.key() == key && rival.at + tolerance < entry.at)
                    && other.has(*entry, tolerance)
            };
            let (our_next, their_next) = (ours.peek().copied(), theirs.peek().copied());
            match (
                ours.next_if(|entry| entry.key() == key && !waits(entry, their_next, without)),
                theirs.next_if(|entry| entry.key() == key && !waits(entry, our_next, self)),
            ) {
                (Some(with), Some(without)) => {
                    if with.what != without.what {
                        changes.push(Change::Replaced { with, without });
                    } else if with.at.max(without.at).since(with.at.min(without.at)) > tolerance {
                        changes.push(Change::Moved { with, without });
                    }
                }
                (Some(with), None) if counts(with) => changes.push(Change::Added(with)),
                (None, Some(without)) if counts(without) => changes.push(Change::Removed(without)),
                _ => {}
            }
        }
        // The deadline of a deposed leader can hide the true one, so that one run has only the time of the record.
        changes.retain(|change| {
            let Change::Moved { with, without: other } = *change else { return true };
            !self.late_records.contains(&(with, other.at))
                && !without.late_records.contains(&(other, with.at))
        });
        kernel::order::by_key(&mut changes, |change| (change.earlier().at, change.earlier().key()));
        changes
    }
}

const fn decision(write: &Write) -> Decision {
    if !write.accepted {
        Decision::Rejected
    } else if write.stale {
        Decision::StaleAccepted
    } else if write.duplicates > 0 {
        Decision::Repeated
    } else {
        Decision::Accepted
    }
}

/// Returns the time by which the network alone can move an event.
pub(super) fn tolerance(scenario: &Scenario) -> Span {
    /// Two round trips.
    const MESSAGES: u64 = 4;
    /// Sentences round their times to half of this.
    const LEAST: Span = Span::from_millis(20);
    const MOST: Span = Span::from_secs(1);
    let network = &scenario.network;
    let jitter = network.link.iter().filter_map(|link| link.jitter).fold(network.jitter, Ord::max);
    jitter.0.times(MESSAGES).clamp(LEAST, MOST)
}

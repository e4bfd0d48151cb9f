//! Lists the events of a run that decide its result, and pairs them with those of another run.

use document::model::Scenario;
use judge::assessment::Assessor;
use judge::facts::{DeadlineBy, Ending, Facts, IncidentKind, LeaderTerm, Lease, Loss, Write, WriteKind};
use judge::verdict::Activity;
use kernel::{ProcessId, RecordId, SimTime, Span};

/// The leaders, grants, holds and decisions of a run, by process, topic and time.
#[derive(Clone, PartialEq)]
pub(crate) struct Course {
    entries: Vec<Entry>,
    details: Details,
    /// Time of the last write of each process, by its index.
    last_writes: Vec<Option<SimTime>>,
    /// True if entries were left out, because an edit has removed their process.
    pub(super) has_removed_process: bool,
    pub(super) end: SimTime,
}

/// The other things that a picture shows.
#[derive(Clone, Default, PartialEq)]
struct Details {
    /// Times of deadlines, stop times, releases, waits, campaigns and reads.
    times: Vec<SimTime>,
    /// The reasons for which the holds end.
    losses: Vec<Loss>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Entry {
    pub at: SimTime,
    pub process: ProcessId,
    pub(crate) what: What,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum What {
    /// The server became the leader, and restarted the lease of this worker.
    Led {
        restarted: Option<ProcessId>,
    },
    Granted,
    /// A grant of which the worker never learned.
    GrantedUnnoticed,
    /// The worker learned of its grant.
    HoldBegan,
    LeaseEnded(Ending),
    /// The minimum time for which a released lock stayed taken is over.
    MinimumOver,
    /// A new grant to the same worker replaced its lease.
    LeaseSuperseded,
    /// The worker stopped believing in its lock, other than by a release.
    HoldEnded(HoldEnd),
    CheckFailed,
    RowLocked,
    RolledBack,
    /// A store answered a write with its stored result.
    Replayed {
        store: ProcessId,
    },
    Wrote {
        store: ProcessId,
        kind: WriteKind,
        decision: Decision,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum HoldEnd {
    Crashed,
    Jeopardy,
    /// For any reason.
    GaveUp,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decision {
    Accepted,
    StaleAccepted,
    /// Accepted, although its effects had been applied.
    Repeated,
    /// Accepted after the end of its lease, and before the next grant.
    Late,
    /// Accepted without the lock.
    Unlocked,
    StaleRejected,
    Rejected,
}

/// The entries of a process with one topic are compared in order: the first with the first, and so on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Leader,
    Grant,
    UnnoticedGrant,
    LeaseEnd,
    HoldStart,
    Check,
    HoldEnd,
    RowLock,
    Rollback,
    Replay,
    Claim(ProcessId),
    Item(ProcessId, u32),
    Finish(ProcessId),
    Requeue(ProcessId),
}

impl What {
    pub(super) fn end_of(lease: &Lease, ending: Ending) -> Self {
        if ending == Ending::Expired && lease.kept_since.is_some() {
            Self::MinimumOver
        } else {
            Self::LeaseEnded(ending)
        }
    }
}

impl Entry {
    const fn topic(self) -> Topic {
        match self.what {
            What::Led { .. } => Topic::Leader,
            What::CheckFailed => Topic::Check,
            What::Replayed { .. } => Topic::Replay,
            What::Granted => Topic::Grant,
            What::GrantedUnnoticed => Topic::UnnoticedGrant,
            What::RowLocked => Topic::RowLock,
            What::RolledBack => Topic::Rollback,
            What::HoldBegan => Topic::HoldStart,
            What::LeaseEnded(_) | What::MinimumOver | What::LeaseSuperseded => Topic::LeaseEnd,
            What::HoldEnded(_) => Topic::HoldEnd,
            What::Wrote { store, kind: WriteKind::Raise, .. } => Topic::Claim(store),
            What::Wrote { store, kind: WriteKind::Item { item, .. }, .. } => Topic::Item(store, item),
            What::Wrote { store, kind: WriteKind::Finish, .. } => Topic::Finish(store),
            What::Wrote { store, kind: WriteKind::Requeue, .. } => Topic::Requeue(store),
        }
    }

    const fn key(&self) -> (ProcessId, Topic) {
        (self.process, self.topic())
    }

    pub(crate) const fn is_write(self) -> bool {
        matches!(self.what, What::Wrote { .. } | What::Replayed { .. })
    }

    /// Returns true for what does not happen in a calm run.
    pub(crate) fn is_upset(self) -> bool {
        match self.what {
            What::Granted
            | What::GrantedUnnoticed
            | What::HoldBegan
            | What::MinimumOver
            | What::LeaseSuperseded
            | What::RowLocked => false,
            What::CheckFailed | What::RolledBack | What::Replayed { .. } => true,
            What::Led { restarted } => restarted.is_some(),
            What::LeaseEnded(ending) => ending != Ending::Released,
            What::HoldEnded(end) => end != HoldEnd::Crashed,
            What::Wrote { decision, .. } => decision != Decision::Accepted,
        }
    }
}

/// Difference between a run `with` a fault or an edit, and the run `without` it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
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
    pub(crate) const fn with(self) -> Option<Entry> {
        match self {
            Self::Added(with) | Self::Moved { with, .. } | Self::Replaced { with, .. } => Some(with),
            Self::Removed(_) => None,
        }
    }

    pub(crate) const fn without(self) -> Option<Entry> {
        match self {
            Self::Removed(without) | Self::Moved { without, .. } | Self::Replaced { without, .. } => {
                Some(without)
            }
            Self::Added(_) => None,
        }
    }

    /// Returns the entry at which the difference begins.
    pub(crate) fn earlier(self) -> Entry {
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
    pub(crate) fn of(assessor: &Assessor<'_>) -> Self {
        let Activity { facts, topology, end, .. } = assessor.activity;
        let mut entries = Vec::new();
        let mut add = |at, process, what| entries.push(Entry { at, process, what });
        if topology.only_server().is_none() {
            for term in &facts.leader_terms {
                add(term.from, term.process, What::Led { restarted: restarted_by(term, facts) });
            }
        }
        for (index, lease) in facts.leases.iter().enumerate() {
            let successor =
                || Some(facts.leases[index + 1..].iter().find(|next| next.lock == lease.lock)?.worker);
            let grant = if lease.is_known_to_holder() { What::Granted } else { What::GrantedUnnoticed };
            add(lease.granted, lease.worker, grant);
            match lease.end(end) {
                Some((at, Ending::Replaced)) if successor() == Some(lease.worker) => {
                    add(at, lease.worker, What::LeaseSuperseded)
                }
                Some((at, ending)) => add(at, lease.worker, What::end_of(lease, ending)),
                None => {}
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
            let what = match incident.what {
                IncidentKind::RowLocked { store } => {
                    if !with_row_locks.contains(&store) {
                        with_row_locks.push(store);
                    }
                    What::RowLocked
                }
                IncidentKind::RolledBack { .. } => What::RolledBack,
                IncidentKind::Checked { passed: false, .. } => What::CheckFailed,
                IncidentKind::Replayed { store, .. } => What::Replayed { store },
                _ => continue,
            };
            add(incident.at, incident.process, what);
        }
        // The claim of a transaction is recorded with its commit. The row lock has its time.
        let is_row_lock = |write: &Write| {
            write.kind == WriteKind::Raise && write.accepted && with_row_locks.contains(&write.store)
        };
        let mut late: Vec<RecordId> = assessor.late_writes().map(|write| write.record).collect();
        kernel::order::by_key(&mut late, |record| *record);
        for write in facts.writes.iter().filter(|write| !is_row_lock(write)) {
            let decision = decision(write, late.binary_search(&write.record).is_ok());
            add(write.at, write.worker, What::Wrote { store: write.store, kind: write.kind, decision });
        }
        let losses = facts.beliefs.iter().filter_map(|belief| Some(belief.ended?.1)).collect();
        Self::new(entries, Details { times: detail_times(facts), losses }, end)
    }

    fn new(mut entries: Vec<Entry>, details: Details, end: SimTime) -> Self {
        kernel::order::by_key(&mut entries, |entry| (entry.key(), entry.at));
        let mut last_writes = vec![None; entries.last().map_or(0, |last| last.process.index() + 1)];
        for write in entries.iter().filter(|entry| entry.is_write()) {
            let last = &mut last_writes[write.process.index()];
            *last = (*last).max(Some(write.at));
        }
        Self { entries, details, last_writes, has_removed_process: false, end }
    }

    /// Gives the processes other IDs. Leaves out those that have none.
    pub(super) fn translate(&mut self, id: impl Fn(ProcessId) -> Option<ProcessId> + Copy) {
        let translated = |entry: &Entry| {
            let what = match entry.what {
                What::Led { restarted } => What::Led { restarted: restarted.and_then(id) },
                What::Replayed { store } => What::Replayed { store: id(store)? },
                What::Wrote { store, kind, decision } => What::Wrote { store: id(store)?, kind, decision },
                what => what,
            };
            Some(Entry { at: entry.at, process: id(entry.process)?, what })
        };
        let entries: Vec<Entry> = self.entries.iter().filter_map(translated).collect();
        let has_removed_process = entries.len() < self.entries.len();
        *self =
            Self { has_removed_process, ..Self::new(entries, std::mem::take(&mut self.details), self.end) };
    }

    fn of_topic(&self, process: ProcessId, topic: Topic) -> &[Entry] {
        let from = self.entries.partition_point(|entry| entry.key() < (process, topic));
        let until = self.entries.partition_point(|entry| entry.key() <= (process, topic));
        &self.entries[from..until]
    }

    pub(super) fn last_grant(&self, worker: ProcessId) -> Option<SimTime> {
        Some(self.of_topic(worker, Topic::Grant).last()?.at)
    }

    pub(super) fn last_write(&self, worker: ProcessId) -> Option<SimTime> {
        *self.last_writes.get(worker.index())?
    }

    pub(crate) fn has_ending(&self, worker: ProcessId, ending: Ending) -> bool {
        self.of_topic(worker, Topic::LeaseEnd).iter().any(|entry| {
            entry.what == What::LeaseEnded(ending)
                || (entry.what == What::LeaseSuperseded && ending == Ending::Replaced)
        })
    }

    /// Returns true if a worker has had more grants than ends of leases by an instant.
    pub(crate) fn has_lease(&self, worker: ProcessId, at: SimTime) -> bool {
        let count = |topic| self.of_topic(worker, topic).partition_point(|entry| entry.at <= at);
        count(Topic::Grant) + count(Topic::UnnoticedGrant) > count(Topic::LeaseEnd)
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

    /// Returns the differences from another run, in order of time.
    pub(crate) fn changes_from(&self, without: &Self, scenario: &Scenario) -> Vec<Change> {
        let tolerance = tolerance(scenario);
        let (mut ours, mut theirs) =
            (self.entries.iter().copied().peekable(), without.entries.iter().copied().peekable());
        let mut changes = Vec::new();
        while let Some(key) = ours.peek().into_iter().chain(theirs.peek()).map(Entry::key).min() {
            // The other run can have such an entry just after its end. A grant counts anyway: the picture shows it.
            let counts = |entry: Entry, run: &Self| {
                entry.at + tolerance < run.end || matches!(entry.what, What::Granted | What::GrantedUnnoticed)
            };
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
                (Some(with), None) if counts(with, self) => changes.push(Change::Added(with)),
                (None, Some(entry)) if counts(entry, without) => changes.push(Change::Removed(entry)),
                _ => {}
            }
        }
        kernel::order::by_key(&mut changes, |change| (change.earlier().at, change.earlier().key()));
        changes
    }
}

/// Returns the first worker whose lease a new leader restarted at full length.
pub(crate) fn restarted_by(term: &LeaderTerm, facts: &Facts) -> Option<ProcessId> {
    let mut open = facts
        .leases
        .iter()
        .filter(|lease| lease.granted < term.from && lease.ended.is_none_or(|(at, _)| at >= term.from));
    open.find_map(|lease| {
        let later = &lease.deadlines[lease.deadlines.partition_point(|deadline| deadline.set < term.from)..];
        let first = later.iter().find(|deadline| deadline.server == term.process)?;
        let is_in_term = term.until.is_none_or(|until| first.set <= until);
        (first.by == DeadlineBy::NewLeader && is_in_term).then_some(lease.worker)
    })
}

fn detail_times(facts: &Facts) -> Vec<SimTime> {
    let mut times = Vec::new();
    times.extend(facts.leases.iter().flat_map(|lease| &lease.deadlines).map(|deadline| deadline.until));
    times.extend(facts.beliefs.iter().flat_map(|belief| &belief.stops).map(|stop| stop.at));
    times.extend(facts.beliefs.iter().filter_map(|belief| Some(belief.ended?.0)));
    let periods = (facts.lock_waits.iter().map(|wait| (wait.from, wait.until)))
        .chain(facts.leader_terms.iter().map(|term| (term.from, term.until)))
        .chain(facts.campaigns.iter().map(|campaign| (campaign.from, campaign.until)))
        .chain(facts.grant_copies.iter().map(|copy| (copy.from, Some(copy.until))));
    times.extend(periods.flat_map(|(from, until)| [from, until.unwrap_or(SimTime::NEVER)]));
    let is_shown = |what: &IncidentKind| {
        matches!(
            what,
            IncidentKind::Read { .. } | IncidentKind::Checked { .. } | IncidentKind::RenewalFailed { .. }
        )
    };
    times.extend(
        facts.incidents.iter().filter(|incident| is_shown(&incident.what)).map(|incident| incident.at),
    );
    times
}

const fn decision(write: &Write, is_late: bool) -> Decision {
    if !write.accepted {
        if write.stale { Decision::StaleRejected } else { Decision::Rejected }
    } else if write.stale {
        Decision::StaleAccepted
    } else if write.duplicates > 0 {
        Decision::Repeated
    } else if write.unlocked {
        Decision::Unlocked
    } else if is_late {
        Decision::Late
    } else {
        Decision::Accepted
    }
}

/// Returns the time by which the network alone can move an event.
fn tolerance(scenario: &Scenario) -> Span {
    /// Two round trips.
    const MESSAGES: u64 = 4;
    /// Sentences round their times to half of this.
    const LEAST: Span = Span::from_millis(20);
    const MOST: Span = Span::from_secs(1);
    let network = &scenario.network;
    let jitter = network.link.iter().filter_map(|link| link.jitter).fold(network.jitter, Ord::max);
    jitter.0.times(MESSAGES).clamp(LEAST, MOST)
}

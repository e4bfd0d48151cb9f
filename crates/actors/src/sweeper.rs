//! A sweeper: uses the index to find orphaned claims, which no worker will finish, and puts their
//! rows back in the queue.
//!
//! A sweeper does not compare timestamps of other machines. It asks the lock service whether the
//! lock is held, and re-queues a row only after a second check and only if the row still has the
//! same claim.
//!
//! If the lock service does not answer, the sweeper does nothing, because an outage must not look
//! like a thousand dead holders. The same applies when the renewals of all holders fail at once.
//! For this case, a sweeper can grant a grace period, limit the re-queues in one sweep, and stop
//! when too many claims look orphaned.

mod round;

use std::rc::Rc;

use kernel::{EventName, Input, Map, Mono, Now, Outbox, ProcessId, Ratio, Rng, Span};
use locks::{HolderQuery, HolderState};
use stores::{Answer, Claim, Op, Owner, RetryReason};

use crate::clients::first_request;
use crate::types::{Msg, SimTypes, Timer};

/// Configuration of a sweeper.
#[derive(Clone, Debug)]
pub struct SweeperConfig {
    /// Members of the lock service.
    pub members: Rc<[ProcessId]>,
    /// Stores whose index the sweeper reads, each with the query for the holder of its lock.
    pub stores: Vec<(ProcessId, HolderQuery)>,
    /// The store that is a table in the database of the members.
    pub table: Option<ProcessId>,
    /// Interval between sweeps.
    pub every: Span,
    /// Minimum time between the first and the second check of an orphan.
    pub recheck_after: Span,
    /// Time without re-queues after the lock service answers again.
    pub grace: Span,
    /// Maximum number of re-queues in one sweep; `None` means no limit.
    pub max_requeues: Option<u32>,
    /// Workers whose locks the sweeper deletes when their heartbeats are missing.
    pub watched_workers: Option<WatchedWorkers>,
    /// Share of orphaned claims above which the sweeper re-queues nothing. Applies only if there
    /// are at least two claims.
    pub brake: Option<Ratio>,
}

/// Workers that send heartbeats to a sweeper, independently of their leases.
#[derive(Clone, Debug)]
pub struct WatchedWorkers {
    /// Workers, each with the process that holds its lock: itself or its sidecar.
    pub workers: Vec<(ProcessId, ProcessId)>,
    pub lock: locks::Key,
    /// Time without a heartbeat after which a worker counts as dead.
    pub dead_after: Span,
}

/// Event that a sweeper records in the trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum SweeperNote {
    /// The lock of a claim is free.
    OrphanSeen(ProcessId, Owner),
    /// The lock was still free at the second check, and the sweeper asks the store to re-queue the
    /// row.
    OrphanConfirmed(ProcessId, Owner),
    /// The lock of a claim is held.
    Skipped(ProcessId, Owner),
    /// The sweeper did not re-queue all orphans.
    HeldBack(HeldBack),
}

/// Reason for which a sweeper does not re-queue all orphans.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum HeldBack {
    /// The lock service has answered again only recently, and the grace period is not over.
    Grace,
    /// Too many claims look orphaned.
    Brake {
        /// Number of claims that look orphaned.
        orphans: u32,
        /// Number of all claims.
        claims: u32,
    },
    /// The sweeper has reached the limit of re-queues in one sweep.
    Limit {
        /// Number of remaining orphans.
        left: u32,
    },
}

impl SweeperNote {
    pub(crate) fn event_name(self) -> Option<EventName> {
        match self {
            Self::OrphanSeen(..) => Some(EventName("finds an orphan")),
            Self::OrphanConfirmed(..) => Some(EventName("requeues")),
            Self::Skipped(..) | Self::HeldBack(_) => None,
        }
    }
}

/// State of the sweep for one store.
#[derive(Clone, Copy, Debug, Default)]
struct StoreWatch {
    /// ID of the pending request to the store. Answers to requests of earlier sweeps are ignored.
    scan: Option<u64>,
    question: Option<(u64, Claim)>,
    /// Index of the member that was asked last.
    asked: usize,
    seen: Option<(Claim, Mono)>,
    /// Last known version of the lock's record and the time at which it was first seen, for lock
    /// services with records.
    watched: Option<(u64, Mono)>,
    /// Result of the current sweep.
    finding: Option<Finding>,
}

/// Result of a sweep for one store.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Finding {
    /// The lock of the claim is held.
    Held,
    /// The lock of the claim is free, but it is too early for a re-queue.
    Orphan,
    /// The lock of the claim was free twice, and the row can be re-queued.
    Due(Claim),
}

/// Finds orphaned claims and re-queues their rows.
#[derive(Clone, Debug)]
pub struct Sweeper {
    config: Rc<SweeperConfig>,
    next_sweep: Mono,
    next_id: u64,
    watches: Vec<StoreWatch>,
    member: usize,
    /// True if the lock service did not answer in an earlier sweep and has not answered since.
    is_service_silent: bool,
    /// End of the grace period. The sweeper re-queues nothing before.
    grace_until: Option<Mono>,
    /// Time of each worker's last heartbeat.
    last_heartbeats: Map<ProcessId, Mono>,
}

impl Sweeper {
    pub fn new(config: Rc<SweeperConfig>) -> Self {
        let watches = vec![StoreWatch::default(); config.stores.len()];
        Self {
            config,
            next_sweep: Mono::default(),
            next_id: 0,
            watches,
            member: 0,
            is_service_silent: false,
            grace_until: None,
            last_heartbeats: Map::new(),
        }
    }

    pub(crate) fn start(&self, mut rng: Rng) -> Self {
        Self { next_id: first_request(0, &mut rng) & 0xffff_ffff, ..Self::new(self.config.clone()) }
    }

    /// Returns the owners of orphaned claims that the sweeper has seen.
    pub fn seen(&self) -> impl Iterator<Item = Owner> {
        self.watches.iter().filter_map(|watch| watch.seen.map(|(claim, _)| claim.owner()))
    }

    pub(crate) fn on(&mut self, input: Input<'_, SimTypes>, now: Now, out: &mut impl Outbox<SimTypes>) {
        match input {
            Input::Boot => {
                self.next_sweep = now.mono;
                self.wait(now, out);
            }
            Input::Timer(Timer::Sweep) => self.sweep(now, out),
            Input::Message { from, msg: Msg::Store(stores::Msg::Reply { id, answer, .. }) } => {
                self.store_answered(from, *id, answer, now, out);
            }
            Input::Message { msg: Msg::Lock(msg), .. } => self.service_answered(msg, now, out),
            Input::Message { from, msg: Msg::Heartbeat } => {
                self.last_heartbeats.insert(from, now.mono);
            }
            Input::Refused { msg: Msg::Lock(msg), .. } => {
                let asked = |watch: &StoreWatch| {
                    watch.question.is_some_and(|(id, _)| msg.sent_request_id() == Some(id))
                };
                if let Some(index) = self.watches.iter().position(asked) {
                    self.ask_another(index, now, out);
                }
            }
            Input::Message { .. } | Input::Refused { .. } | Input::Timer(_) | Input::Closed { .. } => {}
        }
    }

    fn wait(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        while self.next_sweep <= now.mono {
            self.next_sweep = self.next_sweep + self.config.every;
        }
        out.arm(Timer::Sweep, self.next_sweep);
    }

    fn next_id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id
    }

    /// Deletes the lock if its holder counts as dead.
    fn delete_locks_of_dead_workers(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let config = self.config.clone();
        let (Some(watched), Some(&member)) = (&config.watched_workers, config.members.first()) else {
            return;
        };
        for (worker, client) in &watched.workers {
            let last = self.last_heartbeats.get(worker).copied();
            if last.is_some_and(|last| now.mono.since(last) > watched.dead_after) {
                self.last_heartbeats.remove(worker);
                let delete =
                    locks::claim::Request::Delete { lock: watched.lock.clone(), holder: Some(*client) };
                out.send(member, locks::Request::from(delete).msg(self.next_id()));
            }
        }
    }

    fn sweep(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        self.delete_locks_of_dead_workers(now, out);
        self.is_service_silent |= self.watches.iter().any(|watch| watch.question.is_some());
        // A store that has not answered must not delay the re-queues at other stores.
        if self.watches.iter_mut().filter_map(|watch| watch.scan.take()).count() > 0 {
            self.finish_sweep(now, out);
        }
        for index in 0..self.watches.len() {
            let id = self.next_id();
            let watch = &mut self.watches[index];
            (watch.scan, watch.question, watch.finding) = (Some(id), None, None);
            let store = self.config.stores[index].0;
            // Only the primary answers with the index.
            let servers = if self.config.table == Some(store) { &self.config.members } else { &[store][..] };
            for server in servers {
                out.send(*server, stores::Msg::Request { id: id as u32, op: Op::Scan });
            }
        }
        self.wait(now, out);
    }

    fn store_answered(
        &mut self,
        from: ProcessId,
        id: u32,
        answer: &Answer,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if *answer == Answer::Retry(RetryReason::Standby) {
            return;
        }
        self.member = self.config.members.iter().position(|member| *member == from).unwrap_or(self.member);
        let asked = |watch: &StoreWatch| watch.scan == Some(u64::from(id));
        let Some(index) = self.watches.iter().position(asked) else { return };
        self.watches[index].scan = None;
        match answer {
            Answer::Index(Some(claim)) => {
                let id = self.next_id();
                self.watches[index].question = Some((id, *claim));
                self.ask(index, id, now, out);
            }
            Answer::Index(None) => {
                self.watches[index].seen = None;
                self.finish_sweep(now, out);
            }
            Answer::Accepted(_)
            | Answer::Replayed(_)
            | Answer::Rejected(_)
            | Answer::Retry(_)
            | Answer::Row(_) => {}
        }
    }

    fn ask(&mut self, index: usize, id: u64, now: Now, out: &mut impl Outbox<SimTypes>) {
        self.watches[index].asked = self.member;
        // Without a lock service, there is no member to ask.
        let Some(&member) = self.config.members.get(self.member) else { return };
        out.send(member, self.config.stores[index].1.msg(id, now));
    }

    /// Asks the next member, because the last one could not answer. Each member is asked at most
    /// once until the next sweep.
    fn ask_another(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) {
        let StoreWatch { question: Some((_, claim)), asked, .. } = self.watches[index] else { return };
        // Several queries to one member may fail. Only the first failure selects the next member.
        if asked == self.member {
            self.member = (self.member + 1) % self.config.members.len();
        }
        if self.member != 0 {
            let id = self.next_id();
            self.watches[index].question = Some((id, claim));
            self.ask(index, id, now, out);
        }
    }

    /// Treats a lock as free if its record has not changed for the lease duration, as observed by
    /// this sweeper.
    fn judge(&mut self, index: usize, answer: HolderState, now: Now) -> HolderState {
        let watched = &mut self.watches[index].watched;
        let HolderState::Recorded { version, duration } = answer else {
            *watched = None;
            return answer;
        };
        let since = match *watched {
            Some((seen, since)) if seen == version => since,
            Some(_) | None => now.mono,
        };
        *watched = Some((version, since));
        if now.mono.since(since) >= duration { HolderState::Free } else { answer }
    }

    fn service_answered(&mut self, msg: &locks::Msg, now: Now, out: &mut impl Outbox<SimTypes>) {
        let answer = self.watches.iter().enumerate().find_map(|(index, watch)| {
            let (id, claim) = watch.question?;
            msg.holder_state(id).map(|answer| (index, claim, answer))
        });
        let Some((index, claim, answer)) = answer else { return };
        let store = self.config.stores[index].0;
        let answer = self.judge(index, answer, now);
        let recheck_after = self.config.recheck_after;
        let watch = &mut self.watches[index];
        let finding = match answer {
            HolderState::Held | HolderState::Recorded { .. } => {
                watch.seen = None;
                out.note(SweeperNote::Skipped(store, claim.owner()));
                Finding::Held
            }
            HolderState::Free => match watch.seen {
                Some((seen, at)) if seen == claim => {
                    if now.mono.since(at) >= recheck_after {
                        Finding::Due(claim)
                    } else {
                        Finding::Orphan
                    }
                }
                Some(_) | None => {
                    watch.seen = Some((claim, now.mono));
                    out.note(SweeperNote::OrphanSeen(store, claim.owner()));
                    Finding::Orphan
                }
            },
            HolderState::Unknown => return self.ask_another(index, now, out),
        };
        (watch.question, watch.finding) = (None, Some(finding));
        self.on_service_reply(now);
        self.finish_sweep(now, out);
    }
}

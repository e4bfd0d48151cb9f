//! Member of an etcd cluster.
//!
//! - `requests`: clients' requests
//! - `apply`: committed entries of the log
//! - `leases`: the leader's work on leases
//! - `notes`: notes about locks, of which etcd itself knows nothing
//! - `types`: messages, timers and disk contents

mod apply;
mod leases;
mod notes;
mod requests;
mod types;

use std::rc::Rc;

use kernel::{Input, MapOutbox, Mono, Now, Outbox, ProcessId, Rng};
use raft::{LogId, Payload, Raft};

use super::lessor::Lessor;
use super::{EtcdError, LeaseTimes, Msg, Reply, Request, State};
use crate::kinds::{Describe, StateView};
use crate::{ClockKind, Key, LeaseId};

pub use self::types::ServerDisk;
pub use self::types::{App, ServerTimer, ServerTypes, ServerWrite};

/// Initial state of a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InitialState {
    /// Revision of the store, which is above 1 if keys were written before the scenario starts.
    pub revision: u64,
    /// Initial leader and its term. `None`: the members elect one.
    pub leader: Option<(ProcessId, u64)>,
}

#[derive(Clone, Debug)]
pub struct ServerConfig {
    pub raft: raft::Config,
    pub leases: LeaseTimes,
    pub initial: InitialState,
    /// Number that a restore from a backup adds to the revision (`etcdutl snapshot restore
    /// --bump-revision`).
    pub restore_bump: u64,
    /// Number of entries after which a member takes a snapshot and truncates the log (etcd:
    /// 10,000).
    pub snapshot_every: u64,
}

/// Origin of a request, to which the answer goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Caller {
    client: ProcessId,
    id: u64,
    /// Follower that forwarded the request, if one did.
    via: Option<ProcessId>,
}

/// Request that this member has proposed and whose client waits for the answer.
#[derive(Clone, Copy, Debug)]
struct Proposed {
    client: ProcessId,
    id: u64,
    since: Mono,
}

/// Read that waits until this member's state is recent enough.
#[derive(Clone, Debug)]
struct PendingRead {
    ctx: u64,
    caller: Caller,
    request: Rc<Request>,
    since: Mono,
    /// Entry that must be applied before the read is served. `None`: not known yet.
    index: Option<u64>,
}

#[derive(Clone, Debug)]
struct Watch {
    client: ProcessId,
    id: u64,
    key: Key,
    from: u64,
}

/// Member of an etcd cluster.
#[derive(Clone, Debug)]
pub struct Server {
    config: Rc<ServerConfig>,
    raft: Raft<App>,
    state: Rc<State>,
    lessor: Lessor,
    /// True if this member leads and has taken over the leases.
    primary: bool,
    /// Latest known leader and its term.
    known_leader: (u64, Option<ProcessId>),
    proposed: Vec<Proposed>,
    pending_reads: Vec<PendingRead>,
    /// Keep-alives that wait for the log: for the end of an expired lease, or for a checkpoint to
    /// be cleared.
    renewals: Vec<(LeaseId, Caller)>,
    watches: Vec<Watch>,
    ctx: u64,
    compacted_at: u64,
    /// Index of the last entry of the backup from which this member was restored. `None` once the
    /// revision has been bumped.
    bump_at: Option<u64>,
    /// True once the member has loaded its disk. Any later snapshot comes from the leader.
    loaded: bool,
}

impl Server {
    /// Starts a member for the first time, in the state that `config.initial` describes.
    pub fn open(config: Rc<ServerConfig>, rng: Rng) -> Self {
        let state = Rc::new(State::at_revision(config.initial.revision));
        let raft = match config.initial.leader {
            Some((leader, term)) => {
                let last = LogId { term, index: 1 };
                let snapshot = raft::Snapshot { last, state: state.clone() };
                Raft::established(config.raft.clone(), leader, snapshot, rng)
            }
            None => Raft::start(config.raft.clone(), &raft::Disk::default(), rng),
        };
        Self::with(config, raft, state)
    }

    /// Restarts a member with the contents of its disk.
    pub fn start(config: Rc<ServerConfig>, disk: &ServerDisk, rng: Rng) -> Self {
        let state = Rc::new(State::at_revision(config.initial.revision));
        let raft = Raft::start(config.raft.clone(), &disk.log, rng);
        Self { bump_at: disk.bump_at, ..Self::with(config, raft, state) }
    }

    fn with(config: Rc<ServerConfig>, raft: Raft<App>, state: Rc<State>) -> Self {
        Self {
            config,
            known_leader: (raft.term(), raft.leader()),
            raft,
            state,
            lessor: Lessor::default(),
            primary: false,
            proposed: Vec::new(),
            pending_reads: Vec::new(),
            renewals: Vec::new(),
            watches: Vec::new(),
            ctx: 0,
            compacted_at: 0,
            bump_at: None,
            loaded: false,
        }
    }

    /// Starts a member from a backup.
    pub fn restore(config: Rc<ServerConfig>, disk: &ServerDisk, rng: Rng) -> Self {
        let mut server = Self::start(config, disk, rng);
        if server.config.restore_bump > 0 {
            server.bump_at = Some(server.raft.last_index());
        }
        server
    }

    /// Raises the revision once the last entry of the backup is applied. The new revisions are
    /// above those that the lost part of the log may have issued, because clients rely on revisions
    /// that only increase.
    fn bump(&mut self, out: &mut impl Outbox<ServerTypes>) {
        if self.bump_at.is_some_and(|index| self.raft.applied() >= index) {
            self.bump_at = None;
            Rc::make_mut(&mut self.state).revision += self.config.restore_bump;
            self.compacted_at = self.raft.applied();
            self.raft.compact(self.state.clone(), &mut MapOutbox::new(out));
        }
    }

    /// Number of deadlines that the member checks at each input.
    pub(crate) fn deadline_count(&self) -> usize {
        self.lessor.len()
    }

    pub fn raft(&self) -> &Raft<App> {
        &self.raft
    }
    pub(crate) fn raft_mut(&mut self) -> &mut Raft<App> {
        &mut self.raft
    }
    /// Returns this member's copy of the replicated state.
    pub fn state(&self) -> &State {
        &self.state
    }
    /// Returns the deadline of each lease on this member's clock. Empty unless the member leads.
    pub fn deadlines(&self) -> impl Iterator<Item = (LeaseId, Mono)> {
        self.lessor.iter()
    }

    /// Handles one input.
    pub fn on(&mut self, input: Input<'_, ServerTypes>, now: Now, out: &mut impl Outbox<ServerTypes>) {
        if self.config.leases.clock == ClockKind::Wall && self.lessor.follow_wall_clock(now) {
            self.arm_lessor(out);
        }
        let now = now.mono;
        match input {
            Input::Boot => {
                self.lessor = Lessor::new(now);
                if let Some(index) = self.bump_at {
                    out.persist(ServerWrite::Bump(index));
                }
                self.raft.on(Input::Boot, now, &mut MapOutbox::new(out));
                if self.raft.is_leader() {
                    self.promote(now, out);
                }
            }
            Input::Timer(ServerTimer::Raft(timer)) => {
                self.raft.on(Input::Timer(timer), now, &mut MapOutbox::new(out));
            }
            Input::Timer(ServerTimer::Lessor) => self.check_leases(now, out),
            Input::Message { from, msg } => self.on_peer_message(from, msg, now, out),
            Input::Refused { to, msg } => self.on_refused(to, msg, now, out),
            Input::Closed { .. } => return,
        }
        self.apply_committed(now, out);
    }

    fn on_peer_message(&mut self, from: ProcessId, msg: &Msg, now: Mono, out: &mut impl Outbox<ServerTypes>) {
        match *msg {
            Msg::Peer(ref msg) => self.raft.on(Input::Message { from, msg }, now, &mut MapOutbox::new(out)),
            Msg::Request { id, ref request } => {
                self.on_request(Caller { client: from, id, via: None }, request, now, out);
            }
            Msg::Forward { client, id, ref request } => {
                self.on_request(Caller { client, id, via: Some(from) }, request, now, out);
            }
            Msg::ForwardReply { client, id, ref reply } => {
                out.send(client, Msg::Reply { id, reply: reply.clone() });
            }
            Msg::Reply { .. } | Msg::Deleted { .. } => {}
        }
    }

    fn on_refused(&mut self, to: ProcessId, msg: &Msg, now: Mono, out: &mut impl Outbox<ServerTypes>) {
        match *msg {
            Msg::Peer(ref msg) => self.raft.on(Input::Refused { to, msg }, now, &mut MapOutbox::new(out)),
            Msg::Forward { client, id, .. } => {
                let caller = Caller { client, id, via: None };
                self.answer(caller, Reply::Failed(EtcdError::NoLeader), out);
            }
            Msg::Deleted { .. } => self.watches.retain(|watch| watch.client != to),
            Msg::Request { .. } | Msg::Reply { .. } | Msg::ForwardReply { .. } => {}
        }
    }

    fn answer(&self, caller: Caller, reply: Reply, out: &mut impl Outbox<ServerTypes>) {
        let reply = Rc::new(reply);
        match caller.via {
            None => out.send(caller.client, Msg::Reply { id: caller.id, reply }),
            Some(via) => out.send(via, Msg::ForwardReply { client: caller.client, id: caller.id, reply }),
        }
    }

    /// Applies the committed entries, and follows a change of leadership.
    fn apply_committed(&mut self, now: Mono, out: &mut impl Outbox<ServerTypes>) {
        if let Some((index, state)) = self.raft.take_snapshot() {
            self.compacted_at = index;
            self.load(state, out);
            if self.loaded {
                // The leader's snapshot already has the raised revision.
                self.bump_at = self.bump_at.filter(|bump_at| *bump_at > index);
            }
        }
        self.loaded = true;
        while let Some(entry) = self.raft.next_committed() {
            match &entry.payload {
                Payload::Empty => {
                    if self.raft.is_leader() && entry.id.term == self.raft.term() {
                        self.promote(now, out);
                    }
                }
                Payload::Command(command) => self.apply(command, now, out),
            }
            self.bump(out);
        }
        if self.primary && !self.raft.is_leader() {
            self.demote(out);
        }
        if !self.pending_reads.is_empty() {
            self.serve_reads(out);
        }
        let known_leader = (self.raft.term(), self.raft.leader());
        if known_leader.1.is_some() && known_leader != self.known_leader {
            self.known_leader = known_leader;
            self.leader_changed(out);
        }
        if self.raft.applied() >= self.compacted_at + self.config.snapshot_every {
            self.compacted_at = self.raft.applied();
            self.raft.compact(self.state.clone(), &mut MapOutbox::new(out));
        }
    }
}

impl Describe for Server {
    fn describe(&self, view: &mut StateView<'_>) {
        view.log(self.raft());
        view.add("revision", self.state().revision.to_string());
        for (key, value) in &self.state().keys {
            let holder = value.lease.map(|_| view.name(ProcessId(value.value as u16)));
            let of = holder.map_or(String::new(), |holder| format!(" by {holder}"));
            view.add("key", format!("{key}: created{of} at revision {}", value.create_revision));
        }
        for (lease, deadline) in self.deadlines() {
            let holder = view.name(ProcessId((lease.0 >> 48) as u16));
            view.add("lease", format!("{holder}, {}", view.until(deadline)));
        }
    }
}

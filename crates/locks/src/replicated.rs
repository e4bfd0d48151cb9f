//! Lock services that run on a replicated log.
//!
//! A `Replica` is a state machine. Every member applies the entries of the log in the same way. The
//! leader also keeps state that is not in the log, above all deadlines, which a new leader
//! rebuilds. [`Member`] is the process around it: it routes requests, applies committed entries and
//! sends the answers.

mod logged;
mod packed;

use std::collections::VecDeque;
use std::rc::Rc;

use kernel::{DiskState, Input, MachineTypes, Map, MapOutbox, Mono, Now, Outbox, ProcessId, Rng, Span};
use raft::{LogId, Payload, Raft};

use crate::client::{CLIENT_CONNECTION, KEEPALIVE};
use crate::kinds::{AnyReplica, Reply};
use crate::service::{Caller, ServiceOutput};
use crate::{Key, Msg, Request, ServerNote};

pub use logged::Logged;
pub use packed::PackedMsg;

/// State machine type for the replicated log.
#[derive(Clone, Debug)]
pub struct App;

impl raft::App for App {
    type Command = Rc<Command>;
    type Snapshot = Rc<AnyReplica>;
}

/// Entry of the log.
#[derive(Clone, Debug, kernel::TraceText)]
pub struct Command {
    /// Member that proposed the entry, and that answers the client once the entry is applied.
    origin: ProcessId,
    pub(crate) caller: Caller,
    pub(crate) request: Request,
}

/// Message between members.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum MemberMsg {
    Raft(raft::Message<App>),
    /// To the leader: a client's request that only the leader can answer.
    Forward {
        client: ProcessId,
        /// Client's id for the request.
        id: u64,
        request: Request,
    },
    /// From the leader: a message to pass on to the client.
    ForwardReply {
        client: ProcessId,
        msg: Msg,
    },
}

/// Message, timer, disk and note types of a member.
#[derive(Clone, Debug)]
pub struct MemberTypes;

impl MachineTypes for MemberTypes {
    type Msg = Msg;
    type Timer = MemberTimer;
    type Write = MemberWrite;
    type Disk = MemberDisk;
    type Note = ServerNote;
    type Role = ();
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum MemberTimer {
    Raft(raft::Timer),
    /// The service's next deadline.
    Service,
}

/// Write to a member's disk.
#[derive(Clone, Debug, kernel::TraceText)]
pub struct MemberWrite(raft::Write<App>);

impl MemberWrite {
    pub fn raft(&self) -> &raft::Write<App> {
        &self.0
    }
}

/// A member's disk: the log and its snapshot.
#[derive(Clone, Debug, Default)]
pub struct MemberDisk(raft::Disk<App>);

impl MemberDisk {
    pub fn raft(&self) -> &raft::Disk<App> {
        &self.0
    }
}

impl DiskState<MemberWrite> for MemberDisk {
    fn apply_write(&mut self, write: &MemberWrite) {
        self.0.apply_write(&write.0);
    }
}

impl From<raft::Message<App>> for Msg {
    fn from(message: raft::Message<App>) -> Self {
        Self::Member(MemberMsg::Raft(message).into())
    }
}
impl From<raft::Timer> for MemberTimer {
    fn from(timer: raft::Timer) -> Self {
        Self::Raft(timer)
    }
}
impl From<raft::Write<App>> for MemberWrite {
    fn from(write: raft::Write<App>) -> Self {
        Self(write)
    }
}

/// Way in which a request is handled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Route {
    /// Appended to the log.
    Log,
    /// Handled by the leader, which may answer without the log.
    Leader,
    /// Answered by the member that receives the request, from its own state.
    Local,
    /// Answered by the member that receives the request, from its own state. If that member leads,
    /// it first confirms its leadership as the log's configuration says.
    AfterLeaderCheck,
}

/// Committed entry to apply.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry<'a> {
    pub(crate) id: LogId,
    pub(crate) caller: Caller,
    pub(crate) request: &'a Request,
}

/// Lock service as a replicated state machine.
pub(crate) trait Replica {
    /// Returns how the request is handled.
    fn route(&self, request: &Request) -> Route;
    /// Applies a committed entry, in the same way on every member. `now` may only affect state that
    /// is not replicated.
    fn apply(&mut self, entry: Entry<'_>, now: Now, out: &mut ServiceOutput);
    /// Handles a request that the leader, or the member that received it, may answer without the
    /// log. Returns `false` if the request has to go through the log.
    fn on_request(
        &mut self,
        caller: Caller,
        request: &Request,
        is_leader: bool,
        now: Now,
        out: &mut ServiceOutput,
    ) -> bool;
    /// Takes over as leader of `term`. Everything that was committed before has been applied.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput);
    /// Handles the end of a connection that this member has opened as leader.
    fn on_disconnect(&mut self, _number: u64, _out: &mut ServiceOutput) {}
    /// Drops the leader's state, because this member no longer leads.
    fn on_demoted(&mut self);
    /// Drops all state that is not replicated, before a snapshot is taken.
    fn clear_volatile(&mut self);
    /// Returns the time of the next deadline, if there is one.
    fn next_deadline(&self) -> Option<Mono>;
    /// Number of deadlines that `next_deadline` checks.
    fn deadline_count(&self) -> usize {
        0
    }
    /// Handles the deadlines that have passed. There may be none.
    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput);
}

#[derive(Clone, Debug)]
pub struct MemberConfig {
    pub raft: raft::Config,
    /// Initial state of the service.
    pub service: AnyReplica,
    /// Initial leader and its term. `None`: the members elect one.
    pub leader: Option<(ProcessId, u64)>,
    /// Number of entries after which a member takes a snapshot.
    pub snapshot_every: u64,
    /// Members keep a connection to their leader, and elect another as soon as it closes.
    pub connects_to_leader: bool,
    /// False if a member has its log only in memory, and restarts empty.
    pub keeps_log: bool,
}

/// Time after which a member forgets a proposed request that was not committed.
const REQUEST_TIMEOUT: Span = Span::from_secs(10);

/// Number of the connection to the leader.
const LEADER_CONNECTION: u64 = 0;

/// Number of request ids that a member remembers for each client, to drop duplicates.
const RECENT_REQUESTS: usize = 64;

/// Request that this member has proposed and whose client waits for the answer.
#[derive(Clone, Copy, Debug)]
struct Proposed {
    caller: Caller,
    since: Mono,
}

/// Process that keeps one replica of the service.
#[derive(Clone, Debug)]
pub struct Member {
    config: Rc<MemberConfig>,
    raft: Raft<App>,
    service: AnyReplica,
    /// True if this member leads and has taken over the service.
    primary: bool,
    /// Leader to which this member keeps a connection.
    connected_to: Option<ProcessId>,
    /// Leader under which this member serves its clients; can be the member itself.
    serves_under: Option<ProcessId>,
    proposed: Vec<Proposed>,
    /// Requests that wait until this member has confirmed its leadership, each with the id of the
    /// check.
    awaiting_leader_check: Vec<(u64, Caller, Request)>,
    ctx: u64,
    /// Clients to notify when a lock changes.
    watches: Vec<(Caller, Key)>,
    next_deadline: Option<Mono>,
    compacted_at: u64,
    /// Last index of the log at the start. Until then, a restarted member has an outdated replica.
    replays_until: u64,
    /// Ids of each client's latest requests. A connection delivers each request once, so duplicates
    /// are dropped.
    recent_requests: Map<ProcessId, VecDeque<u64>>,
}

impl Member {
    /// Starts a member for the first time.
    pub fn open(config: Rc<MemberConfig>, rng: Rng) -> Self {
        let raft = match config.leader {
            Some((leader, term)) => {
                let last = LogId { term, index: 1 };
                let snapshot = raft::Snapshot { last, state: Rc::new(config.service.clone()) };
                Raft::established(config.raft.clone(), leader, snapshot, rng)
            }
            None => Raft::start(config.raft.clone(), &raft::Disk::default(), rng),
        };
        Self::with(config, raft)
    }

    /// Restarts a member with the contents of its disk.
    pub fn start(config: Rc<MemberConfig>, disk: &MemberDisk, rng: Rng) -> Self {
        let raft = Raft::start(config.raft.clone(), &disk.0, rng);
        Self::with(config, raft)
    }

    fn with(config: Rc<MemberConfig>, raft: Raft<App>) -> Self {
        Self {
            service: config.service.clone(),
            config,
            replays_until: raft.last_index(),
            raft,
            primary: false,
            connected_to: None,
            serves_under: None,
            proposed: Vec::new(),
            awaiting_leader_check: Vec::new(),
            ctx: 0,
            watches: Vec::new(),
            next_deadline: None,
            compacted_at: 0,
            recent_requests: Map::new(),
        }
    }

    /// Number of deadlines that the member checks at each input.
    pub(crate) fn deadline_count(&self) -> usize {
        self.service.get().deadline_count()
    }

    pub fn raft(&self) -> &Raft<App> {
        &self.raft
    }
    pub(crate) fn raft_mut(&mut self) -> &mut Raft<App> {
        &mut self.raft
    }
    /// Returns this member's replica of the service.
    pub fn service(&self) -> &AnyReplica {
        &self.service
    }

    /// Handles one input.
    pub fn on(&mut self, input: Input<'_, MemberTypes>, now: Now, out: &mut impl Outbox<MemberTypes>) {
        match input {
            Input::Boot => {
                if self.raft.last_index() == 0 && !self.config.keeps_log {
                    // The disk stands for the memory that the member has lost.
                    let state = Rc::new(self.config.service.clone());
                    let snapshot = Rc::new(raft::Snapshot { last: LogId { term: 0, index: 0 }, state });
                    out.persist(raft::Write::Install { snapshot });
                }
                self.raft.on(Input::Boot, now.mono, &mut MapOutbox::new(out));
                self.apply_committed(now, out); // Loads the snapshot first.
                if self.raft.is_leader() {
                    self.promote(now, out);
                }
            }
            Input::Timer(MemberTimer::Raft(timer)) => {
                self.raft.on(Input::Timer(timer), now.mono, &mut MapOutbox::new(out));
            }
            Input::Timer(MemberTimer::Service) => {
                self.next_deadline = None;
                let mut output = ServiceOutput::default();
                self.service.get_mut().on_deadline(self.primary, now, &mut output);
                self.carry_out(output, now, out);
            }
            Input::Message { msg: &Msg::Request { id, ref request }, from } if self.is_new(from, id) => {
                self.on_request(Caller { client: from, id, via: None }, request, now, out);
            }
            Input::Message { msg: Msg::Member(packed), from } => {
                self.on_peer_message(from, &packed.unpack(), now, out)
            }
            Input::Refused { msg: Msg::Member(packed), to } => match &*packed.unpack() {
                MemberMsg::Raft(msg) => {
                    self.raft.on(Input::Refused { to, msg }, now.mono, &mut MapOutbox::new(out));
                }
                &MemberMsg::Forward { client, id, .. } => {
                    self.answer(Caller { client, id, via: None }, NO_LEADER, out);
                }
                MemberMsg::ForwardReply { .. } => {}
            },
            Input::Refused { msg: Msg::WatchTriggered { .. }, to } => {
                self.watches.retain(|(caller, _)| caller.client != to);
            }
            Input::Closed { number, .. } if number != LEADER_CONNECTION => {
                if self.primary {
                    let mut output = ServiceOutput::default();
                    self.service.get_mut().on_disconnect(number, &mut output);
                    self.carry_out(output, now, out);
                }
            }
            Input::Closed { peer, number } => {
                self.raft.on(Input::Closed { peer, number }, now.mono, &mut MapOutbox::new(out));
            }
            Input::Message { .. } | Input::Refused { .. } => {}
        }
        self.apply_committed(now, out);
        if self.config.connects_to_leader {
            self.connect_to_leader(out);
            self.disconnect_clients(out);
        }
    }

    /// Closes the connections of all clients when the member loses its leader, as a ZooKeeper server does.
    fn disconnect_clients(&mut self, out: &mut impl Outbox<MemberTypes>) {
        let leader = self.raft.leader();
        if std::mem::replace(&mut self.serves_under, leader).is_some_and(|old| Some(old) != leader) {
            out.disconnect(self.config.raft.me, CLIENT_CONNECTION);
        }
    }

    fn connect_to_leader(&mut self, out: &mut impl Outbox<MemberTypes>) {
        let leader = self.raft.leader().filter(|leader| *leader != self.config.raft.me);
        if leader == self.connected_to {
            return;
        }
        if let Some(old) = std::mem::replace(&mut self.connected_to, leader) {
            out.disconnect(old, LEADER_CONNECTION);
        }
        if let Some(leader) = leader {
            out.connect(leader, LEADER_CONNECTION, KEEPALIVE);
        }
    }

    /// Handles a message from another member.
    fn on_peer_message(
        &mut self,
        from: ProcessId,
        peer: &MemberMsg,
        now: Now,
        out: &mut impl Outbox<MemberTypes>,
    ) {
        match peer {
            MemberMsg::Raft(msg) => {
                if self.is_new_proposal(msg) {
                    self.raft.on(Input::Message { from, msg }, now.mono, &mut MapOutbox::new(out));
                }
            }
            &MemberMsg::Forward { client, id, ref request } if self.is_new(client, id) => {
                self.on_request(Caller { client, id, via: Some(from) }, request, now, out);
            }
            MemberMsg::ForwardReply { client, msg } => {
                self.send_to_client(Caller { client: *client, id: 0, via: None }, msg.clone(), out)
            }
            MemberMsg::Forward { .. } => {}
        }
    }

    /// Returns whether a client's request arrives for the first time. Requests that members make
    /// themselves have the id 0 and always count as new.
    fn is_new(&mut self, client: ProcessId, id: u64) -> bool {
        let recent_requests = self.recent_requests.entry(client).or_default();
        if id != 0 && recent_requests.contains(&id) {
            return false;
        }
        recent_requests.push_back(id);
        if recent_requests.len() > RECENT_REQUESTS {
            recent_requests.pop_front();
        }
        true
    }

    fn is_new_proposal(&mut self, msg: &raft::Message<App>) -> bool {
        let raft::Message::Propose(command) = msg else { return true };
        self.is_new(command.caller.client, command.caller.id)
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: &Request,
        now: Now,
        out: &mut impl Outbox<MemberTypes>,
    ) {
        let route = self.service.get().route(request);
        let is_replaying = self.raft.applied() < self.replays_until.min(self.raft.last_index());
        match route {
            // A member rejects its clients' requests while it has no leader, and until it has replayed its log.
            Route::Local if self.raft.leader().is_none() || is_replaying => {
                self.answer(caller, NO_LEADER, out)
            }
            Route::Leader if !self.primary => match (self.raft.leader(), caller.via) {
                (Some(leader), None) if !self.raft.is_leader() => {
                    let Caller { client, id, .. } = caller;
                    let forward = MemberMsg::Forward { client, id, request: request.clone() };
                    out.send(leader, Msg::Member(forward.into()));
                }
                _ => self.answer(caller, NO_LEADER, out),
            },
            Route::AfterLeaderCheck if self.primary => self.check_leadership(caller, request, now, out),
            Route::Local | Route::Leader | Route::AfterLeaderCheck => {
                self.ask_service(caller, request, now, out)
            }
            Route::Log => self.propose(caller, request, now, out),
        }
    }

    fn ask_service(
        &mut self,
        caller: Caller,
        request: &Request,
        now: Now,
        out: &mut impl Outbox<MemberTypes>,
    ) {
        let mut output = ServiceOutput::default();
        let done = self.service.get_mut().on_request(caller, request, self.primary, now, &mut output);
        self.carry_out(output, now, out);
        if !done {
            self.propose(caller, request, now, out);
        }
    }

    fn check_leadership(
        &mut self,
        caller: Caller,
        request: &Request,
        now: Now,
        out: &mut impl Outbox<MemberTypes>,
    ) {
        self.ctx += 1;
        self.awaiting_leader_check.push((self.ctx, caller, request.clone()));
        if self.raft.read(self.ctx, now.mono, &mut MapOutbox::new(out)).is_err() {
            self.awaiting_leader_check.pop();
            self.answer(caller, NO_LEADER, out);
        }
    }

    /// Answers the requests for which leadership was confirmed, and all of them if this member no
    /// longer leads.
    fn serve_after_leader_check(&mut self, now: Now, out: &mut impl Outbox<MemberTypes>) {
        while let Some(ready) = self.raft.next_read() {
            if let Some(index) = self.awaiting_leader_check.iter().position(|(ctx, ..)| *ctx == ready.ctx) {
                let (_, caller, request) = self.awaiting_leader_check.remove(index);
                self.ask_service(caller, &request, now, out);
            }
        }
        if !self.primary {
            for (_, caller, request) in std::mem::take(&mut self.awaiting_leader_check) {
                self.ask_service(caller, &request, now, out);
            }
        }
    }

    fn propose(&mut self, caller: Caller, request: &Request, now: Now, out: &mut impl Outbox<MemberTypes>) {
        let me = self.config.raft.me;
        let command = Rc::new(Command { origin: me, caller, request: request.clone() });
        if self.raft.propose(command, now.mono, &mut MapOutbox::new(out)).is_ok() {
            self.proposed.retain(|asked| asked.since + REQUEST_TIMEOUT > now.mono);
            self.proposed.push(Proposed { caller, since: now.mono });
        } else if caller.client != me {
            self.answer(caller, NO_LEADER, out);
        }
    }

    fn answer(&self, caller: Caller, reply: Reply, out: &mut impl Outbox<MemberTypes>) {
        self.send_to_client(caller, Msg::Reply { id: caller.id, reply }, out);
    }

    fn send_to_client(&self, caller: Caller, msg: Msg, out: &mut impl Outbox<MemberTypes>) {
        match caller.via {
            None if caller.client == self.config.raft.me => {} // The member's own request needs no answer.
            None => out.send(caller.client, msg),
            Some(via) => {
                out.send(via, Msg::Member(MemberMsg::ForwardReply { client: caller.client, msg }.into()))
            }
        }
    }

    /// Carries out the actions that the service asked for. Only the leader emits notes, so that
    /// each is recorded once.
    fn carry_out(&mut self, output: ServiceOutput, now: Now, out: &mut impl Outbox<MemberTypes>) {
        if self.raft.is_leader() {
            for note in output.notes {
                out.note(note);
            }
        }
        for (client, number, keepalive) in output.accepted_connections.into_iter().filter(|_| self.primary) {
            out.connect(client, number, keepalive);
        }
        for (client, number) in output.closed_connections {
            out.disconnect(client, number);
        }
        for (caller, reply) in output.replies {
            self.answer(caller, reply, out);
        }
        for (caller, lock) in output.watches {
            self.send_to_client(caller, Msg::WatchStarted { id: caller.id }, out);
            self.watches.retain(|(other, watched)| other.client != caller.client || *watched != lock);
            self.watches.push((caller, lock));
        }
        for lock in output.changed_locks {
            let (notify, watches): (Vec<_>, Vec<_>) =
                std::mem::take(&mut self.watches).into_iter().partition(|(_, watched)| *watched == lock);
            self.watches = watches;
            for (caller, _) in notify {
                self.send_to_client(caller, Msg::WatchTriggered { id: caller.id }, out);
            }
        }
        for caller in output.notify {
            self.send_to_client(caller, Msg::WatchTriggered { id: caller.id }, out);
        }
        let me = self.config.raft.me;
        for request in output.proposals {
            self.propose(Caller { client: me, id: 0, via: None }, &request, now, out);
        }
        for (caller, request) in output.client_proposals {
            self.propose(caller, &request, now, out);
        }
        for (caller, request) in output.after_leader_check {
            self.check_leadership(caller, &request, now, out);
        }
        if let (Some(request), Some(leader)) = (output.to_leader, self.raft.leader())
            && leader != me
        {
            let forward = MemberMsg::Forward { client: me, id: 0, request };
            out.send(leader, Msg::Member(forward.into()));
        }
    }

    fn promote(&mut self, now: Now, out: &mut impl Outbox<MemberTypes>) {
        self.primary = true;
        let mut output = ServiceOutput::default();
        self.service.get_mut().on_elected(self.raft.term(), now, &mut output);
        self.carry_out(output, now, out);
    }

    /// Applies the committed entries, and follows a change of leadership.
    fn apply_committed(&mut self, now: Now, out: &mut impl Outbox<MemberTypes>) {
        if let Some((index, state)) = self.raft.take_snapshot() {
            self.compacted_at = index;
            self.service = AnyReplica::clone(&state);
            // The entries that the snapshot replaces may have changed watched locks.
            for (caller, _) in std::mem::take(&mut self.watches) {
                self.send_to_client(caller, Msg::WatchTriggered { id: caller.id }, out);
            }
        }
        while let Some(entry) = self.raft.next_committed() {
            match &entry.payload {
                Payload::Empty => {
                    if self.raft.is_leader() && entry.id.term == self.raft.term() {
                        self.promote(now, out);
                    }
                }
                Payload::Command(command) => self.apply(entry.id, command, now, out),
            }
        }
        if self.primary && !self.raft.is_leader() {
            self.primary = false;
            self.service.get_mut().on_demoted();
        }
        self.serve_after_leader_check(now, out);
        if self.raft.applied() >= self.compacted_at + self.config.snapshot_every {
            self.compacted_at = self.raft.applied();
            let mut state = self.service.clone();
            state.get_mut().clear_volatile();
            self.raft.compact(Rc::new(state), &mut MapOutbox::new(out));
        }
        let next_deadline = self.service.get().next_deadline();
        if next_deadline != self.next_deadline {
            self.next_deadline = next_deadline;
            match next_deadline {
                Some(at) => out.arm(MemberTimer::Service, at.max(now.mono)),
                None => out.disarm(MemberTimer::Service),
            }
        }
    }

    fn apply(&mut self, id: LogId, command: &Command, now: Now, out: &mut impl Outbox<MemberTypes>) {
        let Command { origin, caller, request } = command;
        let mut output = ServiceOutput::default();
        self.service.get_mut().apply(Entry { id, caller: *caller, request }, now, &mut output);
        let waiting = self.proposed.len();
        self.proposed.retain(|asked| asked.caller != *caller);
        // The member that proposed the entry answers, if its client still waits.
        if *origin != self.config.raft.me || self.proposed.len() == waiting {
            output.replies.retain(|(other, _)| other != caller);
        }
        // Other clients that wait for this change are answered by the leader.
        if !self.primary {
            output.replies.retain(|(other, _)| other == caller);
        }
        self.carry_out(output, now, out);
    }
}

const NO_LEADER: Reply = Reply::NoLeader;

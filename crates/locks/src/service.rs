//! Lock services that run without a replicated log.
//!
//! A `Service` is a state machine that handles requests. [`Server`] is the process around it: it
//! sends the answers, sets the timer for the next deadline, and writes the state to disk.

use std::rc::Rc;

use kernel::{DiskState, Input, Keepalive, MachineTypes, Mono, Now, Outbox, ProcessId, Span, StartReason};

use crate::copies::{Primary, Table};
use crate::database::Transactions;
use crate::kinds::{AnyService, Peer, Reply};
use crate::redis::reaper;
use crate::{GrantId, Key, LeaseId, Msg, Request, ServerNote, claim};

/// Message, timer, disk and note types of a server.
#[derive(Clone, Debug)]
pub struct ServerTypes;

impl MachineTypes for ServerTypes {
    type Msg = Msg;
    type Timer = ServerTimer;
    type Write = SavedState;
    type Disk = Option<SavedState>;
    type Note = ServerNote;
    type Role = ();
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum ServerTimer {
    /// The service's next deadline.
    Service,
    /// Writes the state to disk.
    Sync,
}

/// Complete state of a service, as its server writes it to disk.
#[derive(Clone, Debug)]
pub struct SavedState {
    written: Rc<AnyService>,
    /// The state that survives a loss of power.
    synced: Rc<AnyService>,
}

impl DiskState<SavedState> for Option<SavedState> {
    fn apply_write(&mut self, write: &SavedState) {
        *self = Some(write.clone());
    }
}

/// Time at which a change reaches the disk.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Durability {
    /// Before the request is answered.
    BeforeAnswer,
    /// At this interval. A crash loses the changes since the last write.
    Every(Span),
    /// The operating system has it before the answer, and syncs it at this interval. A loss of power loses the changes since.
    SyncedEvery(Span),
    /// Never. A crash loses everything.
    Never,
}

/// Origin of a request, to which the answer goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct Caller {
    pub client: ProcessId,
    /// Client's id for the request.
    pub id: u64,
    /// Member that forwarded the request, if one did.
    pub via: Option<ProcessId>,
}

/// Actions that a service asks its server to take.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServiceOutput {
    /// Answers, in order.
    pub(crate) replies: Vec<(Caller, Reply)>,
    /// Requests whose awaited event has happened. Their clients are notified.
    pub(crate) notify: Vec<Caller>,
    /// Watches to register: the client is notified when the lock changes.
    pub(crate) watches: Vec<(Caller, Key)>,
    /// Connections that the server opens: client, the client's connection number, keepalive
    /// settings.
    pub(crate) accepted_connections: Vec<(ProcessId, u64, Keepalive)>,
    /// Connections that the server closes: client and connection number.
    pub(crate) closed_connections: Vec<(ProcessId, u64)>,
    /// Locks that changed. Clients that watch them are notified.
    pub(crate) changed_locks: Vec<Key>,
    /// Requests that the leader appends to the log by itself.
    pub(crate) proposals: Vec<Request>,
    /// Requests that the leader appends to the log for a client. The client is answered when the
    /// entry is applied.
    pub(crate) client_proposals: Vec<(Caller, Request)>,
    /// Requests that the leader answers once it has confirmed that it still leads.
    pub(crate) after_leader_check: Vec<(Caller, Request)>,
    /// Request that a follower forwards to its leader.
    pub(crate) to_leader: Option<Request>,
    /// Messages to the service's other servers.
    pub(crate) to_peers: Vec<(ProcessId, Peer)>,
    pub(crate) notes: Vec<ServerNote>,
    /// True if the state changed in a way that must reach the disk.
    pub(crate) must_persist: bool,
}

impl ServiceOutput {
    pub(crate) fn note(&mut self, note: impl Into<ServerNote>) {
        self.notes.push(note.into());
    }
    pub(crate) fn reply(&mut self, caller: Caller, reply: impl Into<Reply>) {
        // An operator is no process.
        if caller.client != ProcessId::NONE {
            self.replies.push((caller, reply.into()));
        }
    }
}

/// Lock service as a state machine on one server.
pub(crate) trait Service {
    /// Handles the start of the server. `start` tells a first start from a restart.
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput);
    /// Handles a client's request.
    fn on_request(&mut self, caller: Caller, request: &Request, now: Now, out: &mut ServiceOutput);
    /// Returns the time of the next deadline, if there is one.
    fn next_deadline(&self, now: Now) -> Option<Mono>;
    /// Handles the deadlines that have passed. There may be none.
    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput);
    /// Lists the locks that the server has recorded.
    fn holders(&self, add: &mut AddHolder<'_>);
    /// Returns the grants in the state that must reach the disk, if the service can have [copies](crate::copies).
    fn grants(&self) -> Vec<HeldGrant> {
        Vec::new()
    }
    /// Handles a message from another server of the service.
    fn on_peer_message(&mut self, _from: ProcessId, _peer: &Peer, _now: Now, _out: &mut ServiceOutput) {}
    /// Handles a heartbeat of a job, or a run of the reaper.
    fn on_reaper(
        &mut self,
        _from: ProcessId,
        _command: &reaper::Command,
        _now: Now,
        _out: &mut ServiceOutput,
    ) {
    }
    /// Handles a message that another server of the service refused: its process is gone.
    fn on_peer_gone(&mut self, _peer: ProcessId) {}
    /// Handles the end of a client's connection.
    fn on_disconnect(&mut self, _client: ProcessId, _number: u64, _now: Now, _out: &mut ServiceOutput) {}
    /// Closes the connections of all clients, because the server stops being the primary.
    fn close_connections(&self, _out: &mut ServiceOutput) {}
    /// Returns whether a lock has the grant with this [digest](crate::database::digest). `None` if no store can share
    /// the service's database.
    fn check_grant(
        &mut self,
        _lock: &Key,
        _digest: u32,
        _now: Now,
        _out: &mut ServiceOutput,
    ) -> Option<bool> {
        None
    }
    /// Returns the term (or another number that orders leaderships) in which this server leads the
    /// service. `None` if it does not lead.
    fn leader_term(&self) -> Option<u64> {
        Some(0)
    }
}

/// A grant that a server has recorded.
#[derive(Clone, Debug)]
pub struct HeldGrant {
    pub lock: Key,
    pub grant: GrantId,
    pub lease: LeaseId,
}

/// Receives a lock, its holder, and the end of its lease if the server knows one.
pub type AddHolder<'a> = dyn FnMut(&Key, Option<ProcessId>, Option<crate::ClockReading>) + 'a;

impl AnyService {
    /// Lists the locks that the server has recorded.
    pub fn holders(&self, add: &mut AddHolder<'_>) {
        self.get().holders(add);
    }
}

#[derive(Clone, Debug)]
pub struct ServerConfig {
    /// Initial state of the service.
    pub service: AnyService,
    pub durability: Durability,
}

/// Server that keeps its service without a replicated log.
#[derive(Clone, Debug)]
pub struct Server {
    config: Rc<ServerConfig>,
    service: AnyService,
    start: StartReason,
    next_deadline: Option<Mono>,
    /// True if the state has changes that are not on disk.
    dirty: bool,
    /// The state at the last sync.
    synced: Rc<AnyService>,
    transactions: Transactions,
}

impl Server {
    /// Starts the server with the state that its disk kept, or with the initial state.
    pub fn start(config: Rc<ServerConfig>, disk: Option<&SavedState>, start: StartReason) -> Self {
        let synced = disk.map_or_else(|| Rc::new(config.service.clone()), |kept| Rc::clone(&kept.synced));
        let written = disk.filter(|_| start != StartReason::PowerOn).map_or(&synced, |kept| &kept.written);
        let service = AnyService::clone(written);
        Self {
            config,
            service,
            start,
            next_deadline: None,
            dirty: false,
            synced,
            transactions: Transactions::default(),
        }
    }

    /// Returns the term in which this server leads the service, if it does.
    pub fn leader_term(&self) -> Option<u64> {
        self.service.get().leader_term()
    }
    pub fn service(&self) -> &AnyService {
        &self.service
    }

    /// Handles one input.
    pub fn on(&mut self, input: Input<'_, ServerTypes>, now: Now, out: &mut impl Outbox<ServerTypes>) {
        if self.on_transaction(input, now, out) || self.transactions.hold_back(input) {
            return;
        }
        let mut output = ServiceOutput::default();
        let service = self.service.get_mut();
        match input {
            Input::Boot => {
                service.on_start(self.start, now, &mut output);
                // The disk must lose what the power has lost, and sync what a crash has left.
                output.must_persist |= self.start != StartReason::First
                    && matches!(self.config.durability, Durability::SyncedEvery(_));
            }
            Input::Message { from, msg: Msg::Request { id, request } } => {
                service.on_request(Caller { client: from, id: *id, via: None }, request, now, &mut output);
            }
            Input::Message { from, msg: Msg::Peer(peer) } => {
                service.on_peer_message(from, peer, now, &mut output)
            }
            Input::Message { from, msg: Msg::Reaper(command) } => {
                service.on_reaper(from, command, now, &mut output)
            }
            Input::Timer(ServerTimer::Service) => {
                self.next_deadline = None;
                service.on_deadline(now, &mut output);
            }
            Input::Closed { peer, number } => service.on_disconnect(peer, number, now, &mut output),
            Input::Timer(ServerTimer::Sync) => return self.sync(out),
            Input::Refused { to, msg: Msg::Peer(_) } => service.on_peer_gone(to),
            Input::Message { .. } | Input::Refused { .. } => return,
        }
        self.carry_out(output, now, out);
    }

    /// Returns the state of a server with replicas, if it is their primary.
    pub fn as_primary(&self, now: Mono) -> Option<Primary<'_>> {
        let AnyService::Copies(copies) = &self.service else { return None };
        copies.as_primary(now)
    }

    /// Returns true if a primary has the grant with this [digest](crate::database::digest).
    pub fn has_grant(
        &mut self,
        lock: &Key,
        digest: u32,
        now: Now,
        out: &mut impl Outbox<ServerTypes>,
    ) -> bool {
        let AnyService::Copies(copies) = &mut self.service else { return false };
        let mut output = ServiceOutput::default();
        let has_grant = copies.has_grant(lock, digest, now, &mut output);
        self.carry_out(output, now, out);
        has_grant
    }

    /// Replaces the table of a primary.
    pub fn commit(&mut self, table: Table, now: Now, out: &mut impl Outbox<ServerTypes>) {
        let AnyService::Copies(copies) = &mut self.service else { return };
        let mut output = ServiceOutput::default();
        copies.commit(table, now.mono, &mut output);
        self.carry_out(output, now, out);
    }

    /// Handles the requests of a store that shares the server's database. Returns false for all other inputs.
    fn on_transaction(
        &mut self,
        input: Input<'_, ServerTypes>,
        now: Now,
        out: &mut impl Outbox<ServerTypes>,
    ) -> bool {
        let Input::Message { from, msg: Msg::Request { id, request: Request::Claim(request) } } = input
        else {
            return false;
        };
        let store = Caller { client: from, id: *id, via: None };
        if self.transactions.is_open(store) {
            for waiting in self.transactions.commit(store) {
                self.on(waiting.input(), now, out);
            }
            return true;
        }
        let claim::Request::Compare { lock, nonce: digest } = &**request else { return false };
        let mut output = ServiceOutput::default();
        let Some(is_held) = self.service.get_mut().check_grant(lock, *digest as u32, now, &mut output) else {
            return false;
        };
        if is_held {
            self.transactions.begin(store);
        }
        output.reply(store, claim::Reply::IsHeld(is_held));
        self.carry_out(output, now, out);
        true
    }

    fn carry_out(&mut self, output: ServiceOutput, now: Now, out: &mut impl Outbox<ServerTypes>) {
        if output.must_persist {
            match self.config.durability {
                Durability::BeforeAnswer => self.sync(out),
                Durability::Every(every) => self.sync_after(every, now, out),
                Durability::SyncedEvery(every) => {
                    out.persist(SavedState {
                        written: Rc::new(self.service.clone()),
                        synced: Rc::clone(&self.synced),
                    });
                    self.sync_after(every, now, out);
                }
                Durability::Never => {}
            }
        }
        for note in output.notes {
            out.note(note);
        }
        for (server, peer) in output.to_peers {
            out.send(server, Msg::Peer(Rc::new(peer)));
        }
        for (client, number, keepalive) in output.accepted_connections {
            out.connect(client, number, keepalive);
        }
        for (client, number) in output.closed_connections {
            out.disconnect(client, number);
        }
        for (Caller { client, id, .. }, _) in output.watches {
            out.send(client, Msg::WatchStarted { id });
        }
        for (Caller { client, id, .. }, reply) in output.replies {
            out.send(client, Msg::Reply { id, reply });
        }
        for Caller { client, id, .. } in output.notify {
            out.send(client, Msg::WatchTriggered { id });
        }
        let next_deadline = self.service.get_mut().next_deadline(now);
        if next_deadline != self.next_deadline {
            self.next_deadline = next_deadline;
            match next_deadline {
                Some(at) => out.arm(ServerTimer::Service, at.max(now.mono)),
                None => out.disarm(ServerTimer::Service),
            }
        }
    }

    fn sync_after(&mut self, delay: Span, now: Now, out: &mut impl Outbox<ServerTypes>) {
        if !std::mem::replace(&mut self.dirty, true) {
            out.arm(ServerTimer::Sync, now.mono + delay);
        }
    }

    fn sync(&mut self, out: &mut impl Outbox<ServerTypes>) {
        self.dirty = false;
        self.synced = Rc::new(self.service.clone());
        out.persist(SavedState { written: Rc::clone(&self.synced), synced: Rc::clone(&self.synced) });
    }
}

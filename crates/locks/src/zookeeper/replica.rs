//! Server half: sessions and nodes in the log, expiry buckets at the leader.

use kernel::{Map, Mono, Now, ProcessId, Span};
use raft::LogId;

use super::{Reply, Request, ZookeeperToken};
use crate::kinds::{Describe, StateView};
use crate::replicated::{self, Replica, Route};
use crate::service::{Caller, ServiceOutput};
use crate::{ClockReading, DeadlineBasis, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Session {
    pub client: ProcessId,
    /// Negotiated timeout.
    pub timeout: Span,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Node {
    pub session: u64,
    /// Transaction that created the node.
    pub czxid: u64,
}

/// Nodes under a lock's node.
#[derive(Clone, Debug, Default)]
struct LockNode {
    /// Sequence number of the next child.
    next_sequence: u64,
    nodes: Map<u64, Node>,
}

/// State of one ZooKeeper server.
#[derive(Clone, Debug)]
pub struct ZooKeeper {
    tick: Span,
    token: ZookeeperToken,
    /// Deletes the node of a lock with its last child.
    deletes_empty_parents: bool,
    /// Interval at which the leader deletes empty container nodes. Zero: never.
    container_check: Span,
    /// Time of the leader's next check.
    next_container_check: Option<Mono>,
    sessions: Map<u64, Session>,
    locks: Map<Key, LockNode>,
    /// Last transaction: the leader's epoch and a counter.
    zxid: (u64, u64),
    /// Expiry bucket of each session. Only the leader has any. Sessions that are being closed have
    /// none.
    expiry_buckets: Map<u64, Mono>,
    /// Sessions active since the follower's last report to the leader.
    unreported: Map<u64, ()>,
    next_report: Option<Mono>,
}

impl ZooKeeper {
    /// Creates an empty server. `zxid` is the last transaction before the simulation: epoch and
    /// counter.
    pub fn new(tick: Span, token: ZookeeperToken, zxid: (u64, u64)) -> Self {
        Self {
            tick,
            token,
            deletes_empty_parents: false,
            container_check: Span::ZERO,
            next_container_check: None,
            sessions: Map::new(),
            locks: Map::new(),
            zxid,
            expiry_buckets: Map::new(),
            unreported: Map::new(),
            next_report: None,
        }
    }

    /// Returns the same server, which deletes the node of a lock with its last child.
    #[must_use]
    pub(crate) fn delete_empty_parents(self, deletes_empty_parents: bool) -> Self {
        Self { deletes_empty_parents, ..self }
    }

    /// Returns the same server with container nodes: at this interval, the leader deletes the nodes of
    /// free locks. Zero: never.
    #[must_use]
    pub(crate) fn check_containers(self, container_check: Span) -> Self {
        Self { container_check, ..self }
    }

    /// Returns the nodes of each lock by sequence number.
    pub fn locks(&self) -> impl Iterator<Item = (&Key, impl Iterator<Item = (u64, &Node)>)> {
        self.locks
            .iter()
            .map(|(lock, children)| (lock, children.nodes.iter().map(|(number, node)| (*number, node))))
    }
    /// Returns the sessions by id.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, &Session)> {
        self.sessions.iter().map(|(number, session)| (*number, session))
    }
    /// Returns the client of a session.
    pub fn client_of(&self, session: u64) -> Option<ProcessId> {
        self.sessions.get(&session).map(|session| session.client)
    }
    /// Returns the expiry of each session on the leader's clock; empty on followers.
    pub fn expiry_buckets(&self) -> impl Iterator<Item = (u64, Mono)> {
        self.expiry_buckets.iter().map(|(session, until)| (*session, *until))
    }
    /// Returns the last transaction in ZooKeeper's 64-bit format.
    pub fn last_zxid(&self) -> u64 {
        zxid(self.zxid)
    }

    /// Returns the end of the tick in which a session that is active now would expire
    /// (`ExpiryQueue.roundToNextInterval`).
    fn bucket(&self, timeout: Span, now: Now) -> Mono {
        let ticks = (now.mono + timeout).div_floor(self.tick);
        Mono::default() + self.tick.times(ticks + 1)
    }

    /// Moves an active session to a later bucket. Returns false if the session does not exist or is
    /// being closed.
    fn touch(&mut self, session: u64, now: Now, out: &mut ServiceOutput) -> bool {
        let Some(&Session { timeout, .. }) = self.sessions.get(&session) else { return false };
        let until = self.bucket(timeout, now);
        let Some(bucket) = self.expiry_buckets.get_mut(&session) else { return false };
        if *bucket != until {
            *bucket = until;
            out.note(Note::Renewed { lease: LeaseId(session), deadline: ClockReading::Mono(until) });
        }
        true
    }

    /// Records activity on a session's connection (`submitRequestNow` touches the session for every
    /// request). A follower reports it to the leader later. Returns false if the leader is closing
    /// the session.
    fn on_activity(&mut self, session: u64, is_leader: bool, now: Now, out: &mut ServiceOutput) -> bool {
        if is_leader {
            return self.touch(session, now, out);
        }
        self.unreported.insert(session, ());
        // The leader asks for the sessions every half tick, but not at the ends of its ticks.
        let (half, quarter) = (self.tick.scaled(1, 2), self.tick.scaled(1, 4));
        let asked = (now.mono + quarter).div_floor(half);
        self.next_report.get_or_insert(Mono::default() + quarter + half.times(asked));
        true
    }

    /// Proposes to close the sessions of all buckets that have passed. Runs before any waiting
    /// request: a leader that was paused handles the pings that arrived meanwhile too late.
    fn close_overdue(&mut self, now: Now, out: &mut ServiceOutput) {
        self.expiry_buckets.retain(|&session, until| {
            let over = *until <= now.mono;
            if over {
                let close = Request::Close { session, expired: true };
                out.proposals.push(crate::Request::ZooKeeper(close.into()));
            }
            !over
        });
    }

    /// Proposes to delete the nodes of free locks, if it is time (`ContainerManager`).
    fn delete_containers(&mut self, now: Mono, out: &mut ServiceOutput) {
        let Some(due) = self.next_container_check.filter(|due| *due <= now) else { return };
        self.next_container_check = Some(due + self.container_check);
        for (lock, children) in &self.locks {
            if children.nodes.is_empty() && children.next_sequence > 0 {
                let delete = Request::DeleteContainer { lock: lock.clone() };
                out.proposals.push(crate::Request::ZooKeeper(delete.into()));
            }
        }
    }

    /// Returns the next zxid. An election starts a new epoch.
    fn next_zxid(&mut self, id: LogId) -> u64 {
        self.zxid = if id.term > self.zxid.0 { (id.term, 1) } else { (self.zxid.0, self.zxid.1 + 1) };
        zxid(self.zxid)
    }

    fn create(&mut self, lock: &Key, session: u64, czxid: u64, now: Now, out: &mut ServiceOutput) -> Reply {
        if !self.sessions.contains_key(&session) {
            return Reply::Expired;
        }
        let children = self.locks.entry(lock.clone()).or_default();
        let sequence = children.next_sequence;
        children.next_sequence += 1;
        children.nodes.insert(sequence, Node { session, czxid });
        if children.nodes.len() == 1 {
            self.note_grant(lock, now, out);
        }
        Reply::Created { sequence, czxid }
    }

    /// Emits the grant to the session of the first node, which holds the lock.
    fn note_grant(&self, lock: &Key, now: Now, out: &mut ServiceOutput) {
        let Some((sequence, node)) = self.locks.get(lock).and_then(|children| children.nodes.first()) else {
            return;
        };
        let Some(&Session { client, timeout }) = self.sessions.get(&node.session) else { return };
        let until =
            self.expiry_buckets.get(&node.session).copied().unwrap_or_else(|| self.bucket(timeout, now));
        out.note(Note::Granted(Box::new(Granted {
            lock: lock.clone(),
            holder: client,
            grant: GrantId(node.czxid),
            lease: LeaseId(node.session),
            token: Some(Token(match self.token {
                ZookeeperToken::Czxid => node.czxid,
                ZookeeperToken::Sequence => *sequence,
            })),
            deadline: Some(ClockReading::Mono(until)),
        })));
    }

    /// Deletes a node and notifies its watchers. If the node was the first, the next one gets the
    /// lock.
    fn delete(
        &mut self,
        lock: &Key,
        sequence: u64,
        how: Freed,
        zxid: u64,
        now: Now,
        out: &mut ServiceOutput,
    ) {
        let Some(children) = self.locks.get_mut(lock) else { return };
        let was_first = children.nodes.first().is_some_and(|(first, _)| *first == sequence);
        let Some(node) = children.nodes.remove(&sequence) else { return };
        out.changed_locks.push(watch_key(lock, sequence));
        if self.deletes_empty_parents && children.nodes.is_empty() {
            children.next_sequence = 0;
        }
        if was_first {
            let (grant, revision) = (GrantId(node.czxid), Some(zxid));
            out.note(Note::Freed { lock: lock.clone(), grant, how, revision });
            self.note_grant(lock, now, out);
        }
    }

    /// Closes a session and deletes its nodes in one transaction.
    fn close(&mut self, session: u64, how: Freed, zxid: u64, now: Now, out: &mut ServiceOutput) -> Reply {
        self.expiry_buckets.remove(&session);
        self.unreported.remove(&session);
        self.sessions.remove(&session);
        let of_session = |(lock, children): (&Key, &LockNode)| {
            let own = children.nodes.iter().filter(|(_, node)| node.session == session);
            own.map(|(sequence, _)| (lock.clone(), *sequence)).collect::<Vec<_>>()
        };
        let nodes: Vec<(Key, u64)> = self.locks.iter().flat_map(of_session).collect();
        for (lock, sequence) in nodes {
            self.delete(&lock, sequence, how, zxid, now, out);
        }
        Reply::Closed
    }
}

fn zxid((epoch, counter): (u64, u64)) -> u64 {
    epoch << 32 | counter
}

/// Returns the watch key of a node.
fn watch_key(lock: &Key, sequence: u64) -> Key {
    format!("{lock}/{sequence}").into()
}

impl Replica for ZooKeeper {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::ZooKeeper(request) = request else { return Route::Local };
        match **request {
            Request::Connect { .. }
            | Request::Create { .. }
            | Request::Delete { .. }
            | Request::DeleteContainer { .. }
            | Request::Close { .. } => Route::Log,
            Request::Touch { .. } | Request::Reconnect { .. } => Route::Leader,
            Request::Ping { .. } | Request::Children { .. } | Request::Watch { .. } => Route::Local,
        }
    }

    fn apply(&mut self, entry: replicated::Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::ZooKeeper(request) = entry.request else { return };
        let zxid = self.next_zxid(entry.id);
        let reply = match **request {
            Request::Connect { timeout } => {
                let timeout = timeout.clamp(self.tick.times(2), self.tick.times(20));
                let (client, session) = (entry.caller.client, zxid);
                self.sessions.insert(session, Session { client, timeout });
                let until = self.bucket(timeout, now);
                self.expiry_buckets.insert(session, until);
                Reply::Connected { session, timeout }
            }
            Request::Create { ref lock, session } => self.create(lock, session, zxid, now, out),
            Request::Delete { ref lock, sequence, czxid } => {
                let node = self.locks.get(lock).and_then(|children| children.nodes.get(&sequence));
                let owner = node.and_then(|node| self.client_of(node.session));
                let client = entry.caller.client;
                let how = if owner == Some(client) { Freed::Released } else { Freed::Deleted(client) };
                if czxid.is_none_or(|czxid| node.is_some_and(|node| node.czxid == czxid)) {
                    self.delete(lock, sequence, how, zxid, now, out);
                }
                Reply::Deleted
            }
            Request::DeleteContainer { ref lock } => {
                if self.locks.get(lock).is_some_and(|children| children.nodes.is_empty()) {
                    self.locks.remove(lock);
                }
                Reply::Deleted
            }
            Request::Close { session, expired } => {
                let how = if expired { Freed::Expired } else { Freed::Released };
                self.close(session, how, zxid, now, out)
            }
            _ => {
                unreachable!("request never goes through the log")
            }
        };
        out.reply(entry.caller, reply);
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: &crate::Request,
        is_leader: bool,
        now: Now,
        out: &mut ServiceOutput,
    ) -> bool {
        let crate::Request::ZooKeeper(request) = request else { return true };
        if is_leader {
            self.close_overdue(now, out);
        }
        let session = request.session().filter(|session| self.sessions.contains_key(session));
        if session.is_some_and(|session| !self.on_activity(session, is_leader, now, out)) {
            return true; // `MissingSessionException`: closes the connection without an answer.
        }
        match **request {
            Request::Ping { session } | Request::Reconnect { session }
                if !self.sessions.contains_key(&session) =>
            {
                out.reply(caller, Reply::Expired)
            }
            Request::Ping { .. } | Request::Reconnect { .. } => out.reply(caller, Reply::Pong),
            Request::Touch { ref sessions } => {
                for &session in sessions {
                    self.touch(session, now, out);
                }
            }
            Request::Children { ref lock, .. } => {
                let nodes = self.locks.get(lock).map(|children| &children.nodes);
                let nodes = nodes.into_iter().flatten().map(|(number, node)| (*number, node.czxid)).collect();
                out.reply(caller, Reply::Children(nodes));
            }
            Request::Watch { ref lock, sequence, .. } => {
                if self.locks.get(lock).is_some_and(|children| children.nodes.contains_key(&sequence)) {
                    out.watches.push((caller, watch_key(lock, sequence)));
                } else {
                    out.notify.push(caller);
                }
            }
            _ => {
                return false;
            }
        }
        true
    }

    /// Only the old leader knew the remaining times, so every session restarts at full length.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput) {
        self.expiry_buckets.clear();
        for (session, info) in &self.sessions {
            let until = self.bucket(info.timeout, now);
            self.expiry_buckets.insert(*session, until);
        }
        let lease = |(session, until): (&u64, &Mono)| {
            (LeaseId(*session), ClockReading::Mono(*until), DeadlineBasis::Full)
        };
        out.note(Note::TookOver { term, leases: self.expiry_buckets.iter().map(lease).collect() });
        self.unreported.clear();
        self.next_report = None;
        self.next_container_check =
            (self.container_check > Span::ZERO).then(|| now.mono + self.container_check);
    }

    fn on_demoted(&mut self) {
        self.next_container_check = None;
        self.expiry_buckets.clear();
        self.unreported.clear();
        self.next_report = None;
    }

    fn clear_volatile(&mut self) {
        self.on_demoted();
    }

    fn deadline_count(&self) -> usize {
        self.expiry_buckets.len()
    }

    fn next_deadline(&self) -> Option<Mono> {
        let others = [self.next_report, self.next_container_check];
        self.expiry_buckets.values().copied().chain(others.into_iter().flatten()).min()
    }

    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput) {
        if !is_leader {
            self.expiry_buckets.clear(); // Only the leader expires sessions.
            if self.next_report.is_some_and(|due| due <= now.mono) {
                self.next_report = None;
                let sessions = std::mem::take(&mut self.unreported).keys().copied().collect();
                out.to_leader = Some(crate::Request::ZooKeeper(Request::Touch { sessions }.into()));
            }
            return;
        }
        self.close_overdue(now, out);
        self.delete_containers(now.mono, out);
    }
}

impl Describe for ZooKeeper {
    fn describe(&self, view: &mut StateView<'_>) {
        let name = view.client_names();
        let client = |session| name(self.client_of(session));
        view.add("last zxid", format!("{:#x}", self.last_zxid()));
        for (lock, nodes) in self.locks() {
            for (number, node) in nodes {
                let owner = client(node.session);
                view.add("node", format!("{lock}/{number:010}: {owner}, czxid {:#x}", node.czxid));
            }
        }
        for (session, deadline) in self.expiry_buckets() {
            view.add("session", format!("{}, {}", client(session), view.until(deadline)));
        }
    }
}

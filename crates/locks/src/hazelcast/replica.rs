//! Server half: sessions and locks in the log, expiry times by each member's own wall clock.

use std::collections::VecDeque;

use kernel::{Map, Mono, Now, ProcessId, Span, Wall};

use super::{Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::replicated::{self, Replica, Route};
use crate::service::{Caller, ServiceOutput};
use crate::{ClockReading, DeadlineBasis, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Interval at which the leader looks for expired sessions
/// (`CHECK_EXPIRED_SESSIONS_TASK_PERIOD_IN_MILLIS`).
const SCAN_EVERY: Span = Span::from_secs(1);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Session {
    pub client: ProcessId,
    /// Number of heartbeats, the same on every member.
    pub version: u64,
    /// Expiry on this member's own wall clock.
    pub expires: Wall,
}

/// A lock request that was granted or is waiting.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LockRequest {
    pub session: u64,
    /// Id of the request.
    pub uid: u64,
    /// Log index at which the request was committed: the fence.
    pub index: u64,
}

#[derive(Clone, Debug, Default)]
pub struct FencedLock {
    /// Current owner and its reentrant lock count.
    pub owner: Option<(LockRequest, u64)>,
    /// Waiting requests in log order.
    pub waiting: VecDeque<LockRequest>,
    /// Results of the owner's requests and of the last unlock: session, uid, and the fence if the
    /// request acquired the lock.
    completed: Vec<(u64, u64, Option<Token>)>,
}

/// State of one member of the CP group.
#[derive(Clone, Debug)]
pub struct Hazelcast {
    ttl: Span,
    heartbeat: Span,
    last_session: u64,
    sessions: Map<u64, Session>,
    locks: Map<Key, FencedLock>,
    /// Next expiry scan; `None` on followers.
    next_scan: Option<Mono>,
}

impl Hazelcast {
    /// Creates an empty group. `ttl` counts from a session's last heartbeat; `heartbeat` is the
    /// interval between heartbeats.
    pub fn new(ttl: Span, heartbeat: Span) -> Self {
        Self { ttl, heartbeat, last_session: 0, sessions: Map::new(), locks: Map::new(), next_scan: None }
    }

    pub fn locks(&self) -> impl Iterator<Item = (&Key, &FencedLock)> {
        self.locks.iter()
    }
    /// Returns the sessions by id.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, &Session)> {
        self.sessions.iter().map(|(number, session)| (*number, session))
    }
    /// Returns the client of a session.
    pub fn client_of(&self, session: u64) -> Option<ProcessId> {
        self.sessions.get(&session).map(|session| session.client)
    }

    pub(super) fn begin_scans(&mut self, now: Now) {
        self.next_scan = Some(now.mono + SCAN_EVERY);
    }

    fn create_session(&mut self, client: ProcessId, now: Now) -> Reply {
        self.last_session += 1;
        self.sessions.insert(self.last_session, Session { client, version: 0, expires: now.wall + self.ttl });
        Reply::Session { session: self.last_session, ttl: self.ttl }
    }

    fn heartbeat(&mut self, session: u64, now: Now, out: &mut ServiceOutput) -> Reply {
        let Some(info) = self.sessions.get_mut(&session) else { return Reply::NoSession };
        info.expires = info.expires.max(now.wall + self.ttl);
        info.version += 1;
        out.note(Note::Renewed { lease: LeaseId(session), deadline: ClockReading::Wall(info.expires) });
        Reply::Alive(self.ttl)
    }

    fn lock(&mut self, key: &Key, asked: LockRequest, out: &mut ServiceOutput) -> Reply {
        if !self.sessions.contains_key(&asked.session) {
            return Reply::NoSession;
        }
        let lock = self.locks.entry(key.clone()).or_default();
        if let Some(fence) = lock.previous_result(asked.session, asked.uid) {
            return fence.map_or(Reply::Queued, |fence| Reply::Locked { fence });
        }
        match &mut lock.owner {
            None => {
                let fence = lock.grant_to(asked);
                self.note_grant(key, asked, out);
                Reply::Locked { fence }
            }
            Some((owner, count)) if owner.session == asked.session => {
                *count += 1;
                let fence = Token(owner.index);
                lock.completed.push((asked.session, asked.uid, Some(fence)));
                Reply::Locked { fence }
            }
            Some(_) => {
                lock.enqueue(asked);
                Reply::Queued
            }
        }
    }

    fn note_grant(&self, key: &Key, owner: LockRequest, out: &mut ServiceOutput) {
        let Some(session) = self.sessions.get(&owner.session) else { return };
        out.note(Note::Granted(Box::new(Granted {
            lock: key.clone(),
            holder: session.client,
            grant: GrantId(owner.index),
            lease: LeaseId(owner.session),
            token: Some(Token(owner.index)),
            deadline: Some(ClockReading::Wall(session.expires)),
        })));
    }

    fn unlock(&mut self, index: u64, key: &Key, session: u64, uid: u64, out: &mut ServiceOutput) -> Reply {
        let Some(lock) = self.locks.get_mut(key) else { return Reply::Unlocked(false) };
        if lock.previous_result(session, uid).is_some() {
            return Reply::Unlocked(true);
        }
        let Some((owner, count)) = &mut lock.owner else { return Reply::Unlocked(false) };
        if owner.session != session {
            return Reply::Unlocked(false);
        }
        *count -= 1;
        if *count == 0 {
            self.grant_next(index, key, Freed::Released, out);
        }
        if let Some(lock) = self.locks.get_mut(key) {
            lock.completed.push((session, uid, None));
        }
        Reply::Unlocked(true)
    }

    /// Removes the owner and grants the lock to the first request in the queue.
    fn grant_next(&mut self, index: u64, key: &Key, how: Freed, out: &mut ServiceOutput) {
        let Some(lock) = self.locks.get_mut(key) else { return };
        let Some((old, _)) = lock.owner.take() else { return };
        lock.completed.clear();
        let (grant, revision) = (GrantId(old.index), Some(index));
        out.note(Note::Freed { lock: key.clone(), grant, how, revision });
        if let Some(next) = lock.waiting.pop_front() {
            lock.grant_to(next);
            out.changed_locks.push(waiter_key(key, next.session));
            self.note_grant(key, next, out);
        }
    }

    /// Closes a session. Cancels its waiting requests first, so that none of its locks is granted
    /// to the same session.
    fn close(&mut self, index: u64, session: u64, how: Freed, out: &mut ServiceOutput) -> Reply {
        if self.sessions.remove(&session).is_none() {
            return Reply::NoSession;
        }
        let mut owned = Vec::new();
        for (key, lock) in &mut self.locks {
            let waiting = lock.waiting.len();
            lock.waiting.retain(|wait| wait.session != session);
            if lock.waiting.len() < waiting {
                out.changed_locks.push(waiter_key(key, session));
            }
            if lock.owner.is_some_and(|(owner, _)| owner.session == session) {
                owned.push(key.clone());
            }
        }
        for key in owned {
            self.grant_next(index, &key, how, out);
        }
        Reply::Closed
    }

    /// Closes the expired sessions. Skips a session whose version has changed: a heartbeat arrived
    /// meanwhile.
    fn expire(&mut self, index: u64, sessions: &[(u64, u64)], out: &mut ServiceOutput) {
        for &(session, version) in sessions {
            if self.sessions.get(&session).is_some_and(|info| info.version == version) {
                self.close(index, session, Freed::Expired, out);
            }
        }
    }

    fn is_waiting(&self, key: &Key, session: u64) -> bool {
        self.locks.get(key).is_some_and(|lock| lock.waiting.iter().any(|wait| wait.session == session))
    }

    fn is_locked(&self, key: &Key) -> bool {
        self.locks.get(key).is_some_and(|lock| lock.owner.is_some())
    }
}

impl FencedLock {
    fn previous_result(&self, session: u64, uid: u64) -> Option<Option<Token>> {
        let same = |completed: &&(u64, u64, Option<Token>)| (completed.0, completed.1) == (session, uid);
        self.completed.iter().find(same).map(|completed| completed.2)
    }

    fn grant_to(&mut self, to: LockRequest) -> Token {
        let fence = Token(to.index);
        self.owner = Some((to, 1));
        self.completed.push((to.session, to.uid, Some(fence)));
        fence
    }

    /// Adds a request to the queue. A repeated request keeps its place; a new request of the same
    /// session replaces the old one and goes to the end.
    fn enqueue(&mut self, asked: LockRequest) {
        self.waiting.retain(|wait| wait.session != asked.session || wait.uid == asked.uid);
        if !self.waiting.iter().any(|wait| wait.session == asked.session) {
            self.waiting.push_back(asked);
        }
    }
}

/// Returns the watch key for a session's waiting request.
fn waiter_key(key: &Key, session: u64) -> Key {
    format!("{key}/{session}").into()
}

impl Replica for Hazelcast {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::Hazelcast(request) = request else { return Route::Local };
        match **request {
            Request::CreateSession
            | Request::Heartbeat { .. }
            | Request::CloseSession { .. }
            | Request::Expire { .. }
            | Request::Lock { .. }
            | Request::Unlock { .. } => Route::Log,
            Request::Await { .. } | Request::IsLocked { .. } => Route::Leader,
        }
    }

    fn apply(&mut self, entry: replicated::Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Hazelcast(request) = entry.request else { return };
        let index = entry.id.index;
        let reply = match **request {
            Request::CreateSession => self.create_session(entry.caller.client, now),
            Request::Heartbeat { session } => self.heartbeat(session, now, out),
            Request::CloseSession { session } => self.close(index, session, Freed::Released, out),
            Request::Expire { ref sessions } => return self.expire(index, sessions, out),
            Request::Lock { ref lock, session, uid } => {
                self.lock(lock, LockRequest { session, uid, index }, out)
            }
            Request::Unlock { ref lock, session, uid } => self.unlock(index, lock, session, uid, out),
            Request::Await { .. } | Request::IsLocked { .. } => {
                unreachable!("request never goes through the log")
            }
        };
        out.reply(entry.caller, reply);
    }

    fn on_request(
        &mut self,
        caller: Caller,
        request: &crate::Request,
        _leads: bool,
        _now: Now,
        out: &mut ServiceOutput,
    ) -> bool {
        let crate::Request::Hazelcast(request) = request else { return true };
        match **request {
            Request::Await { ref lock, session } if self.is_waiting(lock, session) => {
                out.watches.push((caller, waiter_key(lock, session)));
            }
            Request::Await { .. } => out.notify.push(caller),
            Request::IsLocked { ref lock } => out.reply(caller, Reply::IsLocked(self.is_locked(lock))),
            _ => return false,
        }
        true
    }

    /// Extends every session by one heartbeat interval, because heartbeats may have been lost while
    /// there was no leader.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput) {
        self.begin_scans(now);
        let mut leases = Vec::new();
        for (&session, info) in &mut self.sessions {
            info.expires = info.expires + self.heartbeat;
            leases.push((
                LeaseId(session),
                ClockReading::Wall(info.expires),
                DeadlineBasis::RemainingPlusHeartbeat,
            ));
        }
        out.note(Note::TookOver { term, leases });
    }

    fn on_demoted(&mut self) {
        self.next_scan = None;
    }

    /// A snapshot contains the expiry times of the member that took it.
    fn clear_volatile(&mut self) {
        self.on_demoted();
    }

    fn next_deadline(&self) -> Option<Mono> {
        self.next_scan
    }

    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput) {
        if !is_leader || self.next_scan.is_none_or(|due| due > now.mono) {
            return;
        }
        self.begin_scans(now);
        let over = self.sessions.iter().filter(|(_, info)| info.expires <= now.wall);
        let sessions: Vec<(u64, u64)> = over.map(|(session, info)| (*session, info.version)).collect();
        if !sessions.is_empty() {
            out.proposals.push(crate::Request::Hazelcast(Request::Expire { sessions }.into()));
        }
    }
}

impl Describe for Hazelcast {
    fn describe(&self, view: &mut StateView<'_>) {
        let name = view.client_names();
        let client = |session| name(self.client_of(session));
        for (key, lock) in self.locks() {
            if let Some((owner, _)) = lock.owner {
                view.add("lock", format!("{key}: held by {}, fence {}", client(owner.session), owner.index));
            }
            for wait in &lock.waiting {
                view.add("waiting", format!("{}, request {}", client(wait.session), wait.index));
            }
        }
        for (number, session) in self.sessions() {
            let until = crate::ClockReading::Wall(session.expires).text();
            view.add("session", format!("{}, version {}, until {until}", client(number), session.version));
        }
    }
}

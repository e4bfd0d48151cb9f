//! Server half: sessions and keys in the log, timers and lock-delays in memory.

use kernel::{Map, Mono, Now, ProcessId, Span};

use super::{Behavior, ConsulToken, GOSSIP, HOST_CONNECTIONS, Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::replicated::{self, Replica, Route};
use crate::service::{Caller, ServiceOutput};
use crate::{ClockReading, DeadlineBasis, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Interval at which the leader retries to destroy an expired session.
const DESTROY_RETRY: Span = Span::from_secs(10);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Session {
    pub client: ProcessId,
    /// TTL promised to the client. The leader's timer is twice as long.
    pub ttl: Span,
    pub behavior: Behavior,
    /// Time for which the session's keys stay unavailable after its end.
    pub lock_delay: Span,
    /// True if the session ends when its client's host fails the health check.
    pub is_checked: bool,
}

impl Session {
    /// Starts to probe the client's host, if the session depends on it.
    fn start_check(&self, id: u64, out: &mut ServiceOutput) {
        if self.is_checked {
            out.accepted_connections.push((self.client, HOST_CONNECTIONS.start + id, GOSSIP));
        }
    }
}

/// A lockable key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    /// Session that holds the key.
    pub session: Option<u64>,
    /// LockIndex: number of acquisitions since the key was created.
    pub lock_index: u64,
    /// Log index of the last change.
    pub modify_index: u64,
    /// Log index of the last acquisition.
    pub grant: GrantId,
}

/// State of one Consul server.
#[derive(Clone, Debug)]
pub struct Consul {
    sessions: Map<u64, Session>,
    keys: Map<Key, Entry>,
    token: ConsulToken,
    /// Expiry of each session. Only the leader has any.
    session_deadlines: Map<u64, Mono>,
    /// End of each lock-delay. Local to this server.
    lock_delays: Map<Key, Mono>,
}

impl Consul {
    pub fn new(token: ConsulToken) -> Self {
        Self {
            sessions: Map::new(),
            keys: Map::new(),
            token,
            session_deadlines: Map::new(),
            lock_delays: Map::new(),
        }
    }

    pub fn keys(&self) -> impl Iterator<Item = (&Key, &Entry)> {
        self.keys.iter()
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
    pub fn session_deadlines(&self) -> impl Iterator<Item = (u64, Mono)> {
        self.session_deadlines.iter().map(|(session, until)| (*session, *until))
    }
    /// Returns the end of each lock-delay on this server's clock.
    pub fn lock_delays(&self) -> impl Iterator<Item = (&Key, Mono)> {
        self.lock_delays.iter().map(|(key, until)| (key, *until))
    }

    /// Returns the token of the current holder.
    fn holder(&self, key: &Key) -> Option<Token> {
        self.keys.get(key).filter(|entry| entry.session.is_some()).map(|entry| self.token_of(entry))
    }

    fn token_of(&self, entry: &Entry) -> Token {
        Token(match self.token {
            ConsulToken::LockIndex => entry.lock_index,
            ConsulToken::ModifyIndex => entry.grant.0,
        })
    }

    fn acquire(&mut self, index: u64, key: &Key, session: u64, now: Now, out: &mut ServiceOutput) -> Reply {
        let Some(&Session { client, ttl, .. }) = self.sessions.get(&session) else { return Reply::NoSession };
        let old = self.keys.get(key).copied();
        match old.and_then(|old| old.session) {
            Some(holder) if holder != session => return Reply::NotAcquired,
            Some(_) => {}
            None => {
                let lock_index = old.map_or(0, |old| old.lock_index) + 1;
                let (session, grant) = (Some(session), GrantId(index));
                let entry = Entry { session, lock_index, modify_index: index, grant };
                self.keys.insert(key.clone(), entry);
            }
        }
        let entry = self.keys[key];
        let token = self.token_of(&entry);
        if old.is_none_or(|old| old.session.is_none()) {
            let until = self.session_deadlines.get(&session).copied().unwrap_or(now.mono + ttl.times(2));
            out.note(Note::Granted(Box::new(Granted {
                lock: key.clone(),
                holder: client,
                grant: entry.grant,
                lease: LeaseId(session),
                token: Some(token),
                deadline: Some(ClockReading::Mono(until)),
            })));
        }
        Reply::Acquired { grant: entry.grant, token }
    }

    fn release(&mut self, index: u64, key: &Key, session: u64, out: &mut ServiceOutput) -> Reply {
        let entry = self.keys.get_mut(key).filter(|entry| entry.session == Some(session));
        let Some(entry) = entry else { return Reply::Released(false) };
        (entry.session, entry.modify_index) = (None, index);
        out.note(freed(key, entry, Freed::Released, index));
        out.changed_locks.push(key.clone());
        Reply::Released(true)
    }

    /// Destroys a session: releases its locks or deletes their keys. The lock-delay applies either
    /// way.
    fn destroy(&mut self, index: u64, session: u64, how: Freed, now: Now, out: &mut ServiceOutput) -> Reply {
        self.session_deadlines.remove(&session);
        let Some(ended) = self.sessions.remove(&session) else { return Reply::NoSession };
        if ended.is_checked {
            out.closed_connections.push((ended.client, HOST_CONNECTIONS.start + session));
        }
        let lock_delays = &mut self.lock_delays;
        self.keys.retain(|key, entry| {
            if entry.session != Some(session) {
                return true;
            }
            out.note(freed(key, entry, how, index));
            out.changed_locks.push(key.clone());
            if ended.lock_delay > Span::ZERO {
                lock_delays.insert(key.clone(), now.mono + ended.lock_delay);
            }
            ended.behavior == Behavior::Release
        });
        for (_, entry) in self.keys.iter_mut().filter(|(_, entry)| entry.session == Some(session)) {
            (entry.session, entry.modify_index) = (None, index);
        }
        Reply::Destroyed
    }

    /// Deletes a key with its LockIndex, unless a session holds it. A lock-delay continues.
    fn delete_if_free(&mut self, key: &Key) -> Reply {
        Reply::Deleted(self.holder(key).is_none() && self.keys.remove(key).is_some())
    }

    fn is_delayed(&mut self, key: &Key, now: Now) -> bool {
        self.lock_delays.retain(|_, until| *until > now.mono);
        self.lock_delays.contains_key(key)
    }
}

fn freed(key: &Key, entry: &Entry, how: Freed, index: u64) -> Note {
    Note::Freed { lock: key.clone(), grant: entry.grant, how, revision: Some(index) }
}

impl Replica for Consul {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::Consul(request) = request else { return Route::Local };
        match **request {
            Request::CreateSession { .. }
            | Request::DestroySession { .. }
            | Request::FailCheck { .. }
            | Request::Release { .. }
            | Request::Delete { .. } => Route::Log,
            _ => Route::Leader,
        }
    }

    fn apply(&mut self, entry: replicated::Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Consul(request) = entry.request else { return };
        let index = entry.id.index;
        let reply = match **request {
            Request::CreateSession { ttl, behavior, lock_delay, is_checked } => {
                let (client, session) = (entry.caller.client, index);
                let created = Session { client, ttl, behavior, lock_delay, is_checked };
                created.start_check(session, out);
                self.sessions.insert(session, created);
                self.session_deadlines.insert(session, now.mono + ttl.times(2));
                Reply::Session { session, ttl }
            }
            Request::DestroySession { session, expired } => {
                let how = if expired { Freed::Expired } else { Freed::Released };
                self.destroy(index, session, how, now, out)
            }
            Request::FailCheck { session } => self.destroy(index, session, Freed::HostFailed, now, out),
            Request::Acquire { ref key, session } => self.acquire(index, key, session, now, out),
            Request::Release { ref key, session } => self.release(index, key, session, out),
            Request::Delete { ref key } => self.delete_if_free(key),
            Request::Renew { .. } | Request::Get { .. } | Request::Watch { .. } | Request::Compare { .. } => {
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
        now: Now,
        out: &mut ServiceOutput,
    ) -> bool {
        let crate::Request::Consul(request) = request else { return true };
        match **request {
            // The leader checks the lock-delay before it writes to the log.
            Request::Acquire { ref key, .. } if self.is_delayed(key, now) => {
                out.reply(caller, Reply::NotAcquired);
            }
            Request::Compare { ref key, session } => {
                let is_held = self.keys.get(key).is_some_and(|entry| entry.session == Some(session));
                out.reply(caller, Reply::IsHeld(is_held));
            }
            Request::Renew { session } => match self.sessions.get(&session) {
                Some(&Session { ttl, .. }) => {
                    let until = now.mono + ttl.times(2);
                    self.session_deadlines.insert(session, until);
                    out.note(Note::Renewed { lease: LeaseId(session), deadline: ClockReading::Mono(until) });
                    out.reply(caller, Reply::Renewed(ttl));
                }
                None => out.reply(caller, Reply::NoSession),
            },
            Request::Get { ref key } => out.reply(caller, Reply::Got(self.holder(key))),
            Request::Watch { ref key } if self.holder(key).is_some() => {
                out.watches.push((caller, key.clone()))
            }
            Request::Watch { .. } => out.notify.push(caller),
            _ => return false,
        }
        true
    }

    /// Only the old leader knew the remaining times, so every session restarts at full length.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput) {
        self.session_deadlines.clear();
        for (session, info) in &self.sessions {
            self.session_deadlines.insert(*session, now.mono + info.ttl.times(2));
            info.start_check(*session, out);
        }
        let lease = |(session, until): (&u64, &Mono)| {
            (LeaseId(*session), ClockReading::Mono(*until), DeadlineBasis::Full)
        };
        out.note(Note::TookOver { term, leases: self.session_deadlines.iter().map(lease).collect() });
    }

    fn on_disconnect(&mut self, number: u64, out: &mut ServiceOutput) {
        let session = number.checked_sub(HOST_CONNECTIONS.start);
        if let Some(session) = session.filter(|session| self.sessions.contains_key(session)) {
            out.proposals.push(crate::Request::Consul(Request::FailCheck { session }.into()));
        }
    }

    fn on_demoted(&mut self) {
        self.session_deadlines.clear();
    }

    /// Lock-delays are not part of a snapshot: a server that loads one has none.
    fn clear_volatile(&mut self) {
        self.on_demoted();
        self.lock_delays.clear();
    }

    fn deadline_count(&self) -> usize {
        self.session_deadlines.len()
    }

    fn next_deadline(&self) -> Option<Mono> {
        self.session_deadlines.values().min().copied()
    }

    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput) {
        if !is_leader {
            return self.session_deadlines.clear(); // Only the leader expires sessions.
        }
        for (&session, until) in self.session_deadlines.iter_mut().filter(|(_, until)| **until <= now.mono) {
            *until = now.mono + DESTROY_RETRY;
            let destroy = Request::DestroySession { session, expired: true };
            out.proposals.push(crate::Request::Consul(destroy.into()));
        }
    }
}

impl Describe for Consul {
    fn describe(&self, view: &mut StateView<'_>) {
        let name = view.client_names();
        let client = |session| name(self.client_of(session));
        for (key, entry) in self.keys() {
            let holder = StateView::holder_text(entry.session.map(client));
            let (lock, modify) = (entry.lock_index, entry.modify_index);
            view.add("key", format!("{key}: {holder}, LockIndex {lock}, ModifyIndex {modify}"));
        }
        for (session, deadline) in self.session_deadlines() {
            view.add("session", format!("{}, {}", client(session), view.until(deadline)));
        }
        for (key, deadline) in self.lock_delays() {
            view.add("lock-delay", format!("{key}, {}", view.until(deadline)));
        }
    }
}

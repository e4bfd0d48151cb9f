//! Server half: which backend holds which lock, the wait queues, and what a closed connection
//! frees.

use kernel::{Keepalive, Map, Mono, Now, ProcessId, Span, StartReason};

use super::{AdvisoryScope, Pool, Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, Service, ServiceOutput};
use crate::{Freed, GrantId, Granted, Key, LeaseId, Note, database};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Config {
    pub scope: AdvisoryScope,
    /// Detects clients that are gone.
    pub keepalive: Keepalive,
}

/// One client's hold on a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LockHold {
    pub client: ProcessId,
    session: u64,
    nonce: u64,
}

/// A waiting lock request.
#[derive(Clone, Copy, Debug)]
struct Waiter {
    caller: Caller,
    hold: LockHold,
    backend: u64,
}

/// A lock held by a backend. The lock count is the number of `holds`.
#[derive(Clone, Debug)]
struct LockEntry {
    backend: u64,
    holds: Vec<LockHold>,
    queue: Vec<Waiter>,
}

/// Advisory locks of one PostgreSQL server.
#[derive(Clone, Debug)]
pub struct Postgres {
    config: Config,
    pool: Option<Pool>,
    locks: Map<Key, LockEntry>,
    /// Client connections, each with the time at which its last statement began or ended.
    sessions: Map<(ProcessId, u64), Mono>,
    /// Time without a statement after which the server closes a connection.
    idle_timeout: Option<Span>,
    /// Time of the current input.
    now: Mono,
    /// Statements that wait for a free connection of the pooler.
    pending: Vec<(Caller, Key, LockHold, bool)>,
}

impl Postgres {
    /// Creates a server without locks. Without a pool, each client has its own backend.
    pub fn new(config: Config, pool: Option<Pool>) -> Self {
        let (locks, sessions, pending, now) = Default::default();
        Self { config, pool, locks, sessions, idle_timeout: None, now, pending }
    }

    /// Returns the same server, which closes connections that are idle for this long.
    #[must_use]
    pub(crate) fn close_idle_after(self, idle_timeout: Option<Span>) -> Self {
        Self { idle_timeout, ..self }
    }

    fn touch(&mut self, client: ProcessId, session: u64) {
        if let Some(last) = self.sessions.get_mut(&(client, session)) {
            *last = self.now;
        }
    }

    /// Returns the connections that the idle timeout will close, with the times. One that waits for a lock
    /// is not idle. Behind a pooler, only holders and waiters have a connection to the server.
    fn idle(&self) -> impl Iterator<Item = ((ProcessId, u64), Mono)> {
        let waiters = || self.locks.values().flat_map(|held| &held.queue);
        self.sessions.iter().filter_map(move |(&session, &last)| {
            let due = last + self.idle_timeout?;
            let is_own = |hold: &LockHold| (hold.client, hold.session) == session;
            let has_backend =
                self.pool.is_none() || self.locks.values().any(|held| held.holds.iter().any(is_own));
            (has_backend && !waiters().any(|waiter| is_own(&waiter.hold))).then_some((session, due))
        })
    }

    /// Returns the held locks: name, backend, holds, and number of waiters.
    pub fn locks(&self) -> impl Iterator<Item = (&Key, u64, &[LockHold], usize)> {
        self.locks.iter().map(|(lock, held)| (lock, held.backend, held.holds.as_slice(), held.queue.len()))
    }

    pub fn pool(&self) -> Option<&Pool> {
        self.pool.as_ref()
    }

    fn knows(&self, client: ProcessId, session: u64) -> bool {
        self.sessions.contains_key(&(client, session))
    }

    /// Stores the time of an input, from which a connection counts as unused.
    fn set_time(&mut self, now: Now) {
        self.now = now.mono;
        if let Some(pool) = &mut self.pool {
            pool.now = now.mono;
        }
    }

    /// Returns true if a lock pins its pool connection until the transaction ends.
    fn pins_backend(&self) -> bool {
        self.config.scope == AdvisoryScope::Transaction
    }

    fn lend(&mut self, session: u64) -> Option<u64> {
        match &mut self.pool {
            Some(pool) => pool.lend(),
            None => Some(session),
        }
    }

    fn return_connection(&mut self, backend: u64) {
        if let Some(pool) = &mut self.pool {
            pool.return_connection(backend);
        }
    }

    fn lock(&mut self, caller: Caller, lock: &Key, hold: LockHold, blocking: bool, out: &mut ServiceOutput) {
        if let Some(held) = self.locks.get_mut(lock) {
            if held.holds.contains(&hold) {
                return out.reply(caller, Reply::Granted(GrantId(hold.nonce))); // A retry.
            }
            if let Some(waiter) = held.queue.iter_mut().find(|waiter| waiter.hold == hold) {
                waiter.caller = caller;
                return out.watches.push((caller, lock.clone()));
            }
        }
        self.pending.retain(|(_, _, pending, _)| *pending != hold);
        let Some(backend) = self.lend(hold.session) else {
            if blocking {
                out.watches.push((caller, lock.clone()));
            }
            return self.pending.push((caller, lock.clone(), hold, blocking));
        };
        match self.locks.get_mut(lock) {
            Some(held) if held.backend != backend && blocking => {
                held.queue.push(Waiter { caller, hold, backend });
                out.watches.push((caller, lock.clone()));
                return; // The connection stays lent while the client waits.
            }
            Some(held) if held.backend != backend => out.reply(caller, Reply::Taken),
            found => {
                match found {
                    Some(held) => held.holds.push(hold), // Raises the lock count.
                    None => {
                        let held = LockEntry { backend, holds: vec![hold], queue: Vec::new() };
                        self.locks.insert(lock.clone(), held);
                    }
                }
                granted(caller, lock, hold, out);
                self.touch(hold.client, hold.session);
                if self.pins_backend() {
                    return;
                }
            }
        }
        self.return_connection(backend);
    }

    fn unlock(&mut self, lock: &Key, hold: LockHold, out: &mut ServiceOutput) -> bool {
        self.pending.retain(|(_, _, pending, _)| *pending != hold);
        if self.remove_waiters(lock, |waiter| *waiter == hold) {
            return true;
        }
        let pinned = self.pool.is_none() || self.pins_backend();
        // Behind a pool, the unlock runs on any connection and can only free that connection's
        // lock.
        let lent = if pinned { None } else { self.lend(hold.session) };
        let Some(held) = self.locks.get_mut(lock) else {
            lent.inspect(|backend| self.return_connection(*backend));
            return false;
        };
        let index = held.holds.iter().position(|held| *held == hold);
        let index = match lent {
            None => index,
            Some(backend) if backend == held.backend => index.or(held.holds.len().checked_sub(1)),
            Some(_) => None,
        };
        if let Some(index) = index {
            let (hold, backend) = (held.holds.remove(index), held.backend);
            out.note(freed(lock, hold, Freed::Released));
            if pinned {
                self.return_connection(backend);
            }
            self.grant_next(lock, out);
        }
        lent.inspect(|backend| self.return_connection(*backend));
        self.retry_pending(out);
        index.is_some()
    }

    /// Removes the matching waiters from a lock's queue. Returns true if there were any.
    fn remove_waiters(&mut self, lock: &Key, leaves: impl Fn(&LockHold) -> bool) -> bool {
        let Some(held) = self.locks.get_mut(lock) else { return false };
        let gone: Vec<u64> =
            held.queue.iter().filter(|waiter| leaves(&waiter.hold)).map(|waiter| waiter.backend).collect();
        held.queue.retain(|waiter| !leaves(&waiter.hold));
        for backend in &gone {
            self.return_connection(*backend);
        }
        !gone.is_empty()
    }

    /// Grants the lock to the first waiter if its backend no longer holds it.
    fn grant_next(&mut self, lock: &Key, out: &mut ServiceOutput) {
        let Some(held) = self.locks.get_mut(lock) else { return };
        if !held.holds.is_empty() {
            return;
        }
        if held.queue.is_empty() {
            self.locks.remove(lock);
            return;
        }
        let Waiter { caller, hold, backend } = held.queue.remove(0);
        held.backend = backend;
        held.holds.push(hold);
        granted(caller, lock, hold, out);
        self.touch(hold.client, hold.session);
        if !self.pins_backend() {
            self.return_connection(backend);
        }
    }

    fn retry_pending(&mut self, out: &mut ServiceOutput) {
        for (caller, lock, hold, blocking) in std::mem::take(&mut self.pending) {
            self.lock(caller, &lock, hold, blocking, out);
        }
    }

    /// Frees the holds that match `ends` because their connection has closed.
    fn free_disconnected(
        &mut self,
        ends: impl Fn(u64, &LockHold) -> bool,
        now: Now,
        out: &mut ServiceOutput,
    ) {
        let locks: Vec<Key> = self.locks.keys().cloned().collect();
        for lock in locks {
            let Some(held) = self.locks.get_mut(&lock) else { continue };
            let backend = held.backend;
            let (gone, stay): (Vec<LockHold>, Vec<LockHold>) =
                held.holds.iter().copied().partition(|hold| ends(backend, hold));
            held.holds = stay;
            for hold in &gone {
                out.note(freed(&lock, *hold, Freed::Disconnected));
            }
            if !gone.is_empty() {
                if let Some(pool) =
                    self.pool.as_mut().filter(|_| self.config.scope == AdvisoryScope::Transaction)
                {
                    pool.close(backend, now.mono);
                }
                self.grant_next(&lock, out);
            }
        }
        self.retry_pending(out);
    }
}

fn granted(caller: Caller, lock: &Key, hold: LockHold, out: &mut ServiceOutput) {
    let LockHold { client, nonce, .. } = hold;
    out.note(Note::Granted(Box::new(Granted {
        lock: lock.clone(),
        holder: client,
        grant: GrantId(nonce),
        lease: LeaseId(nonce),
        token: None,
        deadline: None,
    })));
    out.reply(caller, Reply::Granted(GrantId(nonce)));
}

fn freed(lock: &Key, hold: LockHold, how: Freed) -> Note {
    Note::Freed { lock: lock.clone(), grant: GrantId(hold.nonce), how, revision: None }
}

impl Service for Postgres {
    fn on_start(&mut self, start: StartReason, _now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            out.note(Note::Restarted { leases: Vec::new() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Advisory(request) = request else { return };
        self.set_time(now);
        let client = caller.client;
        if let Request::Lock { session, .. }
        | Request::Unlock { session, .. }
        | Request::Ping { session, .. } = **request
        {
            self.touch(client, session);
        }
        let reply = match **request {
            Request::Lock { ref lock, session, nonce, blocking } => {
                if !self.knows(client, session) {
                    self.sessions.insert((client, session), now.mono);
                    out.accepted_connections.push((client, session, self.config.keepalive));
                }
                if self.pool.is_none() {
                    // A new `nonce` on the same connection means that the client has abandoned its
                    // previous request and that its host has reported this meanwhile.
                    let old = |hold: &LockHold| hold.session == session && hold.nonce != nonce;
                    self.remove_waiters(lock, old);
                    let of_lock = self.locks.get(lock).is_some_and(|held| held.holds.iter().any(old));
                    if of_lock {
                        self.free_disconnected(|_, hold| old(hold), now, out);
                    }
                }
                return self.lock(caller, lock, LockHold { client, session, nonce }, blocking, out);
            }
            Request::Unlock { ref lock, session, nonce } => {
                Reply::Unlocked(self.unlock(lock, LockHold { client, session, nonce }, out))
            }
            Request::Ping { ref lock, session, nonce } => {
                let hold = LockHold { client, session, nonce };
                let has = self.locks.get(lock).is_some_and(|held| held.holds.contains(&hold));
                let seen = has || (self.pool.is_some() && !self.pins_backend());
                Reply::Connected(seen && self.knows(client, session))
            }
            Request::Query { ref lock } => Reply::IsHeld(self.locks.contains_key(lock)),
        };
        out.reply(caller, reply);
    }

    fn close_connections(&self, out: &mut ServiceOutput) {
        out.closed_connections.extend(self.sessions.iter().map(|(connection, _)| *connection));
    }

    /// The write is a statement on the grant's connection, so that connection is not idle.
    fn check_grant(&mut self, lock: &Key, digest: u32, now: Now, _out: &mut ServiceOutput) -> Option<bool> {
        self.set_time(now);
        let holds = self.locks.get(lock).map_or(&[][..], |held| &held.holds);
        let hold = holds.iter().find(|hold| database::digest(GrantId(hold.nonce)) == digest).copied();
        if let Some(hold) = hold {
            self.touch(hold.client, hold.session);
        }
        Some(hold.is_some())
    }

    fn on_disconnect(&mut self, peer: ProcessId, number: u64, now: Now, out: &mut ServiceOutput) {
        self.set_time(now);
        self.sessions.remove(&(peer, number));
        let own = |hold: &LockHold| (hold.client, hold.session) == (peer, number);
        self.pending.retain(|(_, _, hold, _)| !own(hold));
        let locks: Vec<Key> = self.locks.keys().cloned().collect();
        for lock in &locks {
            self.remove_waiters(lock, own);
        }
        // Pool connections outlive the clients, and so do the session locks on them.
        if self.pool.is_none() || self.pins_backend() {
            self.free_disconnected(|_, hold| own(hold), now, out);
        } else {
            self.retry_pending(out);
        }
    }

    fn next_deadline(&self, _now: Now) -> Option<Mono> {
        self.idle().map(|(_, due)| due).chain(self.pool.as_ref().and_then(Pool::next_expiry)).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        let idle: Vec<_> = self.idle().filter(|(_, due)| *due <= now.mono).collect();
        for ((client, number), _) in idle {
            out.closed_connections.push((client, number));
            self.on_disconnect(client, number, now, out);
        }
        let closed = self.pool.as_mut().map_or_else(Vec::new, |pool| pool.recycle(now.mono));
        if !closed.is_empty() {
            self.free_disconnected(|backend, _| closed.contains(&backend), now, out);
        }
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        for (lock, _, holds, _) in self.locks() {
            holds.iter().for_each(|hold| add(lock, Some(hold.client), None));
        }
    }
}

impl Describe for Postgres {
    fn describe(&self, view: &mut StateView<'_>) {
        let pooled = self.pool().is_some();
        for (lock, backend, holds, waiting) in self.locks() {
            let names: Vec<&str> = holds.iter().map(|hold| view.name(hold.client)).collect();
            let on = if pooled { format!(" on connection {backend}") } else { String::new() };
            view.add("lock", format!("{lock}: held by {}{on}", names.join(" and ")));
            if waiting > 0 {
                view.add("waiting", waiting.to_string());
            }
        }
        for (number, lent) in self.pool().into_iter().flat_map(Pool::connections) {
            view.add("connection", format!("{number}: {}", if lent { "in use" } else { "idle" }));
        }
        if self.locks().next().is_none() {
            view.add("locks", "all free".into());
        }
    }
}

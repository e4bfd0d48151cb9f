//! Server half: sessions and locks in the log, plus the master's volatile state.

use kernel::{Map, Mono, Now, ProcessId, Span};

use super::master::{Lease, Master};
use super::{Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::replicated::{self, Replica, Route};
use crate::service::{Caller, ServiceOutput};
use crate::{ClockReading, DeadlineBasis, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Configuration shared by all sessions of a cell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Config {
    /// Length of a lease and of each extension.
    pub ttl: Span,
    /// Time between the master's answer to a pending KeepAlive and the end of the lease.
    pub reply_before_expiry: Span,
}

/// Holder of a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Holder {
    pub session: u64,
    /// Log index of the grant.
    pub grant: GrantId,
    /// Time for which the lock stays unavailable if the session expires.
    pub lock_delay: Span,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Lock {
    /// Number of times the lock went from free to held.
    pub generation: u64,
    pub holder: Option<Holder>,
    /// Lock-delay in effect. Counts from the instant at which the current master saw the session
    /// expire, or became master.
    pub active_delay: Option<Span>,
}

/// State of one replica of a Chubby cell.
#[derive(Clone, Debug)]
pub struct Chubby {
    config: Config,
    /// Client of each session.
    sessions: Map<u64, ProcessId>,
    locks: Map<Key, Lock>,
    master: Master,
}

impl Chubby {
    pub fn new(config: Config) -> Self {
        Self { config, sessions: Map::new(), locks: Map::new(), master: Master::default() }
    }

    pub fn locks(&self) -> impl Iterator<Item = (&Key, &Lock)> {
        self.locks.iter()
    }
    /// Returns the id and the client of each session.
    pub fn sessions(&self) -> impl Iterator<Item = (u64, ProcessId)> {
        self.sessions.iter().map(|(session, client)| (*session, *client))
    }
    /// Returns the client of a session.
    pub fn client_of(&self, session: u64) -> Option<ProcessId> {
        self.sessions.get(&session).copied()
    }
    /// Returns the leases; empty unless this replica is the master.
    pub fn leases(&self) -> impl Iterator<Item = (u64, &Lease)> {
        self.master.leases.iter().map(|(session, lease)| (*session, lease))
    }
    /// Returns the end of each lock-delay on the master's clock; empty unless this replica is the
    /// master.
    pub fn lock_delays(&self) -> impl Iterator<Item = (&Key, Mono)> {
        self.master.lock_delays.iter().map(|(lock, until)| (lock, *until))
    }
    /// Returns how many sessions have not yet sent a KeepAlive to the new master.
    pub fn unconfirmed_sessions(&self) -> usize {
        self.master.unconfirmed_sessions.len()
    }

    fn open_session(&mut self, session: u64, client: ProcessId, now: Now) -> Reply {
        let lease = self.config.ttl;
        self.sessions.insert(session, client);
        self.master.leases.insert(session, Lease::until(now.mono + lease));
        Reply::Opened { session, epoch: self.master.epoch, lease }
    }

    fn acquire(&mut self, key: &Key, by: Holder, now: Now, out: &mut ServiceOutput) -> Reply {
        let Some(client) = self.client_of(by.session) else { return Reply::NoSession };
        let lock = self.locks.entry(key.clone()).or_default();
        match lock.holder {
            Some(holder) if holder.session == by.session => {
                return Reply::Acquired { grant: holder.grant, generation: Token(lock.generation) };
            }
            Some(_) => return Reply::NotAcquired,
            None if lock.active_delay.is_some() => return Reply::NotAcquired,
            None => {}
        }
        (lock.generation, lock.holder) = (lock.generation + 1, Some(by));
        let generation = Token(lock.generation);
        let lease = self.master.leases.get(&by.session);
        let until = lease.map_or(now.mono + self.config.ttl, |lease| lease.until);
        out.note(Note::Granted(Box::new(Granted {
            lock: key.clone(),
            holder: client,
            grant: by.grant,
            lease: LeaseId(by.session),
            token: Some(generation),
            deadline: Some(ClockReading::Mono(until)),
        })));
        Reply::Acquired { grant: by.grant, generation }
    }

    fn release(&mut self, key: &Key, session: u64, out: &mut ServiceOutput) -> Reply {
        let Some(lock) = self.locks.get_mut(key) else { return Reply::Released(false) };
        let Some(holder) = lock.holder.take_if(|holder| holder.session == session) else {
            return Reply::Released(false);
        };
        out.note(freed(key, holder, Freed::Released));
        out.changed_locks.push(key.clone());
        Reply::Released(true)
    }

    /// Ends a session and frees its locks. After an expiry each lock stays unavailable for its
    /// lock-delay.
    fn end_session(&mut self, session: u64, how: Freed, now: Now, out: &mut ServiceOutput) -> Reply {
        self.master.remove_session(session, out);
        if self.sessions.remove(&session).is_none() {
            return Reply::NoSession;
        }
        for (key, lock) in &mut self.locks {
            let Some(holder) = lock.holder.take_if(|holder| holder.session == session) else { continue };
            out.note(freed(key, holder, how));
            if how == Freed::Expired && holder.lock_delay > Span::ZERO {
                lock.active_delay = Some(holder.lock_delay);
                self.master.lock_delays.insert(key.clone(), now.mono + holder.lock_delay);
            } else {
                out.changed_locks.push(key.clone());
            }
        }
        Reply::Closed
    }

    fn end_delay(&mut self, key: &Key, generation: u64, out: &mut ServiceOutput) {
        let lock = self.locks.get_mut(key).filter(|lock| lock.generation == generation);
        if lock.and_then(|lock| lock.active_delay.take()).is_some() {
            self.master.lock_delays.remove(key);
            out.changed_locks.push(key.clone());
        }
    }

    fn is_valid(&self, key: &Key, generation: Option<u64>) -> bool {
        self.locks.get(key).is_some_and(|lock| {
            lock.holder.is_some() && generation.is_none_or(|generation| lock.generation == generation)
        })
    }

    /// Returns true if the lock is held or delayed.
    fn is_unavailable(&self, key: &Key) -> bool {
        self.locks.get(key).is_some_and(|lock| lock.holder.is_some() || lock.active_delay.is_some())
    }

    /// Defers or rejects a request while the new master waits for its sessions. Returns false if
    /// the request may go to the log.
    fn defer_or_reject(&mut self, caller: Caller, request: &Request, out: &mut ServiceOutput) -> bool {
        let waits = matches!(request, Request::CloseSession { .. } | Request::Release { .. });
        if !self.master.is_recovering() {
            return false;
        }
        if waits {
            self.master.defer(caller, request);
        } else {
            out.reply(caller, Reply::Recovering);
        }
        true
    }
}

fn freed(key: &Key, holder: Holder, how: Freed) -> Note {
    Note::Freed { lock: key.clone(), grant: holder.grant, how, revision: None }
}

impl Replica for Chubby {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::Chubby(request) = request else { return Route::Local };
        match **request {
            Request::OpenSession
            | Request::KeepAlive { .. }
            | Request::CloseSession { .. }
            | Request::Acquire { .. }
            | Request::Release { .. }
            | Request::CheckSequencer { .. }
            | Request::Watch { .. } => Route::Leader,
            Request::Extend { .. } | Request::Validate { .. } => Route::AfterLeaderCheck,
            Request::Expire { .. } | Request::EndDelay { .. } => Route::Log,
        }
    }

    fn apply(&mut self, entry: replicated::Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Chubby(request) = entry.request else { return };
        let index = entry.id.index;
        let reply = match **request {
            Request::OpenSession => self.open_session(index, entry.caller.client, now),
            Request::CloseSession { session, .. } => self.end_session(session, Freed::Released, now, out),
            Request::Expire { session } => {
                self.end_session(session, Freed::Expired, now, out);
                return;
            }
            Request::Acquire { ref lock, session, lock_delay, .. } => {
                let by = Holder { session, grant: GrantId(index), lock_delay };
                self.acquire(lock, by, now, out)
            }
            Request::Release { ref lock, session, .. } => self.release(lock, session, out),
            Request::EndDelay { ref lock, generation } => return self.end_delay(lock, generation, out),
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
        let crate::Request::Chubby(request) = request else { return true };
        if !is_leader {
            out.reply(caller, crate::Reply::NoLeader);
            return true;
        }
        let epoch = self.master.epoch;
        // A request for an earlier master may be outdated.
        if request.epoch().is_some_and(|asked| asked != epoch) {
            out.reply(caller, Reply::Epoch(epoch));
            return true;
        }
        match **request {
            Request::KeepAlive { session, last_extension, .. } => {
                self.master.keep_alive(caller, session, last_extension, now, out);
            }
            Request::Extend { session, received } => {
                self.master.extend(caller, (session, received), self.config.ttl, now, out);
            }
            Request::CheckSequencer { ref lock, generation } => {
                let check = Request::Validate { lock: lock.clone(), generation };
                out.after_leader_check.push((caller, crate::Request::Chubby(check.into())));
            }
            Request::Validate { ref lock, generation } => {
                out.reply(caller, Reply::Sequencer(self.is_valid(lock, generation)));
            }
            Request::Watch { ref lock } if self.is_unavailable(lock) => {
                out.watches.push((caller, lock.clone()))
            }
            Request::Watch { .. } => out.notify.push(caller),
            _ => return self.defer_or_reject(caller, request, out),
        }
        true
    }

    /// Only the old master knew the remaining times, so every lease and delay restarts at full
    /// length.
    fn on_elected(&mut self, term: u64, now: Now, out: &mut ServiceOutput) {
        let ttl = self.config.ttl;
        let leases: Map<u64, Lease> =
            self.sessions.keys().map(|session| (*session, Lease::until(now.mono + ttl))).collect();
        let active_delay =
            |(key, lock): (&Key, &Lock)| lock.active_delay.map(|delay| (key.clone(), now.mono + delay));
        let lock_delays = self.locks.iter().filter_map(active_delay).collect();
        let told = |(session, lease): (&u64, &Lease)| {
            (LeaseId(*session), ClockReading::Mono(lease.until), DeadlineBasis::Full)
        };
        out.note(Note::TookOver { term, leases: leases.iter().map(told).collect() });
        self.master.start_epoch(term, leases, lock_delays);
    }

    fn on_demoted(&mut self) {
        self.master.step_down();
    }

    fn clear_volatile(&mut self) {
        self.master = Master::default();
    }

    fn deadline_count(&self) -> usize {
        self.master.leases.len()
    }

    fn next_deadline(&self) -> Option<Mono> {
        self.master.next_deadline(self.config.reply_before_expiry)
    }

    fn on_deadline(&mut self, is_leader: bool, now: Now, out: &mut ServiceOutput) {
        self.master.reject_orphaned(out);
        if !is_leader {
            return self.master.step_down(); // Only the master has deadlines.
        }
        self.master.answer_due(self.config.reply_before_expiry, now, out);
        let generation = |key: &Key| self.locks.get(key).map_or(0, |lock| lock.generation);
        self.master.expire_due(generation, now, out);
    }
}

impl Describe for Chubby {
    fn describe(&self, view: &mut StateView<'_>) {
        let name = view.client_names();
        let client = |session| name(self.client_of(session));
        for (key, lock) in self.locks() {
            let holder = StateView::holder_text(lock.holder.map(|holder| client(holder.session)));
            let active_delay = if lock.active_delay.is_some() { ", in lock-delay" } else { "" };
            view.add("lock", format!("{key}: {holder}, generation {}{active_delay}", lock.generation));
        }
        for (session, lease) in self.leases() {
            let stands = match lease.state {
                super::LeaseState::Running => view.until(lease.until),
                super::LeaseState::Extending => "being extended".to_owned(),
                super::LeaseState::Expiring => "expired".to_owned(),
            };
            view.add("session", format!("{}, {stands}", client(session)));
        }
        for (key, deadline) in self.lock_delays() {
            view.add("lock-delay", format!("{key}, {}", view.until(deadline)));
        }
        if self.unconfirmed_sessions() > 0 {
            view.add("sessions without a KeepAlive yet", self.unconfirmed_sessions().to_string());
        }
    }
}

//! Raft leadership as the lock: the leader holds the lock, and its term is the token.
//!
//! Each worker has its own member and asks no other. The worker holds the lock when its member
//! leads and has committed an entry that says so, and it keeps the lock as long as its member can
//! confirm that it still leads. There are two ways to confirm this: a round of heartbeats that a
//! majority answers (ReadIndex), or a leader lease, which needs no messages but relies on clocks
//! that run at the same speed. After a pause, a member may not have noticed yet that its leader
//! lease has expired.
//!
//! Sources: Raft paper, section 8; D. Ongaro's thesis, section 6.4; etcd-io/raft's
//! `ReadOnlyLeaseBased`.

mod kind;

pub use kind::Settings;

use kernel::{Map, Mono, Now, ProcessId};

use crate::claim::{Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::replicated::{Entry, Replica, Route};
use crate::service::{Caller, ServiceOutput};
use crate::{ClockReading, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Lock that was taken under a leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Taken {
    pub holder: ProcessId,
    /// Holder's number for its claim.
    pub nonce: u64,
    /// Term of the leader, which is the token.
    pub term: u64,
    /// Index of the log entry that took the lock.
    pub index: u64,
}

/// Locks that were taken and not released.
#[derive(Clone, Debug, Default)]
pub struct RaftLock {
    taken: Map<Key, Taken>,
    /// State of this member's leadership, if it leads.
    leadership: Option<Leadership>,
}

/// State that only the leader keeps.
#[derive(Clone, Debug)]
struct Leadership {
    term: u64,
    /// Worker for which each lock is reserved, and until when by this member's clock. The worker
    /// may act until then, so other workers on this member have to wait.
    reservations: Map<Key, (ProcessId, Mono)>,
}

impl RaftLock {
    /// Returns the locks that were taken and not released.
    pub fn taken(&self) -> impl Iterator<Item = (&Key, &Taken)> {
        self.taken.iter()
    }

    /// Returns whether the lock was taken in the current term with this number.
    fn is_own(&self, lock: &Key, nonce: u64) -> bool {
        let taken = self
            .taken
            .get(lock)
            .filter(|taken| self.leadership.as_ref().is_some_and(|leads| leads.term == taken.term));
        taken.is_some_and(|taken| taken.nonce == nonce)
    }

    /// Returns whether another worker on this member may still act on the lock.
    fn is_reserved(&self, lock: &Key, to: ProcessId, now: Now) -> bool {
        let reservations = self.leadership.as_ref().and_then(|leads| leads.reservations.get(lock));
        reservations.is_some_and(|(worker, until)| *worker != to && now.mono < *until)
    }

    fn reserve(&mut self, lock: &Key, to: ProcessId, until: Mono) {
        if let Some(leads) = &mut self.leadership {
            leads.reservations.insert(lock.clone(), (to, until));
        }
    }
}

fn freed(lock: &Key, taken: &Taken, how: Freed, index: u64) -> Note {
    Note::Freed { lock: lock.clone(), grant: GrantId(taken.index), how, revision: Some(index) }
}

impl Replica for RaftLock {
    fn route(&self, request: &crate::Request) -> Route {
        let crate::Request::Claim(request) = request else { return Route::Local };
        match **request {
            Request::Claim { .. } | Request::Query { .. } => Route::Local,
            Request::Acknowledge { .. }
            | Request::Prefetch { .. }
            | Request::Delete { .. }
            | Request::Compare { .. } => {
                unreachable!("its clients release in one step")
            }
            Request::Renew { .. } => Route::AfterLeaderCheck,
            Request::Release { .. } => Route::Log,
        }
    }

    fn apply(&mut self, entry: Entry<'_>, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = entry.request else { return };
        let (lock, index) = (request.lock(), entry.id.index);
        let reply = match **request {
            Request::Claim { nonce, ttl, .. } => {
                let taken = Taken { holder: entry.caller.client, nonce, term: entry.id.term, index };
                if let Some(old) = self.taken.insert(lock.clone(), taken) {
                    out.note(freed(lock, &old, Freed::Replaced, index));
                }
                let (grant, token) = (GrantId(index), Some(Token(taken.term)));
                out.note(Note::Granted(Box::new(Granted {
                    lock: lock.clone(),
                    holder: taken.holder,
                    grant,
                    lease: LeaseId(nonce),
                    token,
                    deadline: Some(ClockReading::Mono(now.mono + ttl)),
                })));
                Reply::Granted { grant, token }
            }
            Request::Release { nonce, .. } => {
                let own = self.taken.get(lock).copied().filter(|taken| taken.nonce == nonce);
                if let Some(taken) = own {
                    self.taken.remove(lock);
                    if let Some(leads) = &mut self.leadership {
                        leads.reservations.remove(lock);
                    }
                    out.note(freed(lock, &taken, Freed::Released, index));
                }
                Reply::Released(own.is_some())
            }
            Request::Renew { .. }
            | Request::Query { .. }
            | Request::Acknowledge { .. }
            | Request::Prefetch { .. }
            | Request::Delete { .. }
            | Request::Compare { .. } => {
                unreachable!("not a replicated request")
            }
        };
        out.reply(entry.caller, reply);
    }

    /// The leader takes the lock for its own worker, through the log. Any other member answers that
    /// the lock is taken. If several workers share a member, one of them has the lock until it
    /// releases it or must have stopped.
    fn on_request(
        &mut self,
        caller: Caller,
        request: &crate::Request,
        is_leader: bool,
        now: Now,
        out: &mut ServiceOutput,
    ) -> bool {
        let crate::Request::Claim(request) = request else { return true };
        match **request {
            Request::Claim { ref lock, ttl, .. }
                if is_leader && !self.is_reserved(lock, caller.client, now) =>
            {
                self.reserve(lock, caller.client, now.mono + ttl);
                return false;
            }
            Request::Claim { .. } => out.reply(caller, Reply::Taken),
            Request::Renew { ref lock, nonce, ttl, .. } => {
                let is_own = is_leader && self.is_own(lock, nonce);
                if is_own {
                    self.reserve(lock, caller.client, now.mono + ttl);
                    let deadline = ClockReading::Mono(now.mono + ttl);
                    out.note(Note::Renewed { lease: LeaseId(nonce), deadline });
                }
                out.reply(caller, Reply::Renewed(is_own));
            }
            Request::Query { ref lock, .. } => {
                out.reply(caller, Reply::IsHeld(self.taken.contains_key(lock)))
            }
            Request::Release { .. }
            | Request::Acknowledge { .. }
            | Request::Prefetch { .. }
            | Request::Delete { .. }
            | Request::Compare { .. } => return false,
        }
        true
    }

    fn on_elected(&mut self, term: u64, _now: Now, _out: &mut ServiceOutput) {
        self.leadership = Some(Leadership { term, reservations: Map::new() });
    }

    fn on_demoted(&mut self) {
        self.leadership = None;
    }

    fn clear_volatile(&mut self) {
        self.leadership = None;
    }

    fn next_deadline(&self) -> Option<Mono> {
        None
    }

    fn on_deadline(&mut self, _leads: bool, _now: Now, _out: &mut ServiceOutput) {}
}

impl Describe for RaftLock {
    fn describe(&self, view: &mut StateView<'_>) {
        for (lock, taken) in self.taken() {
            view.add("lock", format!("{lock}: held by {}, term {}", view.name(taken.holder), taken.term));
        }
    }
}

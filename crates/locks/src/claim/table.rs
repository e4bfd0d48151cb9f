//! Table of the claims that a server has granted.

use kernel::{Map, Mono, ProcessId, Span, Wall};

use super::{Namesakes, Reply, Request};
use crate::service::{HeldGrant, ServiceOutput};
use crate::{ClockReading, Freed, GrantId, Granted, Key, LeaseId, Note, Token};

/// Lease of a claim without expiry. No simulation reaches its end.
pub(super) const UNLIMITED: Span = Span::from_secs(36_000_000);

/// Granted claim.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct Claim {
    /// Number that identifies the claim.
    pub nonce: u64,
    pub holder: ProcessId,
    /// Name that the client gave, if the claim is not identified by its number.
    pub owner: Option<ProcessId>,
    /// Fencing token, if the service issues tokens.
    pub token: Option<Token>,
    /// End of the lease, on the clock by which the service judges it.
    pub deadline: ClockReading,
    /// False if the client asked for a lock without expiry.
    #[text(skip)]
    pub expires: bool,
    /// Number of renewals that have named a revision.
    #[text(skip)]
    pub revision: u32,
}

/// Claims by lock name.
#[derive(Clone, Debug, Default)]
pub struct ClaimTable(Map<Key, Claim>);

impl Claim {
    /// Returns whether this is the claim that a request refers to.
    fn matches(&self, nonce: u64, owner: Option<ProcessId>, namesakes: Namesakes) -> bool {
        if owner.is_some() {
            self.owner == owner
        } else {
            self.nonce == nonce || namesakes.contains(self.holder)
        }
    }
}

impl ClaimTable {
    pub(crate) fn holders(&self, add: &mut crate::service::AddHolder<'_>) {
        self.iter()
            .for_each(|(lock, claim)| add(lock, Some(claim.holder), claim.expires.then_some(claim.deadline)));
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Key, &Claim)> {
        self.0.iter()
    }

    pub fn get(&self, lock: &Key) -> Option<&Claim> {
        self.0.get(lock)
    }

    /// Stores the version of another region. The loss of a claim is noted only where it was written.
    pub(crate) fn adopt(
        &mut self,
        lock: &Key,
        claim: Option<Claim>,
        replaces_own: bool,
        out: &mut ServiceOutput,
    ) {
        let old = match claim {
            Some(claim) => self.0.insert(lock.clone(), claim),
            None => self.0.remove(lock),
        };
        if let Some(old) = old.filter(|old| replaces_own && claim.is_none_or(|new| new.nonce != old.nonce)) {
            out.note(freed(lock, &old, Freed::Replaced));
        }
    }

    pub(crate) fn grants(&self) -> Vec<HeldGrant> {
        let grant = |(lock, claim): (&Key, &Claim)| HeldGrant {
            lock: lock.clone(),
            grant: GrantId(claim.nonce),
            lease: LeaseId(claim.nonce),
        };
        self.iter().map(grant).collect()
    }

    /// Returns the leases of all claims.
    pub(crate) fn leases(&self) -> Vec<LeaseId> {
        self.0.values().map(|claim| LeaseId(claim.nonce)).collect()
    }

    /// Returns the earliest deadline.
    pub(crate) fn first_deadline(&self) -> Option<ClockReading> {
        self.0.values().map(|claim| claim.deadline).min_by_key(|deadline| match deadline {
            ClockReading::Mono(mono) => (*mono, Wall::default()),
            ClockReading::Wall(wall) => (Mono::default(), *wall),
        })
    }

    /// Removes the claims whose deadline `is_over`, and returns their locks.
    pub(crate) fn expire(
        &mut self,
        is_over: impl Fn(ClockReading) -> bool,
        out: &mut ServiceOutput,
    ) -> Vec<Key> {
        let mut locks = Vec::new();
        self.0.retain(|lock, claim| {
            let over = is_over(claim.deadline);
            if over {
                out.must_persist = true;
                out.note(freed(lock, claim, Freed::Expired));
                locks.push(lock.clone());
            }
            !over
        });
        locks
    }

    /// Handles a request. `taken` says whether the lock is held. `deadline` returns the end of a
    /// lease from its length and the reading of the client's wall clock. `token` returns the token
    /// of the next grant.
    pub(crate) fn answer(
        &mut self,
        (holder, request): (ProcessId, &Request),
        taken: bool,
        deadline: &dyn Fn(Span, Wall) -> ClockReading,
        token: &mut dyn FnMut() -> Option<Token>,
        out: &mut ServiceOutput,
    ) -> Reply {
        let lock = request.lock();
        match *request {
            Request::Claim { unconditional: false, .. } if taken => Reply::Taken,
            Request::Claim { nonce, owner, token: stated, ttl, at, .. } => {
                let expires = ttl > Span::ZERO;
                let deadline = deadline(if expires { ttl } else { UNLIMITED }, at);
                self.grant(
                    lock,
                    Claim {
                        nonce,
                        holder,
                        owner,
                        token: stated.or_else(token),
                        deadline,
                        expires,
                        revision: 0,
                    },
                    out,
                )
            }
            Request::Renew { overwrites: true, nonce, owner, ttl, at, .. }
                if self.0.get(lock).is_none_or(|claim| claim.holder != holder) =>
            {
                // The new claim is another grant than the one that its sender has lost.
                let (token, deadline) = (token(), deadline(ttl, at));
                let nonce = nonce ^ (token.map_or(1, |token| token.0 % 0xffff + 1) << 32);
                self.grant(
                    lock,
                    Claim { nonce, holder, owner, token, deadline, expires: true, revision: 0 },
                    out,
                );
                Reply::Renewed(true)
            }
            Request::Renew { nonce, owner, namesakes, unconditional, revision, ttl, at, .. } => {
                if let Some(other) = self.0.get(lock).filter(|claim| unconditional && claim.holder != holder)
                {
                    out.note(Note::RenewedForOther { client: holder, holder: other.holder });
                }
                self.renew(
                    lock,
                    &|claim| {
                        unconditional
                            || (claim.matches(nonce, owner, namesakes)
                                && revision.is_none_or(|known| known == claim.revision))
                    },
                    revision.is_some(),
                    deadline(ttl, at),
                    out,
                )
            }
            Request::Release { nonce, owner, namesakes, .. } => {
                self.release(lock, holder, &|claim| claim.matches(nonce, owner, namesakes), out)
            }
            Request::Acknowledge { nonce, .. } => {
                let released = self.release(lock, holder, &|claim| claim.nonce == nonce, out);
                Reply::Acknowledged(released == Reply::Released(true))
            }
            Request::Delete { holder: only, .. } => {
                self.release(lock, holder, &|claim| only.is_none_or(|only| claim.holder == only), out)
            }
            Request::Compare { nonce, .. } => {
                Reply::IsHeld(self.0.get(lock).is_some_and(|claim| claim.nonce == nonce))
            }
            Request::Query { .. } => Reply::IsHeld(taken),
            Request::Prefetch { .. } => Reply::Failed("only a queue delivers in advance"),
        }
    }

    /// Stores a claim and replaces the previous one, if there is one.
    fn grant(&mut self, lock: &Key, claim: Claim, out: &mut ServiceOutput) -> Reply {
        if let Some(old) = self.0.insert(lock.clone(), claim) {
            out.note(freed(lock, &old, Freed::Replaced));
        }
        let Claim { nonce, holder, token, deadline, expires, .. } = claim;
        let grant = GrantId(nonce);
        out.must_persist = true;
        out.note(Note::Granted(Box::new(Granted {
            lock: lock.clone(),
            holder,
            grant,
            lease: LeaseId(nonce),
            token,
            deadline: expires.then_some(deadline),
        })));
        Reply::Granted { grant, token }
    }

    /// Moves the deadline of a lock's claim, if it `is_valid`.
    fn renew(
        &mut self,
        lock: &Key,
        is_valid: &dyn Fn(&Claim) -> bool,
        names_revision: bool,
        deadline: ClockReading,
        out: &mut ServiceOutput,
    ) -> Reply {
        let Some(claim) = self.0.get_mut(lock).filter(|claim| is_valid(claim)) else {
            return Reply::Renewed(false);
        };
        claim.deadline = deadline;
        claim.revision += u32::from(names_revision);
        out.must_persist = true;
        out.note(Note::Renewed { lease: LeaseId(claim.nonce), deadline });
        Reply::Renewed(true)
    }

    /// Removes the claim of a lock for a client, if it `is_valid`.
    pub(crate) fn release(
        &mut self,
        lock: &Key,
        client: ProcessId,
        is_valid: &dyn Fn(&Claim) -> bool,
        out: &mut ServiceOutput,
    ) -> Reply {
        let found = self.0.get(lock).copied().filter(is_valid);
        if let Some(claim) = found {
            self.0.remove(lock);
            out.must_persist = true;
            let how = if claim.holder == client { Freed::Released } else { Freed::Deleted(client) };
            out.note(freed(lock, &claim, how));
        }
        Reply::Released(found.is_some())
    }
}

/// Increments a lock's counter and returns it. A new counter starts after `first`.
pub(crate) fn next_token(counters: &mut Map<Key, Token>, lock: &Key, first: Token) -> Token {
    let counter = counters.entry(lock.clone()).or_insert(first);
    *counter = Token(counter.0 + 1);
    *counter
}

fn freed(lock: &Key, claim: &Claim, how: Freed) -> Note {
    Note::Freed { lock: lock.clone(), grant: GrantId(claim.nonce), how, revision: None }
}

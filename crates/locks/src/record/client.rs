//! Client that watches a record, and takes the lock over when the record has not changed for the
//! length of the lease.

use std::rc::Rc;

use kernel::{Mono, Now, Span};

use super::{Put, Record, Reply, Request, StoredRecord};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{Key, Wait};

/// Differences between the client libraries of this family.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RecordRules {
    /// Makes a candidate wait for a random time between 1 and 2.2 times its polling interval,
    /// instead of the interval itself.
    pub jitter: bool,
    /// Condition under which a lease counts as expired.
    pub expiry: ExpiryRule,
    /// Lets a client that finds its own name in the record take the lock at once, for example after
    /// a restart.
    pub(crate) reclaims_own_record: bool,
    /// Judges the record by the lease duration of its holder. Otherwise by that of the candidate.
    pub(crate) uses_holders_duration: bool,
    /// Remembers between two attempts since when the record has not changed.
    pub remembers: bool,
    /// Makes a release delete the record. Otherwise the record stays, without a holder and with a
    /// short duration.
    pub(crate) deletes_on_release: bool,
}

/// Condition under which a lease counts as expired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExpiryRule {
    /// The record had not changed for its duration when the attempt started.
    ElapsedAtAttempt,
    /// The record has not changed for more than its duration when it is read again.
    ElapsedAtRead,
    /// The same, on the candidate's wall clock.
    ElapsedOnWall,
    /// The time of the last renewal, as the holder's wall clock showed it, plus the duration and this
    /// margin has passed on the candidate's wall clock.
    Timestamp { margin: Span },
}

/// Version of the record that a client has seen.
#[derive(Clone, Copy, Debug, PartialEq)]
struct ObservedVersion {
    version: u64,
    /// Time at which this client first saw the version.
    since: Now,
}

/// State of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    rules: RecordRules,
    observed: Option<ObservedVersion>,
    /// Start of the current attempt.
    began: Mono,
    /// Version that this client wrote last, while it holds the lock or may hold it.
    own_version: Option<u64>,
    /// True if this client has tried to write its name into the record.
    has_claimed: bool,
    /// True if the last renewal has read a record that does not name this client.
    is_deposed: bool,
}

/// Duration in a record without a holder (client-go writes 1 s).
const RELEASED: Span = Span::from_secs(1);

fn request(request: Request) -> crate::Request {
    crate::Request::Record(Rc::new(request))
}

fn put(version: Option<u64>, new_grant: bool, cx: Context<'_>) -> crate::Request {
    let record = Record { holder: Some(cx.identity()), duration: cx.policy.ttl, renewed: cx.now.wall };
    request(Request::Put(Put { lock: cx.lock.clone(), version, record, new_grant, frees_other: false }))
}

/// Returns the write that leaves the record without a holder.
fn vacate(version: u64, frees_other: bool, cx: Context<'_>) -> Request {
    let record = Record { holder: None, duration: RELEASED, renewed: cx.now.wall };
    Request::Put(Put { lock: cx.lock.clone(), version: Some(version), record, new_grant: false, frees_other })
}

impl Protocol {
    /// Creates a client that has not seen the record yet.
    pub fn new(rules: RecordRules) -> Self {
        Self {
            rules,
            observed: None,
            began: Mono::default(),
            own_version: None,
            has_claimed: false,
            is_deposed: false,
        }
    }

    fn on_record(&mut self, kept: Option<&StoredRecord>, cx: Context<'_>) -> Step {
        let Some(kept) = kept else { return self.claim(None, true, cx) };
        let now = cx.now;
        let StoredRecord { record, .. } = *kept;
        let duration = if self.rules.uses_holders_duration { record.duration } else { cx.policy.ttl };
        let since = match self.observed {
            Some(ObservedVersion { version, since }) if version == kept.version => since,
            Some(_) | None => now,
        };
        self.observed = Some(ObservedVersion { version: kept.version, since });
        let is_own = record.holder == Some(cx.identity())
            && self.rules.reclaims_own_record
            && (self.has_claimed || !cx.policy.has_new_identity);
        let has_expired = match self.rules.expiry {
            ExpiryRule::ElapsedAtAttempt => self.began.since(since.mono) >= duration,
            ExpiryRule::ElapsedAtRead => now.mono.since(since.mono) > duration,
            ExpiryRule::ElapsedOnWall => now.wall > since.wall + duration,
            ExpiryRule::Timestamp { margin } => cx.now.wall > record.renewed + duration + margin,
        };
        if is_own || record.holder.is_none() || has_expired {
            self.claim(Some(kept.version), !is_own, cx)
        } else {
            self.rest(cx)
        }
    }

    fn claim(&mut self, version: Option<u64>, new_grant: bool, cx: Context<'_>) -> Step {
        self.has_claimed = true;
        Step::Send(AcquirePhase::Claim, put(version, new_grant, cx))
    }

    fn rest(&self, cx: Context<'_>) -> Step {
        match cx.policy.wait {
            Wait::Poll(every) if self.rules.jitter => Step::RetryAfter(every + cx.draw(every.scaled(6, 5))),
            Wait::Poll(every) => Step::RetryAfter(every),
            Wait::Watch | Wait::Queue => Step::RetryLater,
        }
    }
}

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        self.began = cx.now.mono;
        self.observed = self.observed.filter(|_| self.rules.remembers);
        Step::Send(AcquirePhase::Query, request(Request::Get { lock: cx.lock.clone() }))
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Record(reply), .. } = msg else { return Step::Nothing };
        self.is_deposed = match (purpose, &**reply) {
            (Purpose::KeepAlive, Reply::Got(kept)) => {
                kept.is_none_or(|kept| kept.record.holder != Some(cx.identity()))
            }
            (_, Reply::Written { .. }) => false,
            _ => self.is_deposed,
        };
        // client-go 0.34 to 0.37 writes with the version that it has just read, but checks the holder that it saw before.
        let frees_any = !cx.policy.release_checks_owner && !self.is_deposed;
        match (purpose, &**reply) {
            (Purpose::Try(_), Reply::Got(kept)) => self.on_record(kept.as_ref(), cx),
            (Purpose::Try(_), Reply::Written { version, grant, token }) => {
                self.own_version = Some(*version);
                Step::Hold { grant: *grant, token: *token, lease: Some(cx.policy.ttl) }
            }
            (Purpose::Try(_), Reply::Conflict) => self.rest(cx),
            (Purpose::KeepAlive, Reply::Written { version, .. }) => {
                self.own_version = Some(*version);
                Step::Renewed(cx.policy.ttl)
            }
            // The conflict may come from the client's own write whose answer was lost. If the rules
            // allow it, read the record to find out.
            (Purpose::KeepAlive, Reply::Conflict) if self.rules.reclaims_own_record => {
                Step::Renew(request(Request::Get { lock: cx.lock.clone() }))
            }
            (Purpose::KeepAlive, Reply::Got(Some(kept))) if kept.record.holder == Some(cx.identity()) => {
                self.own_version = Some(kept.version);
                Step::Renew(put(self.own_version, false, cx))
            }
            (Purpose::KeepAlive, Reply::Got(_)) if cx.policy.ignores_loss => {
                Step::Failed("another candidate holds the lease")
            }
            (Purpose::KeepAlive, Reply::Conflict | Reply::Got(_)) => Step::LeaseGone,
            // A renewal that the client has given up may have changed the version.
            (Purpose::Release, Reply::Conflict) if cx.policy.releases_on_give_up || frees_any => {
                Step::Release(request(Request::Get { lock: cx.lock.clone() }))
            }
            (Purpose::Release, Reply::Got(Some(kept))) if kept.record.holder == Some(cx.identity()) => {
                self.own_version = Some(kept.version);
                self.release_request(cx).map_or(Step::Released, Step::Release)
            }
            (Purpose::Release, Reply::Got(Some(kept))) if frees_any && kept.record.holder.is_some() => {
                Step::Release(request(vacate(kept.version, true, cx)))
            }
            (Purpose::Release, _) => Step::Released,
            (_, Reply::Got(_) | Reply::Written { .. } | Reply::Deleted | Reply::Conflict) => Step::Nothing,
        }
    }

    /// A failed read ends an attempt, so its repetition begins the next one.
    fn resend(&mut self, purpose: Purpose, request: crate::Request, cx: Context<'_>) -> crate::Request {
        if purpose == Purpose::Try(AcquirePhase::Query) {
            self.began = cx.now.mono;
        }
        request
    }

    fn on_watch_triggered(&mut self, _cx: Context<'_>) -> Step {
        Step::RetryNow
    }

    fn keep_alive(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        self.own_version.map(|version| put(Some(version), false, cx))
    }

    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let (version, lock) = (self.own_version.take()?, cx.lock.clone());
        Some(request(if self.rules.deletes_on_release {
            Request::Delete { lock, version }
        } else {
            vacate(version, false, cx)
        }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    /// `sendHeartbeat` and `releaseLock` are synchronized on the lock's item.
    fn serializes_writes(&self) -> bool {
        true
    }

    /// Keeps what the client has seen of the record.
    fn forget(&mut self) {
        self.own_version = None;
    }
}

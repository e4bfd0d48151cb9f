//! Client that follows `client/v3/concurrency`: with one key that only one client can create, or
//! with a queue of keys in which the oldest holds the lock.

use std::rc::Rc;

use super::{Compare, EtcdError, Field, Found, KeyValue, KvOp, Msg, Relation, Reply, Txn, TxnReply};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{GrantId, Key, LeaseId, Request, Token, Wait};

impl Txn {
    /// Writes a key unconditionally.
    pub fn put_always(key: Key, value: u64) -> Self {
        Self {
            compare: Compare {
                key: key.clone(),
                field: Field::Version,
                relation: Relation::NotEqual,
                with: u64::MAX,
            },
            then: vec![KvOp::Put { key, value, lease: None }],
            otherwise: Vec::new(),
        }
    }

    /// Creates a key attached to a lease, if the key does not exist.
    pub fn create(key: Key, value: u64, lease: LeaseId) -> Self {
        Self {
            compare: Compare {
                key: key.clone(),
                field: Field::CreateRevision,
                relation: Relation::Equal,
                with: 0,
            },
            then: vec![KvOp::Put { key: key.clone(), value, lease: Some(lease) }],
            otherwise: vec![KvOp::Get(key)],
        }
    }
}

/// State of an attempt.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    /// True if the client checks that its own key still exists when it reaches the head of the
    /// queue.
    rechecks: bool,
    lease: Option<LeaseId>,
    /// Lease of the last grant, until the client releases it or tries to reuse it.
    held_lease: Option<LeaseId>,
    /// Revision at which the client's own key was created, which is its place in the queue.
    index: u64,
}

fn request(request: super::Request) -> Request {
    Request::Etcd(Rc::new(request))
}

fn get(key: Key) -> Request {
    request(super::Request::Get { key, serializable: false })
}

fn watch(key: Key, from: u64) -> Step {
    Step::Watch(request(super::Request::WatchDelete { key, from }))
}

fn line(lock: &Key) -> Key {
    format!("{lock}/").into()
}

/// Returns the key that the client creates: the lock's own key, or a key in the queue below it.
fn own_key(lease: LeaseId, cx: Context<'_>) -> Key {
    match cx.policy.wait {
        Wait::Poll(_) | Wait::Watch => cx.lock.clone(),
        Wait::Queue => format!("{}/{:x}", cx.lock, lease.0).into(),
    }
}

impl Protocol {
    /// Creates a client. With `rechecks`, it looks for its own key when it reaches the head of the
    /// queue, as `Mutex` does. `Election.Campaign`, and `Mutex` before 3.5, do not check.
    pub fn new(rechecks: bool) -> Self {
        Self { rechecks, lease: None, held_lease: None, index: 0 }
    }
}

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        if let Some(lease) = self.held_lease.take().filter(|_| cx.policy.reuses_lease) {
            self.lease = Some(lease);
            return Step::Send(AcquirePhase::Open, request(super::Request::KeepAlive(lease)));
        }
        match cx.policy.wait {
            Wait::Poll(_) | Wait::Watch => Step::Send(AcquirePhase::Query, get(cx.lock.clone())),
            Wait::Queue => ask_for_lease(cx),
        }
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Etcd(Msg::Reply { reply, .. }) = msg else { return Step::Nothing };
        match &**reply {
            Reply::Failed(EtcdError::LeaseNotFound) if purpose != Purpose::Put => Step::LeaseGone,
            Reply::Failed(fault) => Step::Failed(fault.text()),
            Reply::KeptAlive(Some(ttl)) if purpose == Purpose::Try(AcquirePhase::Open) => {
                self.lease.map_or(Step::LeaseGone, |lease| {
                    let (phase, claim) = claim(lease, cx);
                    Step::Opened(*ttl, phase, claim)
                })
            }
            Reply::KeptAlive(left) => left.map_or(Step::LeaseGone, Step::Renewed),
            Reply::Revoked(_) => Step::Released,
            Reply::Granted { lease, ttl } => {
                self.lease = Some(*lease);
                let (phase, claim) = claim(*lease, cx);
                Step::Opened(*ttl, phase, claim)
            }
            Reply::Txn(reply) => self.txn_done(purpose, reply, cx),
            Reply::Got(found) => self.found(purpose, found, cx),
            Reply::Watching => Step::Nothing,
        }
    }

    fn on_watch_triggered(&mut self, cx: Context<'_>) -> Step {
        match cx.policy.wait {
            Wait::Queue => self.look_ahead(cx),
            Wait::Watch | Wait::Poll(_) => Step::RetryNow,
        }
    }

    fn keep_alive(&mut self, _cx: Context<'_>) -> Option<Request> {
        self.lease.map(|lease| request(super::Request::KeepAlive(lease)))
    }

    /// `waitDeletes` does not watch the session. A client that checks its key loses nothing by starting again at once.
    fn waits_without_lease(&self, cx: Context<'_>) -> bool {
        !self.rechecks && cx.policy.wait == Wait::Queue
    }

    /// Revokes the lease, which also deletes the key.
    fn release_request(&mut self, _cx: Context<'_>) -> Option<Request> {
        self.held_lease = None;
        self.lease.take().map(|lease| request(super::Request::Revoke(lease)))
    }

    fn put(&self, key: Key, value: u64) -> Option<Request> {
        Some(request(super::Request::Txn(Txn::put_always(key, value))))
    }

    fn forget(&mut self) {
        self.lease = None;
    }
}

fn ask_for_lease(cx: Context<'_>) -> Step {
    Step::Send(AcquirePhase::Open, request(super::Request::Grant(cx.policy.ttl)))
}

fn claim(lease: LeaseId, cx: Context<'_>) -> (AcquirePhase, Request) {
    let mut txn = Txn::create(own_key(lease, cx), u64::from(cx.me.0), lease);
    let phase = match cx.policy.wait {
        Wait::Poll(_) | Wait::Watch => AcquirePhase::Claim,
        Wait::Queue => {
            // Read the head of the queue in the same transaction: a client that is alone in the
            // queue needs no further request.
            txn.then.push(KvOp::GetFirstCreated(line(cx.lock)));
            txn.otherwise.push(KvOp::GetFirstCreated(line(cx.lock)));
            AcquirePhase::Enqueue
        }
    };
    (phase, request(super::Request::Txn(txn)))
}

impl Protocol {
    /// Holds the lock. The revision of the client's key serves as grant id and as token.
    fn hold(&mut self, revision: u64) -> Step {
        self.held_lease = self.lease;
        Step::Hold { grant: GrantId(revision), token: Some(Token(revision)), lease: None }
    }

    fn txn_done(&mut self, purpose: Purpose, reply: &TxnReply, cx: Context<'_>) -> Step {
        match purpose {
            Purpose::Try(AcquirePhase::Claim) if reply.succeeded => self.hold(reply.revision),
            Purpose::Try(AcquirePhase::Claim) => match reply.found.first() {
                Some(Some((_, key))) if cx.policy.reuses_lease && key.lease == self.lease => {
                    self.hold(key.create_revision)
                }
                // Another client was faster. The lease of this attempt is not needed.
                _ => Step::CleanUpAndRetryLater,
            },
            Purpose::Try(AcquirePhase::Enqueue) => {
                let created =
                    |found: &Option<(Key, KeyValue)>| found.as_ref().map(|(_, kv)| kv.create_revision);
                let own = if reply.succeeded { None } else { reply.found.first().and_then(created) };
                self.index = own.unwrap_or(reply.revision);
                if reply.found.last().and_then(created) == Some(self.index) {
                    self.hold(self.index)
                } else {
                    self.look_ahead(cx)
                }
            }
            Purpose::Put => Step::Written,
            Purpose::Try(
                AcquirePhase::Query | AcquirePhase::Open | AcquirePhase::LookAhead | AcquirePhase::Verify,
            )
            | Purpose::Watch
            | Purpose::KeepAlive
            | Purpose::CleanUp
            | Purpose::Monitor
            | Purpose::Release => unreachable!("not a transaction"),
        }
    }

    fn look_ahead(&self, cx: Context<'_>) -> Step {
        let ahead = super::Request::LastCreatedBefore { prefix: line(cx.lock), revision: self.index - 1 };
        Step::Send(AcquirePhase::LookAhead, request(ahead))
    }

    fn found(&mut self, purpose: Purpose, found: &Found, cx: Context<'_>) -> Step {
        match (purpose, &found.key) {
            (Purpose::Try(AcquirePhase::Query), None) => ask_for_lease(cx),
            (Purpose::Try(AcquirePhase::Query), Some(_)) if cx.policy.wait == Wait::Watch => {
                watch(cx.lock.clone(), found.revision + 1)
            }
            (Purpose::Try(AcquirePhase::Query), Some(_)) => Step::RetryLater,
            (Purpose::Try(AcquirePhase::LookAhead), Some((key, _))) => watch(key.clone(), found.revision + 1),
            (Purpose::Try(AcquirePhase::LookAhead), None) if self.rechecks => self.verify(cx),
            (Purpose::Try(AcquirePhase::LookAhead), None) => self.hold(self.index),
            (Purpose::Try(AcquirePhase::Verify), Some((_, value))) => self.hold(value.create_revision),
            (Purpose::Try(AcquirePhase::Verify), None) => Step::LeaseGone,
            (
                Purpose::Try(AcquirePhase::Open | AcquirePhase::Claim | AcquirePhase::Enqueue)
                | Purpose::Watch
                | Purpose::KeepAlive
                | Purpose::CleanUp
                | Purpose::Release
                | Purpose::Monitor
                | Purpose::Put,
                _,
            ) => unreachable!("not a read"),
        }
    }

    /// Checks that the client's own key still exists: its lease may have expired while it waited.
    fn verify(&self, cx: Context<'_>) -> Step {
        self.lease.map_or(Step::LeaseGone, |lease| Step::Send(AcquirePhase::Verify, get(own_key(lease, cx))))
    }
}

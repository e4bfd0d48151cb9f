//! The table of risky settings. Lint, the remedies and the search for causes all read it.
//!
//! An entry has the test for a setting, its safe value, and the phrases about it. Risks that follow from several
//! durations together, such as a late stop, are computed in `lint` and `remedies::durations`.

mod lock;
mod store;
mod worker;

use crate::advice::lint::Rule;
use crate::advice::remedies::RemedyKind;
use crate::model::{Lock, Scenario, Store, Worker};

/// A risky setting of a lock, a worker or a store.
#[derive(Debug)]
#[non_exhaustive]
pub struct Risk<T> {
    /// Key within its table, such as "renew.clock".
    pub key: &'static str,
    /// Gives the setting its safe value.
    pub reset: fn(&mut T),
    /// Clause for an explanation, and the sign that makes it likely. For a worker or a store, it follows the name.
    pub cause: Option<(Sign, String)>,
    /// Remedy, with the safe value as a document has it. An empty value removes the key.
    pub(crate) remedy: Option<(RemedyKind, String)>,
    /// Finding of lint.
    pub(crate) warning: Option<(Rule, String)>,
}

/// Observation in a run that suggests a setting as the cause of its outcome. Runs without the setting decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Sign {
    Always,
    Never,
    /// The next grant came before the lease had ended.
    EarlyGrant,
    NoEarlyGrant,
    /// The service granted the lock, and no worker knew it.
    NoHolder,
    /// A worker assumed a lock that was never granted.
    NoGrant,
    /// The lock was deleted.
    Deleted,
    /// The service forgot the grant.
    Forgotten,
    /// A token was not higher than all earlier ones.
    TokenRegression,
    ForgottenOrRegression,
    /// The server closed the holder's connection.
    ConnectionClosed,
    /// The holder lost the lock.
    Lost,
    /// The holder lost the lock while it was running.
    LostWhileRunning,
    /// The same, in a run in which a clock jumps or stops.
    LostWithWrongClock,
    /// The holder gave up because of a closed connection.
    GaveUpConnection,
    /// A running holder worked after its lease.
    LateWork,
    NoLateWork,
    /// The holder acted after its lease, and had not noticed the loss.
    Unaware,
    /// The same, or it gave up early.
    UnawareOrEarly,
    /// The holder worked on after it had noticed the loss.
    WentOn,
    /// The write met a fence.
    Fenced,
    /// An earlier write of the same worker was rejected.
    WasRejected,
    /// The store accepted the write.
    Accepted,
    /// The store accepted a stale write, although it has a check.
    StaleAccepted,
    /// The store rejected a valid write.
    ValidRejected,
    /// Another server took over without the grant.
    ForgottenByReplica,
    /// The leading server came back without the grant.
    ForgottenInRestart,
}

impl<T> Risk<T> {
    const fn new(key: &'static str, reset: fn(&mut T)) -> Self {
        Self { key, reset, cause: None, remedy: None, warning: None }
    }

    fn remedy(&mut self, kind: RemedyKind, safe: &str) -> &mut Self {
        self.remedy = Some((kind, safe.to_owned()));
        self
    }

    fn warning(&mut self, rule: Rule, text: &str) -> &mut Self {
        self.warning = Some((rule, text.to_owned()));
        self
    }

    fn cause(&mut self, sign: Sign, clause: &str) -> &mut Self {
        self.cause = Some((sign, clause.to_owned()));
        self
    }

    /// Returns the safe value, if this remedy sets it.
    pub(crate) fn safe_value(&self, kind: RemedyKind) -> Option<&str> {
        self.remedy.as_ref().filter(|(own, _)| *own == kind).map(|(_, safe)| safe.as_str())
    }
}

impl Scenario {
    /// Returns the risky settings of the lock service.
    pub fn lock_risks(&self) -> Vec<Risk<Lock>> {
        lock::risks(self)
    }

    /// Returns the risky settings of one of the workers.
    pub fn worker_risks(&self, worker: &Worker) -> Vec<Risk<Worker>> {
        worker::risks(self, worker)
    }
}

impl Store {
    /// Returns the risky settings of the store.
    pub fn risks(&self) -> Vec<Risk<Self>> {
        store::risks(self)
    }
}

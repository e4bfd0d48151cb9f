//! Risky settings. Lint, the remedies and the search for causes all read them.

use super::{RemedyKind, Rule};

/// A risky setting of a lock, a worker or a store.
#[derive(Debug)]
pub struct Risk<T> {
    /// Key within its table, such as "renew.clock".
    pub key: &'static str,
    /// Gives the setting its safe value.
    pub reset: fn(&mut T),
    /// Clause for an explanation, and the sign that makes it likely. For a worker or a store, it follows the name.
    pub cause: Option<(Sign, String)>,
    /// Remedy, with the safe value as a document has it. An empty value removes the key.
    pub remedy: Option<(RemedyKind, String)>,
    /// Finding of lint.
    pub warning: Option<(Rule, String)>,
}

/// Observation in a run that suggests a setting as the cause of its outcome. Runs without the setting decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    pub const fn new(key: &'static str, reset: fn(&mut T)) -> Self {
        Self { key, reset, cause: None, remedy: None, warning: None }
    }

    pub fn remedy(&mut self, kind: RemedyKind, safe: &str) -> &mut Self {
        self.remedy = Some((kind, safe.to_owned()));
        self
    }

    pub fn warning(&mut self, rule: Rule, text: &str) -> &mut Self {
        self.warning = Some((rule, text.to_owned()));
        self
    }

    pub fn cause(&mut self, sign: Sign, clause: &str) -> &mut Self {
        self.cause = Some((sign, clause.to_owned()));
        self
    }

    /// Returns the safe value, if this remedy sets it.
    pub fn safe_value(&self, kind: RemedyKind) -> Option<&str> {
        self.remedy.as_ref().filter(|(own, _)| *own == kind).map(|(_, safe)| safe.as_str())
    }
}

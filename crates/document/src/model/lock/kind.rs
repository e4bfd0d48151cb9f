//! Fixed properties of each kind of lock service.

use kernel::Span;

use super::phrases::LockPhrases;
use crate::values::duration::Dur;

/// Methods of waiting for a held lock that a lock service supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitSupport {
    /// Queue (the default), watch and polling.
    Queue,
    /// Watch (the default) and polling.
    Watch,
    /// Polling only, with this default interval.
    Poll(Dur),
}

/// Fixed properties of a kind of lock service.
#[derive(Debug, PartialEq, Eq)]
pub struct Kind {
    /// Name in documents.
    pub name: &'static str,
    /// Description in one line.
    pub about: &'static str,
    /// Minimum number of servers.
    pub nodes_min: usize,
    /// Maximum number of servers.
    pub nodes_max: usize,
    /// Minimum duration of a lease; zero if the service has no leases.
    pub ttl_min: Dur,
    /// Maximum duration of a lease, if the real service has a limit.
    pub ttl_max: Option<Dur>,
    /// Methods of waiting for a held lock.
    pub wait_support: WaitSupport,
    /// Name of the number that the service gives to each change, such as "revision"; empty if there
    /// is none.
    pub revision_name: &'static str,
    /// Phrases for descriptions of events.
    pub phrases: &'static LockPhrases,
}

pub(super) const MILLI: Dur = Dur(Span::from_millis(1));
pub(super) const SECOND: Dur = Dur(Span::from_secs(1));

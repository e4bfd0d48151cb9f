//! Fixed properties of each kind of lock service.

use kernel::Span;

use super::phrases::LockPhrases;
use format::values::duration::Dur;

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

/// Way in which the servers of a lock service keep its state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Shape {
    /// An elected leader replicates a log. The simulation uses Raft.
    ReplicatedLog {
        /// Protocol that the real service uses in place of Raft, such as "Zab".
        stands_in_for: Option<&'static str>,
    },
    /// A primary answers, and copies its state to replicas afterwards.
    PrimaryWithReplicas,
    /// The servers do not know each other, and a client needs a majority of them.
    IndependentMajority,
    /// One server has one record for each lock.
    SingleRecord,
    /// There are no servers.
    #[default]
    NoService,
}

impl Shape {
    /// Returns true if one of the servers is the leader or the primary.
    pub const fn has_leader(self) -> bool {
        matches!(self, Self::ReplicatedLog { .. } | Self::PrimaryWithReplicas)
    }
}

/// Fixed properties of a kind of lock service.
#[derive(Debug, PartialEq, Eq)]
pub struct Kind {
    /// Name in documents.
    pub name: &'static str,
    /// Description in one line.
    pub about: &'static str,
    /// Way in which the servers keep the state.
    pub shape: Shape,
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

//! Fixed properties of each kind of lock service.

use format::advice::{RemedyKind, Sample};
use format::{Dur, WorkerKey};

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
    pub features: &'static [Feature],
    /// Keys of a worker whose defaults are those of the real client, and no assumptions of the model.
    pub known_defaults: &'static [WorkerKey],
    /// The remedies that only some kinds have, such as `Counter` and `Checkpoints`.
    pub remedies: &'static [RemedyKind],
    pub phrases: Phrases,
}

impl Kind {
    pub fn has(&self, feature: Feature) -> bool {
        self.features.contains(&feature)
    }
}

/// Something that only some kinds can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// Each client chooses the duration of its own leases.
    ChosenTtl,
    /// `ttl` can be "never".
    NoExpiry,
    /// The lock is a plain key or row. Others can extend, shorten or delete it.
    Plain,
    /// The service stores the name of a holder.
    Identity,
    /// The service grants a held lock again to the name that holds it.
    GrantsToSameName,
    /// A store can ask whether the grant of a token still exists.
    GrantQueries,
    /// The service is a database that can also hold a store's data.
    Database,
    /// Workers can write keys that are no locks.
    PlainKeys,
    /// Clients in the queue use other keys than those that poll or watch, so the two do not exclude each other.
    SeparateQueue,
    /// A client creates a node of its session, and releases the lock by the node's name.
    NamedNodes,
    /// A release can read the record again, and write it whoever holds it by then.
    RereadsOnRelease,
    /// A client can renew its old lease when it acquires the lock again.
    ReusedLeases,
    /// A client can end its lease without a release.
    EndedLeases,
    /// A client can give up the lock when its connection closes.
    Disconnects,
    /// A client sends each request to all servers at once.
    AsksAllAtOnce,
    /// The client does not renew by an interval, a timeout and a retry.
    OwnRenewalRules,
    /// The real client has no setting for the interval of its renewals alone.
    DerivedInterval,
    /// One setting of the real client decides on the release at its exit and after failed renewals.
    OneReleaseSetting,
    /// The real service has no other clock for leases than its wall clock.
    OnlyWallClock,
    /// The real service takes a lease in whole seconds.
    WholeSeconds,
    /// The same servers can have replicas, as the kind "redis-replicated".
    ReplicasInOtherKind,
    /// The leader can answer a claim without asking a majority.
    AnswersAlone,
    /// A new leader starts a running lock-delay again.
    RestartedLockDelay,
    /// A lease never ends before its time.
    ExpiresOnTime,
    /// A candidate can take over at the instant at which a lease ends.
    TakeoverAtExpiry,
    /// A renewal does not wait for the disk.
    RenewsWithoutDisk,
}

/// Phrases for descriptions of events. "Its" refers to the worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phrases {
    /// Name of the service in a sentence.
    pub service: &'static str,
    /// What a worker holds, if that is not called a lock or a message.
    pub grant: Option<&'static str>,
    /// Role of the server that leads.
    pub leader: &'static str,
    /// Name of the number that orders the leaders.
    pub term: &'static str,
    /// Reaction of the service to an expired lease.
    pub on_expiry: &'static str,
    /// Effect of a release.
    pub on_release: &'static str,
    /// Reason why a waiting worker is notified.
    pub told: &'static str,
    /// Name of the part that promotes a replica, such as "Sentinel".
    pub promoter: &'static str,
}

impl Phrases {
    /// The phrases for a lock that is a key.
    pub(crate) const KEY: Self = Self {
        service: "",
        grant: None,
        leader: "leader",
        term: "term",
        on_expiry: "the service deletes its key",
        on_release: "its key is deleted",
        told: "the key that it waited for was deleted",
        promoter: "the failover manager",
    };
    /// The phrases for a lock that is held or free.
    pub(crate) const LOCK: Self = Self {
        on_expiry: "the service frees the lock",
        on_release: "it is free",
        told: "the lock is available",
        ..Self::KEY
    };
}

/// Real code that takes a lock, with what it does.
#[derive(Clone, Copy, Debug)]
pub struct LockSample {
    pub sample: Sample,
    /// Waits for a held lock without a limit.
    pub waits: bool,
    /// Stops the work when it cannot renew.
    pub stops: bool,
    pub has_token: bool,
    /// The lock is free after SIGTERM.
    pub ends_at_sigterm: bool,
}

impl LockSample {
    pub(crate) const fn of(sample: Sample) -> Self {
        Self { sample, waits: false, stops: true, has_token: true, ends_at_sigterm: false }
    }
}

//! Faults and the instants at which they begin.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::{Names, yes};
use format::read::Keys as _;
use format::values::chance::Chance;
use format::values::duration::{Dur, SignedDur};

/// An instant such as "4s", or an event and a delay.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(untagged))]
#[serde(rename_all = "kebab-case")]
#[read(by_type)]
pub enum At {
    /// An instant, counted from the start of the simulation.
    Instant(Dur),
    /// An instant after an event.
    After(After),
}

/// An instant after an event.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct After {
    /// The event: a process and a verb, such as "A checks", "n2 becomes leader" or "anyone
    /// acquires". A role ("leader", "follower", "holder") stands for the process that has it at
    /// that time.
    ///
    /// - Workers: acquires, renews, fails to renew, releases, loses, requests, wakes, checks, claims,
    ///   writes, finishes, shuts down, stops, restarts
    /// - Stores: accepts, rejects
    /// - Lock servers: asks for pre-votes, campaigns, votes, becomes leader, follows, loses its
    ///   leader, steps down, sends a snapshot, installs a snapshot, halts, grants, expires, frees,
    ///   takes over
    /// - Sweepers: finds an orphan, requeues
    pub after: String,
    /// Number of the occurrence that counts: 1 for the first. Default: 1. At most 1,000,000.
    #[serde(default = "first")]
    pub nth: u32,
    /// Delay after the event. Default: "0s".
    #[serde(default)]
    pub plus: Dur,
}

const fn first() -> u32 {
    1
}

macro_rules! faults {
    ($($(#[$doc:meta])* $name:ident { $($(#[$fdoc:meta])* $field:ident : $type:ty),* $(,)? })*) => {
        /// A fault. Its target is the name of a process or host, or a role that is resolved when
        /// the fault begins: "leader", "follower" or "holder".
        #[derive(Clone, Debug, PartialEq, Read)]
        #[cfg_attr(feature = "schema", derive(JsonSchema), schemars(tag = "kind"))]
        #[serde(rename_all = "kebab-case")]
        #[read(kind = "a fault")]
        pub enum Fault {
            $($(#[$doc])* $name($name)),*
        }

        /// Kind of a fault.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
        pub enum FaultKind {
            $($(#[$doc])* $name),*
        }
        $(
            $(#[$doc])*
            #[derive(Clone, Debug, PartialEq, Read)]
            #[cfg_attr(feature = "schema", derive(JsonSchema))]
            #[serde(deny_unknown_fields)]
            pub struct $name {
                /// Name of the fault, unique among the faults. Paths such as `fault.ID.for` use it.
                pub id: String,
                /// Instant at which the fault begins.
                pub at: At,
                /// Duration of the fault. Default: until the end of the simulation. Not allowed for
                /// `terminate`, `clock-jump`, `disconnect`, `promote` and `force-unlock`, which happen at an instant.
                #[serde(default, rename = "for")]
                pub span: Option<Dur>,
                /// Activates the fault. A variant can switch it on or off. Default: true.
                #[serde(default = "yes")]
                pub enabled: bool,
                $($(#[$fdoc])* pub $field: $type),*
            }
        )*
        impl Fault {
            /// Returns the kind of the fault.
            pub const fn kind(&self) -> FaultKind {
                match self { $(Self::$name(_) => FaultKind::$name),* }
            }
            /// Returns the name of the fault.
            pub fn id(&self) -> &str {
                match self { $(Self::$name(fault) => &fault.id),* }
            }
            /// Returns the instant at which the fault begins.
            pub fn at(&self) -> &At {
                match self { $(Self::$name(fault) => &fault.at),* }
            }
            /// Returns the duration of the fault.
            pub fn span(&self) -> Option<Dur> {
                match self { $(Self::$name(fault) => fault.span),* }
            }
            /// Sets the start and the duration. They are not checked against the limits of a document.
            pub fn set_times(&mut self, at: At, span: Option<Dur>) {
                let (own_at, own_span) = match self { $(Self::$name(fault) => (&mut fault.at, &mut fault.span)),* };
                (*own_at, *own_span) = (at, span);
            }
            /// Returns the kind of message that a network fault affects; `None` if it affects all.
            pub fn messages(&self) -> Option<MessageKind> {
                match self {
                    Self::Partition(fault) => fault.messages,
                    Self::PacketLoss(fault) => fault.messages,
                    Self::Delay(fault) => fault.messages,
                    Self::Duplicate(fault) => fault.messages,
                    _ => None,
                }
            }
            /// Returns the keys of this kind of fault with their comments.
            pub(crate) fn keys(&self) -> &'static [(&'static str, &'static str)] {
                match self { $(Self::$name(_) => $name::KEYS),* }
            }
            /// Returns whether the fault is active.
            pub fn enabled(&self) -> bool {
                match self { $(Self::$name(fault) => fault.enabled),* }
            }
        }
    };
}

faults! {
    /// Pauses a process. The process keeps its memory, its timers and its unsent messages, and the
    /// clocks of its host keep running.
    Pause {
        /// The process.
        on: String,
        /// Point in its work at which the process is paused. Default: "before-input".
        #[serde(default)]
        point: PausePoint,
    }
    /// Suspends a host with all its processes. The monotonic clock of the host stops.
    Suspend {
        /// The host, or a process on it.
        on: String,
        /// State of the wall clock when the host resumes. Default: "corrected".
        #[serde(default)]
        wall_clock: WallOnResume,
    }
    /// Crashes a process. The process loses its memory and all writes that its disk has not
    /// persisted. It restarts after the duration in `for`.
    Crash {
        /// The process.
        on: String,
        /// Answer to other processes that connect to the crashed one. Default: "refused". "silent"
        /// means that the host is down as well.
        #[serde(default = "refused")]
        mode: FailureMode,
    }
    /// Asks a worker to stop (SIGTERM). It runs its `shutdown` steps first.
    Terminate {
        /// The worker.
        on: String,
    }
    /// Makes a host's wall clock jump.
    ClockJump {
        /// The host, or a process on it.
        on: String,
        /// Size of the jump: forward ("3s") or back ("-3s").
        by: SignedDur,
    }
    /// Makes both clocks of a host run too fast or too slow.
    ClockDrift {
        /// The host, or a process on it.
        on: String,
        /// Deviation from true time in parts per million, -900,000 to 99,000,000. Positive values
        /// make the clocks fast: 1000000 or "100 %" doubles their speed.
        ppm: i32,
    }
    /// Partitions the network: links deliver no messages.
    Partition {
        /// Hosts at one end of the links: names of processes or hosts, a role ("leader",
        /// "follower", "holder"), or a group ("workers", "stores", "lock", or "others" for all the
        /// rest).
        from: Names,
        /// Hosts at the other end of the links.
        to: Names,
        /// Affects both directions. Default: true. If false, only messages `from` the first end
        /// `to` the other are affected.
        #[serde(default = "yes")]
        both_ways: bool,
        /// Kind of request that is affected. The answers to them are not. Default: all messages.
        #[serde(default)]
        messages: Option<MessageKind>,
        /// Answer to the sender of a message that is not delivered. Default: "silent".
        #[serde(default = "silent")]
        mode: FailureMode,
    }
    /// Links lose some messages.
    PacketLoss {
        /// Hosts at one end of the links: names of processes or hosts, a role ("leader",
        /// "follower", "holder"), or a group ("workers", "stores", "lock", or "others" for all the
        /// rest).
        from: Names,
        /// Hosts at the other end of the links.
        to: Names,
        /// Affects both directions. Default: true. If false, only messages `from` the first end
        /// `to` the other are affected.
        #[serde(default = "yes")]
        both_ways: bool,
        /// Kind of request that is affected. The answers to them are not. Default: all messages.
        #[serde(default)]
        messages: Option<MessageKind>,
        /// Probability that a message is lost, such as "1/10" or "10%".
        chance: Chance,
    }
    /// Links deliver messages later.
    Delay {
        /// Hosts at one end of the links: names of processes or hosts, a role ("leader",
        /// "follower", "holder"), or a group ("workers", "stores", "lock", or "others" for all the
        /// rest).
        from: Names,
        /// Hosts at the other end of the links.
        to: Names,
        /// Affects both directions. Default: true. If false, only messages `from` the first end
        /// `to` the other are affected.
        #[serde(default = "yes")]
        both_ways: bool,
        /// Kind of request that is affected. The answers to them are not. Default: all messages.
        #[serde(default)]
        messages: Option<MessageKind>,
        /// Additional delay of each message. At most "1h".
        extra: Dur,
    }
    /// Links deliver some messages twice.
    Duplicate {
        /// Hosts at one end of the links: names of processes or hosts, a role ("leader",
        /// "follower", "holder"), or a group ("workers", "stores", "lock", or "others" for all the
        /// rest).
        from: Names,
        /// Hosts at the other end of the links.
        to: Names,
        /// Affects both directions. Default: true. If false, only messages `from` the first end
        /// `to` the other are affected.
        #[serde(default = "yes")]
        both_ways: bool,
        /// Kind of request that is affected. The answers to them are not. Default: all messages.
        #[serde(default)]
        messages: Option<MessageKind>,
        /// Probability that a message is delivered twice, such as "1/10" or "10%".
        chance: Chance,
    }
    /// Closes the connections between hosts, as a TCP reset does. Only for locks and claims that last as
    /// long as a connection: "postgres-advisory", and "sql" with `claim = "row-lock"`. Also for
    /// workers with `renew.on_disconnect = "give-up"`.
    Disconnect {
        /// Hosts at one end of the connections: names of processes or hosts, a role, or a group.
        from: Names,
        /// Hosts at the other end.
        to: Names,
    }
    /// Stalls the disk of a process: reads and writes get no answer.
    DiskStall {
        /// The process with the disk: a lock server, a store or a journal node.
        on: String,
    }
    /// The disk of a process acknowledges writes that it does not persist. A crash during the fault
    /// loses them.
    LostWrites {
        /// The process with the disk: a lock server, a store or a journal node.
        on: String,
    }
    /// An operator powers a host off (STONITH): all its processes crash, and connections to them
    /// get no answer.
    PowerOff {
        /// The host, or a process on it.
        on: String,
    }
    /// An operator promotes a replica to primary. Only with `lock.kind = "redis-replicated"`, or with a standby of PostgreSQL.
    Promote {
        /// The replica: the name of a server, or "follower".
        on: String,
    }
    /// An operator turns a store's fence off. The fence is on again when the fault ends or the
    /// store restarts.
    FenceOff {
        /// The store: a `fenced-row`, a `dynamodb`, or an `sql` store with `claim = "fence"`.
        on: String,
    }
    /// Restores processes from an earlier backup of their disks. The processes are down for the
    /// duration in `for`.
    Restore {
        /// The process, or several.
        on: Names,
        /// Instant at which the backup was taken. Must be before `at`.
        backup_at: Dur,
        /// Process whose backup is restored to all of them. Default: each process gets its own
        /// backup.
        #[serde(default)]
        backup_of: Option<String>,
    }
    /// Crashes the lock server that is the leader or the primary at that time. It restarts after the
    /// duration in `for`. With a single server, a failover is a restart.
    Failover {
        /// Answer to other processes that connect to the crashed server. Default: "refused".
        /// "silent" means that the host is down as well.
        #[serde(default = "refused")]
        mode: FailureMode,
    }
    /// An operator deletes a lock, whether its holder is alive or not. Only with "redis", "postgres-row",
    /// "dynamodb-item" and "lab".
    ForceUnlock {
        /// Worker whose lock is deleted. Nothing happens if another one has it. Default: any worker.
        #[serde(default)]
        on: Option<String>,
        /// Name of the lock. Default: the first lock that a worker acquires.
        #[serde(default)]
        lock: Option<String>,
    }
}

const fn refused() -> FailureMode {
    FailureMode::Refused
}
const fn silent() -> FailureMode {
    FailureMode::Silent
}

/// Kind of request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum MessageKind {
    /// Requests that take a lock, or open the session for it.
    Claims,
    /// Requests that renew a lease.
    Renewals,
    /// Requests that release a lock.
    Releases,
    /// Writes and claims at a store.
    Writes,
    /// Reads at a store.
    Reads,
    /// Heartbeats of workers to a sweeper.
    Heartbeats,
}

/// Point in its work at which a process is paused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PausePoint {
    /// Before it handles its next input.
    #[default]
    BeforeInput,
    /// After it has handled its next input, before it sends the resulting messages.
    BeforeSend,
}

/// State of the wall clock when a suspended host resumes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum WallOnResume {
    /// Corrected: the clock shows the current time.
    #[default]
    Corrected,
    /// Behind: the clock continues from the time that it showed when the host was suspended.
    Behind,
}

/// Answer of a process or link that cannot be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum FailureMode {
    /// No answer: the sender waits for its own timeout.
    Silent,
    /// An immediate refusal.
    Refused,
}

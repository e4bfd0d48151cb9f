//! The parts of a [`SystemView`].

use document::model::Shape;
use explain::words::events::Tone;
use judge::facts::ServerRole;
use kernel::{Health, ProcessId, SimTime};

/// The system at one instant.
#[derive(Clone, Debug, PartialEq)]
pub struct SystemView {
    pub at: SimTime,
    pub shape: Shape,
    /// Remark on the model, such as "Raft stands in for Zab".
    pub note: Option<String>,
    pub servers: Vec<ServerView>,
    /// Workers in the order of their lanes.
    pub workers: Vec<WorkerView>,
    /// Sweepers and other users of the lock service. A sidecar counts as its worker.
    pub others: Vec<Node>,
    pub stores: Vec<StoreView>,
    /// Messages in flight. The first is the one that `sentence` describes.
    pub messages: Vec<MessageView>,
    pub partitions: Vec<Partition>,
    /// Description of the message that is nearest to the middle of its way, or else of the latest
    /// event.
    pub sentence: String,
}

/// A process in the picture.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    pub process: ProcessId,
    pub name: String,
    pub health: Health,
}

/// A server of the lock service.
#[derive(Clone, Debug, PartialEq)]
pub struct ServerView {
    pub node: Node,
    /// `None` if the service has no roles, and while the server is down.
    pub role: Option<ServerRole>,
    /// Raft's term; for a server that is down, the term on its disk.
    pub term: Option<u64>,
    /// Votes of a candidate.
    pub votes: Option<Votes>,
    /// Share of the election timeout that is left, from 0 to 1.
    pub election_timer: Option<f64>,
    /// Entries of a replicated log in order: the last ones, after the one that became the newest
    /// token. For a server that is down, the entries on its disk.
    pub log: Vec<LogEntry>,
    /// Locks that a server without a log has recorded as held; `None` if that is not known.
    pub records: Option<Vec<LockRecord>>,
}

/// Votes that a candidate has counted for itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    pub granted: usize,
    pub voters: usize,
    /// True while the candidate asks for pre-votes.
    pub(crate) are_pre_votes: bool,
}

/// An entry of a server's log.
#[derive(Clone, Debug, PartialEq)]
pub struct LogEntry {
    pub index: u64,
    pub term: u64,
    /// Content and client, such as "lease A".
    pub text: String,
    /// Worker for which the entry was written.
    pub worker: Option<ProcessId>,
    /// True if this server knows that the entry is committed. For a server that is down: if a
    /// running server with the same entry knows.
    pub is_committed: bool,
    /// Token of the grant that the entry led to.
    pub token: Option<u64>,
}

/// A lock as one server has recorded it.
#[derive(Clone, Debug, PartialEq)]
pub struct LockRecord {
    pub lock: String,
    pub holder: ProcessId,
    /// Microseconds until the expiry by this server's clock; `None` if the record has no deadline.
    pub left: Option<i64>,
}

/// A worker with its lease.
#[derive(Clone, Debug, PartialEq)]
pub struct WorkerView {
    pub node: Node,
    pub state: WorkerState,
    /// Token with which the worker believes that it holds a lock.
    pub token: Option<u64>,
    /// Time until the worker's stop time, by its own clock.
    pub own: Option<Countdown>,
    /// The worker's lease as the lock service has recorded it.
    pub service: Option<ServiceLease>,
}

/// A worker's belief about the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerState {
    Holds,
    Waits,
    NoLock,
}

/// Time that is left of a lease.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Countdown {
    /// Microseconds; negative once the time has passed.
    pub left: i64,
    /// Share of the whole time, from 0 to 1.
    pub share: f64,
}

/// A lease as the lock service has recorded it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ServiceLease {
    /// The lease runs, by the clock of the server that keeps its deadline.
    Runs(Countdown),
    /// The lock has no expiry.
    Unlimited,
    /// No running server keeps the deadline, as during a failover.
    Unknown,
    /// The service has ended the lease, but the worker still believes in it.
    Ended,
}

/// A store, or a node of a journal.
#[derive(Clone, Debug, PartialEq)]
pub struct StoreView {
    pub node: Node,
    /// Check that the store applies, such as "fence 34" or "no fence".
    pub guard: String,
    /// False if the store accepts every write now.
    pub checks: bool,
    /// Last decision, such as "33 < 34: rejected".
    pub decision: Option<(String, Tone)>,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageView {
    pub from: ProcessId,
    pub to: ProcessId,
    /// Short name, such as "vote: yes".
    pub name: String,
    /// Share of the way that the message has covered, from 0 to 1.
    pub progress: f64,
    /// True if the message will not reach its receiver.
    pub is_lost: bool,
    /// `Good` for a vote that is granted, `Bad` for a refusal.
    pub tone: Tone,
}

/// A network partition in force.
#[derive(Clone, Debug, PartialEq)]
pub struct Partition {
    pub text: String,
    /// Links of which it cuts at least one direction. The first process on a host stands for it.
    pub links: Vec<(ProcessId, ProcessId)>,
}

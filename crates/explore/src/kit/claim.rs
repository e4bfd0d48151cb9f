//! Statements about runs that the user has not seen.
//!
//! Every search returns its answers as claims. `wording` makes the sentences and the JSON from them, and
//! `tests/tests/slow/claims` tries to refute them with plain runs.

use document::text::{length, seconds};
use document::{Document, Path, ValueChange};
use kernel::Span;

use crate::kit::outcome::{Failure, Outcome};

/// A statement about a set of runs, and how it is known.
#[derive(Clone, PartialEq, Debug)]
pub struct Claim {
    /// Edits of the user's document, such as those of a remedy. The claim is about the edited document.
    pub subject: Vec<ValueChange>,
    pub scope: Scope,
    pub statement: Statement,
    pub basis: Basis,
    /// Circumstances of every run of the scope. The statement can be false without them.
    pub conditions: Vec<Condition>,
    /// Parts of the document that the search changed or dropped, and values that it assumed.
    pub left_out: Vec<LeftOut>,
    /// Run at the limit or just beyond it. For [`Statement::Shows`], the run with the failure.
    pub witness: Option<Witness>,
}

/// The runs that a claim is about. Unless a search says otherwise, each continues until it has settled.
#[derive(Clone, PartialEq, Debug)]
pub struct Scope {
    pub varied: Varied,
    /// Smallest and largest size of the fault, or value of the duration. `None` if it has or keeps one size.
    pub sizes: Option<(Extent, Extent)>,
    /// First and last start of the fault. `None` for any time.
    pub starts: Option<(Span, Span)>,
    /// Length of the runs, if they end before they have settled.
    pub duration: Option<Span>,
    /// True if the seed, the starts of the workers and the lengths of their jobs stay as in the document.
    pub keeps_workers: bool,
}

/// Difference between the runs of a scope.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Varied {
    /// There is one run.
    Nothing,
    /// The duration at this path.
    Duration(Path),
    /// The start and the length of the fault with this id. With `any_point`, also the point of a pause.
    OwnFault { id: String, any_point: bool },
    /// One fault that replaces those of the document.
    Added(AddedFault),
}

/// A fault that a search adds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AddedFault {
    /// A pause of the holder, at any point.
    Pause,
    /// A partition between the holder and the lock service. Without a size, it never ends.
    Partition,
    /// A partition between all workers and the lock service, in which connections are refused.
    OutageRefused,
    /// The same without any answer.
    OutageSilent,
    /// A delay that is added to every round trip to the lock service.
    Latency,
    /// No fault, but a job of this length.
    Job,
    /// SIGKILL for the holder.
    Crash,
    /// SIGTERM for the holder.
    Stop,
    /// SIGKILL for the holder, and a failover of the lock service before the takeover.
    CrashAndFailover,
    /// A jump of one wall clock, in either direction.
    ClockJump,
    /// A drift of the clocks of one host, in either direction.
    ClockDrift,
    /// A crash and a restart of all servers of the lock service.
    Restart,
    /// A pause of a store.
    StorePause,
    /// A crash of the leader, or else of the first server of the lock service.
    Failover,
    /// A delay of all messages from and to the holder, which lasts as long as each message is delayed.
    DelayedWrite,
    /// A partition that divides the servers of the lock service and the workers into any two sides.
    Split,
}

/// A time, or the drift of a clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Extent {
    Time(Span),
    /// Deviation from true time in parts per million, fast or slow.
    Ppm(u32),
}

/// Property of the runs in a scope.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Statement {
    /// No run [has](Failure::occurs_in) this failure.
    Never(Failure),
    /// At least one run has it.
    Shows(Failure),
    /// Every run has this outcome.
    Always(Outcome),
    /// In every run, the next worker works within this time after the fault.
    TakeoverWithin(Span),
    /// In every run, two workers work at once for at most this time.
    OverlapWithin(Span),
    /// In every run, nobody works under a wanted lock for at most this time at a stretch.
    IdleWithin(Span),
}

/// Source of the knowledge.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Basis {
    /// An argument covers every run of the scope.
    Proven,
    /// The statement held in this number of runs.
    Sampled(u64),
    /// One run.
    Example,
}

/// A circumstance of an [added fault](Varied::Added) that its kind does not imply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Condition {
    /// The server on the holder's host crashes at the same time.
    ServerCrashes,
    /// The fault is between the servers of the lock service, because each worker shares a host with one.
    BetweenServers,
    /// The holder has learned of its grant before the fault. Otherwise it cannot release the lock, and its crash
    /// frees a connection's lock a round trip later.
    GrantIsKnown,
}

/// A difference between the user's document and the runs of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LeftOut {
    /// The key, process or step at this path.
    Part(Path),
    /// The value of this key is a default of the model, not of the product.
    Assumed(String),
    /// A worker that gets no answer in time sends its write again, which no lock prevents.
    RepeatedWrites,
    PacketLoss,
    /// The servers keep running during an outage. `loses_lock` is true if a run shows that their restart loses the lock.
    Restart {
        loses_lock: bool,
    },
    /// TCP delivers as soon as a silent outage ends.
    TcpBackoff,
    /// A crash closes the holder's connection. Without that, the lock stays taken for up to this time.
    LostHost(Span),
}

/// A run that the user can open.
#[derive(Clone, PartialEq, Debug)]
pub enum Witness {
    /// Further edits of the claim's subject.
    Changes(Vec<ValueChange>),
    /// A scenario of its own.
    Document(Box<Document>),
}

impl Claim {
    pub(crate) const fn new(scope: Scope, statement: Statement, basis: Basis) -> Self {
        Self {
            subject: Vec::new(),
            scope,
            statement,
            basis,
            conditions: Vec::new(),
            left_out: Vec::new(),
            witness: None,
        }
    }

    /// Returns the claim that the run with these edits has a failure.
    pub(crate) fn example(failure: Failure, changes: Vec<ValueChange>) -> Self {
        Self::new(Scope::of(Varied::Nothing), Statement::Shows(failure), Basis::Example).shown_by(changes)
    }

    /// Returns the claim that a fault of this size has a failure in some run of a scope.
    pub(crate) fn of_size(scope: Scope, failure: Failure, size: Option<Span>) -> Self {
        let sizes = size.map(|size| (Extent::Time(size), Extent::Time(size)));
        Self::new(Scope { sizes, ..scope }, Statement::Shows(failure), Basis::Example)
    }

    pub(crate) fn shown_by(self, changes: Vec<ValueChange>) -> Self {
        Self { witness: Some(Witness::Changes(changes)), ..self }
    }

    /// Returns the claim for a document from which `changes` lead to the one that was examined.
    pub(crate) fn about(self, changes: &[ValueChange]) -> Self {
        Self { subject: [changes, &self.subject].concat(), ..self }
    }
}

impl Scope {
    pub(crate) const fn of(varied: Varied) -> Self {
        let keeps_workers = !matches!(varied, Varied::Added(_));
        Self { varied, sizes: None, starts: None, duration: None, keeps_workers }
    }

    /// Returns the scope with all sizes from zero to `most`.
    pub(crate) fn up_to(self, most: Extent) -> Self {
        let least = if let Extent::Ppm(_) = most { Extent::Ppm(0) } else { Extent::Time(Span::ZERO) };
        Self { sizes: Some((least, most)), ..self }
    }
}

impl Basis {
    pub(crate) const fn of(is_proven: bool, runs: u64) -> Self {
        if is_proven { Self::Proven } else { Self::Sampled(runs) }
    }
}

impl std::fmt::Display for Extent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match *self {
            Self::Time(time) => f.write_str(&length(time)),
            Self::Ppm(ppm) => write!(f, "{} %", seconds(i64::from(ppm) * 100, 0)),
        }
    }
}

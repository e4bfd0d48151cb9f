//! Selects the small events that decide the outcome without being steps: reads, checks, renewals and copies of
//! grants. A picture draws and names them.

mod clocks;
mod elections;
mod holds;
mod journals;
mod regions;
mod replication;
mod stores;

use kernel::{ProcessId, SimTime, Span};

use crate::present::run::Run;
use crate::present::system::Message;

/// An event that a picture needs besides the steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FocusMark {
    pub at: SimTime,
    /// Process that acts or is affected.
    pub process: ProcessId,
    pub subject: MarkSubject,
}

/// Fact that a mark is about. Its numbers are indices in the lists of [`Facts`](crate::Facts).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkSubject {
    /// An incident of a worker.
    Incident(usize, IncidentRole),
    Write(usize, WriteRole),
    /// The next primary gets no copy of this write.
    WriteNotCopied(usize),
    /// An event in the life of a lease.
    Lease(usize, LeaseEvent),
    /// An event in the election that begins this leader term.
    Election(usize, ElectionEvent),
    /// A further node of a journal promises this epoch to a new writer.
    Promise(u32),
    /// A further node of a journal rejects an entry.
    NodeRejects,
    /// The worker's program ends, but this belief goes on.
    Unreleased(usize),
    /// A reading of the process's wrong clock decides something. A host has at most one such mark.
    ClockReading {
        /// False for the monotonic clock, whose reading is the time that it has counted since the start of the run.
        is_wall: bool,
    },
    /// A candidate asks for votes, but can reach only this many servers, itself included.
    VotesMissing {
        reached: usize,
    },
    /// A leader sends the last heartbeat that a majority acknowledges, and has a leader lease from then on.
    LeaderLease {
        until: SimTime,
    },
    /// A lock server answers a read with old data.
    StaleRead {
        incident: usize,
        /// The write that a store has decided wrongly because of that answer.
        misjudged: Option<usize>,
    },
}

/// Reason for which an incident matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncidentRole {
    /// A later write relies on this read.
    Read,
    /// Like `Read`, before the first write to the store.
    ReadNothing,
    /// The read finds the work done, and the worker writes nothing.
    ReadDone,
    /// The last check before a write.
    CheckPassed,
    /// The check that stops a former holder.
    CheckFailed,
    /// The first renewal that fails after the last one that succeeded.
    RenewalFailed,
    /// A former holder stops before it writes again, because its client reports the loss.
    LossNoticed,
}

/// Reason for which a write matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteRole {
    /// The claim with which the next holder shuts out a stale writer, in time or not.
    Claim,
    /// The lease had ended, but there was no newer grant.
    Late,
    /// The last write of a holder that lost or gave up its lock afterwards.
    Last,
    /// The write replaces an update that its worker had not read.
    Overwrite,
    /// The write leaves the key by which the store later knows its repetition.
    StoresKey,
    /// The write leaves a marker that says that its call is in progress.
    SetsMarker,
}

/// Event in the life of a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseEvent {
    /// The last renewal of a lock that was lost, with the deadline that it set.
    LastRenewal { until: SimTime },
    /// The service keeps the lock blocked after the end of the lease.
    LockDelay { until: SimTime },
    /// A server gets its copy of the grant.
    Copied { from: ProcessId },
    /// The copy for the next primary is lost, or the old one crashes before it has sent it.
    NotCopied { from: ProcessId },
    /// A server votes for the leader that inherits the lease.
    Vote { candidate: ProcessId },
    /// A leader's lease ends, and nobody takes over.
    Vacant,
    /// The server's clock ends the lease before its full length has passed.
    ExpiredEarly { by: Span },
    /// The end of the lease wakes some of the workers that wait.
    Woke { woken: usize, waiting: usize },
    /// A new leader begins the lock-delay again.
    LockDelayRestarted { until: SimTime },
}

/// Event in an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectionEvent {
    /// The winner hears from the previous leader for the last time before its campaign.
    LastHeartbeat,
    /// A server sends the vote that completes the majority.
    DecidingVote,
}

/// Maximum number of marks of a kind that no step leads to. More would repeat the point.
const EXAMPLES: usize = 2;

/// Gives a run's focus the marks and the messages for its steps, its range and its processes.
pub(crate) fn add_marks(run: &mut Run) {
    let mut marks = Marks { run, all: Vec::new(), messages: Vec::new() };
    // First, because a picture shows only the first role of a write.
    marks.overwrite();
    marks.holds();
    // A stale read needs the room of the other reads and of the grant's copies, which then decide nothing.
    if !marks.stale_read() {
        marks.stores();
        marks.replication();
        marks.regions();
    }
    marks.keys();
    marks.journals();
    marks.clocks();
    marks.early_expiry();
    marks.election();
    marks.failed_votes();
    kernel::order::by_key(&mut marks.all, |mark| mark.at);
    let Marks { all, messages, .. } = marks;
    (run.focus.marks, run.focus.messages) = (all, messages);
}

struct Marks<'a> {
    run: &'a Run,
    all: Vec<FocusMark>,
    messages: Vec<Message>,
}

impl Marks<'_> {
    fn add(&mut self, at: SimTime, process: ProcessId, subject: MarkSubject) {
        let mark = FocusMark { at, process, subject };
        if !self.all.contains(&mark) {
            self.all.push(mark);
        }
    }

    fn add_incident(&mut self, index: usize, role: IncidentRole) {
        let incident = &self.run.facts.incidents[index];
        self.add(incident.at, incident.process, MarkSubject::Incident(index, role));
    }

    fn add_write(&mut self, index: usize, role: WriteRole) {
        let write = &self.run.facts.writes[index];
        self.add(write.at, write.worker, MarkSubject::Write(index, role));
    }
}

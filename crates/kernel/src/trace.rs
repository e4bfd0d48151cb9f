//! The trace: a flat list of records. Each record names the record that caused it and the previous
//! record of its process. The happened-before relation is the transitive closure of these two
//! links.

use std::rc::Rc;

use crate::{ClockSegment, FaultId, HostId, MachineTypes, ProcessId, SimTime};

/// Index of a record in the trace.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct RecordId(pub u32);

impl RecordId {
    /// No record: an event without a cause, or a process without an earlier record.
    pub const NONE: Self = Self(u32::MAX);

    /// Returns the index, or `None` for [`RecordId::NONE`].
    pub const fn index(self) -> Option<usize> {
        if self.0 == u32::MAX { None } else { Some(self.0 as usize) }
    }
}

/// One event in the trace.
#[derive(Clone, Debug)]
pub struct Record<D: MachineTypes> {
    /// True time of the event.
    pub at: SimTime,
    /// Process to which the event belongs; [`ProcessId::NONE`] for a link fault.
    pub process: ProcessId,
    /// Record that caused this one.
    pub cause: RecordId,
    /// Previous record of the same process.
    pub previous: RecordId,
    /// Kind of event, with its details.
    pub what: RecordKind<D>,
}

/// Kind of event.
#[derive(Clone, Debug)]
pub enum RecordKind<D: MachineTypes> {
    /// The process received an input. For a message, `cause` is the `Sent` record.
    Input(InputKind<D::Timer>),
    /// The process sent a message.
    Sent {
        /// Receiver of the message.
        to: ProcessId,
        /// Content of the message.
        msg: D::Msg,
        /// Result of the delivery.
        delivery: Delivery,
    },
    /// A message arrived at a process that was down. `cause` is the `Sent` record.
    Dropped,
    /// The disk completed a write.
    Persisted(D::Write),
    /// The process made a note.
    Noted(D::Note),
    /// A fault began, ended, or found no target.
    Fault(FaultEvent),
}

/// Kind of input that a process received.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum InputKind<Timer> {
    /// The process started.
    Boot,
    /// A message arrived.
    Message,
    /// A message of this process was refused.
    Refused,
    /// A timer fired.
    Timer(Timer),
    /// A connection was closed. `cause` is the record that ended the other end, or the message that
    /// found no connection at its destination. If the peer's host does not answer at all, `cause`
    /// is the record that opened the connection.
    Closed,
}

/// Result of a message's delivery, decided when the message is sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Delivery {
    /// Arrives at this time.
    Arrives(SimTime),
    /// Arrives at the first time, and a duplicate at the second.
    ArrivesTwice(SimTime, SimTime),
    /// Lost on the way.
    Lost,
    /// Dropped by a partition. The sender is not told.
    Cut,
    /// Refused by a partition. The sender gets the error at this time.
    Refused(SimTime),
}

/// Phase of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Phase {
    /// The fault begins.
    Begins,
    /// The fault ends.
    Ends,
    /// The fault affects nothing, because no process has the role that it targets.
    Skipped,
}

/// Beginning or end of a fault, with everything that the fault affects.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FaultEvent {
    /// Index of the fault in the plan.
    pub fault: FaultId,
    /// Phase that this event marks.
    pub phase: Phase,
    /// Affected processes; empty for faults of links or clocks.
    pub processes: Rc<[ProcessId]>,
    /// Host whose clocks are affected.
    pub host: Option<HostId>,
    /// Affected links, each in one direction.
    pub links: Rc<[(HostId, HostId)]>,
}

/// Decides by its kind and its cause whether a trace keeps a record. A cause that was left out is
/// [`RecordId::NONE`].
pub(crate) type RecordFilter<D> = fn(&RecordKind<D>, cause: RecordId) -> bool;

/// Which records a trace keeps.
#[derive(Clone, Copy, Debug)]
enum Kept<D: MachineTypes> {
    All,
    Some(RecordFilter<D>),
    None,
}

/// Records of a run, and the segments of its hosts' clocks.
#[derive(Clone, Debug)]
pub struct Trace<D: MachineTypes> {
    kept: Kept<D>,
    /// Number of records that a filter left out.
    left_out: u64,
    records: Vec<Record<D>>,
    clocks: Vec<(HostId, ClockSegment)>,
}

impl<D: MachineTypes> Trace<D> {
    /// Creates a trace that keeps every record.
    pub fn recording() -> Self {
        Self { records: Vec::with_capacity(8192), ..Self::new(Kept::All) }
    }
    /// Creates a trace that keeps the records that `filter` selects, and all beginnings and ends of
    /// faults. These include the input at which a pause before a send stops its process.
    pub fn filtered(filter: RecordFilter<D>) -> Self {
        Self::new(Kept::Some(filter))
    }
    /// Creates a trace that keeps nothing, for runs of which only the final state matters.
    pub fn off() -> Self {
        Self::new(Kept::None)
    }
    const fn new(kept: Kept<D>) -> Self {
        Self { kept, left_out: 0, records: Vec::new(), clocks: Vec::new() }
    }
    /// Creates a trace from records that did not come from a simulation.
    pub fn from_records(records: Vec<Record<D>>, clocks: Vec<(HostId, ClockSegment)>) -> Self {
        Self { records, clocks, ..Self::new(Kept::All) }
    }
    /// Returns the number of records, with those that a filter left out.
    pub fn count(&self) -> u64 {
        self.records.len() as u64 + self.left_out
    }
    /// Returns the records in order.
    pub fn records(&self) -> &[Record<D>] {
        &self.records
    }
    /// Returns the record with this index.
    pub fn get(&self, id: RecordId) -> Option<&Record<D>> {
        self.records.get(id.index()?)
    }
    /// Returns all records that happened before `of`, in order, without `of` itself.
    pub fn past(&self, of: RecordId) -> Vec<RecordId> {
        let Some(of) = of.index().filter(|of| *of < self.records.len()) else { return Vec::new() };
        let mut is_cause = vec![false; of + 1];
        is_cause[of] = true;
        // Causes come before their effects in the list, so one backward pass finds all of them.
        for id in (0..=of).rev() {
            if is_cause[id] {
                let record = &self.records[id];
                for before in [record.cause, record.previous].into_iter().filter_map(RecordId::index) {
                    is_cause[before] = true;
                }
            }
        }
        (0..of).filter(|id| is_cause[*id]).map(|id| RecordId(id as u32)).collect()
    }
    /// Returns all records that `of` happened before, in order, without `of` itself.
    pub fn future(&self, of: RecordId) -> Vec<RecordId> {
        let Some(of) = of.index().filter(|of| *of < self.records.len()) else { return Vec::new() };
        let mut follows = vec![false; self.records.len() - of];
        follows[0] = true;
        let mut found = Vec::new();
        for (id, record) in self.records.iter().enumerate().skip(of + 1) {
            let before = [record.cause, record.previous].into_iter().filter_map(RecordId::index);
            if before.filter(|before| *before >= of).any(|before| follows[before - of]) {
                follows[id - of] = true;
                found.push(RecordId(id as u32));
            }
        }
        found
    }
    /// Reports if `one` happened before `other`, and so can have caused it.
    pub fn happened_before(&self, one: RecordId, other: RecordId) -> bool {
        one < other && self.past(other).binary_search(&one).is_ok()
    }
    /// Returns the clock segments of all hosts, in the order in which they began.
    pub fn clocks(&self) -> &[(HostId, ClockSegment)] {
        &self.clocks
    }
    /// Returns the segment that contains `at` on a host's clocks.
    pub fn clock(&self, host: HostId, at: SimTime) -> Option<&ClockSegment> {
        self.clocks
            .iter()
            .rev()
            .find(|(of, segment)| *of == host && segment.from <= at)
            .map(|(_, segment)| segment)
    }
    /// Returns the memory that the records use, in bytes, without heap data that messages own.
    pub fn record_bytes(&self) -> usize {
        self.records.capacity() * size_of::<Record<D>>()
    }

    pub(crate) fn is_off(&self) -> bool {
        matches!(self.kept, Kept::None)
    }
    pub(crate) fn is_complete(&self) -> bool {
        matches!(self.kept, Kept::All)
    }
    /// Reports if the filter selects a record. Counts the others.
    pub(crate) fn selects(&mut self, what: &RecordKind<D>, cause: RecordId) -> bool {
        let Kept::Some(filter) = self.kept else { return self.is_complete() };
        let is_selected = filter(what, cause);
        self.left_out += u64::from(!is_selected);
        is_selected
    }
    /// Reserves capacity first, so that the record is constructed in place. The assertion lets the
    /// compiler drop the growth path of `push`.
    #[inline]
    pub(crate) fn reserve_one(&mut self) {
        if self.records.len() == self.records.capacity() {
            self.records.reserve(1);
        }
        assert!(self.records.len() < self.records.capacity(), "capacity was reserved");
    }
    /// Appends a record. Must not be called on a trace that keeps nothing.
    #[inline]
    pub(crate) fn push(&mut self, record: Record<D>) -> RecordId {
        let id = RecordId(self.records.len() as u32);
        self.records.push(record);
        id
    }
    pub(crate) fn push_clock_segment(&mut self, host: HostId, segment: ClockSegment) {
        if !self.is_off() {
            self.clocks.push((host, segment));
        }
    }
}

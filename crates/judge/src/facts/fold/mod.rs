//! Derives the facts in one pass over the trace.

mod downtime;
mod effects;
mod faults;
mod grant_copies;
mod index;
mod journal;
mod locks;
mod pauses;
mod request_map;
mod roles;
mod store_waits;
mod stores;
mod table;
mod work;

use std::fmt;

use ::locks::{GrantId, Key};
use ::stores::Op;
use document::model::{Expiry, Scenario};
use kernel::{
    FaultId, HostId, InputKind, LastEvent, Map, ProcessId, Record, RecordId, RecordKind, SimTime, Trace,
};

use self::effects::Applied;
use self::grant_copies::GrantCopies;
use self::index::FactIndex;
use self::request_map::RequestMap;
use self::store_waits::OpenRequest;
use self::stores::StoredEntry;
use super::clocks::Clocks;
use super::{Facts, Incident, IncidentKind, Loss, WrongClock};
use crate::world::topology::Topology;
use actors::SidecarMsg;
use actors::types::{Msg, Note, SimTypes, Write};

/// Derives the facts of a run of this scenario.
pub fn facts_of(trace: &Trace<SimTypes>, topology: &Topology, scenario: &Scenario) -> Facts {
    let mut state = FoldState::default();
    state.update(trace, topology, scenario);
    state.into_facts()
}

/// Reports if [`facts_of`] reads a record for the verdict. The others are only causes.
pub(crate) fn needed_for_verdict(what: &RecordKind<SimTypes>, cause: RecordId) -> bool {
    match what {
        RecordKind::Input(InputKind::Message) => cause != RecordId::NONE,
        RecordKind::Sent { msg: Msg::Lock(msg), .. } => !msg.is_between_servers(),
        RecordKind::Persisted(write) => matches!(write, Write::Store(_)),
        RecordKind::Input(_) | RecordKind::Dropped => false,
        RecordKind::Sent { .. } | RecordKind::Noted(_) | RecordKind::Fault(_) => true,
    }
}

/// A request to a store.
#[derive(Clone)]
struct SentRequest {
    sent: SimTime,
    under: Option<u64>,
}

/// The facts of the first records of a trace, with all that is needed to take the next ones.
#[derive(Clone, Default)]
pub(crate) struct FoldState {
    /// Numbers of the records and of the clock segments that it has taken.
    records: usize,
    clock_segments: usize,
    /// True if a record has looked ahead to the end of the trace, so that a later record can change its facts.
    is_provisional: bool,
    /// Notes that a pause has held back, and that were taken with their input.
    taken_early: Vec<RecordId>,
    facts: Facts,
    index: FactIndex,
    /// Copies of each grant, for Redlock and handover.
    copies: Map<(Key, GrantId), GrantCopies>,
    /// Deadlines whose server is down, by their records, each with the instant at which its wrong clock reaches it.
    unwatched: Map<RecordId, SimTime>,
    asked: RequestMap<SentRequest>,
    /// Request for whose answer each worker waits.
    open_requests: Map<ProcessId, OpenRequest>,
    /// Effects that each store has applied, by item.
    applied: Map<(ProcessId, u32), Applied>,
    /// Index of the newest lease under which a worker has accessed each store.
    touched: Map<ProcessId, usize>,
    /// Highest version of each store's row, or revision of the lock service, that a client has
    /// received.
    acked: Map<ProcessId, u64>,
    /// The same, since the last start of the store.
    acked_since_boot: Map<ProcessId, u64>,
    /// Version of each store's row.
    versions: Map<ProcessId, u64>,
    /// Highest acknowledged version at the time of each read request.
    acked_when_sent: RequestMap<u64>,
    /// Time at which each client has sent its latest renewal.
    last_renewals: Map<ProcessId, SimTime>,
    /// Last grant, and last decision of each store. A decision depends on the newest grant.
    last_grant: LastEvent,
    last_decisions: Map<ProcessId, LastEvent>,
    /// Workers whose sidecar has crashed with their locks, until they learn of it.
    without_sidecar: Map<ProcessId, ()>,
    /// Processes whose next start is from a backup.
    restored: Map<ProcessId, ()>,
    /// Answers of each journal's nodes.
    journals: Map<ProcessId, self::journal::Journal>,
    commits: self::table::Commits,
    /// Entries of the stores that have a lifetime.
    entries: Map<(ProcessId, ::stores::Key), StoredEntry>,
    /// Wait in which each worker last found its lock held, and the version of the record that it
    /// read, if the lock service has records.
    seen_records: Map<ProcessId, (usize, Option<u64>)>,
}

impl FoldState {
    /// Returns false if the facts of the records so far have to be derived again. A new segment of a clock moves the
    /// deadlines that were set before it.
    pub(crate) fn can_continue(&self, trace: &Trace<SimTypes>) -> bool {
        !self.is_provisional && self.clock_segments == trace.clocks().len()
    }

    /// Takes the records that a trace has gained since the last call.
    pub(crate) fn update(&mut self, trace: &Trace<SimTypes>, topology: &Topology, scenario: &Scenario) {
        if !self.can_continue(trace) {
            *self = Self::default();
        }
        let first = self.records;
        (self.records, self.clock_segments) = (trace.records().len(), trace.clocks().len());
        index::unlink(&mut self.facts);
        let mut fold = Fold {
            trace,
            topology,
            clocks: Clocks::new(trace),
            expiry: scenario.lock.expiry(),
            pauses_before_send: pauses::pauses_before_send(scenario),
            state: self,
        };
        fold.wrong_clocks();
        if first == 0 {
            fold.first_leader();
        }
        for (index, record) in trace.records().iter().enumerate().skip(first) {
            let id = RecordId(index as u32);
            if !fold.state.taken_early.contains(&id) {
                fold.take(id, record);
            }
        }
        // The first leader's term looks at all records of the first instant.
        self.is_provisional |= trace.records().last().is_none_or(|last| last.at.display_micros() == 0);
        index::link(&mut self.facts);
        self.facts.find_minimum_holds(scenario, topology);
    }

    pub(crate) fn facts(&self) -> &Facts {
        &self.facts
    }

    pub(crate) fn into_facts(self) -> Facts {
        self.facts
    }
}

impl fmt::Debug for FoldState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FoldState").field("records", &self.records).finish_non_exhaustive()
    }
}

struct Fold<'a> {
    trace: &'a Trace<SimTypes>,
    topology: &'a Topology,
    clocks: Clocks<'a>,
    expiry: Expiry,
    pauses_before_send: Vec<FaultId>,
    state: &'a mut FoldState,
}

/// Key of the lock service in maps by store.
const SERVICE: ProcessId = ProcessId::NONE;

impl Fold<'_> {
    fn take(&mut self, id: RecordId, record: &Record<SimTypes>) {
        self.compare_order(record);
        match &record.what {
            RecordKind::Noted(Note::Raft(note)) => self.raft(id, record, note),
            RecordKind::Noted(Note::Lock(note)) => self.lock(id, record, note),
            RecordKind::Noted(Note::Store(note)) => self.store(id, record, note),
            RecordKind::Noted(Note::Worker(note)) => self.work(id, record, note),
            RecordKind::Noted(Note::Sweep(note)) => self.sweep(id, record, *note),
            RecordKind::Fault(event) => self.on_fault_event(id, record, event),
            RecordKind::Input(input) => {
                if matches!(input, InputKind::Message) {
                    self.took_message(id, record);
                }
                self.stop_at_input(id, record);
            }
            RecordKind::Persisted(Write::Store(change)) => self.stored(id, record, change),
            RecordKind::Sent { msg: Msg::Lock(msg), .. } => {
                if let Some(id) = msg.sent_request_id() {
                    let acked = self.state.acked.get(&SERVICE).copied().unwrap_or(0);
                    self.state.acked_when_sent.insert(record.process, id, acked);
                }
                if msg.purpose() == Some(::locks::RequestPurpose::Renewal) {
                    self.state.last_renewals.insert(record.process, record.at);
                }
            }
            RecordKind::Sent { msg: Msg::Sidecar(msg), .. } => self.sidecar_request(id, record, msg),
            RecordKind::Sent {
                msg: Msg::Store(::stores::Msg::Request { id, op: Op::Requeue(_) }), ..
            } => {
                // Sweepers do not announce their requests, and act without a grant.
                self.state.asked.insert(
                    record.process,
                    u64::from(*id),
                    SentRequest { sent: record.at, under: None },
                );
            }
            RecordKind::Sent { to, msg: Msg::Store(msg), delivery } => {
                self.store_message_is_sent(record, *to, msg, *delivery)
            }
            RecordKind::Sent { .. } | RecordKind::Dropped | RecordKind::Persisted(_) => {}
        }
    }

    /// Compares the order of grants and decisions: see [`LastEvent`].
    fn compare_order(&mut self, record: &Record<SimTypes>) {
        match &record.what {
            RecordKind::Noted(Note::Lock(::locks::Note::Granted(_))) => {
                self.state.last_grant.happens(record.at);
                self.state.last_decisions.values().for_each(|last| last.precedes(record.at));
            }
            RecordKind::Noted(Note::Store(_)) => {
                self.state.last_decisions.entry(record.process).or_default().happens(record.at);
                self.state.last_grant.precedes(record.at);
            }
            _ => {}
        }
    }

    fn incident(&mut self, record: RecordId, at: SimTime, process: ProcessId, what: IncidentKind) {
        if what.ends_pass() || matches!(what, IncidentKind::ShutsDown { .. }) {
            self.request_ends(process, at);
        }
        self.state.facts.incidents.push(Incident { at, process, what, record });
    }

    fn wrong_clocks(&mut self) {
        self.state.facts.wrong_clocks.clear();
        for (host, offset, drift_ppm) in self.clocks.wrong() {
            let is_on_host = |record: &Record<SimTypes>| {
                record.process != ProcessId::NONE && self.topology.host_of(record.process) == host
            };
            if let Some(first) = self.trace.records().iter().position(is_on_host) {
                let record = RecordId(first as u32);
                self.state.facts.wrong_clocks.push(WrongClock { host, offset, drift_ppm, record });
            }
        }
    }

    fn host(&self, process: ProcessId) -> HostId {
        self.topology.host_of(process)
    }

    /// Records the versions and revisions that the receiver has now seen as acknowledged.
    fn took_message(&mut self, id: RecordId, record: &Record<SimTypes>) {
        let Some(Record { what: RecordKind::Sent { msg, .. }, process: from, .. }) =
            self.trace.get(record.cause)
        else {
            return;
        };
        match msg {
            Msg::Lock(msg) => {
                if let Some(revision) = msg.acked_revision() {
                    let acked = self.state.acked.entry(SERVICE).or_default();
                    *acked = (*acked).max(revision);
                }
                if msg.is_taken() {
                    self.lock_held(id, record, msg);
                }
            }
            Msg::Store(::stores::Msg::Reply { id: request, answer, .. }) => {
                if !matches!(**answer, ::stores::Answer::Retry(_)) {
                    self.request_ends(record.process, record.at);
                }
                if let ::stores::Answer::Accepted(before) = &**answer {
                    self.commit_acknowledged(record.process, *request);
                    let from = &self.topology.store_at(*from);
                    // An answer to a statement does not mean that its transaction is committed.
                    let is = self.state.versions.get(from).copied().unwrap_or(0);
                    let told = (u64::from(before.version) + 1).min(is);
                    for acked in [&mut self.state.acked, &mut self.state.acked_since_boot] {
                        let acked = acked.entry(*from).or_default();
                        *acked = (*acked).max(told);
                    }
                }
            }
            Msg::Heartbeat | Msg::Terminate => {}
            Msg::Sidecar(msg) => {
                if matches!(**msg, SidecarMsg::Restarted)
                    && self.state.without_sidecar.remove(&record.process).is_some()
                {
                    self.beliefs_end(id, record.at, record.process, Loss::Crashed);
                }
            }
            Msg::Store(::stores::Msg::Journal(_)) => self.request_ends(record.process, record.at),
            Msg::Store(::stores::Msg::Request { .. } | ::stores::Msg::Fence(_)) => {}
        }
    }
}

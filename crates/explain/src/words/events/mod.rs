//! The events of a run as short sentences: some tens of them, selected from thousands of trace
//! records.

mod faults;
mod headline;
mod lock_waits;
mod locks;
mod messages;
mod missed_faults;
mod sent_writes;
mod stores;
mod write_groups;

use document::model::{EventKind, Scenario};
pub use judge::assessment::Tone;
use judge::facts::{Facts, Incident, Write};
use judge::world::topology::Topology;
use kernel::{ProcessId, RecordId, SimTime};

pub use headline::stopped_headline;
pub use missed_faults::missed;

/// One event in words.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// Number in the list, from 1.
    pub n: u32,
    /// True time.
    pub at: SimTime,
    /// Process to which the event happened.
    pub process: ProcessId,
    pub kind: EventKind,
    pub text: String,
    pub tone: Tone,
    /// Trace record on which the event is based.
    pub record: RecordId,
}

/// The verdict in words.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Headline {
    pub tone: Tone,
    /// The more important one of `data` and `availability`: "1 stale write accepted: 5,000 invoices
    /// charged twice."
    pub sentence: String,
    /// Causes of `sentence`; may be empty. A simulation estimates them from its trace, and
    /// `scenario::Run::explain` tests them.
    pub because: String,
    /// State of the data.
    pub data: String,
    /// Lost and stuck locks, and the longest time in which nobody worked.
    pub availability: String,
    /// Result of other runs: a fault that would do damage, the faults that did none, or the outcome of a
    /// longer run. Empty until `explore` has examined them.
    pub outlook: String,
    /// Fault and settings that no log states, and on which the other lines rest; may be empty.
    pub assumed: String,
}

impl Headline {
    /// Returns the headline of a recording that lacks evidence for these reasons.
    pub fn inconclusive(reasons: &[String]) -> Self {
        let sentence = "Inconclusive: the recording does not show whether the data is safe.".to_owned();
        Self {
            tone: Tone::Fault,
            data: sentence.clone(),
            sentence,
            because: reasons.join(" "),
            ..Self::default()
        }
    }

    /// Returns the one of `data` and `availability` that is not the first sentence.
    pub fn second(&self) -> &str {
        if self.sentence == self.data { &self.availability } else { &self.data }
    }

    /// Returns the first sentence, its causes, the second sentence, the outlook and the assumptions, unless they are empty.
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        [&self.sentence, &self.because, self.second(), &self.outlook, &self.assumed]
            .into_iter()
            .filter(|line| !line.is_empty())
    }

    /// Returns everything that is known about the data.
    pub fn data_with_outlook(&self) -> String {
        format!("{} {}", self.data, self.outlook).trim_end().to_owned()
    }

    /// Returns all [lines](Self::lines) as one paragraph.
    pub fn text(&self) -> String {
        self.lines().collect::<Vec<_>>().join(" ")
    }
}

/// Returns all events of a run, in order.
pub fn events(facts: &Facts, topology: &Topology, scenario: &Scenario, end: SimTime) -> Vec<Event> {
    let mut writer = EventWriter { facts, topology, scenario, end, events: Vec::new() };
    writer.grants();
    writer.lock_waits();
    writer.claims_read();
    writer.renewals();
    writer.takeovers();
    writer.endings();
    writer.messages();
    writer.beliefs();
    writer.writes();
    writer.lost_writes();
    writer.answers();
    writer.expired_entries();
    writer.sweeps();
    writer.wrong_clocks();
    // A check comes before the pause that begins in the same record.
    writer.incidents();
    writer.faults();
    writer.sent_writes();
    let mut events = writer.events;
    kernel::order::by_key(&mut events, |event| (event.at, event.record));
    for (index, event) in events.iter_mut().enumerate() {
        event.n = index as u32 + 1;
    }
    events
}

/// Collects events. Each method adds the events of one subject.
struct EventWriter<'a> {
    facts: &'a Facts,
    topology: &'a Topology,
    scenario: &'a Scenario,
    end: SimTime,
    events: Vec<Event>,
}

impl EventWriter<'_> {
    fn add_event(
        &mut self,
        at: SimTime,
        process: ProcessId,
        kind: EventKind,
        tone: Tone,
        record: RecordId,
        text: String,
    ) {
        self.events.push(Event { n: 0, at, process, kind, text, tone, record });
    }

    fn add_write(&mut self, write: &Write, kind: EventKind, tone: Tone, text: String) {
        self.add_event(write.at, write.worker, kind, tone, write.record, text);
    }

    fn add_incident(&mut self, incident: &Incident, kind: EventKind, tone: Tone, text: String) {
        self.add_event(incident.at, incident.process, kind, tone, incident.record, text);
    }

    fn name(&self, process: ProcessId) -> &str {
        self.topology.name(process)
    }

    fn lock_name(&self, lock: &str) -> String {
        crate::words::phrases::lock_name(self.scenario, lock)
    }

    /// Returns true if a fault that stops this process began between two instants.
    fn was_stopped(&self, process: ProcessId, from: SimTime, until: SimTime) -> bool {
        let host = self.topology.host_of(process);
        self.facts.blocks.iter().any(|block| {
            let kind = self.topology.fault(block.fault).kind;
            block.affects(process, host)
                && kind.stops_processes()
                && block.from >= from
                && block.from <= until
        })
    }
}

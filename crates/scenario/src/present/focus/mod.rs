//! The point of a run: the verdict in two lines, the few steps that led to it, and the part of the timeline
//! that shows them. It is a view of the run's account.

mod faults;
mod marks;
mod processes;
mod range;
mod wait;

use document::model::{self, Scenario};
pub use explain::roles::FaultRole;
pub use explain::steps::StepSubject;
use explain::steps::{self, LogEvent};
use explain::words::events::{Headline, Tone};
use judge::facts::{Write, WriteKind};
use judge::verdict::Activity;
use judge::world::topology::{Group, Topology};
use kernel::{ProcessId, RecordId, SimTime};

pub use self::faults::FaultDifference;
pub use self::faults::FaultEffect;
pub(crate) use self::marks::add_marks;
pub use self::marks::{ElectionEvent, FocusMark, IncidentRole, LeaseEvent, MarkSubject, WriteRole};
pub use self::processes::active_processes;
pub use self::wait::WaitPart;
use crate::present::system::Message;

/// The point of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Focus {
    /// Outcome in at most 15 words, apart from names and nouns of the document that have several.
    pub summary: String,
    /// Events behind the outcome, in one line; may be empty.
    pub cause: String,
    /// The same in one sentence, without causes that are only estimated.
    pub(crate) confirmed_cause: String,
    /// Further findings that `summary` leaves out, such as a failure of availability.
    pub availability: Option<String>,
    /// Fault and settings that no log states, in one line for the page; may be empty.
    pub assumed: String,
    /// Start of the time range that shows the steps.
    pub from: SimTime,
    /// End of that range.
    pub to: SimTime,
    /// At most [`Focus::STEPS_MAX`] steps, in order of time.
    pub steps: Vec<FocusStep>,
    /// Consecutive parts of the time without work that `summary` names. Empty for any other summary.
    pub wait: Vec<WaitPart>,
    /// Risky settings that take effect in the run, each with the group of processes that it belongs to.
    pub settings: Vec<(Group, String)>,
    /// True if a fault is among the causes. A picture then leaves out the `settings`.
    pub is_caused_by_fault: bool,
    /// Processes that take part.
    pub processes: Vec<ProcessId>,
    /// Interval in which a former holder went on, or nobody worked. A picture magnifies it if it is short.
    pub decisive: Option<(SimTime, SimTime)>,
    /// Role of each enabled fault, in the order of [`Topology::faults`].
    pub faults: Vec<FaultEffect>,
    /// Events besides the steps that decide the outcome, in order of time.
    pub marks: Vec<FocusMark>,
    /// The messages behind the steps and the marks: the copies of a grant, the votes that decide or fail, and a lost renewal.
    /// A picture has them at every scale.
    pub messages: Vec<Message>,
    /// True if runs without them have confirmed the causes; false if they are estimated from the trace.
    pub is_tested: bool,
    /// Tone of this run alone, whatever other faults would do: that of the banner's [colour](crate::Colour).
    pub tone: Tone,
    /// Sentence about a store that would accept a stale write, if this run sent none; may be empty.
    pub risk: String,
}

/// An event on the way to the outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct FocusStep {
    pub at: SimTime,
    /// Process that acts or is affected.
    pub process: ProcessId,
    /// One or two short sentences.
    pub text: String,
    pub subject: StepSubject,
    /// The stale, late or repeated writes for which the step stands, as indices in [`Facts::writes`](crate::Facts::writes).
    pub writes: Vec<usize>,
    /// The record of the grant or the election that the step states.
    pub(crate) decision: Option<RecordId>,
    /// The event in the servers' logs that the step is about.
    pub(crate) log_event: Option<LogEvent>,
    /// The number of servers that the step's candidate can reach, if they are no majority.
    pub(crate) missing_majority: Option<usize>,
}

impl Focus {
    /// Maximum number of steps.
    pub const STEPS_MAX: usize = steps::STEPS_MAX;

    /// Chooses the time range and the processes that show the steps.
    pub(crate) fn frame(&mut self, activity: &Activity<'_>, scenario: &Scenario) {
        let Activity { facts, topology, end, .. } = *activity;
        (self.from, self.to) = range::of(self, facts, end);
        self.include(self.steps.iter().map(|step| step.process).collect());
        let is_used =
            |write: &&Write| (self.from..=self.to).contains(&write.at) && write.kind != WriteKind::Requeue;
        let writes =
            facts.writes.iter().filter(is_used).filter(|write| self.processes.contains(&write.worker));
        self.include(writes.map(|write| write.store).collect());
        self.apply(scenario.focus.as_ref(), topology, end);
        self.include(active_processes(facts, topology, self.from, self.to));
    }

    /// Returns the focus of a run that has no verdict: the whole run, without steps.
    pub(crate) fn without_steps(headline: &Headline, topology: &Topology, end: SimTime) -> Self {
        let (summary, cause) = (headline.sentence.clone(), headline.because.clone());
        let processes = topology.members.iter().map(|member| member.process).collect();
        let faults = FaultEffect::all_untested(topology);
        let confirmed_cause = cause.clone();
        Self {
            summary,
            cause,
            confirmed_cause,
            to: end,
            processes,
            faults,
            tone: headline.tone,
            ..Self::default()
        }
    }

    /// Takes the range and the processes that a document names. Leaves out what this run lacks.
    pub(crate) fn apply(&mut self, named: Option<&model::Focus>, topology: &Topology, end: SimTime) {
        let Some(named) = named else { return };
        let from = named.from.map_or(self.from, |from| SimTime::ZERO + from.0);
        let to = named.to.map_or(self.to, |to| SimTime::ZERO + to.0).min(end);
        if from < to {
            (self.from, self.to) = (from, to);
        }
        self.include(
            named.on.iter().chain(&named.follow).filter_map(|name| topology.process(name)).collect(),
        );
    }

    /// Returns true if a step is about this process at this instant.
    pub fn has_step(&self, process: ProcessId, at: SimTime) -> bool {
        self.steps.iter().any(|step| (step.process, step.at) == (process, at))
    }

    /// Adds processes to those that take part.
    pub fn include(&mut self, processes: Vec<ProcessId>) {
        self.processes.extend(processes);
        kernel::order::by_key(&mut self.processes, |process| *process);
        self.processes.dedup();
    }
}

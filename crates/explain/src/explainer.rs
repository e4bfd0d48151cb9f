//! The run that is being explained, and the part that each candidate plays in it.

use actors::types::SimTypes;
use document::model::{Scenario, Shape};
use judge::assessment::{Assessment, Assessor, Finding, Findings};
use judge::facts::{Clocks, Facts};
use judge::logs::{LazyLogs, ServerLogs};
use judge::trial::Judged;
use judge::verdict::Activity;
use judge::world::topology::Topology;
use kernel::{ProcessId, Trace};

use super::candidates::Candidate;
use super::outcome::{self, Outcome, Subject};
use super::reduce;
use super::roles::{self, FaultTest};
use super::trials::Trials;

/// The part that each candidate plays.
#[derive(Default)]
pub struct Attribution {
    pub causes: Vec<Candidate>,
    pub others: Vec<Candidate>,
    /// Those of the others that the steps need, such as a fault without which the run is worse.
    pub(crate) influences: Vec<Candidate>,
    /// Those of the influences that have brought the finding about, although the run is no better without them.
    pub(crate) contributors: Vec<Candidate>,
    /// Those of the causes and influences through which the subject lost its lock.
    pub(crate) behind_loss: Vec<Candidate>,
    /// The faults among the causes without which the run does not have its finding at all.
    pub(crate) needed: Vec<Candidate>,
    /// Results of the runs without a fault.
    pub faults: Vec<FaultTest>,
    /// True if the run ends better with a fence at the store that has accepted the stale write.
    pub(crate) lacks_fence: bool,
    pub is_tested: bool,
    /// Result of the run after it has settled, if a test has needed it.
    pub settled: Option<Judged>,
}

impl Attribution {
    /// Returns the causes and the contributors.
    pub(crate) fn named(&self) -> Vec<Candidate> {
        [&self.causes[..], &self.contributors].concat()
    }

    fn of(candidates: &[Candidate]) -> Self {
        let (causes, others): (Vec<_>, Vec<_>) =
            candidates.iter().cloned().partition(|candidate| candidate.is_cause);
        Self { behind_loss: causes.clone(), causes, others, ..Self::default() }
    }
}

/// A run with its first finding and the first case of that.
#[derive(Clone, Copy)]
pub struct Explainer<'a> {
    pub assessor: &'a Assessor<'a>,
    pub activity: &'a Activity<'a>,
    pub facts: &'a Facts,
    /// Empty if the trace is not at hand. Then no step has a reading.
    pub(crate) clocks: &'a Clocks<'a>,
    pub(crate) trace: Option<&'a Trace<SimTypes>>,
    pub(crate) logs: Option<&'a LazyLogs>,
    pub topology: &'a Topology,
    pub scenario: &'a Scenario,
    pub assessment: Assessment,
    pub findings: &'a Findings,
    pub finding: Finding,
    pub(crate) outcome: Outcome,
    pub subject: Subject<'a>,
}

impl<'a> Explainer<'a> {
    pub fn new(
        assessor: &'a Assessor<'a>,
        trace: Option<&'a Trace<SimTypes>>,
        clocks: &'a Clocks<'a>,
        assessment: Assessment,
        findings: &'a Findings,
    ) -> Self {
        let (activity, scenario, first) = (&assessor.activity, assessor.scenario, findings.first());
        // No sentence reports a late write in a run that ends too early.
        let is_unreported = first == Finding::LateWrite && first.gives_way_to_open_end(assessment);
        let finding = if is_unreported { Finding::Nothing } else { first };
        let Activity { facts, topology, .. } = *activity;
        let (outcome, subject) = outcome::of(assessor, finding);
        Self {
            assessor,
            activity,
            facts,
            clocks,
            trace,
            logs: None,
            topology,
            scenario,
            assessment,
            findings,
            finding,
            outcome,
            subject,
        }
    }

    /// Lets the steps use the logs of the trace.
    pub fn with_logs(self, logs: &'a LazyLogs) -> Self {
        Self { logs: Some(logs), ..self }
    }

    pub(crate) fn logs(&self) -> Option<&'a ServerLogs> {
        Some(self.logs?.get(self.trace?, self.facts, self.topology, &self.scenario.lock))
    }

    /// Returns the causes that the trace alone suggests.
    pub fn estimate(&self) -> Attribution {
        Attribution::of(&self.candidates())
    }

    /// Runs the scenario without each candidate. If the budget does not suffice, returns an estimate.
    pub fn test(&self) -> Attribution {
        let mut candidates = self.candidates();
        let mut trials = Trials::new(self, &candidates);
        let is_tested = reduce::decide(&mut trials, &mut candidates).is_some();
        let mut attribution = Attribution::of(&candidates);
        if is_tested {
            roles::assign(&mut trials, &candidates, &mut attribution);
            attribution.lacks_fence = trials.is_better_with_fence();
        }
        Attribution { is_tested, settled: trials.settled, ..attribution }
    }

    pub(crate) fn name(&self, process: ProcessId) -> &'a str {
        self.topology.name(process)
    }

    pub(crate) fn has_lock(&self) -> bool {
        self.topology.shape != Shape::NoService
    }
}

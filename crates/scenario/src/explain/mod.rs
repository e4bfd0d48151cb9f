//! Explains a run by other runs. The results are typed values, which `words` turns into sentences.
//!
//! 1. The assessment ranks the findings, and `outcome` finds the first case of the first one.
//! 2. `candidates` lists the faults, wrong clocks and settings that may be its causes. The trace gives an estimate.
//! 3. Runs without them decide: `reduce` finds the causes, and `roles` gives each fault its role.
//! 4. `steps` collects the events from the causes and protections to the finding.
//! 5. `wait` cuts a time without work into its parts, and `account` holds all of this.
//!
//! `comparison` compares any two runs. It explains a fault as well as an edit.

pub(crate) mod account;
pub(crate) mod candidates;
pub(crate) mod circumstance;
pub(crate) mod clock_use;
pub(crate) mod clocks;
pub(crate) mod comparison;
pub(crate) mod course;
pub(crate) mod deciding_clock;
mod framing;
pub(crate) mod leaders;
mod outage;
pub(crate) mod outcome;
pub(crate) mod outlook;
pub(crate) mod overlaps;
mod quotation;
pub(crate) mod readings;
mod reduce;
pub(crate) mod roles;
pub(crate) mod steps;
mod trials;
pub(crate) mod wait;

use actors::types::SimTypes;
use document::model::{Scenario, Shape};
use kernel::{ProcessId, Trace};

use self::candidates::Candidate;
use self::outcome::{Outcome, Subject};
use self::roles::FaultTest;
use self::trials::Trials;
use crate::judge::assessment::{Assessment, Assessor, Finding, Findings};
use crate::judge::facts::{Clocks, Facts};
use crate::judge::logs::{LazyLogs, ServerLogs};
use crate::judge::trial::Judged;
use crate::judge::verdict::Activity;
use crate::world::topology::Topology;

/// The part that each candidate plays.
#[derive(Default)]
pub(crate) struct Attribution {
    pub(crate) causes: Vec<Candidate>,
    pub(crate) others: Vec<Candidate>,
    /// Those of the others that the steps need, such as a fault without which the run is worse.
    pub(crate) influences: Vec<Candidate>,
    /// Those of the influences that have brought the finding about, although the run is no better without them.
    pub(crate) contributors: Vec<Candidate>,
    /// Those of the causes and influences through which the subject lost its lock.
    pub(crate) behind_loss: Vec<Candidate>,
    /// The faults among the causes without which the run does not have its finding at all.
    pub(crate) needed: Vec<Candidate>,
    /// Results of the runs without a fault.
    pub(crate) faults: Vec<FaultTest>,
    /// True if the run ends better with a fence at the store that has accepted the stale write.
    pub(crate) lacks_fence: bool,
    pub(crate) is_tested: bool,
    /// Result of the run after it has settled, if a test has needed it.
    pub(crate) settled: Option<Judged>,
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
pub(crate) struct Explainer<'a> {
    pub(crate) assessor: &'a Assessor<'a>,
    pub(crate) activity: &'a Activity<'a>,
    pub(crate) facts: &'a Facts,
    /// Empty if the trace is not at hand. Then no step has a reading.
    clocks: &'a Clocks<'a>,
    trace: Option<&'a Trace<SimTypes>>,
    logs: Option<&'a LazyLogs>,
    pub(crate) topology: &'a Topology,
    pub(crate) scenario: &'a Scenario,
    pub(crate) assessment: Assessment,
    pub(crate) findings: &'a Findings,
    pub(crate) finding: Finding,
    pub(crate) outcome: Outcome,
    pub(crate) subject: Subject<'a>,
}

impl<'a> Explainer<'a> {
    pub(crate) fn new(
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
    pub(crate) fn with_logs(self, logs: &'a LazyLogs) -> Self {
        Self { logs: Some(logs), ..self }
    }

    fn logs(&self) -> Option<&'a ServerLogs> {
        Some(self.logs?.get(self.trace?, self.facts, self.topology, &self.scenario.lock))
    }

    /// Returns the causes that the trace alone suggests.
    pub(crate) fn estimate(&self) -> Attribution {
        Attribution::of(&self.candidates())
    }

    /// Runs the scenario without each candidate. If the budget does not suffice, returns an estimate.
    pub(crate) fn test(&self) -> Attribution {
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

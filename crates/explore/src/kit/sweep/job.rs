//! Lengthens a scenario until its run without faults has come to every step of the programs.

use document::limits::HORIZON_MAX;
use document::model::{Scenario, Step, StepWait, Worker, visit};
use kernel::{SimTime, Span};
use scenario::{StepsReached, Trial};

/// Steps of a run that is too long to repeat for each case.
const STEPS_MAX: u64 = 1_000_000;
/// Time that a run gets for the last step that it has come to.
const LAST_STEP: Span = Span::from_secs(1);

/// The time in which the workers do their job.
pub(super) struct WholeJob {
    pub(super) duration: Span,
    /// True if a worker that still works then has steps at a store ahead.
    pub(super) is_cut_short: bool,
    /// Steps of the simulation.
    pub(super) steps: u64,
}

/// Returns the steps of a list in the order in which they are written, without the loops around them.
pub(super) fn actions(steps: Option<&[Step]>) -> Vec<&Step> {
    let mut all = Vec::new();
    visit(steps.unwrap_or_default(), &mut |step| {
        if step.nested().is_none() {
            all.push(step);
        }
    });
    all
}

fn uses_store(step: &Step) -> bool {
    step.read_at_once().or(step.written_store()).is_some()
}

/// Returns the steps of a worker's program that no worker with this program has come to.
fn ahead<'a>(worker: &'a Worker, scenario: &Scenario, reached: &[StepsReached]) -> Vec<&'a Step> {
    let alike = scenario.worker.iter().zip(reached).filter(|(other, _)| other.program == worker.program);
    let furthest = alike.map(|(_, reached)| reached.program).max().unwrap_or(0);
    actions(worker.program.as_deref()).into_iter().skip(furthest).collect()
}

/// A program whose last step is in a loop only repeats itself from then on. Steps that use no store, such as the release
/// after a leader's loop, are awaited only for as long as any run is continued.
pub(super) fn whole_job(scenario: &Scenario) -> WholeJob {
    let (stated, mut trial) = (scenario.duration.0, Trial::with_budget(scenario, STEPS_MAX));
    let (mut now, mut duration, mut steps_ahead) = (stated, stated, None);
    loop {
        trial.lengthen(now);
        trial.run_until(SimTime::NEVER);
        let reached = trial.steps_reached();
        let all: Vec<&Step> =
            scenario.worker.iter().flat_map(|worker| ahead(worker, scenario, &reached)).collect();
        if steps_ahead.is_some_and(|before| all.len() < before) {
            duration = (now + LAST_STEP).rounded_up_to(Span::from_secs(1));
        }
        steps_ahead = Some(all.len());
        let limit = if all.iter().any(|step| uses_store(step)) {
            HORIZON_MAX.scaled(1, 4)
        } else {
            stated.times(Trial::LONGER)
        };
        if all.is_empty() || now >= limit || trial.steps() >= STEPS_MAX {
            let is_cut_short = scenario.worker.iter().zip(&reached).any(|(worker, own)| {
                let current =
                    own.current.and_then(|step| actions(worker.program.as_deref()).get(step).copied());
                let works = current.is_some_and(|step| {
                    !matches!(step.effects().waits, Some(StepWait::Grant | StepWait::FreeRow(_)))
                });
                works && ahead(worker, scenario, &reached).into_iter().any(uses_store)
            });
            return WholeJob { duration: duration.min(HORIZON_MAX), is_cut_short, steps: trial.steps() };
        }
        now = (now + now.scaled(1, 8).max(Span::from_millis(1))).min(limit);
    }
}

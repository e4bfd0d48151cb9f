//! Runs the [probes](crate::kit::probe) of the verdict for the risk from a pause, and the catalogue's further sizes for the
//! risk from a clock jump, so that a sheet misses no such fault that another answer finds.

use std::sync::Arc;

use document::skip_invalid;
use kernel::SimTime;

use super::Figure;
use super::experiment::{Experiment, Own, Probe};
use super::steady::millis;
use crate::kit::added_fault::{HolderFault, without_repeats};
use crate::kit::catalogue::Entry;
use crate::kit::new_fault::Form;
use crate::kit::probe::{self, Depth};
use crate::kit::runner::{Runner, Task, Work};
use crate::kit::search::Search;
use crate::kit::survey::{Hit, Survey};
use crate::kit::trial::{changed, with_step};

/// Most work of one probe, and the steps of a figure after which no further probe begins.
const PROBE: Work = Work::steps(1_000_000);
const COST_MAX: u64 = 6_000_000;
/// Number of starts of each jump.
const JUMP_STARTS: u64 = 4;
/// [`Probe::target`] with which the clock of the probe's worker jumps forward. The next one sets it back.
const OWN_CLOCK_FORWARD: u64 = 2;

impl Experiment {
    /// Returns a probe for a pause of a worker in the scenario as it is written; `None` after the last one. `known` is the
    /// shortest pause that has done damage so far.
    pub(super) fn pause_probe(&mut self, nth: u64, known: Option<u64>) -> Option<probe::Probe> {
        // A shorter pause ends before the lock is free.
        let least = millis(self.configuration.client().free_after).saturating_sub(self.steady.period);
        let is_near_least = known.is_some_and(|size| size <= least + least / 20);
        if self.figure != Figure::RiskPause || is_near_least || self.cost > COST_MAX {
            return None;
        }
        self.survey()?
            .probes(&[HolderFault::Pause, HolderFault::PauseBeforeSend])
            .into_iter()
            .nth(nth as usize)
    }

    /// Returns the survey of the scenario as it is written, without repeated writes.
    fn survey(&mut self) -> Option<Survey> {
        let written = &self.variants.as_ref()?.all.first()?.document;
        let patient = changed(written, &without_repeats(&written.scenario().ok()?))?;
        let (survey, work) = Survey::of(&patient, None)?;
        self.count(work);
        Some(survey)
    }

    /// Returns a jump of a worker's clock that does damage, and whose size is not that of a takeover. `known` is the
    /// smallest jump that has done damage so far.
    pub(super) fn damaging_jump(&mut self, known: Option<u64>) -> Option<Probe> {
        let survey = self.survey()?;
        let body = move |runner: &mut Runner, found: &mut Option<Hit>| {
            let is_chosen = |entry: &Entry| {
                let is_smaller = known.is_none_or(|known| entry.fault.size().map(millis) < Some(known));
                matches!(entry.fault.form, Form::Jump(_))
                    && entry.role.is_worker()
                    && !entry.is_long
                    && is_smaller
            };
            *found = survey.damage(runner, &is_chosen, JUMP_STARTS)?.flaw;
            Ok(())
        };
        let Hit { fault, at, judged, .. } = self.finish(Task::new(PROBE, None, Arc::new(body)))?;
        let worker = self.configuration.scenario.worker.iter().position(|one| one.name == fault.on[0])?;
        let own = Own { variant: 0, worker, at: at.as_micros(), until: judged.end.as_micros() };
        let target = OWN_CLOCK_FORWARD + u64::from(matches!(fault.form, Form::Jump(..0)));
        Some(Probe { size: millis(fault.size()?), target, own: Some(own), ..Probe::FIRST })
    }

    /// Returns a pause of at most `size` with which a probe does damage.
    pub(super) fn damaging_pause(&mut self, probe: probe::Probe, size: u64) -> Option<Probe> {
        let worker = self.configuration.scenario.worker.iter().position(|one| one.name == probe.worker())?;
        let body = move |runner: &mut Runner, found: &mut Option<Probe>| {
            let probed = probe.run(runner, size, Depth::QUICK)?;
            let Some((start, size)) = probed.and_then(|probed| probed.failing) else { return Ok(()) };
            // The damage can come long after the pause.
            runner.lift_limit();
            let scenario = || {
                let moved = skip_invalid(probe.fault.with_start(start))?;
                skip_invalid(with_step(&moved, &probe.fault.span(), size))?.scenario().ok()
            };
            let Some(run) = runner.settle(&scenario)? else { return Ok(()) };
            let (at, until) = (start.as_micros(), run.end.since(SimTime::ZERO).as_micros());
            let target = u64::from(probe.kind() == HolderFault::PauseBeforeSend);
            *found = Some(Probe {
                size,
                target,
                own: Some(Own { variant: 0, worker, at, until }),
                ..Probe::FIRST
            });
            Ok(())
        };
        self.finish(Task::new(PROBE, None, Arc::new(body)))
    }

    fn finish<S: Clone + Send>(&mut self, mut task: Task<S>) -> S {
        while !task.advance(u64::MAX) {}
        self.count(task.runner.spent);
        task.found
    }

    fn count(&mut self, work: Work) {
        self.runs += work.runs;
        self.cost += work.steps;
    }
}

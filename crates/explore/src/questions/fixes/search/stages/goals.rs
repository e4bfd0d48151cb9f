//! The stages that choose the runs to repair.

use std::sync::Arc;

use scenario::{Simulation, why};

use super::Stages;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::questions::fixes::cost::cost;
use crate::questions::fixes::exposure::Exposure;
use crate::questions::fixes::goal::{Subject, calm_run, endless_wait, exposed, failures, goal};
use crate::questions::fixes::{Failure, Remark};
use crate::questions::system::{self, FixColumn};

/// Number of runs that the search for a harmful fault takes whatever its budget.
const EXPOSURE_RUNS_MIN: u64 = 10;

/// Returns the subject with its first runs, and the likely mistake in its document.
async fn with_first_runs(lab: Lab, mut subject: Subject) -> (Subject, Option<String>) {
    let scenario = || Some(subject.scenario.clone());
    subject.at_duration = lab.judge(scenario()).await.map(|run| run.assessment);
    subject.written = lab.settle(scenario()).await;
    let (calm, served) = calm_run(&lab, scenario()).await.unzip();
    (subject.without_faults, subject.served) = (calm, served.unwrap_or(0));
    let mut flaw = None;
    if subject.at_duration.is_some_and(|own| own.is_unsafe) {
        flaw = lab.record(scenario(), Simulation::STEPS_MAX, why::flaw).await.flatten();
    }
    subject.cost = cost(&lab, scenario()).await.unwrap_or_default();
    (subject, flaw)
}

impl Stages {
    pub(super) async fn run_as_written(&mut self) {
        let subject = Subject::clone(&self.found.subject);
        let part = self.part(0, u64::MAX, |lab| with_first_runs(lab, subject));
        for (subject, flaw) in self.all(vec![part], 0.02).await {
            (self.found.subject, self.found.remark) = (Arc::new(subject), flaw.map(Remark::Flaw));
        }
    }

    /// Examines the ranges that have no outcomes yet.
    pub(super) async fn vary(&mut self) {
        let subject = Arc::clone(&self.found.subject);
        // Other runs would stop at the same limit of steps.
        let Some(written) = subject.written.filter(|run| run.steps < Simulation::STEPS_MAX) else { return };
        // Each range takes at least one run, whatever its budget. A known failure needs those steps for its remedies.
        let count = subject.ranges.len() as u64;
        let is_optional =
            Failure::of(written.assessment).is_some() && !subject.has_added_fault && !subject.is_chosen;
        if is_optional && count * self.run_steps() > self.left(100) / 2 {
            self.found.is_cut_short = true;
            return;
        }
        let (mut parts, most) = (Vec::new(), subject.runs_per_range(subject.has_added_fault));
        for (index, range) in subject.ranges.iter().enumerate().filter(|(_, range)| range.before.is_none()) {
            let search = range.search(&subject.document, range.failing(Failure::Damage, 1));
            let budget = (self.options.budget / 100 * 15).min(self.left(100)) / count;
            let strip = move |lab: Lab| async move { (index, lab.strip(search, most, |_| false).await) };
            parts.push(self.part(index, budget, strip));
        }
        for (index, strip) in self.all(parts, 0.05).await {
            Arc::make_mut(&mut self.found.subject).ranges[index].before = strip;
        }
    }

    /// Returns the steps for the first row before the runs to repair are chosen. A failure of the scenario's own needs most.
    fn left_for_exposure(&self) -> u64 {
        let has_failed = self.found.subject.written.is_some_and(|run| Failure::of(run.assessment).is_some());
        self.left(if has_failed { 25 } else { 50 })
    }

    /// Returns true if all runs so far have settled without damage, and the budget allows further ones.
    pub(super) fn can_look_for_exposure(&mut self) -> bool {
        let subject = &self.found.subject;
        let Some(written) = subject.written.filter(|run| run.assessment.unsettled.is_none()) else {
            return false;
        };
        let is_wanted = match failures(subject, &written)[..] {
            // The scenario can stand for a worse incident.
            [] => !subject.is_open_ended() && subject.scenario.warning_of_import().is_none(),
            ref own => !own.contains(&Failure::Damage) && !subject.scenario.store.is_empty(),
        };
        let is_too_long = Failure::of(written.assessment).is_some()
            && EXPOSURE_RUNS_MIN * self.run_steps() > self.left_for_exposure();
        self.found.is_cut_short |= is_wanted && is_too_long;
        is_wanted && !is_too_long
    }

    /// Searches the first row for another fault that does damage. If nothing else goes wrong, its starts vary instead of the
    /// document's faults.
    pub(super) async fn look_for_exposure(&mut self) {
        let subject = &self.found.subject;
        let has_failed = subject.written.is_some_and(|run| !failures(subject, &run).is_empty());
        let columns: Vec<FixColumn> = if has_failed {
            system::common_columns(&subject.scenario)
        } else {
            system::columns(&subject.scenario)
        };
        let share = (self.left_for_exposure() / columns.len() as u64).max(1);
        let (cells, budget) = (self.add_row(None), if self.options.is_strict { share } else { u64::MAX });
        let parts = columns.iter().map(|column| self.cell(&cells, *column, budget)).collect();
        self.all(parts, 0.25).await;

        let (found, mut row) = (&mut self.found, cells.with_runs(&columns));
        let subject = Arc::make_mut(&mut found.subject);
        let damage = cells.system.as_ref().and_then(|system| Exposure::of_damage(subject, system, &row));
        let has_harmful_fault = damage.as_ref().is_some_and(|(_, exposure)| exposure.has_fault);
        subject.is_by_design =
            has_harmful_fault && !subject.scenario.store.is_empty() && subject.has_only_takeovers();
        let other = if self.options.repairs_every_cell { Exposure::of_other_failure(&row) } else { None };
        if has_failed && !subject.is_by_design {
            // The scenario's own failure has the remedies for the lock and the work already.
            let exposure = damage.or(other).map(|(_, exposure)| exposure);
            subject.exposure = exposure.filter(|exposure| exposure.failure == Failure::Damage);
            return;
        }
        (subject.exposed_in, subject.exposure) = damage.or(other).unzip();
        if subject.exposure.is_some() {
            row.clear();
        } else {
            found.is_cut_short |=
                row.len() < columns.len() || row.iter().any(|(_, cell)| cell.least_mark == Mark::Unknown);
        }
        found.remark = Some(Remark::harmless(subject, &row));
        if let Some(range) = subject.exposure.as_ref().and_then(|exposure| exposure.range.clone()) {
            (subject.ranges, subject.has_added_fault, subject.exposure) = (vec![range], true, None);
        } else if subject.is_by_design {
            // The waits at other starts of the crash are by design too.
            subject.ranges.clear();
        }
        self.vary().await;
    }

    pub(super) async fn choose_goals(&mut self) {
        let (subject, budget) = (&self.found.subject, self.left(100) / 20);
        let failures = subject.written.map(|run| failures(subject, &run)).unwrap_or_default();
        let is_stuck_for_a_while = failures == [Failure::Stuck]
            && subject.written.is_some_and(|run| Failure::Stuck.is_in(run.assessment) && !run.ends_idle);
        let mut parts = Vec::new();
        for failure in failures {
            let subject = Arc::clone(subject);
            parts.push(self.part(0, budget, move |lab| async move { goal(&lab, &subject, failure).await }));
        }
        if is_stuck_for_a_while {
            let subject = Arc::clone(subject);
            parts.push(self.part(0, budget, |lab| async move { endless_wait(&lab, &subject).await }));
        }
        if let Some(exposure) = subject.exposure.clone() {
            let subject = Arc::clone(subject);
            parts.push(self.part(0, budget, |lab| async move { exposed(&lab, &subject, &exposure).await }));
        }
        self.found.goals = self.all(parts, 0.05).await.into_iter().flatten().map(Arc::new).collect();
    }
}

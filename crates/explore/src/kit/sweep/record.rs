//! The runs and findings of a sweep. Every answer about one fault is a view of it.

use document::model::{FaultKind, Scenario, Store};
use kernel::Span;
use scenario::{Data, Judged, Simulation, StepsReached, Unsettled};

use super::Survey;
use super::job::actions;
use crate::kit::catalogue::{Entry, Role};
use crate::kit::covered::{Covered, Unreached, widened};
use crate::kit::mark::Mark;
use crate::kit::new_fault::NewFault;
use crate::kit::outcome::Failure;
use crate::kit::violation::{Harm, Sought, Violation};

/// A fault with its start, and its settled run.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Hit {
    pub(crate) fault: NewFault,
    pub(crate) role: Role,
    pub(crate) at: Span,
    pub(crate) judged: Judged,
    /// As the query counts it.
    pub(crate) violation: Option<Violation>,
    pub(crate) harm: Harm,
    /// True if some of its damage comes from a holder that has sent its own write again.
    pub(crate) has_repeat: bool,
}

impl Hit {
    /// Returns true if the run is a sought one. A repeated write is that only for [`Sought::OwnRetry`].
    pub(crate) fn is(&self, sought: Sought) -> bool {
        match sought {
            Sought::AnyViolation | Sought::Damage | Sought::Duplicates | Sought::Failure(Failure::Damage) => {
                self.violation == Some(Violation::Unsafe)
            }
            Sought::WorstHarm => matches!(self.harm, Harm::Unjudged | Harm::Effects),
            Sought::OwnRetry => self.only_repeats_write(),
            Sought::Failure(failure) => self.harm >= Harm::Unjudged || failure.occurs_in(&self.judged),
            Sought::LongestIdle => false,
        }
    }

    /// Returns true if all damage comes from a holder that has sent its own write again.
    pub(crate) fn only_repeats_write(&self) -> bool {
        self.judged.assessment.is_unsafe && self.harm < Harm::Unjudged
    }

    /// Returns true if no data is damaged, but two workers work at once and a store would not stop either.
    pub(crate) fn is_at_risk(&self, scenario: &Scenario) -> bool {
        let Judged { verdict, assessment, .. } = &self.judged;
        let overlaps = verdict.concurrent_work > Span::ZERO || verdict.stale_accepted > 0;
        assessment.data == Data::Intact && overlaps && scenario.store.iter().any(Store::checks_nothing)
    }

    /// Returns true if a longer run could still do damage. One that awaits a write or a delivery that has not come in the
    /// whole second half of its continuation awaits it in vain, for example from a worker that never asks its store again.
    fn is_open(&self) -> bool {
        let Judged { assessment, last_write, end, .. } = self.judged;
        let is_quiet = last_write.is_none_or(|last| last.display_micros() < end.display_micros() / 2);
        match assessment.unsettled {
            _ if assessment.is_unsafe => false,
            Some(Unsettled::StaleHolder | Unsettled::DeliveryWaits | Unsettled::BetweenChecks) => {
                !is_quiet || self.judged.steps >= Simulation::STEPS_MAX
            }
            why => why.is_some(),
        }
    }

    /// Returns what the run means for the data. The greater value is the worse one.
    pub(crate) fn badness(&self, scenario: &Scenario) -> (Harm, bool) {
        (self.harm, self.is_at_risk(scenario))
    }

    /// Returns what the run means for the work. The greater value is the worse one.
    pub(crate) fn unavailability(&self) -> impl Ord + use<> {
        (self.judged.assessment.availability, self.judged.ends_idle, self.judged.longest_idle)
    }

    /// Returns the mark for the work. A wait that ends counts only if `has_goal`.
    pub(crate) fn work(&self, has_goal: bool) -> Mark {
        Mark::of_work(self.judged.assessment.availability, self.judged.ends_idle, has_goal)
    }

    /// Of equally bad runs, one that leaves the result open shows most, and then one in which a store rejects a stale write.
    pub(crate) fn rank(&self, scenario: &Scenario) -> impl Ord + use<> {
        let is_settled = self.judged.assessment.unsettled.is_none();
        (self.badness(scenario), self.is_open(), is_settled, self.judged.verdict.stale_rejected > 0)
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Record {
    /// The run with the failure that is sought; of several, the one with the shortest fault.
    pub(crate) found: Option<Hit>,
    /// The first of the worst runs, without those whose only damage is a repeated write.
    pub(crate) worst: Option<Hit>,
    /// The first of those.
    pub(crate) repeat: Option<Hit>,
    /// The first run in which nobody works for the longest time.
    pub(crate) idlest: Option<Hit>,
    /// The same among the runs with the worst availability.
    pub(crate) least_available: Option<Hit>,
    /// The first of the worst runs without damage in which the work stops for good, although the fault has at most its usual size.
    /// A longer one can outlast the programs.
    pub(crate) stopped: Option<Hit>,
    /// Number of rounds that all faults have had, with all their ends.
    pub(crate) rounds: usize,
    /// Number of runs that have neither settled nor done damage.
    pub(crate) unsettled: u64,
    /// In the order of the query.
    pub(super) faults: Vec<Tried>,
    /// For each worker, the furthest that any run has come.
    reached: Vec<StepsReached>,
    has_whole_job: bool,
}

/// The runs of one fault.
#[derive(Clone, Debug)]
pub(super) struct Tried {
    pub(super) entry: Entry,
    pub(super) runs: u64,
    /// The least and the greatest.
    sizes: Option<(Span, Span)>,
}

impl Record {
    pub(super) fn new(survey: &Survey, faults: impl Iterator<Item = Entry>) -> Self {
        let faults = faults.map(|entry| Tried { entry, runs: 0, sizes: None }).collect();
        let reached = vec![StepsReached::default(); survey.scenario.worker.len()];
        Self { faults, reached, has_whole_job: survey.has_whole_job, ..Self::default() }
    }

    pub(super) fn add(&mut self, fault: usize, hit: &Hit, reached: &[StepsReached], survey: &Survey) {
        let scenario = &survey.scenario;
        let tried = &mut self.faults[fault];
        tried.runs += 1;
        tried.sizes = widened(tried.sizes, hit.fault.size().map(|size| (size, size)));
        for (furthest, now) in self.reached.iter_mut().zip(reached) {
            furthest.program = furthest.program.max(now.program);
            furthest.shutdown = furthest.shutdown.max(now.shutdown);
        }
        self.unsettled += u64::from(hit.is_open());
        let idle = |hit: &Hit| (hit.judged.ends_idle, hit.judged.longest_idle);
        if self.idlest.as_ref().is_none_or(|known| idle(hit) > idle(known)) {
            self.idlest = Some(hit.clone());
        }
        if self.least_available.as_ref().is_none_or(|known| hit.unavailability() > known.unavailability()) {
            self.least_available = Some(hit.clone());
        }
        if !hit.judged.assessment.is_unsafe
            && hit.fault.size() <= Some(survey.lengths.long)
            && hit.work(false) > self.stopped.as_ref().map_or(Mark::NoneFound, |known| known.work(false))
        {
            self.stopped = Some(hit.clone());
        }
        if hit.only_repeats_write() {
            self.repeat.get_or_insert_with(|| hit.clone());
        } else if self.worst.as_ref().is_none_or(|known| hit.rank(scenario) > known.rank(scenario)) {
            self.worst = Some(hit.clone());
        }
    }

    pub(crate) fn runs(&self) -> u64 {
        self.faults.iter().map(|tried| tried.runs).sum()
    }

    pub(crate) fn is_about(&self, role: Role) -> bool {
        self.faults.iter().all(|tried| tried.entry.role == role)
    }

    /// Returns the numbers of faults with and without a run.
    pub(crate) fn tried_and_untried(&self) -> (usize, usize) {
        let tried = self.faults.iter().filter(|tried| tried.runs > 0).count();
        (tried, self.faults.len() - tried)
    }

    /// Returns true if every fault has had round 0 over the whole job, with all its ends.
    pub(crate) const fn is_complete(&self) -> bool {
        self.rounds > 0 && self.has_whole_job
    }

    /// Returns true if the sweep is complete, and each run has settled without the failure. Nothing else means "none".
    pub(crate) const fn has_found_none(&self) -> bool {
        self.is_complete() && self.found.is_none() && self.unsettled == 0
    }

    /// Returns what several sweeps of one survey have covered together.
    pub(crate) fn covered_by(records: &[&Self], scenario: &Scenario) -> Covered {
        let mut covered = Covered {
            is_complete: records.iter().all(|record| record.is_complete()),
            unsettled: records.iter().map(|record| record.unsettled).sum(),
            lacks_end_of_job: records.iter().any(|record| record.runs() > 0 && !record.has_whole_job),
            ..Covered::default()
        };
        let faults = || records.iter().flat_map(|record| &record.faults).filter(|tried| tried.runs > 0);
        let mut in_order: Vec<&Tried> = faults().collect();
        kernel::order::by_key(&mut in_order, |tried| (tried.entry.role as usize, tried.entry.target));
        for Tried { entry, runs, sizes } in in_order {
            covered.add_targets(&entry.fault.on);
            covered.lengths = widened(covered.lengths, *sizes);
            covered.runs += runs;
        }
        // A sweep that has found its failure has stopped early.
        if records.iter().all(|record| record.found.is_none()) {
            let shuts_down = faults().any(|tried| tried.entry.fault.form.kind() == FaultKind::Terminate);
            covered.unreached = unreached(records, scenario, shuts_down);
        }
        covered
    }
}

/// Returns the steps that no run has come to. The first worker with a list of steps stands for all that have it.
fn unreached(records: &[&Record], scenario: &Scenario, with_shutdown: bool) -> Vec<Unreached> {
    let mut all = Vec::new();
    for is_shutdown in [false].into_iter().chain(with_shutdown.then_some(true)) {
        let workers = &scenario.worker;
        let list = |nth: usize| if is_shutdown { &workers[nth].shutdown } else { &workers[nth].program };
        let count = |reached: &StepsReached| if is_shutdown { reached.shutdown } else { reached.program };
        for nth in (0..workers.len()).filter(|nth| (0..*nth).all(|earlier| list(earlier) != list(*nth))) {
            let all_reached = records.iter().flat_map(|record| record.reached.iter().enumerate());
            let furthest = all_reached
                .filter(|(other, _)| list(*other) == list(nth))
                .map(|(_, reached)| count(reached))
                .max();
            let steps = actions(list(nth).as_deref()).into_iter().enumerate().skip(furthest.unwrap_or(0));
            all.extend(
                steps.map(|(index, step)| Unreached::new(&workers[nth].name, is_shutdown, index, step)),
            );
        }
    }
    all
}

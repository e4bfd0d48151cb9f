//! Chooses the runs to repair, and compares them with and without a remedy.

use document::model::{Client, Fault, Scenario, visit};
use document::remedies::RemedyKind;
use document::{Document, Problems, ValueChange};
use kernel::Span;
use scenario::{Assessment, Data, Judged};

use super::cost::without_faults;
use super::exposure::Exposure;
use super::variations::{Range, shares, with_length};
use super::{Cost, FailedRun, Failure, FixColumn, Origin, Shares};
use crate::kit::bisect::Bisection;
use crate::kit::catalogue::Lengths;
use crate::kit::lab::Lab;
use crate::kit::outcome::stores_with_work;
use crate::kit::protection::protections;
use crate::kit::search::Work;
use crate::kit::trial::{changed, scenario_with};
use crate::kit::vary::Vary;

/// The scenario without a fix.
#[derive(Clone, Debug)]
pub(super) struct Subject {
    pub(super) document: Document,
    pub(super) scenario: Scenario,
    pub(super) ranges: Vec<Range>,
    /// True if the user has chosen the values to vary.
    pub(super) is_chosen: bool,
    /// True if the ranges are those of a fault from the catalogue, which could be any longer.
    pub(super) has_added_fault: bool,
    /// A run with a failure that the ranges do not have.
    pub(super) exposure: Option<Exposure>,
    /// The cell of the first row from which the first run to repair is taken.
    pub(super) exposed_in: Option<FixColumn>,
    /// True if the scenario's own faults only cause a takeover that works, and another fault does damage.
    pub(super) is_by_design: bool,
    /// The checks that the stores could get, the most usual one first.
    pub(super) protections: Vec<Vec<RemedyKind>>,
    pub(super) at_duration: Option<Assessment>,
    pub(super) written: Option<Judged>,
    pub(super) without_faults: Option<Judged>,
    /// Number of stores that get work in that run.
    pub(super) served: usize,
    pub(super) cost: Cost,
}

impl Subject {
    /// Returns the subject before any run. Without `vary`, the starts of its faults vary.
    pub(super) fn new(document: &Document, vary: Option<&Vary>) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let ranges = vary
            .map_or_else(|| Range::of_faults(&scenario), |vary| Range::of_choice(document, &scenario, vary));
        Ok(Self {
            document: document.clone(),
            scenario,
            ranges,
            is_chosen: vary.is_some(),
            has_added_fault: false,
            exposure: None,
            exposed_in: None,
            is_by_design: false,
            protections: protections(document),
            at_duration: None,
            written: None,
            without_faults: None,
            served: 0,
            cost: Cost::default(),
        })
    }

    /// Returns true if a program releases a lock.
    pub(super) fn releases(&self) -> bool {
        let mut releases = false;
        for steps in
            self.scenario.worker.iter().flat_map(|worker| [&worker.program, &worker.shutdown]).flatten()
        {
            visit(steps, &mut |step| releases |= step.released_lock().is_some());
        }
        releases
    }

    /// Returns true if another worker takes over from a crashed holder as written, and no other start of the crash costs more
    /// than the lease. A stated `takeover_goal` says that this is too much.
    pub(super) fn has_only_takeovers(&self) -> bool {
        let Some(written) = &self.written else { return false };
        let has_crash = self
            .scenario
            .fault
            .iter()
            .any(|fault| fault.enabled() && matches!(fault, Fault::Crash(_) | Fault::PowerOff(_)));
        let is_taken_over = has_crash && written.longest_idle > Span::ZERO && !written.ends_idle;
        let strips = self.ranges.iter().filter_map(|range| range.before.as_ref());
        let slowest = strips.flat_map(|strip| strip.intervals()).map(|runs| runs.most.longest_takeover).max();
        let is_within_lease =
            slowest <= Some(Lengths::outlasting(Lengths::of(&self.scenario).takeover, Span::ZERO));
        is_taken_over
            && is_within_lease
            && Failure::of(written.assessment).is_none()
            && matches!(failures(self, written)[..], [] | [Failure::Stuck])
            && self.scenario.takeover_goal.is_none()
            && !self.is_chosen
    }

    /// Returns the outcomes of the varied values without a fix.
    pub(super) fn shares(&self) -> Option<Shares> {
        shares(&self.ranges.iter().map(|range| range.before.clone()).collect::<Vec<_>>())
    }

    /// Returns the maximum number of runs for one range.
    pub(super) const fn runs_per_range(&self, has_fix: bool) -> Work {
        Work::runs(match (self.is_chosen, has_fix) {
            (true, _) => 1_000,
            (false, false) => 400,
            (false, true) => 100,
        })
    }

    /// Returns true if the log gives only a lower bound for the length of a fault, or a cause that no duration repairs.
    pub(super) fn is_open_ended(&self) -> bool {
        let Self { scenario, .. } = self;
        let is_open = |fault: &Fault| {
            fault.enabled()
                && scenario.assumed_length(fault.id()).is_some_and(|length| length.is_lower_bound())
        };
        scenario.fault.iter().any(is_open) || scenario.advice_of_log().is_some()
    }
}

/// A run to repair.
#[derive(Clone, Debug)]
pub(super) struct Goal {
    pub(super) run: FailedRun,
    /// Document of that run.
    pub(super) document: Document,
    /// Fault whose length decides about the failure.
    pub(super) fault: Option<Fault>,
    /// Changes to other starts with the same failure. They expose a remedy that helps by chance.
    pub(super) other_starts: Vec<Vec<ValueChange>>,
    /// True if the real fault can have been any longer.
    pub(super) is_open_ended: bool,
    /// True if a job takes longer than a lease that nobody renews. The job then decides how long the lease must be.
    pub(super) outlasts_lease: bool,
    /// True if only a check at the store is wanted, beside the remedies for the user's own run.
    pub(super) needs_protection: bool,
}

/// Returns the failures to repair, the most urgent one first. A lost lock next to damage is left out,
/// because a paused holder should lose its lock, and so is a failure that only a longer run has.
pub(super) fn failures(subject: &Subject, written: &Judged) -> Vec<Failure> {
    let varies =
        |failure: &Failure| subject.ranges.iter().any(|range| !range.failing(*failure, 1).is_empty());
    let varied = Failure::ALL.into_iter().find(varies);
    match (Failure::of(written.assessment), varied) {
        (Some(Failure::Damage), _) => {
            let is_shown = |failure: &Failure| {
                failure.is_in(written.assessment) && subject.at_duration.is_some_and(|own| failure.is_in(own))
            };
            std::iter::once(Failure::Damage)
                .chain(Failure::ALL[1..3].iter().copied().filter(is_shown))
                .collect()
        }
        // The runs that a schedule misses behind a stuck lock have the remedies of that.
        (Some(Failure::NoProgress), _) if written.is_stuck_with_missed_periods => {
            std::iter::once(Failure::Stuck).chain(varied.filter(|worse| *worse == Failure::Damage)).collect()
        }
        (Some(own), Some(Failure::Damage)) if subject.is_chosen => vec![Failure::Damage, own],
        (Some(own), Some(worse)) if worse < own => vec![own, worse],
        (own, varied) => own.or(varied).into_iter().collect(),
    }
}

/// Finds a run with a failure: the scenario as written if it has it.
pub(super) async fn goal(lab: &Lab, subject: &Subject, failure: Failure) -> Option<Goal> {
    let is_behind_schedule = |run: Judged| failure == Failure::Stuck && run.is_stuck_with_missed_periods;
    if subject.written.is_some_and(|written| failure.is_in(written.assessment) || is_behind_schedule(written))
    {
        return goal_of(lab, subject, failure, None).await;
    }
    let varied = subject.ranges.iter().find_map(|range| Some((range, *range.failing(failure, 1).first()?)));
    goal_of(lab, subject, failure, varied).await
}

/// Finds another start of a fault after which the lock is never free again, if it is only stuck for a while as written.
pub(super) async fn endless_wait(lab: &Lab, subject: &Subject) -> Option<Goal> {
    let varied = subject.ranges.first().and_then(|range| Some((range, range.slowest()?)));
    let (range, step) = varied?;
    let run = lab.settle(scenario_with(&subject.document, &range.changes(step))).await;
    if !run.is_some_and(|run| run.ends_idle && Failure::of(run.assessment) == Some(Failure::Stuck)) {
        return None;
    }
    goal_of(lab, subject, Failure::Stuck, varied).await
}

/// Returns the goal for a run with other faults than the document's.
pub(super) async fn exposed(lab: &Lab, subject: &Subject, exposure: &Exposure) -> Option<Goal> {
    let Exposure { failure, origin, deviation, changes, has_fault, .. } = exposure.clone();
    let document = changed(&subject.document, &changes)?;
    let judged = lab.settle(document.scenario().ok()).await?;
    let run = FailedRun::example(failure, deviation, changes, judged, origin);
    let needs_protection = has_fault && failure == Failure::Damage;
    Some(Goal {
        run,
        document,
        fault: None,
        other_starts: Vec::new(),
        is_open_ended: needs_protection,
        outlasts_lease: outlasts_lease(&subject.scenario),
        needs_protection,
    })
}

/// Returns the goal for one value of a range, or else for the scenario as written.
async fn goal_of(
    lab: &Lab,
    subject: &Subject,
    failure: Failure,
    varied: Option<(&Range, Span)>,
) -> Option<Goal> {
    let written = if varied.is_none() { subject.written } else { None };
    let (deviation, changes) =
        varied.map(|(range, step)| (range.deviation(step), range.changes(step))).unwrap_or_default();
    let document = changed(&subject.document, &changes)?;
    let judged = if written.is_some() { written } else { lab.settle(document.scenario().ok()).await };
    let (Some(judged), Ok(scenario)) = (judged, document.scenario()) else { return None };
    let is_open_ended = subject.is_open_ended() || subject.has_added_fault;
    let mut run = FailedRun::example(failure, deviation, changes, judged, Origin::Remains);
    let mut decisive = None;
    for fault in scenario.fault.iter().filter(|fault| fault.enabled()) {
        if let Some(tolerated) = tolerated(lab, &document, fault, failure).await {
            (run.tolerated, decisive) =
                ((!is_open_ended).then(|| (fault.clone(), tolerated)), Some(fault.clone()));
            break;
        }
    }
    let is_alike = |range: &&Range| match (varied, &decisive, &range.fault) {
        (_, _, None) => false,
        (Some((own, _)), ..) => (&own.vary, own.length) == (&range.vary, range.length),
        (None, decisive, Some(fault)) => {
            range.length.is_none() && decisive.as_ref().is_none_or(|own| own.id() == fault.id())
        }
    };
    let starts =
        |range: &Range| range.failing(failure, 5).into_iter().map(|step| range.changes(step)).collect();
    let other_starts = subject.ranges.iter().find(is_alike).map_or_else(Vec::new, starts);
    Some(Goal {
        run,
        document,
        fault: decisive,
        other_starts,
        is_open_ended,
        outlasts_lease: outlasts_lease(&scenario),
        needs_protection: false,
    })
}

fn outlasts_lease(scenario: &Scenario) -> bool {
    let mut clients = scenario.worker.iter().map(|worker| Client::of(scenario, worker));
    clients.any(|client| !client.renews && client.work_under_lock() > client.ttl)
}

/// Returns the settled run of a scenario without its faults, and the number of stores that get work in it.
pub(super) async fn calm_run(lab: &Lab, scenario: Option<Scenario>) -> Option<(Judged, usize)> {
    lab.settle_and_read(scenario.map(without_faults), |_, facts| stores_with_work(facts).len()).await
}

/// Returns the longest round length of a fault with which a run does not have its failure.
async fn tolerated(lab: &Lab, document: &Document, fault: &Fault, failure: Failure) -> Option<Span> {
    let length = fault.span().unwrap_or_default().0;
    let unit = Span::from_millis(if length > Span::from_secs(5) { 1_000 } else { 100 });
    let mut bisection = Bisection::new((1, length.rounded_up_to(unit).div_floor(unit)), None);
    while let Some((units, open)) = bisection.next() {
        let run = lab.settled(scenario_with(document, &[with_length(fault, unit.times(units))])).await;
        bisection.note(run.map_or((true, open), |run| (failure.occurs_in(&run), (units, units))));
    }
    let first = bisection.first();
    (first > 1).then(|| unit.times(first - 1))
}

/// Returns the numbers that measure the damage of a run.
pub(crate) fn damage(run: &Judged) -> [u64; 5] {
    let verdict = run.verdict;
    match run.assessment.data {
        _ if !run.assessment.is_unsafe => [0; 5],
        Data::NotModelled => [verdict.concurrent_work.as_micros().max(1), 0, 0, 0, 0],
        _ => [
            verdict.duplicates,
            verdict.corrupting,
            verdict.unlocked_accepted,
            verdict.lost_acks,
            run.own_overwrites,
        ],
    }
}

fn adds_damage(before: &Judged, after: &Judged) -> bool {
    damage(after).iter().zip(damage(before)).any(|(after, before)| *after > before)
}

/// Returns true if a change adds no damage, and leaves no work undone that was done before. On a schedule, nobody repeats a
/// run whose stale write was stopped, so that can be the price of intact data.
pub(super) fn is_no_worse(before: &Judged, after: &Judged) -> bool {
    let stalls = |run: &Judged| Failure::NoProgress.is_in(run.assessment);
    let does_as_much =
        after.verdict.unfinished <= before.verdict.unfinished && (stalls(before) || !stalls(after));
    let is_price = before.assessment.is_unsafe && !after.assessment.is_unsafe && after.missed_periods > 0;
    !adds_damage(before, after)
        && (does_as_much || is_price)
        && (before.items_done == 0 || after.items_done > 0)
}

/// Returns true if a change lets the work finish as before in a run without faults.
pub(super) fn works_as_before(before: &Judged, after: &Judged) -> bool {
    let finishes = before.losses > 0 && after.programs_finished >= before.programs_finished.min(1);
    // A worker that starts again after a conflict counts as a loss, too.
    let resolves_conflict =
        before.assessment.is_unsafe && after.programs_finished >= before.programs_finished.max(1);
    is_no_worse(before, after)
        && after.missed_periods <= before.missed_periods
        && (after.losses == 0 || finishes || resolves_conflict)
        && (after.verdict.valid_rejected <= before.verdict.valid_rejected || before.assessment.is_unsafe)
}

/// Returns true if the work resumes clearly sooner.
pub(super) fn is_shorter(before: &Judged, after: &Judged) -> bool {
    !after.ends_idle && after.longest_idle.scaled(4, 3) + Span::from_secs(1) < before.longest_idle
}

/// Returns true if a run still has a failure, but clearly less of it.
pub(super) fn reduces(failure: Failure, before: &Judged, after: &Judged) -> bool {
    match failure {
        Failure::Damage => damage(after).iter().sum::<u64>() * 4 <= damage(before).iter().sum::<u64>() * 3,
        Failure::Stuck => {
            is_shorter(before, after)
                || (before.ends_idle && !after.ends_idle && after.longest_idle < before.longest_idle)
        }
        Failure::Lost => after.losses < before.losses,
        Failure::NoProgress => false,
    }
}

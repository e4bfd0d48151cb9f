//! The result of one system under one kind of fault, and the run that shows it.

use document::model::Scenario;
use document::product::Evidence;
use document::{Document, ValueChange};
use kernel::{SimTime, Span};
use scenario::{Data, Judged};

use super::claim::Claim;
use super::covered::Covered;
use super::deviation::Deviation;
use super::failed_run::{FailedRun, Origin};
use super::lab::Lab;
use super::mark::Mark;
use super::outcome::Failure;
use super::shown_run::lasting_until;
use super::sweep::Hit;
use super::wait_after_work::wait_after_work;

/// The longest length of the scenario's own fault with which no start fails.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Reach {
    pub(crate) length: Span,
    /// A round length below it, which also holds for such a fault of any worker.
    pub(crate) round: Span,
}

/// One remedy, or the scenario as it is, against one fault.
#[derive(Clone, PartialEq, Debug)]
pub struct FixCell {
    /// The mark for `failure` alone.
    pub result: Mark,
    /// True if the failure remains only in part.
    pub is_reduced: bool,
    /// The failure that the cell is about.
    pub failure: Failure,
    pub data: Data,
    /// True if the result is worse than that of the scenario as it is.
    pub is_new: bool,
    pub(crate) deviation: Deviation,
    /// Changes of the examined document that give the run, with those of the remedy. `None` if no run was made.
    pub changes: Option<Vec<ValueChange>>,
    /// The mark that its runs have shown, whatever the failure. The cell has it unless `result` is worse.
    pub(crate) least_mark: Mark,
    /// The result for the work, with its own run, if the work stops and the mark is about the data.
    pub work: Option<Box<Self>>,
    /// True if it has a mark other than "none found" only with the remedy.
    pub(crate) has_new_mark: bool,
    /// True if the job is not done even without a fault.
    pub(crate) is_never_done: bool,
    /// True if the work stops with another fault than the usual one of the column.
    pub(crate) is_unusual: bool,
    pub(crate) judged: Option<Judged>,
    /// The fault of the run with its start, if it replaces those of the document.
    pub(crate) added: Option<Hit>,
    /// The end of the holder's work, if the run is shown only up to there.
    pub(crate) end_of_work: Option<Span>,
    /// The entry for [`Fix::still_breaks`](crate::Fix::still_breaks).
    pub(crate) failed: Option<FailedRun>,
    pub(crate) claims: Vec<Claim>,
    pub(crate) reach: Option<Reach>,
    /// `None` for a cell that is a single run.
    pub(crate) covered: Option<Covered>,
    /// The reason for which the cell is unknown although its runs have found nothing.
    pub(crate) left_out: Option<String>,
}

impl FixCell {
    /// Returns the result in one word. Unlike `result`, it is not only about the cell's `failure`.
    pub fn mark(&self) -> Mark {
        self.result.max(self.least_mark)
    }

    /// Returns true if the search is complete, and no run has the cell's failure or puts the data at risk.
    pub fn holds(&self) -> bool {
        self.result == Mark::NoneFound
    }

    /// Returns true if the cell's run has its failure, and no remedy has reduced that.
    pub fn fails(&self) -> bool {
        self.result.failure().is_some() && !self.is_reduced
    }

    /// Returns true if no run has damage, but two workers have the lock and the store would not stop either.
    pub fn is_at_risk(&self) -> bool {
        self.result == Mark::GrantedTwice
    }

    /// Returns a key that is greater for a worse result, whatever the failure.
    pub fn severity(&self) -> impl Ord + use<> {
        [self.fails(), self.is_reduced, self.is_at_risk(), !self.holds()]
    }

    /// Returns true if a worker applies its own write twice in the cell's run, or replaces its newer one.
    pub(crate) fn is_own_retry(&self) -> bool {
        self.failed.as_ref().is_some_and(|run| run.origin == Origin::RepeatedWrite)
    }

    /// Returns the cell's run if the column's usual fault does no damage, but leaves the job undone.
    pub(crate) fn undone(&self) -> Option<FailedRun> {
        let (judged, failure) = (self.judged?, Failure::NoProgress);
        if self.mark() != Mark::NotDone
            || self.is_never_done
            || self.is_unusual
            || !failure.occurs_in(&judged)
        {
            return None;
        }
        Some(FailedRun::example(
            failure,
            self.deviation.clone(),
            self.changes.clone()?,
            judged,
            Origin::Remains,
        ))
    }

    /// Returns true if the lock service loses a grant in the cell's run.
    pub(crate) fn loses_grant(&self) -> bool {
        self.judged.is_some_and(|run| run.verdict.lost_acks > 0)
    }

    /// Returns the examined document with the [changes](FixCell::changes) of a cell, and without the parts that describe another
    /// run. Returns `None` if the changes were made for another document.
    pub fn run(document: &Document, changes: &[ValueChange]) -> Option<Document> {
        let mut run = document.clone();
        for key in ["about", "takeaway", "focus", "expect", "step", "variant", "recording"] {
            // The document need not have the key.
            let _ = run.remove(key);
        }
        run.edited(changes).ok()
    }
}

/// Until it is `finished`, a cell has only the changes that follow those of its remedy.
impl FixCell {
    pub(crate) const fn untried(failure: Failure) -> Self {
        Self {
            result: Mark::Unknown,
            is_reduced: false,
            failure,
            data: Data::Open,
            is_new: false,
            deviation: Deviation::AsWritten,
            changes: None,
            least_mark: Mark::NoneFound,
            work: None,
            has_new_mark: false,
            is_never_done: false,
            is_unusual: false,
            judged: None,
            added: None,
            end_of_work: None,
            failed: None,
            claims: Vec::new(),
            reach: None,
            covered: None,
            left_out: None,
        }
    }

    /// Returns true if all damage in the cell's run is a late write that replaces its worker's newer one.
    pub(crate) fn replaces_own_value(&self) -> bool {
        self.judged.is_some_and(|run| run.is_only_own_retry && run.verdict.duplicates == 0)
    }

    pub(crate) fn of_failed(run: FailedRun) -> Self {
        Self {
            result: Mark::of_failure(run.failure),
            data: run.judged.assessment.data,
            deviation: run.deviation.clone(),
            changes: Some(run.changes.clone()),
            judged: Some(run.judged),
            failed: Some(run.clone()),
            least_mark: if run.judged.missed_periods > 0 { Mark::NotDone } else { Mark::NoneFound },
            ..Self::untried(run.failure)
        }
    }

    /// Returns the cell of one run. Damage counts whatever the failure.
    pub(crate) fn of_run(
        failure: Failure,
        deviation: Deviation,
        changes: Vec<ValueChange>,
        judged: Judged,
    ) -> Self {
        if let Some(failure) = [Failure::Damage, failure].into_iter().find(|one| one.occurs_in(&judged)) {
            return Self::of_failed(FailedRun::example(failure, deviation, changes, judged, Origin::Remains));
        }
        let result = if judged.assessment.unsettled.is_some() { Mark::Unknown } else { Mark::NoneFound };
        let least_mark = Mark::of_undamaged(&judged);
        let (data, changes, judged) = (judged.assessment.data, Some(changes), Some(judged));
        Self { result, data, deviation, changes, least_mark, judged, ..Self::untried(failure) }
    }

    /// Returns the cell of the run that stands for some sweeps for damage. `mark` is that of the run itself.
    pub(crate) fn of_hit(hit: &Hit, mark: Mark, deviation: Deviation, changes: Vec<ValueChange>) -> Self {
        let least_mark = if hit.judged.assessment.is_unsafe { Mark::Damage } else { mark };
        Self { least_mark, ..Self::of_run(Failure::Damage, deviation, changes, hit.judged) }
    }

    /// Returns the cell with the result that its single run has for the work, as `fencepost run` judges it.
    pub(crate) fn with_work_of_run(self) -> Self {
        let of_run = |run: Judged| Mark::of_work(run.assessment.availability, run.ends_idle, true);
        let least_mark = self.judged.map_or(Mark::NoneFound, of_run);
        match self.mark() {
            mark if mark < least_mark => Self { least_mark, ..self },
            mark if mark.can_hide_work() && least_mark.stops_work() => {
                let of_work = Self {
                    result: Mark::NoneFound,
                    is_reduced: false,
                    failed: None,
                    least_mark,
                    ..self.clone()
                };
                Self { work: Some(Box::new(of_work)), ..self }
            }
            _ => self,
        }
    }

    /// Adds what the other runs of its sweeps mean for the data. They give the cell at least this mark.
    pub(crate) fn with_data(mut self, mark: Mark, data: Data, is_at_risk: bool) -> Self {
        self.least_mark = self.least_mark.max(mark);
        if self.fails() {
            return self;
        }
        if is_at_risk {
            self.result = Mark::GrantedTwice;
        } else if data > Data::NotModelled {
            self.result = Mark::Unknown;
        }
        Self { data, ..self }
    }

    /// Returns the cell for the runs of both: the worse one, and beside it the other's result for the work.
    pub(crate) fn join(self, other: Self) -> Self {
        let is_worse = (other.mark(), other.is_at_risk()) > (self.mark(), self.is_at_risk());
        let (mut worse, mut milder) = if is_worse { (other, self) } else { (self, other) };
        worse.covered = Covered::together(worse.covered.iter().chain(&milder.covered));
        worse.claims.append(&mut milder.claims);
        if worse.work.is_none() && worse.mark().can_hide_work() {
            worse.work = if milder.mark().stops_work() { Some(Box::new(milder)) } else { milder.work };
        }
        worse
    }

    /// Turns a tick into "unknown" if the model leaves the effect of the cell's faults open.
    pub(crate) fn with_evidence(self, evidence: &Evidence) -> Self {
        match evidence.why_open() {
            Some(why) if self.mark() == Mark::NoneFound => {
                Self { result: Mark::Unknown, left_out: Some(why), ..self }
            }
            Some(_) | None => self,
        }
    }

    /// Ends a run with the holder's work, if a longer one would look stuck although the cell is not about that.
    pub(crate) async fn end_with_work(
        &mut self,
        lab: &Lab,
        (document, scenario): (&Document, &Scenario),
        remedy: &[ValueChange],
    ) {
        if let Some(judged) = self.judged
            && !self.mark().stops_work()
            && !judged.ends_idle
            && judged.end > SimTime::ZERO + scenario.duration.0
        {
            let ending_at = |end_of_work| {
                let cell = Self { end_of_work, ..self.clone() };
                let changes = cell.finished(remedy, scenario).changes?;
                Self::run(document, &changes)?.scenario().ok()
            };
            let wait = wait_after_work(lab, &ending_at, judged.longest_idle).await;
            self.end_of_work = wait.filter(|wait| !wait.has_harm).map(|wait| wait.from);
        }
    }

    /// Adds the changes of the remedy, and lets the run last until it has its result.
    pub(crate) fn finished(mut self, remedy: &[ValueChange], scenario: &Scenario) -> Self {
        let is_stuck = self.failure == Failure::Stuck || self.mark() == Mark::StuckLock;
        if let Some((changes, judged)) = self.changes.as_mut().zip(self.judged) {
            // The change that adds a second worker replaces all workers, so it must not follow the remedy.
            let place =
                changes.iter().position(|change| change.path == "worker").map_or(0, |rival| rival + 1);
            changes.splice(place..place, remedy.iter().cloned());
            let settled = judged.end.since(SimTime::ZERO).rounded_up_to(Span::from_millis(1));
            let end = self.end_of_work.unwrap_or(settled);
            changes.extend(lasting_until(scenario, end, is_stuck));
        }
        self.work = self.work.map(|work| Box::new(work.finished(remedy, scenario)));
        self
    }
}

//! Searches the smallest fault of one kind that damages data.
//!
//! A risk asks the [sweep](crate::kit::sweep) the same question as the cell of the user's lock in the table, so it has all damage
//! that the table has. Further sweeps look for smaller faults, or for larger ones if the table has none.

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, limits};
use kernel::{SimTime, Span};
use scenario::{Judged, Trial};

use super::Figure;
use super::jobs::Jobs;
use super::risk::{DRIFT_PPM, Risk};
use super::steady::millis;
use crate::kit::bisect::Bisection;
use crate::kit::catalogue::Entry;
use crate::kit::lab::{Lab, Shared};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::search::Work;
use crate::kit::shown_run::lasting_until;
use crate::kit::sweep::{Budget, Hit, Query, Sizes, Survey, Sweep};
use crate::kit::timed_fault::span;
use crate::kit::trial::changed;
use crate::kit::violation::{Sought, Violation};
use crate::questions::locks::LockFault;

/// Starts of each clock fault that is larger than the table's.
const LARGER_STARTS: u64 = 3;

pub(super) struct RiskSearch<'a> {
    lab: &'a Lab,
    figure: Figure,
    known: &'a Shared<Risk>,
}

impl<'a> RiskSearch<'a> {
    pub(super) fn new(lab: &'a Lab, known: &'a Shared<Risk>) -> Self {
        Self { lab, figure: known.lock().figure, known }
    }

    /// Sweeps the jobs. One that does damage without a fault ends the search.
    pub(super) async fn run(&self, Jobs { surveys, is_invalid }: &Jobs) {
        self.known.lock().is_invalid = *is_invalid;
        if self.figure == Figure::RiskDrift {
            let lengths = surveys.iter().map(|survey| span(millis(survey.lengths.longest)));
            self.known.lock().drift_length = lengths.min();
        }
        if let Some(survey) = surveys.iter().find(|survey| survey.judged.assessment.is_unsafe) {
            self.keep(survey, 0, survey.calm.clone(), &survey.judged);
        }
        for survey in surveys {
            match self.figure {
                _ if self.below() == Some(0) => {}
                Figure::RiskPause => self.pauses(survey).await,
                _ => self.clocks(survey).await,
            }
        }
        self.known.lock().is_final = !self.lab.is_spent();
    }

    /// The sweep itself finds the least length of a pause.
    async fn pauses(&self, survey: &Arc<Survey>) {
        let is_of_worker =
            |entry: &Entry| entry.role.is_worker() && entry.fault.form.kind() == FaultKind::Pause;
        let (workers, others): (Vec<Entry>, Vec<Entry>) =
            LockFault::Pause.faults(survey, true).into_iter().partition(is_of_worker);
        let (suspensions, others): (Vec<Entry>, Vec<Entry>) =
            others.into_iter().partition(|entry| entry.role.is_worker());
        let larger = self.larger(&[&workers[..], &suspensions].concat());
        self.as_in_table(survey, workers, Budget::LIMIT).await;
        self.as_in_table(survey, [suspensions, others].concat(), Budget::FIRST_ROUND).await;
        if self.below().is_none() {
            self.sweep(survey, larger, Budget::FIRST_ROUND).await;
        }
    }

    async fn clocks(&self, survey: &Arc<Survey>) {
        let faults = match self.figure {
            Figure::RiskClockJump => LockFault::ClockJump.faults(survey, true),
            _ => survey.chosen(&|entry| matches!(entry.fault.form, Form::Drift(_))),
        };
        // One for each clock and direction.
        let mut distinct: Vec<Entry> = Vec::new();
        for entry in &faults {
            if distinct.iter().all(|known| !is_alike(&known.fault, &entry.fault)) {
                distinct.push(entry.clone());
            }
        }
        let mut larger = self.larger(&distinct);
        larger.retain(|entry| faults.iter().all(|tried| tried.fault != entry.fault));
        self.as_in_table(survey, faults, Budget::FIRST_ROUND).await;
        if self.below().is_none() {
            let most = Work { runs: LARGER_STARTS * larger.len() as u64, ..Budget::FIRST_ROUND.most };
            self.sweep(survey, larger, Budget { most, ..Budget::FIRST_ROUND }).await;
        }
        // The smallest fault can start at either end of a gap.
        let both_ends = Budget { rounds: 2, ..Budget::FIRST_ROUND };
        for mut entry in distinct {
            while let Some(below @ 1..) = self.below() {
                entry.fault = resized(&entry.fault, below);
                self.sweep(survey, vec![entry.clone()], both_ends).await;
                if self.below() == Some(below) {
                    break;
                }
            }
        }
    }

    /// Returns the faults that are smaller than the largest size of a sheet, with that size.
    fn larger(&self, faults: &[Entry]) -> Vec<Entry> {
        let most = self.known.lock().size_max();
        let mut all: Vec<Entry> = faults.iter().filter(|entry| size(&entry.fault) < most).cloned().collect();
        all.iter_mut().for_each(|entry| entry.fault = resized(&entry.fault, most));
        all
    }

    /// Returns the largest size that would be news; `None` while no damage is known.
    fn below(&self) -> Option<u64> {
        let size = self.known.lock().found.as_ref()?.0;
        Some(size.saturating_sub(if self.figure == Figure::RiskClockJump && size >= 1_000 { 10 } else { 1 }))
    }

    /// Sweeps faults of the table, below the known damage. Only they can leave the risk unknown.
    async fn as_in_table(&self, survey: &Arc<Survey>, mut faults: Vec<Entry>, budget: Budget) {
        let most = self.below().unwrap_or(u64::MAX);
        for Entry { fault, .. } in faults.iter_mut().filter(|entry| size(&entry.fault) > most) {
            *fault = resized(fault, most);
        }
        if most > 0 && !self.sweep(survey, faults, budget).await {
            self.known.lock().is_open = true;
        }
    }

    /// Keeps the smallest damage that a sweep leads to. Returns true if the sweep shows that there is none.
    async fn sweep(&self, survey: &Arc<Survey>, faults: Vec<Entry>, budget: Budget) -> bool {
        if faults.is_empty() {
            return true;
        }
        let sizes = if self.figure == Figure::RiskPause { Sizes::Least } else { Sizes::All };
        let mut sweep =
            Sweep::new(survey, Query { sizes, ..Query::new(faults.clone(), Sought::Damage, budget) });
        while let Some(hit) = self.lab.next_case(&mut sweep).await {
            self.known.lock().runs += 1;
            if self.figure == Figure::RiskPause {
                if hit.is(Sought::Damage) {
                    self.note(survey, &hit.fault, hit.at, &hit.judged);
                }
            } else if let Some((fault, run)) = self.damaging_size(survey, &hit, &faults).await {
                self.shrink(survey, fault, hit.at, run).await;
                return false;
            }
        }
        sweep.record.has_found_none()
    }

    /// Returns the clock fault of a case with a size that does damage, and its run.
    ///
    /// A harmless fault that costs the lock is halved. The takeover then comes at another time, and a slower successor writes later.
    async fn damaging_size(&self, survey: &Survey, hit: &Hit, swept: &[Entry]) -> Option<(NewFault, Judged)> {
        let alike = swept.iter().map(|entry| &entry.fault).filter(|fault| is_alike(fault, &hit.fault));
        // The sweep has this size itself.
        let swept = alike.map(size).filter(|other| *other < size(&hit.fault)).max().unwrap_or(0);
        let (mut fault, mut judged, mut fails) = (hit.fault.clone(), hit.judged, hit.is(Sought::Damage));
        while !fails {
            if judged.losses <= survey.judged.losses || size(&fault) / 2 <= swept {
                return None;
            }
            fault = resized(&fault, size(&fault) / 2);
            (judged, fails) = self.settle(survey, &fault, hit.at).await?;
        }
        Some((fault, judged))
    }

    /// Bisects the size of a fault that does damage, and keeps the smallest one.
    async fn shrink(&self, survey: &Survey, mut fault: NewFault, at: Span, mut judged: Judged) {
        // Later sweeps mostly improve the figure by little.
        let guess = self.below().map(|_| (size(&fault).saturating_sub(16), 128));
        let mut sizes = Bisection::new((1, size(&fault)), guess);
        while let Some((size, _)) = sizes.next() {
            let smaller = resized(&fault, size);
            let damaged = self.settle(survey, &smaller, at).await.filter(|(_, fails)| *fails);
            if let Some((run, _)) = damaged {
                (fault, judged) = (smaller, run);
            }
            sizes.note((damaged.is_some(), (size, size)));
        }
        self.note(survey, &fault, at, &judged);
    }

    /// Returns the run of a fault, and whether it does damage.
    async fn settle(&self, survey: &Survey, fault: &NewFault, at: Span) -> Option<(Judged, bool)> {
        let run = || {
            let (judged, facts) =
                Trial::new(&fault.alone_in(&survey.calm, at)?.0.scenario().ok()?).settle_early();
            self.known.lock().runs += 1;
            let fails = Sought::Damage.violation(&judged, &facts) == Some(Violation::Unsafe);
            Some(((judged, fails), Work::of_run(judged.steps)))
        };
        self.lab.ask(run).await
    }

    /// Keeps a fault that does damage, if it is the smallest one.
    fn note(&self, survey: &Survey, fault: &NewFault, at: Span, run: &Judged) {
        if self.known.lock().found.as_ref().is_none_or(|(known, _)| size(fault) <= *known) {
            let document =
                fault.alone_in(&survey.calm, at).map_or_else(|| survey.calm.clone(), |(with, _)| with);
            self.keep(survey, size(fault), document, run);
        }
    }

    /// Keeps a size with its document, which lasts as long as its settled run.
    fn keep(&self, survey: &Survey, size: u64, document: Document, run: &Judged) {
        let end = run.end.since(SimTime::ZERO).rounded_up_to(span(1)).min(limits::HORIZON_MAX);
        let mut document =
            changed(&document, &lasting_until(&survey.scenario, end, false)).unwrap_or(document);
        // Any text is a valid title.
        let _ = document.set("title", &format!("The risk from {}", self.figure.label()));
        self.known.lock().found = Some((size, document));
    }
}

/// Returns the size of a fault, rounded up to whole units.
fn size(fault: &NewFault) -> u64 {
    match fault.form {
        Form::Drift(ppm) => u64::from(ppm.unsigned_abs()).div_ceil(DRIFT_PPM),
        _ => millis(fault.size().unwrap_or_default().rounded_up_to(span(1))),
    }
}

/// Returns true if two faults differ only in their size.
fn is_alike(one: &NewFault, other: &NewFault) -> bool {
    resized(one, 1) == resized(other, 1)
}

/// Returns the fault with another size. No clock is slower than the format allows.
fn resized(fault: &NewFault, size: u64) -> NewFault {
    let Form::Drift(ppm) = fault.form else { return fault.resized(span(size)) };
    let ppm = (size * DRIFT_PPM) as i32 * ppm.signum();
    NewFault { form: Form::Drift(ppm.max(limits::PPM_MIN)), ..fault.clone() }
}

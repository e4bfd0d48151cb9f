//! Searches the smallest fault of one kind that damages data.
//!
//! A risk asks the [sweep](crate::kit::sweep) the same question as the cell of the user's lock in the table, so it has all damage
//! that the table has. Further sweeps look for smaller faults, or for larger ones if the table has none. In a job
//! that the sheet makes up, the smallest fault then gets its worst [timing](super::timing).

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, limits};
use kernel::SimTime;
use scenario::{Judged, Trial};

use super::jobs::{Job, Jobs};
use super::risk::{DRIFT_PPM, Risk};
use super::steady::millis;
use super::timing::{Phase, Timing};
use super::{Configuration, Figure};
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
/// Seeds of a made-up job with random waits.
const SEEDS: u64 = 100;

pub(super) struct RiskSearch<'a> {
    lab: &'a Lab,
    figure: Figure,
    known: &'a Shared<Risk>,
    /// The smallest fault that does damage.
    smallest: Option<Timing>,
}

impl<'a> RiskSearch<'a> {
    pub(super) fn new(lab: &'a Lab, known: &'a Shared<Risk>) -> Self {
        Self { lab, figure: known.lock().figure, known, smallest: None }
    }

    /// Sweeps the jobs. One that does damage without a fault ends the search.
    pub(super) async fn run(mut self, Jobs { all, is_invalid }: &Jobs, configuration: &Configuration) {
        self.known.lock().is_invalid = *is_invalid;
        if self.figure == Figure::RiskDrift {
            let lengths = all.iter().map(|job| span(millis(job.survey.lengths.longest)));
            self.known.lock().drift_length = lengths.min();
        }
        if let Some(Job { survey, .. }) = all.iter().find(|job| job.survey.judged.assessment.is_unsafe) {
            self.keep(survey, 0, survey.calm.clone(), &survey.judged);
        }
        let mut made_up = None;
        for Job { survey, is_made_up } in all {
            match self.figure {
                _ if self.below() == Some(0) => {}
                Figure::RiskPause => self.pauses(survey).await,
                _ => self.clocks(survey).await,
            }
            made_up = self.smallest.take().filter(|_| *is_made_up).or(made_up);
        }
        if let Some(timing) = made_up.and_then(|timing| timing.with_dense_writes(configuration)) {
            self.worsen(timing, configuration).await;
        }
        self.known.lock().is_final = !self.lab.is_spent();
    }

    /// Changes the phases and the seed, wherever a smaller fault then does damage.
    async fn worsen(&mut self, mut timing: Timing, configuration: &Configuration) {
        self.try_smaller(&timing).await;
        self.move_phases(&mut timing, configuration).await;
        if self.depends_on_seed(&timing).await != Some(true) {
            return;
        }
        let before = self.below();
        for seed in 1..=SEEDS {
            if let Some(seeded) = timing.with_seed(seed)
                && self.try_smaller(&seeded).await
            {
                timing = seeded;
            }
        }
        if self.below() != before {
            self.move_phases(&mut timing, configuration).await;
        }
    }

    /// Moves each phase by ever smaller steps.
    async fn move_phases(&mut self, timing: &mut Timing, configuration: &Configuration) {
        for phase in Phase::ALL {
            let mut step = millis(phase.period(configuration, &timing.survey)) / 2;
            while step > 0 {
                for is_later in [true, false] {
                    if let Some(moved) = timing.moved(configuration, phase, span(step), is_later)
                        && self.try_smaller(&moved).await
                    {
                        *timing = moved;
                        break;
                    }
                }
                step /= 2;
            }
        }
    }

    /// Returns true if another seed changes the verdict, as it does if a rival waits for random times.
    async fn depends_on_seed(&self, timing: &Timing) -> Option<bool> {
        let other = timing.with_seed(timing.survey.scenario.seed ^ 1)?;
        Some(self.settle(timing).await?.0.verdict != self.settle(&other).await?.0.verdict)
    }

    /// Returns true if a run does damage with a smaller fault than any before.
    async fn try_smaller(&mut self, timing: &Timing) -> bool {
        let Some(below @ 1..) = self.below() else { return false };
        let timing = with_size(timing, below);
        let Some((run, true)) = self.settle(&timing).await else { return false };
        self.shrink(timing, run).await;
        true
    }

    /// The sweep itself finds the least length of a pause.
    async fn pauses(&mut self, survey: &Arc<Survey>) {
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

    async fn clocks(&mut self, survey: &Arc<Survey>) {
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
    async fn as_in_table(&mut self, survey: &Arc<Survey>, mut faults: Vec<Entry>, budget: Budget) {
        let most = self.below().unwrap_or(u64::MAX);
        for Entry { fault, .. } in faults.iter_mut().filter(|entry| size(&entry.fault) > most) {
            *fault = resized(fault, most);
        }
        if most > 0 && !self.sweep(survey, faults, budget).await {
            self.known.lock().is_open = true;
        }
    }

    /// Keeps the smallest damage that a sweep leads to. Returns true if the sweep shows that there is none.
    async fn sweep(&mut self, survey: &Arc<Survey>, faults: Vec<Entry>, budget: Budget) -> bool {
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
                    self.note(Timing::new(survey, hit.fault, hit.at), &hit.judged);
                }
            } else if let Some((timing, run)) = self.damaging_size(survey, &hit, &faults).await {
                self.shrink(timing, run).await;
                return false;
            }
        }
        sweep.record.has_found_none()
    }

    /// Returns the clock fault of a case with a size that does damage, and its run.
    ///
    /// A harmless fault that costs the lock is halved. The takeover then comes at another time, and a slower successor writes later.
    async fn damaging_size(
        &self,
        survey: &Arc<Survey>,
        hit: &Hit,
        swept: &[Entry],
    ) -> Option<(Timing, Judged)> {
        let alike = swept.iter().map(|entry| &entry.fault).filter(|fault| is_alike(fault, &hit.fault));
        // The sweep has this size itself.
        let swept = alike.map(size).filter(|other| *other < size(&hit.fault)).max().unwrap_or(0);
        let (mut fault, mut judged, mut fails) = (hit.fault.clone(), hit.judged, hit.is(Sought::Damage));
        while !fails {
            if judged.losses <= survey.judged.losses || size(&fault) / 2 <= swept {
                return None;
            }
            fault = resized(&fault, size(&fault) / 2);
            (judged, fails) = self.settle(&Timing::new(survey, fault.clone(), hit.at)).await?;
        }
        Some((Timing::new(survey, fault, hit.at), judged))
    }

    /// Bisects the size of a fault that does damage, and keeps the smallest one.
    async fn shrink(&mut self, mut timing: Timing, mut judged: Judged) {
        // Later runs mostly improve the figure by little.
        let guess = self.below().map(|_| (size(&timing.fault).saturating_sub(16), 128));
        let mut sizes = Bisection::new((1, size(&timing.fault)), guess);
        while let Some((size, _)) = sizes.next() {
            let smaller = with_size(&timing, size);
            let damaged = self.settle(&smaller).await.filter(|(_, fails)| *fails);
            if let Some((run, _)) = damaged {
                (timing, judged) = (smaller, run);
            }
            sizes.note((damaged.is_some(), (size, size)));
        }
        self.note(timing, &judged);
    }

    /// Returns the run of a fault, and whether it does damage.
    async fn settle(&self, timing: &Timing) -> Option<(Judged, bool)> {
        let run = || {
            let (judged, facts) = Trial::new(&timing.document()?.scenario().ok()?).settle_early();
            self.known.lock().runs += 1;
            let fails = Sought::Damage.violation(&judged, &facts) == Some(Violation::Unsafe);
            Some(((judged, fails), Work::of_run(judged.steps)))
        };
        self.lab.ask(run).await
    }

    /// Keeps a fault that does damage, if it is the smallest one.
    fn note(&mut self, timing: Timing, run: &Judged) {
        let size = size(&timing.fault);
        if self.known.lock().found.as_ref().is_none_or(|(known, _)| size <= *known) {
            self.keep(&timing.survey, size, timing.document().unwrap_or_else(|| timing.calm.clone()), run);
            self.smallest = Some(timing);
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

fn with_size(timing: &Timing, size: u64) -> Timing {
    let mut changed = timing.clone();
    changed.fault = resized(&timing.fault, size);
    changed
}

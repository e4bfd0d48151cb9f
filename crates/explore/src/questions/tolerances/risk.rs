//! The smallest fault of one kind that damages data.
//!
//! A risk asks the [sweep](crate::kit::sweep) the same question as the cell of the user's lock in the table, so it has all damage
//! that the table has. Further passes look for smaller faults, or for larger ones if the table has none.

use std::sync::Arc;

use document::model::{FaultKind, TimeoutAction};
use document::{Document, limits};
use kernel::{SimTime, Span};
use scenario::{Judged, Trial};
use serde_json::{Value, json};

use super::steady::millis;
use super::{Configuration, Effort, Figure, Limit, Tolerance};
use crate::kit::bisect::bisect;
use crate::kit::catalogue::Entry;
use crate::kit::claim::{AddedFault, Basis, Claim, Extent, LeftOut, Scope, Statement, Varied, Witness};
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::outcome::Failure;
use crate::kit::search::{Search, Work};
use crate::kit::shown_run::lasting_until;
use crate::kit::sweep::{Budget, Hit, Query, Sizes, Survey, Sweep};
use crate::kit::timed_fault::span;
use crate::kit::trial::changed;
use crate::kit::violation::{Sought, Violation};
use crate::questions::locks::{LockFault, OwnLock};

/// Unit of the size of a drift. Other sizes are milliseconds.
const DRIFT_PPM: u64 = 1_000;
const DRIFT_MAX: u64 = 10_000_000 / DRIFT_PPM;
/// Simulations after which a risk has a first value.
const FIRST_RUNS: u64 = 25;
/// Starts of each clock fault that is larger than the table's.
const LARGER_STARTS: u64 = 3;

/// One sweep of a job.
#[derive(Clone, Debug)]
struct Pass {
    survey: Arc<Survey>,
    query: Query,
    purpose: Purpose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purpose {
    /// The faults of the table. Only these passes can leave the risk unknown.
    Table,
    /// Faults of the largest size that a sheet examines, while no damage is known.
    Larger,
    /// One clock fault just below the known damage. The pass begins again when it has found one.
    Smaller,
}

/// The part of a search that is saved.
#[derive(Clone, Debug, Default)]
struct State {
    /// Number of passes that are over.
    passes: usize,
    work: Work,
    /// Size of the smallest fault that does damage, and its run as TOML.
    found: Option<(u64, String)>,
    /// Least time for which a drift has lasted, in milliseconds.
    drift_length: Option<u64>,
    is_over: bool,
    /// True if a pass was not complete, or if one of its runs has not settled.
    is_open: bool,
    is_invalid: bool,
}

/// Search for a risk.
#[derive(Clone, Debug)]
pub(super) struct Risk {
    pub(super) figure: Figure,
    effort: Effort,
    document: Arc<Document>,
    configuration: Arc<Configuration>,
    state: State,
    /// Empty before the first run.
    passes: Vec<Pass>,
    /// The sweep of the current pass. A restored search begins it again, with the sizes that are still open.
    sweep: Option<Box<Sweep>>,
}

impl Search for Risk {
    fn advance(&mut self, runs: u64) -> bool {
        let until = self.work().runs.saturating_add(runs);
        while !self.is_over() && self.work().runs < until {
            self.run_round();
        }
        self.is_over()
    }
}

impl Risk {
    pub(super) fn new(
        figure: Figure,
        effort: Effort,
        document: Arc<Document>,
        configuration: Arc<Configuration>,
    ) -> Self {
        Self {
            figure,
            effort,
            document,
            configuration,
            state: State::default(),
            passes: Vec::new(),
            sweep: None,
        }
    }

    pub(super) const fn work(&self) -> Work {
        self.state.work
    }

    pub(super) const fn has_first_value(&self) -> bool {
        self.state.is_over || self.state.work.runs >= FIRST_RUNS
    }

    pub(super) fn is_over(&self) -> bool {
        self.state.is_over || (self.effort == Effort::Quick && self.has_first_value())
    }

    /// Returns the fraction of the work that is done, in hundredths.
    pub(super) fn percent(&self) -> u64 {
        let runs = self.work().runs;
        if self.is_over() { 100 } else { 95 * runs / (runs + 200) }
    }

    /// Takes over a finished search for the same figure and document, if it had the same effort.
    pub(super) fn reuse(&mut self, known: &Self) {
        if known.effort == self.effort {
            self.state.clone_from(&known.state);
        }
    }

    /// Runs one case of a sweep, and smaller sizes of it if it is a clock fault.
    pub(super) fn run_round(&mut self) {
        if self.passes.is_empty() {
            self.plan();
        }
        if self.sweep.is_none() && !self.state.is_over {
            self.begin_pass();
        }
        let Some(mut sweep) = self.sweep.take() else {
            (self.state.is_over, self.passes) = (true, Vec::new());
            return;
        };
        let (purpose, survey) = {
            let pass = &self.passes[self.state.passes];
            (pass.purpose, Arc::clone(&pass.survey))
        };
        let mut has_smaller = false;
        if let Some(hit) = sweep.next() {
            self.count(&hit.judged);
            if self.figure != Figure::RiskPause {
                has_smaller = self.shrink(&survey, &hit);
            } else if hit.is(Sought::Damage) {
                self.note(&survey, &hit.fault, hit.at, &hit.judged);
            }
        }
        if has_smaller || sweep.is_over() {
            self.state.is_open |= purpose == Purpose::Table && !sweep.record.has_found_none();
            self.state.passes += usize::from(!(has_smaller && purpose == Purpose::Smaller));
        } else {
            self.sweep = Some(sweep);
        }
    }

    /// Surveys the jobs, and lists their passes. A job that does damage without a fault ends the search.
    fn plan(&mut self) {
        for (nth, job) in self.configuration.jobs(&self.document).iter().enumerate() {
            let Some(survey) = OwnLock::of(job).map(|own| Arc::clone(own.survey())) else {
                self.state.is_invalid |= nth == 0;
                continue;
            };
            if survey.judged.assessment.is_unsafe {
                self.state.found = Some((0, self.shown(&survey, survey.calm.clone(), &survey.judged)));
                self.state.is_over = true;
                return;
            }
            if self.figure == Figure::RiskDrift {
                let length = millis(survey.lengths.longest);
                self.state.drift_length =
                    Some(self.state.drift_length.map_or(length, |other| other.min(length)));
            }
            let queries =
                if self.figure == Figure::RiskPause { self.pauses(&survey) } else { self.clocks(&survey) };
            let pass = |(purpose, query)| Pass { survey: Arc::clone(&survey), query, purpose };
            self.passes.extend(queries.into_iter().map(pass));
        }
    }

    /// The sweep itself finds the least length of a pause.
    fn pauses(&self, survey: &Survey) -> Vec<(Purpose, Query)> {
        let least =
            |faults, budget| Query { sizes: Sizes::Least, ..Query::new(faults, Sought::Damage, budget) };
        let is_of_worker =
            |entry: &Entry| entry.role.is_worker() && entry.fault.form.kind() == FaultKind::Pause;
        let (workers, others): (Vec<Entry>, Vec<Entry>) =
            LockFault::Pause.faults(survey, true).into_iter().partition(is_of_worker);
        let (suspensions, others): (Vec<Entry>, Vec<Entry>) =
            others.into_iter().partition(|entry| entry.role.is_worker());
        let larger = self.larger(&[&workers[..], &suspensions].concat());
        vec![
            (Purpose::Table, least(workers, Budget::LIMIT)),
            (Purpose::Table, least([suspensions, others].concat(), Budget::FIRST_ROUND)),
            (Purpose::Larger, least(larger, Budget::FIRST_ROUND)),
        ]
    }

    fn clocks(&self, survey: &Survey) -> Vec<(Purpose, Query)> {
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
        let few = Work { runs: LARGER_STARTS * larger.len() as u64, ..Budget::FIRST_ROUND.most };
        // The smallest fault can start at either end of a gap.
        let both_ends = Budget { rounds: 2, ..Budget::FIRST_ROUND };
        let query = |faults, budget| Query::new(faults, Sought::Damage, budget);
        let mut all = vec![
            (Purpose::Table, query(faults, Budget::FIRST_ROUND)),
            (Purpose::Larger, query(larger, Budget { most: few, ..Budget::FIRST_ROUND })),
        ];
        all.extend(distinct.into_iter().map(|entry| (Purpose::Smaller, query(vec![entry], both_ends))));
        all
    }

    /// Returns the faults that are smaller than the largest size of a sheet, with that size.
    fn larger(&self, faults: &[Entry]) -> Vec<Entry> {
        let most = self.size_max();
        let mut all: Vec<Entry> = faults.iter().filter(|entry| size(&entry.fault) < most).cloned().collect();
        all.iter_mut().for_each(|entry| entry.fault = resized(&entry.fault, most));
        all
    }

    /// Starts the sweep of the next pass that can still find something.
    fn begin_pass(&mut self) {
        while let Some(Pass { survey, query, purpose }) = self.passes.get(self.state.passes) {
            let mut query = query.clone();
            let below =
                self.state.found.as_ref().map(|(size, _)| size.saturating_sub(self.resolution(*size)));
            match (purpose, below) {
                (_, Some(0)) | (Purpose::Larger, Some(_)) | (Purpose::Smaller, None) => query.faults.clear(),
                (_, None) => {}
                (_, Some(below)) => {
                    for Entry { fault, .. } in &mut query.faults {
                        if *purpose == Purpose::Smaller || size(fault) > below {
                            *fault = resized(fault, below);
                        }
                    }
                }
            }
            if !query.faults.is_empty() {
                self.sweep = Some(Box::new(Sweep::new(survey, query)));
                return;
            }
            self.state.passes += 1;
        }
    }

    /// Returns the least amount by which a further pass looks for a smaller fault.
    fn resolution(&self, size: u64) -> u64 {
        if self.figure == Figure::RiskClockJump && size >= 1_000 { 10 } else { 1 }
    }

    /// Bisects the size of a clock fault that does damage. Returns true if there is one.
    ///
    /// A harmless fault that costs the lock is halved. The takeover then comes at another time, and a slower successor writes later.
    fn shrink(&mut self, survey: &Survey, hit: &Hit) -> bool {
        let (mut size, mut judged, mut fails) = (size(&hit.fault), hit.judged, hit.is(Sought::Damage));
        let faults = self.passes[self.state.passes].query.faults.iter().map(|entry| &entry.fault);
        let alike = faults.filter(|fault| is_alike(fault, &hit.fault));
        // The sweep has this size itself.
        let swept = alike.map(self::size).filter(|other| *other < size).max().unwrap_or(0);
        while !fails {
            if judged.losses <= survey.judged.losses || size / 2 <= swept {
                return false;
            }
            size /= 2;
            let Some(run) = self.run(survey, &resized(&hit.fault, size), hit.at) else { return false };
            (judged, fails) = run;
        }
        let mut smallest =
            if size == self::size(&hit.fault) { hit.fault.clone() } else { resized(&hit.fault, size) };
        // Later passes mostly improve the figure by little.
        let guess = self.state.found.is_some().then(|| (size.saturating_sub(16), 128));
        let Ok(_) = bisect::<std::convert::Infallible>((1, size), guess, &mut |size, _| {
            let fault = resized(&hit.fault, size);
            let damaged = self.run(survey, &fault, hit.at).filter(|(_, fails)| *fails);
            if let Some((run, _)) = damaged {
                (smallest, judged) = (fault, run);
            }
            Ok((damaged.is_some(), (size, size)))
        });
        self.note(survey, &smallest, hit.at, &judged);
        true
    }

    /// Returns the run of a fault, and whether it does damage.
    fn run(&mut self, survey: &Survey, fault: &NewFault, at: Span) -> Option<(Judged, bool)> {
        let scenario = fault.alone_in(&survey.calm, at)?.0.scenario().ok()?;
        let (judged, facts) = Trial::new(&scenario).settle_early();
        self.count(&judged);
        Some((judged, Sought::Damage.violation(&judged, &facts) == Some(Violation::Unsafe)))
    }

    fn count(&mut self, run: &Judged) {
        self.state.work = self.state.work.plus(Work::of_run(run.steps));
    }

    /// Keeps a fault that does damage, if it is the smallest one.
    fn note(&mut self, survey: &Survey, fault: &NewFault, at: Span, run: &Judged) {
        if self.state.found.as_ref().is_none_or(|(known, _)| size(fault) <= *known) {
            let document =
                fault.alone_in(&survey.calm, at).map_or_else(|| survey.calm.clone(), |(with, _)| with);
            self.state.found = Some((size(fault), self.shown(survey, document, run)));
        }
    }

    /// Returns the TOML of a document that lasts as long as its settled run.
    fn shown(&self, survey: &Survey, document: Document, run: &Judged) -> String {
        let end = run.end.since(SimTime::ZERO).rounded_up_to(span(1)).min(limits::HORIZON_MAX);
        let mut document =
            changed(&document, &lasting_until(&survey.scenario, end, false)).unwrap_or(document);
        // Any text is a valid title.
        let _ = document.set("title", &format!("The risk from {}", self.figure.label()));
        document.to_toml()
    }

    /// Returns the size up to which a sheet says that there is no risk.
    fn size_max(&self) -> u64 {
        match self.figure {
            Figure::RiskDrift => DRIFT_MAX,
            Figure::RiskPause => self.configuration.pause_max(),
            _ => self.configuration.outage_max(),
        }
    }

    fn extent(&self, size: u64) -> Extent {
        match self.figure {
            Figure::RiskDrift => Extent::Ppm((size * DRIFT_PPM) as u32),
            _ => Extent::Time(span(size)),
        }
    }

    /// Returns the intermediate or final result.
    pub(super) fn result(&self) -> Tolerance {
        let State { found, is_over, is_open, is_invalid, .. } = &self.state;
        let limit = match found {
            Some((size, _)) => Limit::At(self.extent(*size)),
            None if !self.has_first_value() => Limit::Pending,
            None if *is_over && (*is_open || *is_invalid) => Limit::Unknown,
            None => Limit::Beyond(self.extent(self.size_max())),
        };
        let run = found.as_ref().and_then(|(_, text)| Document::parse(text).ok());
        let witness = run.clone().map(|run| Witness::Document(Box::new(run)));
        Tolerance {
            figure: self.figure,
            limit,
            proven: false,
            is_final: *is_over,
            shortest: None,
            run,
            shown: found.as_ref().map(|(size, _)| self.extent(*size)),
            assumes: None,
            claim: self.claim(limit).map(|claim| Claim { witness, ..claim }),
            is_invalid: *is_invalid,
            repeats_after: self.repeats_after(limit),
        }
    }

    fn claim(&self, limit: Limit) -> Option<Claim> {
        let fault = match self.figure {
            Figure::RiskPause => AddedFault::Pause,
            Figure::RiskClockJump => AddedFault::ClockJump,
            _ => AddedFault::ClockDrift,
        };
        let (any, basis) = (Scope::of(Varied::Added(fault)), Basis::Sampled(self.work().runs));
        let most = match (&self.state.found, limit) {
            (Some((0, _)), _) => return Some(Claim::new(any, Statement::Shows(Failure::Damage), basis)),
            (Some((size, _)), _) => self.extent(size - 1),
            (None, Limit::Beyond(most)) => most,
            (None, _) => return None,
        };
        let scope = Scope { duration: self.state.drift_length.map(span), keeps_workers: true, ..any };
        let claim = Claim::new(scope.up_to(most), Statement::Never(Failure::Damage), basis);
        Some(Claim { left_out: vec![LeftOut::RepeatedWrites], ..claim })
    }

    /// Returns the time after which the holder sends a write again, if that is below the risk from a pause.
    fn repeats_after(&self, limit: Limit) -> Option<Span> {
        let (Limit::At(Extent::Time(pause)) | Limit::Beyond(Extent::Time(pause))) = limit else {
            return None;
        };
        let holder = &self.configuration.holder;
        let resends = !self.configuration.stores().is_empty()
            && holder.on_store_timeout != Some(TimeoutAction::ReadFirst);
        (self.figure == Figure::RiskPause && resends && holder.store_timeout() < pause)
            .then(|| holder.store_timeout())
    }

    pub(super) fn save(&self) -> Value {
        let State { passes, work, found, drift_length, is_over, is_open, is_invalid } = &self.state;
        json!((passes, [work.runs, work.steps], found, drift_length, [is_over, is_open, is_invalid]))
    }

    /// Returns the search with a saved state; `None` if the state is invalid.
    pub(super) fn restored(&self, state: &Value) -> Option<Self> {
        type Saved = (u16, (u32, u64), Option<(u32, String)>, Option<u32>, [bool; 3]);
        let (passes, (runs, steps), found, drift_length, [is_over, is_open, is_invalid]): Saved =
            serde_json::from_value(state.clone()).ok()?;
        let most = if self.figure == Figure::RiskDrift { DRIFT_MAX } else { millis(limits::HORIZON_MAX) };
        let found = found.map(|(size, run)| (u64::from(size), run));
        let fits = steps <= u64::MAX >> 8 && found.as_ref().is_none_or(|(size, _)| *size <= most);
        let (work, drift_length) = (Work { runs: runs.into(), steps }, drift_length.map(u64::from));
        let state = State { passes: passes.into(), work, found, drift_length, is_over, is_open, is_invalid };
        fits.then(|| Self { state, sweep: None, ..self.clone() })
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

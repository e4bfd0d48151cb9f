//! Searches the starts and the sizes of one fault for the worst run of one lock.
//!
//! A [tour](crate::kit::tour) of the column's faults gives the idle times. Unless it finds damage, the
//! [probes](crate::kit::probe) try other lengths, and the holder is hit together with a server.
//! The user's own lock then gets all other faults of that kind. The table of remedies tries at least the same starts, so that the two
//! tables agree, but it stops at the [first damage](Wanted).

use std::sync::{Arc, OnceLock};

use document::model::{FaultKind, Scenario};
use kernel::{SimTime, Span};
use scenario::{Data, Judged, Trial};
use serde_json::Value;

use super::cell::document_of;
use super::fault::of_further_holders;
use super::found::{Badness, Found, Harm, Sample};
use super::{Cell, LockFault, LockRow};
use crate::kit::catalogue::{Entry, Lengths, Role};
use crate::kit::cover::Steps;
use crate::kit::labels::faults;
use crate::kit::new_fault::Form;
use crate::kit::probe::{Depth, first_damage};
use crate::kit::runner::{Runner, Step, Task, Work};
use crate::kit::search::Search;
use crate::kit::shown_run::end_of_work;
use crate::kit::survey::{Hit, Survey};
use crate::kit::timed_fault::{span, steps};
use crate::kit::tour::{During, Tour, Visit};

/// Simulation steps after which the tour of a column ends, if it has made the least number of runs.
const COST: u64 = 600_000;
/// That least number, for each fault and its limits for all faults together.
const RUNS_PER_FAULT: u64 = 16;
const RUNS_MIN: (u64, u64) = (24, 48);
/// Number of starts of each fault that hits the holder together with a server.
const JOINT_STARTS: u64 = 8;
/// Least and most starts of each further fault of the user's own lock, and the steps that all of them should take.
const OWN_STARTS: (u64, u64) = (2, 24);
const OWN_COST: u64 = 1_000_000;
/// Most work for a cell of the user's own lock, whose runs can have any length.
const OWN_CELL: Work = Work::steps(15_000_000);

/// The answer that the search of a column must give.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wanted {
    /// The worst run for the data, and the one in which nobody works for the longest time.
    WorstRuns,
    /// Any run with damage.
    FirstDamage,
}

/// The catalogues of a row, which all its columns use.
#[derive(Debug)]
pub(super) struct Surveys {
    /// Of the row without repeated writes.
    survey: Survey,
    pub(super) scenario: Scenario,
    /// Of the row as it is. Only the user's own lock needs it.
    as_it_is: OnceLock<Option<Survey>>,
}

impl Surveys {
    /// Takes one simulation. Returns `None` if the lock is not granted even without a fault.
    pub(super) fn of(row: &LockRow) -> Option<(Self, Work)> {
        let (document, scenario) = (row.without_repeats()?, row.document.scenario().ok()?);
        let (survey, work) = Survey::of(&document, Some(lengths(row, &scenario)))?;
        survey.is_granted.then(|| (Self { survey, scenario, as_it_is: OnceLock::new() }, work))
    }

    /// Returns the steps of a run that settles, which can be many times as long as the scenario. Takes one simulation.
    pub(super) fn settled_steps(&self) -> u64 {
        let settled = self.survey.calm.scenario().map_or(0, |calm| Trial::new(&calm).settle().steps);
        self.survey.steps.max(Work::of_run(settled).steps)
    }

    /// The first call takes one simulation.
    pub(super) fn as_it_is(&self, row: &LockRow) -> Option<&Survey> {
        self.as_it_is.get_or_init(|| Some(Survey::of(&row.document, None)?.0)).as_ref()
    }
}

/// Search for a [`Cell`], which can be interrupted after any run.
#[derive(Clone, Debug)]
pub struct CellSearch {
    row: Arc<LockRow>,
    fault: LockFault,
    task: Task<Option<Found>>,
}

impl CellSearch {
    pub(super) fn new(row: &LockRow, fault: LockFault) -> Self {
        let row = Arc::new(row.clone());
        let searched = Arc::clone(&row);
        let body = move |runner: &mut Runner, found: &mut Option<Found>| {
            *found = if fault == LockFault::Failover {
                let [one, all] = LockFault::OF_SERVERS;
                let (one, all) = (search(runner, &searched, one)?, search(runner, &searched, all)?);
                one.zip(all).map(|(one, all)| one.join(all))
            } else {
                search(runner, &searched, fault)?
            };
            Ok(())
        };
        let mut task = Task::new(Work::steps(u64::MAX), None, Arc::new(body));
        task.is_over = row.problem.is_some();
        Self { row, fault, task }
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the cell. `None` until the search is over, and if the lock has a [problem](LockRow::problem) or is
    /// not granted even without a fault.
    pub fn result(&self) -> Option<Cell> {
        Cell::new(&self.row, self.fault, self.task.found.clone()?)
    }

    /// Returns the result of a search that is over as JSON, for [`CellSearch::restore`].
    pub fn save(&self) -> Value {
        self.task.found.as_ref().map_or(Value::Null, Found::save)
    }

    /// Ends the search with the result that a search of the same cell has saved. Returns `None` if that is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.task.found = if state.is_null() { None } else { Some(Found::restore(state)?) };
        self.task.is_over = true;
        Some(())
    }
}

fn search(runner: &mut Runner, row: &LockRow, fault: LockFault) -> Step<Option<Found>> {
    let surveys = runner.ask(&|| Surveys::of(row).map(|(surveys, work)| (Arc::new(surveys), work)))?;
    let Some(surveys) = surveys else { return Ok(None) };
    let mut column = Column::new(row, &surveys, fault, Wanted::WorstRuns);
    column.search(runner)?;
    if let Some(found) = &mut column.found
        && row.is_own()
    {
        end_with_work(runner, row, &mut found.worst)?;
        end_with_work(runner, row, &mut found.idlest)?;
    }
    Ok(column.found)
}

/// Ends the document of a harmless run with the holder's work, if a longer one would look stuck.
fn end_with_work(runner: &mut Runner, row: &LockRow, sample: &mut Sample) -> Step<()> {
    if sample.badness.harm == Harm::None {
        let shown = || document_of(row, sample)?.scenario().ok();
        if let Some(end) = end_of_work(runner, &shown, sample.badness.idle.length)? {
            sample.end = steps(end);
        }
    }
    Ok(())
}

/// Returns the lengths of a row's faults. The scenario of a preset is only as long as the table has made it.
fn lengths(row: &LockRow, scenario: &Scenario) -> Lengths {
    let mut lengths = Lengths::of(scenario);
    lengths.long = row.fault;
    if !row.is_own() && !lengths.has_stated {
        lengths.longest = row.fault;
    }
    lengths
}

/// The search of one column.
pub(super) struct Column<'a> {
    row: &'a LockRow,
    surveys: &'a Surveys,
    fault: LockFault,
    wanted: Wanted,
    pub(super) found: Option<Found>,
    /// The run of the worst sample.
    pub(super) worst_run: Option<Judged>,
    /// A run in which a holder applies its own write twice.
    pub(super) repeat: Option<Hit>,
}

impl<'a> Column<'a> {
    pub(super) const fn new(
        row: &'a LockRow,
        surveys: &'a Surveys,
        fault: LockFault,
        wanted: Wanted,
    ) -> Self {
        Self { row, surveys, fault, wanted, found: None, worst_run: None, repeat: None }
    }

    pub(super) fn search(&mut self, runner: &mut Runner) -> Step<()> {
        let budget = if self.row.is_own() { OWN_CELL } else { Work::steps(u64::MAX) };
        runner.within(budget, |runner| self.try_stages(runner))
    }

    fn try_stages(&mut self, runner: &mut Runner) -> Step<()> {
        let begun = runner.spent;
        self.visit(runner, Self::common)?;
        if self.row.is_own() && !self.is_over() {
            self.visit(runner, Self::of_further_holders)?;
        }
        if !self.is_decided() {
            self.probe(runner)?;
        }
        if !self.is_decided() {
            self.try_joint_faults(runner)?;
        }
        if !self.is_decided() && self.row.is_own() {
            self.try_all_targets(runner)?;
        }
        if let Some(found) = &mut self.found {
            found.runs = runner.spent.runs - begun.runs;
            found.repeated_write = self.repeat.as_ref().map(|hit| faults::repeated_write(&hit.fault));
            if runner.is_spent() && found.worst.badness.harm == Harm::None {
                found.worst.badness.data = Data::Open;
            }
        }
        Ok(())
    }

    /// Returns true if no further run can change the result for the data.
    fn is_decided(&self) -> bool {
        let Some(found) = &self.found else { return true };
        match found.worst.badness.harm {
            Harm::Unjudged | Harm::Effects => true,
            Harm::StaleWrite => self.wanted == Wanted::FirstDamage,
            Harm::None | Harm::NoLock | Harm::LostGrant => false,
        }
    }

    /// Returns true if no further run can change anything that is wanted.
    fn is_over(&self) -> bool {
        self.wanted == Wanted::FirstDamage && self.found.is_some() && self.is_decided()
    }

    const fn survey(&self) -> &'a Survey {
        &self.surveys.survey
    }

    fn common(&self) -> Vec<Entry> {
        self.fault.common(self.survey(), self.surveys.scenario.lock.has_failover())
    }

    fn of_further_holders(&self) -> Vec<Entry> {
        self.common().iter().flat_map(|entry| of_further_holders(entry, self.survey())).collect()
    }

    /// Runs faults at their listed starts, and then between them.
    fn visit(&mut self, runner: &mut Runner, faults: fn(&Self) -> Vec<Entry>) -> Step<()> {
        let mut tour = Tour::new(runner, &self.survey().calm, &|| faults(self), During::Hold)?;
        let runs = (RUNS_PER_FAULT * tour.count()).clamp(RUNS_MIN.0, RUNS_MIN.1);
        let least = runner.spent.plus(Work { runs, steps: COST });
        while runner.spent.runs < least.runs || runner.spent.steps < least.steps {
            let Some(visit) = tour.next(runner)? else { break };
            self.add(&tour, &visit);
            if self.is_over() {
                break;
            }
            if self.wanted == Wanted::WorstRuns {
                self.find_idlest(runner, &tour, &visit)?;
            }
        }
        Ok(())
    }

    /// Runs both ends of a visit's region, if nobody may work there for longer than in any run so far.
    fn find_idlest(&mut self, runner: &mut Runner, tour: &Tour, visit: &Visit) -> Step<()> {
        let Visit { at, judged, region, .. } = *visit;
        let longest = self.found.as_ref().map_or(Span::ZERO, |found| found.idlest.badness.idle.length);
        let is_idler_at_an_end = region.extremes(judged.longest_idle).1.as_micros() > longest.as_micros();
        if is_idler_at_an_end && !judged.ends_idle {
            for end in [at + span(region.after), at.saturating_sub(span(region.before))] {
                if let Some(other) = tour.again(runner, visit, end)? {
                    self.add(tour, &other);
                }
            }
        }
        Ok(())
    }

    /// Tries the faults of the column's kind that hit a worker together with a server.
    fn try_joint_faults(&mut self, runner: &mut Runner) -> Step<()> {
        let is_chosen = |entry: &Entry| {
            entry.fault.form.is_joint()
                && entry.is_long
                && entry.role != Role::Worker
                && self.fault.includes(entry)
        };
        let mut tour =
            Tour::new(runner, &self.survey().calm, &|| self.survey().chosen(&is_chosen), During::Scenario)?;
        for _ in 0..JOINT_STARTS * tour.count() {
            let Some(visit) = tour.next(runner)? else { break };
            self.add_if_worse(Hit::of(tour.entry(&visit), visit.at, visit.judged), false);
            if self.is_decided() {
                break;
            }
        }
        Ok(())
    }

    fn probe(&mut self, runner: &mut Runner) -> Step<()> {
        let is_probed = |entry: &Entry| {
            let has_lengths = matches!(
                entry.fault.form,
                Form::Pause | Form::PauseBeforeSend | Form::CUT_OFF | Form::Delay(..)
            );
            let is_target = entry.role == Role::Holder || (entry.role == Role::Worker && self.row.is_own());
            has_lengths && is_target && entry.is_long && self.fault.includes(entry)
        };
        let probes = runner.ask(&|| {
            let entries = self.survey().chosen(&is_probed).into_iter();
            Some((
                Arc::new(entries.filter_map(|entry| self.survey().probe(entry)).collect::<Vec<_>>()),
                Work::default(),
            ))
        })?;
        let probes = probes.unwrap_or_default();
        let depth = if self.row.is_own() { Depth::MORE_STARTS } else { Depth::QUICK };
        if let Some((probe, (at, size))) = first_damage(runner, probes.iter(), depth)?
            && let Some(hit) = self.survey().hit(runner, &probe.entry, at, span(size))?
        {
            self.add_if_worse(hit, false);
        }
        Ok(())
    }

    /// Tries the faults of the column's kind as `search` does, on the scenario as it is.
    fn try_all_targets(&mut self, runner: &mut Runner) -> Step<()> {
        let Some(survey) = self.surveys.as_it_is(self.row) else { return Ok(()) };
        let is_of_kind = |entry: &Entry| self.fault.includes(entry);
        let count = survey.entries.iter().filter(|entry| is_of_kind(entry)).count() as u64;
        let starts = (OWN_COST / (count * self.survey().steps).max(1)).clamp(OWN_STARTS.0, OWN_STARTS.1);
        let damage = survey.damage(runner, &is_of_kind, starts)?;
        self.repeat = damage.repeat;
        if let Some(hit) = damage.flaw {
            self.add_if_worse(hit, true);
        }
        Ok(())
    }

    fn sample(&self, Hit { fault, role, at, judged }: Hit, repeats_writes: bool) -> Sample {
        let end = steps(judged.end.since(SimTime::ZERO));
        Sample {
            fault,
            role,
            at,
            repeats_writes,
            is_other_fault: false,
            end,
            badness: match self.wanted {
                Wanted::WorstRuns => Badness::of(&judged, &self.surveys.scenario),
                Wanted::FirstDamage => Badness::for_data(&judged, &self.surveys.scenario),
            },
        }
    }

    fn add(&mut self, tour: &Tour, visit: &Visit) {
        let entry = tour.entry(visit);
        let sample = self.sample(Hit::of(entry, visit.at, visit.judged), false);
        if self.found.as_ref().is_none_or(|found| sample.badness > found.worst.badness) {
            self.worst_run = Some(visit.judged);
        }
        let one = Found {
            availability: sample.badness.availability,
            worst: sample.clone(),
            idlest: sample,
            needs_no_fault: self.survey().is_unsafe,
            starts: self.found.as_ref().map_or_else(|| self.claimed_starts(entry), |found| found.starts),
            runs: 1,
            repeated_write: None,
        };
        self.found = Some(match self.found.take() {
            Some(found) => found.join(one),
            None => one,
        });
    }

    /// A claim does not name its holder, so its starts end where there can be two.
    fn claimed_starts(&self, entry: &Entry) -> Steps {
        let (first, mut last) = entry.starts.hold;
        for other in of_further_holders(entry, self.survey()) {
            let (acquired, _) = other.starts.hold;
            last = last.min(acquired - 1);
        }
        (first, last)
    }

    /// Adds a run with another fault than those whose idle times the cell has, if it does more harm.
    fn add_if_worse(&mut self, hit: Hit, repeats_writes: bool) {
        let can_differ = self.row.is_own() || hit.fault.form.is_joint();
        let is_other_fault = can_differ && !self.common().iter().any(|entry| is_like(entry, &hit));
        let judged = hit.judged;
        let sample = Sample { is_other_fault, ..self.sample(hit, repeats_writes) };
        let Some(found) = &mut self.found else { return };
        let is_worse = match self.wanted {
            Wanted::WorstRuns => sample.badness.harm > found.worst.badness.harm,
            Wanted::FirstDamage => sample.badness > found.worst.badness,
        };
        if is_worse {
            found.availability = found.availability.max(sample.badness.availability);
            (found.worst, self.worst_run) = (sample, Some(judged));
        }
    }
}

/// Returns true if a run has the fault of an entry. A pause and a delay can be shorter.
fn is_like(entry: &Entry, hit: &Hit) -> bool {
    let has_any_size = matches!(entry.fault.form.kind(), FaultKind::Pause | FaultKind::Delay);
    match hit.fault.size() {
        Some(size) if has_any_size => {
            let resized = entry.fault.resized(size);
            (resized.form, &resized.on) == (hit.fault.form, &hit.fault.on) && Some(size) <= entry.fault.size()
        }
        _ => entry.fault == hit.fault,
    }
}

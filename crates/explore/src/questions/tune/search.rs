//! Searches the settings that meet goals: round ones that renew as often as now, and the tightest ones.

use document::product::Role;
use document::{Document, Problems, ValueChange};
use kernel::Span;
use serde_json::Value;

use super::conditions::Breach;
use super::evaluations::{Evaluations, Missing};
use super::family::Family;
use super::goals::meets;
use super::{Conflict, Goals, Proposal, Settings, Tuning};
use crate::kit::bisect::bisect;
use crate::kit::search::Search;
use crate::questions::tolerances::{Effort, Figure, Limit, ToleranceSearch};

/// Factor by which the varied setting can exceed the longest goal.
const REACH: u64 = 8;

/// Search for a [`Tuning`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct TuneSearch {
    goals: Goals,
    evaluations: Evaluations,
}

impl TuneSearch {
    /// Starts a search. With only a takeover as the goal, it looks for the settings that survive most.
    ///
    /// # Errors
    /// If there is no goal, if the lock has no settings, or if the document has no tolerances.
    pub fn new(document: &Document, goals: &Goals) -> Result<Self, Problems> {
        ToleranceSearch::of_figures(document, &[], Effort::Quick)?;
        let settings = Settings::of(document)?;
        let refuse = |path, message| Err(document.problem_at(path, message, None).into());
        if settings.list().is_empty() {
            let client = settings.configuration.client();
            let fixed = settings.configuration.settings();
            let why = client.rejection(&fixed, &fixed).map_or_else(String::new, |why| format!(": {why}"));
            return refuse("lock", format!("this lock has no durations to tune{why}"));
        }
        if *goals == Goals::default() {
            return refuse("goals", "expected a fault to survive or a takeover".to_owned());
        }
        Ok(Self { goals: goals.clone(), evaluations: Evaluations::new(settings) })
    }

    pub fn settings(&self) -> &Settings {
        &self.evaluations.settings
    }

    pub fn goals(&self) -> &Goals {
        &self.goals
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.evaluations.advance(runs, &|sheets| Tuner { sheets, goals: &self.goals }.tuning().err())
    }

    /// Returns parts of the search that can advance at the same time. When they are over, there can be further ones.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        let next = self.evaluations.next(&|sheets| Tuner { sheets, goals: &self.goals }.tuning().err());
        next.map_or_else(Vec::new, ToleranceSearch::parts)
    }

    /// Returns the result; `None` until the search is over.
    pub fn result(&self) -> Option<Tuning> {
        Tuner { sheets: &self.evaluations, goals: &self.goals }.tuning().ok().flatten()
    }

    /// Returns the number of simulations so far.
    pub fn runs(&self) -> u64 {
        self.evaluations.runs()
    }

    /// Estimates the fraction of the work that is done, from 0 to below 1.
    pub fn progress(&self) -> f64 {
        (self.evaluations.whole_sheets() / 3.0).min(0.99)
    }

    /// Returns the state as JSON, for [`TuneSearch::restore`].
    pub fn save(&self) -> Value {
        self.evaluations.save()
    }

    /// Continues with a later state of a search with the same document and goals. Returns `None` if the state is
    /// invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.evaluations.restore(state, &|sheets| Tuner { sheets, goals: &self.goals }.tuning().err())
    }
}

/// Returns valid settings that meet the goals, keep the margin and renew as often as now; `None` if there are none.
/// They are the first option of a [`TuneSearch`], without its data sheets.
pub fn settings_for(document: &Document, goals: &Goals) -> Option<Vec<ValueChange>> {
    settings_with_runs(document, goals).0
}

/// Returns the result of [`settings_for`], and the number of its simulations.
pub(crate) fn settings_with_runs(document: &Document, goals: &Goals) -> (Option<Vec<ValueChange>>, u64) {
    let Ok(TuneSearch { evaluations: mut sheets, .. }) = TuneSearch::new(document, goals) else {
        return (None, 0);
    };
    sheets.advance(u64::MAX, &|sheets| Tuner { sheets, goals }.usual().err());
    let values = Tuner { sheets: &sheets, goals }.usual().ok().flatten();
    (values.map(|values| sheets.settings.changes(&values)), sheets.runs())
}

/// The search as a function of the sheets that are known.
#[derive(Clone, Copy)]
pub(super) struct Tuner<'a> {
    pub(super) sheets: &'a Evaluations,
    pub(super) goals: &'a Goals,
}

impl<'a> Tuner<'a> {
    pub(super) fn family(&self) -> Option<Family<'a>> {
        Family::round(&self.sheets.settings, self.goals.of(Figure::Latency))
    }

    fn tuning(&self) -> Result<Option<Tuning>, Missing> {
        let Some(before) = self.sheets.sheet(None, &Figure::ALL, Effort::Full)?.cloned() else {
            return Ok(None);
        };
        let (settings, mut proposals) = (&self.sheets.settings, Vec::new());
        if self.goals.are_met(&before) {
            let is_sound = settings.lint_error(&settings.values()).is_none();
            proposals.extend(self.proposal(is_sound.then(|| settings.values()))?);
        } else if let Some(family) = self.family().map(Family::tight) {
            let (usual, tight) = (self.usual()?, self.meeting_all(&family)?);
            proposals.extend(self.proposal(usual.clone())?);
            proposals.extend(self.proposal(tight.filter(|tight| Some(tight) != usual.as_ref()))?);
            if proposals.is_empty() {
                let (reason, mut nearest) = self.conflict(&family, &before)?;
                nearest.retain(|proposal| proposal.values != settings.values());
                let conflict = Conflict {
                    reason,
                    settings: Settings::clone(settings),
                    goals: self.goals.clone(),
                    margin: before.margin,
                };
                return Ok(Some(Tuning { before, proposals, conflict: Some(conflict), nearest }));
            }
        }
        Ok(Some(Tuning { before, proposals, conflict: None, nearest: Vec::new() }))
    }

    /// Returns the settings that renew as often as now: round ones, unless only others meet the goals or spare the
    /// servers a change.
    fn usual(&self) -> Result<Option<Vec<Span>>, Missing> {
        let (settings, Some(family)) = (&self.sheets.settings, self.family()) else { return Ok(None) };
        let tick = settings.pick(&settings.values(), Role::Tick);
        let spares_servers = |values: &Vec<Span>| settings.pick(values, Role::Tick) == tick;
        let round = self.meeting_all(&family)?;
        if round.as_ref().is_some_and(spares_servers) {
            return Ok(round);
        }
        let fine = self.meeting_all(&family.fine())?;
        Ok(if round.is_none() || fine.as_ref().is_some_and(spares_servers) { fine } else { round })
    }

    pub(super) fn proposal(&self, values: Option<Vec<Span>>) -> Result<Option<Proposal>, Missing> {
        let (settings, Some(values)) = (&self.sheets.settings, values) else { return Ok(None) };
        let changed = Some(&values[..]).filter(|values| *values != settings.values());
        let sheet = self.sheets.sheet(changed, &Figure::ALL, Effort::Full)?;
        Ok(sheet.zip(settings.with(&values).ok()).map(|(sheet, document)| Proposal {
            goals: self.goals.clone(),
            set: settings.changes(&values),
            snippets: settings.snippets(&values),
            values,
            document,
            tolerances: sheet.clone(),
        }))
    }

    pub(super) fn meeting_all(&self, family: &Family<'_>) -> Result<Option<Vec<Span>>, Missing> {
        let found =
            if self.goals.survive.is_empty() { self.in_time(family)? } else { self.surviving(family)? };
        let Some(values) = found else { return Ok(None) };
        let is_late = self.goals.takeover.is_some() && self.is_in_time(&values, Effort::Full)? != Some(true);
        Ok((!is_late && self.keeps_exclusion(&values)?).then_some(values))
    }

    /// Returns `None` if the values are invalid.
    pub(super) fn is_in_time(&self, values: &[Span], effort: Effort) -> Result<Option<bool>, Missing> {
        let sheet = self.sheets.sheet(Some(values), &[Figure::TakeoverCrash], effort)?;
        let sheet = sheet.filter(|sheet| sheet.figures[0].limit != Limit::NotApplicable);
        Ok(sheet.map(|sheet| self.goals.is_in_time(sheet)))
    }

    fn keeps_exclusion(&self, values: &[Span]) -> Result<bool, Missing> {
        Ok(self.breach(values)?.is_none())
    }

    /// Returns the way in which values are less safe than the current ones: `lint` finds an error in them, only they let
    /// two workers act at once, or they leave a smaller share of the lease as the margin.
    pub(super) fn breach(&self, values: &[Span]) -> Result<Option<Breach>, Missing> {
        if let Some(error) = self.sheets.settings.lint_error(values) {
            return Ok(Some(Breach::Lint(Box::new(error))));
        }
        let margin_without_overlap = |values, effort| {
            let sheet = self.sheets.sheet(values, &[Figure::Overlap], effort)?;
            Ok(sheet.filter(|sheet| meets(sheet, Figure::Overlap, Span::ZERO)).and_then(|sheet| sheet.margin))
        };
        let Some(before) = margin_without_overlap(None, Effort::Full)? else { return Ok(None) };
        // A thorough search can only find a longer overlap and a smaller margin.
        for effort in [Effort::Quick, Effort::Full] {
            match margin_without_overlap(Some(values), effort)? {
                None => return Ok(Some(Breach::Overlap)),
                Some(after) if after.ppm < before.ppm => return Ok(Some(Breach::Margin { before, after })),
                Some(_) => {}
            }
        }
        Ok(None)
    }

    pub(super) fn figures(&self) -> Vec<Figure> {
        self.goals.survive.iter().map(|(figure, _)| *figure).collect()
    }

    /// Returns the round values that are within reach of the faults to survive, and the place of the longest fault.
    pub(super) fn candidates(&self, family: &Family<'_>) -> (Vec<Span>, usize) {
        let longest = self.goals.survive.iter().map(|(_, time)| *time).max().unwrap_or_default();
        let grid = family.grid(longest.times(REACH).max(family.varied.value).max(family.varied.least));
        let start = grid.partition_point(|value| *value < longest);
        (grid, start)
    }

    /// Returns the shortest settings that survive the faults; if possible, those that also keep the exclusion.
    pub(super) fn surviving(&self, family: &Family<'_>) -> Result<Option<Vec<Span>>, Missing> {
        let ((grid, start), figures) = (self.candidates(family), self.figures());
        let survives = |place: usize, effort| {
            let sheet = self.sheets.sheet(Some(&family.values(grid[place])), &figures, effort)?;
            Ok(sheet.is_some_and(|sheet| self.goals.is_survived(sheet)))
        };
        // Nobody shortens a setting in order to survive more.
        let keeps_current = family.is_round && self.goals.takeover.is_none();
        let floor = grid.partition_point(|value| keeps_current && *value < family.varied.value);
        // A thorough search can only find a shorter fault that is not survived.
        let least = first(floor, start, grid.len(), &|place| survives(place, Effort::Quick))?;
        let place = first(least, least, grid.len(), &|place| survives(place, Effort::Full))?;
        // A holder that does not count its lease needs one that outlasts its attempts.
        let excludes = |place: usize| self.keeps_exclusion(&family.values(grid[place]));
        let end = if family.varied.role == Role::Lease { grid.len() } else { place };
        let exclusive = first(place, place, end, &excludes)?;
        Ok(grid.get(exclusive).or(grid.get(place)).map(|value| family.values(*value)))
    }

    /// Returns the longest settings whose takeover is in time.
    pub(super) fn in_time(&self, family: &Family<'_>) -> Result<Option<Vec<Span>>, Missing> {
        let mut grid = family.grid(self.goals.takeover.unwrap_or_default());
        grid.reverse();
        // Values that are too short can be invalid.
        let is_short =
            |place: usize, effort| Ok(self.is_in_time(&family.values(grid[place]), effort)? != Some(false));
        let least = first(0, 0, grid.len(), &|place| is_short(place, Effort::Quick))?;
        let place = first(least, least, grid.len(), &|place| is_short(place, Effort::Full))?;
        let Some(values) = grid.get(place).map(|value| family.values(*value)) else { return Ok(None) };
        Ok(self.is_in_time(&values, Effort::Full)?.map(|_| values))
    }
}

/// Condition for a place in a list of values.
type Holds<'a> = &'a dyn Fn(usize) -> Result<bool, Missing>;

/// [Bisects](bisect) the places in `from..end`, beginning at `guess`.
fn first(from: usize, guess: usize, end: usize, holds: Holds<'_>) -> Result<usize, Missing> {
    let test = &mut |place, _| Ok((holds(place as usize)?, (place, place)));
    Ok(bisect((from as u64, end as u64), Some((guess as u64, 1)), test)? as usize)
}

//! Searches the round settings that meet goals with the shortest takeover.

use document::product::Role;
use document::{Document, Problems, ValueChange};
use kernel::Span;
use serde_json::Value;

use super::evaluations::{Evaluations, Missing};
use super::family::Family;
use super::goals::meets;
use super::{Goals, Proposal, Settings, Tuning};
use crate::{Effort, Figure, Limit, ToleranceSearch};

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
        if settings.list().is_empty() {
            let client = settings.configuration.client();
            let fixed = settings.configuration.settings();
            let why = client.rejection(&fixed, &fixed).map_or_else(String::new, |why| format!(": {why}"));
            return Err(document
                .problem_at("lock", format!("this lock has no durations to tune{why}"), None)
                .into());
        }
        if *goals == Goals::default() {
            return Err(document
                .problem_at("goals", "expected a fault to survive or a takeover", None)
                .into());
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

/// Returns round, valid settings that meet the goals and renew as often as now; `None` if there are none. This is
/// the search of [`TuneSearch`] without its data sheets.
pub fn settings_for(document: &Document, goals: &Goals) -> Option<Vec<ValueChange>> {
    let mut sheets = TuneSearch::new(document, goals).ok()?.evaluations;
    let values = |sheets: &Evaluations| {
        let tuner = Tuner { sheets, goals };
        tuner.families().last().map_or(Ok(None), |family| tuner.meeting_all(family))
    };
    sheets.advance(u64::MAX, &|sheets| values(sheets).err());
    Some(sheets.settings.changes(&values(&sheets).ok()??))
}

/// The search as a function of the sheets that are known.
#[derive(Clone, Copy)]
pub(super) struct Tuner<'a> {
    pub(super) sheets: &'a Evaluations,
    pub(super) goals: &'a Goals,
}

impl<'a> Tuner<'a> {
    fn families(&self) -> Vec<Family<'a>> {
        Family::all(&self.sheets.settings, self.goals.of(Figure::Latency))
    }

    fn tuning(&self) -> Result<Option<Tuning>, Missing> {
        let Some(before) = self.sheets.sheet(None, &Figure::ALL, Effort::Full)?.cloned() else {
            return Ok(None);
        };
        let fine: Vec<Family<'_>> = self.families().into_iter().map(Family::fine).collect();
        let mut proposals = self.proposals(&self.families())?;
        if proposals.is_empty() {
            proposals = self.proposals(&fine)?;
        }
        if proposals.is_empty() && self.goals.are_met(&before) {
            proposals.extend(self.proposal(Some(self.sheets.settings.values()))?);
        }
        if !self.goals.survive.is_empty() {
            let takeover = |proposal: &Proposal| proposal.tolerances.time(Figure::TakeoverCrash);
            kernel::order::by_key(&mut proposals, |proposal| {
                (takeover(proposal).is_none(), takeover(proposal))
            });
        }
        let (conflict, nearest) = match fine.first().filter(|_| proposals.is_empty()) {
            Some(family) => self.conflict(family, &before).map(|(why, nearest)| (Some(why), nearest))?,
            None => (None, Vec::new()),
        };
        Ok(Some(Tuning { before, proposals, conflict, nearest }))
    }

    fn proposals(&self, families: &[Family<'_>]) -> Result<Vec<Proposal>, Missing> {
        let mut proposals: Vec<Proposal> = Vec::new();
        for family in families {
            let values = self.meeting_all(family)?;
            let is_new = |values: &Vec<Span>| proposals.iter().all(|other| other.values != *values);
            proposals.extend(self.proposal(values.filter(is_new))?);
        }
        Ok(proposals)
    }

    pub(super) fn proposal(&self, values: Option<Vec<Span>>) -> Result<Option<Proposal>, Missing> {
        let (settings, Some(values)) = (&self.sheets.settings, values) else { return Ok(None) };
        let sheet = self.sheets.sheet(Some(&values), &Figure::ALL, Effort::Full)?;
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
        let is_in_time =
            self.goals.takeover.is_none() || self.is_in_time(&values, Effort::Full)? == Some(true);
        Ok((is_in_time && self.keeps_exclusion(&values)?).then_some(values))
    }

    /// Returns `None` if the values are invalid.
    fn is_in_time(&self, values: &[Span], effort: Effort) -> Result<Option<bool>, Missing> {
        let sheet = self.sheets.sheet(Some(values), &[Figure::TakeoverCrash], effort)?;
        Ok(sheet
            .filter(|sheet| sheet.figures[0].limit != Limit::NotApplicable)
            .map(|sheet| self.goals.is_in_time(sheet)))
    }

    /// Returns false if two workers can act at once with these values, but not with the current ones.
    pub(super) fn keeps_exclusion(&self, values: &[Span]) -> Result<bool, Missing> {
        let overlaps = |values| {
            let sheet = self.sheets.sheet(values, &[Figure::Overlap], Effort::Full)?;
            Ok(sheet.is_none_or(|sheet| !meets(sheet, Figure::Overlap, Span::ZERO)))
        };
        Ok(!overlaps(Some(values))? || overlaps(None)?)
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
        // A thorough search can only find a shorter fault that is not survived.
        let least = first(0, start, grid.len(), &|place| survives(place, Effort::Quick))?;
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

/// Returns the first place in `from..end` at which a condition holds that holds at all later ones; `end` if there is
/// none. Starts at `guess`, so that places far above the answer, whose runs are long, are not examined.
fn first(
    mut from: usize,
    guess: usize,
    mut end: usize,
    holds: &dyn Fn(usize) -> Result<bool, Missing>,
) -> Result<usize, Missing> {
    let (mut next, mut step, mut is_bounded) = (guess, 1, false);
    while from < end {
        let place = if is_bounded { from.midpoint(end) } else { next.min(end - 1) };
        if holds(place)? {
            (end, is_bounded) = (place, true);
        } else {
            (from, next, step) = (place + 1, place + step, step * 2);
        }
    }
    Ok(end)
}

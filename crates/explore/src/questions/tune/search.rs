//! The search for settings, as a caller advances it.

use document::{Document, Problems, ValueChange};

use super::sheets::Sheets;
use super::tuner::Tuner;
use super::{Goals, Settings, Tuning};
use crate::kit::lab::{Shared, Task};
use crate::kit::search::{Search, Work};
use crate::questions::tolerances::{Figure, Sheet};

/// Search for a [`Tuning`], which can be interrupted at any time.
#[derive(Debug)]
pub struct TuneSearch {
    goals: Goals,
    sheets: Sheets,
    result: Shared<Option<Tuning>>,
    task: Task,
}

impl TuneSearch {
    /// Starts a search. With only a takeover as the goal, it looks for the settings that survive most.
    ///
    /// # Errors
    /// If there is no goal, if the lock has no settings, or if the document has no tolerances.
    pub fn new(document: &Document, goals: &Goals) -> Result<Self, Problems> {
        Ok(Self::with(sheets_for(document, goals)?, goals))
    }

    /// Starts a search for the same settings and hazards, with far fewer runs. Its sheets have only the figures of the goals,
    /// the takeover after a crash, the overlap, and a first value of the risk from a pause.
    ///
    /// # Errors
    /// See [`TuneSearch::new`].
    pub fn brief(document: &Document, goals: &Goals) -> Result<Self, Problems> {
        let mut sheets = sheets_for(document, goals)?;
        let is_read =
            |figure| matches!(figure, Figure::TakeoverCrash | Figure::Overlap) || goals.of(figure).is_some();
        sheets.figures.retain(|figure| is_read(*figure));
        Ok(Self::with(sheets, goals))
    }

    fn with(sheets: Sheets, goals: &Goals) -> Self {
        let result = Shared::default();
        let shared = (sheets.clone(), goals.clone(), result.clone());
        let task = Task::new(Work::ANY, |lab| async move {
            let (sheets, goals, result) = &shared;
            result.set(Tuner { lab: &lab, sheets, goals }.tuning().await);
        });
        Self { goals: goals.clone(), sheets, result, task }
    }

    pub fn settings(&self) -> &Settings {
        &self.sheets.settings
    }

    pub fn goals(&self) -> &Goals {
        &self.goals
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns parts of the search that can advance at the same time. When they are over, there can be further ones.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        self.task.parts()
    }

    /// Returns the result; `None` until the search is over.
    pub fn result(&self) -> Option<Tuning> {
        self.result.get()
    }

    /// Returns the number of simulations so far.
    pub fn runs(&self) -> u64 {
        self.task.spent().runs
    }

    /// Estimates the fraction of the work that is done, from 0 to below 1.
    pub fn progress(&self) -> f64 {
        (self.sheets.progress() / 3.0).min(0.99)
    }
}

/// Checks that a search makes sense.
fn sheets_for(document: &Document, goals: &Goals) -> Result<Sheets, Problems> {
    let own = Sheet::of(document)?;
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
    Ok(Sheets::new(settings, Some(own)))
}

/// Returns valid settings that meet the goals, keep the margin and renew as often as now; `None` if there are none.
/// They are the first option of a [`TuneSearch`], without its data sheets.
pub fn settings_for(document: &Document, goals: &Goals) -> Option<Vec<ValueChange>> {
    settings_with_runs(document, goals).0
}

/// Returns the result of [`settings_for`], and the number of its simulations.
pub(crate) fn settings_with_runs(document: &Document, goals: &Goals) -> (Option<Vec<ValueChange>>, u64) {
    let Ok(sheets) = sheets_for(document, goals) else { return (None, 0) };
    let changes = Shared::default();
    let (goals, result) = (goals.clone(), changes.clone());
    let mut task = Task::new(Work::ANY, |lab| async move {
        let values = Tuner { lab: &lab, sheets: &sheets, goals: &goals }.usual().await;
        result.set(values.map(|values| sheets.settings.changes(&values)));
    });
    task.advance(u64::MAX);
    (changes.get(), task.spent().runs)
}

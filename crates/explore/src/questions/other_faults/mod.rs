//! Searches for another fault that breaks a scenario whose own run does no damage.
//!
//! [`OtherFaultSearch`] has the cells of the [first row](system) of the table of remedies, and ends at the first one with
//! damage. It begins with a [`SafetySearch`], which gives the verdict its tone and finds the shortest pause.

mod breaking_run;

use std::sync::{Arc, OnceLock};

use document::model::Scenario;
use document::{Document, Problems};
use scenario::Verdict;
use serde_json::{Value, json};

pub use self::breaking_run::BreakingRun;
pub(crate) use self::breaking_run::Difference;
use crate::kit::cell::FixCell;
use crate::kit::covered::Covered;
use crate::kit::lab::{Lab, Task};
use crate::kit::mark::Mark;
use crate::kit::search::{Search as _, Work};
use crate::kit::strip::forget_snapshots;
use crate::kit::violation::{Sought, Violation};
use crate::questions::safety::{Safety, SafetySearch};
use crate::questions::system::{self, FixColumn, System};

/// Simulation steps of the search for the shortest pause.
const SAFETY_STEPS: u64 = 50_000_000;

/// Summary of cells in which no lock or fence could prevent damage.
#[derive(Clone, Debug)]
pub(crate) struct Summary {
    /// The greatest mark without [`FixColumn::OwnRetry`]'s damage, and the first column that has it.
    pub(crate) worst: (Mark, FixColumn),
    /// True if a fault makes a holder apply its own write twice, which is no flaw of the lock.
    pub(crate) repeats_write: bool,
    pub(crate) covered: Covered,
}

impl Summary {
    fn of(column: FixColumn, cell: Option<&FixCell>, scenario: &Scenario) -> Self {
        let cell = cell.map(|cell| cell.clone().with_evidence(&column.evidence(scenario)));
        let cell = cell.as_ref();
        let repeats_write = cell.is_some_and(FixCell::is_own_retry);
        let mark = if repeats_write { Mark::NoneFound } else { cell.map_or(Mark::Unknown, FixCell::mark) };
        Self {
            worst: (mark, column),
            repeats_write,
            covered: cell.and_then(|cell| cell.covered.clone()).unwrap_or_default(),
        }
    }

    fn join(mut self, later: Self) -> Self {
        if later.worst.0 > self.worst.0 {
            self.worst = later.worst;
        }
        self.repeats_write |= later.repeats_write;
        self.covered = Covered::together([&self.covered, &later.covered]).unwrap_or_default();
        self
    }
}

/// Search for a [`BreakingRun`], which can be interrupted at any time.
#[derive(Debug)]
pub struct OtherFaultSearch {
    pub(crate) scenario: Scenario,
    findings: Arc<Findings>,
    task: Task,
}

/// The search writes each of them once.
#[derive(Debug, Default)]
struct Findings {
    safety: OnceLock<Safety>,
    /// The cells that do not depend on the document's faults.
    singles: OnceLock<Summary>,
    /// All cells.
    row: OnceLock<Summary>,
    found: OnceLock<Found>,
}

#[derive(Debug)]
struct Found {
    column: FixColumn,
    run: BreakingRun,
    /// See [`OtherFaultSearch::retry`].
    retry: Option<Verdict>,
}

impl OtherFaultSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document) -> Result<Self, Problems> {
        let (scenario, findings) = (document.scenario()?, Arc::default());
        let (system, columns) = (Arc::new(System::new(document.clone())), system::columns(&scenario));
        let task = Task::new(Work::ANY, |lab| search(lab, system, columns, Arc::clone(&findings)));
        Ok(Self { scenario, findings, task })
    }

    /// Returns the results that do not depend on the document's faults, as JSON.
    pub fn save(&self) -> Value {
        let singles =
            self.findings.singles.get().map(|Summary { worst: (mark, column), repeats_write, covered }| {
                json!({
                    "mark": Mark::ALL.iter().position(|one| one == mark),
                    "column": system::columns(&self.scenario).iter().position(|one| one == column),
                    "repeats_write": repeats_write,
                    "coverage": covered.save(),
                })
            });
        json!([self.findings.safety.get().map(Safety::save), singles])
    }

    /// Lets a search that has not begun skip the work that one for a document with the same [subject](SafetySearch::subject) has
    /// [saved](Self::save).
    #[must_use]
    pub fn resuming(self, saved: &Value) -> Self {
        let singles = || {
            let index = |key: &str| usize::try_from(saved[1][key].as_u64()?).ok();
            let column = *system::columns(&self.scenario).get(index("column")?)?;
            Some(Summary {
                worst: (*Mark::ALL.get(index("mark")?)?, column),
                repeats_write: saved[1]["repeats_write"].as_bool()?,
                covered: Covered::restore(&saved[1]["coverage"])?,
            })
        };
        if let Some(safety) = Safety::restore(&saved[0]) {
            self.findings.safety.get_or_init(|| safety);
        }
        if let Some(singles) = singles() {
            self.findings.singles.get_or_init(|| singles);
        }
        self
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.is_over() {
                break;
            }
            self.task.advance(1);
        }
        if self.is_over() {
            self.task.cancel();
            forget_snapshots();
        }
        self.is_over()
    }

    pub fn is_over(&self) -> bool {
        self.found().is_some() || self.task.is_over()
    }

    pub fn found(&self) -> Option<&BreakingRun> {
        Some(&self.findings.found.get()?.run)
    }

    /// Returns the verdict of that run, if it shows no flaw of the lock, but only a holder that repeats its own write.
    pub(crate) fn retry(&self) -> Option<Verdict> {
        self.findings.found.get()?.retry
    }

    /// Returns the summary of all cells, if none of them has a breaking run.
    pub(crate) fn row(&self) -> Option<&Summary> {
        self.findings.row.get()
    }

    /// Returns the cell of the table of remedies that the [summary](Self::summary) is about: its column in the first row, and
    /// its mark. Returns `None` until the search is over, and if none was found in any cell.
    pub fn cell(&self) -> Option<(FixColumn, Mark)> {
        if let Some(Found { column, run, .. }) = self.findings.found.get() {
            return Some((*column, if run.is_unsafe { Mark::Damage } else { Mark::GrantedTwice }));
        }
        let Summary { worst: (mark, column), repeats_write, .. } = *self.row()?;
        if repeats_write {
            return Some((FixColumn::OwnRetry, Mark::Damage));
        }
        (mark != Mark::NoneFound).then_some((column, mark))
    }

    /// Returns the result for pauses and partitions of a worker, which is the first that the search has.
    pub fn safety(&self) -> &Safety {
        self.findings.safety.get().unwrap_or(&Safety::Unknown)
    }

    /// Returns true if the search has tried each of its faults, and has judged runs without finding a violation.
    pub fn has_found_none(&self) -> bool {
        let is_warned = matches!(self.safety(), Safety::Exposed { .. } | Safety::Damaged);
        let has_tried_all = self
            .row()
            .is_some_and(|row| !matches!(row.worst.0, Mark::Unknown | Mark::NotDone | Mark::Damage));
        self.found().is_none() && has_tried_all && !is_warned
    }
}

/// Searches what `findings` lack. The caller ends it as soon as they have a run.
async fn search(lab: Lab, system: Arc<System>, mut columns: Vec<FixColumn>, findings: Arc<Findings>) {
    let document = &system.document;
    if findings.safety.get().is_none()
        && let Ok(mut search) = SafetySearch::new(document, SAFETY_STEPS)
    {
        lab.finish(&mut search).await;
        findings.safety.get_or_init(|| search.result());
    }
    let of_safety = findings.safety.get().and_then(|safety| BreakingRun::of_safety(document, safety));
    let longer = || Some((FixColumn::ThisRun, BreakingRun::longer(document)?));
    if let Some((column, run)) = of_safety.or_else(longer) {
        return findings.note(column, run);
    }
    if findings.singles.get().is_some() {
        columns.retain(|column| *column == FixColumn::OtherStarts);
    }
    let mut parts = Vec::new();
    for column in columns {
        let (system, findings) = (Arc::clone(&system), Arc::clone(&findings));
        parts.push(lab.part(0, Work::ANY, move |lab| async move {
            let cell = system.cell(&lab, column).await;
            let damage = cell.as_ref().filter(|cell| cell.fails() && !cell.is_own_retry());
            if let Some(run) = damage.and_then(|cell| BreakingRun::of_cell(&system, cell)) {
                findings.note(column, run);
            }
            (column, cell)
        }));
    }
    findings.sum_up(&system, &lab.all(parts).await);
}

impl Findings {
    /// Keeps the first run that is found. Takes one simulation.
    fn note(&self, column: FixColumn, run: BreakingRun) {
        let settled = run.document.scenario().ok().map(|scenario| Sought::AnyViolation.settle(&scenario));
        let retry = settled.filter(|(_, violation)| *violation == Some(Violation::RepeatedWrite));
        self.found.get_or_init(|| Found { column, run, retry: retry.map(|(judged, _)| judged.verdict) });
    }

    /// Takes the results of all cells. Without damage, a lost grant is the violation that was sought.
    fn sum_up(&self, system: &System, cells: &[(FixColumn, Option<FixCell>)]) {
        let lost_grant = |(column, cell): &(FixColumn, Option<FixCell>)| {
            let cell = cell.as_ref().filter(|cell| cell.loses_grant() && !cell.is_own_retry())?;
            Some((*column, BreakingRun::of_cell(system, cell)?))
        };
        if let Some((column, run)) = cells.iter().find_map(lost_grant) {
            self.note(column, run);
        }
        let Ok(scenario) = system.document.scenario() else { return };
        let (own, singles): (Vec<Summary>, Vec<Summary>) = cells
            .iter()
            .map(|(column, cell)| Summary::of(*column, cell.as_ref(), &scenario))
            .partition(|cell| cell.worst.1 == FixColumn::OtherStarts);
        let singles = self.singles.get().cloned().into_iter().chain(singles).reduce(Summary::join);
        if let Some(singles) = singles.filter(|_| self.found.get().is_none()) {
            let singles = self.singles.get_or_init(|| singles).clone();
            self.row.get_or_init(|| own.into_iter().fold(singles, Summary::join));
        }
    }
}

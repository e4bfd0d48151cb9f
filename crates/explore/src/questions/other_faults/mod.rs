//! Searches for another fault that breaks a scenario whose own run does no damage.
//!
//! [`OtherFaultSearch`] has the cells of the [first row](system) of the table of remedies, and ends at the first one with
//! damage. It begins with a [`SafetySearch`], which gives the verdict its tone and finds the shortest pause.

mod breaking_run;

use std::sync::Arc;

use document::model::Scenario;
use document::{Document, Problems};
use scenario::Verdict;
use serde_json::{Value, json};

pub use self::breaking_run::BreakingRun;
pub(crate) use self::breaking_run::Difference;
use crate::kit::covered::Covered;
use crate::kit::mark::Mark;
use crate::kit::runner::{Runner, Task, Work};
use crate::kit::search::Search as _;
use crate::kit::snapshots;
use crate::kit::violation::{Sought, Violation};
use crate::questions::fixes::{FixColumn, system};
use crate::questions::locks::{OwnLock, Shown};
use crate::questions::safety::{Safety, SafetySearch};

/// Simulation steps of the search for the shortest pause.
const SAFETY_STEPS: u64 = 50_000_000;
/// Number of runs of a cell before the next one has its turn.
const TURN: u64 = 25;

/// The stages in their order.
#[derive(Clone, Debug)]
enum Stage {
    Start,
    /// Pauses and partitions of a worker.
    Holders(Box<SafetySearch>),
    /// The document's own run, continued until it has settled.
    LongerRun,
    Cells(Vec<(FixColumn, Task<Option<Shown>>)>),
    Over,
}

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
    fn of(column: FixColumn, cell: Option<&Shown>) -> Self {
        let repeats_write = cell.is_some_and(|cell| cell.is_own_retry);
        let mark = if repeats_write { Mark::NoneFound } else { cell.map_or(Mark::Unknown, |cell| cell.mark) };
        Self {
            worst: (mark, column),
            repeats_write,
            covered: cell.map(|cell| cell.covered.clone()).unwrap_or_default(),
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
#[derive(Clone, Debug)]
pub struct OtherFaultSearch {
    document: Document,
    pub(crate) scenario: Scenario,
    stage: Stage,
    safety: Option<Safety>,
    /// The cells that do not depend on the document's faults.
    singles: Option<Summary>,
    /// All cells.
    pub(crate) row: Option<Summary>,
    found: Option<(FixColumn, BreakingRun)>,
    /// Verdict of that run, if it shows no flaw of the lock, but only a holder that repeats its own write.
    pub(crate) retry: Option<Verdict>,
}

impl OtherFaultSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        Ok(Self {
            document: document.clone(),
            scenario,
            stage: Stage::Start,
            safety: None,
            singles: None,
            row: None,
            found: None,
            retry: None,
        })
    }

    /// Returns the results that do not depend on the document's faults, as JSON.
    pub fn save(&self) -> Value {
        let singles =
            self.singles.as_ref().map(|Summary { worst: (mark, column), repeats_write, covered }| {
                json!({
                    "mark": Mark::ALL.iter().position(|one| one == mark),
                    "column": system::columns(&self.scenario).iter().position(|one| one == column),
                    "repeats_write": repeats_write,
                    "coverage": covered.save(),
                })
            });
        json!([self.safety.as_ref().map(Safety::save), singles])
    }

    /// Skips the work that a search for a document with the same [subject](SafetySearch::subject) has [saved](Self::save).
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
        Self { safety: Safety::restore(&saved[0]), singles: singles(), ..self }
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.is_over() {
                break;
            }
            if let Some(next) = self.step() {
                self.stage = next;
            }
            self.retry = self.found().and_then(|found| only_retry(&found.document));
        }
        if self.is_over() {
            snapshots::forget();
        }
        self.is_over()
    }

    pub fn is_over(&self) -> bool {
        self.found.is_some() || matches!(self.stage, Stage::Over)
    }

    pub fn found(&self) -> Option<&BreakingRun> {
        self.found.as_ref().map(|(_, run)| run)
    }

    /// Returns the cell of the table of remedies that the [summary](Self::summary) is about: its column in the first row, and
    /// its mark. Returns `None` until the search is over, and if none was found in any cell.
    pub fn cell(&self) -> Option<(FixColumn, Mark)> {
        if let Some((column, run)) = &self.found {
            return Some((*column, if run.is_unsafe { Mark::Damage } else { Mark::GrantedTwice }));
        }
        let Summary { worst: (mark, column), repeats_write, .. } = *self.row.as_ref()?;
        if repeats_write {
            return Some((FixColumn::OwnRetry, Mark::Damage));
        }
        (mark != Mark::NoneFound).then_some((column, mark))
    }

    /// Returns the result for pauses and partitions of a worker, which is the first that the search has.
    pub fn safety(&self) -> &Safety {
        self.safety.as_ref().unwrap_or(&Safety::Unknown)
    }

    /// Returns true if the search has tried each of its faults, and has judged runs without finding a violation.
    pub fn has_found_none(&self) -> bool {
        let is_warned = matches!(self.safety(), Safety::Exposed { .. } | Safety::Damaged);
        let has_tried_all = self
            .row
            .as_ref()
            .is_some_and(|row| !matches!(row.worst.0, Mark::Unknown | Mark::NotDone | Mark::Damage));
        self.found.is_none() && has_tried_all && !is_warned
    }

    /// Advances the current stage. Returns the next one if it is over.
    fn step(&mut self) -> Option<Stage> {
        match &mut self.stage {
            Stage::Start if self.safety.is_some() => Some(self.after_holders()),
            Stage::Start => {
                let search = SafetySearch::new(&self.document, SAFETY_STEPS);
                Some(search.map_or(Stage::LongerRun, |search| Stage::Holders(Box::new(search))))
            }
            Stage::Holders(search) => {
                if !search.advance(1) {
                    return None;
                }
                self.safety = Some(search.result().clone());
                Some(self.after_holders())
            }
            Stage::LongerRun => {
                self.found = BreakingRun::longer(&self.document).map(|run| (FixColumn::ThisRun, run));
                Some(self.cells_stage())
            }
            Stage::Cells(cells) => {
                let open = cells.iter_mut().filter(|(_, task)| !task.is_over);
                let Some((column, task)) = open.min_by_key(|(_, task)| task.runner.spent.runs / TURN) else {
                    let cells = cells.drain(..).map(|(column, task)| (column, task.found)).collect();
                    self.sum_up(cells);
                    return Some(Stage::Over);
                };
                task.advance(1);
                if let Some(cell) = &task.found
                    && cell.mark == Mark::Damage
                    && !cell.is_own_retry
                {
                    self.found = BreakingRun::of_cell(&self.document, cell).map(|run| (*column, run));
                }
                None
            }
            Stage::Over => None,
        }
    }

    fn after_holders(&mut self) -> Stage {
        self.found = BreakingRun::of_safety(&self.document, self.safety());
        Stage::LongerRun
    }

    /// Starts the cells whose results are not known. Takes a few simulations.
    fn cells_stage(&self) -> Stage {
        let mut columns = system::columns(&self.scenario);
        let mut lock = None;
        if self.singles.is_some() {
            columns.retain(|column| *column == FixColumn::OtherStarts);
        } else {
            lock = OwnLock::of(&self.document);
        }
        let shared = Arc::new((self.document.clone(), lock));
        let start = |column: FixColumn| {
            let shared = Arc::clone(&shared);
            let body = move |runner: &mut Runner, cell: &mut Option<Shown>| {
                let (document, lock) = &*shared;
                *cell = system::search(runner, document, lock.as_ref(), column, None)?;
                Ok(())
            };
            (column, Task::new(Work::steps(u64::MAX), None, Arc::new(body)))
        };
        Stage::Cells(columns.into_iter().map(start).collect())
    }

    /// Takes the results of all cells. Without damage, a lost grant is the violation that was sought.
    fn sum_up(&mut self, cells: Vec<(FixColumn, Option<Shown>)>) {
        let lost_grant = |(column, cell): &(FixColumn, Option<Shown>)| {
            let cell =
                cell.as_ref().filter(|cell| cell.judged.verdict.lost_acks > 0 && !cell.is_own_retry)?;
            Some((*column, BreakingRun::of_cell(&self.document, cell)?))
        };
        self.found = cells.iter().find_map(lost_grant);
        if self.found.is_some() {
            return;
        }
        let (own, singles): (Vec<Summary>, Vec<Summary>) = cells
            .iter()
            .map(|(column, cell)| Summary::of(*column, cell.as_ref()))
            .partition(|cell| cell.worst.1 == FixColumn::OtherStarts);
        self.singles = self.singles.take().into_iter().chain(singles).reduce(Summary::join);
        self.row = self.singles.clone().into_iter().chain(own).reduce(Summary::join);
    }
}

/// Returns the verdict of a run if all its damage comes from a holder that sends its own write again. Takes one simulation.
fn only_retry(run: &Document) -> Option<Verdict> {
    let (judged, violation) = Sought::AnyViolation.settle(&run.scenario().ok()?);
    (violation == Some(Violation::RepeatedWrite)).then_some(judged.verdict)
}

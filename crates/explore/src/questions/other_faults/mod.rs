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
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::mark::Mark;
use crate::kit::search::Search as _;
use crate::kit::search::Work;
use crate::kit::strip::forget_snapshots;
use crate::kit::violation::{Sought, Violation};
use crate::questions::fixes::{FixColumn, system};
use crate::questions::locks::{OwnLock, Shown};
use crate::questions::safety::{Safety, SafetySearch};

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
#[derive(Debug)]
pub struct OtherFaultSearch {
    document: Document,
    pub(crate) scenario: Scenario,
    /// A copy of `shared` after the latest run.
    pub(crate) findings: Findings,
    shared: Shared<Findings>,
    task: Task,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Findings {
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
        Ok(Self::start(document.clone(), document.scenario()?, Findings::default()))
    }

    fn start(document: Document, scenario: Scenario, findings: Findings) -> Self {
        let (shared, columns) = (Shared::new(findings.clone()), system::columns(&scenario));
        let task = Task::new(Work::ANY, |lab| search(lab, document.clone(), columns, shared.clone()));
        Self { document, scenario, findings, shared, task }
    }

    /// Returns the results that do not depend on the document's faults, as JSON.
    pub fn save(&self) -> Value {
        let singles = self.findings.singles.as_ref().map(
            |Summary { worst: (mark, column), repeats_write, covered }| {
                json!({
                    "mark": Mark::ALL.iter().position(|one| one == mark),
                    "column": system::columns(&self.scenario).iter().position(|one| one == column),
                    "repeats_write": repeats_write,
                    "coverage": covered.save(),
                })
            },
        );
        json!([self.findings.safety.as_ref().map(Safety::save), singles])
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
        let findings =
            Findings { safety: Safety::restore(&saved[0]), singles: singles(), ..Findings::default() };
        Self::start(self.document, self.scenario, findings)
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.is_over() {
                break;
            }
            self.task.advance(1);
            self.findings = self.shared.get();
        }
        if self.is_over() {
            self.task.cancel();
            forget_snapshots();
        }
        self.is_over()
    }

    pub fn is_over(&self) -> bool {
        self.findings.found.is_some() || self.task.is_over()
    }

    pub fn found(&self) -> Option<&BreakingRun> {
        self.findings.found.as_ref().map(|(_, run)| run)
    }

    /// Returns the cell of the table of remedies that the [summary](Self::summary) is about: its column in the first row, and
    /// its mark. Returns `None` until the search is over, and if none was found in any cell.
    pub fn cell(&self) -> Option<(FixColumn, Mark)> {
        if let Some((column, run)) = &self.findings.found {
            return Some((*column, if run.is_unsafe { Mark::Damage } else { Mark::GrantedTwice }));
        }
        let Summary { worst: (mark, column), repeats_write, .. } = *self.findings.row.as_ref()?;
        if repeats_write {
            return Some((FixColumn::OwnRetry, Mark::Damage));
        }
        (mark != Mark::NoneFound).then_some((column, mark))
    }

    /// Returns the result for pauses and partitions of a worker, which is the first that the search has.
    pub fn safety(&self) -> &Safety {
        self.findings.safety.as_ref().unwrap_or(&Safety::Unknown)
    }

    /// Returns true if the search has tried each of its faults, and has judged runs without finding a violation.
    pub fn has_found_none(&self) -> bool {
        let is_warned = matches!(self.safety(), Safety::Exposed { .. } | Safety::Damaged);
        let has_tried_all = self
            .findings
            .row
            .as_ref()
            .is_some_and(|row| !matches!(row.worst.0, Mark::Unknown | Mark::NotDone | Mark::Damage));
        self.findings.found.is_none() && has_tried_all && !is_warned
    }
}

/// Searches what `findings` lack. The caller ends it as soon as they have a run.
async fn search(lab: Lab, document: Document, mut columns: Vec<FixColumn>, findings: Shared<Findings>) {
    if findings.lock().safety.is_none()
        && let Ok(mut search) = SafetySearch::new(&document, SAFETY_STEPS)
    {
        while !search.advance(1) {
            lab.turn().await;
        }
        findings.lock().safety = Some(search.result());
    }
    let safety = findings.get().safety.unwrap_or(Safety::Unknown);
    let longer = || Some((FixColumn::ThisRun, BreakingRun::longer(&document)?));
    if let Some(found) = BreakingRun::of_safety(&document, &safety).or_else(longer) {
        return note(&findings, found);
    }
    let mut lock = None;
    if findings.lock().singles.is_some() {
        columns.retain(|column| *column == FixColumn::OtherStarts);
    } else {
        lock = OwnLock::of(&document);
    }
    let (subject, mut parts) = (Arc::new((document, lock)), Vec::new());
    for column in columns {
        let (subject, findings) = (Arc::clone(&subject), findings.clone());
        parts.push(lab.part(0, Work::ANY, move |lab| async move {
            let (document, lock) = &*subject;
            let cell = system::search(&lab, document, lock.as_ref(), column, None).await;
            let damage = cell.as_ref().filter(|cell| cell.mark == Mark::Damage && !cell.is_own_retry);
            if let Some(run) = damage.and_then(|cell| BreakingRun::of_cell(document, cell)) {
                note(&findings, (column, run));
            }
            (column, cell)
        }));
    }
    sum_up(&subject.0, &lab.all(parts).await, &findings);
}

/// Keeps the first run that is found.
fn note(findings: &Shared<Findings>, found: (FixColumn, BreakingRun)) {
    let (retry, mut findings) = (only_retry(&found.1.document), findings.lock());
    if findings.found.is_none() {
        (findings.found, findings.retry) = (Some(found), retry);
    }
}

/// Takes the results of all cells. Without damage, a lost grant is the violation that was sought.
fn sum_up(document: &Document, cells: &[(FixColumn, Option<Shown>)], findings: &Shared<Findings>) {
    let lost_grant = |(column, cell): &(FixColumn, Option<Shown>)| {
        let cell = cell.as_ref().filter(|cell| cell.judged.verdict.lost_acks > 0 && !cell.is_own_retry)?;
        Some((*column, BreakingRun::of_cell(document, cell)?))
    };
    if let Some(found) = cells.iter().find_map(lost_grant) {
        return note(findings, found);
    }
    let mut findings = findings.lock();
    if findings.found.is_some() {
        return;
    }
    let (own, singles): (Vec<Summary>, Vec<Summary>) = cells
        .iter()
        .map(|(column, cell)| Summary::of(*column, cell.as_ref()))
        .partition(|cell| cell.worst.1 == FixColumn::OtherStarts);
    findings.singles = findings.singles.take().into_iter().chain(singles).reduce(Summary::join);
    findings.row = findings.singles.clone().into_iter().chain(own).reduce(Summary::join);
}

/// Returns the verdict of a run if all its damage comes from a holder that sends its own write again. Takes one simulation.
fn only_retry(run: &Document) -> Option<Verdict> {
    let (judged, violation) = Sought::AnyViolation.settle(&run.scenario().ok()?);
    (violation == Some(Violation::RepeatedWrite)).then_some(judged.verdict)
}

//! The search for fixes, and its results so far.

mod findings;
mod stages;

use std::sync::Arc;

use document::{Document, Problems};

use self::findings::Findings;
use self::stages::{Options, Stages};
use super::goal::Subject;
use super::{FixTable, Fixes};
use crate::kit::lab::{Shared, Task};
use crate::kit::search::{Search, Work};
use crate::kit::vary::Vary;

/// Search for [`Fixes`], which can be interrupted at any time.
#[derive(Debug)]
pub struct FixSearch {
    options: Options,
    findings: Shared<Findings>,
    task: Task,
}

impl FixSearch {
    /// Default budget in simulation steps, without the data sheets. A search with chosen values has five times as much.
    pub const STEPS_MAX: u64 = 16_000_000;

    /// Starts a search with the scenario as written, and with samples of other starts of its faults.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn of(document: &Document) -> Result<Self, Problems> {
        Ok(Self::start(Findings::new(Arc::new(Subject::new(document, None)?)), Options::new(Self::STEPS_MAX)))
    }

    /// Starts a search with chosen values. If the start of a fault varies, several lengths of the fault
    /// are examined; if the length varies, all starts.
    ///
    /// # Errors
    /// If the document is invalid, or has no duration with an effect at the path.
    pub fn new(document: &Document, vary: &Vary) -> Result<Self, Problems> {
        document.check_varied(&vary.path)?;
        let subject = Arc::new(Subject::new(document, Some(vary))?);
        Ok(Self::start(Findings::new(subject), Options::new(5 * Self::STEPS_MAX)))
    }

    fn start(first: Findings, options: Options) -> Self {
        let findings = Shared::new(first);
        let task = Task::new(Work::ANY, |lab| Stages::new(lab, options, findings.clone()).run());
        Self { options, findings, task }
    }

    /// Limits the simulation steps of all runs together. Runs that have begun, and those for the cost of a
    /// fix that was found, still finish. With a small budget, a takeover has fewer samples than that of the data sheet.
    /// It can also leave cells of the [table](FixSearch::table) unknown. The pause that decides the purpose of a check at a
    /// store can take up to a fifth of the budget for each fix.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self::start(self.findings.get(), Options { budget, is_strict: true, ..self.options })
    }

    /// Also seeks remedies if the scenario fails only by a holder's own retry, or by another fault after which the lock is
    /// stuck or the job is not done. Otherwise, such a scenario [needs no fix](Fixes::needs_no_fix).
    #[must_use]
    pub fn for_every_cell(self) -> Self {
        Self::start(self.findings.get(), Options { repairs_every_cell: true, ..self.options })
    }

    /// Quadruples the budget of each cell this number of times, for cells that are [unknown](crate::Mark::Unknown) with the
    /// usual one.
    #[must_use]
    pub fn extended(self, times: u32) -> Self {
        Self::start(self.findings.get(), Options { extensions: times, ..self.options })
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the parts that can run now, in any order and on any thread. Returns none if the search is over.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        self.task.parts()
    }

    /// Returns the finished part of the search, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let (from, to) = self.findings.lock().progress;
        from + (to - from) * self.task.share_of_parts()
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> Fixes {
        self.findings.get().fixes(self.task.spent(), self.task.is_over())
    }

    /// Returns the intermediate or final table. Its rows refer to the fixes of [`FixSearch::result`].
    pub fn table(&self) -> FixTable {
        let table = self.whole_table();
        if table.failure.is_some() { table } else { FixTable::default() }
    }

    /// Returns the same table, which has its first row also if there is nothing to repair.
    pub fn whole_table(&self) -> FixTable {
        self.findings.get().table()
    }
}

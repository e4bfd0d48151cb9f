//! Searches all figures of a data sheet: first each of them quickly, then each of them thoroughly.

use std::sync::Arc;

use document::{Document, Problems};

use super::{Effort, Figure, FigureGroup, Limit, Sheet, Tolerances};
use crate::kit::lab::Task;
use crate::kit::search::{Search, Work};

/// Search for [`Tolerances`], which can be interrupted at any time.
#[derive(Debug)]
pub struct ToleranceSearch {
    sheet: Arc<Sheet>,
    figures: Vec<Figure>,
    task: Task,
}

impl ToleranceSearch {
    /// Starts a search for all figures. Runs one simulation.
    ///
    /// # Errors
    /// If the document is invalid, if no worker gets a lock, or if the lease is too long to simulate.
    pub fn new(document: &Document) -> Result<Self, Problems> {
        Self::of_figures(document, &Figure::ALL, Effort::Full)
    }

    /// Starts a search for some figures. Each gets the same value as in a search for all.
    ///
    /// # Errors
    /// See [`ToleranceSearch::new`].
    pub fn of_figures(document: &Document, figures: &[Figure], effort: Effort) -> Result<Self, Problems> {
        let sheet = Sheet::of(document)?;
        let (searched, all, mut quick) = (Arc::clone(&sheet), figures.to_vec(), figures.to_vec());
        // A risk cannot continue a quick search.
        quick.retain(|figure| figure.group() != FigureGroup::Risk);
        let task = Task::new(Work::ANY, |lab| async move {
            searched.search(&lab, &quick, Effort::Quick).await;
            searched.search(&lab, &all, effort).await;
        });
        Ok(Self { sheet, figures: figures.to_vec(), task })
    }

    /// Returns the document whose configuration is examined.
    pub fn document(&self) -> &Document {
        &self.sheet.document
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns parts of the search that can advance in any order, or at the same time. When they are over, there can be
    /// further ones.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        self.task.parts()
    }

    /// Runs the search to its end.
    pub fn finish(mut self) -> Tolerances {
        self.advance(u64::MAX);
        self.result()
    }

    pub fn is_over(&self) -> bool {
        self.task.is_over()
    }

    /// Returns true if every figure has a first value.
    pub fn has_first_figures(&self) -> bool {
        self.figures.iter().all(|figure| self.sheet.limit(*figure) != Limit::Pending)
    }

    /// Returns the number of simulations so far.
    pub fn runs(&self) -> u64 {
        self.task.spent().runs
    }

    /// Estimates the fraction of the work that is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        if self.is_over() { 1.0 } else { self.sheet.progress(&self.figures) }
    }

    /// Returns the intermediate or final result. A sampled figure can only get worse.
    pub fn result(&self) -> Tolerances {
        self.sheet.result(&self.figures)
    }
}

//! The data sheets that a search over settings has asked for.
//!
//! Such a search is a plain function of these sheets. When it needs one that is missing, it returns [`Missing`], and is
//! called again after that sheet has been computed. So it can be interrupted and saved without a state of its own.

use document::Problems;
use kernel::Span;
use serde_json::Value;

use super::Settings;
use crate::questions::tolerances::{Effort, Figure, ToleranceSearch, Tolerances};

/// A sheet that is not known yet.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Missing {
    /// `None` for the document as it is.
    values: Option<Vec<Span>>,
    figures: Vec<Figure>,
    effort: Effort,
}

#[derive(Clone, Debug)]
struct Evaluation {
    asked: Missing,
    /// `None` if the values are invalid.
    search: Option<ToleranceSearch>,
    /// Simulations of the search that were made for earlier sheets.
    reused: u64,
    /// Result, when the search is over.
    sheet: Option<Tolerances>,
}

#[derive(Clone, Debug)]
pub(super) struct Evaluations {
    pub(super) settings: Settings,
    /// Only the last one can be incomplete.
    all: Vec<Evaluation>,
}

/// A search over settings. Returns the sheet that it needs next; `None` if it is over.
pub(super) type Plan<'a> = &'a dyn Fn(&Evaluations) -> Option<Missing>;

impl Evaluations {
    pub(super) const fn new(settings: Settings) -> Self {
        Self { settings, all: Vec::new() }
    }

    /// Returns a sheet; `None` if the values are invalid.
    pub(super) fn sheet(
        &self,
        values: Option<&[Span]>,
        figures: &[Figure],
        effort: Effort,
    ) -> Result<Option<&Tolerances>, Missing> {
        let asked = Missing { values: values.map(<[_]>::to_vec), figures: figures.to_vec(), effort };
        let is_complete = |known: &&Evaluation| known.search.is_none() || known.sheet.is_some();
        let known = self.all.iter().filter(is_complete).find(|known| known.asked == asked);
        known.map(|known| known.sheet.as_ref()).ok_or(asked)
    }

    pub(super) fn runs(&self) -> u64 {
        let all = |known: &Evaluation| known.search.as_ref().map_or(0, ToleranceSearch::runs);
        self.all.iter().map(|known| 1 + all(known).saturating_sub(known.reused)).sum()
    }

    /// Returns the sum of the progress of all sheets with all figures.
    pub(super) fn whole_sheets(&self) -> f64 {
        let whole = self.all.iter().filter(|known| known.asked.figures.len() == Figure::ALL.len());
        whole.filter_map(|known| known.search.as_ref()).map(ToleranceSearch::progress).sum()
    }

    /// Runs about `runs` simulations. Returns true if the plan needs no more.
    pub(super) fn advance(&mut self, runs: u64, plan: Plan<'_>) -> bool {
        let until = self.runs().saturating_add(runs);
        loop {
            let left = until.saturating_sub(self.runs());
            match self.next(plan) {
                Some(search) if left > 0 => search.advance(left),
                search => return search.is_none(),
            };
        }
    }

    /// Returns the search for the next sheet that the plan needs; `None` if it needs no more.
    pub(super) fn next(&mut self, plan: Plan<'_>) -> Option<&mut ToleranceSearch> {
        loop {
            match self.all.last_mut() {
                Some(Evaluation { search: Some(search), .. }) if !search.is_over() => break,
                Some(Evaluation { search: Some(search), sheet: sheet @ None, .. }) => {
                    *sheet = Some(search.result())
                }
                _ => {}
            }
            let asked = plan(self)?;
            let search = self.start(&asked).ok();
            let reused = search.as_ref().map_or(0, ToleranceSearch::runs);
            self.all.push(Evaluation { asked, search, reused, sheet: None });
        }
        self.all.last_mut()?.search.as_mut()
    }

    fn start(&self, Missing { values, figures, effort }: &Missing) -> Result<ToleranceSearch, Problems> {
        let changed = values.as_ref().map(|values| self.settings.with(values)).transpose()?;
        let document = changed.as_ref().unwrap_or(self.settings.document());
        let mut search = ToleranceSearch::of_figures(document, figures, *effort)?;
        let is_alike = |known: &&Evaluation| known.asked.values == *values;
        for known in self.all.iter().filter(is_alike).filter_map(|known| known.search.as_ref()) {
            search.reuse(known);
        }
        Ok(search)
    }

    pub(super) fn save(&self) -> Value {
        self.all.iter().filter_map(|known| known.search.as_ref()).map(ToleranceSearch::save).collect()
    }

    /// Continues with a saved state, which is at least as far as this one. Returns `None` if it is invalid.
    pub(super) fn restore(&mut self, state: &Value, plan: Plan<'_>) -> Option<()> {
        let mut restored = self.clone();
        let complete = self.all.iter().filter(|known| known.sheet.is_some()).count();
        for (nth, state) in state.as_array()?.iter().enumerate().skip(complete) {
            restored.next(plan);
            let mut searches = restored.all.iter_mut().filter_map(|known| known.search.as_mut());
            searches.nth(nth)?.restore(state)?;
        }
        // This takes the result of a search that is over.
        restored.next(plan);
        *self = restored;
        Some(())
    }
}

//! The data sheets that a search over settings has asked for.
//!
//! Such a search is a plain function of these sheets. When it needs one that is missing, it returns [`Missing`], and is
//! called again after that sheet has been computed. So it can be interrupted and saved without a state of its own.

use kernel::Span;
use serde_json::Value;

use super::Settings;
use crate::{Effort, Figure, ToleranceSearch, Tolerances};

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
        let known = self.all.iter().find(|known| known.asked == asked);
        known
            .filter(|known| known.search.is_none() || known.sheet.is_some())
            .map(|known| known.sheet.as_ref())
            .ok_or(asked)
    }

    pub(super) fn runs(&self) -> u64 {
        self.all.iter().map(|known| 1 + known.search.as_ref().map_or(0, ToleranceSearch::runs)).sum()
    }

    /// Returns the sum of the progress of all sheets with all figures.
    pub(super) fn whole_sheets(&self) -> f64 {
        let whole = self.all.iter().filter(|known| known.asked.figures.len() == Figure::ALL.len());
        whole.filter_map(|known| known.search.as_ref()).map(ToleranceSearch::progress).sum()
    }

    /// Runs about `runs` simulations. Returns true if the plan needs no more.
    pub(super) fn advance(&mut self, runs: u64, plan: Plan<'_>) -> bool {
        let until = self.runs().saturating_add(runs);
        while let Some(missing) = plan(self) {
            let left = until.saturating_sub(self.runs());
            if left == 0 {
                return false;
            }
            self.continue_with(missing, |search| {
                search.advance(left);
                Some(())
            });
        }
        true
    }

    fn continue_with(
        &mut self,
        asked: Missing,
        work: impl FnOnce(&mut ToleranceSearch) -> Option<()>,
    ) -> Option<()> {
        if self.all.last().is_none_or(|last| last.asked != asked) {
            let document = match &asked.values {
                Some(values) => self.settings.with(values),
                None => Ok(self.settings.document().clone()),
            };
            let search = document
                .and_then(|document| ToleranceSearch::of_figures(&document, &asked.figures, asked.effort));
            self.all.push(Evaluation { asked, search: search.ok(), sheet: None });
        }
        if let Some(Evaluation { search: Some(search), sheet, .. }) = self.all.last_mut() {
            work(search)?;
            *sheet = search.is_over().then(|| search.result());
        }
        Some(())
    }

    pub(super) fn save(&self) -> Value {
        self.all
            .iter()
            .map(|known| known.search.as_ref().map_or(Value::Null, ToleranceSearch::save))
            .collect()
    }

    /// Continues with a saved state, which is at least as far as this one. Returns `None` if it is invalid.
    pub(super) fn restore(&mut self, state: &Value, plan: Plan<'_>) -> Option<()> {
        let mut restored = self.clone();
        let complete =
            self.all.iter().filter(|known| known.search.is_none() || known.sheet.is_some()).count();
        for state in state.as_array()?.get(complete..)? {
            restored.continue_with(plan(&restored)?, |search| search.restore(state))?;
        }
        *self = restored;
        Some(())
    }
}

//! The data sheets of a document with other settings.

use std::sync::Arc;

use kernel::Span;

use super::Settings;
use crate::kit::lab::{Lab, Shared};
use crate::kit::search::Work;
use crate::questions::tolerances::{Effort, Figure, Sheet, Tolerances};

/// The sheets that a search has asked for.
#[derive(Clone, Debug)]
pub(super) struct Sheets {
    pub(super) settings: Arc<Settings>,
    known: Shared<Vec<Known>>,
}

#[derive(Debug)]
struct Known {
    /// `None` for the document as it is.
    values: Option<Vec<Span>>,
    /// `None` if the values are invalid.
    sheet: Option<Arc<Sheet>>,
    /// True if the search has asked for all figures.
    is_whole: bool,
}

impl Sheets {
    /// `own` is the sheet of the document as it is, if the search will ask for it.
    pub(super) fn new(settings: Settings, own: Option<Arc<Sheet>>) -> Self {
        let known = Known { values: None, sheet: own, is_whole: false };
        Self { settings: Arc::new(settings), known: Shared::new(vec![known]) }
    }

    /// Returns figures with at least this effort; `None` if the values are invalid.
    pub(super) async fn sheet(
        &self,
        lab: &Lab,
        values: Option<&[Span]>,
        figures: &[Figure],
        effort: Effort,
    ) -> Option<Tolerances> {
        let place = self.known.lock().iter().position(|known| known.values.as_deref() == values);
        let place = place.or_else(|| Some(self.add(lab, values?)))?;
        self.known.lock()[place].is_whole |= figures == Figure::ALL;
        let sheet = self.known.lock()[place].sheet.clone()?;
        sheet.search(lab, figures, effort).await;
        Some(sheet.result(figures))
    }

    /// Returns the place of the new sheet. Its run takes no turn, so that the search only ever waits for parts.
    fn add(&self, lab: &Lab, values: &[Span]) -> usize {
        let sheet = self.settings.with(values).and_then(|document| Sheet::of(&document)).ok();
        lab.count(Work::of_run(0));
        let mut known = self.known.lock();
        known.push(Known { values: Some(values.to_vec()), sheet, is_whole: false });
        known.len() - 1
    }

    /// Returns the sum of the progress of the sheets with all figures.
    pub(super) fn whole_sheets(&self) -> f64 {
        let known = self.known.lock();
        let whole = known.iter().filter(|known| known.is_whole).filter_map(|known| known.sheet.as_ref());
        whole.map(|sheet| sheet.progress(&Figure::ALL)).sum()
    }
}

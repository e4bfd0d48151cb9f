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
    /// The figures of the sheets in a result.
    pub(super) figures: Vec<Figure>,
    in_result: Shared<Vec<Arc<Sheet>>>,
}

#[derive(Debug)]
struct Known {
    /// `None` for the document as it is.
    values: Option<Vec<Span>>,
    /// `None` if the values are invalid.
    sheet: Option<Arc<Sheet>>,
}

impl Sheets {
    /// `own` is the sheet of the document as it is, if the search will ask for it.
    pub(super) fn new(settings: Settings, own: Option<Arc<Sheet>>) -> Self {
        let known = Shared::new(vec![Known { values: None, sheet: own }]);
        Self {
            settings: Arc::new(settings),
            known,
            figures: Figure::ALL.to_vec(),
            in_result: Shared::default(),
        }
    }

    /// Returns figures with at least this effort; `None` if the values are invalid.
    pub(super) async fn sheet(
        &self,
        lab: &Lab,
        values: Option<&[Span]>,
        figures: &[Figure],
        effort: Effort,
    ) -> Option<Tolerances> {
        let sheet = self.of(lab, values)?;
        sheet.search(lab, figures, effort).await;
        Some(sheet.result(figures))
    }

    /// Returns a sheet for the result. It always has a risk, which tells if data is damaged without a fault.
    pub(super) async fn for_result(&self, lab: &Lab, values: Option<&[Span]>) -> Option<Tolerances> {
        let (sheet, risk) = (self.of(lab, values)?, [Figure::RiskPause]);
        self.in_result.lock().push(Arc::clone(&sheet));
        sheet.search(lab, &self.figures, Effort::Full).await;
        sheet.search(lab, &risk, Effort::Quick).await;
        Some(sheet.result(&[&self.figures[..], &risk].concat()))
    }

    /// The run of a new sheet takes no turn, so that a search only ever waits for parts, which threads can share.
    fn of(&self, lab: &Lab, values: Option<&[Span]>) -> Option<Arc<Sheet>> {
        if let Some(known) = self.known.lock().iter().find(|known| known.values.as_deref() == values) {
            return known.sheet.clone();
        }
        let sheet = self.settings.with(values?).and_then(|document| Sheet::of(&document)).ok();
        lab.count(Work::of_run(0));
        self.known.lock().push(Known { values: values.map(<[_]>::to_vec), sheet: sheet.clone() });
        sheet
    }

    /// Returns the sum of the progress of the sheets for the result.
    pub(super) fn progress(&self) -> f64 {
        self.in_result.lock().iter().map(|sheet| sheet.progress(&self.figures)).sum()
    }
}

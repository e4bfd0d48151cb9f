//! The trade-off between the outage that a holder survives and the time of a takeover.

use document::{Document, Problems};
use kernel::Span;

use super::Settings;
use super::family::Family;
use super::sheets::Sheets;
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::search::{Search, Work};
use crate::questions::tolerances::{Effort, Figure};

/// Values of the varied setting, in quarters of the current one.
const QUARTERS: [u64; 11] = [1, 2, 3, 4, 6, 8, 10, 12, 16, 24, 32];
const FIGURES: [Figure; 3] = [Figure::OutageRefused, Figure::OutageSilent, Figure::TakeoverCrash];

/// A point of the curve. Its figures come from a [quick](Effort::Quick) search, so they count as sampled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TradeOff {
    /// Round, valid values in the order of [`Settings::list`].
    pub values: Vec<Span>,
    /// Longest outage that is survived, whether refused or silent.
    pub outage: Span,
    /// Longest takeover after a crash.
    pub takeover: Span,
}

/// Search for the curve of settings that renew as often as the current ones.
#[derive(Debug)]
pub struct TradeOffSearch {
    sheets: Sheets,
    points: Shared<Vec<TradeOff>>,
    task: Task,
}

impl TradeOffSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// See [`Settings::of`].
    pub fn new(document: &Document) -> Result<Self, Problems> {
        let (sheets, points) = (Sheets::new(Settings::of(document)?, None), Shared::default());
        let task = Task::new(Work::ANY, |lab| add_points(lab, sheets.clone(), points.clone()));
        Ok(Self { sheets, points, task })
    }

    pub fn settings(&self) -> &Settings {
        &self.sheets.settings
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the points so far, from short settings to long ones. Settings that are invalid or lack a figure have none.
    pub fn points(&self) -> Vec<TradeOff> {
        self.points.get()
    }
}

async fn add_points(lab: Lab, sheets: Sheets, points: Shared<Vec<TradeOff>>) {
    let Some(family) = Family::round(&sheets.settings, None).map(Family::fine) else { return };
    let grid = family.grid(family.varied.value.times(10));
    let at_least =
        |quarters| grid.iter().copied().find(|value| *value >= family.varied.value.scaled(quarters, 4));
    let mut varied: Vec<Span> = QUARTERS.into_iter().filter_map(at_least).collect();
    varied.dedup();
    for value in varied {
        let values = family.values(value);
        let sheet = sheets.sheet(&lab, Some(&values), &FIGURES, Effort::Quick).await;
        if let [Some(refused), Some(silent), Some(takeover)] =
            FIGURES.map(|figure| sheet.as_ref()?.time(figure))
        {
            points.lock().push(TradeOff { values, outage: refused.min(silent), takeover });
        }
    }
}

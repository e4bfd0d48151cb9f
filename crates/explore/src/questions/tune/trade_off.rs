//! The trade-off between the outage that a holder survives and the time of a takeover.

use document::{Document, Problems};
use kernel::Span;
use serde_json::Value;

use super::Settings;
use super::evaluations::{Evaluations, Missing};
use super::family::Family;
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
#[derive(Clone, Debug)]
pub struct TradeOffSearch(Evaluations);

impl TradeOffSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// See [`Settings::of`].
    pub fn new(document: &Document) -> Result<Self, Problems> {
        Ok(Self(Evaluations::new(Settings::of(document)?)))
    }

    pub fn settings(&self) -> &Settings {
        &self.0.settings
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.0.advance(runs, &|sheets| points(sheets).1)
    }

    /// Returns the points so far, from short settings to long ones. Settings that are invalid or lack a figure have none.
    pub fn points(&self) -> Vec<TradeOff> {
        points(&self.0).0
    }

    /// Returns the state as JSON, for [`TradeOffSearch::restore`].
    pub fn save(&self) -> Value {
        self.0.save()
    }

    /// Continues with a later state of a search with the same document. Returns `None` if the state is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.0.restore(state, &|sheets| points(sheets).1)
    }
}

/// Returns the known points, and the sheet of the next one.
fn points(sheets: &Evaluations) -> (Vec<TradeOff>, Option<Missing>) {
    let mut points = Vec::new();
    let Some(family) = Family::round(&sheets.settings, None).map(Family::fine) else { return (points, None) };
    let grid = family.grid(family.varied.value.times(10));
    let at_least =
        |quarters| grid.iter().copied().find(|value| *value >= family.varied.value.scaled(quarters, 4));
    let mut varied: Vec<Span> = QUARTERS.into_iter().filter_map(at_least).collect();
    varied.dedup();
    for values in varied.into_iter().map(|value| family.values(value)) {
        match sheets.sheet(Some(&values), &FIGURES, Effort::Quick) {
            Err(missing) => return (points, Some(missing)),
            Ok(sheet) => {
                if let [Some(refused), Some(silent), Some(takeover)] =
                    FIGURES.map(|figure| sheet?.time(figure))
                {
                    points.push(TradeOff { values, outage: refused.min(silent), takeover });
                }
            }
        }
    }
    (points, None)
}

//! Searches all figures of a data sheet: first each of them quickly, then each of them thoroughly.

use std::sync::Arc;

use document::{Document, Problems};
use serde_json::Value;

use super::configuration::Configuration;
use super::experiment::Experiment;
use super::notes::notes;
use super::steady::Steady;
use super::worst_case::{Stage, WorstCase};
use super::{Figure, Tolerances};

/// Thoroughness of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// Only faults next to a renewal: about 25 simulations for each figure.
    Quick,
    /// Also every start, and many seeds and phases.
    Full,
}

/// Search for [`Tolerances`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct ToleranceSearch {
    document: Arc<Document>,
    configuration: Arc<Configuration>,
    steady: Steady,
    effort: Effort,
    cases: Vec<WorstCase>,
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
        let configuration = Configuration::of(document)?;
        let steady = Steady::of(&configuration, document)?;
        let wanted = Figure::ALL.into_iter().filter(|figure| figures.contains(figure));
        let cases = wanted
            .map(|figure| {
                WorstCase::new(&Experiment { configuration: &configuration, steady: &steady, figure })
            })
            .collect();
        let (document, configuration) = (Arc::new(document.clone()), Arc::new(configuration));
        Ok(Self { document, configuration, steady, effort, cases })
    }

    /// Returns the document whose configuration is examined.
    pub fn document(&self) -> &Document {
        &self.document
    }

    /// Runs about `runs` simulations, and up to 25 more. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        let until = self.runs().saturating_add(runs);
        while let Some(place) = self.next().filter(|_| self.runs() < until) {
            let (configuration, steady, case) = (&*self.configuration, &self.steady, &mut self.cases[place]);
            case.advance(&Experiment { configuration, steady, figure: case.figure });
        }
        self.is_over()
    }

    /// Runs the search to its end.
    pub fn finish(mut self) -> Tolerances {
        self.advance(u64::MAX);
        self.result()
    }

    fn next(&self) -> Option<usize> {
        let first = self.cases.iter().position(|case| case.stage == Stage::First);
        first.or_else(|| {
            self.cases.iter().position(|case| self.effort == Effort::Full && case.stage < Stage::Done)
        })
    }

    pub fn is_over(&self) -> bool {
        self.next().is_none()
    }

    /// Returns true if every figure has a first value.
    pub fn has_first_figures(&self) -> bool {
        self.cases.iter().all(|case| case.stage > Stage::First)
    }

    /// Returns the number of simulations so far.
    pub fn runs(&self) -> u64 {
        self.cases.iter().map(|case| case.spent.runs).sum()
    }

    /// Estimates the fraction of the work that is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let percent = |case: &WorstCase| match self.effort {
            Effort::Quick if case.stage > Stage::First => 100,
            Effort::Quick | Effort::Full => case.percent(),
        };
        self.cases.iter().map(percent).sum::<u64>() as f64 / (100 * self.cases.len().max(1)) as f64
    }

    fn experiment(&self, figure: Figure) -> Experiment<'_> {
        Experiment { configuration: &self.configuration, steady: &self.steady, figure }
    }

    /// Returns the intermediate or final result. A sampled figure can only get worse.
    pub fn result(&self) -> Tolerances {
        let figures: Vec<_> =
            self.cases.iter().map(|case| case.result(&self.experiment(case.figure))).collect();
        let values = self.configuration.settings();
        Tolerances {
            settings: values.iter().map(|known| (known.setting.name, known.value)).collect(),
            values,
            evidence: self.configuration.client().evidence(),
            notes: notes(&self.configuration, &self.steady, &figures),
            figures,
            requests: self.steady.requests,
            runs: self.runs(),
        }
    }

    /// Returns the state as JSON, for [`ToleranceSearch::restore`].
    pub fn save(&self) -> Value {
        self.cases.iter().map(WorstCase::save).collect()
    }

    /// Continues with the state that was saved by a search with the same document and figures. Returns `None`
    /// if the state is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        let states = state.as_array().filter(|states| states.len() == self.cases.len())?;
        let restored = |(case, state): (&WorstCase, _)| case.restored(&self.experiment(case.figure), state);
        self.cases = self.cases.iter().zip(states).map(restored).collect::<Option<_>>()?;
        Some(())
    }
}

//! Searches all figures of a data sheet: first each of them quickly, then each of them thoroughly.

use std::cell::OnceCell;
use std::sync::Arc;

use document::{Document, Problems};
use serde_json::Value;

use super::argued::is_argued;
use super::configuration::Configuration;
use super::experiment::Experiment;
use super::risk::Risk;
use super::steady::Steady;
use super::variants::Variants;
use super::worst_case::{Stage, WorstCase};
use super::{Figure, FigureGroup, Margin, Tolerance, Tolerances, WithoutFault};
use crate::kit::search::{Search, Work};

/// Thoroughness of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// Only the first faults: about 25 simulations for each figure.
    Quick,
    /// Also every start, many seeds and phases, and the user's own programs.
    Full,
}

/// Search for [`Tolerances`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct ToleranceSearch {
    document: Arc<Document>,
    configuration: Arc<Configuration>,
    steady: Steady,
    cases: Vec<WorstCase>,
    risks: Vec<Risk>,
    /// True if the risks were asked for, and other starts of the workers do damage without a fault.
    has_unsafe_variant: bool,
}

impl ToleranceSearch {
    /// Starts a search for all figures. Runs a few simulations.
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
        let configuration = Arc::new(Configuration::of(document)?);
        let (is_full, own) = (effort == Effort::Full, OnceCell::new());
        let steady = Steady::of(&configuration, document, is_full)?;
        let variants = || own.get_or_init(|| Variants::of(&configuration).map(Arc::new)).clone();
        let case = |figure: Figure| {
            let is_argued = is_argued(document, &configuration, figure);
            let configuration = configuration.clone();
            let mut experiment = Experiment {
                configuration,
                steady,
                figure,
                is_argued,
                variants: None,
                runs: 0,
                cost: 0,
                losing_targets: 0,
            };
            if is_full && experiment.needs_own_runs() {
                experiment.variants = variants();
            }
            WorstCase::new(experiment, if is_full { Stage::Done } else { Stage::Covering })
        };
        let asked = Figure::ALL.into_iter().filter(|figure| figures.contains(figure));
        let (risks, others): (Vec<_>, Vec<_>) = asked.partition(|figure| figure.group() == FigureGroup::Risk);
        let has_unsafe_variant =
            is_full && !risks.is_empty() && variants().is_some_and(|variants| variants.is_any_unsafe());
        let (cases, document) = (others.into_iter().map(case).collect(), Arc::new(document.clone()));
        let risk = |figure| Risk::new(figure, effort, document.clone(), configuration.clone());
        let risks = risks.into_iter().map(risk).collect();
        Ok(Self { document, configuration, steady, cases, risks, has_unsafe_variant })
    }

    /// Takes the final figures of a search with the same document and at most the same effort, instead of repeating its runs.
    pub(crate) fn reuse(&mut self, other: &Self) {
        for case in &mut self.cases {
            let is_same = |known: &&WorstCase| known.experiment.figure == case.experiment.figure;
            if let Some(known) = other.cases.iter().find(is_same).filter(|known| known.is_over()) {
                case.reuse(known);
            }
        }
        for risk in &mut self.risks {
            if let Some(known) =
                other.risks.iter().find(|known| known.figure == risk.figure && known.is_over())
            {
                risk.reuse(known);
            }
        }
    }

    /// Returns the document whose configuration is examined.
    pub fn document(&self) -> &Document {
        &self.document
    }

    /// Runs about `runs` simulations, and up to 25 more. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        let until = self.runs().saturating_add(runs);
        while let Some(place) = self.next().filter(|_| self.runs() < until) {
            match place.checked_sub(self.cases.len()) {
                None => self.cases[place].run_round(),
                Some(place) => self.risks[place].run_round(),
            }
        }
        self.is_over()
    }

    /// Returns the searches for the figures that are not final. They can advance in any order, or at the same time.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        let cases = self.cases.iter_mut().filter(|case| !case.is_over()).map(|case| case as &mut dyn Search);
        let risks = self.risks.iter_mut().filter(|risk| !risk.is_over()).map(|risk| risk as &mut dyn Search);
        // The risks take longest.
        risks.chain(cases).collect()
    }

    /// Runs the search to its end.
    pub fn finish(mut self) -> Tolerances {
        self.advance(u64::MAX);
        self.result()
    }

    /// Returns the place of the figure that gets the next run.
    fn next(&self) -> Option<usize> {
        let are_over = self.cases.iter().map(WorstCase::is_over).chain(self.risks.iter().map(Risk::is_over));
        let first = self.have_first_values().position(|has_value| !has_value);
        first.or_else(|| are_over.into_iter().position(|is_over| !is_over))
    }

    fn have_first_values(&self) -> impl Iterator<Item = bool> {
        let cases = self.cases.iter().map(|case| case.stage > Stage::First);
        cases.chain(self.risks.iter().map(Risk::has_first_value))
    }

    pub fn is_over(&self) -> bool {
        self.next().is_none()
    }

    /// Returns true if every figure has a first value.
    pub fn has_first_figures(&self) -> bool {
        self.have_first_values().all(|has_value| has_value)
    }

    /// Returns the number of simulations so far.
    pub fn runs(&self) -> u64 {
        self.work().runs
    }

    pub(crate) fn work(&self) -> Work {
        let cases =
            self.cases.iter().map(|case| Work { runs: case.experiment.runs, steps: case.experiment.cost });
        cases.chain(self.risks.iter().map(Risk::work)).fold(Work::default(), Work::plus)
    }

    /// Estimates the fraction of the work that is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let percents = self.cases.iter().map(WorstCase::percent).chain(self.risks.iter().map(Risk::percent));
        percents.sum::<u64>() as f64 / (100 * (self.cases.len() + self.risks.len()).max(1)) as f64
    }

    /// Returns the intermediate or final result. A sampled figure can only get worse.
    pub fn result(&self) -> Tolerances {
        let figures: Vec<_> =
            self.cases.iter().map(WorstCase::result).chain(self.risks.iter().map(Risk::result)).collect();
        let overlap = self.cases.iter().find(|case| case.experiment.figure == Figure::Overlap);
        let idle = overlap.and_then(|case| case.times).map(|(_, shortest)| shortest);
        let (steady, renews) = (&self.steady, self.configuration.renews());
        let without_fault = if !steady.is_exclusive || (steady.overlaps && renews) {
            Some(WithoutFault::NotExclusive)
        } else if !steady.is_kept && renews {
            Some(WithoutFault::NotKept)
        } else if self.has_unsafe_variant && !figures.iter().any(Tolerance::needs_no_fault) {
            Some(WithoutFault::UnsafeVariant)
        } else {
            None
        };
        Tolerances {
            values: self.configuration.settings(),
            evidence: self.configuration.client().evidence(),
            configuration: self.configuration.clone(),
            without_fault,
            figures,
            margin: idle.map(|idle| Margin::of(&self.configuration.client(), idle)),
            requests: self.steady.requests,
            runs: self.runs(),
        }
    }

    /// Returns the state as JSON, for [`ToleranceSearch::restore`].
    pub fn save(&self) -> Value {
        self.cases.iter().map(WorstCase::save).chain(self.risks.iter().map(Risk::save)).collect()
    }

    /// Continues with the state that was saved by a search with the same document and figures. Returns `None`
    /// if the state is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        let states = state.as_array().filter(|states| states.len() == self.cases.len() + self.risks.len())?;
        let (of_cases, of_risks) = states.split_at(self.cases.len());
        let cases = self.cases.iter().zip(of_cases).map(|(case, state)| case.restored(state));
        let risks = self.risks.iter().zip(of_risks).map(|(risk, state)| risk.restored(state));
        (self.cases, self.risks) = (cases.collect::<Option<_>>()?, risks.collect::<Option<_>>()?);
        Some(())
    }
}

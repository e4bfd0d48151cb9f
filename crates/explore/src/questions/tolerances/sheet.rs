//! The figures of one document, which are searched on demand and then kept.

use std::sync::{Arc, OnceLock};

use document::{Document, Problems};

use super::argued::is_argued;
use super::configuration::Configuration;
use super::experiment::Experiment;
use super::jobs::Jobs;
use super::risk::{FIRST_RUNS, Risk};
use super::risk_search::RiskSearch;
use super::steady::Steady;
use super::variants::Variants;
use super::worst_case::WorstCase;
use super::{Effort, Figure, FigureGroup, Limit, Margin, Tolerance, Tolerances, WithoutFault};
use crate::kit::lab::{Lab, Shared};
use crate::kit::search::Work;

#[derive(Debug)]
pub(crate) struct Sheet {
    pub(super) document: Document,
    configuration: Arc<Configuration>,
    steady: Steady,
    /// In the order of [`Figure::ALL`].
    lines: [Line; Figure::ALL.len()],
    /// The runs that several thorough searches share. The first one that needs them makes them.
    variants: OnceLock<Option<Arc<Variants>>>,
    restart_loses_lock: OnceLock<bool>,
    jobs: OnceLock<Jobs>,
}

/// The results so far for one figure.
#[derive(Debug)]
enum Line {
    Case(Shared<WorstCase>),
    Risk(Shared<Risk>),
}

impl Sheet {
    /// Makes the run without a fault.
    pub(crate) fn of(document: &Document) -> Result<Arc<Self>, Problems> {
        let configuration = Arc::new(Configuration::of(document)?);
        let steady = Steady::of(&configuration, document)?;
        let line = |figure: Figure| {
            if figure.group() == FigureGroup::Risk {
                return Line::Risk(Shared::new(Risk::new(figure, Arc::clone(&configuration))));
            }
            let is_argued = is_argued(document, &configuration, figure);
            let experiment = Experiment::new(Arc::clone(&configuration), steady, figure, is_argued);
            Line::Case(Shared::new(WorstCase::new(experiment)))
        };
        Ok(Arc::new(Self {
            document: document.clone(),
            lines: Figure::ALL.map(line),
            configuration,
            steady,
            variants: OnceLock::new(),
            restart_loses_lock: OnceLock::new(),
            jobs: OnceLock::new(),
        }))
    }

    /// Searches figures side by side.
    pub(crate) async fn search(self: &Arc<Self>, lab: &Lab, figures: &[Figure], effort: Effort) {
        // The risks take longest, so they get the first threads.
        let asked = Figure::ALL.into_iter().filter(|figure| figures.contains(figure));
        let (risks, others): (Vec<_>, Vec<_>) = asked.partition(|figure| figure.group() == FigureGroup::Risk);
        let part = |figure: Figure| {
            let is_quick_risk = effort == Effort::Quick && figure.group() == FigureGroup::Risk;
            let (sheet, budget) =
                (Arc::clone(self), if is_quick_risk { Work::runs(FIRST_RUNS) } else { Work::ANY });
            lab.part(0, budget, move |lab| async move { sheet.search_one(&lab, figure, effort).await })
        };
        let parts = risks.into_iter().chain(others).map(part).collect();
        lab.all(parts).await;
    }

    /// Searches a figure, unless it is known. It gets a first value whatever the budget of the lab, except for a risk.
    pub(crate) async fn search_one(&self, lab: &Lab, figure: Figure, effort: Effort) {
        match &self.lines[figure as usize] {
            Line::Case(known) => {
                let mut case = known.get();
                if effort == Effort::Full && case.experiment.applies() {
                    self.prepare(&mut case.experiment);
                }
                case.search(lab, effort, known).await;
            }
            Line::Risk(known) if known.lock().is_final => {}
            Line::Risk(known) => {
                let jobs = self.jobs.get_or_init(|| Jobs::of(&self.configuration, &self.document));
                RiskSearch::new(lab, known).run(jobs, &self.configuration).await;
                if effort == Effort::Full {
                    // The result tells if one of them is unsafe.
                    self.variants();
                }
            }
        }
    }

    /// Adds what only a thorough search needs.
    fn prepare(&self, experiment: &mut Experiment) {
        if experiment.needs_own_runs() {
            experiment.variants = self.variants();
        }
        if matches!(experiment.figure, Figure::OutageRefused | Figure::OutageSilent) {
            let loses_lock = || self.steady.restart_loses_lock(&self.configuration);
            experiment.restart_loses_lock = *self.restart_loses_lock.get_or_init(loses_lock);
        }
    }

    fn variants(&self) -> Option<Arc<Variants>> {
        self.variants.get_or_init(|| Variants::of(&self.configuration).map(Arc::new)).clone()
    }

    pub(super) fn limit(&self, figure: Figure) -> Limit {
        match &self.lines[figure as usize] {
            Line::Case(case) => case.lock().limit().0,
            Line::Risk(risk) => risk.lock().limit(),
        }
    }

    /// Estimates the fraction of the work for these figures that is done, from 0 to 1.
    pub(crate) fn progress(&self, figures: &[Figure]) -> f64 {
        let percent = |figure: &Figure| match &self.lines[*figure as usize] {
            Line::Case(case) => case.lock().percent(),
            Line::Risk(risk) => risk.lock().percent(),
        };
        figures.iter().map(percent).sum::<u64>() as f64 / (100 * figures.len().max(1)) as f64
    }

    /// Returns what is known about these figures.
    pub(crate) fn result(&self, asked: &[Figure]) -> Tolerances {
        let (mut figures, mut runs, mut idle) = (Vec::new(), 0, None);
        for figure in Figure::ALL.into_iter().filter(|figure| asked.contains(figure)) {
            match &self.lines[figure as usize] {
                Line::Case(case) => {
                    let case = case.lock();
                    figures.push(case.result());
                    runs += case.experiment.work.runs;
                    if figure == Figure::Overlap {
                        idle = case.times.map(|(_, shortest)| shortest);
                    }
                }
                Line::Risk(risk) => {
                    let risk = risk.lock();
                    figures.push(risk.result());
                    runs += risk.runs;
                }
            }
        }
        Tolerances {
            values: self.configuration.settings(),
            evidence: self.configuration.client().evidence(),
            configuration: Arc::clone(&self.configuration),
            without_fault: self.without_fault(&figures),
            figures,
            margin: idle.map(|idle| Margin::of(&self.configuration.client(), idle)),
            requests: self.steady.requests,
            runs,
        }
    }

    fn without_fault(&self, figures: &[Tolerance]) -> Option<WithoutFault> {
        let (steady, renews) = (&self.steady, self.configuration.renews());
        let has_unsafe_variant = figures.iter().any(|known| known.figure.group() == FigureGroup::Risk)
            && self
                .variants
                .get()
                .is_some_and(|variants| variants.as_ref().is_some_and(|all| all.is_any_unsafe()));
        if !steady.is_exclusive || (steady.overlaps && renews) {
            Some(WithoutFault::NotExclusive)
        } else if !steady.is_kept && renews {
            Some(WithoutFault::NotKept)
        } else if has_unsafe_variant && !figures.iter().any(Tolerance::needs_no_fault) {
            Some(WithoutFault::UnsafeVariant)
        } else {
            None
        }
    }
}

//! Runs changed copies of a scenario, to compare them with the original.

use std::rc::Rc;

use document::model::Scenario;
use document::{Document, Path, skip_invalid};
use kernel::SimTime;

use super::assessment::Assessor;
use super::facts::Facts;
use super::trial::{Judged, STEPS_MAX, Trial};
use super::verdict::Activity;
use crate::world::topology::Topology;

/// Runs that share the budget of one simulation. Each may take half of what is left, so that one long run does not leave
/// the others without any.
pub struct Reruns {
    budget: u64,
}

impl Default for Reruns {
    fn default() -> Self {
        Self::new()
    }
}

impl Reruns {
    pub fn new() -> Self {
        Self { budget: STEPS_MAX }
    }

    /// Simulates a scenario up to its duration, or until its part of the budget is spent.
    pub fn run(&mut self, scenario: &Scenario) -> Trial {
        let mut trial = Trial::new(scenario);
        self.advance(&mut trial, |trial| trial.run_until(SimTime::NEVER));
        trial
    }

    /// Simulates a document with values set at some paths; `None` if that makes it invalid.
    pub fn run_edited<'a>(
        &mut self,
        document: &Document,
        edits: impl IntoIterator<Item = (&'a String, &'a String)>,
    ) -> Option<Trial> {
        let mut document = document.clone();
        edits
            .into_iter()
            .try_for_each(|(path, value)| skip_invalid(document.edit(&Path::parse(path), value)))?;
        Some(self.run(&document.scenario().ok()?))
    }

    /// Continues a run until it has settled.
    pub fn settle(&mut self, trial: &mut Trial) -> Judged {
        self.advance(trial, Trial::settle_in_place)
    }

    fn advance<T>(&mut self, trial: &mut Trial, run: fn(&mut Trial) -> T) -> T {
        let before = trial.steps();
        trial.allow_steps(self.budget / 2);
        let result = run(trial);
        self.budget = self.budget.saturating_sub(trial.steps() - before);
        result
    }
}

/// The facts of such a run.
pub struct Rerun {
    pub(crate) scenario: Rc<Scenario>,
    pub topology: Rc<Topology>,
    pub facts: Facts,
    pub(crate) end: SimTime,
}

impl Rerun {
    pub fn assessor(&self) -> Assessor<'_> {
        Assessor::new(Activity::new(&self.facts, &self.topology, self.end), &self.scenario, false)
    }

    pub fn is_unsafe(&self) -> bool {
        self.assessor().assessment().is_unsafe
    }
}

//! The goals of the playground. Runs judge them; no solution is stored.

mod goals;
mod repair;

use document::Document;
use document::model::{Fault, FaultKind};
use scenario::{Run, Trial};

pub use self::repair::{Attempt, AttemptOutcome, RepairSearch};
use crate::kit::violation::has_duplicate_work;

/// Name of the playground's story.
pub const PLAYGROUND: &str = "playground";

/// Something to achieve by changing the playground's story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct PlaygroundGoal {
    /// Name in links.
    pub name: &'static str,
    /// Instruction to the user.
    pub task: &'static str,
    pub hint: &'static str,
    /// Text to show when the goal is reached.
    pub explanation: &'static str,
    /// Kinds of fault with which a customer is to be charged twice; empty for the repair.
    pub faults: &'static [FaultKind],
    /// True if only faults of workers count.
    is_on_worker: bool,
    /// Paths of the settings that the goal offers, where the document allows them.
    pub settings: &'static [&'static str],
}

impl PlaygroundGoal {
    /// The goals in their order.
    pub const ALL: &[Self] = &goals::GOALS;

    /// Returns true if a [`RepairSearch`] judges this goal.
    pub const fn is_repair(&self) -> bool {
        self.faults.is_empty()
    }

    /// Returns true if the work is done twice in `run`, the run of the document, and not without the faults of this goal.
    pub fn is_reached(&self, document: &Document, run: &Run) -> bool {
        if !has_duplicate_work(&run.facts) {
            return false;
        }
        let mut without = document.clone();
        let hits_worker = |id: &str| {
            let target = document.get(&format!("fault.{id}.on"));
            run.scenario.worker.iter().any(|worker| Some(&worker.name) == target.as_ref())
        };
        let counts = |fault: &&Fault| {
            self.faults.contains(&fault.kind()) && (!self.is_on_worker || hits_worker(fault.id()))
        };
        for fault in run.scenario.fault.iter().filter(counts) {
            if without.set(&format!("fault.{}.enabled", fault.id()), "false").is_err() {
                return false;
            }
        }
        without
            .scenario()
            .is_ok_and(|scenario| !has_duplicate_work(&Trial::new(&scenario).settle_with_facts().1))
    }
}

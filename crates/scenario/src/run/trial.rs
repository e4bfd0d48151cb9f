//! Simulations of which only the verdict is wanted.

use std::rc::Rc;

use actors::Actor;
use actors::types::SimTypes;
use document::model::Scenario;
use kernel::{FaultId, SimTime, Trace, World};

use crate::Simulation;
use crate::facts::{fold, needed_for_verdict};
use crate::run::step;
use crate::topology::{Topology, plan};
use crate::verdict::{Verdict, verdict};

/// Simulation without events and snapshots, which records only what the verdict needs.
///
/// A fault can be moved before it begins. So simulations that differ only in the start of a fault
/// can continue copies of the same trial.
#[derive(Clone, Debug)]
pub struct Trial {
    topology: Rc<Topology>,
    world: World<Actor>,
    trace: Trace<SimTypes>,
    horizon: SimTime,
    /// Remaining steps.
    budget: u64,
}

impl Trial {
    /// Creates a trial that has not started.
    pub fn new(scenario: &Scenario) -> Self {
        let (topology, plan) = plan(scenario);
        Self {
            topology: Rc::new(topology),
            world: World::new(plan),
            trace: Trace::filtered(needed_for_verdict),
            horizon: SimTime::ZERO + scenario.duration.0,
            budget: Simulation::STEPS_MAX,
        }
    }

    /// Returns the simulated time.
    pub fn now(&self) -> SimTime {
        self.world.now()
    }

    /// Handles all events up to and including `until`.
    pub fn run_until(&mut self, until: SimTime) {
        while self.budget > 0
            && let Some(taken) = step(&mut self.world, until, &mut self.trace)
        {
            self.budget = self.budget.saturating_sub(taken);
        }
    }

    /// Finds an enabled fault by its name in the document.
    pub fn fault(&self, id: &str) -> Option<FaultId> {
        let index = self.topology.faults.iter().position(|fault| *fault.id == *id);
        index.map(|index| FaultId(index as u16))
    }

    /// Moves the start of a fault. The start must be a fixed time, and both the old and the new one
    /// must lie after [`Trial::now`].
    pub fn move_fault(&mut self, fault: FaultId, at: SimTime) {
        self.world.move_fault(fault, at);
    }

    /// Runs to the end and returns the verdict. It is the same as that of
    /// [`simulate`](crate::simulate).
    pub fn verdict(mut self) -> Verdict {
        self.run_until(SimTime::NEVER);
        let end = if self.budget == 0 { self.world.now() } else { self.horizon };
        verdict(&fold(&self.trace, &self.topology), &self.topology, end)
    }
}

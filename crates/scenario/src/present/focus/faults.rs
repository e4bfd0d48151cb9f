//! The part that each fault plays in a run.

use explain::account::Account;
use explain::roles::FaultRole;
use explain::words::answer;
use judge::facts::FaultTarget;
use judge::world::topology::Topology;
use kernel::{FaultId, ProcessId, SimTime};

/// Result of comparing a run with the same run without one fault.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultEffect {
    /// Index in [`Topology::faults`](crate::Topology::faults).
    pub fault: FaultId,
    pub role: FaultRole,
    /// The first deciding event that differs, and the result without the fault, in at most 30 words.
    pub text: String,
    /// First difference that matters; `None` if there is none, or if the fault is untested.
    pub difference: Option<FaultDifference>,
}

impl FaultEffect {
    pub(crate) fn all(Account { run, attribution, .. }: &Account<'_>) -> Vec<Self> {
        let mut effects = Self::all_untested(run.topology);
        for effect in &mut effects {
            let has_target = run
                .facts
                .blocks
                .iter()
                .any(|block| block.fault == effect.fault && block.target != FaultTarget::NotFound);
            if let Some(test) = attribution.faults.iter().find(|test| test.fault == effect.fault) {
                effect.role = test.role;
                effect.text = answer::of_fault(run.assessor, test);
                effect.difference = test.comparison.parting.map(|parting| {
                    let [text, short_text] = answer::parting_labels(run.assessor, test.fault, parting);
                    FaultDifference { at: parting.entry.at, process: parting.entry.process, text, short_text }
                });
            } else if attribution.is_tested && !has_target {
                effect.role = FaultRole::None;
                effect.text = answer::of_idle_fault(run.assessor, effect.fault, true);
            }
        }
        effects
    }

    pub(crate) fn all_untested(topology: &Topology) -> Vec<Self> {
        let faults = topology.faults.iter().zip(0..).map(|(fault, index)| Self {
            fault: FaultId(index),
            role: FaultRole::Untested,
            text: format!("The run without {} was not simulated.", fault.noun()),
            difference: None,
        });
        faults.collect()
    }
}

/// Place at which the run without a fault first differs.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultDifference {
    pub at: SimTime,
    /// Worker whose lease, hold or write differs.
    pub process: ProcessId,
    /// Label for a picture: "without W1's pause: W1 writes".
    pub text: String,
    /// The same label without the name of the fault: "without it: W1 writes".
    pub short_text: String,
}

//! The part that each fault plays in a run.

use kernel::{FaultId, ProcessId, SimTime};

use crate::explain::roles::FaultRole;
use crate::world::topology::Topology;

/// Result of comparing a run with the same run without one fault.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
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
#[non_exhaustive]
pub struct FaultDifference {
    pub at: SimTime,
    /// Worker whose lease, hold or write differs.
    pub process: ProcessId,
    /// Label for a picture: "without W1's pause: W1 writes".
    pub text: String,
    /// The same label without the name of the fault: "without it: W1 writes".
    pub short_text: String,
}

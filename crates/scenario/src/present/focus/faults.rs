//! The part that each fault plays in a run.

use kernel::{FaultId, ProcessId, SimTime};

use crate::world::topology::Topology;

/// Result of comparing a run with the same run without one fault.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct FaultEffect {
    /// Index in [`Topology::faults`](crate::Topology::faults).
    pub fault: FaultId,
    pub role: FaultRole,
    /// The role in words, with its reason.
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

/// Role of a fault: the first of these that fits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaultRole {
    /// The fault is among the tested causes.
    Causes,
    /// The result is worse without the fault.
    Prevents,
    /// Grants, holds or decisions of a store differ, by more than the network's delays.
    Changes,
    /// The fault plays no part.
    None,
    /// The run without the fault was not simulated.
    Untested,
}

impl FaultRole {
    /// Returns the name of the role in JSON, such as "causes".
    pub const fn word(self) -> &'static str {
        match self {
            Self::Causes => "causes",
            Self::Prevents => "prevents",
            Self::Changes => "changes",
            Self::None => "none",
            Self::Untested => "untested",
        }
    }
}

/// Place at which the run without a fault first differs.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct FaultDifference {
    pub at: SimTime,
    /// Worker whose lease, hold or write differs.
    pub process: ProcessId,
    /// Label for a picture: "without the pause: W1 writes".
    pub text: String,
}

//! Deprecated names of release b2d82aa. Rust has no deprecation warning for re-exports.

pub use actors;
pub use document;
pub use document::model::Scenario;
pub use document::{Document, Problem, Problems};

/// Old name of [`simulate`](crate::simulate).
#[deprecated(note = "use `simulate`")]
pub fn play(scenario: &Scenario) -> crate::Run {
    crate::simulate(scenario)
}

/// Old name of [`Run`](crate::Run).
#[deprecated(note = "use `Run`")]
pub type Play = crate::Run;

/// Old name of [`BuiltInScenario`](crate::BuiltInScenario).
#[deprecated(note = "use `BuiltInScenario`")]
pub type BuiltIn = crate::BuiltInScenario;

/// Old name of [`Topology`](crate::Topology).
#[deprecated(note = "use `Topology`")]
pub type Cast = crate::Topology;

/// Old name of [`PlannedFault`](crate::PlannedFault).
#[deprecated(note = "use `PlannedFault`")]
pub type CastFault = crate::PlannedFault;

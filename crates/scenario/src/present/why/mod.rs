//! Explanations of the verdict: the events behind each number, and the outcome without a fault or
//! with another protection.

mod chain;
mod counterfactuals;
mod flaw;

pub use self::flaw::flaw;
pub use crate::explain::deciding_clock::{ClockOwner, DecidingClock, stops_by_wall};
pub use crate::explain::{causes, skew_reason};
pub use chain::{Link, Why, why};
pub use counterfactuals::{Counterfactual, Difference, otherwise};

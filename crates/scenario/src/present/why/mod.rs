//! Explanations of the verdict: the events behind each number, and the outcome without a fault or
//! with another protection.

mod chain;
mod clocks;
mod counterfactuals;
mod flaw;

pub use explain::deciding_clock::{ClockOwner, DecidingClock};

pub use self::clocks::{deciding_clock, deciding_process, skew_reason, stops_by_wall};
pub use self::flaw::flaw;
pub use crate::present::explanation::causes;
pub use chain::{Link, Why, why};
pub use counterfactuals::{Counterfactual, Difference, otherwise};

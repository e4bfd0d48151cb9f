//! Explanations of the verdict: the events behind each number, and the outcome without a fault or
//! with another protection.

mod causes;
mod chain;
mod clocks;
mod counterfactuals;
mod flaw;
mod overlaps;

pub use self::flaw::flaw;
pub use causes::causes;
pub(crate) use causes::{Account, account, provisional};
pub use chain::{Link, Why, why};
pub use counterfactuals::{Counterfactual, Difference, otherwise};

//! The terms in which a kind of lock or store gives advice about its own settings.

mod preconditions;
mod remedy;
mod risk;
mod rule;
mod sample;

pub use self::remedy::{Aim, RemedyKind, Role, Sort};
pub use self::risk::{Risk, Sign};
pub use self::rule::{Level, Rule};
pub use self::sample::{Sample, Trial};

//! The notation of scenario documents, without their model: the tree of values, paths into it, problems, and
//! typed values such as durations.
//!
//! It lies below the simulation's crates, so that each kind of lock or store declares its own settings, with
//! `#[derive(Read)]`.

// `#[derive(Read)]` names this crate.
extern crate self as format;

pub mod advice;
pub mod base;
pub mod check;
pub mod read;
#[cfg(feature = "schema")]
pub mod schema;
pub mod syntax;
pub mod values;

pub use self::base::path::*;
pub use self::values::duration::{Dur, SignedDur};
pub use derive::Read;

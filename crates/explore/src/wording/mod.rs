//! Answers as sentences and as JSON. Nothing here runs a simulation, and no code reads a sentence.

pub(crate) mod assumed;
pub(crate) mod claims;
pub(crate) mod fixes;
mod frequency;
mod limits;
pub(crate) mod remedy_lines;
pub mod report;
pub(crate) mod strips;

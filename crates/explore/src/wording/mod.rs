//! Answers as sentences and as JSON. Nothing here runs a simulation, and no code reads a sentence.

pub(crate) mod assumed;
pub(crate) mod bands;
pub(crate) mod claims;
mod counterexample;
pub(crate) mod faults;
pub(crate) mod fixes;
mod frequency;
pub(crate) mod instruction;
mod limits;
mod locks;
mod other_faults;
mod playground;
pub(crate) mod remedy_lines;
pub mod report;
mod sheet;
pub(crate) mod sheet_notes;
pub(crate) mod strips;
pub(crate) mod tuning;

//! Answers as sentences and as JSON. Nothing here runs a simulation, and no code reads a sentence.

pub(crate) mod bands;
pub(crate) mod claims;
pub(crate) mod conclusion;
mod counterexample;
mod fix_table;
pub(crate) mod fixes;
mod frequency;
mod limits;
mod locks;
pub(crate) mod marks;
mod other_faults;
mod playground;
pub(crate) mod remedy_lines;
pub mod report;
mod sheet;
pub(crate) mod strips;
pub(crate) mod tuning;

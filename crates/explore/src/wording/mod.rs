//! Answers as sentences and as JSON. Nothing here runs a simulation, and no code reads a sentence.

pub(crate) mod claims;
pub mod report;
pub(crate) mod strips;

//! Explains a run by other runs. The results are typed values, which `words` turns into sentences.
//!
//! 1. The assessment ranks the findings, and `outcome` finds the first case of the first one.
//! 2. `candidates` lists the faults, wrong clocks and settings that may be its causes. The trace gives an estimate.
//! 3. Runs without them decide: `reduce` finds the causes, and `roles` gives each fault its role.
//! 4. `steps` collects the events from the causes and protections to the finding.
//! 5. `wait` cuts a time without work into its parts, and `account` holds all of this.
//!
//! `explainer` holds the run that these steps share, and `comparison` compares any two runs. A comparison explains a fault as
//! well as an edit.
//!
//! Programs use this crate through `scenario`.

pub mod account;
pub mod candidates;
pub mod circumstance;
pub(crate) mod clock_use;
pub mod clocks;
pub mod comparison;
pub(crate) mod course;
pub mod deciding_clock;
pub mod explainer;
mod framing;
pub(crate) mod leaders;
mod outage;
pub(crate) mod outcome;
pub mod outlook;
pub mod overlaps;
mod quotation;
pub mod readings;
mod reduce;
pub mod roles;
pub mod steps;
mod trials;
pub mod wait;
pub mod words;

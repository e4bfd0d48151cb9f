//! Answers as sentences and as JSON. No code reads a sentence.

mod assumed;
pub(crate) mod bands;
pub(crate) mod claims;
mod common_faults;
pub(crate) mod conclusion;
mod conflict;
mod counterexample;
mod coverage;
mod deviation;
pub(crate) mod expectations;
mod faults;
mod fix_table;
pub(crate) mod fixes;
mod frequency;
pub(crate) mod instruction;
mod limits;
mod locks;
pub(crate) mod marks;
mod other_faults;
mod playground;
mod remark;
pub(crate) mod remedy_lines;
pub mod report;
mod sheet;
mod sheet_notes;
pub(crate) mod strips;
pub(crate) mod tuning;

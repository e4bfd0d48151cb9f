//! Answers as sentences and as JSON. No code reads a sentence.

mod assumed;
pub(crate) mod bands;
pub(crate) mod claims;
pub(crate) mod conclusion;
mod counterexample;
mod coverage;
mod deviation;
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
pub(crate) mod strips;
pub(crate) mod tuning;

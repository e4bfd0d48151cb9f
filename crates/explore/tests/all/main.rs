//! Tests of the searches, in one binary so that it is linked only once.
//! `cargo test -p fencepost-explore --test all incidents::` runs a single module.

#[path = "../common/mod.rs"]
mod common;

mod bands;
mod common_faults;
mod idle_skews;
mod incidents;
mod longest_safe;
mod offers;
mod saved_searches;

//! Tests of the searches, in one binary so that it is linked only once.
//! `cargo test -p fencepost-explore --test all sound_scenarios::` runs a single module.

mod common_faults;
mod counterexamples;
mod fixes;
mod idle_skews;
mod incidents;
mod longest_safe;
mod offers;
mod playground;
mod repair_cards;
mod saved_searches;
mod sound_scenarios;

//! The quick tests of all crates together, in one binary so that it is linked only once.
//! `cargo test --test all stories::` runs a single module.
#![cfg(not(target_arch = "wasm32"))]

mod assessment;
mod behavior;
mod conformance;
mod explanation;
mod listing;
mod manual;
mod pictures;
mod stories;

//! Tests with long searches. `cargo xtask test slow` runs them.

#[path = "../common/mod.rs"]
mod common;

mod counterexamples;
mod fixes;
mod other_faults;
mod playground;
mod repair_cards;
mod sound_scenarios;

//! Tests with long searches. `cargo xtask test slow` runs them.

#[path = "../common/mod.rs"]
mod common;

mod counterexamples;
mod fixes;
mod other_faults;
mod playground;
mod sound_scenarios;

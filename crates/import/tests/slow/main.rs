//! Tests with large and random logs. `cargo xtask test slow` runs them.

#[path = "../common/mod.rs"]
mod common;

mod robustness;

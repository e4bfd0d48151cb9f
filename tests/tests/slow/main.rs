//! Sweeps, laws and long searches of all crates together.
//! `cargo test --test slow worlds::` runs a single module.
#![cfg(not(target_arch = "wasm32"))]

mod assessment;
mod claims;
#[cfg(feature = "jsonschema")]
mod documents;
mod explanation;
mod listing;
mod pictures;
mod remedies;
mod sampling;
mod searches;
mod tolerances;
mod worlds;

//! Sweeps over random clusters. `cargo xtask test slow` runs them.

mod worlds;

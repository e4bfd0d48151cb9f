//! Sweeps over random documents. `cargo xtask test slow` runs them.

mod random;

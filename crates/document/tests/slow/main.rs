//! Sweeps over random documents. `cargo xtask test slow` runs them.

mod new_systems;
mod random;

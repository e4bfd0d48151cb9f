//! The part of a long sweep that CI runs, which never changes. The steps of `deep` set `FENCEPOST_WHOLE_SWEEPS`, and run all of it.
//!
//! A seed or an input that has found a defect belongs in a test that does not use this module. A test of the page that uses
//! it belongs in `PAGE_SWEEPS` of xtask.

use std::env;

/// CI runs one of this many cases.
const STRIDE_IN_CI: usize = 4;

fn stride() -> usize {
    if env::var_os("FENCEPOST_WHOLE_SWEEPS").is_some() { 1 } else { STRIDE_IN_CI }
}

/// Returns the cases to run, beginning with the first.
pub fn part_of<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(stride())
}

/// Returns the number of random cases to run, if the whole sweep has this many.
pub fn count_of(whole: u64) -> u64 {
    whole.div_ceil(stride() as u64)
}

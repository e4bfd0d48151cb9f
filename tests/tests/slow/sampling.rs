//! Seed and amount of work of the laws and the refuter.
//!
//! The steps `laws` and `claims` of xtask set `FENCEPOST_SEED`, and `FENCEPOST_SHARE` in percent. Without these
//! variables, the tests take a small sample that never changes.

use std::env;
use std::ops::Range;

use kernel::{Rng, Stream};

/// Distance between the [`seeds`] for consecutive values of `FENCEPOST_SEED`.
const SEEDS_MAX: u64 = 1_000_000;

fn number(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    let number: u32 = text.parse().unwrap_or_else(|error| panic!("{variable} is `{text}`: {error}"));
    Some(number.into())
}

fn seed() -> u64 {
    number("FENCEPOST_SEED").unwrap_or(0)
}

/// Returns the number of cases to examine: the selected share of `all`, or `default` if none is selected.
pub(crate) fn count(default: u64, all: u64) -> u64 {
    number("FENCEPOST_SHARE").map_or(default, |percent| (all * percent).div_ceil(100))
}

/// Same as [`count`], but never less than `quick`, so that a law still meets the cases that it demands.
pub(crate) fn sample(quick: u64, all: u64) -> u64 {
    count(quick, all).max(quick)
}

/// Returns consecutive seeds for generated cases.
pub(crate) fn seeds(count: u64) -> Range<u64> {
    let first = seed() * SEEDS_MAX;
    first..first + count
}

/// Returns random numbers. Each `purpose` has its own.
pub(crate) fn rng(purpose: u64) -> Rng {
    Rng::new(Stream::new(1 + seed(), purpose, 0))
}

/// Returns `count` of the cases, chosen at random.
pub(crate) fn choose<T>(mut cases: Vec<T>, count: u64) -> Vec<T> {
    let mut rng = rng(27_003);
    let count = count.min(cases.len() as u64);
    (0..count).map(|_| cases.swap_remove(rng.below(cases.len() as u64) as usize)).collect()
}

/// Returns true if a share is selected.
pub(crate) fn is_deep() -> bool {
    number("FENCEPOST_SHARE").is_some()
}

//! Searches that advance in small steps.

use crate::{
    CellSearch, CounterexampleSearch, FixSearch, HarmfulTimeSearch, LongestSafeSearch, StripSearch,
    ToleranceSearch, TradeOffSearch, TuneSearch,
};

/// Budget of a search: the number of simulation steps of all its runs together.
pub const STEPS_MAX: u64 = 1_000_000_000;

/// A search that can be interrupted after any step.
pub trait Search: Send {
    /// Runs about `runs` simulations. Returns true if the search is over.
    fn advance(&mut self, runs: u64) -> bool;
}

macro_rules! searches {
    ($($search:ty),*) => {$(
        impl Search for $search {
            fn advance(&mut self, runs: u64) -> bool {
                self.advance(runs)
            }
        }
    )*};
}

searches!(
    CellSearch,
    CounterexampleSearch,
    FixSearch,
    HarmfulTimeSearch,
    LongestSafeSearch,
    StripSearch,
    ToleranceSearch,
    TradeOffSearch,
    TuneSearch
);

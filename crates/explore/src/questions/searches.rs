//! Implements [`Search`] for the searches that programs distribute, or that another search awaits.

use crate::kit::search::Search;
use crate::kit::strip::StripSearch;
use crate::questions::counterexample::CounterexampleSearch;
use crate::questions::fixes::FixSearch;
use crate::questions::locks::CellSearch;
use crate::questions::longest_safe::LongestSafeSearch;
use crate::questions::playground::RepairSearch;
use crate::questions::safety::SafetySearch;
use crate::questions::tolerances::ToleranceSearch;
use crate::questions::tune::{TradeOffSearch, TuneSearch};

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
    LongestSafeSearch,
    RepairSearch,
    SafetySearch,
    StripSearch,
    ToleranceSearch,
    TradeOffSearch,
    TuneSearch
);

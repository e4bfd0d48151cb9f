//! Searches that advance in small steps.

/// Budget of a search: the number of simulation steps of all its runs together.
pub const STEPS_MAX: u64 = 1_000_000_000;

/// A search that can be interrupted after any step.
pub trait Search: Send {
    /// Runs about `runs` simulations. Returns true if the search is over.
    fn advance(&mut self, runs: u64) -> bool;
}

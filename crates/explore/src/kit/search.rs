//! Searches that advance in small steps, and the measure of their work.

/// Budget of a search: the number of simulation steps of all its runs together.
pub const STEPS_MAX: u64 = 1_000_000_000;

/// A search that can be interrupted after any step.
pub trait Search: Send {
    /// Runs about `runs` simulations. Returns true if the search is over.
    fn advance(&mut self, runs: u64) -> bool;
}

/// Steps that each run counts for reading its document and judging its trace.
pub(crate) const OVERHEAD: u64 = 500;

/// Numbers of simulations and of their steps.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Work {
    pub(crate) runs: u64,
    pub(crate) steps: u64,
}

impl Work {
    /// A budget that no search reaches.
    pub(crate) const ANY: Self = Self::steps(u64::MAX);

    pub(crate) const fn runs(runs: u64) -> Self {
        Self { runs, steps: u64::MAX }
    }

    pub(crate) const fn steps(steps: u64) -> Self {
        Self { runs: u64::MAX, steps }
    }

    /// Returns the work of one simulation.
    pub(crate) const fn of_run(steps: u64) -> Self {
        Self { runs: 1, steps: steps + OVERHEAD }
    }

    pub(crate) const fn plus(self, other: Self) -> Self {
        Self { runs: self.runs.saturating_add(other.runs), steps: self.steps.saturating_add(other.steps) }
    }

    pub(crate) const fn minus(self, other: Self) -> Self {
        Self { runs: self.runs.saturating_sub(other.runs), steps: self.steps.saturating_sub(other.steps) }
    }

    /// Returns the used part of a budget, from 0 to 1.
    pub(crate) fn share_of(self, budget: Self) -> f64 {
        (self.runs as f64 / budget.runs as f64).max(self.steps as f64 / budget.steps as f64).min(1.0)
    }

    pub(crate) const fn reaches(self, limit: Self) -> bool {
        self.runs >= limit.runs || self.steps >= limit.steps
    }
}

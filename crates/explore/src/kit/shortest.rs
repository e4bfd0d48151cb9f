//! The shortest harmful length of a fault with a fixed start.

use document::Document;

use crate::kit::trial::sample;

/// Search for the length at which a fault begins to do harm. Each simulation halves the range at
/// least. If harm begins at several lengths, the search finds one of them.
#[derive(Clone, Debug)]
pub(crate) struct ShortestHarm {
    document: Document,
    /// Path of the length.
    path: String,
    /// Longest length without harm that is known, in steps; 0 stands for no fault.
    harmless: u64,
    /// Shortest length with harm that is known, in steps.
    pub(crate) harmful: u64,
    /// Number of simulation steps so far.
    pub(crate) cost: u64,
}

impl ShortestHarm {
    /// Starts a search below a harmful length.
    pub(crate) fn new(document: Document, path: String, harmful: u64) -> Self {
        Self { document, path, harmless: 0, harmful, cost: 0 }
    }

    /// Runs at most one simulation. Returns true if the search is over.
    pub(crate) fn examine(&mut self) -> bool {
        if self.harmless + 1 < self.harmful {
            let limits = (self.harmless + 1, self.harmful - 1);
            let sample = sample(&self.document, &self.path, limits.0.midpoint(limits.1), limits);
            self.cost += sample.cost;
            if sample.is_unsafe() {
                self.harmful = sample.steps.0;
            } else {
                self.harmless = sample.steps.1;
            }
        }
        self.harmless + 1 >= self.harmful
    }
}

//! The proof by covering: each run stands for the [region](kernel::observe) of values with the same decisions, and the
//! next run takes a value that no region has covered.

use kernel::Region;

/// First and last value, in steps.
pub(crate) type Steps = (u64, u64);

/// The values that no run has covered, in order.
#[derive(Clone, Debug)]
pub(crate) struct Cover {
    pub(crate) gaps: Vec<Steps>,
}

impl Cover {
    pub(crate) fn new(all: Steps) -> Self {
        Self { gaps: vec![all] }
    }

    /// Returns the longest gap, so that a result is first complete and then precise. Gaps that are sought come first.
    pub(crate) fn next(&self, is_sought: &dyn Fn(Steps) -> bool) -> Option<Steps> {
        self.gaps.iter().copied().rev().max_by_key(|gap| (is_sought(*gap), gap.1 - gap.0))
    }

    pub(crate) fn gap_at(&self, step: u64) -> Option<Steps> {
        self.gaps.get(self.gaps.partition_point(|gap| gap.1 < step)).copied().filter(|gap| gap.0 <= step)
    }

    /// Removes a part of one gap.
    pub(crate) fn remove(&mut self, (first, last): Steps) {
        let place = self.gaps.partition_point(|gap| gap.1 < first);
        let (from, to) = self.gaps[place];
        let rest = [(from < first).then(|| (from, first - 1)), (last < to).then(|| (last + 1, to))];
        self.gaps.splice(place..=place, rest.into_iter().flatten());
    }
}

/// Returns the part of the region around `step` that lies within limits.
pub(crate) fn within(region: Region, step: u64, (from, to): Steps) -> Region {
    Region { before: region.before.min(step - from), after: region.after.min(to - step) }
}

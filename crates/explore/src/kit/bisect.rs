//! The bisection.

use super::cover::Steps;

/// Search for the first value for which a condition holds that holds for all later ones. If the condition changes several
/// times, it finds one of the values at which it begins to hold.
pub(crate) struct Bisection {
    from: u64,
    end: u64,
    value: u64,
    distance: u64,
}

impl Bisection {
    /// Searches `from..end`. With a `guess` and a distance, it moves away from that value in growing steps, so that values
    /// far from the answer, whose runs can be long, are not examined.
    pub(crate) fn new((from, end): (u64, u64), guess: Option<(u64, u64)>) -> Self {
        let (value, distance) = guess.unwrap_or((from.midpoint(end), u64::MAX));
        Self { from, end, value, distance }
    }

    /// Returns the value to test, and the first and last one that are still open; `None` if the search is over.
    pub(crate) fn next(&self) -> Option<(u64, Steps)> {
        (self.from < self.end).then(|| (self.value.clamp(self.from, self.end - 1), (self.from, self.end - 1)))
    }

    /// Takes whether the condition holds for that value, and the range around it that has the same result.
    pub(crate) fn note(&mut self, (holds, (first, last)): (bool, Steps)) {
        if holds {
            self.end = first;
            self.value = self.from.midpoint(first).max(first.saturating_sub(self.distance));
        } else {
            self.from = last + 1;
            self.value = self.from.midpoint(self.end).min(last.saturating_add(self.distance));
        }
        self.distance = self.distance.saturating_mul(4);
    }

    /// Returns the first value for which the condition holds; the end of the range if there is none.
    pub(crate) const fn first(&self) -> u64 {
        self.end
    }
}

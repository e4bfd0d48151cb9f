//! The transition from one geometry of the picture to the next.

use timeline::Geometry;

use crate::ui::shared::Shared;
use crate::ui::theme::prefers_reduced_motion;
use crate::ui::timer::now;

const DURATION_MS: f64 = 300.0;

#[derive(Clone, PartialEq)]
pub(super) struct Glide {
    start: Shared<Geometry>,
    end: Shared<Geometry>,
    ends_ms: f64,
}

impl Glide {
    /// Returns a transition that is over.
    pub(super) fn still(geometry: Shared<Geometry>) -> Self {
        Self { start: geometry.clone(), end: geometry, ends_ms: 0.0 }
    }

    /// Goes on to another geometry, from the one that was shown at a time.
    pub(super) fn on_to(&self, end: Shared<Geometry>, shown_ms: f64) -> Self {
        if end.looks_like(&self.end) {
            Self { end, ..self.clone() }
        } else if prefers_reduced_motion() {
            Self::still(end)
        } else {
            Self { start: self.at(shown_ms), end, ends_ms: now() + DURATION_MS }
        }
    }

    pub(super) fn is_over(&self, at_ms: f64) -> bool {
        self.ends_ms <= at_ms
    }

    /// Returns the geometry at a time. It slows down towards the end.
    pub(super) fn at(&self, at_ms: f64) -> Shared<Geometry> {
        if self.is_over(at_ms) {
            return self.end.clone();
        }
        let remaining = ((self.ends_ms - at_ms) / DURATION_MS).min(1.0);
        Shared::new(self.end.coming_from(&self.start, 1.0 - remaining * remaining))
    }
}

//! The colours of a scenario's banner over a range of values, such as the starts of a fault. `explore` computes them, and
//! `timeline` draws them.

use judge::assessment::Colour;
use kernel::{STEP_MICROS, Span};

/// Consecutive values that were tried and had the same result. Those between them were not all tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BandPart {
    pub first: Span,
    pub last: Span,
    /// `None` if there is nothing to show: the value is invalid, or leaves the colour as it is.
    pub colour: Option<Colour>,
    /// See [`Preview::label`](crate::Preview::label).
    pub label: String,
}

impl BandPart {
    pub const fn new(first: Span, last: Span, colour: Option<Colour>, label: String) -> Self {
        Self { first, last, colour, label }
    }

    /// Returns true for damage and for a stopped write, which must stay visible however narrow they are.
    pub const fn is_sought(&self) -> bool {
        matches!(self.colour, Some(Colour::Red | Colour::Green))
    }

    fn distance(&self, value: Span) -> Span {
        self.first.saturating_sub(value).max(value.saturating_sub(self.last))
    }
}

/// The results for a range of values. They are samples, and prove nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Band {
    /// Name of its lane or row.
    pub name: String,
    /// In order of their values.
    pub parts: Vec<BandPart>,
}

impl Band {
    pub const fn new(name: String, parts: Vec<BandPart>) -> Self {
        Self { name, parts }
    }

    /// Returns the part that is drawn at a value: the nearest one.
    pub fn part_at(&self, value: Span) -> Option<&BandPart> {
        self.parts.iter().min_by_key(|part| part.distance(value))
    }

    /// Returns the value that a pointer means. A sought part within `reach` wins if it is too narrow to hit, damage first.
    /// Otherwise a value between two parts moves into the nearer one, so that it gets the result that is drawn there.
    pub fn snapped(&self, value: Span, reach: Span) -> Span {
        let near = self.parts.iter().filter(|part| part.distance(value) <= reach);
        let part = near.min_by_key(|part| {
            let is_thin = part.is_sought() && part.last.saturating_sub(part.first) < reach.times(2);
            let is_red = part.colour == Some(Colour::Red);
            let means_damage = is_red && (is_thin || part.distance(value) == Span::ZERO);
            (!means_damage, !is_thin, part.distance(value))
        });
        part.map_or(value, |part| value.clamp(part.first, part.last))
    }

    /// Returns the first value of the next or the previous part.
    pub fn next_change(&self, value: Span, forward: bool) -> Option<Span> {
        let mut changes = self.parts.iter().map(|part| part.first);
        // A value between two steps belongs to the earlier one.
        let step = |value: &Span| value.as_micros() / STEP_MICROS;
        if forward {
            changes.find(|change| step(change) > step(&value))
        } else {
            changes.rfind(|change| step(change) < step(&value))
        }
    }
}

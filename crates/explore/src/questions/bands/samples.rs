//! Chooses the values that a band tries: a coarse grid, the catalogue's instants, a fine grid, and then the edges.

use scenario::{BandPart, Colour};

use crate::kit::cover::Steps;
use crate::kit::timed_fault::span;

/// Numbers of intervals of the grids.
const COARSE: u64 = 12;
const FINE: u64 = 48;
/// Maximum number of values between different results. The result can change with every heartbeat.
const BISECTIONS_MAX: usize = 300;

/// The result of one value. The default is an empty place.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Shown {
    pub(super) colour: Option<Colour>,
    pub(super) label: String,
}

#[derive(Clone, Debug)]
pub(super) struct Samples {
    planned: Vec<u64>,
    /// In order of their values.
    known: Vec<(u64, Shown)>,
    /// Distance within which an edge is located.
    precision: u64,
}

impl Samples {
    pub(super) fn new((first, last): Steps, instants: &[u64], precision: u64) -> Self {
        let grid = |intervals: u64| {
            (0..=intervals).map(move |nth| first + last.saturating_sub(first) * nth / intervals)
        };
        let mut planned = Vec::new();
        for step in grid(COARSE).chain(instants.iter().copied()).chain(grid(FINE)) {
            if (first..=last).contains(&step) && !planned.contains(&step) {
                planned.push(step);
            }
        }
        Self { planned, known: Vec::new(), precision: precision.max(1) }
    }

    /// Returns the next value to try; `None` if the band is complete.
    pub(super) fn next(&self) -> Option<u64> {
        if let Some(step) = self.planned.get(self.known.len()) {
            return Some(*step);
        }
        if self.known.len() >= self.planned.len() + BISECTIONS_MAX {
            return None;
        }
        let neighbours = self.known.iter().zip(self.known.iter().skip(1));
        let edges = neighbours.filter(|((_, left), (_, right))| left != right);
        let (width, from) = edges.map(|((from, _), (to, _))| (to - from, *from)).max()?;
        (width > self.precision).then_some(from + width / 2)
    }

    pub(super) fn add(&mut self, step: u64, shown: Shown) {
        self.known.insert(self.known.partition_point(|(known, _)| *known < step), (step, shown));
    }

    pub(super) fn count(&self) -> usize {
        self.known.len()
    }

    /// Returns the number of planned values that are left.
    pub(super) fn remaining(&self) -> usize {
        self.planned.len().saturating_sub(self.known.len())
    }

    pub(super) fn parts(&self) -> Vec<BandPart> {
        let mut parts: Vec<BandPart> = Vec::new();
        for (step, Shown { colour, label }) in &self.known {
            match parts.last_mut() {
                Some(part) if part.colour == *colour && part.label == *label => part.last = span(*step),
                _ => parts.push(BandPart::new(span(*step), span(*step), *colour, label.clone())),
            }
        }
        parts
    }
}

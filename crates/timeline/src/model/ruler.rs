//! A wrong clock as a ruler of its own readings.

use kernel::HostId;

use crate::model::{Point, Rect};

/// Radius of the handle of a jump, a drift or an offset.
pub(crate) const HANDLE: f64 = 5.5;
/// Height of the part of a clock's row that has its handles and its labels. The ruler is below it.
const ABOVE_RULER: f64 = 18.0;

/// The row of a host's wall clock that is wrong at some time.
#[derive(Clone, PartialEq, Debug)]
pub struct ClockLine {
    pub lane: usize,
    pub host: HostId,
    /// Area of the ruler, its handles and its labels.
    pub row: Rect,
    /// Centre of the handle that changes the offset which the host has from the start.
    pub handle: Option<Point>,
    /// The numbers on the ruler, in no particular order.
    pub readings: Vec<Reading>,
    /// Parts of the ruler in which the clock is wrong.
    pub(crate) wrong: Vec<Rect>,
    /// True if only faults that play no part make the clock wrong.
    pub(crate) is_quiet: bool,
}

/// A number on a ruler.
#[derive(Clone, PartialEq, Debug)]
pub struct Reading {
    /// The reading in microseconds. A correct clock reads the true time.
    pub micros: i64,
    /// X coordinate of the true time at which the clock has this reading.
    pub x: f64,
    pub text: String,
    /// Area of the text.
    pub area: Rect,
    /// True if a process acted on this reading, and so decided the outcome.
    pub is_deciding: bool,
}

impl Reading {
    pub(crate) const FONT_SIZE: f64 = 12.0;
}

impl ClockLine {
    /// Returns the area of the ruler.
    pub fn ruler(&self) -> Rect {
        Self::ruler_in(self.row)
    }

    /// Returns the area that the ruler has in a part of a clock's row.
    pub(crate) fn ruler_in(part: Rect) -> Rect {
        Rect::span(part.x, part.y + ABOVE_RULER, part.right(), part.bottom())
    }

    /// Returns a point on the centre line of the handles and the labels.
    pub(crate) fn above_ruler(&self, x: f64) -> Point {
        Point { x, y: self.row.y + ABOVE_RULER / 2.0 }
    }
}

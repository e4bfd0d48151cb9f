//! Contents of a chart as plain data: lines over true time or over the values of a duration, shaded
//! areas, marked instants and points.

use document::text::{count, offset, reading, seconds};
use kernel::SimTime;
use scenario::series::Point;
use timeline::Hue;

/// Contents of a chart, without the axes.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Picture {
    pub(super) unit: Unit,
    /// Lowest and highest value of the vertical axis. `None`: those of the lines, with some padding.
    pub(super) limits: Option<(i64, i64)>,
    pub(super) cells: Vec<Cell>,
    pub(super) shades: Vec<Shade>,
    pub(super) lines: Vec<Line>,
    pub(super) vertical_lines: Vec<VerticalLine>,
    pub(super) dots: Vec<Dot>,
}

/// Meaning of the values on the vertical axis.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Unit {
    /// Difference between two times, in microseconds.
    #[default]
    Offset,
    /// Duration in microseconds.
    Length,
    Count,
    /// Hundredths of a percent.
    Share,
}

impl Unit {
    /// Returns the function that formats a value.
    pub(super) fn format(self) -> fn(i64) -> String {
        match self {
            Self::Offset => offset,
            Self::Length => reading,
            Self::Count => |value| count(value.unsigned_abs()),
            Self::Share => |value| format!("{} %", seconds(value * 10_000, 0)),
        }
    }
}

/// Filled rectangle of a map.
#[derive(Clone, PartialEq)]
pub(super) struct Cell {
    pub(super) from: SimTime,
    pub(super) until: SimTime,
    /// Lowest and highest value on the vertical axis.
    pub(super) values: (i64, i64),
    pub(super) ink: Ink,
    pub(super) is_proven: bool,
}

/// Shaded stretch of true time, over the whole height.
#[derive(Clone, PartialEq)]
pub(super) struct Shade {
    pub(super) from: SimTime,
    pub(super) until: SimTime,
    pub(super) ink: Ink,
}

/// A line through corners.
#[derive(Clone, PartialEq)]
pub(super) struct Line {
    pub(super) corners: Vec<Point>,
    pub(super) ink: Ink,
    pub(super) line_style: LineStyle,
}

/// Vertical line at an instant, with a label at its top.
#[derive(Clone, PartialEq)]
pub(super) struct VerticalLine {
    pub(super) at: SimTime,
    pub(super) ink: Ink,
    pub(super) label: String,
}

/// Point with a label beside it.
#[derive(Clone, PartialEq)]
pub(super) struct Dot {
    pub(super) at: Point,
    pub(super) ink: Ink,
    pub(super) label: String,
}

/// Colour of a shape.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Ink {
    /// Colour of a process's lane.
    Lane(Hue),
    /// Marks harm.
    Bad,
    /// Marks unfinished work.
    Warn,
    /// Marks the absence of harm.
    Good,
    /// Reference lines.
    Soft,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum LineStyle {
    Solid,
    Dashed,
    Thin,
    ThinDashed,
}

impl Picture {
    pub(super) fn line(&mut self, corners: Vec<Point>, ink: Ink, line_style: LineStyle) {
        self.lines.push(Line { corners, ink, line_style });
    }

    /// Returns the range of values with some padding. It always contains 0.
    pub(super) fn range(&self) -> (i64, i64) {
        if let Some(limits) = self.limits {
            return limits;
        }
        let of_lines = self.lines.iter().flat_map(|line| &line.corners);
        let values = of_lines.chain(self.dots.iter().map(|dot| &dot.at)).map(|corner| corner.micros);
        let (low, high) =
            values.fold((0, 0), |(low, high): (i64, i64), value| (low.min(value), high.max(value)));
        if low == high {
            return (low - MIN_HALF_RANGE, high + MIN_HALF_RANGE);
        }
        let room = (high - low) / 12;
        (low - room, high + room)
    }
}

/// Padding on either side of a constant 0, in microseconds.
const MIN_HALF_RANGE: i64 = 1_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    fn picture(values: &[i64]) -> Picture {
        let corner = |micros: &i64| Point { at: SimTime::ZERO, micros: *micros };
        let mut picture = Picture::default();
        picture.line(values.iter().map(corner).collect(), Ink::Soft, LineStyle::Solid);
        picture
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_range_has_room_and_zero_in_it() {
        for (values, range) in [
            (&[][..], (-MIN_HALF_RANGE, MIN_HALF_RANGE)),
            (&[0, 0], (-MIN_HALF_RANGE, MIN_HALF_RANGE)),
            (&[0, -3_000_000], (-3_250_000, 250_000)),
            (&[8_000_000, 10_000_000], (-833_333, 10_833_333)),
        ] {
            assert_eq!(picture(values).range(), range, "{values:?}");
        }
    }
}

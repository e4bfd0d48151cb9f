//! Draws wrong clocks, and the distances between stop times and deadlines.

use super::pen::{upright, wedge};
use super::{Pen, Tint};
use crate::model::items::HANDLE;
use crate::model::{FaultFamily, Layout, Point};

/// Colour of a wrong clock.
pub(super) const SKEW: Tint = Tint::of(FaultFamily::Clock.hue());

pub(super) fn clocks(pen: &mut dyn Pen, layout: &Layout) {
    for line in &layout.clocks {
        let y = line.row.centre().y;
        let zero = [line.row.x, line.row.right()].map(|x| Point { x, y });
        pen.with_alpha(0.45, |pen| pen.with_dashes(4.0, 4.0, |pen| pen.line(&zero, 1.0, Tint::InkSoft)));
        let (Some(first), Some(last)) = (line.corners.first(), line.corners.last()) else { continue };
        if line.is_quiet {
            pen.line(&line.corners, 1.0, Tint::Fault);
            continue;
        }
        let error = [&line.corners[..], &[Point { y, ..*last }, Point { y, ..*first }]].concat();
        pen.with_alpha(0.14, |pen| pen.shape(&error, SKEW));
        pen.line(&line.corners, 2.0, SKEW);
        if let Some(at) = line.handle {
            handle(pen, at, false, SKEW);
        }
    }
}

/// Draws the handle of a jump, a drift or an offset.
pub(super) fn handle(pen: &mut dyn Pen, at: Point, strong: bool, colour: Tint) {
    pen.disc(at, HANDLE, if strong { colour } else { Tint::Paper });
    pen.ring(at, HANDLE, 2.0, colour);
}

pub(super) fn gaps(pen: &mut dyn Pen, layout: &Layout) {
    for gap in &layout.skew_gaps {
        let (y, colour) = (gap.y, if gap.is_late { Tint::Bad } else { Tint::Ink });
        pen.line(&[gap.x0, gap.x1].map(|x| Point { x, y }), 1.5, colour);
        if let Some(x) = gap.deadline {
            pen.line(&upright(x, y - 5.0, y + 8.0), 2.0, colour);
        }
        if let Some(x) = gap.stop {
            pen.shape(&wedge(x, y - 4.0, 5.0, 10.0), colour);
        }
    }
}

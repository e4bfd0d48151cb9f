//! Draws wrong clocks as rulers, and the distances between stop times and deadlines.

use super::pen::upright;
use super::{Align, Pen, Text, Tint};
use crate::model::ruler::HANDLE;
use crate::model::{Block, ClockLine, FaultFamily, Layout, Point, Reading, Rect};

/// Colour of a wrong clock.
pub(super) const SKEW: Tint = Tint::of(FaultFamily::Clock.hue());
/// Length of the line of a reading.
const TICK: f64 = 4.0;

pub(super) fn rulers(pen: &mut dyn Pen, layout: &Layout) {
    for line in &layout.clocks {
        let ruler = line.ruler();
        // The grid is that of true time, so the ruler covers it.
        pen.fill(&ruler, Tint::Lane);
        pen.with_alpha(0.5, |pen| pen.fill_round(&ruler, 3.0, Tint::Line));
        if !line.is_quiet {
            for part in &line.wrong {
                pen.with_alpha(0.6, |pen| pen.fill_round(part, 3.0, Tint::wash(FaultFamily::Clock.hue())));
            }
        }
        let ticks: Vec<_> =
            line.readings.iter().map(|one| upright(one.x, ruler.y, ruler.y + TICK).into()).collect();
        pen.lines(&ticks, 1.0, Tint::InkSoft);
        if let Some(at) = line.handle {
            handle(pen, at, false, SKEW);
        }
    }
}

/// Draws the numbers of all rulers.
pub(super) fn readings(pen: &mut dyn Pen, layout: &Layout) {
    for line in &layout.clocks {
        line.readings.iter().for_each(|each| reading(pen, line, each));
    }
}

fn reading(pen: &mut dyn Pen, line: &ClockLine, reading: &Reading) {
    let centre = reading.area.centre();
    let is_wrong = !line.is_quiet && line.wrong.iter().any(|part| part.contains(centre));
    let mut tint = if is_wrong { SKEW } else { Tint::InkSoft };
    if reading.is_deciding {
        pen.fill_round(&reading.area.grown(5.0, 0.0), 5.0, SKEW);
        tint = Tint::OnHue;
    }
    pen.text(&Text {
        text: &reading.text,
        at: Point { y: centre.y + 1.0, ..centre },
        align: Align::Middle,
        size: Reading::FONT_SIZE,
        bold: reading.is_deciding,
        tint,
        halo: None,
    });
}

/// Draws a jump or a drift as a frame around its part of the ruler, with the handle above its start. Returns the frame.
pub(super) fn fault(pen: &mut dyn Pen, block: &Block, at: Point, strong: bool, colour: Tint) -> Rect {
    let frame = ClockLine::ruler_in(block.main).at_least(4.0);
    pen.set_dashes(block.is_assumed.then_some((5.0, 3.0)));
    pen.stroke_round(&frame, 3.0, if strong { 2.0 } else { 1.0 }, colour);
    pen.set_dashes(None);
    pen.line(&upright(at.x, at.y, frame.bottom()), 2.0, colour);
    handle(pen, at, strong, colour);
    frame
}

/// Draws the handle of a jump, a drift or an offset.
fn handle(pen: &mut dyn Pen, at: Point, strong: bool, colour: Tint) {
    pen.disc(at, HANDLE, if strong { colour } else { Tint::Paper });
    pen.ring(at, HANDLE, 2.0, colour);
}

pub(super) fn gaps(pen: &mut dyn Pen, layout: &Layout) {
    for gap in &layout.skew_gaps {
        let start = Point { x: gap.x0, y: gap.y };
        let Some(lane) = layout.lock_lanes.iter().find(|lane| lane.rect.contains(start)) else { continue };
        let frame = Rect { x: gap.x0, w: gap.x1 - gap.x0, ..lane.rect }.at_least(2.0);
        let colour = Tint::of(layout.lanes[gap.lane].hue);
        pen.with_dashes(4.0, 3.0, |pen| pen.stroke_round(&frame, 4.0, 1.0, colour));
    }
}

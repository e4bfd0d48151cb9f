//! Draws the background: lanes, the grid and the axis; and what covers a part of the run.

use super::pen::upright;
use super::{Align, Curtain, Pen, Text, Tint};
use crate::{Layout, Rect};

/// Font size of the axis.
const TICK: f64 = 13.0;

pub(super) fn lanes(pen: &mut dyn Pen, layout: &Layout) {
    for lane in &layout.lanes {
        pen.fill_round(&lane.rect, 3.0, Tint::Lane);
    }
    for bracket in &layout.hosts {
        let x = layout.scale.left() - 4.0;
        let bar = Rect::span(x, bracket.rect.y, x + 2.0, bracket.rect.bottom());
        pen.fill_round(&bar, 1.0, Tint::InkSoft);
    }
}

pub(super) fn axis(pen: &mut dyn Pen, layout: &Layout, covered: &[usize]) {
    let bottom = layout.lanes.last().map_or(layout.height, |lane| lane.rect.bottom());
    for (nth, tick) in layout.ticks.iter().enumerate() {
        // At the centre of a pixel, so that the line is one pixel wide.
        let x = tick.x.floor() + 0.5;
        pen.line(&upright(x, layout.axis.bottom() - 6.0, bottom), 1.0, Tint::Line);
        if covered.contains(&nth) {
            continue;
        }
        let (text, area) = layout.tick_label(tick);
        pen.text(&Text {
            text: &text,
            at: area.centre(),
            align: Align::Middle,
            size: TICK,
            bold: false,
            tint: Tint::InkSoft,
            halo: None,
        });
    }
}

/// Covers everything after `x` except for the empty lanes.
pub(super) fn curtain(pen: &mut dyn Pen, layout: &Layout, Curtain { x, opacity }: Curtain) {
    let right = layout.options.width;
    pen.with_alpha(opacity, |pen| {
        pen.fill(&Rect::span(x, layout.plot.y, right, layout.height), Tint::Paper);
        for lane in layout.lanes.iter().filter(|lane| x < lane.rect.right()) {
            let from = x.max(lane.rect.x);
            pen.fill(&Rect::span(from, lane.rect.y, lane.rect.right(), lane.rect.bottom()), Tint::Lane);
        }
    });
}

/// Shades the part of the plot that was not simulated.
pub(super) fn stopped(pen: &mut dyn Pen, layout: &Layout) {
    let Some(rect) = &layout.stopped else { return };
    pen.fill(rect, Tint::Paper);
    pen.hatch(rect, 8.0, 1.0, Tint::Line);
}

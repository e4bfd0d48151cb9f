//! Draws the background: lanes, the grid and the axis; and what covers a part of the run.

use super::pen::upright;
use super::{Align, Curtain, Pen, Text, Tint};
use crate::model::{Layout, Rect, View};

/// Font size of the axis.
const TICK: f64 = 13.0;

fn lane_areas(layout: &Layout) -> impl Iterator<Item = &Rect> {
    layout.lock_lanes.iter().map(|lane| &lane.rect).chain(layout.lanes.iter().map(|lane| &lane.rect))
}

pub(super) fn lanes(pen: &mut dyn Pen, layout: &Layout) {
    for lane in lane_areas(layout) {
        pen.fill_round(lane, 3.0, Tint::Lane);
    }
    if let Some(View { from, to }) = layout.scale.magnified() {
        let column = Rect::span(layout.scale.x(from), 4.0, layout.scale.x(to), layout.plot.bottom());
        pen.with_alpha(0.08, |pen| pen.fill_round(&column, 4.0, Tint::Accent));
    }
    for bracket in &layout.hosts {
        let x = layout.scale.left() - 4.0;
        let bar = Rect::span(x, bracket.rect.y, x + 2.0, bracket.rect.bottom());
        pen.fill_round(&bar, 1.0, Tint::InkSoft);
    }
}

pub(super) fn axis(pen: &mut dyn Pen, layout: &Layout, covered: &[usize], moved: Option<Rect>) {
    let bottom = layout.lanes.last().map_or(layout.height, |lane| lane.rect.bottom());
    for (nth, tick) in layout.ticks.iter().enumerate() {
        // At the centre of a pixel, so that the line is one pixel wide.
        let x = tick.x.floor() + 0.5;
        pen.line(&upright(x, layout.axis.bottom() - 6.0, bottom), 1.0, Tint::Line);
        let (text, area) = layout.tick_label(tick);
        let is_displaced = moved.is_some_and(|moved| moved.grown(4.0, 0.0).overlaps(&area));
        if !covered.contains(&nth) && !is_displaced {
            axis_label(pen, (text, area));
        }
    }
    if let Some((text, area)) = layout.magnified_label() {
        axis_label(pen, (text, moved.unwrap_or(area)));
    }
}

fn axis_label(pen: &mut dyn Pen, (text, area): (String, Rect)) {
    let (at, tint) = (area.centre(), Tint::InkSoft);
    pen.text(&Text { text: &text, at, align: Align::Middle, size: TICK, bold: false, tint, halo: None });
}

/// Covers everything after `x` except for the empty lanes.
pub(crate) fn curtain(pen: &mut dyn Pen, layout: &Layout, Curtain { x, opacity }: Curtain) {
    let right = layout.options.width;
    pen.with_alpha(opacity, |pen| {
        pen.fill(&Rect::span(x, layout.plot.y, right, layout.plot.bottom()), Tint::Paper);
        for lane in lane_areas(layout).filter(|lane| x < lane.right()) {
            pen.fill(&Rect::span(x.max(lane.x), lane.y, lane.right(), lane.bottom()), Tint::Lane);
        }
    });
}

/// Shades the part of the plot that was not simulated.
pub(super) fn stopped(pen: &mut dyn Pen, layout: &Layout) {
    let Some(rect) = &layout.stopped else { return };
    pen.fill(rect, Tint::Paper);
    pen.hatch(rect, 8.0, 1.0, Tint::Line);
}

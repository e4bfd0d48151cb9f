//! Draws the stores' data, their duplicates and their walls.

use super::bars::harmful;
use super::pen::upright;
use super::{Pen, Tint};
use crate::model::{DataBar, Hue, Layout, Point, Rect};

/// Width of a picket, the distance from one to the next, and the height of its tip.
const PICKET: f64 = 4.0;
const PITCH: f64 = 10.0;
const TIP: f64 = 2.0;

pub(super) fn data(pen: &mut dyn Pen, layout: &Layout) {
    // A gap separates the data of two writers.
    let inset = |bar: &DataBar, least: f64| Rect { w: (bar.rect.w - 1.0).max(least), ..bar.rect };
    let painted = || layout.data.iter().filter(|bar| bar.is_painted);
    for bar in painted().filter(|bar| !bar.is_damaged) {
        let tint = if bar.hue == Hue::Plain || bar.is_pale { Tint::wash(bar.hue) } else { Tint::of(bar.hue) };
        pen.fill_round(&inset(bar, 1.0), 3.0, tint);
    }
    // Damage stays visible even if the next write follows at once.
    for bar in painted().filter(|bar| bar.is_damaged) {
        harmful(pen, &inset(bar, 4.0));
    }
    let is_below_bar = |outline: &&Vec<Point>| {
        outline
            .first()
            .is_some_and(|corner| painted().any(|bar| layout.lanes[bar.lane].rect.contains(*corner)))
    };
    for outline in layout.duplicates.iter().filter(is_below_bar) {
        pen.with_alpha(0.22, |pen| pen.shape(outline, Tint::Bad));
    }
}

/// Draws pickets on two rails. The pickets are the dashes of one thick line, which keeps files small.
fn fence(pen: &mut dyn Pen, rect: Rect) {
    let across = |from: f64, y: f64| [from, rect.right().max(from)].map(|x| Point { x, y });
    for (width, top, bottom) in [(PICKET / 2.0, rect.y, rect.y + TIP), (PICKET, rect.y + TIP, rect.bottom())]
    {
        let ends = across(rect.x + (PICKET - width) / 2.0, top.midpoint(bottom));
        pen.with_dashes(width, PITCH - width, |pen| pen.line(&ends, bottom - top, Tint::InkSoft));
    }
    let rails = [0.4, 0.8].map(|share| across(rect.x, (rect.y + rect.h * share).floor() + 0.5).into());
    pen.lines(&rails, 1.0, Tint::InkSoft);
}

/// Draws the fences, and each other check as a wall with a post wherever the checked value changes.
pub(super) fn walls(pen: &mut dyn Pen, layout: &Layout) {
    layout.fence_parts.iter().for_each(|part| fence(pen, part.rect));
    for wall in
        layout.fences.iter().filter(|wall| layout.fence_parts.iter().all(|part| part.lane != wall.lane))
    {
        pen.line(&wall.corners, 4.0, Tint::Ink);
        let starts = wall.corners.iter().rev().skip(1).filter(|corner| corner.x > layout.scale.left());
        let posts: Vec<_> =
            starts.map(|corner| upright(corner.x, corner.y - 7.0, corner.y + 2.0).into()).collect();
        if !posts.is_empty() {
            pen.lines(&posts, 3.0, Tint::Ink);
        }
    }
}

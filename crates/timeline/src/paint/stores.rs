//! Draws the stores' data, their duplicates and their walls.

use super::bars::harmful;
use super::pen::upright;
use super::{Pen, Tint};
use crate::model::{DataBar, Hue, Layout, Rect};

pub(super) fn data(pen: &mut dyn Pen, layout: &Layout) {
    // A gap separates the data of two writers.
    let inset = |bar: &DataBar, least: f64| Rect { w: (bar.rect.w - 1.0).max(least), ..bar.rect };
    for bar in layout.data.iter().filter(|bar| !bar.is_damaged) {
        let tint = if bar.hue == Hue::Plain || bar.is_pale { Tint::wash(bar.hue) } else { Tint::of(bar.hue) };
        pen.fill_round(&inset(bar, 1.0), 3.0, tint);
    }
    // Damage stays visible even if the next write follows at once.
    for bar in layout.data.iter().filter(|bar| bar.is_damaged) {
        harmful(pen, &inset(bar, 4.0));
    }
    for outline in &layout.duplicates {
        pen.with_alpha(0.22, |pen| pen.shape(outline, Tint::Bad));
    }
}

/// Draws each wall with a post wherever the checked value changes.
pub(super) fn walls(pen: &mut dyn Pen, layout: &Layout) {
    for wall in &layout.fences {
        pen.line(&wall.corners, 4.0, Tint::Ink);
        let starts = wall.corners.iter().rev().skip(1).filter(|corner| corner.x > layout.scale.left());
        let posts: Vec<_> =
            starts.map(|corner| upright(corner.x, corner.y - 7.0, corner.y + 2.0).into()).collect();
        if !posts.is_empty() {
            pen.lines(&posts, 3.0, Tint::Ink);
        }
    }
}

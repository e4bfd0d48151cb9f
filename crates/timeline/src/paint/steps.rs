//! Draws the numbers of the steps, and highlights.

use super::{Align, Pen, Text, Tint};
use crate::model::{Layout, Rect, StepBadge};

/// Draws the lines from the numbers to their events, where they are apart.
pub(super) fn pointers(pen: &mut dyn Pen, layout: &Layout) {
    let is_apart = |badge: &&StepBadge| !badge.area().grown(9.0, 3.0).contains(badge.anchor);
    for badge in layout.steps.iter().filter(is_apart) {
        pen.line(&[badge.anchor, badge.centre], 1.0, Tint::Ink);
    }
}

pub(super) fn badge(pen: &mut dyn Pen, &StepBadge { step, centre, .. }: &StepBadge) {
    pen.disc(centre, StepBadge::RADIUS + 1.0, Tint::Paper);
    pen.disc(centre, StepBadge::RADIUS, Tint::Ink);
    let text = &(step + 1).to_string();
    pen.text(&Text {
        text,
        at: centre,
        align: Align::Middle,
        size: 12.0,
        bold: true,
        tint: Tint::Paper,
        halo: None,
    });
}

/// Draws a frame around the area that the reader should look at, such as the badge of a step.
pub fn highlight(pen: &mut dyn Pen, area: &Rect) {
    let (area, radius) = (area.grown(5.0, 5.0), StepBadge::RADIUS + 5.0);
    pen.with_alpha(0.15, |pen| pen.fill_round(&area, radius, Tint::Accent));
    pen.stroke_round(&area, radius, 2.5, Tint::Accent);
}

//! Draws messages, and the causal past and future of an event: everything else is faded.

use super::pen::upright;
use super::{Pen, Tint};
use crate::model::{CausalCone, Layout, MessageArrow, Rect};

/// Opacity of the layer that fades unrelated events.
const VEIL: f64 = 0.62;

pub(super) fn paint(pen: &mut dyn Pen, layout: &Layout, cone: &CausalCone) {
    let plot = &layout.plot;
    for ((lane, past), future) in layout.lanes.iter().zip(&cone.past).zip(&cone.future) {
        let from = past.unwrap_or(plot.x).clamp(plot.x, plot.right());
        let to = future.unwrap_or(plot.right()).clamp(plot.x, plot.right());
        let beside = Rect::span(from, lane.rect.y, to, lane.rect.bottom());
        pen.with_alpha(VEIL, |pen| pen.fill(&beside, Tint::Paper));
        for x in [past.map(|_| from), future.map(|_| to)].into_iter().flatten() {
            pen.line(&upright(x, lane.rect.y, lane.rect.bottom()), 1.0, Tint::InkSoft);
        }
    }
    for arrow in &cone.arrows {
        self::arrow(pen, arrow);
    }
    pen.ring(cone.at, 7.0, 2.0, Tint::Accent);
}

fn arrow(pen: &mut dyn Pen, MessageArrow { from, to, arrives }: &MessageArrow) {
    if !arrives {
        pen.with_dashes(3.0, 3.0, |pen| pen.line(&[*from, *to], 1.25, Tint::Bad));
        return;
    }
    pen.arrow(*from, *to, 0.0, 1.25, Tint::Ink);
}

/// Draws all messages as thin lines, undelivered ones in red.
pub(super) fn messages(pen: &mut dyn Pen, arrows: &[MessageArrow]) {
    for (arrived, colour) in [(true, Tint::InkSoft), (false, Tint::Bad)] {
        let lines = arrows.iter().filter(|arrow| arrow.arrives == arrived);
        let lines: Vec<_> = lines.map(|arrow| (arrow.from, arrow.to)).collect();
        if !lines.is_empty() {
            pen.with_alpha(0.55, |pen| pen.lines(&lines, 0.8, colour));
        }
    }
}

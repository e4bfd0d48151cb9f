//! Draws leases, beliefs, waits and stop times.

use super::pen::{self, wedge};
use super::{Pen, Tint};
use crate::model::{BeliefPiece, BeliefState, Layout, LeaseTick, LeaseTickKind, Point, Rect, Timing};

/// Width of the edge with which a lease begins. The shortest hold is as wide.
const EDGE: f64 = 2.0;

pub(super) fn leases(pen: &mut dyn Pen, layout: &Layout) {
    for bar in &layout.leases {
        pen.fill_round(&bar.rect, 3.0, Tint::wash(bar.hue));
        pen.fill(&Rect { w: EDGE, ..bar.rect }, Tint::of(bar.hue));
    }
    for tick in &layout.lease_ticks {
        let colour = Tint::of(tick.hue);
        match tick.kind {
            LeaseTickKind::Renewal => upright(pen, tick, 1.5, colour),
            LeaseTickKind::Restart => {
                upright(pen, tick, 1.5, colour);
                let (x, y) = (tick.x, tick.top - 1.0);
                pen.shape(&wedge(x, y - 3.5, 3.5, 5.0), colour);
            }
            LeaseTickKind::Deadline => pen.with_dashes(2.0, 1.5, |pen| upright(pen, tick, 1.0, colour)),
            LeaseTickKind::Stop => {}
        }
    }
}

fn upright(pen: &mut dyn Pen, tick: &LeaseTick, width: f64, colour: Tint) {
    pen.line(&pen::upright(tick.x, tick.top, tick.bottom), width, colour);
}

pub(super) fn beliefs(pen: &mut dyn Pen, layout: &Layout) {
    for bar in &layout.work_after_loss {
        pen.fill_round(bar, 3.0, Tint::BadWash);
        pen.with_alpha(0.15, |pen| pen.fill_round(bar, 3.0, Tint::Bad));
    }
    for piece in &layout.beliefs {
        match piece.state {
            BeliefState::Valid => {
                pen.fill_round(&Rect { w: piece.rect.w.max(EDGE), ..piece.rect }, 3.0, Tint::of(piece.hue))
            }
            BeliefState::PastStopTime => past_stop(pen, piece),
            BeliefState::Stale => harmful(pen, &piece.rect),
        }
    }
}

/// Draws the part of a belief after the stop time, when the holder must not write: a hatched
/// outline.
fn past_stop(pen: &mut dyn Pen, piece: &BeliefPiece) {
    let colour = Tint::of(piece.hue);
    pen.fill_round(&piece.rect, 3.0, Tint::wash(piece.hue));
    pen.hatch(&piece.rect, 5.0, 1.2, colour);
    pen.stroke_round(&piece.rect, 3.0, 1.2, colour);
}

/// Draws a belief after the end of its lease, or damaged data. Stripes show that without the colour.
pub(super) fn harmful(pen: &mut dyn Pen, rect: &Rect) {
    pen.fill_round(rect, 3.0, Tint::Bad);
    pen.with_alpha(0.22, |pen| pen.hatch(rect, 7.0, 2.0, Tint::OnHue));
}

pub(super) fn lease_ends(pen: &mut dyn Pen, layout: &Layout) {
    if !layout.lease_ends.is_empty() {
        pen.with_dashes(2.0, 3.0, |pen| pen.lines(&layout.lease_ends, 1.25, Tint::InkSoft));
    }
}

pub(super) fn waits(pen: &mut dyn Pen, layout: &Layout) {
    for wait in &layout.waits {
        let (from, to) = (Point { x: wait.x0, y: wait.y }, Point { x: wait.x1, y: wait.y });
        pen.with_dashes(2.0, 4.0, |pen| pen.line(&[from, to], 1.5, Tint::of(wait.hue)));
    }
}

/// Draws the grips at the ends of leases. Those of stop times are triangles: see [`stops`].
pub(super) fn grips(pen: &mut dyn Pen, layout: &Layout) {
    for handle in layout.timing_handles.iter().filter(|handle| handle.timing == Timing::Ttl) {
        if let Some(grip) = handle.grip {
            pen.fill_round(&Rect::around(grip, 0.0).grown(2.5, 7.0), 2.5, Tint::Ink);
        }
    }
}

/// Draws stop times as lines across the bars, with a triangle on top.
pub(super) fn stops(pen: &mut dyn Pen, layout: &Layout) {
    for tick in layout.lease_ticks.iter().filter(|tick| tick.kind == LeaseTickKind::Stop) {
        let colour = Tint::Ink;
        upright(pen, tick, 1.5, colour);
        let (x, y) = (tick.x, tick.top);
        pen.shape(&wedge(x, y - 5.0, 4.0, 6.0), colour);
    }
}

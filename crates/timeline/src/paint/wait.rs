//! Draws the parts of a time without work.

use super::{Pen, Tint};
use crate::model::{Layout, Rect};

/// The colour of the banner of a long wait.
const AMBER: Tint = Tint::WorkerWash(1);
/// Gap between two parts.
const GAP: f64 = 2.0;

pub(super) fn paint(pen: &mut dyn Pen, layout: &Layout) {
    for bar in &layout.wait_bars {
        pen.fill_round(&Rect { w: (bar.rect.w - GAP).max(1.0), ..bar.rect }, 3.0, AMBER);
    }
}

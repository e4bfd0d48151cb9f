//! Draws receipts, and the lines that join them.

use super::{Align, Pen, Text, Tint};
use crate::model::{EmptyReceipt, Layout, Point, Receipt, Rect};

/// Usual width of a tooth of the torn edge, and the largest number of teeth.
const TOOTH: f64 = 9.0;
const TEETH_MAX: f64 = 40.0;

/// Draws the lines from repeats and replays to the first receipts of their items.
pub(super) fn lines(pen: &mut dyn Pen, layout: &Layout) {
    for receipt in &layout.receipts {
        if let Some(from) = receipt.original {
            let to = receipt.rect.centre();
            let start = Point { y: from.y - depth(receipt.rect), ..from };
            pen.line(&[start, Point { y: to.y, ..from }, to], 1.5, Tint::Bad);
        }
    }
    for &[mark, below_mark, below_first, first] in &layout.replays {
        pen.with_dashes(3.0, 2.0, |pen| pen.line(&[mark, below_mark, below_first], 1.25, Tint::Good));
        pen.arrow(below_first, first, 0.0, 1.25, Tint::Good);
    }
}

/// Draws the paper of the receipts that span a time. A playback reveals it bit by bit, and their text only at the end.
pub(super) fn ranges(pen: &mut dyn Pen, layout: &Layout) {
    for receipt in layout.receipts.iter().filter(|receipt| receipt.items.from < receipt.items.until) {
        paper(pen, receipt);
    }
}

/// Returns the height of the teeth.
fn depth(rect: Rect) -> f64 {
    (rect.h / 8.0).round()
}

/// Returns the closed outline of a piece of paper that is torn off at the bottom.
fn outline(rect: Rect) -> Vec<Point> {
    let sides = 2 * (rect.w / TOOTH).round().clamp(2.0, TEETH_MAX) as u32;
    let torn = (0..=sides).map(|nth| Point {
        x: rect.right() - rect.w * f64::from(nth) / f64::from(sides),
        y: rect.bottom() - f64::from(nth % 2) * depth(rect),
    });
    let [left, right] = [rect.x, rect.right()].map(|x| Point { x, y: rect.y });
    [left, right].into_iter().chain(torn).chain([left]).collect()
}

pub(super) fn paper(pen: &mut dyn Pen, receipt: &Receipt) {
    let outline = outline(receipt.rect.grown(-0.5, -0.5));
    if receipt.repeated > 0 {
        pen.shape(&outline, Tint::Bad);
    } else if receipt.items.are_lost {
        pen.with_dashes(3.0, 2.0, |pen| pen.line(&outline, 1.0, Tint::of(receipt.hue)));
    } else {
        pen.shape(&outline, Tint::wash(receipt.hue));
        pen.line(&outline, 1.0, Tint::of(receipt.hue));
    }
}

pub(super) fn receipt(pen: &mut dyn Pen, receipt: &Receipt) {
    paper(pen, receipt);
    number(pen, &receipt.text, receipt.rect, if receipt.repeated > 0 { Tint::OnHue } else { Tint::Ink });
}

pub(super) fn empty(pen: &mut dyn Pen, receipt: &EmptyReceipt) {
    pen.with_dashes(3.0, 2.0, |pen| pen.line(&outline(receipt.rect.grown(-0.5, -0.5)), 1.0, Tint::InkSoft));
    number(pen, &receipt.text, receipt.rect, Tint::InkSoft);
}

fn number(pen: &mut dyn Pen, text: &str, paper: Rect, tint: Tint) {
    let centre = paper.centre();
    let at = Point { y: centre.y - depth(paper) / 4.0, ..centre };
    pen.text(&Text {
        text,
        at,
        align: Align::Middle,
        size: Receipt::FONT_SIZE,
        bold: true,
        tint,
        halo: None,
    });
}

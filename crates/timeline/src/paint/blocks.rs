//! Draws faults as blocks, with handles at the edges that the user can drag.

use document::model::FaultKind;
use kernel::FaultId;

use super::pen::{upright, wedge};
use super::{Pen, Tint, skews};
use crate::model::{Block, FaultFamily, Hue, Layout, PieceShape, Point, Rect};

/// Draws the pieces that lie behind the bars.
pub(super) fn shades(pen: &mut dyn Pen, layout: &Layout) {
    for block in layout.blocks.iter().filter(|block| block.handle.is_none()) {
        let (alpha, colours) =
            if layout.is_quiet(block) { (0.14, QUIET) } else { (0.35, Colours::of(block.kind)) };
        let pieces = layout.pieces.get(block.pieces.clone()).unwrap_or_default();
        for piece in pieces.iter().filter(|piece| piece.shape == PieceShape::Shade) {
            pen.with_alpha(alpha, |pen| pen.fill(&piece.rect, colours.wash));
        }
    }
}

pub(super) fn paint(pen: &mut dyn Pen, layout: &Layout, looked_at: Option<FaultId>) {
    for block in &layout.blocks {
        let strong = looked_at == Some(block.fault);
        let is_quiet = layout.is_quiet(block);
        let colours = if is_quiet { QUIET } else { Colours::of(block.kind) };
        if is_quiet {
            quiet(pen, block, strong);
        }
        for piece in layout.pieces.get(block.pieces.clone()).unwrap_or_default() {
            match piece.shape {
                PieceShape::Full if block.is_assumed => {
                    pen.with_dashes(5.0, 3.0, |pen| full(pen, &piece.rect, &colours, strong));
                }
                PieceShape::Full => full(pen, &piece.rect, &colours, strong),

                PieceShape::Point => point(pen, &piece.rect, &colours, strong),
                PieceShape::Shade | PieceShape::Skew => {}
            }
        }
        if let Some(x) = block.anchor {
            anchor(pen, block, x, &colours);
        }
        let frame = match block.handle {
            Some(at) => skews::fault(pen, block, at, strong, colours.line),
            None => block.main,
        };
        if block.is_resizable && (strong || !is_quiet) {
            handles(pen, layout, block, &frame, &colours, strong);
        }
    }
}

struct Colours {
    line: Tint,
    wash: Tint,
    handle: Tint,
}

/// Colours of a fault that plays no part.
const QUIET: Colours = Colours { line: Tint::Fault, wash: Tint::FaultWash, handle: Tint::Fault };

impl Colours {
    fn of(kind: FaultKind) -> Self {
        match FaultFamily::of(kind).hue() {
            Hue::Plain => Self { line: Tint::Fault, wash: Tint::FaultWash, handle: Tint::Ink },
            hue => Self { line: Tint::of(hue), wash: Tint::wash(hue), handle: Tint::of(hue) },
        }
    }
}

/// Draws a line from an anchored fault to the event to which the fault is anchored.
fn anchor(pen: &mut dyn Pen, block: &Block, x: f64, colours: &Colours) {
    let y = block.handle.unwrap_or(block.main.centre()).y;
    let to = Point { x: block.main.x, y };
    pen.line(&[Point { x, y }, to], 1.5, colours.line);
    pen.disc(Point { x, y }, 4.5, Tint::Paper);
    pen.ring(Point { x, y }, 4.0, 1.75, colours.line);
    pen.disc(Point { x, y }, 1.5, colours.line);
}

/// Draws the outline of a fault that plays no part.
fn quiet(pen: &mut dyn Pen, block: &Block, strong: bool) {
    if block.handle.is_some() {
        return;
    }
    let alpha = if strong { 1.0 } else { 0.55 };
    if block.kind.is_instant() {
        return pen.with_alpha(alpha, |pen| point(pen, &block.main, &QUIET, false));
    }
    let rect = block.main.at_least(4.0);
    pen.fill_round(&rect, 5.0, Tint::Lane);
    pen.set_dashes(block.is_assumed.then_some((5.0, 3.0)));
    pen.with_alpha(alpha, |pen| pen.stroke_round(&rect, 5.0, 1.0, QUIET.line));
    pen.set_dashes(None);
}

fn full(pen: &mut dyn Pen, rect: &Rect, colours: &Colours, strong: bool) {
    // A short fault stays visible.
    let rect = &rect.at_least(4.0);
    pen.fill_round(rect, 5.0, Tint::Lane);
    pen.with_alpha(0.7, |pen| pen.fill_round(rect, 5.0, colours.wash));
    pen.stroke_round(rect, 5.0, if strong { 2.5 } else { 1.25 }, colours.line);
}

fn point(pen: &mut dyn Pen, rect: &Rect, colours: &Colours, strong: bool) {
    let centre = rect.centre();
    let half = if strong { 6.5 } else { 5.5 };
    let top = rect.y + 1.0;
    pen.shape(&wedge(centre.x, top, half, 1.5 * half), colours.line);
    pen.line(&upright(centre.x, top, rect.bottom()), 1.5, colours.line);
}

/// Draws a drag handle at each edge that is in view, if the block is wide enough.
fn handles(pen: &mut dyn Pen, layout: &Layout, block: &Block, rect: &Rect, colours: &Colours, strong: bool) {
    if rect.w < 14.0 {
        return;
    }
    let height = (rect.h * 0.6).clamp(8.0, 22.0).min(rect.h);
    let width = if strong { 7.0 } else { 5.0 };
    let starts = block.from >= layout.scale.from();
    let ends = block.until.unwrap_or(layout.scale.to()) <= layout.scale.to();
    for (x, shown) in [(rect.x, starts), (rect.right(), ends)] {
        if shown {
            let y = rect.centre().y - height / 2.0;
            let handle = Rect { x: x - width / 2.0, y, w: width, h: height };
            pen.fill_round(&handle, 2.5, colours.handle);
        }
    }
}

//! Draws marks of writes, sweeps and checks.

use super::pen::upright;
use super::{Accent, Pen, Tint};
use crate::model::{Hue, Layout, Mark, MarkKind, MarkSource, MarkTone, Point, Rect};

/// Opacity of the writes that decide nothing.
const PALE: f64 = 0.45;

/// Draws an arrow from the sender of each write to its mark.
pub(super) fn arrows(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    for (nth, mark) in layout.marks.iter().chain(&layout.arrows_to_receipts).enumerate() {
        let Some(origin) = mark.origin else { continue };
        let colour = if mark.tone == MarkTone::Normal { Tint::of(mark.hue) } else { Tint::Bad };
        let short_by = mark.radius + 1.5;
        if mark.is_prominent || accent.mark == Some(nth) {
            pen.arrow(origin, mark.centre, short_by, 2.0, colour);
        } else {
            pen.with_alpha(PALE, |pen| pen.arrow(origin, mark.centre, short_by, 1.0, colour));
        }
    }
}

fn tone(mark: &Mark) -> Tint {
    match (mark.tone, mark.hue) {
        (MarkTone::Normal, hue) => Tint::of(hue),
        (MarkTone::Stopped, _) => Tint::Good,
        (MarkTone::Harmful, _) => Tint::Bad,
    }
}

pub(super) fn marks(pen: &mut dyn Pen, layout: &Layout, accent: &Accent<'_>) {
    let is_in_front = |mark: &Mark| mark.is_prominent || mark.tone != MarkTone::Normal;
    let marks = |are_in_front: bool| {
        layout.marks.iter().enumerate().filter(move |(_, mark)| is_in_front(mark) == are_in_front)
    };
    for (nth, mark) in marks(false).chain(marks(true)) {
        if accent.mark == Some(nth) {
            pen.ring(mark.centre, mark.radius + 3.5, 2.0, tone(mark));
        }
        if accent.differs.contains(&nth) {
            pen.ring(mark.centre, mark.radius + 5.0, 2.0, Tint::Accent);
        }
        if layout.is_on_receipt(mark) {
            continue;
        }
        // Without a wall, a claim is a write like any other.
        let is_plain =
            mark.kind == MarkKind::Raise && layout.fences.iter().all(|wall| wall.lane != mark.lane);
        let is_pale =
            matches!(mark.source, MarkSource::Write(_)) && !is_in_front(mark) && accent.mark != Some(nth);
        let mark = if is_plain { Mark { kind: MarkKind::Item, ..*mark } } else { *mark };
        if is_pale {
            pen.with_alpha(PALE, |pen| self::mark(pen, &mark));
        } else {
            self::mark(pen, &mark);
        }
    }
}

fn mark(pen: &mut dyn Pen, mark: &Mark) {
    let (at, r) = (mark.centre, mark.radius);
    let colour = tone(mark);
    let halo = Tint::Paper;
    match mark.kind {
        MarkKind::Raise | MarkKind::Item | MarkKind::Finish | MarkKind::Requeue => write(pen, mark, colour),
        MarkKind::OrphanSeen => {
            pen.disc(at, r + 1.5, halo);
            pen.ring(at, r, 2.0, colour);
        }
        MarkKind::OrphanConfirmed | MarkKind::Restored => pen.disc(at, r, colour),
        MarkKind::Skipped => pen.with_alpha(0.6, |pen| pen.disc(at, r, Tint::InkSoft)),
        MarkKind::CheckPassed => tick(pen, at, colour),
        MarkKind::CheckFailed => {
            pen.disc(at, r + 1.0, Tint::Good);
            pen.fill(&Rect { x: at.x - r * 0.6, y: at.y - 1.0, w: r * 1.2, h: 2.0 }, Tint::OnHue);
        }
        MarkKind::RenewalFailed => cross(pen, at, r * 0.7, 1.75, Tint::Bad),
        MarkKind::Stopped | MarkKind::Finished => {
            let square = Rect { x: at.x - r * 0.8, y: at.y - r * 0.8, w: r * 1.6, h: r * 1.6 };
            pen.fill_round(&square.grown(1.5, 1.5), 2.0, halo);
            pen.fill_round(&square, 1.5, Tint::of(mark.hue));
        }
        MarkKind::Woken => pen.ring(at, r * 0.7, 1.5, Tint::of(mark.hue)),
        MarkKind::StaleRead => {
            pen.disc(at, r + 1.5, halo);
            pen.disc(at, r, colour);
        }
    }
}

/// Draws a write. The shape shows its purpose and the colour its worker; a cross marks a rejected
/// write, an exclamation mark a harmful one.
fn write(pen: &mut dyn Pen, mark: &Mark, colour: Tint) {
    let (Point { x, y }, r) = (mark.centre, mark.radius);
    let halo = Tint::Paper;
    let diamond = |r: f64| [(x - r, y), (x, y - r), (x + r, y), (x, y + r)].map(|(x, y)| Point { x, y });
    match (mark.tone, mark.kind) {
        (MarkTone::Normal, _) if mark.count > 1 => {
            let area = mark.area().grown(0.0, -1.0);
            pen.fill_round(&area.grown(1.5, 1.5), r + 0.5, halo);
            pen.fill_round(&area, r - 1.0, colour);
        }
        (MarkTone::Normal, MarkKind::Raise) => {
            pen.shape(&diamond(r * 1.35 + 1.5), halo);
            pen.shape(&diamond(r * 1.35), colour);
        }
        (MarkTone::Normal, MarkKind::Finish) => {
            let square = Rect { x: x - r, y: y - r, w: 2.0 * r, h: 2.0 * r };
            pen.fill_round(&square.grown(1.5, 1.5), 2.5, halo);
            pen.fill_round(&square, 1.5, colour);
        }
        (MarkTone::Normal, _) => {
            pen.disc(mark.centre, r + 1.5, halo);
            pen.disc(mark.centre, r, if mark.hue == Hue::Plain { Tint::InkSoft } else { colour });
        }
        (MarkTone::Stopped | MarkTone::Harmful, _) => {
            pen.disc(mark.centre, r + 2.0, halo);
            pen.disc(mark.centre, r, colour);
            if mark.tone == MarkTone::Stopped {
                cross(pen, mark.centre, r * 0.42, 2.0, Tint::OnHue);
            } else {
                let on = Tint::OnHue;
                pen.line(&upright(x, y - r * 0.55, y + r * 0.12), 2.2, on);
                pen.disc(Point { x, y: y + r * 0.5 }, 1.3, on);
            }
        }
    }
}

fn cross(pen: &mut dyn Pen, at: Point, r: f64, width: f64, colour: Tint) {
    let corner = |dx: f64, dy: f64| Point { x: at.x + dx * r, y: at.y + dy * r };
    pen.line(&[corner(-1.0, -1.0), corner(1.0, 1.0)], width, colour);
    pen.line(&[corner(-1.0, 1.0), corner(1.0, -1.0)], width, colour);
}

fn tick(pen: &mut dyn Pen, at: Point, colour: Tint) {
    let corner = |dx: f64, dy: f64| Point { x: at.x + dx, y: at.y + dy };
    pen.line(&[corner(-3.2, 0.2), corner(-0.8, 2.8), corner(3.6, -3.0)], 1.75, colour);
}

//! Draws messages, log entries and commits.

use scenario::system::Prominence;

use super::{Align, Pen, Text, Tint};
use crate::model::protocol::CHIP_FONT;
use crate::model::{Arrow, Chip, CommitMark, Layout, MessageArrow, Point};

/// The appearance of messages of one prominence.
#[derive(Clone, Copy)]
struct Stroke {
    width: f64,
    alpha: f64,
    /// Half the width of the cross at the end of a lost message.
    cross: f64,
}

const HAIRLINE: Stroke = Stroke { width: 0.75, alpha: 0.4, cross: 2.0 };
const PALE: Stroke = Stroke { width: 1.0, alpha: 0.5, cross: 3.0 };
const STRONG: Stroke = Stroke { width: 1.5, alpha: 1.0, cross: 4.0 };

/// Width from which on an answer is long enough for dashes.
const DASHED_FROM: f64 = 7.0;

pub(super) fn arrows(pen: &mut dyn Pen, layout: &Layout) {
    for &(from, to, hue) in layout.protocol().flat_map(|items| &items.replacements) {
        pen.with_dashes(4.0, 3.0, |pen| pen.line(&[from, to], 2.0, Tint::of(hue)));
    }
    let is_hairline = |arrow: &&Arrow| arrow.message.prominence <= Prominence::Heartbeat;
    let mut hairlines = Vec::new();
    for arrow in layout.arrows().filter(is_hairline) {
        hairlines.push((arrow.line.from, arrow.line.to));
        if arrow.has_end && !arrow.line.arrives {
            hairlines.extend(cross(arrow.line.to, HAIRLINE));
        }
    }
    if !hairlines.is_empty() {
        pen.with_alpha(HAIRLINE.alpha, |pen| pen.lines(&hairlines, HAIRLINE.width, Tint::InkSoft));
    }
    for arrow in layout.arrows().filter(|arrow| !is_hairline(arrow)) {
        let stroke = if arrow.message.prominence == Prominence::Ordinary { PALE } else { STRONG };
        pen.with_alpha(stroke.alpha, |pen| self::arrow(pen, arrow, stroke));
    }
    for mark in layout.commit_marks().filter(|mark| !mark.is_strong) {
        commit(pen, mark);
    }
}

fn cross(at: Point, stroke: Stroke) -> [(Point, Point); 2] {
    let half = stroke.cross;
    [half, -half].map(|dy| (Point { x: at.x - half, y: at.y - dy }, Point { x: at.x + half, y: at.y + dy }))
}

fn arrow(pen: &mut dyn Pen, arrow: &Arrow, stroke: Stroke) {
    let (MessageArrow { from, to, arrives }, tint) = (arrow.line, Tint::of(arrow.hue));
    let line = |pen: &mut (dyn Pen + '_)| {
        if arrow.has_end && arrives {
            pen.arrow(from, to, 0.0, stroke.width, tint);
        } else {
            pen.line(&[from, to], stroke.width, tint);
        }
    };
    if arrow.message.is_answer && to.x - from.x >= DASHED_FROM {
        pen.with_dashes(4.0, 3.0, line);
    } else {
        line(pen);
    }
    if arrow.has_end && !arrives {
        pen.lines(&cross(to, stroke), 1.5 * stroke.width, Tint::Bad);
    }
}

pub(super) fn chip(pen: &mut dyn Pen, chip: &Chip) {
    let (own, rect) = (Tint::of(chip.hue), &chip.rect);
    let is_filled = chip.is_strong && !chip.is_hollow;
    if chip.is_hollow {
        pen.fill_round(rect, 3.0, Tint::Lane);
        pen.stroke_round(rect, 3.0, if chip.is_strong { 1.5 } else { 0.75 }, own);
    } else {
        pen.fill_round(rect, 3.0, if is_filled { own } else { Tint::wash(chip.hue) });
    }
    if !chip.text.is_empty() {
        pen.text(&Text {
            text: &chip.text,
            at: rect.centre(),
            align: Align::Middle,
            size: CHIP_FONT,
            bold: chip.is_strong,
            tint: if is_filled { Tint::OnHue } else { own },
            halo: None,
        });
    }
}

pub(super) fn commit(pen: &mut dyn Pen, mark: &CommitMark) {
    let (radius, tint, Point { x, y }) = (mark.area().w / 2.0, Tint::of(mark.hue), mark.centre);
    pen.disc(mark.centre, radius, Tint::Paper);
    pen.ring(mark.centre, radius - 0.5, if mark.is_strong { 1.5 } else { 1.0 }, tint);
    if mark.is_strong {
        let tick = [(-4.0, 0.0), (-1.0, 3.0), (4.0, -3.5)].map(|(dx, dy)| Point { x: x + dx, y: y + dy });
        pen.line(&tick, 1.75, tint);
    }
}

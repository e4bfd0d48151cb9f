//! Draws messages, log entries and commits.

use scenario::system::Prominence;

use super::{Align, Pen, Text, Tint};
use crate::model::protocol::CHIP_FONT;
use crate::model::{Arrow, Chip, CommitMark, Hue, Layout, MessageArrow, Point, Rect};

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
    for &(from, to, hue) in &layout.servers.replacements {
        pen.with_dashes(4.0, 3.0, |pen| pen.line(&[from, to], 2.0, Tint::of(hue)));
        pen.lines(&cross(to, STRONG), 2.0, Tint::of(hue));
    }
    let is_hairline = |arrow: &&Arrow| arrow.message.prominence <= Prominence::Heartbeat;
    let mut hairlines = Vec::new();
    for arrow in layout.servers.arrows.iter().filter(is_hairline) {
        hairlines.push((arrow.line.from, arrow.line.to));
        if arrow.has_end && !arrow.line.arrives {
            hairlines.extend(cross(arrow.line.to, HAIRLINE));
        }
    }
    if !hairlines.is_empty() {
        pen.with_alpha(HAIRLINE.alpha, |pen| pen.lines(&hairlines, HAIRLINE.width, Tint::InkSoft));
    }
    for arrow in layout.servers.arrows.iter().filter(|arrow| !is_hairline(arrow)) {
        let stroke = if arrow.message.prominence == Prominence::Ordinary { PALE } else { STRONG };
        pen.with_alpha(stroke.alpha, |pen| self::arrow(pen, arrow, stroke));
    }
    for mark in layout.servers.commits.iter().filter(|mark| !mark.is_strong) {
        pen.disc(mark.centre, mark.width / 2.0, Tint::Paper);
        pen.ring(mark.centre, mark.width / 2.0 - 0.5, 1.0, Tint::of(mark.hue));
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

/// The colours of an entry, on the timeline and in the logs: an outline while it is only stored, and a fill from its commit on.
#[derive(Clone, Copy)]
pub(crate) struct EntryStyle {
    pub(crate) fill: Tint,
    pub(crate) outline: Option<Tint>,
    pub(crate) ink: Tint,
}

impl EntryStyle {
    /// `requester` is the colour of the worker that asks for a lock with the entry. Other entries are grey.
    pub(crate) fn of(requester: Option<Hue>, is_committed: bool) -> Self {
        match (requester.map(Tint::of), is_committed) {
            (Some(own), true) => Self { fill: own, outline: None, ink: Tint::OnHue },
            (Some(own), false) => Self { fill: Tint::Paper, outline: Some(own), ink: own },
            (None, true) => Self { fill: Tint::Line, outline: None, ink: Tint::Ink },
            (None, false) => Self { fill: Tint::Paper, outline: Some(Tint::InkSoft), ink: Tint::InkSoft },
        }
    }
}

fn entry(pen: &mut dyn Pen, rect: &Rect, text: &str, requester: Option<Hue>, is_committed: bool) {
    let EntryStyle { fill, outline, ink } = EntryStyle::of(requester, is_committed);
    pen.fill_round(rect, 3.0, fill);
    if let Some(outline) = outline {
        pen.stroke_round(rect, 3.0, 1.25, outline);
    }
    if !text.is_empty() {
        let (at, bold) = (rect.centre(), requester.is_some());
        pen.text(&Text { text, at, align: Align::Middle, size: CHIP_FONT, bold, tint: ink, halo: None });
    }
}

pub(super) fn chip(pen: &mut dyn Pen, chip: &Chip) {
    entry(pen, &chip.rect, &chip.text, chip.is_strong.then_some(chip.hue), chip.is_committed);
}

/// Draws the commit of a request. Without room for a text, it has a tick.
pub(super) fn commit(pen: &mut dyn Pen, mark: &CommitMark) {
    entry(pen, &mark.area(), &mark.text, Some(mark.hue), true);
    if mark.text.is_empty() {
        let Point { x, y } = mark.centre;
        let tick = [(-4.0, 0.0), (-1.0, 3.0), (4.0, -3.5)].map(|(dx, dy)| Point { x: x + dx, y: y + dy });
        pen.line(&tick, 1.75, Tint::OnHue);
    }
}

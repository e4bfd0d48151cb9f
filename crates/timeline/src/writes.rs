//! Layout of writes: a mark in the store's lane, an arrow from the worker, and their labels.

use document::text::token;
use kernel::ProcessId;
use scenario::Group;
use scenario::facts::{Write, WriteKind};

use crate::Point;
use crate::builder::LayoutBuilder;
use crate::labels::LabelStyle;
use crate::layout::{Hue, Lane, Mark, MarkKind, MarkSource, MarkTone};
use crate::placement::{HALF_LINE, Obstacle, REQUIRED, around, level};
use crate::stores::{TokenLevels, verdict};
use crate::with_commas;

/// Distance below which an ordinary write joins the mark of the one before it.
const NEAR: f64 = 16.0;
/// Maximum distance between the first and the last write of a mark.
const LONGEST: f64 = 110.0;
/// Minimum distance between the labels of a worker's decisive writes with the same tone.
const LABELS_APART: f64 = 170.0;

/// Writes of one worker to a store so far.
struct Sender {
    worker: ProcessId,
    /// Grant and token of the last write.
    token: Option<(Option<u64>, Option<u64>)>,
    /// Index of the mark that the next write may join.
    open: Option<usize>,
    /// Tone and x coordinate of the last decisive write with a label.
    labelled: Option<(MarkTone, f64)>,
}

pub(crate) fn add(builder: &mut LayoutBuilder<'_>, index: usize, lane: &Lane, levels: &TokenLevels) {
    let first_mark = builder.layout.marks.len();
    let mut senders: Vec<Sender> = Vec::new();
    let mut priority = REQUIRED;
    let writes = builder.scene.facts.writes.iter().enumerate();
    for (nth, write) in writes.filter(|(_, write)| write.store == lane.process) {
        let known = senders.iter().position(|sender| sender.worker == write.worker).unwrap_or_else(|| {
            senders.push(Sender { worker: write.worker, token: None, open: None, labelled: None });
            senders.len() - 1
        });
        let sender = &mut senders[known];
        let token = Some((write.under, write.token));
        let is_first = std::mem::replace(&mut sender.token, token) != token;
        let Some(x) = builder.x(write.at) else { continue };
        let centre = Point { x, y: levels.y_of(write) };
        let mut mark = mark(builder, index, nth, write, centre);
        let is_decisive = mark.tone != MarkTone::Normal;
        let is_ordinary = !is_first && !is_decisive;
        if is_ordinary && sender.open.is_some_and(|open| join(&mut builder.layout.marks[open], &mark)) {
            continue;
        }
        let has_verdict = is_decisive
            && sender.labelled.is_none_or(|(tone, before)| tone != mark.tone || x - before >= LABELS_APART);
        mark.is_prominent = is_first || has_verdict;
        if is_ordinary && mark.kind == MarkKind::Item {
            sender.open = Some(builder.layout.marks.len());
            builder.push_mark(mark);
            continue;
        }
        if !builder.mark(mark) {
            continue;
        }
        sender.open = is_ordinary.then(|| builder.layout.marks.len() - 1);
        if has_verdict {
            sender.labelled = Some((mark.tone, x));
            verdict_label(builder, &mark, write, std::mem::replace(&mut priority, 1));
        }
        if mark.is_prominent {
            token_label(builder, lane, &mark, write);
        }
    }
    for nth in first_mark..builder.layout.marks.len() {
        let mark = builder.layout.marks[nth];
        if let Some(origin) = mark.origin.filter(|_| !builder.layout.is_crowded) {
            builder.space.occupy_line(origin, mark.centre);
        }
        if mark.count > 1 {
            count_label(builder, &mark);
        }
    }
}

/// Adds a write to the mark of earlier ones if it is near enough. Returns true if it is.
fn join(earlier: &mut Mark, next: &Mark) -> bool {
    let length = next.centre.x - earlier.centre.x;
    let joins = (earlier.kind, earlier.centre.y) == (next.kind, next.centre.y)
        && length - earlier.length < NEAR
        && length <= LONGEST;
    if joins {
        (earlier.count, earlier.length, earlier.last) = (earlier.count + 1, length, next.at);
    }
    joins
}

fn mark(builder: &LayoutBuilder<'_>, lane: usize, nth: usize, write: &Write, centre: Point) -> Mark {
    let tone = tone(write);
    let kind = match write.kind {
        WriteKind::Raise => MarkKind::Raise,
        WriteKind::Item { .. } => MarkKind::Item,
        WriteKind::Finish => MarkKind::Finish,
        WriteKind::Requeue => MarkKind::Requeue,
    };
    let small = if kind == MarkKind::Item { 1.0 } else { 0.8 };
    let radius = builder.sizes.mark * if tone == MarkTone::Normal { small } else { 1.45 };
    Mark {
        tone,
        hue: builder.hue(write.worker),
        origin: origin(builder, write, centre),
        ..Mark::new(lane, kind, write.at, centre, radius, MarkSource::Write(nth))
    }
}

fn tone(write: &Write) -> MarkTone {
    match (write.accepted, write.stale) {
        (true, true) => MarkTone::Harmful,
        (false, false) if write.kind != WriteKind::Requeue => MarkTone::Harmful,
        (false, _) => MarkTone::Stopped,
        (true, false) if write.duplicates > 0 => MarkTone::Harmful,
        (true, false) => MarkTone::Normal,
    }
}

/// Returns the point on the worker's lane from which the request was sent, or the point at which
/// its arrow enters the view.
fn origin(builder: &LayoutBuilder<'_>, write: &Write, mark: Point) -> Option<Point> {
    let (_, lane) = builder.lanes.of(write.worker)?;
    let (top, height) = builder.sizes.worker_rows.belief;
    let y = if lane.group == Group::Workers { lane.body.y + top + height } else { lane.body.centre().y };
    let scale = &builder.layout.scale;
    let (sent, x) = (scale.x(write.sent), scale.x_within(write.sent));
    let hidden = if x > sent { (x - sent) / (mark.x - sent) } else { 0.0 };
    Some(Point { x, y: y + (mark.y - y) * hidden })
}

/// Labels the arrow with what the write carries.
fn token_label(builder: &mut LayoutBuilder<'_>, lane: &Lane, mark: &Mark, write: &Write) {
    let Some(origin) = mark.origin.filter(|origin| origin.y < lane.body.y) else { return };
    let text = if write.carried.is_empty() { token(write.token) } else { write.carried.clone() };
    let above = lane.caption.y.min(lane.rect.y) - HALF_LINE;
    let heights = [lane.body.y + HALF_LINE, above, mark.area().y - 2.0 * HALF_LINE];
    let positions = |width: f64| {
        let sides = |y: f64| {
            let share = ((y - origin.y) / (mark.centre.y - origin.y)).clamp(0.0, 1.0);
            let x = origin.x + (mark.centre.x - origin.x) * share;
            [x - 7.0 - width, x + 7.0].map(|x| Point { x, y })
        };
        heights.map(sides).concat()
    };
    builder.label(mark.hue, 2).texts(LabelStyle::ByBar, &[&text], &positions);
}

fn verdict_label(builder: &mut LayoutBuilder<'_>, mark: &Mark, write: &Write, priority: u8) {
    let style =
        if mark.tone == MarkTone::Harmful { LabelStyle::MarkHarmful } else { LabelStyle::MarkPrevented };
    let short = match (write.accepted, write.stale) {
        (false, _) => "rejected",
        (true, true) => "stale, accepted",
        (true, false) => "duplicate",
    };
    let area = mark.area().grown(1.0, 1.0);
    // The second row below the mark clears a neighbour that lies a little lower.
    let positions = |width: f64| {
        [around(area, width), level(mark.centre.x, area.bottom() + 1.6 * HALF_LINE, width)].concat()
    };
    builder.label(Hue::Plain, priority).texts(style, &[&verdict(write), short], &positions);
}

fn count_label(builder: &mut LayoutBuilder<'_>, mark: &Mark) {
    let area = mark.area();
    builder.space.occupy(Obstacle::Solid, area);
    let count = with_commas(mark.count as u64);
    let x = area.centre().x;
    let positions = |width: f64| {
        [area.bottom() + HALF_LINE, area.y - HALF_LINE].map(|y| Point { x: x - width / 2.0, y }).to_vec()
    };
    let (long, short) = (format!("{count} writes"), format!("×{count}"));
    let texts = [&*long, &short];
    builder.label(mark.hue, 6).texts(LabelStyle::Mark, &texts[usize::from(area.w < 60.0)..], &positions);
}

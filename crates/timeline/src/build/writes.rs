//! Layout of writes: an arrow from the worker, and a mark at the store's wall or on its data.

use document::text::count;
use kernel::{ProcessId, SimTime};
use scenario::facts::{IncidentKind, Write, WriteKind};
use scenario::focus::WriteRole;
use scenario::terms::Check;
use scenario::{Group, StepSubject};

use crate::build::builder::LayoutBuilder;
use crate::build::stores::{StoreLane, is_retry};
use crate::build::write_labels::role_of;
use crate::build::{fence, receipts};
use crate::model::{Captions, Detail, LabelStyle, Mark, MarkKind, MarkSource, MarkTone, Point, Scene};
use crate::placement::{HALF_LINE, Obstacle};

/// Distance below which an ordinary write joins the mark of the one before it.
const NEAR: f64 = 16.0;
/// Maximum distance between the first and the last write of a mark.
const LONGEST: f64 = 110.0;
/// Minimum distance between the labels of a worker's decisive writes with the same tone.
const LABELS_APART: f64 = 170.0;

/// Number of writes with labels after which only decisive ones get any.
const NAMED_MAX: usize = 12;
/// Number after which only steps do. Each label is compared with all of their arrows.
const OUTCOMES_MAX: usize = 32;

/// Tone of a write, and true if it is a retry.
type Outcome = (MarkTone, bool);

/// Writes of one worker to a store so far.
struct Sender {
    worker: ProcessId,
    /// Grant and token of the last write.
    token: Option<(Option<u64>, Option<u64>)>,
    /// True if the worker has written an item with them.
    has_item: bool,
    /// Index of the mark that the next write may join.
    open: Option<usize>,
    /// Outcome and x coordinate of the last decisive write with a label.
    labelled: Option<(Outcome, f64)>,
}

/// Adds the writes to a store, and to `named` the indices of the marks that get labels.
pub(crate) fn add(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, named: &mut Vec<usize>) {
    let (lane, has_all) = (&store.lane, builder.scene.detail == Detail::All);
    let is_narrow = builder.layout.options.captions == Captions::Above;
    let first_mark = builder.layout.marks.len();
    let mut senders: Vec<Sender> = Vec::new();

    let writes = builder.scene.facts.writes.iter().enumerate();
    for (nth, write) in writes.filter(|(_, write)| write.store == lane.process) {
        let known = senders.iter().position(|sender| sender.worker == write.worker).unwrap_or_else(|| {
            senders.push(Sender {
                worker: write.worker,
                token: None,
                has_item: false,
                open: None,
                labelled: None,
            });
            senders.len() - 1
        });
        let sender = &mut senders[known];
        let token = Some((write.under, write.token));
        let is_first = std::mem::replace(&mut sender.token, token) != token;
        let is_item = matches!(write.kind, WriteKind::Item { .. });
        let is_first_item = is_item && (is_first || !sender.has_item);
        sender.has_item = is_item || (sender.has_item && !is_first);
        let Some(x) = builder.x(write.at) else { continue };
        let mut mark = mark(builder, store, nth, write, x);
        let is_decisive = mark.tone != MarkTone::Normal;
        let role = role_of(builder.scene, nth);
        let has_number = builder.scene.steps().iter().any(|step| step.subject == StepSubject::Write(nth));
        let is_step = has_number || role.is_some();
        let has_receipt = store.terms.adds_effects
            && write.accepted
            && matches!(write.kind, WriteKind::Item { effects: 1.., .. });
        // Without every detail, the bar of the data or the receipts stand for the further writes of a worker.
        if !(has_all || is_decisive || is_step || is_first_item || write.kind == WriteKind::Requeue) {
            if has_receipt {
                mark.centre.y = on_receipt(store, write, &mark);
                receipts::add_arrow(builder, mark);
            }
            continue;
        }
        let is_first = is_step || (is_first && has_all);
        let is_ordinary = !is_first && !is_decisive && has_all;
        if is_ordinary && sender.open.is_some_and(|open| join(&mut builder.layout.marks[open], &mark)) {
            continue;
        }
        let outcome = (mark.tone, is_retry(builder.scene, write));
        let is_apart =
            |(last, before): (Outcome, f64)| last != outcome || (has_all && x - before >= LABELS_APART);
        let has_verdict = is_decisive && sender.labelled.is_none_or(is_apart);
        mark.is_prominent = is_first || has_verdict;
        // Captions above the lanes leave no room for arrows that explain nothing.
        let explains = is_decisive || has_number || role.is_some_and(|role| role != WriteRole::Last);
        if is_narrow && !has_all && !explains {
            mark.origin = None;
        }
        if is_decisive && mark.is_prominent {
            mark.radius *= 1.45;
        }
        if !write.accepted {
            mark.centre.y -= mark.radius;
        } else if has_receipt {
            mark.centre.y = on_receipt(store, write, &mark);
            if !has_all && !mark.is_prominent {
                receipts::add_arrow(builder, mark);
                mark.origin = None;
            }
        }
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
            sender.labelled = Some((outcome, x));
        }
        let has_room = has_all && !is_narrow && named.len() < NAMED_MAX;
        if is_step || (has_verdict && named.len() < OUTCOMES_MAX) || (is_first && has_room) {
            named.push(builder.layout.marks.len() - 1);
        }
    }
    replays(builder, store, named);
    for nth in first_mark..builder.layout.marks.len() {
        let mark = builder.layout.marks[nth];
        match mark.origin {
            Some(origin) if named.contains(&nth) => {
                builder.space.occupy_line(Obstacle::NamedArrow, origin, mark.centre)
            }
            Some(origin) if !builder.layout.is_crowded => {
                builder.space.occupy_line(Obstacle::Arrow, origin, mark.centre)
            }
            Some(_) | None => {}
        }
        if mark.count > 1 && !store.terms.adds_effects {
            count_label(builder, &mark);
        }
    }
}

/// Returns the height of the mark of a write with a receipt. The receipt hides it, unless nothing else shows that the write
/// was wrong.
fn on_receipt(store: &StoreLane<'_>, write: &Write, mark: &Mark) -> f64 {
    let is_repeat = write.duplicates > 0;
    let top = receipts::row(store, is_repeat).y;
    let has_red_receipts = !store.terms.repeats.is_empty();
    let is_needed = (mark.is_prominent || !has_red_receipts) && mark.tone != MarkTone::Normal && !is_repeat;
    if is_needed { top - mark.radius } else { top + mark.radius }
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

/// Adds the writes that the store answered from its idempotency keys.
fn replays(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, named: &mut Vec<usize>) {
    let mut has_label = false;
    for (nth, incident) in builder.scene.facts.incidents.iter().enumerate() {
        let IncidentKind::Replayed { store: of, item, .. } = incident.what else { continue };
        let (true, Some(x)) = (of == store.lane.process, builder.x(incident.at)) else { continue };
        let radius = builder.sizes.mark * if has_label { 1.0 } else { 1.45 };
        let centre = Point { x, y: store.wall - radius };
        let mark = Mark {
            tone: MarkTone::Stopped,
            hue: builder.hue(incident.process),
            origin: origin(builder, incident.process, incident.at, centre),
            is_prominent: !has_label,
            ..Mark::new(store.index, MarkKind::Item, incident.at, centre, radius, MarkSource::Moment(nth))
        };
        if !builder.mark(mark) {
            continue;
        }
        if store.terms.adds_effects {
            receipts::point_to_first(builder, store, item, incident.at, centre);
        }
        if !std::mem::replace(&mut has_label, true) {
            named.push(builder.layout.marks.len() - 1);
        }
    }
}

fn mark(builder: &LayoutBuilder<'_>, store: &StoreLane<'_>, nth: usize, write: &Write, x: f64) -> Mark {
    let is_overwrite = role_of(builder.scene, nth) == Some(WriteRole::Overwrite);
    let tone = if is_overwrite { MarkTone::Harmful } else { tone(builder.scene, write) };
    let kind = match write.kind {
        WriteKind::Raise => MarkKind::Raise,
        WriteKind::Item { .. } => MarkKind::Item,
        WriteKind::Finish => MarkKind::Finish,
        WriteKind::Requeue => MarkKind::Requeue,
    };
    let small = if kind == MarkKind::Item { 1.0 } else { 0.8 };
    let radius = builder.sizes.mark * if tone == MarkTone::Normal { small } else { 1.0 };
    // A claim changes the wall, and a rejected write ends at it.
    let ends_at_wall = !write.accepted || (kind == MarkKind::Raise && store.terms.check != Check::Nothing);
    let centre =
        Point { x, y: if ends_at_wall { fence::top_at(builder, store, x) } else { store.data.y - 2.0 } };
    Mark {
        tone,
        hue: builder.hue(write.worker),
        origin: origin(builder, write.worker, write.sent, centre),
        ..Mark::new(store.index, kind, write.at, centre, radius, MarkSource::Write(nth))
    }
}

fn tone(scene: &Scene<'_>, write: &Write) -> MarkTone {
    if write.is_wrongly_rejected(scene.facts, scene.topology) {
        MarkTone::Harmful
    } else if !write.accepted {
        MarkTone::Stopped
    } else if write.stale || write.does_damage() || scene.facts.overwrites_own_value(write, scene.topology) {
        MarkTone::Harmful
    } else {
        MarkTone::Normal
    }
}

/// Returns the point on the worker's lane from which the request was sent, or the point at which
/// its arrow enters the view.
fn origin(builder: &LayoutBuilder<'_>, worker: ProcessId, sent: SimTime, mark: Point) -> Option<Point> {
    let (_, lane) = builder.lanes.of(worker)?;
    let (top, height) = builder.sizes.belief;
    let y = if lane.group == Group::Workers { lane.body.y + top + height } else { lane.body.centre().y };
    let scale = &builder.layout.scale;
    let (sent, x) = (scale.x(sent), scale.x_within(sent));
    let hidden = if x > sent { (x - sent) / (mark.x - sent) } else { 0.0 };
    Some(Point { x, y: y + (mark.y - y) * hidden })
}

fn count_label(builder: &mut LayoutBuilder<'_>, mark: &Mark) {
    let area = mark.area();
    builder.space.occupy(Obstacle::Solid, area);
    let count = count(mark.count as u64);
    let x = area.centre().x;
    let positions = |width: f64| {
        [area.y - HALF_LINE, area.y - 2.6 * HALF_LINE].map(|y| Point { x: x - width / 2.0, y }).to_vec()
    };
    let (long, short) = (format!("{count} writes"), format!("×{count}"));
    let texts = [&*long, &short];
    builder.label(mark.hue, 6).texts(LabelStyle::Mark, &texts[usize::from(area.w < 60.0)..], &positions);
}

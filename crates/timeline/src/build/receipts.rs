//! Layout of a store's receipts, in two rows: each item's first, and below it the repeats. Where they would collide, they
//! shrink, and then merge.

use kernel::SimTime;
use scenario::facts::{Write, WriteKind};

use crate::build::builder::LayoutBuilder;
use crate::build::stores::StoreLane;
use crate::model::labels::width;
use crate::model::receipt::Items;
use crate::model::{Captions, EmptyReceipt, Hue, LabelStyle, Layout, Mark, Point, Receipt, Rect};
use crate::placement::{HALF_LINE, Obstacle, REQUIRED, beside};

/// Distance between two receipts, and between the rows.
const GAP: f64 = 2.0;
/// Least and usual distance from a text or a write to the side of its receipt.
const PADDING_MIN: f64 = 2.5;
const PADDING: f64 = 5.0;
const HEIGHT_MAX: f64 = 36.0;
/// Number of receipts up to which each gets an arrow.
const ARROWS_MAX: usize = 12;
/// Number of items that are never written up to which each gets a receipt.
const EMPTY_MAX: usize = 8;

/// Returns the row of the first receipts, or else of the repeats.
pub(super) fn row(store: &StoreLane<'_>, are_repeats: bool) -> Rect {
    let h = ((store.lane.body.bottom() - store.data.y - GAP) / 2.0).floor().min(HEIGHT_MAX);
    Rect { y: store.data.y + if are_repeats { h + GAP } else { 0.0 }, h, ..store.data }
}

/// Items with the least room that they need.
#[derive(Clone, Copy)]
struct Slot {
    items: Items,
    left: f64,
    right: f64,
}

impl Slot {
    fn of(builder: &LayoutBuilder<'_>, items: Items) -> Self {
        let [first, last] = [items.from, items.until].map(|at| builder.layout.scale.x(at));
        let w = (last - first).max(text_width(builder, &items.short_text())) + 2.0 * PADDING_MIN;
        let (leftmost, rightmost) = bounds(builder);
        let left = ((first + last - w) / 2.0).min(rightmost - w).max(leftmost);
        Self { items, left, right: left + w }
    }
}

/// A receipt can stand out of the plot, so that it lies under a write at the edge.
fn bounds(builder: &LayoutBuilder<'_>) -> (f64, f64) {
    (builder.layout.plot.x - 2.0 * PADDING, builder.layout.plot.right() + 2.0 * PADDING)
}

fn text_width(builder: &LayoutBuilder<'_>, text: &str) -> f64 {
    width(text, Receipt::FONT_SIZE, true) * builder.layout.options.type_scale
}

/// Merges the neighbours that collide: first those of one writer, so that the colours stay as long as possible.
fn slots(builder: &LayoutBuilder<'_>, all: Vec<Items>) -> Vec<Slot> {
    let mut slots: Vec<Slot> = all.into_iter().map(|items| Slot::of(builder, items)).collect();
    for mixes_writers in [false, true] {
        for mut next in std::mem::take(&mut slots) {
            while let Some(last) = slots.last_mut()
                && last.right + GAP > next.left
            {
                let is_other_writer = last.items.writer != next.items.writer;
                if is_other_writer && (!mixes_writers || part(builder, last, &mut next)) {
                    break;
                }
                next = Slot::of(builder, last.items.followed_by(next.items));
                slots.pop();
            }
            slots.push(next);
        }
    }
    slots
}

/// Ends two neighbours halfway between their writes. Returns false if a text would then have no room.
fn part(builder: &LayoutBuilder<'_>, earlier: &mut Slot, later: &mut Slot) -> bool {
    let scale = builder.layout.scale;
    let border = scale.x(earlier.items.until).midpoint(scale.x(later.items.from));
    let has_room = |items: Items, w: f64| text_width(builder, &items.short_text()) + GAP <= w;
    let can_part = earlier.items.until < later.items.from
        && has_room(earlier.items, border - earlier.left)
        && has_room(later.items, later.right - border);
    if can_part {
        (earlier.right, later.left) = (border, border);
    }
    can_part
}

pub(super) fn add(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>) {
    for are_repeats in [false, true] {
        let is_in_view = |write: &Write| builder.x(write.at).is_some();
        let slots = slots(builder, Items::of(builder.scene, store.lane.process, are_repeats, &is_in_view));
        let (leftmost, rightmost) = bounds(builder);
        for (nth, slot) in slots.iter().enumerate() {
            let before = slots[..nth]
                .last()
                .map_or(slot.left - leftmost, |other| (slot.left - other.right - GAP) / 2.0);
            let after = slots
                .get(nth + 1)
                .map_or(rightmost - slot.right, |other| (other.left - slot.right - GAP) / 2.0);
            receipt(builder, store, slot, before.min(after));
        }
    }
    empty_receipts(builder, store);
    caption(builder, store);
}

/// Adds the items that are never written. They have no time, so they stand at the end of the first row that has room.
fn empty_receipts(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>) {
    let missing = || Items::never_written(builder.scene, store.terms);
    let Some(range) = missing().reduce(Items::followed_by) else { return };
    let each: Vec<String> = missing().take(EMPTY_MAX + 1).map(Items::text).collect();
    let as_one = vec![range.text()];
    let choices = if each.len() > EMPTY_MAX { vec![as_one] } else { vec![each, as_one] };
    let width_of = |text: &String| text_width(builder, text) + 2.0 * PADDING;
    let place = [false, true].into_iter().find_map(|is_lower| {
        let row = row(store, is_lower);
        let free_from = in_row(builder, store.index, is_lower).last().map_or(row.x, |last| last.rect.right());
        choices.iter().find_map(|texts| {
            let x = row.right() - texts.iter().map(|text| GAP + width_of(text)).sum::<f64>();
            (free_from <= x).then_some((Rect { x, w: 0.0, ..row }, texts))
        })
    });
    let Some((start, texts)) = place else { return };
    let mut rect = start;
    for text in texts {
        rect = Rect { x: rect.right() + GAP, w: text_width(builder, text) + 2.0 * PADDING, ..rect };
        builder.space.occupy(Obstacle::Solid, rect);
        builder.layout.empty_receipts.push(EmptyReceipt { lane: store.index, rect, text: text.clone() });
    }
    let all = start.with(&rect);
    builder.label(Hue::Plain, 2).texts(LabelStyle::Mark, &["never written"], &|width| {
        let below = Point { x: all.right() - width, y: store.below_data() };
        [vec![below], beside(all, width)].concat()
    });
}

/// Adds a receipt, which can grow by `room` on each side.
fn receipt(
    builder: &mut LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    &Slot { items, left, right }: &Slot,
    room: f64,
) {
    let least = Rect { x: left, w: right - left, ..row(store, items.repeated > 0) };
    let needed = text_width(builder, &items.text());
    let wanted = (needed + 2.0 * PADDING).max(0.9 * least.h);
    let rect = least.grown(((wanted - least.w) / 2.0).min(room).max(0.0), 0.0);
    let original =
        if items.repeated > 0 { first_receipt(builder, store, items.first, items.from) } else { None };
    builder.space.occupy(Obstacle::Solid, rect);
    if let Some(from) = original.filter(|from| from.x < rect.x) {
        builder.space.occupy(Obstacle::Solid, Rect::span(from.x, rect.y, rect.x, rect.centre().y));
    }
    builder.layout.receipts.push(Receipt {
        lane: store.index,
        rect,
        hue: items.writer.map_or(Hue::Plain, |writer| builder.hue(writer)),
        text: if needed + 2.0 * PADDING_MIN <= rect.w { items.text() } else { items.short_text() },
        repeated: items.repeated,
        original,
        items,
    });
}

/// Returns the lower edge of the first receipt that an item has got up to an instant, if that is in view.
fn first_receipt(
    builder: &LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    item: u32,
    until: SimTime,
) -> Option<Point> {
    if !store.terms.repeats_by_item {
        return None;
    }
    let is_first = |write: &&Write| {
        let is_of_item = matches!(write.kind, WriteKind::Item { item: own, effects: 1.. } if own == item);
        is_of_item && write.store == store.lane.process && write.accepted
    };
    let first = builder.scene.facts.writes.iter().take_while(|write| write.at <= until).find(is_first)?;
    Some(Point { x: builder.x(first.at)?, y: row(store, false).bottom() })
}

/// Adds a line from the mark of an idempotent replay to the receipt of its item.
pub(super) fn point_to_first(
    builder: &mut LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    item: u32,
    at: SimTime,
    mark: Point,
) {
    let Some(first) = first_receipt(builder, store, item, at) else { return };
    let y = row(store, true).bottom() - GAP;
    builder.layout.replays.push([mark, Point { y, ..mark }, Point { y, ..first }, first]);
    builder.space.occupy(Obstacle::Line, Rect::span(first.x, first.y, mark.x, y));
}

/// Adds the pale arrow of a write that begins a receipt, if the picture is wide and has few of those. Labels can cover it.
pub(super) fn add_arrow(builder: &mut LayoutBuilder<'_>, mark: Mark) {
    let Layout { receipts, arrows_to_receipts: arrows, options, .. } = &mut builder.layout;
    let has_room = receipts.len() <= ARROWS_MAX && options.captions != Captions::Above;
    let begins = |receipt: &Receipt| receipt.lane == mark.lane && receipt.items.from == mark.at;
    if has_room && receipts.iter().any(begins) && arrows.iter().all(|other| other.centre != mark.centre) {
        arrows.push(mark);
    }
}

/// Returns the receipts of one row.
fn in_row<'a>(
    builder: &'a LayoutBuilder<'_>,
    lane: usize,
    are_repeats: bool,
) -> impl Iterator<Item = &'a Receipt> {
    builder.layout.receipts.iter().filter(move |one| one.lane == lane && (one.repeated > 0) == are_repeats)
}

/// Says what the receipts are for, unless the label of the damage does.
fn caption(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>) {
    if in_row(builder, store.index, true).next().is_some() {
        return;
    }
    let Some(first) = in_row(builder, store.index, false).next() else { return };
    // Beside a receipt, the words would make its number read as a count.
    let below = Point { x: first.rect.x.max(store.data.x), y: store.below_data() };
    let text = store.terms.effects() + if store.terms.has_work_left { " so far" } else { "" };
    builder.label(Hue::Plain, 2).texts(LabelStyle::Mark, &[&text], &|_| vec![below]);
}

/// Names the damage beside the repeats or under their line, or else near `x` in their row. If that is full, the words
/// stand above the receipts.
pub(super) fn damage_label(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, texts: &[&str], x: f64) {
    let lower = row(store, true);
    let with_line = |one: &Receipt| {
        one.rect.with(&Rect { x: one.original.map_or(one.rect.x, |from| from.x), w: 0.0, ..lower })
    };
    let all = in_row(builder, store.index, true).map(with_line).reduce(|all, one| all.with(&one));
    let place = all.unwrap_or(Rect { x, w: 0.0, ..lower });
    let first_x = in_row(builder, store.index, true).next().map_or(x, |first| first.rect.x);
    let positions = |width: f64| {
        let under_line = Point { x: first_x - PADDING - width, y: lower.centre().y + HALF_LINE };
        [beside(place, width), vec![under_line]].concat()
    };
    let above = |width: f64| vec![Point { x: lower.right() - width, y: store.wall - HALF_LINE }];
    builder.label(Hue::Plain, REQUIRED).texts(LabelStyle::MarkHarmful, texts, &positions).texts(
        LabelStyle::MarkHarmful,
        texts,
        &above,
    );
}

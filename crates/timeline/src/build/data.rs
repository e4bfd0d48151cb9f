//! Layout of what a store holds over time: whose data it is, and the damage.

use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::StepSubject;
use scenario::facts::{Write, WriteKind};
use scenario::focus::MarkSubject;

use crate::build::builder::LayoutBuilder;
use crate::build::receipts;
use crate::build::stores::StoreLane;
use crate::model::{DataBar, Detail, Hue, LabelStyle, Point, Rect, Scene};
use crate::placement::{HALF_LINE, REQUIRED, inside, level};

/// Key of these bars for `LayoutBuilder::is_already_drawn`.
const DATA: u8 = 210;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>) {
    let accepted =
        builder.scene.facts.writes.iter().filter(|write| write.store == store.lane.process && write.accepted);
    let writes: Vec<&Write> = accepted.filter(|write| !builder.is_after_until(write.at)).collect();
    let (mut from, mut last) = (SimTime::ZERO, None);
    for write in writes.iter().filter(|write| matches!(write.kind, WriteKind::Item { .. })) {
        let is_damaged = builder.scene.is_damaged_by(write);
        let next = Some((write.worker, is_damaged));
        if next != last {
            bar(builder, store, last, from, write.at, is_damaged);
            (from, last) = (write.at, next);
        }
        if is_damaged && write.duplicates > 0 && has_lasting_damage(builder.scene, store) {
            break;
        }
    }
    bar(builder, store, last, from, builder.scene.end, false);
    if !duplicates(builder, store, &writes) {
        corruption(builder, store, &writes);
    }
}

/// Adds the bar of a writer, with whether it did damage.
fn bar(
    builder: &mut LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    writer: Option<(ProcessId, bool)>,
    from: SimTime,
    until: SimTime,
    precedes_damage: bool,
) {
    let Some((x0, x1)) = builder.x_range(from, until) else { return };
    let rect = Rect::span(x0, store.data.y, x1, store.data.bottom());
    let (hue, is_damaged) =
        writer.map_or((Hue::Plain, false), |(worker, is_damaged)| (builder.hue(worker), is_damaged));
    if builder.is_hidden((store.index, DATA + u8::from(is_damaged), hue), (x0, x1), rect.y) {
        return;
    }
    let is_pale = !is_talked_about(builder.scene, store.lane.process, from, until);
    let is_painted = !store.terms.adds_effects;
    builder.layout.data.push(DataBar { lane: store.index, rect, hue, is_damaged, is_pale, is_painted });
    if !is_painted {
        return;
    }
    let within = |width| inside(rect, width);
    match writer.map(|(worker, _)| builder.scene.topology.name(worker)) {
        None => {
            let texts = [&*store.terms.nothing_yet, "nothing yet"];
            builder.label(hue, 5).texts(LabelStyle::LeaderTerm, &texts, &within);
        }
        // The bar of a repeated effect stands for all later writers, and has the label of the damage.
        Some(_) if is_pale || (is_damaged && has_lasting_damage(builder.scene, store)) => {}
        Some(name) => {
            let owner = possessive(name);
            // The colour tells the writer. The name matters most for data that the next write damages.
            builder.label(hue, if precedes_damage && !is_damaged { 2 } else { 3 }).texts(
                LabelStyle::OnBar,
                &[&format!("{owner} data"), &owner, name],
                &within,
            );
        }
    }
}

fn has_lasting_damage(scene: &Scene<'_>, store: &StoreLane<'_>) -> bool {
    scene.detail != Detail::All && !store.terms.repeats.is_empty()
}

/// Returns true if the scene has every detail or no steps, or a step or a mark at a write to a store in this interval.
fn is_talked_about(scene: &Scene<'_>, store: ProcessId, from: SimTime, until: SimTime) -> bool {
    let steps = scene.steps().iter().filter_map(|step| match step.subject {
        StepSubject::Write(write) => Some(write),
        _ => None,
    });
    let marks = scene.marks().iter().filter_map(|mark| match mark.subject {
        MarkSubject::Write(write, _) => Some(write),
        _ => None,
    });
    let mut writes = steps.chain(marks).filter_map(|write| scene.facts.writes.get(write));
    scene.detail == Detail::All
        || scene.steps().is_empty()
        || writes.any(|write| write.store == store && (from..until).contains(&write.at))
}

/// Returns the row below the data.
fn damage_row(store: &StoreLane<'_>) -> Rect {
    Rect::span(store.data.x, store.data.bottom() + 2.0, store.data.right(), store.lane.body.bottom() - 2.0)
}

/// Names the duplicates of a store. Returns false if it has none.
fn duplicates(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, writes: &[&Write]) -> bool {
    let repeated: Vec<&Write> = writes.iter().copied().filter(|write| write.duplicates > 0).collect();
    let (Some(first), Some(last)) = (repeated.first(), repeated.last()) else { return false };
    let Some((left, right)) = builder.x_range(first.at, builder.scene.end) else { return true };
    if builder.scene.detail == Detail::All {
        growth(builder, store, &repeated, (left, right));
    }
    // A lesson must not count what it still hides.
    let is_hidden = |write: &Write| write.duplicates > 0 && builder.is_after_until(write.at);
    let text = if builder.scene.facts.writes.iter().any(is_hidden) {
        "duplicates".to_owned()
    } else if let [only] = repeated[..]
        && let Some(text) = store.terms.repetition(only)
    {
        text
    } else {
        store.terms.repeats.clone() + if last.at > builder.layout.scale.to() { " in all" } else { "" }
    };
    if store.terms.adds_effects {
        let [short, shortest] = store.terms.again(repeated.iter().map(|write| write.duplicates).sum());
        receipts::damage_label(builder, store, &[&text, &short, &shortest], left);
    } else {
        damage_label(builder, store, &text, left);
    }
    true
}

/// Adds an area below the data that grows with the number of duplicates.
fn growth(
    builder: &mut LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    repeated: &[&Write],
    (left, right): (f64, f64),
) {
    let (total, row, scale) =
        (repeated.iter().map(|write| write.duplicates).sum::<u64>(), damage_row(store), builder.layout.scale);
    let (mut count, mut outline) = (0, vec![Point { x: left, y: row.y }]);
    for write in repeated.iter().take_while(|write| write.at <= scale.to()) {
        count += write.duplicates;
        let (x, y) = (scale.x_within(write.at), row.y + (row.h * count as f64 / total as f64).max(2.0));
        match &mut outline[..] {
            [_, .., corner] if x - corner.x < 1.0 => corner.y = y,
            [.., corner] => {
                let before = corner.y;
                outline.extend([Point { x, y: before }, Point { x, y }]);
            }
            [] => {}
        }
    }
    let depth = outline.last().map_or(row.y, |corner| corner.y);
    outline.extend([Point { x: right, y: depth }, Point { x: right, y: row.y }]);
    builder.layout.duplicates.push(outline);
}

/// Names the first write in view that corrupted data.
fn corruption(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, writes: &[&Write]) {
    let mut in_view = writes
        .iter()
        .filter(|write| builder.scene.shows_damage_of(write))
        .filter_map(|write| Some((write, builder.x(write.at)?)));
    let Some((write, x)) = in_view.next() else { return };
    let text = match builder.scene.facts.overwritten_by(write) {
        _ if write.is_lost_ack() => {
            format!("{} write is lost", possessive(builder.scene.topology.name(write.worker)))
        }
        Some(lost) if !builder.scene.topology.only_appends(write.store) => {
            format!("{} data is overwritten", possessive(builder.scene.topology.name(lost.worker)))
        }
        Some(_) | None => "the data is damaged".to_owned(),
    };
    damage_label(builder, store, &text, x);
}

/// Names the damage in its bar, which begins at `x`, or else below the data.
fn damage_label(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, text: &str, x: f64) {
    let (row, right) = (damage_row(store), builder.last_x);
    let y = row.y + HALF_LINE - 1.0;
    let is_own = |bar: &&DataBar| {
        bar.lane == store.index && bar.is_damaged && (bar.rect.x..bar.rect.right()).contains(&x)
    };
    let bar = builder.layout.data.iter().find(is_own).map(|bar| bar.rect).unwrap_or_default();
    let label =
        builder.label(Hue::Plain, REQUIRED).texts(LabelStyle::OnBar, &[text], &|width| inside(bar, width));
    label.texts(LabelStyle::MarkHarmful, &[text], &|width| {
        let mut positions = level(x, y, width);
        positions.swap(0, 1);
        positions.push(Point { x: (right - width).max(row.x), y });
        positions
    });
}

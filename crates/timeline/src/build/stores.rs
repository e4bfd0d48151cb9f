//! Layout of the stores' lanes. From top to bottom: arriving writes, the store's check as a wall, its data, and
//! the damage.

use kernel::SimTime;
use scenario::facts::{EntryKind, RowStep, Write, WriteKind};
use scenario::focus::{FocusMark, MarkSubject, WriteRole};
use scenario::terms::{Check, StoreTerms};
use scenario::{FocusStep, StepSubject};

use crate::build::builder::LayoutBuilder;
use crate::build::{data, fence, receipts, writes};
use crate::model::{FenceLine, Hue, LabelStyle, Lane, Point, Rect, Scene};
use crate::placement::{HALF_LINE, Obstacle};

/// The lane of a store, with its rows.
#[derive(Clone, Copy)]
pub(crate) struct StoreLane<'a> {
    pub(crate) index: usize,
    pub(crate) lane: Lane,
    pub(crate) terms: &'a StoreTerms,
    /// Height of the wall.
    pub(crate) wall: f64,
    /// Row of the data.
    pub(crate) data: Rect,
}

/// Distance from the wall to the data.
pub(crate) const WALL_ABOVE: f64 = 12.0;
/// Share of the room above the data that a fence takes.
const FENCE_SHARE: f64 = 0.36;

impl<'a> StoreLane<'a> {
    /// Returns `None` if the lane with this index is not that of a store that decides writes.
    pub(super) fn of(builder: &LayoutBuilder<'a>, index: usize) -> Option<Self> {
        let (lane, (top, height)) = (builder.lanes.lanes[index], builder.sizes.data);
        let terms = builder.scene.terms.store(lane.process)?;
        let data = Rect { y: lane.body.y + top, h: height, ..lane.body };
        let above = if terms.check == Check::Token { (top * FENCE_SHARE).round() } else { WALL_ABOVE };
        Some(Self { index, lane, terms, wall: data.y - above, data })
    }

    /// Returns the centre line of a label below the data, or below the first receipts.
    pub(super) fn below_data(&self) -> f64 {
        let data = if self.terms.adds_effects { receipts::row(self, false) } else { self.data };
        data.bottom() + HALF_LINE + 1.0
    }
}

/// The value that a store checks for a time.
enum Guard {
    Fence(u64),
    /// Any other check, in words.
    Other(String),
}

/// Returns the indices of the marks whose writes get labels.
pub(crate) fn add(builder: &mut LayoutBuilder<'_>) -> Vec<usize> {
    let mut named = Vec::new();
    for index in 0..builder.lanes.lanes.len() {
        let Some(store) = StoreLane::of(builder, index) else { continue };
        if store.terms.adds_effects {
            receipts::add(builder, &store);
        }
        data::add(builder, &store);
        wall(builder, &store);
        writes::add(builder, &store, &mut named);
    }
    named
}

/// Returns the instants at which a store's check changes, each with the check from then on. The wall has a gap where
/// there is none.
fn changes(scene: &Scene<'_>, store: &StoreLane<'_>) -> Vec<(SimTime, Option<Guard>)> {
    let (facts, process, check) = (scene.facts, store.lane.process, store.terms.check);
    let mut changes = Vec::new();
    if check == Check::Token {
        // A row starts with the fence 0, which is also the first token of some services.
        let has_zero = |write: &&Write| write.store == process && write.accepted && write.token == Some(0);
        changes.extend(facts.writes.iter().find(has_zero).map(|write| (write.at, Some(Guard::Fence(0)))));
        let mut last = 0;
        for RowStep { at, fence, .. } in facts.rows.iter().filter(|row| row.store == process) {
            let fence = fence.unwrap_or_default();
            if std::mem::replace(&mut last, fence) != fence {
                changes.push((*at, (fence > 0).then_some(Guard::Fence(fence))));
            }
        }
    } else if check != Check::Nothing {
        let unaware =
            unaware_partition(scene, store).map(|number| format!("partition {number} knows no newer epoch"));
        changes.push((
            SimTime::ZERO,
            Some(Guard::Other(unaware.unwrap_or_else(|| store.terms.words.action.to_owned()))),
        ));
        // A new writer changes the value that the writes of the old one name.
        if matches!(check, Check::Version | Check::Etag | Check::Offset | Check::Epoch | Check::Reservation) {
            let mut writer = None;
            let accepted = facts.writes.iter().filter(|write| write.store == process && write.accepted);
            for write in accepted.filter(|write| write.kind != WriteKind::Requeue) {
                let is_new = writer.replace(write.worker).is_some_and(|old| old != write.worker);
                match (is_new, write.stale) {
                    (true, false) => {
                        changes.push((write.at, Some(Guard::Other(format!("new {}", check.noun())))))
                    }
                    // The last change has not kept this write out.
                    (true, true) if changes.len() > 1 => changes.truncate(changes.len() - 1),
                    _ => {}
                }
            }
        }
    }
    let expired = facts.expired_entries.iter().filter(|entry| entry.store == process);
    changes.extend(
        expired
            .filter(|entry| !matches!(entry.kind, EntryKind::IdempotencyKey(_)))
            .map(|entry| (entry.at, None)),
    );
    kernel::order::by_key(&mut changes, |(at, _)| *at);
    changes
}

/// Returns the partition that accepted the stale write of a step, because each partition checks epochs by itself.
fn unaware_partition(scene: &Scene<'_>, store: &StoreLane<'_>) -> Option<u32> {
    scene.steps().iter().find_map(|step| {
        let StepSubject::Write(index) = step.subject else { return None };
        let write = &scene.facts.writes[index];
        let is_let_through = write.store == store.lane.process && write.stale && write.accepted;
        (is_let_through && !write.carried.is_empty() && scene.until.is_none())
            .then(|| write.partition(scene.topology))?
    })
}

fn wall(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>) {
    let changes = changes(builder.scene, store);
    let scale = builder.layout.scale;
    let first = changes.partition_point(|(at, _)| *at < scale.from()).saturating_sub(1);
    let in_view = changes[first..].iter().take_while(|(at, _)| *at <= scale.to());
    let levels = fence::levels(in_view.filter_map(|(_, guard)| match guard {
        Some(Guard::Fence(token)) => Some(*token),
        _ => None,
    }));
    let mut corners: Vec<Point> = Vec::new();
    for (nth, (at, guard)) in changes.iter().enumerate() {
        let until = changes.get(nth + 1).map_or(builder.scene.end, |(next, _)| *next);
        let (Some(guard), Some((x0, x1))) = (guard, builder.x_range(*at, until)) else {
            finish_wall(builder, store, &mut corners);
            continue;
        };
        let [from, to] = [x0, x1].map(|x| Point { x, y: store.wall });
        if corners.is_empty() {
            corners.push(from);
        }
        let (text, y) = match guard {
            Guard::Fence(token) => {
                let top = fence::add_part(builder, store, *token, &levels, (x0, x1));
                (format!("fence {}", builder.scene.terms.token(*token)), top)
            }
            Guard::Other(text) => {
                builder.space.occupy(Obstacle::Solid, Rect::span(x0, store.wall - 2.0, x1, store.wall + 2.0));
                (text.clone(), store.wall)
            }
        };
        if x1 - x0 >= 1.0 {
            corners.push(to);
            wall_label(builder, store, &text, Point { y, ..from }, x1);
        }
    }
    finish_wall(builder, store, &mut corners);
}

fn finish_wall(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, corners: &mut Vec<Point>) {
    let corners = std::mem::take(corners);
    if corners.len() > 1 {
        builder.layout.fences.push(FenceLine { lane: store.index, corners });
    }
}

/// Labels a part of the wall, which reaches from `from` to `to`.
fn wall_label(builder: &mut LayoutBuilder<'_>, store: &StoreLane<'_>, text: &str, from: Point, to: f64) {
    // Without damage, the row below the data is free.
    let is_intact = builder.layout.data.iter().all(|bar| !bar.is_damaged);
    let is_last = to >= builder.last_x;
    let positions = |width: f64| {
        let room = (to - from.x - width - 20.0).max(0.0);
        let xs = [0.0, 0.15, 0.3, 0.5, 0.75, 1.0].map(|share| from.x + 10.0 + share * room);
        let mut positions = xs.map(|x| Point { x, y: from.y - HALF_LINE - 2.0 }).to_vec();
        if is_intact && is_last && room > 0.0 {
            positions.push(Point { x: to - width, y: store.below_data() });
        }
        positions
    };
    // The value that a step has set, or that rejects a step's write, explains the outcome.
    let is_step = |step: &FocusStep| {
        matches!(step.subject, StepSubject::Write(_))
            && (from.x..=to).contains(&builder.layout.scale.x(step.at))
    };
    // Other checks than those of tokens are less known, and their arrows do not name them.
    let is_rule = store.terms.check != Check::Token && from.x <= builder.layout.plot.x + 1.0;
    let priority = match (store.terms.check, builder.scene.steps().iter().any(is_step)) {
        _ if is_rule => 2,
        (Check::Token, true) => 2,
        (Check::Token, false) | (_, true) => 3,
        (_, false) => 4,
    };
    builder.label(Hue::Plain, priority).texts(LabelStyle::Stop, &[text], &positions);
}

/// The most important fact about a write that a store has accepted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Accepted {
    Lost,
    AfterMarker,
    Retry,
    Stale,
    Unlocked,
    ReplacesOwnValue,
    Repeated,
    Overwrites,
    Plain,
}

impl Accepted {
    /// Returns `None` for a rejected write.
    pub(super) fn of(scene: &Scene<'_>, write: &Write) -> Option<Self> {
        if !write.accepted {
            return None;
        }
        let is_overwrite = |mark: &FocusMark| {
            let MarkSubject::Write(index, WriteRole::Overwrite) = mark.subject else { return false };
            scene.facts.writes[index].record == write.record
        };
        let sets_marker =
            |mark: &FocusMark| matches!(mark.subject, MarkSubject::Write(_, WriteRole::SetsMarker));
        let follows_marker =
            scene.facts.expired_before(write).is_some() && scene.marks().iter().any(sets_marker);
        Some(if write.is_lost_ack() {
            Self::Lost
        } else if follows_marker && !write.stale && !write.unlocked {
            Self::AfterMarker
        } else if is_retry(scene, write) {
            Self::Retry
        } else if write.stale {
            Self::Stale
        } else if write.unlocked {
            Self::Unlocked
        } else if scene.facts.overwrites_own_value(write, scene.topology) {
            Self::ReplacesOwnValue
        } else if write.duplicates > 0 {
            Self::Repeated
        } else if scene.marks().iter().any(is_overwrite) {
            Self::Overwrites
        } else {
            Self::Plain
        })
    }
}

/// Returns true if a write repeats its effects because the answer to its first attempt did not come in time.
pub(super) fn is_retry(scene: &Scene<'_>, write: &Write) -> bool {
    write.duplicates > 0 && scene.facts.follows_timeout(write)
}

/// Returns the result of a write, with what the store compared where possible.
pub(crate) fn verdict(scene: &Scene<'_>, write: &Write) -> String {
    let check = scene.terms.store(write.store).map_or(Check::Nothing, |store| store.check);
    let refusal = scene.terms.store(write.store).map_or("", |store| store.words.refusal);
    let number = |token| scene.terms.token(token);
    match (Accepted::of(scene, write), write.token, write.fence) {
        (None, Some(token), Some(fence)) if token < fence => {
            format!("{} < {}, rejected", number(token), number(fence))
        }
        (None, Some(token), Some(fence)) if token == fence => format!("{0} = {0}, rejected", number(token)),
        (None, ..)
            if write.kind == WriteKind::Requeue || (check == Check::Token && write.token.is_some()) =>
        {
            "rejected".to_owned()
        }
        (None, ..) if scene.topology.journal_of(write.store).is_some() => {
            "old epoch: a majority rejected".to_owned()
        }
        (None, ..) => format!("{refusal}, rejected"),
        (Some(Accepted::Lost), ..) => "accepted, but lost".to_owned(),
        (Some(Accepted::AfterMarker), ..) => "marker expired: duplicate".to_owned(),
        (Some(Accepted::Retry), ..) => "retry after a timeout accepted".to_owned(),
        (Some(Accepted::Stale), Some(token), Some(fence)) if token == fence => {
            "stale, but not below the fence: accepted".to_owned()
        }
        (Some(Accepted::Stale), ..) if check == Check::Epoch => {
            "knows no newer epoch: stale write accepted".to_owned()
        }
        (Some(Accepted::Stale), ..) => "stale write accepted".to_owned(),
        (Some(Accepted::Unlocked), ..) => "accepted without the lock".to_owned(),
        (Some(Accepted::ReplacesOwnValue), ..) => "replaces its own newer value".to_owned(),
        (Some(Accepted::Repeated), ..) => "repeated write accepted".to_owned(),
        (Some(Accepted::Overwrites), ..) => "overwrites an unread update".to_owned(),
        (Some(Accepted::Plain), ..) => "accepted".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn thousands_are_set_apart() {
        for (number, text) in [(0, "0"), (999, "999"), (5_000, "5,000"), (1_234_567, "1,234,567")] {
            assert_eq!(document::text::count(number), text);
        }
    }

    #[test]
    fn a_verdict_says_the_comparison_that_was_made() {
        fixture::with_scene(|scene| {
            let refused = fixture::write(19_050, fixture::A, Some(7), Some(12), false);
            assert_eq!(verdict(scene, &refused), "7 < 12, rejected");
            let equal = fixture::write(1_000, fixture::A, Some(7), Some(7), false);
            assert_eq!(verdict(scene, &equal), "7 = 7, rejected");
            let passed = Write { stale: true, accepted: true, ..equal };
            assert_eq!(verdict(scene, &passed), "stale, but not below the fence: accepted");
        });
    }
}

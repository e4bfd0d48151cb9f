//! Layout of beliefs (a worker holds the lock, as far as it knows) and waits.

use document::model::{FaultKind, Shape};
use kernel::SimTime;
use scenario::facts::{Belief, DeadlineBy, Ending, Loss};
use scenario::focus::MarkSubject;
use scenario::verdict::{WorkAfterLoss, work_after_loss};

use crate::build::builder::LayoutBuilder;
use crate::model::{
    BeliefPiece, BeliefState, Detail, Hue, LabelStyle, Lane, LeaseBar, LeaseTick, LeaseTickKind, Point, Rect,
    Scene, StepBadge, WaitLine,
};
use crate::placement::{HALF_LINE, Obstacle, beside, centred, inside};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let scene = builder.scene;
    for (nth, belief) in scene.facts.beliefs.iter().enumerate() {
        let until = belief.ended.map_or(scene.end, |(at, _)| at);
        let work_ends = scene.marks().iter().find(|mark| mark.subject == MarkSubject::Unreleased(nth));
        self::belief(builder, belief, work_ends.map_or(until, |mark| mark.at));
        if let Some(mark) = work_ends {
            unreleased(builder, belief, mark.at, until);
        }
    }
    for work in work_after_loss(scene.facts, scene.topology, scene.end) {
        after_loss(builder, work);
    }
    waits(builder);
}

/// Adds a bar for the time in which a worker goes on although it knows that its lock is gone.
fn after_loss(builder: &mut LayoutBuilder<'_>, work: WorkAfterLoss) {
    let (Some((_, lane)), Some((x0, x1))) =
        (builder.lane(work.worker), builder.x_range(work.from, work.until))
    else {
        return;
    };
    if x1 - x0 < 1.0 {
        return;
    }
    let (top, bottom) = row(&lane, builder.sizes.belief);
    let rect = Rect::span(x0, top, x1, bottom);
    builder.layout.work_after_loss.push(rect);
    builder.space.occupy(Obstacle::Bar, rect);
    let long =
        if builder.scene.terms.is_queue { "works on without the lease" } else { "works on without the lock" };
    builder
        .label(Hue::Plain, 2)
        .texts(LabelStyle::OnFault, &[long, "works on"], &|width| inside(rect, width));
}

/// Keys of bars for `LayoutBuilder::is_already_drawn`, above those of marks and notches.
pub(crate) const LEASE: u8 = 200;
const WAIT: u8 = 201;
const BELIEF: u8 = 202;

/// Returns the top and the bottom of a row of a lane.
fn row(lane: &Lane, (from_top, height): (f64, f64)) -> (f64, f64) {
    (lane.body.y + from_top, lane.body.y + from_top + height)
}

/// Returns true if a holder's client runs and renews its lease throughout an interval.
fn keeps_renewing(scene: &Scene<'_>, belief: &Belief, from: SimTime, until: SimTime) -> bool {
    let Scene { facts, topology, .. } = *scene;
    let Some(lease) = facts.lease_of(belief) else { return false };
    let client = topology.sidecar_of(belief.worker).unwrap_or(belief.worker);
    let is_hindered = facts.blocks.iter().any(|block| {
        let kind = topology.fault(block.fault).kind;
        let is_within = block.from < until && block.until.is_none_or(|end| end > from);
        is_within
            && (kind.stops_processes() || kind == FaultKind::Partition)
            && block.affects(client, topology.host_of(client))
    });
    let has_expired = matches!(lease.end(until), Some((_, Ending::Expired)));
    let has_given_up = matches!(belief.ended, Some((_, Loss::StopTime | Loss::RenewalFailed)));
    let has_renewed = lease.deadlines.iter().any(|one| one.by == DeadlineBy::Renewal && one.set > from);
    has_renewed && !is_hindered && !has_expired && !has_given_up
}

/// Adds a pale bar for the time in which a worker has the lock after the end of its program.
fn unreleased(builder: &mut LayoutBuilder<'_>, belief: &Belief, from: SimTime, until: SimTime) {
    let until = builder
        .scene
        .facts
        .record_end(belief, builder.scene.end)
        .map_or(until, |gone| gone.min(until))
        .max(from);
    let (Some((index, lane)), Some((x0, x1))) = (builder.lane(belief.worker), builder.x_range(from, until))
    else {
        return;
    };
    let (top, bottom) = row(&lane, builder.sizes.belief);
    let rect = Rect::span(x0, top, x1, bottom);
    builder.layout.leases.push(LeaseBar {
        lane: index,
        rect,
        hue: lane.hue,
        token: belief.token,
        open: belief.ended.is_none(),
    });
    let is_renewed = keeps_renewing(builder.scene, belief, from, until);
    let texts = [
        "program ended; its client still renews the lock",
        "program ended, lock not released",
        "program ended",
        "ended",
    ];
    builder
        .label(lane.hue, 2)
        .texts(LabelStyle::LeaderTerm, &texts[usize::from(!is_renewed)..], &|width| inside(rect, width));
}

fn belief(builder: &mut LayoutBuilder<'_>, belief: &Belief, until: SimTime) {
    let Some((lane_index, lane)) = builder.lane(belief.worker) else { return };
    let gone = builder.scene.facts.record_end(belief, builder.scene.end);
    let (top, bottom) = row(&lane, builder.sizes.belief);
    let shows_stop = builder.scene.shows(belief.worker, until)
        && belief.stops.last().is_some_and(|stop| stop.at <= until)
        || builder.scene.detail == Detail::All;
    let is_named = builder.named_holds.has(belief.worker, belief.grant);
    let pieces = pieces(belief, until, gone, shows_stop);
    let mut is_seen = pieces.is_empty();
    let first_piece = builder.layout.beliefs.len();
    for (nth, (state, from, to)) in pieces.into_iter().enumerate() {
        let Some((x0, x1)) = builder.x_range(from, to) else { continue };
        if builder.is_hidden((lane_index, BELIEF + state as u8, lane.hue), (x0, x1), top) {
            continue;
        }
        is_seen = true;
        let rect = Rect::span(x0, top, x1, bottom);
        if state == BeliefState::Valid && !is_named {
            let open = belief.ended.is_none();
            builder.layout.leases.push(LeaseBar {
                lane: lane_index,
                rect,
                hue: lane.hue,
                token: belief.token,
                open,
            });
            continue;
        }
        builder.layout.beliefs.push(BeliefPiece {
            lane: lane_index,
            rect,
            hue: lane.hue,
            token: belief.token,
            state,
            first: nth == 0,
        });
        if state == BeliefState::Stale && is_named {
            let texts = if builder.scene.terms.is_queue {
                ["still thinks it has the message", "thinks it has it", "unaware"]
            } else if belief.lease.is_none() {
                ["thinks it holds the lock, without a grant", "thinks it holds", "unaware"]
            } else {
                ["still thinks it holds the lock", "thinks it holds", "unaware"]
            };
            builder.label(Hue::Plain, 2).texts(LabelStyle::OnBar, &texts, &|width| centred(rect, width));
            lease_end(builder, belief, from, top);
        }
    }
    if !is_seen || !is_named {
        return;
    }
    token_label(builder, &lane, belief, until, first_piece);
    if shows_stop {
        stop_tick(builder, lane_index, &lane, belief, until);
    }
}

/// Joins the end of a lease to the belief that outlives it.
fn lease_end(builder: &mut LayoutBuilder<'_>, belief: &Belief, at: SimTime, y: f64) {
    let lane = builder.lock_lane(&belief.lock);
    if let (Some(lane), Some(x), false) =
        (lane, builder.x(at), builder.layout.is_crowded || belief.lease.is_none())
    {
        let (from, to) = (Point { x, y: lane.rect.bottom() }, Point { x, y });
        builder.space.occupy_line(Obstacle::Line, from, to);
        builder.layout.lease_ends.push((from, to));
    }
}

/// Splits a belief into pieces by [`BeliefState`], in order of time. Empty pieces are left out.
fn pieces(
    belief: &Belief,
    until: SimTime,
    gone: Option<SimTime>,
    shows_stops: bool,
) -> Vec<(BeliefState, SimTime, SimTime)> {
    let mut pieces: Vec<(BeliefState, SimTime, SimTime)> = Vec::with_capacity(4);
    let mut push = |state, from: SimTime, to: SimTime| {
        if to <= from {
            return;
        }
        match pieces.last_mut().filter(|(last, _, end)| *last == state && *end == from) {
            Some((_, _, end)) => *end = to,
            None => pieces.push((state, from, to)),
        }
    };
    let gone = gone.unwrap_or(SimTime::NEVER).max(belief.from);
    let on_record = until.min(gone);
    let mut from = belief.from;
    for (nth, stop) in belief.stops.iter().enumerate().filter(|_| shows_stops) {
        let next = belief.stops.get(nth + 1).map_or(on_record, |next| next.set.min(on_record));
        let acts_until = stop.at.clamp(from.min(next), next);
        push(BeliefState::Valid, from, acts_until);
        push(BeliefState::PastStopTime, acts_until, next);
        from = next.max(from);
    }
    push(BeliefState::Valid, from, on_record);
    push(BeliefState::Stale, on_record, until);
    pieces
}

/// Returns what a worker does during a belief, in a long and a short form.
pub(crate) fn hold_texts(scene: &Scene<'_>) -> [&'static str; 2] {
    if scene.topology.shape == Shape::NoService {
        ["works without a lock", "works"]
    } else if scene.terms.is_queue {
        ["has the message", "has it"]
    } else {
        ["holds the lock", "holds"]
    }
}

/// Labels a belief with its token. Its pieces begin at `first_piece`.
fn token_label(
    builder: &mut LayoutBuilder<'_>,
    lane: &Lane,
    belief: &Belief,
    until: SimTime,
    first_piece: usize,
) {
    let Some((x0, x1)) = builder.x_range(belief.from, until) else { return };
    let (top, bottom) = row(lane, builder.sizes.belief);
    let whole = Rect::span(x0, top, x1, bottom);
    let valid = builder.layout.beliefs[first_piece..].iter().find(|piece| piece.state == BeliefState::Valid);
    let valid = valid.map_or(Rect::default(), |piece| piece.rect);
    let (scene, terms) = (builder.scene, builder.scene.terms);
    let [long, short] = hold_texts(scene);
    let token = belief.token.filter(|_| terms.tokens_matter || builder.scene.detail == Detail::All);
    let label = builder.label(lane.hue, 2);
    match token {
        Some(token) => {
            let text = format!("token {}", terms.token(token));
            let shortest = scene.bare_token(token).unwrap_or_else(|| text.clone());
            label
                .texts(LabelStyle::OnBar, &[&format!("{long}, {text}"), &text, &shortest], &|width| {
                    inside(valid, width)
                })
                .texts(LabelStyle::ByBar, &[&text], &|width| {
                    // The line of the wait ends at the bar.
                    let mut positions = beside(whole, width);
                    positions[1].y -= HALF_LINE;
                    positions
                })
        }
        None => label.texts(LabelStyle::OnBar, &[long, short], &|width| inside(valid, width)),
    };
}

/// Adds the holder's last stop time, if the holder still believed in its lock then.
fn stop_tick(
    builder: &mut LayoutBuilder<'_>,
    lane_index: usize,
    lane: &Lane,
    belief: &Belief,
    until: SimTime,
) {
    let Some(stop) = belief.stops.last().filter(|stop| stop.at <= until) else { return };
    let Some(x) = builder.x(stop.at) else { return };
    let (top, bottom) = row(lane, builder.sizes.belief);
    let kind = LeaseTickKind::Stop;
    builder.layout.lease_ticks.push(LeaseTick {
        lane: lane_index,
        kind,
        x,
        top: top - 2.0,
        bottom: bottom + 2.0,
        hue: lane.hue,
    });
    builder.space.occupy(Obstacle::Solid, Rect::span(x - 4.0, top - 7.0, x + 4.0, top));
    builder.space.occupy_line(Obstacle::Solid, Point { x, y: top }, Point { x, y: bottom });
    let above = Rect::span(x - 1.0, lane.body.y, x + 1.0, top);
    let text =
        if belief.ended.is_some_and(|(at, _)| at <= stop.at) { "gives up" } else { "should stop here" };
    let is_step = builder.scene.has_step(lane.process, stop.at);
    builder.label(lane.hue, if is_step { 2 } else { 5 }).texts(LabelStyle::Stop, &[text], &|width| {
        [above, above.grown(StepBadge::RADIUS, 0.0)].map(|place| beside(place, width)).concat()
    });
}

fn waits(builder: &mut LayoutBuilder<'_>) {
    for lock_wait in &builder.scene.facts.lock_waits {
        let until = lock_wait.until.unwrap_or(builder.scene.end);
        let (Some((lane_index, lane)), Some((x0, x1))) =
            (builder.lane(lock_wait.worker), builder.x_range(lock_wait.from, until))
        else {
            continue;
        };
        let (top, bottom) = row(&lane, builder.sizes.belief);
        let y = (top + bottom) / 2.0;
        if builder.is_hidden((lane_index, WAIT, lane.hue), (x0, x1), top) {
            continue;
        }
        builder.layout.waits.push(WaitLine { lane: lane_index, x0, x1, y, hue: lane.hue });
        builder.space.occupy_line(Obstacle::Line, Point { x: x0, y }, Point { x: x1, y });
        if builder.scene.shows(lock_wait.worker, lock_wait.from) {
            let above = Rect::span(x0, y - 2.0 * HALF_LINE, x1, y);
            let priority = if builder.scene.detail == Detail::All { 7 } else { 3 };
            builder
                .label(lane.hue, priority)
                .texts(LabelStyle::Mark, &["waiting"], &|width| inside(above, width));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    const fn ms(millis: u64) -> SimTime {
        SimTime::from_millis(millis)
    }

    #[test]
    fn a_belief_is_cut_at_its_stop_time_and_where_the_record_ends() {
        let belief = fixture::belief(fixture::A, 7, ms(0), &[(0, 8_000), (3_000, 11_000)], Some(ms(19_050)));
        let cut = pieces(&belief, ms(19_050), Some(ms(13_000)), true);
        assert_eq!(
            cut,
            [
                (BeliefState::Valid, ms(0), ms(11_000)),
                (BeliefState::PastStopTime, ms(11_000), ms(13_000)),
                (BeliefState::Stale, ms(13_000), ms(19_050)),
            ]
        );
    }

    #[test]
    fn a_late_renewal_leaves_a_gap_past_the_first_stop_time() {
        let belief = fixture::belief(fixture::A, 7, ms(0), &[(0, 8_000), (9_000, 17_000)], None);
        let cut = pieces(&belief, ms(12_000), None, true);
        assert_eq!(
            cut,
            [
                (BeliefState::Valid, ms(0), ms(8_000)),
                (BeliefState::PastStopTime, ms(8_000), ms(9_000)),
                (BeliefState::Valid, ms(9_000), ms(12_000)),
            ]
        );
    }

    #[test]
    fn a_stop_time_on_a_stepped_clock_lies_past_the_record() {
        let belief = fixture::belief(fixture::B, 12, ms(13_500), &[(13_500, 24_500)], None);
        let cut = pieces(&belief, ms(30_000), Some(ms(23_500)), true);
        assert_eq!(
            cut,
            [(BeliefState::Valid, ms(13_500), ms(23_500)), (BeliefState::Stale, ms(23_500), ms(30_000))]
        );
    }

    #[test]
    fn a_belief_that_ended_in_its_first_instant_has_no_piece() {
        let belief = fixture::belief(fixture::A, 7, ms(5), &[(5, 8_000)], Some(ms(5)));
        assert_eq!(pieces(&belief, ms(5), Some(ms(2)), true), []);
    }
}

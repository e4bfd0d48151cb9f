//! Layout of the events of a lease that decide the outcome: its last renewal, and a time after it without a holder.

use document::text::rounded_length;
use kernel::SimTime;
use scenario::facts::Lease;
use scenario::focus::{LeaseEvent, MarkSubject};

use crate::build::builder::LayoutBuilder;
use crate::model::{
    Captions, Hue, LabelStyle, LeaseBar, LeaseTick, LeaseTickKind, Point, Rect, StepBadge, WaitLine,
};
use crate::placement::{HALF_LINE, Obstacle, at_start, centred, inside, level};

/// Half the length of the line of a renewal, across the edge of its lease.
const NOTCH: f64 = 4.0;
/// Width that the overdue part of a lease needs for its name.
const OVERDUE_LEAST: f64 = 76.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for mark in builder.scene.marks() {
        let MarkSubject::Lease(index, event) = mark.subject else { continue };
        let Some(lease) = builder.scene.facts.leases.get(index) else { continue };
        match event {
            // A term ends with the next election, whatever its holder renews.
            LeaseEvent::LastRenewal { .. } if builder.scene.topology.tokens_are_terms => {}
            LeaseEvent::LastRenewal { until } => last_renewal(builder, lease, mark.at, until),
            LeaseEvent::LockDelay { until } => {
                let long = format!("lock-delay, {}", rounded_length(until.since(mark.at)));
                let is_restarted = builder.scene.marks().iter().any(|other| {
                    matches!(other.subject, MarkSubject::Lease(of, LeaseEvent::LockDelayRestarted { .. }) if of == index)
                });
                let texts: &[&str] = if is_restarted { &["lock-delay"] } else { &[&long, "lock-delay"] };
                without_holder(builder, lease, mark.at, until, texts);
            }
            LeaseEvent::LockDelayRestarted { until } => {
                without_holder(builder, lease, mark.at, until, &["lock-delay restarted", "restarted"]);
            }
            LeaseEvent::Vacant => without_holder(
                builder,
                lease,
                mark.at,
                builder.scene.end,
                &["nobody takes over", "no holder"],
            ),
            LeaseEvent::Woke { woken, waiting } => {
                woke(builder, lease, mark.at, &format!("{woken} of {waiting}"))
            }
            _ => {}
        }
    }
}

/// Says how many candidates the end of a lease woke, above the lane of its lock.
fn woke(builder: &mut LayoutBuilder<'_>, lease: &Lease, at: SimTime, share: &str) {
    let (Some(&lock), Some(x)) = (builder.lock_lane(&lease.lock), builder.x(at)) else { return };
    let (above, below) = (lock.rect.y - HALF_LINE - 1.0, lock.rect.bottom() + HALF_LINE + 1.0);
    let texts = [&*format!("wakes {share} candidates"), &format!("wakes {share}")];
    builder.label(Hue::Plain, 2).texts(LabelStyle::Stop, &texts, &|width| {
        let mut positions = level(x, below, width);
        positions.extend([1.5, 4.0, 7.0].map(|badges| Point { x: x + badges * StepBadge::RADIUS, y: above }));
        positions
    });
}

/// Adds a vertical line at the left edge of an area.
pub(crate) fn tick(builder: &mut LayoutBuilder<'_>, lane: usize, kind: LeaseTickKind, hue: Hue, area: Rect) {
    builder.layout.lease_ticks.push(LeaseTick {
        lane,
        kind,
        x: area.x,
        top: area.y,
        bottom: area.bottom(),
        hue,
    });
    builder.space.occupy(Obstacle::Line, area.grown(2.0, 0.0));
}

fn last_renewal(builder: &mut LayoutBuilder<'_>, lease: &Lease, at: SimTime, until: SimTime) {
    let (Some(&lock), Some((lane, _)), Some(x)) =
        (builder.lock_lane(&lease.lock), builder.lane(lease.worker), builder.x(at))
    else {
        return;
    };
    // That no renewal follows is not known before the lease has ended.
    if builder.is_after_until(until.min(lease.ended.map_or(until, |(ended, _)| ended))) {
        return;
    }
    let hue = builder.hue(lease.worker);
    let short = if builder.scene.terms.is_queue { "last extension" } else { "last renewal" };
    let length = rounded_length(until.since(at));
    let texts = [&*format!("{short}, valid for {length}"), &format!("{short}, +{length}"), short];
    let is_own = |bar: &&LeaseBar| bar.hue == hue && bar.rect.overlaps(&Rect { x, w: 0.1, ..lock.rect });
    let Some(bar) = builder.layout.leases.iter().find(is_own).map(|bar| bar.rect) else { return };
    // A caption above the lane leaves only the row below it.
    let (edge, y) = match builder.layout.options.captions {
        Captions::Beside(_) => (bar.y - 1.0, lock.rect.y - HALF_LINE - 1.0),
        Captions::Above => (bar.bottom(), lock.rect.bottom() + HALF_LINE + 1.0),
    };
    tick(builder, lane, LeaseTickKind::Renewal, hue, Rect::span(x, edge - NOTCH, x, edge + NOTCH));
    let texts = &texts[if until == SimTime::NEVER { 2 } else { 0 }..];
    let rest = Rect::span(x, bar.y, bar.right(), bar.bottom());
    overdue(builder, lane, lease, bar, until);
    // Some services issue a new token with each renewal.
    let writes = builder.scene.facts.writes.iter();
    let last = writes.rev().find(|write| (write.worker, write.under) == (lease.worker, Some(lease.grant)));
    let raised = last
        .and_then(|write| write.token)
        .filter(|token| Some(*token) > lease.token && lease.token.is_some());
    let raised = raised.map(|token| format!("renewed: token {}", builder.scene.terms.token(token)));
    let (texts, priority) = match &raised {
        Some(raised) => (&[raised.as_str()][..], 2),
        None => (texts, 3),
    };
    builder
        .label(hue, priority)
        .texts(LabelStyle::Stop, texts, &|width| {
            [x - 3.0, x - width / 2.0, x + 3.0 - width].map(|x| Point { x, y }).to_vec()
        })
        .texts(LabelStyle::LeaderTerm, texts, &|width| at_start(rest, width));
}

/// Marks a deadline that passes while the service keeps its record of the lease.
fn overdue(builder: &mut LayoutBuilder<'_>, lane: usize, lease: &Lease, bar: Rect, deadline: SimTime) {
    let (earlier, later) =
        lease.deadlines.split_at(lease.deadlines.partition_point(|one| one.set <= deadline));
    let is_in_force = earlier.last().is_some_and(|last| last.until == deadline);
    let Some(x) = builder.x(deadline) else { return };
    let renewed = later.first().and_then(|next| builder.x(next.set));
    let rest = Rect::span(x, bar.y, renewed.unwrap_or(bar.right()), bar.bottom());
    if is_in_force && rest.w >= OVERDUE_LEAST {
        let hue = builder.hue(lease.worker);
        tick(builder, lane, LeaseTickKind::Deadline, hue, Rect { w: 0.0, ..rest });
        builder.label(hue, 1).texts(
            LabelStyle::LeaderTerm,
            &["overdue, but still on record", "overdue"],
            &|width| inside(rest, width),
        );
    }
}

/// Adds a named line for a time after a lease in which nobody has its lock.
fn without_holder(
    builder: &mut LayoutBuilder<'_>,
    lease: &Lease,
    from: SimTime,
    until: SimTime,
    texts: &[&str],
) {
    let (Some(&lock), Some((lane, _)), Some((x0, x1))) =
        (builder.lock_lane(&lease.lock), builder.lane(lease.worker), builder.x_range(from, until))
    else {
        return;
    };
    let y = lock.rect.centre().y + HALF_LINE;
    builder.layout.waits.push(WaitLine { lane, x0, x1, y, hue: Hue::Plain });
    let above = Rect::span(x0, y - 2.0 * HALF_LINE, x1, y);
    builder.label(Hue::Plain, 2).texts(LabelStyle::Stop, texts, &|width| centred(above, width));
}

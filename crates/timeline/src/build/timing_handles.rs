//! Layout of the drag handles on leases: deadlines, stop times and renewals.

use kernel::SimTime;
use scenario::facts::{Belief, DeadlineBy, Lease};

use crate::build::builder::LayoutBuilder;
use crate::model::{Detail, Point, Rect, Timing, TimingHandle};
use crate::placement::Obstacle;

/// Adds the handles of stop times.
pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for belief in &builder.scene.facts.beliefs {
        stop(builder, belief);
    }
}

/// Adds the handles on the bar of a lease. `lane` is that of its holder.
pub(crate) fn lease(builder: &mut LayoutBuilder<'_>, lane: usize, lease: &Lease, bar: Rect) {
    let (row, has_all) = ((bar.y, bar.bottom()), builder.scene.detail == Detail::All);
    let renewals = lease.deadlines.iter().filter(|deadline| has_all && deadline.by == DeadlineBy::Renewal);
    for (nth, deadline) in renewals.enumerate() {
        handle(builder, lane, Timing::Interval, deadline.set, row, 1.0 / (nth + 1) as f64);
    }
    let until = lease.ended.map_or(builder.scene.end, |(at, _)| at);
    let reached = || lease.deadlines.iter().filter(|deadline| deadline.until <= until);
    let before = builder.layout.timing_handles.len();
    let shown = reached().skip(if has_all { 0 } else { reached().count().saturating_sub(1) });
    for deadline in shown {
        handle(builder, lane, Timing::Ttl, deadline.until, row, 1.0);
    }
    // Only the end of the lease has a grip, not the deadlines that a renewal has extended.
    if let Some(last) = builder.layout.timing_handles.get_mut(before..).and_then(<[_]>::last_mut)
        && (has_all || lease.deadlines.last().is_some_and(|deadline| deadline.until == last.at))
    {
        let grip = Point { x: last.x, y: bar.centre().y };
        last.grip = Some(grip);
        builder.space.occupy(Obstacle::Solid, Rect::around(grip, 4.0));
    }
}

fn stop(builder: &mut LayoutBuilder<'_>, belief: &Belief) {
    let until = belief.ended.map_or(builder.scene.end, |(at, _)| at);
    let stop =
        belief.stops.last().filter(|stop| stop.at <= until && builder.scene.shows(belief.worker, until));
    if let (Some(stop), Some((index, lane))) = (stop, builder.lane(belief.worker)) {
        let (top, height) = builder.sizes.belief;
        handle(
            builder,
            index,
            Timing::Margin,
            stop.at,
            (lane.body.y + top, lane.body.y + top + height),
            -1.0,
        );
    }
}

fn handle(
    builder: &mut LayoutBuilder<'_>,
    lane: usize,
    timing: Timing,
    at: SimTime,
    (top, bottom): (f64, f64),
    factor: f64,
) {
    let Some(x) = builder.x(at) else { return };
    // On the triangle that marks a stop time.
    let grip = (timing == Timing::Margin).then_some(Point { x, y: top - 2.0 });
    builder.layout.timing_handles.push(TimingHandle { lane, timing, at, x, top, bottom, factor, grip });
}

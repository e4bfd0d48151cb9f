//! Layout of the distance between a holder's stop time and the deadline of its lease, while the
//! clock of the holder or of the server is wrong.

use document::text::{possessive, rounded_length};
use kernel::{HostId, ProcessId, SimTime};
use scenario::facts::{Belief, Deadline, Ending, Lease, Stop};

use crate::build::builder::LayoutBuilder;
use crate::build::grants::expired_early;
use crate::lanes::rows::skewed_host;
use crate::model::{Detail, LabelStyle, Point, Rect, Scene, SkewGap};
use crate::placement::{HALF_LINE, inside};

/// Host with a wrong clock, and the start and the end of the jump or the drift.
type Skew = (HostId, SimTime, SimTime);

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let (scene, facts) = (builder.scene, builder.scene.facts);
    // A term has no deadline that its holder could miss.
    if scene.topology.tokens_are_terms && scene.detail != Detail::All {
        return;
    }
    let faults = facts
        .blocks
        .iter()
        .filter(|block| scene.detail == Detail::All || !scene.plays_no_part(block.fault))
        .filter_map(|block| Some((skewed_host(scene, block)?, block.from, block.until.unwrap_or(scene.end))));
    let from_start = facts.wrong_clocks.iter().map(|clock| (clock.host, SimTime::ZERO, scene.end));
    let skews: Vec<Skew> = faults.chain(from_start).collect();
    for belief in &facts.beliefs {
        let Some(lease) = facts.lease_of(belief) else { continue };
        if let Some((stop, deadline)) = skews.iter().find_map(|skew| affected(scene, belief, lease, *skew)) {
            gap(builder, lease, stop.at, deadline.until);
        }
    }
}

/// Returns a stop time that was in force during a skew, with the deadline of the same renewal. Of
/// several, it returns the last if that came into effect, or else the first that was set in the skew.
fn affected<'a>(
    scene: &Scene<'_>,
    belief: &'a Belief,
    lease: &'a Lease,
    (host, from, until): Skew,
) -> Option<(&'a Stop, &'a Deadline)> {
    let ended = lease.ended.map_or(scene.end, |(at, _)| at);
    let believed = belief.ended.map_or(scene.end, |(at, _)| at);
    if ended.min(believed) < from {
        return None;
    }
    let stops = &belief.stops;
    let last = stops.partition_point(|stop| stop.set <= until).checked_sub(1)?;
    let is_final = last + 1 == stops.len();
    let nth = match is_final && stops[last].at.min(lease.deadlines.last()?.until) <= scene.end {
        true => last,
        false => stops.partition_point(|stop| stop.set < from).min(last),
    };
    let stop = &stops[nth];
    let deadline =
        lease.deadlines.iter().rfind(|deadline| nth + 1 == stops.len() || deadline.set <= stop.set)?;
    let is_skewed = |process: ProcessId| {
        scene.topology.members.get(usize::from(process.0)).is_some_and(|member| member.host == host)
    };
    let is_finite = stop.at.max(deadline.until) != SimTime::NEVER;
    (is_finite && (is_skewed(belief.worker) || is_skewed(deadline.server))).then_some((stop, deadline))
}

fn rounded(at: SimTime) -> String {
    rounded_length(at.since(SimTime::ZERO))
}

fn gap(builder: &mut LayoutBuilder<'_>, lease: &Lease, stop: SimTime, deadline: SimTime) {
    let is_late = stop > deadline;
    // A late stop time does harm only if the lease has ended before it.
    let has_ended =
        lease.end(stop.min(builder.scene.end)).is_some_and(|(_, ending)| ending != Ending::Released);
    if !(is_late && has_ended) && builder.scene.detail != Detail::All {
        return;
    }
    // A lease can be taken from its holder before its deadline.
    let deadline = match lease.ended {
        Some((at, ending)) if is_late && ending != Ending::Released => deadline.min(at),
        Some(_) | None => deadline,
    };
    // The label of an early expiry counts to the time at which the lease was due, which can be after the stop time.
    let early = expired_early(builder.scene, lease).filter(|_| is_late);
    let due = early.map(|early| deadline + early).filter(|due| rounded(*due) != rounded(stop));
    let (first, second) = (stop.min(deadline), due.unwrap_or(stop.max(deadline)));
    let (Some((index, lane)), Some(&lock), Some((x0, x1))) =
        (builder.lane(lease.worker), builder.lock_lane(&lease.lock), builder.x_range(first, second))
    else {
        return;
    };
    let y = lock.rect.centre().y;
    if builder.is_already_drawn((index, u8::MAX, lane.hue), Point { x: x0, y }, 8.0) {
        return;
    }
    let gap =
        SkewGap { lane: index, x0, x1, y, stop: builder.x(stop), deadline: builder.x(deadline), is_late };
    builder.layout.skew_gaps.push(gap);
    if builder.is_after_until(second) {
        return;
    }
    let name = builder.scene.topology.name(lease.worker);
    let (long, short) = if let Some(due) = due.map(rounded) {
        (format!("{} lease was to last until {due}", possessive(name)), format!("due at {due}"))
    } else if is_late {
        let until = rounded(stop);
        (format!("{name} expected to hold it until {until}"), format!("expected until {until}"))
    } else {
        let length = rounded_length(second.since(first));
        (format!("{name} would stop {length} early"), format!("{length} early"))
    };
    let frame = Rect { x: x0, w: x1 - x0, ..lock.rect };
    let above = |width: f64| [x1 - width, x1].map(|x| Point { x, y: frame.y - HALF_LINE - 1.0 }).to_vec();
    builder
        .label(lane.hue, 2)
        .texts(LabelStyle::ByBar, &[&long, &short, if is_late { "expected" } else { "unused" }], &|width| {
            inside(frame, width).into_iter().rev().collect()
        })
        .texts(LabelStyle::ByBar, &[&long, &short], &above);
}

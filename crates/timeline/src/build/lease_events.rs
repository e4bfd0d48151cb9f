//! Layout of the events of a lease that decide the outcome: its last renewal, its lock-delay, and its way to the
//! next leader.

use document::text::{possessive, rounded_length};
use kernel::{ProcessId, SimTime};
use scenario::facts::Lease;
use scenario::focus::{FocusMark, LeaseEvent, MarkSubject};

use crate::build::bars::server_bar;
use crate::build::builder::LayoutBuilder;
use crate::model::{Captions, Hue, LabelStyle, LeaseBar, LeaseTick, LeaseTickKind, Point, Rect, WaitLine};
use crate::placement::{HALF_LINE, Obstacle, beside, centred, inside};

/// Width of the bar that stands for the arrival of a copy.
const COPY: f64 = 9.0;
/// Half the length of the line of a renewal, across the edge of its lease.
const NOTCH: f64 = 4.0;
/// Width that the overdue part of a lease needs for its name.
const OVERDUE_LEAST: f64 = 76.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for mark in builder.scene.marks() {
        let MarkSubject::Lease(index, event) = mark.subject else { continue };
        let Some(lease) = builder.scene.facts.leases.get(index) else { continue };
        match event {
            LeaseEvent::LastRenewal { until } => last_renewal(builder, lease, mark.at, until),
            LeaseEvent::LockDelay { until } => {
                let long = format!("lock-delay, {}", rounded_length(until.since(mark.at)));
                without_holder(builder, lease, mark.at, until, &[&long, "lock-delay"]);
            }
            LeaseEvent::Vacant => without_holder(
                builder,
                lease,
                mark.at,
                builder.scene.end,
                &["nobody takes over", "no holder"],
            ),
            LeaseEvent::Copied { from } => copy(builder, lease, mark, from, true),
            LeaseEvent::NotCopied { from } => copy(builder, lease, mark, from, false),
            LeaseEvent::Vote { candidate } => vote(builder, lease, mark, candidate),
            _ => {}
        }
    }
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
    builder
        .label(hue, 3)
        .texts(LabelStyle::Stop, texts, &|width| {
            [x - 3.0, x - width / 2.0, x + 3.0 - width].map(|x| Point { x, y }).to_vec()
        })
        .texts(LabelStyle::LeaderTerm, texts, &|width| inside(rest, width).into_iter().take(1).collect());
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

fn copy(builder: &mut LayoutBuilder<'_>, lease: &Lease, mark: &FocusMark, from: ProcessId, arrives: bool) {
    let (Some((index, lane)), Some(x)) = (builder.lane(mark.process), builder.x(mark.at)) else { return };
    let (hue, rect) = (builder.hue(lease.worker), server_bar(&lane, x, x + if arrives { COPY } else { 0.0 }));
    if let (Some((_, source)), Some(start)) = (builder.lane(from), builder.x(lease.granted.min(mark.at))) {
        let (start, end) = (Point { x: start, y: source.body.centre().y }, rect.centre());
        builder.space.occupy_line(Obstacle::Line, start, end);
        builder.layout.lease_ends.push((start, end));
    }
    let owner = possessive(builder.scene.topology.name(lease.worker));
    let (style, long, short) = if arrives {
        builder.layout.leases.push(LeaseBar { lane: index, rect, hue, token: lease.token, open: false });
        (LabelStyle::ByBar, format!("copy of {owner} grant"), "copy")
    } else {
        tick(builder, index, LeaseTickKind::Deadline, hue, rect);
        (LabelStyle::MarkHarmful, format!("{owner} grant never arrives"), "no copy")
    };
    builder
        .label(hue, if arrives { 4 } else { 2 })
        .texts(style, &[&long, short], &|width| beside(rect, width));
}

fn vote(builder: &mut LayoutBuilder<'_>, lease: &Lease, mark: &FocusMark, candidate: ProcessId) {
    let (Some((index, lane)), Some(x)) = (builder.lane(mark.process), builder.x(mark.at)) else { return };
    let (topology, line) = (builder.scene.topology, server_bar(&lane, x, x));
    tick(builder, index, LeaseTickKind::Renewal, Hue::Service, line);
    let short = format!("votes for {}", topology.name(candidate));
    let long = format!("{short}, which has {} grant", possessive(topology.name(lease.worker)));
    builder.label(Hue::Service, 2).texts(
        LabelStyle::Stop,
        &[&long, &format!("{short} (has the grant)"), &short, "votes"],
        &|width| beside(line, width),
    );
}

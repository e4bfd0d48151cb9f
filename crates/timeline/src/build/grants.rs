//! Layout of what the lock service grants: leases as named bars, and their copies on the servers.

use document::limits::DURATION_MAX;
use document::text::{possessive, rounded_length};
use kernel::{SimTime, Span};
use scenario::facts::{Deadline, DeadlineBy, Ending, FaultTarget, GrantCopy, Lease};
use scenario::focus::{LeaseEvent, MarkSubject};
use scenario::{FocusStep, Group, StepSubject};

use crate::build::bars::LEASE;
use crate::build::builder::LayoutBuilder;
use crate::build::timing_handles;
use crate::model::{Detail, Hue, LabelStyle, LeaseBar, LeaseTick, LeaseTickKind, Point, Rect, Scene};
use crate::placement::{HALF_LINE, Obstacle, beside, inside, level};

/// Number of later grants that are compared with a lease to find those that it overlaps.
const NEIGHBOURS: usize = 8;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let facts = builder.scene.facts;
    for nth in 0..builder.lanes.locks.len() {
        let lane = builder.lanes.locks[nth];
        let name = &builder.scene.terms.locks[lane.lock].0;
        let leases: Vec<_> =
            facts.leases.iter().enumerate().filter(|(_, lease)| lease.lock == *name).collect();
        // Leases that overlap take turns in the upper and the lower half of the lane.
        let mut is_lower = false;
        for (place, &(index, lease)) in leases.iter().enumerate() {
            let overlaps = |earlier: &Lease, later: &Lease| end(builder, earlier) > later.granted;
            let earlier =
                leases[place.saturating_sub(NEIGHBOURS)..place].iter().rfind(|(_, one)| overlaps(one, lease));
            let is_split =
                earlier.is_some() || leases.get(place + 1).is_some_and(|(_, next)| overlaps(lease, next));
            is_lower = earlier.is_some() && !is_lower;
            let row = lane.rect.grown(
                0.0,
                if is_split { -1.0 } else { -3.0_f64.max((lane.rect.h - builder.sizes.lock) / 2.0 + 3.0) },
            );
            let half =
                Rect { y: if is_lower { row.centre().y + 0.5 } else { row.y }, h: row.h / 2.0 - 0.5, ..row };
            self::lease(builder, index, lease, if is_split { half } else { row });
        }
    }
    for copy in &facts.grant_copies {
        self::copy(builder, copy);
    }
}

pub(crate) fn end(builder: &LayoutBuilder<'_>, lease: &Lease) -> SimTime {
    lease.end(builder.scene.end).map_or(builder.scene.end, |(at, _)| at)
}

fn lease(builder: &mut LayoutBuilder<'_>, index: usize, lease: &Lease, row: Rect) {
    let until = end(builder, lease);
    let Some((x0, x1)) = builder.x_range(lease.granted, until) else { return };
    let (hue, rect) = (builder.hue(lease.worker), Rect::span(x0, row.y, x1, row.bottom()));
    let holder = builder.lane(lease.worker).map(|(lane, _)| lane);
    let lane = holder.unwrap_or_default();
    if builder.is_hidden((lane, LEASE, hue), (x0, x1), rect.y) {
        return;
    }
    let open = lease.end(builder.scene.end).is_none();
    builder.layout.leases.push(LeaseBar { lane, rect, hue, token: lease.token, open });
    if builder.named_holds.has(lease.worker, lease.grant) {
        name(builder, lease, rect);
    }
    let is_about_end = |step: &FocusStep| match step.subject {
        StepSubject::Lease(other) => step.at == until || (other == index && step.at > lease.granted),
        _ => false,
    };
    if builder.scene.steps().iter().any(is_about_end) {
        ending(builder, lease, until);
    }
    if holder.is_some() && builder.scene.detail == Detail::All {
        ticks(builder, lane, lease, rect);
    }
    if holder.is_some() && builder.layout.options.has_handles {
        timing_handles::lease(builder, lane, lease, rect);
    }
}

fn name(builder: &mut LayoutBuilder<'_>, lease: &Lease, bar: Rect) {
    let (scene, hue) = (builder.scene, builder.hue(lease.worker));
    let worker = scene.topology.name(lease.worker);
    // The word "lease" would suggest a leader lease.
    if scene.topology.tokens_are_terms {
        let texts = [&*format!("{} lock", possessive(worker)), worker];
        builder.label(hue, 2).texts(LabelStyle::LeaderTerm, &texts, &|width| inside(bar, width));
        return;
    }
    let noun = if scene.terms.is_queue { "delivery" } else { lease.noun() };
    let short = format!("{} {noun}", possessive(worker));
    let copies = copies_of(builder, lease).filter(|copy| copy.from <= end(builder, lease)).count();
    let servers = scene.topology.group(Group::LockService).count();
    // A lease can outlast the run because of one distant deadline, and not because of its renewals.
    let rests_on = |last: &Deadline| {
        let covers_most = scene.end.since(last.set) > last.set.since(lease.granted);
        covers_most
            && last.until < SimTime::NEVER
            && lease.end(scene.end).is_none()
            && !builder.is_after_until(last.set)
    };
    let unused = lease.token.filter(|_| lease.beliefs.is_empty() && scene.until.is_none());
    if let Some(token) = unused.map(|token| scene.terms.token(token)) {
        let texts =
            [&*format!("{short}: token {token}, never used"), &format!("{token}: never used"), "unused"];
        builder.label(hue, 2).texts(LabelStyle::LeaderTerm, &texts, &|width| inside(bar, width));
        return;
    }
    let long = match &lease.deadlines[..] {
        _ if copies > 0 => format!("{short}: {} of {servers} keys", copies.min(servers)),
        [] => format!("{short}, no expiry"),
        [first] if first.until.since(first.set) >= DURATION_MAX => format!("{short}, no expiry"),
        // The bar is then not as long as the lease that was granted.
        [first] if meets_clock_fault(scene, first) && expired_early(scene, lease).is_none() => short.clone(),
        [first] => {
            let granted = first.until.since(first.set) + expired_early(scene, lease).unwrap_or_default();
            format!("{short}, {}", rounded_length(granted))
        }
        [.., last] if rests_on(last) => {
            format!("{short}, valid for {}", rounded_length(last.until.since(last.set)))
        }
        all if all.iter().any(|one| one.by == DeadlineBy::Renewal && !builder.is_after_until(one.set)) => {
            let has_sidecar = scene.topology.sidecar_of(lease.worker).is_some();
            format!("{short}, renewed{}", if has_sidecar { " by its sidecar" } else { "" })
        }
        _ => short.clone(),
    };
    let texts = [&*long, &short, worker];
    builder.label(hue, 2).texts(LabelStyle::LeaderTerm, &texts, &|width| inside(bar, width));
}

fn meets_clock_fault(scene: &Scene<'_>, deadline: &Deadline) -> bool {
    let of_server = FaultTarget::Host(scene.topology.host_of(deadline.server));
    scene.facts.blocks.iter().any(|block| {
        let has_ended = block.until.is_some_and(|until| until < deadline.set);
        block.target == of_server && block.from < deadline.until && !has_ended
    })
}

/// Returns the time by which a server's clock has cut a lease short.
pub(super) fn expired_early(scene: &Scene<'_>, lease: &Lease) -> Option<Span> {
    scene.marks().iter().find_map(|mark| {
        let MarkSubject::Lease(index, LeaseEvent::ExpiredEarly { by }) = mark.subject else { return None };
        (scene.facts.leases[index].record == lease.record).then_some(by)
    })
}

/// Names the end of a lease that is a step.
fn ending(builder: &mut LayoutBuilder<'_>, lease: &Lease, until: SimTime) {
    let (Some((_, how)), Some(x), Some(lane)) =
        (lease.end(until), builder.x(until), builder.lanes.locks.first())
    else {
        return;
    };
    let leases = &builder.scene.facts.leases;
    let is_retaken = leases.iter().any(|next| (next.worker, next.granted) == (lease.worker, until));
    let text = match how {
        Ending::Replaced if is_retaken => "acquired again",
        Ending::Expired if builder.scene.terms.is_queue => "times out",
        Ending::Expired if lease.kept_since.is_some() => "minimum time over",
        Ending::Expired => "expires",
        Ending::Released => "released",
        Ending::Replaced => "taken over",
        Ending::HostFailed => "check failed",
        Ending::Disconnected => "connection closed",
        Ending::Forgotten => "grant lost",
        Ending::Deleted(_) => "deleted",
    };
    // Only the first lane has a free row above it.
    if builder.scene.terms.locks[lane.lock].0 == lease.lock {
        let y = lane.caption.y.min(lane.rect.y) - HALF_LINE - 1.0;
        let positions =
            |width| [beside(Rect::around(Point { x, y }, 9.0), width), level(x, y, width)].concat();
        // A term ends with the next election, and not at a deadline.
        let early = if builder.scene.topology.tokens_are_terms {
            None
        } else {
            lease.taken_early().or(expired_early(builder.scene, lease))
        };
        let long = early.map(|early| format!("{text} {} early", rounded_length(early)));
        let texts: Vec<&str> = long.iter().map(String::as_str).chain([text]).collect();
        builder.label(Hue::Plain, 2).texts(LabelStyle::Stop, &texts, &positions);
    }
    left_copies(builder, lease, until);
    missing_copy(builder, lease, until);
}

/// Adds renewals, restarts and the deadlines that they replaced.
fn ticks(builder: &mut LayoutBuilder<'_>, lane: usize, lease: &Lease, bar: Rect) {
    let (hue, until) = (builder.hue(lease.worker), end(builder, lease));
    let (top, bottom) = (bar.bottom() - 5.0, bar.bottom());
    for (nth, deadline) in lease.deadlines.iter().enumerate() {
        let came = match deadline.by {
            DeadlineBy::Grant => None,
            DeadlineBy::Renewal => Some(LeaseTickKind::Renewal),
            _ => Some(LeaseTickKind::Restart),
        };
        let is_moved = nth + 1 < lease.deadlines.len() && deadline.until < until;
        let ticks = [
            came.map(|kind| (kind, deadline.set)),
            is_moved.then_some((LeaseTickKind::Deadline, deadline.until)),
        ];
        for (kind, at) in ticks.into_iter().flatten() {
            if let Some(x) = builder.x(at)
                && !builder.is_already_drawn((lane, kind as u8, hue), Point { x, y: top }, 1.0)
            {
                builder.layout.lease_ticks.push(LeaseTick { lane, kind, x, top, bottom, hue });
            }
        }
    }
}

/// Returns the keys of which a lease needs a majority.
fn copies_of<'a>(
    builder: &LayoutBuilder<'a>,
    lease: &Lease,
) -> impl Iterator<Item = &'a GrantCopy> + use<'a> {
    let (worker, grant) = (lease.worker, lease.grant);
    let keys =
        if builder.scene.topology.has_grant_copies { &builder.scene.facts.grant_copies[..] } else { &[] };
    keys.iter().filter(move |copy| (copy.worker, copy.grant) == (worker, grant))
}

/// Adds a key or an item to the lane of its server.
fn copy(builder: &mut LayoutBuilder<'_>, copy: &GrantCopy) {
    let until = copy.until.min(builder.scene.end);
    let (Some((lane, server)), Some((x0, x1))) =
        (builder.lane(copy.server), builder.x_range(copy.from, until))
    else {
        return;
    };
    let (hue, rect) = (builder.hue(copy.worker), builder.server_bar(&server, x0, x1));
    if builder.is_hidden((lane, LEASE, hue), (x0, x1), rect.y) {
        return;
    }
    builder.layout.leases.push(LeaseBar { lane, rect, hue, token: None, open: copy.until > until });
    if builder.named_holds.has(copy.worker, copy.grant) {
        let worker = builder.scene.topology.name(copy.worker);
        let (noun, priority) = if builder.scene.topology.has_regions() { ("item", 2) } else { ("key", 3) };
        let texts = [&*format!("{} {noun}", possessive(worker)), worker];
        builder.label(hue, priority).texts(LabelStyle::LeaderTerm, &texts, &|width| inside(rect, width));
    }
}

/// Counts the keys that are left after a lease has lost its majority.
fn left_copies(builder: &mut LayoutBuilder<'_>, lease: &Lease, ended: SimTime) {
    let next =
        builder.scene.facts.leases.iter().find(|next| next.lock == lease.lock && next.granted >= ended);
    let Some(at) = next.map(|next| next.granted) else { return };
    let left: Vec<_> = copies_of(builder, lease).filter(|copy| copy.from <= at && copy.until > at).collect();
    let Some(last) = left.iter().rfind(|copy| builder.lane(copy.server).is_some()) else { return };
    let (Some((_, lane)), Some((x0, x1))) =
        (builder.lane(last.server), builder.x_range(at, last.until.min(builder.scene.end)))
    else {
        return;
    };
    let (topology, bar) = (builder.scene.topology, builder.server_bar(&lane, x0, x1));
    let short = format!("{} of {}", left.len(), topology.group(Group::LockService).count());
    let texts = [&*format!("{} has only {short}", topology.name(lease.worker)), &short];
    builder
        .label(builder.hue(lease.worker), 1)
        .texts(LabelStyle::LeaderTerm, &texts, &|width| inside(bar, width));
}

/// Says that a server which has no roles came back without a grant. The bar of a new leader says that itself.
fn missing_copy(builder: &mut LayoutBuilder<'_>, lease: &Lease, ended: SimTime) {
    let topology = builder.scene.topology;
    if let Some((_, Ending::Forgotten)) = lease.ended
        && !topology.shape.has_leader()
        && let Some(((_, lane), x)) = builder.lane(lease.ended_by).zip(builder.x(ended))
    {
        let owner = possessive(topology.name(lease.worker));
        let text = format!("{} lacks {owner} lock", topology.name(lease.ended_by));
        let point = Rect::around(Point { x, y: lane.body.centre().y }, 2.0);
        builder.space.occupy(Obstacle::Line, point);
        builder
            .label(Hue::Service, 3)
            .texts(LabelStyle::MarkHarmful, &[&text], &|width| beside(point, width));
    }
}

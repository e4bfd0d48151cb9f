//! Layout of the roles of replicated servers: leaders, deposed leaders, candidates and followers.

use document::model::Shape;
use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::Group;
use scenario::facts::{Ending, IncidentKind, LeaderTerm, Lease};
use scenario::focus::{FocusMark, LeaseEvent, MarkSubject};

use crate::build::builder::LayoutBuilder;
use crate::build::server_bars::BarLabel;
use crate::model::{CandidateBar, Hue, LabelStyle, LeaderTermBand, Rect, Role, RoleBar, Scene};
use crate::placement::{Obstacle, at_start, centred, inside};

/// Minimum width of a candidate's bar. An election can take less than a millisecond.
const CANDIDATE: f64 = 6.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let Scene { facts, topology, .. } = *builder.scene;
    for term in &facts.leader_terms {
        leader(builder, term);
    }
    candidates(builder);
    if topology.shape.has_leader() {
        for server in topology.group(Group::LockService) {
            follower(builder, server.process);
        }
    }
}

/// Returns the name of a role in the words of the service, from the longest form to the shortest.
pub(crate) fn role_texts(scene: &Scene<'_>, role: Role) -> &'static [&'static str] {
    let has_primary = scene.topology.shape == Shape::PrimaryWithReplicas;
    match role {
        Role::Leader if has_primary => &["primary"],
        Role::Leader => &["leader"],
        Role::Deposed if has_primary => &["still acts as the primary", "old primary", "deposed", "old"],
        Role::Deposed => &["still thinks it leads", "old leader", "deposed", "old"],
        Role::Follower if has_primary => &["replica"],
        Role::Follower => &["follower"],
    }
}

/// Returns the lane of a server, and the area of its bar for an interval.
fn area(
    builder: &LayoutBuilder<'_>,
    server: ProcessId,
    from: SimTime,
    until: SimTime,
) -> Option<(usize, Rect)> {
    let (index, lane) = builder.lane(server)?;
    let (x0, x1) = builder.x_range(from, until)?;
    Some((index, builder.server_bar(&lane, x0, x1)))
}

/// Adds a bar if its interval is in view and not empty.
fn bar(
    builder: &mut LayoutBuilder<'_>,
    server: ProcessId,
    role: Role,
    from: SimTime,
    until: SimTime,
) -> Option<Rect> {
    if until <= from {
        return None;
    }
    let (lane, rect) = area(builder, server, from, until)?;
    builder.layout.servers.roles.push(RoleBar { lane, rect, role });
    builder.space.occupy(Obstacle::Bar, rect);
    Some(rect)
}

fn leader(builder: &mut LayoutBuilder<'_>, term: &LeaderTerm) {
    let scene = builder.scene;
    let until = term.until.unwrap_or(scene.end);
    let Some((lane, rect)) = area(builder, term.process, term.from, until) else { return };
    builder.layout.leader_terms.push(LeaderTermBand { lane, rect, term: term.term });
    let successor = scene.facts.leader_terms.iter().find(|other| other.term > term.term);
    let deposed = successor.map_or(until, |next| next.from.min(until).max(term.from));
    bar(builder, term.process, Role::Leader, term.from, deposed);
    bar(builder, term.process, Role::Deposed, deposed, until);
    // A leader lease has a label of its own, so those of the roles stay outside it.
    let lease = scene.marks().iter().find_map(|mark| match mark.subject {
        MarkSubject::LeaderLease { until }
            if mark.process == term.process && (term.from..=deposed).contains(&mark.at) =>
        {
            Some((mark.at, until.max(deposed)))
        }
        _ => None,
    });
    let (lease_from, lease_until) = lease.unwrap_or((deposed, deposed));
    if term.from < lease_from
        && let Some((_, rect)) = area(builder, term.process, term.from, lease_from)
    {
        leader_label(builder, term, rect);
    }
    if lease_until < until
        && let Some((_, rect)) = area(builder, term.process, lease_until, until)
    {
        let label = BarLabel { hue: Hue::Plain, priority: 1, style: LabelStyle::OnBar, positions: centred };
        builder.label_bar(rect, label, role_texts(scene, Role::Deposed));
    }
}

fn leader_label(builder: &mut LayoutBuilder<'_>, term: &LeaderTerm, bar: Rect) {
    let scene = builder.scene;
    let role = role_texts(scene, Role::Leader)[0];
    let has_terms = scene.topology.shape != Shape::PrimaryWithReplicas;
    let title = if has_terms { format!("{role}, term {}", term.term) } else { role.to_owned() };
    let is_lost = |lease: &&Lease| {
        lease.ended == Some((term.from, Ending::Forgotten)) && lease.ended_by == term.process
    };
    let long = match scene.facts.leases.iter().find(is_lost) {
        Some(lease) if !scene.topology.tokens_are_terms => {
            format!("{title}, without {} lock", possessive(scene.topology.name(lease.worker)))
        }
        Some(_) | None => title.clone(),
    };
    let label = BarLabel { hue: Hue::Plain, priority: 2, style: LabelStyle::OnBar, positions: inside };
    builder.label_bar(bar, label, &[&long, &title, role]);
}

fn candidates(builder: &mut LayoutBuilder<'_>) {
    for campaign in &builder.scene.facts.campaigns {
        let until = campaign.until.unwrap_or(builder.scene.end);
        let Some((lane, exact)) = area(builder, campaign.process, campaign.from, until) else { continue };
        // The bar grows to the left, because that of the leader follows it.
        let left = exact.x.min(exact.right() - CANDIDATE).max(builder.layout.plot.x);
        let rect = Rect::span(left, exact.y, exact.right(), exact.bottom());
        builder.layout.candidates.push(CandidateBar { lane, rect });
        builder.space.occupy(Obstacle::Bar, rect);
        let priority = if builder.has_logs() { 2 } else { 6 };
        let label = BarLabel { hue: Hue::Plain, priority, style: LabelStyle::LeaderTerm, positions: centred };
        builder.label_bar(rect, label, &["candidate"]);
    }
}

fn follower(builder: &mut LayoutBuilder<'_>, server: ProcessId) {
    let scene = builder.scene;
    let mut from = SimTime::ZERO;
    for (until, again) in other_states(scene, server).into_iter().chain([(scene.end, None)]) {
        let marks = || {
            scene.marks().iter().filter(|mark| mark.process == server && (from..=until).contains(&mark.at))
        };
        // The label of a copy names the role.
        let is_copy = |mark: &FocusMark| {
            matches!(
                mark.subject,
                MarkSubject::Lease(_, LeaseEvent::Copied { .. } | LeaseEvent::NotCopied { .. })
                    | MarkSubject::WriteNotCopied(_)
            )
        };
        let has_stepped_down =
            scene.facts.leader_terms.iter().any(|term| (term.process, term.until) == (server, Some(from)));
        if let Some(rect) = bar(builder, server, Role::Follower, from, until) {
            let label =
                BarLabel { hue: Hue::Plain, priority: 2, style: LabelStyle::LeaderTerm, positions: inside };
            let role = role_texts(scene, Role::Follower);
            if has_stepped_down && builder.x(from).is_some() {
                let texts = [&*format!("steps down: {}", role[0]), "steps down"];
                builder.label_bar(rect, BarLabel { positions: at_start, ..label }, &texts);
            } else if !marks().any(is_copy) && !builder.has_logs() {
                let takes_part = marks().next().is_some();
                builder.label_bar(rect, BarLabel { priority: if takes_part { 2 } else { 4 }, ..label }, role);
            }
        }
        from = from.max(again.unwrap_or(scene.end));
    }
}

/// Returns the start and the end of each interval in which a server leads, campaigns or is down, in order.
fn other_states(scene: &Scene<'_>, server: ProcessId) -> Vec<(SimTime, Option<SimTime>)> {
    let Scene { facts, topology, .. } = *scene;
    let mut all = Vec::new();
    for term in facts.leader_terms.iter().filter(|term| term.process == server) {
        all.push((term.from, term.until));
    }
    for campaign in facts.campaigns.iter().filter(|campaign| campaign.process == server) {
        all.push((campaign.from, campaign.until));
    }
    for block in facts.blocks.iter().filter(|block| block.affects(server, topology.host_of(server))) {
        if topology.fault(block.fault).kind.is_crash() {
            all.push((block.from, facts.interval(block, topology).until));
        }
    }
    for incident in facts.incidents.iter().filter(|incident| incident.process == server) {
        if matches!(incident.what, IncidentKind::Stopped { .. }) {
            all.push((incident.at, None));
        }
    }
    kernel::order::by_key(&mut all, |(from, _)| *from);
    all
}

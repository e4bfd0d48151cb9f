//! Layout of the marks that explain a change of the leader: the copies of a grant, the missing heartbeat, and the
//! deciding vote. The leader lease that ends meanwhile is here, too.

use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::Group;
use scenario::facts::LeaderTerm;
use scenario::focus::{ElectionEvent, FocusMark, LeaseEvent, MarkSubject};

use crate::build::builder::LayoutBuilder;
use crate::build::roles::role_texts;
use crate::build::server_bars::{BarLabel, row_above};
use crate::model::{FaultFamily, Hue, LabelStyle, Rect, Role};
use crate::placement::{at_start, centred, inside};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let facts = builder.scene.facts;
    for mark in builder.scene.marks() {
        match mark.subject {
            // A chip says the same.
            MarkSubject::Lease(_, LeaseEvent::Copied { .. }) if builder.has_logs() => {}
            MarkSubject::Lease(lease, LeaseEvent::Copied { .. }) => {
                copy(builder, facts.leases[lease].worker, "lock", mark, true);
            }
            MarkSubject::Lease(lease, LeaseEvent::NotCopied { .. }) => {
                copy(builder, facts.leases[lease].worker, "lock", mark, false);
            }
            MarkSubject::WriteNotCopied(write) => {
                copy(builder, facts.writes[write].worker, "write", mark, false)
            }
            MarkSubject::Election(_, ElectionEvent::LastHeartbeat) => timeout(builder, mark),
            MarkSubject::Election(term, ElectionEvent::DecidingVote) => {
                vote(builder, &facts.leader_terms[term], mark);
            }
            MarkSubject::VotesMissing { reached } => missing_votes(builder, mark, reached),
            MarkSubject::LeaderLease { until } => leader_lease(builder, mark, until),
            _ => {}
        }
    }
}

/// Returns the parts of a follower's bar before and after a mark. They are empty if the server is no follower there.
fn follower_bar(builder: &LayoutBuilder<'_>, mark: &FocusMark) -> Option<(Rect, Rect)> {
    let ((_, lane), x) = builder.lane(mark.process).zip(builder.x(mark.at))?;
    let place = builder.server_bar(&lane, x, x);
    let mut bars =
        builder.layout.servers.roles.iter().filter(|bar| bar.role == Role::Follower).map(|bar| bar.rect);
    let bar = bars.rfind(|bar| bar.contains(place.centre())).unwrap_or(place);
    Some((Rect { w: place.x - bar.x, ..bar }, Rect { w: bar.right() - place.x, ..place }))
}

fn label_from_start(hue: Hue) -> BarLabel {
    BarLabel { hue, priority: 2, style: LabelStyle::LeaderTerm, positions: at_start }
}

fn copy(builder: &mut LayoutBuilder<'_>, worker: ProcessId, noun: &str, mark: &FocusMark, arrives: bool) {
    let Some((before, after)) = follower_bar(builder, mark) else { return };
    let (scene, hue) = (builder.scene, builder.hue(worker));
    let (role, owner) = (role_texts(scene, Role::Follower)[0], possessive(scene.topology.name(worker)));
    let (short, room) = if arrives { ("copy", after) } else { ("no copy", before.with(&after)) };
    let long = format!("{short} of {owner} {noun}");
    builder.label_bar(room, label_from_start(hue), &[&format!("{role}, {long}"), &long, short]);
}

fn timeout(builder: &mut LayoutBuilder<'_>, last_heartbeat: &FocusMark) {
    let Some((_, waiting)) = follower_bar(builder, last_heartbeat) else { return };
    builder.layout.servers.timeouts.push(if builder.has_logs() {
        waiting.with(&row_above(waiting))
    } else {
        waiting
    });
    let label = BarLabel { positions: inside, ..label_from_start(FaultFamily::Crash.hue()) };
    builder.label_bar(waiting, label, &["no heartbeat: times out", "no heartbeat", "timeout"]);
}

fn leader_lease(builder: &mut LayoutBuilder<'_>, start: &FocusMark, until: SimTime) {
    let (Some((_, lane)), Some((x0, x1))) = (builder.lane(start.process), builder.x_range(start.at, until))
    else {
        return;
    };
    let bar = builder.server_bar(&lane, x0, x1);
    builder.layout.servers.leader_leases.push(bar);
    let label = BarLabel { hue: Hue::Plain, priority: 1, style: LabelStyle::OnBar, positions: centred };
    builder.label_bar(
        bar,
        label,
        &["trusts its last leader lease", "last leader lease", "leader lease", "lease"],
    );
}

fn missing_votes(builder: &mut LayoutBuilder<'_>, mark: &FocusMark, reached: usize) {
    let Some(((_, lane), x)) = builder.lane(mark.process).zip(builder.x(mark.at)) else { return };
    let start = builder.server_bar(&lane, x, x).centre();
    let Some(bar) = builder.layout.candidates.iter().map(|bar| bar.rect).rfind(|bar| bar.contains(start))
    else {
        return;
    };
    let counted = format!("{reached} of {}", builder.scene.topology.group(Group::LockService).count());
    let texts =
        [&*format!("asks for votes, but reaches only {counted}"), &format!("only {counted} votes"), &counted];
    let label = BarLabel { priority: 1, positions: inside, ..label_from_start(FaultFamily::Crash.hue()) };
    builder.label_bar(bar, label, &texts);
}

fn vote(builder: &mut LayoutBuilder<'_>, term: &LeaderTerm, mark: &FocusMark) {
    if builder.lane(term.process).is_none() || builder.x(term.from).is_none() {
        return;
    }
    let Some((_, after)) = follower_bar(builder, mark) else { return };
    let topology = builder.scene.topology;
    let servers = topology.group(Group::LockService).count();
    let short = format!("votes for {}", topology.name(term.process));
    let texts = [&*format!("{short}: {} of {servers}", servers / 2 + 1), &short, "votes"];
    let hue = FaultFamily::Crash.hue();
    if builder.has_logs() {
        builder.label_event(Rect { w: 0.0, ..after }, hue, 1, &texts);
    } else {
        builder.label_bar(after, label_from_start(hue), &texts);
    }
}

//! Layout of the messages that decide a change of the leader: the copies of a grant, the missing heartbeat, and the
//! deciding vote. The leader lease that ends meanwhile is here, too.

use document::text::possessive;
use kernel::{ProcessId, SimTime};
use scenario::Group;
use scenario::facts::{LeaderTerm, Lease};
use scenario::focus::{ElectionEvent, FocusMark, LeaseEvent, MarkSubject};

use crate::build::bars::server_bar;
use crate::build::builder::LayoutBuilder;
use crate::build::roles::role_texts;
use crate::model::{FaultFamily, Hue, LabelStyle, MessageArrow, Point, Rect, Role};
use crate::placement::{Obstacle, at_start, centred, inside};

/// Width of an arrow up to which it leaves room for a label in the bar that it enters.
const STEEP: f64 = 12.0;
/// Half the width of an arrow's head, or of the cross at the end of a lost message.
const HEAD: f64 = 4.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let facts = builder.scene.facts;
    for mark in builder.scene.marks() {
        match mark.subject {
            MarkSubject::Lease(lease, LeaseEvent::Copied { from }) => {
                copy(builder, &facts.leases[lease], mark, from, true);
            }
            MarkSubject::Lease(lease, LeaseEvent::NotCopied { from }) => {
                copy(builder, &facts.leases[lease], mark, from, false);
            }
            MarkSubject::Election(_, ElectionEvent::LastHeartbeat) => timeout(builder, mark),
            MarkSubject::Election(term, ElectionEvent::DecidingVote) => {
                vote(builder, &facts.leader_terms[term], mark);
            }
            MarkSubject::LeaderLease { until } => leader_lease(builder, mark, until),
            _ => {}
        }
    }
}

/// Returns the place of a mark in its server's bar, as an area without width.
fn place(builder: &LayoutBuilder<'_>, mark: &FocusMark) -> Option<Rect> {
    let ((_, lane), x) = builder.lane(mark.process).zip(builder.x(mark.at))?;
    Some(server_bar(&lane, x, x))
}

/// Returns the parts of a follower's bar before and after a place. They are empty if the server is no follower there.
fn follower_bar(builder: &LayoutBuilder<'_>, place: Rect) -> (Rect, Rect) {
    let mut bars = builder.servers.roles.iter().filter(|bar| bar.role == Role::Follower).map(|bar| bar.rect);
    let bar = bars.rfind(|bar| bar.contains(place.centre())).unwrap_or(place);
    (Rect { w: place.x - bar.x, ..bar }, Rect { w: bar.right() - place.x, ..place })
}

/// Returns the end of a place that is nearer to another place.
fn edge(place: Rect, towards: Rect) -> Point {
    Point { x: place.x, y: if towards.y < place.y { place.y } else { place.bottom() } }
}

fn copy(builder: &mut LayoutBuilder<'_>, lease: &Lease, mark: &FocusMark, from: ProcessId, arrives: bool) {
    let Some(target) = place(builder, mark) else { return };
    let (scene, hue) = (builder.scene, builder.hue(lease.worker));
    if let Some((_, lane)) = builder.lane(from) {
        let x = builder.layout.scale.x_within(lease.granted.min(mark.at));
        let (source, mut to) = (server_bar(&lane, x, x), target.centre());
        let from = edge(source, target);
        if !arrives {
            to = edge(target.grown(0.0, HEAD / 2.0), source);
        } else if target.x - source.x > STEEP {
            to = edge(target, source);
        }
        builder.space.occupy_line(Obstacle::Line, from, to);
        builder.servers.copies.push((MessageArrow { from, to, arrives }, hue));
    }
    let (role, owner) = (role_texts(scene, Role::Follower)[0], possessive(scene.topology.name(lease.worker)));
    let (before, after) = follower_bar(builder, target);
    let (short, room) = if arrives { ("copy", after) } else { ("no copy", before.with(&after)) };
    let long = format!("{short} of {owner} lock");
    let texts = [&*format!("{role}, {long}"), &long, short];
    builder.label(hue, 2).texts(LabelStyle::LeaderTerm, &texts, &|width| at_start(room, width));
}

fn timeout(builder: &mut LayoutBuilder<'_>, last_heartbeat: &FocusMark) {
    let Some(place) = place(builder, last_heartbeat) else { return };
    let (_, waiting) = follower_bar(builder, place);
    builder.servers.timeouts.push(waiting);
    let texts = ["no heartbeat: times out", "no heartbeat", "timeout"];
    builder
        .label(FaultFamily::Crash.hue(), 2)
        .texts(LabelStyle::LeaderTerm, &texts, &|width| inside(waiting, width));
}

fn leader_lease(builder: &mut LayoutBuilder<'_>, start: &FocusMark, until: SimTime) {
    let (Some((_, lane)), Some((x0, x1))) = (builder.lane(start.process), builder.x_range(start.at, until))
    else {
        return;
    };
    let bar = server_bar(&lane, x0, x1);
    builder.servers.leader_leases.push(bar);
    let texts = ["trusts its last leader lease", "last leader lease", "leader lease", "lease"];
    builder.label(Hue::Plain, 1).texts(LabelStyle::OnBar, &texts, &|width| centred(bar, width));
}

fn vote(builder: &mut LayoutBuilder<'_>, term: &LeaderTerm, mark: &FocusMark) {
    let (Some(voter), Some((_, lane)), Some(x)) =
        (place(builder, mark), builder.lane(term.process), builder.x(term.from))
    else {
        return;
    };
    let (from, to) = (voter.centre(), edge(server_bar(&lane, x, x), voter));
    builder.space.occupy_line(Obstacle::Solid, from, to);
    builder.servers.votes.push(MessageArrow { from, to, arrives: true });
    let topology = builder.scene.topology;
    let servers = topology.group(Group::LockService).count();
    let short = format!("votes for {}", topology.name(term.process));
    let texts = [&*format!("{short}: {} of {servers}", servers / 2 + 1), &short, "votes"];
    let (_, after) = follower_bar(builder, voter);
    builder
        .label(FaultFamily::Crash.hue(), 2)
        .texts(LabelStyle::LeaderTerm, &texts, &|width| at_start(after, width));
}

//! Layout of messages as arrows from their sending to their arrival. The deciding ones appear at every scale. The other
//! messages of the steps need room, and all remaining ones also every detail or a zoom.

use document::text::possessive;
use kernel::ProcessId;
use scenario::system::{Message, Prominence, Topic, messages_between, messages_of_steps};
use scenario::{Group, Run};

use crate::build::builder::LayoutBuilder;
use crate::model::geometry::between;
use crate::model::protocol::CHIP_HEIGHT;
use crate::model::{Arrow, Detail, FaultFamily, Hue, LabelStyle, MessageArrow, Point, Rect};
use crate::placement::{HALF_LINE, Obstacle, REQUIRED, at_start, beside};

/// Mean distance between arrows below which they cannot be told apart.
const SPACING_MIN: f64 = 3.5;
/// Width of an arrow up to which it leaves room for a label in the bar that it enters.
const STEEP: f64 = 12.0;
/// Distance from a bar to the cross of a lost message.
const BEFORE_BAR: f64 = 2.0;
/// Half the width of that cross.
const CROSS: f64 = 4.0;

pub(super) fn add(builder: &mut LayoutBuilder<'_>, run: Option<&Run>) {
    let deciding = builder.scene.focus.map_or(&[][..], |focus| &focus.messages);
    let mut messages = run.map(|run| with_room(builder, run)).unwrap_or_default();
    messages.retain(|message| deciding.iter().all(|other| other.record != message.record));
    messages.extend(deciding);
    kernel::order::by_key(&mut messages, |message| message.prominence as usize);
    for message in messages {
        let Some(arrow) = arrow(builder, message) else { continue };
        if message.prominence >= Prominence::Strong {
            builder.space.occupy_line(obstacle_of(builder, &message), arrow.line.from, arrow.line.to);
            if message.is_lost {
                builder.space.occupy(Obstacle::Solid, Rect::around(arrow.line.to, CROSS));
            }
        }
        if let Some(run) = run {
            label_refusal(builder, run, &arrow);
            label_grant(builder, run, &arrow);
        }
        label_lost_answer(builder, &arrow);
        builder.layout.servers.arrows.push(arrow);
    }
}

/// Returns how much a strong message is in the way of labels.
fn obstacle_of(builder: &LayoutBuilder<'_>, message: &Message) -> Obstacle {
    match message.topic {
        // The vote ends within a bar.
        Topic::Election if message.is_answer && !builder.has_logs() => Obstacle::Solid,
        Topic::Request if message.prominence == Prominence::Deciding => Obstacle::Arrow,
        _ => Obstacle::Line,
    }
}

/// Returns the messages in view that have a readable slant, without the faintest if they are too many.
fn with_room(builder: &LayoutBuilder<'_>, run: &Run) -> Vec<Message> {
    let (room, scale) = (builder.lanes.message_room, builder.layout.scale);
    if !room.between_servers && !room.of_workers {
        return Vec::new();
    }
    if !builder.shows_whole_protocol() {
        let has_steps = !builder.scene.steps().is_empty();
        return if room.between_servers && has_steps { messages_of_steps(run) } else { Vec::new() };
    }
    let width = builder.layout.plot.w;
    let mut messages =
        messages_between(run, scale.from(), scale.to(), 2 * width as usize).unwrap_or_default();
    messages.retain(|message| match message.topic {
        Topic::Request => room.of_workers || (message.is_answer && message.prominence == Prominence::Strong),
        _ => room.between_servers,
    });
    if builder.scene.detail != Detail::All {
        messages.retain(|message| message.prominence != Prominence::Idle);
    }
    for faintest in [Prominence::Idle, Prominence::Heartbeat, Prominence::Ordinary, Prominence::Strong] {
        if messages.len() as f64 * SPACING_MIN > width {
            messages.retain(|message| message.prominence != faintest);
        }
    }
    messages
}

/// Returns the area that the messages of a process leave and enter. The first lane of a lock stands for folded servers.
fn terminal(builder: &LayoutBuilder<'_>, process: ProcessId, topic: Topic) -> Option<Rect> {
    let group = builder.scene.topology.members.get(process.index())?.group;
    let shared = builder.layout.shared.iter().find(|lane| lane.server == process);
    let is_asked_server = group == Group::LockService && topic == Topic::Request;
    let lane = match (builder.lane(process), shared) {
        (Some((_, lane)), _) => lane,
        (None, Some(shared)) if is_asked_server => builder.lane(shared.owner)?.1,
        (None, None) if is_asked_server => return Some(builder.lanes.locks.first()?.rect.grown(0.0, -4.0)),
        (None, _) => return None,
    };
    let row = |(top, height): (f64, f64)| Rect { y: lane.body.y + top, h: height, ..lane.body };
    Some(match group {
        Group::LockService if builder.has_logs() => {
            let bar = builder.server_bar(&lane, 0.0, 0.0);
            bar.grown(0.0, (CHIP_HEIGHT - bar.h) / 2.0)
        }
        Group::LockService => builder.server_bar(&lane, 0.0, 0.0),
        Group::Workers => row(builder.sizes.belief),
        Group::Stores if builder.scene.terms.store(process).is_some() => row(builder.sizes.data),
        Group::Stores | Group::Sweepers | Group::Others => lane.body.grown(0.0, -lane.body.h / 4.0),
    })
}

/// Returns the height of the edge of an area that is nearer to another area.
fn edge(area: Rect, towards: Rect) -> f64 {
    if towards.y < area.y { area.y } else { area.bottom() }
}

fn arrow(builder: &LayoutBuilder<'_>, message: Message) -> Option<Arrow> {
    let source = terminal(builder, message.from, message.topic)?;
    let target = terminal(builder, message.to, message.topic)?;
    let (left, right) = builder.x_range(message.sent, message.ends)?;
    if source.y == target.y {
        return None;
    }
    let (x0, x1) = (builder.layout.scale.x(message.sent), builder.layout.scale.x(message.ends));
    // Between thick bars, a steep arrow would be too short without the way through one of them.
    let enters_bar = x1 - x0 <= STEEP && message.prominence == Prominence::Deciding && !builder.has_logs();
    let (y0, y1) = match message.topic {
        _ if message.is_lost => (edge(source, target), edge(target.grown(0.0, BEFORE_BAR), source)),
        Topic::Election if enters_bar => (source.centre().y, edge(target, source)),
        _ if enters_bar => (edge(source, target), target.centre().y),
        _ => (edge(source, target), edge(target, source)),
    };
    let height_at = |x: f64| between(y0, y1, (x - x0) / (x1 - x0));
    let has_end = right >= x1;
    let from = Point { x: left, y: if left > x0 { height_at(left) } else { y0 } };
    let to = Point { x: right, y: if has_end { y1 } else { height_at(right) } };
    let hue = match (message.topic, message.worker) {
        _ if message.prominence <= Prominence::Heartbeat => Hue::Plain,
        (Topic::Election, _) => FaultFamily::Crash.hue(),
        (_, worker) => worker.map_or(Hue::Plain, |worker| builder.hue(worker)),
    };
    Some(Arrow { message, line: MessageArrow { from, to, arrives: !message.is_lost }, hue, has_end })
}

/// Says which entry a candidate lacks, beside the first answer that refuses it.
fn label_refusal(builder: &mut LayoutBuilder<'_>, run: &Run, &Arrow { message, line, hue, .. }: &Arrow) {
    if !message.is_refusal {
        return;
    }
    let Some(entry) = message.missing_entry(run) else { return };
    let mut earlier = builder.layout.servers.arrows.iter().map(|arrow| arrow.message);
    if earlier.any(|other| other.to == message.to && other.missing_entry(run).is_some()) {
        return;
    }
    let Some((_, lane)) = builder.lane(message.from) else { return };
    let owner =
        run.logs().entries[entry].worker.map_or("an".to_owned(), |worker| possessive(run.name(worker)));
    let candidate = run.name(message.to);
    let lack = format!("{candidate} lacks {owner} entry");
    let texts = [&*format!("refuses its vote: {lack}"), &format!("no vote: {lack}")];
    let event = builder.server_bar(&lane, line.from.x, line.from.x);
    if builder.has_logs() {
        builder.label_event(event, hue, REQUIRED, &texts);
    } else {
        let rest = Rect { w: builder.layout.plot.right() - event.x, ..event };
        builder.label(hue, 1).texts(LabelStyle::LeaderTerm, &texts, &|width| at_start(rest, width));
    }
}

/// Names the first answer that leaves with the commit of its grant.
fn label_grant(builder: &mut LayoutBuilder<'_>, run: &Run, &Arrow { message, line, hue, .. }: &Arrow) {
    let first_commit = builder.layout.servers.commits.iter().find(|mark| mark.is_strong);
    let Some(commit) = first_commit.map(|mark| &run.logs().commits[mark.commit]) else { return };
    let is_grant = message.topic == Topic::Request && message.prominence == Prominence::Strong;
    if !is_grant || (message.from, message.sent) != (commit.leader, commit.at) {
        return;
    }
    let near_worker = Rect::around(Point { x: line.to.x, y: line.to.y - HALF_LINE - 1.0 }, 2.0);
    builder.label(hue, 1).texts(LabelStyle::ByBar, &["only now: granted", "granted"], &|width| {
        beside(near_worker, width).into_iter().rev().collect()
    });
}

/// Says that a renewal has reached the service, and only its answer is lost.
fn label_lost_answer(builder: &mut LayoutBuilder<'_>, &Arrow { message, line, hue, .. }: &Arrow) {
    let is_deciding = (message.topic, message.prominence) == (Topic::Request, Prominence::Deciding);
    if is_deciding && message.is_answer && message.is_lost {
        let heights = [line.to.y - HALF_LINE, between(line.from.y, line.to.y, 0.5), line.from.y + HALF_LINE];
        builder.label(hue, 1).texts(
            LabelStyle::ByBar,
            &["renewed, but the answer is lost", "answer lost"],
            &|width| {
                heights
                    .iter()
                    .flat_map(|y| beside(Rect::around(Point { y: *y, ..line.to }, 3.0), width))
                    .collect()
            },
        );
    }
}

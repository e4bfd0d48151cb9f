//! Causal past and future of an event on the timeline, along messages and the steps of each process
//! (Lamport's happened-before relation, not true time); and messages as lines between lanes.

use actors::types::SimTypes;
use kernel::{Delivery, ProcessId, Record, RecordId, RecordKind, SimTime};
use scenario::Run;

use crate::model::geometry::between;
use crate::model::{Lane, Layout, Point};

/// Causal past and future of an event.
#[derive(Clone, PartialEq, Debug)]
pub struct CausalCone {
    /// Position of the event.
    pub at: Point,
    /// For each lane, the x coordinate of its last event that can have influenced this one; `None`
    /// if no event on the lane can.
    pub past: Vec<Option<f64>>,
    /// For each lane, the x coordinate of its first event that this one can have influenced; `None`
    /// if no event on the lane can be.
    pub future: Vec<Option<f64>>,
    /// For each other lane, the last message of the causal past that it sent, and the first message
    /// that brought it into the causal future.
    pub arrows: Vec<MessageArrow>,
}

/// A message as a line from its sender's lane to its receiver's.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct MessageArrow {
    pub from: Point,
    /// Position of the arrival; halfway between the lanes if the message did not arrive.
    pub to: Point,
    /// True if the message was delivered.
    pub arrives: bool,
}

/// Returns the causal past and future of a record; `None` if its process has no lane.
pub fn cone(run: &Run, layout: &Layout, record: RecordId) -> Option<CausalCone> {
    let records = run.trace.records();
    let here = run.trace.get(record)?;
    let own = layout.lane_of(here.process)?;
    let at = Point { x: layout.scale.x(here.at), y: middle(&layout.lanes[own]) };
    let mut cone = CausalCone {
        at,
        past: vec![None; layout.lanes.len()],
        future: vec![None; layout.lanes.len()],
        arrows: Vec::new(),
    };
    let past = run.trace.past(record);
    for id in past.iter().rev().filter_map(|id| id.index()) {
        let Some(lane) = layout.lane_of(records[id].process).filter(|lane| cone.past[*lane].is_none()) else {
            continue;
        };
        cone.past[lane] = Some(layout.scale.x(records[id].at));
        if lane != own {
            cone.arrows.extend(arrow(run, layout, &records[id]));
        }
    }
    let future = run.trace.future(record);
    for id in future.iter().filter_map(|id| id.index()) {
        let Some(lane) = layout.lane_of(records[id].process).filter(|lane| cone.future[*lane].is_none())
        else {
            continue;
        };
        cone.future[lane] = Some(layout.scale.x(records[id].at));
        let cause = records[id].cause.index().and_then(|cause| records.get(cause));
        if lane != own {
            cone.arrows.extend(cause.and_then(|cause| arrow(run, layout, cause)));
        }
    }
    cone.past[own] = Some(at.x);
    cone.future[own] = Some(at.x);
    Some(cone)
}

/// Returns the messages in flight within the view, at most the first 6,000.
pub fn messages(run: &Run, layout: &Layout) -> Vec<MessageArrow> {
    let (from, to) = (layout.scale.from(), layout.scale.to());
    let in_view =
        |record: &&Record<SimTypes>| record.at <= to && arrival(record).is_some_and(|at| at >= from);
    run.trace
        .records()
        .iter()
        .filter(in_view)
        .filter_map(|record| arrow(run, layout, record))
        .take(MESSAGES_MAX)
        .collect()
}

/// Returns the messages that are on their way when the playhead is at `x`. Each line reaches as far as its
/// message has come. A message takes at least `FLIGHT` pixels, so that it can be seen.
pub fn in_flight(messages: &[MessageArrow], x: f64) -> Vec<MessageArrow> {
    let part = |message: &MessageArrow| {
        let flight = (message.to.x - message.from.x).max(FLIGHT);
        let share = (x - message.from.x) / flight;
        let MessageArrow { from, to, .. } = *message;
        let now = Point { x: between(from.x, to.x, share), y: between(from.y, to.y, share) };
        (0.0..=1.0).contains(&share).then_some(MessageArrow { to: now, ..*message })
    };
    messages.iter().filter_map(part).collect()
}

/// Minimum length of a message's way during playback, in pixels.
const FLIGHT: f64 = 8.0;

/// Above this number, single lines can't be told apart.
const MESSAGES_MAX: usize = 6_000;

/// Returns the time of a message's arrival, or of its loss; `None` if the record is not a message.
fn arrival(record: &Record<SimTypes>) -> Option<SimTime> {
    let RecordKind::Sent { delivery, .. } = &record.what else { return None };
    Some(match delivery {
        Delivery::Arrives(at) | Delivery::ArrivesTwice(at, _) | Delivery::Refused(at) => *at,
        Delivery::Lost | Delivery::Cut => record.at,
    })
}

fn arrow(run: &Run, layout: &Layout, record: &Record<SimTypes>) -> Option<MessageArrow> {
    let RecordKind::Sent { to, delivery, .. } = &record.what else { return None };
    let middle =
        |process: ProcessId| Some(layout.area_of(run.topology.members.get(process.index())?)?.centre().y);
    // Messages between folded servers have no line.
    let (here, there) = middle(record.process)
        .zip(middle(*to))
        .filter(|(here, there)| here != there || record.process == *to)?;
    let from = Point { x: layout.scale.x(record.at), y: here };
    let whole =
        |at: SimTime| MessageArrow { from, to: Point { x: layout.scale.x(at), y: there }, arrives: true };
    Some(match delivery {
        Delivery::Arrives(at) | Delivery::ArrivesTwice(at, _) => whole(*at),
        Delivery::Refused(_) | Delivery::Lost | Delivery::Cut => {
            let halfway = from.y + (there - from.y) / 2.0;
            MessageArrow { from, to: Point { x: from.x, y: halfway }, arrives: false }
        }
    })
}

fn middle(lane: &Lane) -> f64 {
    lane.body.centre().y
}

//! Items of a layout besides its bars, blocks and marks.

use kernel::{FaultId, ProcessId, SimTime};

use crate::model::{Hue, Point, Rect};

/// Lane with the leases of a lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LockLane {
    /// Index in [`Terms::locks`](scenario::terms::Terms::locks).
    pub lock: usize,
    pub rect: Rect,
    /// Area of the lane's name.
    pub caption: Rect,
}

impl LockLane {
    pub(crate) fn new(lock: usize) -> Self {
        Self { lock, rect: Rect::default(), caption: Rect::default() }
    }
}

/// Interval in which one worker was the last to write to a store. Without every detail, the bar of the first repeated
/// effect lasts until the end, because no later write takes it back.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct DataBar {
    pub lane: usize,
    pub rect: Rect,
    /// Colour of the worker; [`Hue::Plain`] before the first write.
    pub hue: Hue,
    /// True if the worker's writes did damage.
    pub is_damaged: bool,
    /// True if no step talks about a write in this interval.
    pub(crate) is_pale: bool,
    /// False if the store has [receipts](crate::Layout::receipts) instead.
    pub is_painted: bool,
}

/// Time from the crash of a leader until it has a successor.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FailoverShade {
    pub fault: FaultId,
    /// Area across the lanes of all servers.
    pub rect: Rect,
}

/// Interval in which a server was a candidate.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct CandidateBar {
    pub lane: usize,
    pub rect: Rect,
}

/// A stop time and a deadline in true time, as a dashed frame between them in the lane of the lock.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SkewGap {
    /// Lane of the holder.
    pub lane: usize,
    /// Left end of the frame.
    pub x0: f64,
    /// Right end of the frame.
    pub x1: f64,
    pub y: f64,
    /// X coordinate of the stop time, if it is in view.
    pub stop: Option<f64>,
    /// X coordinate of the deadline, if it is in view.
    pub deadline: Option<f64>,
    /// True if the stop time is after the deadline.
    pub is_late: bool,
}

/// The number of a step in the picture.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct StepBadge {
    /// Index in [`Focus::steps`](scenario::Focus::steps).
    pub step: usize,
    pub centre: Point,
    /// Place of the step's event. The badge is elsewhere if something is in the way.
    pub anchor: Point,
}

impl StepBadge {
    pub const RADIUS: f64 = 9.0;

    pub fn area(&self) -> Rect {
        Rect::around(self.centre, Self::RADIUS)
    }
}

/// A duration that a drag handle changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timing {
    /// Length of a lease.
    Ttl,
    /// Time between the holder's stop time and the end of the lease.
    Margin,
    /// Time between two renewals.
    Interval,
}

/// A drag handle for a [`Timing`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct TimingHandle {
    /// Index of the holder's lane.
    pub lane: usize,
    pub timing: Timing,
    /// Instant that the handle marks.
    pub at: SimTime,
    pub x: f64,
    pub top: f64,
    pub bottom: f64,
    /// Change of the duration per change of the instant: 1/3 for the third renewal, which moves by
    /// three intervals.
    pub factor: f64,
    /// Centre of the visible grip. Elsewhere, a fault on top of the handle wins.
    pub grip: Option<Point>,
}

/// A group of lanes that can be folded, with the place of its switch.
#[derive(Clone, PartialEq, Debug)]
pub struct Fold {
    /// True for the servers of the lock service, false for the other processes that take no part.
    pub is_of_servers: bool,
    /// Processes of the group that have no lane.
    pub folded: Vec<ProcessId>,
    pub text: String,
    pub rect: Rect,
}

/// A server without a lane of its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SharedLane {
    pub(crate) server: ProcessId,
    /// The server whose lane stands for both.
    pub(crate) owner: ProcessId,
}

/// Tells of events before or after the view, or in folded lanes.
#[derive(Clone, PartialEq, Debug)]
pub struct Marker {
    /// Instant of the nearest damage, or else of the nearest other event.
    pub at: SimTime,
    pub has_damage: bool,
    /// True if the last step of the focus is among the events.
    pub has_result: bool,
    pub text: String,
    pub rect: Rect,
}

/// A store's fence while it has one number. The higher the number, the higher the part.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FencePart {
    pub lane: usize,
    pub rect: Rect,
    pub token: u64,
}

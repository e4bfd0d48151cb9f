//! Turns the moves of a drag into edits of the document, and snaps faults to events or to outcomes.

use std::rc::Rc;

use editor::{Lane, LaneChange};
use kernel::{SimTime, Span};
use leptos::ev::PointerEvent;
use timeline::{BlockPart, Edit, FaultDrag, Point, Scale, SkewDrag, TimingDrag};

use crate::state::outcomes::Outcomes;

#[derive(Clone)]
pub(super) struct Drag {
    pub(super) what: DragTarget,
    /// Present for a clock skew, whose size changes with moves up and down.
    pub(super) skew: Option<SkewDrag>,
    /// Start of the drag: from the left of the timeline, and from the top of the window, because the page can scroll.
    pub(super) from: Point,
    /// Instant at the start of the drag, in microseconds. The user can zoom during the drag.
    pub(super) held: i64,
    /// True once the pointer has begun to move sideways, and up or down.
    pub(super) has_moved: (bool, bool),
    /// True for a finger. It may be about to scroll the page.
    pub(super) is_touch: bool,
    /// The lane at the start of the drag.
    pub(super) lane: Option<Lane>,
    /// The edits and the change of lane that the editor has got last.
    pub(super) latest: (Vec<Edit>, Option<LaneChange>),
}

impl Drag {
    pub(super) fn new(what: DragTarget, from: Point, scale: Scale) -> Self {
        Self {
            what,
            skew: None,
            from,
            held: scale.micros_at(from.x),
            has_moved: (false, false),
            is_touch: false,
            lane: None,
            latest: (Vec::new(), None),
        }
    }

    /// Returns the change for a pointer that has taken a fault to another lane. Up and down, a skew changes its size instead.
    pub(super) fn lane_change(&self, at: Point, under_pointer: Option<Lane>) -> Option<LaneChange> {
        let (DragTarget::Fault(fault_drag, _), None) = (&self.what, &self.skew) else { return None };
        let (from, to) = (self.lane?, under_pointer?);
        let has_left_lane = to != from && (at.y - self.from.y).abs() > LANE_SLACK;
        (fault_drag.part == BlockPart::Body && has_left_lane).then(|| LaneChange {
            fault: fault_drag.fault.clone(),
            from,
            to: vec![to],
        })
    }

    /// Returns the edits for the pointer's position.
    pub(super) fn edits(
        &mut self,
        at: Point,
        scale: &Scale,
        snaps_to: SnapsTo,
        outcomes: Outcomes,
    ) -> Vec<Edit> {
        let (right, up) = (at.x - self.from.x, self.from.y - at.y);
        let micros = scale.micros_at(at.x) - self.held;
        self.has_moved.0 |=
            if self.skew.is_some() || self.is_touch { right.abs() > SLACK } else { micros != 0 };
        self.has_moved.1 |= up.abs() > SLACK;
        let start = self.has_moved.0.then(|| self.what.moved(micros, scale, snaps_to, outcomes));
        let size = self.skew.as_ref().filter(|_| self.has_moved.1).map(|skew| skew.moved(up));
        start.into_iter().chain(size).flatten().collect()
    }
}

/// Distance in pixels that a finger, or a drag of a clock skew, must go in a direction before that direction counts.
/// So a move up does not change the start.
const SLACK: f64 = 6.0;
/// Distance that a fault must go up or down to change its lane. Its block lies at the lane's edge, and no hand moves straight.
const LANE_SLACK: f64 = 24.0;

#[derive(Clone)]
pub(super) enum DragTarget {
    /// A fault or one of its edges, with the instants of all events to snap to.
    Fault(FaultDrag, Rc<[SimTime]>),
    /// A duration of a lease.
    Lease(TimingDrag),
    /// The offset of a host's clock, which has a size and no start.
    Offset,
}

impl DragTarget {
    /// Returns the edits for a move by `micros` microseconds.
    fn moved(&self, micros: i64, scale: &Scale, snaps_to: SnapsTo, outcomes: Outcomes) -> Vec<Edit> {
        let within = |pixels| Span::from_micros(scale.micros_of(pixels).unsigned_abs());
        match self {
            Self::Fault(fault_drag, happenings) => {
                let snapped = match snaps_to {
                    SnapsTo::Events => fault_drag
                        .snapped(micros, happenings, within(SNAP))
                        .map(|micros| fault_drag.moved(micros, Span::from_millis(1))),
                    SnapsTo::Outcome => snapped_to_outcome(
                        fault_drag,
                        micros,
                        within(SNAP_OUTCOME),
                        scale.drag_step(),
                        outcomes,
                    ),
                    SnapsTo::Nothing => None,
                };
                let edits = snapped.unwrap_or_else(|| fault_drag.moved(micros, scale.drag_step()));
                outcomes.with_point(&fault_drag.fault, edits)
            }
            Self::Lease(timing_drag) => timing_drag.moved(micros, scale.drag_step()),
            Self::Offset => Vec::new(),
        }
    }
}

/// Target to which a dragged fault snaps.
#[derive(Clone, Copy)]
pub(super) enum SnapsTo {
    /// Start times with damage or a rejection.
    Outcome,
    Events,
    Nothing,
}

impl SnapsTo {
    pub(super) fn of(event: &PointerEvent) -> Self {
        match (event.shift_key(), event.alt_key()) {
            (true, _) => Self::Events,
            (false, true) => Self::Nothing,
            (false, false) => Self::Outcome,
        }
    }
}

/// Moves a fault into a narrow part of its band. `None` if the drag changes more than the start, or if there is none `near`.
fn snapped_to_outcome(
    fault_drag: &FaultDrag,
    micros: i64,
    near: Span,
    drag_step: Span,
    outcomes: Outcomes,
) -> Option<Vec<Edit>> {
    let moves_only_start = match fault_drag.part {
        BlockPart::Body => true,
        BlockPart::Start => fault_drag.until.is_none(),
        BlockPart::End => false,
    };
    if !moves_only_start {
        return None;
    }
    let band = outcomes.band_of(&fault_drag.fault)?;
    let at = SimTime::from_micros(fault_drag.from.as_micros().saturating_add_signed(micros));
    let rounded = Scale::rounded(at, drag_step).since(SimTime::ZERO);
    let start = band.snapped(rounded, near);
    (start != rounded).then(|| fault_drag.moved_to(SimTime::ZERO + start))
}

/// Distance in pixels within which a drag with Shift snaps to an event.
const SNAP: f64 = 10.0;

/// Distance in pixels within which a drag snaps to start times with damage or a rejection.
pub(super) const SNAP_OUTCOME: f64 = 5.0;

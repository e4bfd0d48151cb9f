//! Pointer input on the timeline: mouse, pen and touch. Every move of a drag is simulated before the next frame.

use std::cell::RefCell;
use std::rc::Rc;

use kernel::FaultId;
use leptos::ev::{MouseEvent, PointerEvent};
use leptos::prelude::*;
use timeline::{BlockPart, FaultDrag, Hit, Point, SkewDrag, tolerance};

use super::drag_edits::{Drag, DragTarget, SnapsTo};
use super::touches::Touches;
use super::{Hover, TimelineContext};
use crate::state::outcomes::Outcomes;
use crate::state::session::{BeforeDrag, Session};
use crate::state::zoom::Zoom;
use crate::ui::pointer::position;
use crate::ui::signal::SetIfChanged as _;

/// Gesture of a pressed pointer.
#[derive(Clone)]
enum Gesture {
    /// No gesture: the page may scroll.
    None,
    /// Drags a fault or a lease duration.
    Drag(Drag),
    /// Moves the playhead.
    Scrub,
    /// Becomes a tap if the pointer is released at the same place.
    Tap { at: Point },
}

/// Maximum movement of a tap, in pixels.
const TAP: f64 = 8.0;

/// Handles pointer events of a timeline.
#[derive(Clone)]
pub(super) struct PointerHandler {
    session: Session,
    outcomes: Outcomes,
    ctx: TimelineContext,
    zoom: Zoom,
    gesture: Rc<RefCell<Gesture>>,
    touches: Rc<RefCell<Touches>>,
}

/// Handlers for pointer down, move, up and cancel.
pub(super) const HANDLERS: [fn(&PointerHandler, &PointerEvent); 4] =
    [PointerHandler::down, PointerHandler::moved, PointerHandler::up, PointerHandler::cancel];

impl PointerHandler {
    pub(super) fn new(session: Session, ctx: TimelineContext, zoom: Zoom) -> Self {
        let gesture = Rc::new(RefCell::new(Gesture::None));
        Self { session, outcomes: Outcomes::from_context(), ctx, zoom, gesture, touches: Rc::default() }
    }

    fn gesture(&self) -> Gesture {
        self.gesture.borrow().clone()
    }

    /// Begins a gesture. A drag that has not ended keeps its latest move.
    fn set_gesture(&self, gesture: Gesture) {
        let is_drag = matches!(gesture, Gesture::Drag(_));
        self.end_gesture(|session, _| session.finish_drag());
        self.gesture.replace(gesture);
        if is_drag {
            self.session.is_dragging.set(true);
        }
    }

    /// Ends the gesture, and takes back its moves.
    pub(super) fn abort(&self) {
        self.end_gesture(Session::cancel_drag);
    }

    /// `conclude` is called for a drag that has edited the open document.
    fn end_gesture(&self, conclude: fn(Session, &BeforeDrag)) {
        let Gesture::Drag(drag) = self.gesture.replace(Gesture::None) else { return };
        self.session.is_dragging.set(false);
        if let Some(before) = drag.before.filter(|before| self.session.can_continue_drag(before)) {
            conclude(self.session, &before);
        }
    }

    fn down(&self, event: &PointerEvent) {
        let Some(at) = self.point(event) else { return };
        let coarse = is_coarse(event);
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        if coarse && self.touches.borrow_mut().down(event, at.x, scale) {
            self.capture(event);
            self.set_gesture(Gesture::None);
            return;
        }
        if event.button() != 0 || !event.is_primary() {
            return;
        }
        self.ctx.put_down();
        let from = drag_point(at, event);
        let gesture = match self.hit(at, event) {
            _ if let Some(handle) = self.ctx.held(event) => self.timing_drag(handle, from),
            _ if let Some(skew) = self.offset_at(at, event) => {
                Gesture::Drag(Drag { skew: Some(skew), ..Drag::new(DragTarget::Offset, from, scale) })
            }
            Some(Hit::Fault(fault, part)) => self.take(fault, part, from),
            Some(Hit::Axis | Hit::Playhead) => Gesture::Scrub,
            Some(Hit::Mark(_) | Hit::Lane(_) | Hit::TimingHandle(_)) if coarse => Gesture::Tap { at },
            Some(Hit::Mark(mark)) => {
                self.seek_mark(mark);
                Gesture::None
            }
            Some(Hit::TimingHandle(handle)) if !coarse && self.shows_document() => {
                self.timing_drag(handle, from)
            }
            Some(Hit::Lane(_) | Hit::TimingHandle(_)) => Gesture::Scrub,
            None if self.is_on_lock_lane(at) => {
                if coarse {
                    Gesture::Tap { at }
                } else {
                    Gesture::Scrub
                }
            }
            None => Gesture::None,
        };
        if let Gesture::Scrub = gesture {
            self.scrub(at.x);
        }
        if let Gesture::Drag(_) | Gesture::Scrub = gesture {
            self.capture(event);
            clear_selection();
        }
        self.set_gesture(match gesture {
            Gesture::Drag(drag) => Gesture::Drag(Drag { is_touch: coarse, ..drag }),
            gesture => gesture,
        });
    }

    fn capture(&self, event: &PointerEvent) {
        if let Some(root) = self.ctx.root.get_untracked() {
            let _ = root.set_pointer_capture(event.pointer_id());
        }
    }

    /// Keeps the focus on the slider of a dragged duration: a click would remove it.
    pub(super) fn keep_focus(&self, event: &MouseEvent) {
        if let Gesture::Drag(Drag { what: DragTarget::Lease(_), .. }) = self.gesture() {
            event.prevent_default();
        }
    }

    fn moved(&self, event: &PointerEvent) {
        let Some(at) = self.point(event) else { return };
        if self.touches.borrow_mut().moved(event, at.x, self.zoom) || !event.is_primary() {
            return;
        }
        match self.gesture() {
            Gesture::Drag(drag) => self.drag(drag, drag_point(at, event), SnapsTo::of(event)),
            Gesture::Scrub => self.scrub(at.x),
            Gesture::Tap { .. } => {}
            Gesture::None => self.hover(at, event),
        }
    }

    fn drag(&self, mut drag: Drag, at: Point, snaps_to: SnapsTo) {
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        let edits = drag.edits(at, &scale, snaps_to, self.outcomes);
        if edits == drag.latest_edits {
            return;
        }
        let before = drag.before.get_or_insert_with(|| Rc::new(self.session.begin_drag()));
        if !self.session.can_continue_drag(before) {
            return self.set_gesture(Gesture::None);
        }
        self.session.drag(&edits);
        self.gesture.replace(Gesture::Drag(Drag { latest_edits: edits, ..drag }));
    }

    fn up(&self, event: &PointerEvent) {
        self.touches.borrow_mut().up(event);
        if let (Gesture::Tap { at }, Some(now)) = (self.gesture(), self.point(event))
            && (now.x - at.x).hypot(now.y - at.y) <= TAP
        {
            match self.hit(now, event) {
                Some(Hit::Mark(mark)) => self.seek_mark(mark),
                Some(Hit::Lane(_) | Hit::TimingHandle(_)) => self.scrub(now.x),
                None if self.is_on_lock_lane(now) => self.scrub(now.x),
                Some(Hit::Fault(..) | Hit::Axis | Hit::Playhead) | None => {}
            }
            self.show_timing_handle(now);
        }
        // A tap on a fault.
        if let (Gesture::Drag(Drag { what: DragTarget::Fault(..), before: None, .. }), true) =
            (self.gesture(), is_coarse(event))
            && let Some(now) = self.point(event)
        {
            self.show_timing_handle(now);
        }
        self.set_gesture(Gesture::None);
    }

    /// The browser has taken the gesture over, to scroll. Its beginning was no drag.
    fn cancel(&self, event: &PointerEvent) {
        self.touches.borrow_mut().up(event);
        self.abort();
    }

    /// Returns true if this timeline shows the document's run. The compared run has durations that
    /// the document cannot change.
    fn shows_document(&self) -> bool {
        self.ctx.is_main
    }

    /// Returns the pointer's position on the timeline.
    fn point(&self, event: &PointerEvent) -> Option<Point> {
        self.ctx.root.get_untracked().map(|root| position(event, &root))
    }

    fn hit(&self, at: Point, event: &PointerEvent) -> Option<Hit> {
        let playhead = self.session.playhead.get_untracked();
        let hidden_after = self.session.hidden_after.get_untracked();
        self.ctx.layout.with_untracked(|layout| {
            let is_hidden =
                hidden_after.is_some_and(|end| layout.scale.x(end) < at.x && at.y > layout.plot.y);
            if is_hidden { None } else { layout.hit(at, reach(event), Some(playhead)) }
        })
    }

    /// Starts the drag of a clock's offset, if its handle is at the pointer.
    fn offset_at(&self, at: Point, event: &PointerEvent) -> Option<SkewDrag> {
        if !self.shows_document() {
            return None;
        }
        let host = self.ctx.layout.read_untracked().offset_at(at, reach(event))?;
        SkewDrag::of_offset(&self.ctx.run.read_untracked(), host)
    }

    fn is_on_lock_lane(&self, at: Point) -> bool {
        self.ctx.layout.with_untracked(|layout| layout.lock_lanes.iter().any(|lane| lane.rect.contains(at)))
    }

    fn id_of(&self, fault: FaultId) -> Option<String> {
        self.ctx.run.with_untracked(|run| Some(run.topology.faults.get(usize::from(fault.0))?.id.to_string()))
    }

    fn take(&self, fault: FaultId, part: BlockPart, from: Point) -> Gesture {
        let fault_drag = self.ctx.run.with_untracked(|run| FaultDrag::of(run, fault, part));
        let Some(fault_drag) = fault_drag else { return Gesture::None };
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        self.session.select_fault(Some(fault_drag.fault.clone()));
        let happenings = self.ctx.run.with_untracked(|run| run.events.iter().map(|event| event.at).collect());
        let skew = self.ctx.run.with_untracked(|run| SkewDrag::of(run, fault));
        Gesture::Drag(Drag { skew, ..Drag::new(DragTarget::Fault(fault_drag, happenings), from, scale) })
    }

    fn timing_drag(&self, handle: usize, from: Point) -> Gesture {
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        let timing_drag = self.ctx.timing_drag_of(handle);
        self.ctx.choose(handle);
        timing_drag
            .map_or(Gesture::Scrub, |drag| Gesture::Drag(Drag::new(DragTarget::Lease(drag), from, scale)))
    }

    /// After a tap on a deadline or a stop time, shows a handle to drag it. Without a handle a
    /// touch on a lane scrolls the page, and faults cover stop times.
    fn show_timing_handle(&self, at: Point) {
        let handle =
            self.ctx.layout.with_untracked(|layout| layout.timing_handle_at(at, tolerance::COARSE * 0.6));
        if let Some(handle) = handle.filter(|_| self.shows_document()) {
            self.ctx.choose(handle);
        }
    }

    fn scrub(&self, x: f64) {
        self.session.seek(self.ctx.layout.with_untracked(|layout| layout.scale.rounded_at(x)));
    }

    fn seek_mark(&self, mark: usize) {
        let mark = self.ctx.layout.with_untracked(|layout| layout.marks.get(mark).copied());
        let Some(mark) = mark else { return };
        self.session.seek(mark.at);
        if self.shows_document() {
            let record = self.ctx.run.with_untracked(|run| timeline::record(&run.facts, &mark));
            self.session.focus_on(record);
        }
    }

    fn hover(&self, at: Point, event: &PointerEvent) {
        if is_coarse(event) || self.ctx.picked.read_untracked().is_some() {
            return;
        }
        let hover = match self.hit(at, event) {
            Some(Hit::Fault(fault, part)) => Hover {
                fault: self.id_of(fault),
                cursor: match part {
                    BlockPart::Body if SkewDrag::of(&self.ctx.run.read_untracked(), fault).is_some() => {
                        "move"
                    }
                    BlockPart::Body => "grab",
                    BlockPart::Start | BlockPart::End => "ew-resize",
                },
                ..Hover::default()
            },
            Some(Hit::Mark(mark)) => Hover { mark: Some(mark), cursor: "pointer", ..Hover::default() },
            Some(Hit::TimingHandle(handle)) if self.shows_document() => {
                Hover { handle: Some(handle), cursor: "ew-resize", ..Hover::default() }
            }
            Some(Hit::Playhead | Hit::Axis) => Hover { cursor: "ew-resize", ..Hover::default() },
            Some(Hit::Lane(lane)) => {
                let instant = self.ctx.layout.with_untracked(|layout| layout.scale.at(at.x));
                Hover { at: Some((lane, instant)), point: Some(at), ..Hover::default() }
            }
            None if self.is_on_lock_lane(at) => Hover { point: Some(at), ..Hover::default() },
            Some(Hit::TimingHandle(_)) | None => Hover::default(),
        };
        self.ctx.hover.set_if_changed(hover);
        self.session.pointed_step.set_if_changed(self.ctx.layout.with_untracked(|layout| layout.step_at(at)));
    }
}

fn drag_point(at: Point, event: &PointerEvent) -> Point {
    Point { x: at.x, y: f64::from(event.client_y()) }
}

/// Returns the distance in pixels at which the pointer still hits an item.
fn reach(event: &PointerEvent) -> f64 {
    if is_coarse(event) { tolerance::COARSE } else { tolerance::FINE }
}

fn is_coarse(event: &PointerEvent) -> bool {
    event.pointer_type() == "touch"
}

/// With Shift, Firefox would extend the page's selection to the pointer, and then drag that text instead of the fault.
fn clear_selection() {
    if let Ok(Some(selection)) = window().get_selection() {
        let _ = selection.remove_all_ranges();
    }
}

//! Pointer input on the timeline: mouse, pen and touch. Every move of a drag is simulated before the next frame.

use std::cell::RefCell;
use std::rc::Rc;

use editor::{Grip, Input, Lane, Move};
use kernel::FaultId;
use leptos::ev::{MouseEvent, PointerEvent};
use leptos::prelude::*;
use scenario::system::Message;
use timeline::{BlockPart, FaultDrag, Hit, Point, SkewDrag, tolerance};

use super::drag_edits::{Drag, DragTarget, SnapsTo};
use super::touches::Touches;
use super::{Hover, TimelineContext};
use crate::state::outcomes::Outcomes;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::state::zoom::Zoom;
use crate::ui::pointer::position;
use crate::ui::signal::SetIfChanged as _;

/// The meaning of a pressed pointer's moves.
#[derive(Clone)]
enum Press {
    /// None: the page may scroll.
    None,
    /// They become moves of the editor, which holds a fault or a duration.
    Drag(Box<Drag>),
    /// Moves the playhead.
    Scrub,
    /// Becomes a tap if the pointer is released at the same place.
    Tap { at: Point },
}

impl Press {
    fn drag(drag: Drag) -> Self {
        Self::Drag(Box::new(drag))
    }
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
    /// `None` in a figure.
    tabs: Option<OpenTab>,
    press: Rc<RefCell<Press>>,
    touches: Rc<RefCell<Touches>>,
}

/// Handlers for pointer down, move, up and cancel.
pub(super) const HANDLERS: [fn(&PointerHandler, &PointerEvent); 4] =
    [PointerHandler::down, PointerHandler::moved, PointerHandler::up, PointerHandler::cancel];

impl PointerHandler {
    pub(super) fn new(session: Session, ctx: TimelineContext, zoom: Zoom, tabs: Option<OpenTab>) -> Self {
        let press = Rc::new(RefCell::new(Press::None));
        Self { session, outcomes: Outcomes::from_context(), ctx, zoom, tabs, press, touches: Rc::default() }
    }

    /// Escape, an undo or another gesture can end a drag before the release.
    fn press(&self) -> Press {
        match &*self.press.borrow() {
            Press::Drag(_) if !untrack(|| self.session.is_dragging()) => Press::None,
            press => press.clone(),
        }
    }

    /// Ends the press. `end` is the editor's input if it was a drag.
    fn end_press(&self, end: Input) {
        if let Press::Drag(_) = self.press() {
            self.session.send(end);
        }
        self.press.replace(Press::None);
    }

    fn down(&self, event: &PointerEvent) {
        let Some(at) = self.point(event) else { return };
        let coarse = is_coarse(event);
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        if coarse && self.touches.borrow_mut().down(event, at.x, scale) {
            self.capture(event);
            self.end_press(Input::Commit);
            return;
        }
        if event.button() != 0 || !event.is_primary() {
            return;
        }
        self.session.let_go();
        let from = drag_point(at, event);
        let press = match self.hit(at, event) {
            _ if let Some(handle) = self.ctx.held(event) => self.timing_drag(handle, from),
            _ if let Some(skew) = self.offset_at(at, event) => {
                Press::drag(Drag { skew: Some(skew), ..Drag::new(DragTarget::Offset, from, scale) })
            }
            Some(Hit::Fault(fault, part)) => self.take(fault, part, from),
            _ if self.message_at(at, event).is_some() => Press::Tap { at },
            Some(Hit::Axis | Hit::Playhead) => Press::Scrub,
            Some(Hit::Mark(_) | Hit::Lane(_) | Hit::TimingHandle(_)) if coarse => Press::Tap { at },
            Some(Hit::Mark(mark)) => {
                self.seek_mark(mark);
                Press::None
            }
            Some(Hit::TimingHandle(handle)) if !coarse && self.shows_document() => {
                self.timing_drag(handle, from)
            }
            Some(Hit::Lane(_) | Hit::TimingHandle(_)) => Press::Scrub,
            None if self.is_on_lock_lane(at) => {
                if coarse {
                    Press::Tap { at }
                } else {
                    Press::Scrub
                }
            }
            None => Press::None,
        };
        if let Press::Scrub = press {
            self.scrub(at.x);
        }
        if let Press::Drag(_) | Press::Scrub = press {
            self.capture(event);
            clear_selection();
        }
        self.press.replace(match press {
            Press::Drag(drag) => {
                self.session.begin(Grip::Pointer, None);
                Press::drag(Drag {
                    is_touch: coarse,
                    lane: Lane::at(&self.ctx.layout.get_untracked(), at),
                    ..*drag
                })
            }
            press => press,
        });
    }

    fn capture(&self, event: &PointerEvent) {
        if let Some(root) = self.ctx.root.get_untracked() {
            let _ = root.set_pointer_capture(event.pointer_id());
        }
    }

    /// Keeps the focus on the slider of a dragged duration: a click would remove it.
    pub(super) fn keep_focus(&self, event: &MouseEvent) {
        if matches!(self.press(), Press::Drag(drag) if matches!(drag.what, DragTarget::Lease(_))) {
            event.prevent_default();
        }
    }

    fn moved(&self, event: &PointerEvent) {
        let Some(at) = self.point(event) else { return };
        if self.touches.borrow_mut().moved(event, at.x, self.zoom) || !event.is_primary() {
            return;
        }
        match self.press() {
            Press::Drag(drag) => self.drag(*drag, at, event),
            Press::Scrub => self.scrub(at.x),
            Press::Tap { .. } => {}
            Press::None => self.hover(at, event),
        }
    }

    fn drag(&self, mut drag: Drag, at: Point, event: &PointerEvent) {
        let (layout, point) = (self.ctx.layout.get_untracked(), drag_point(at, event));
        let edits = drag.edits(point, &layout.scale, SnapsTo::of(event), self.outcomes);
        let lane = if self.shows_document() { drag.lane_change(point, Lane::at(&layout, at)) } else { None };
        let latest = (edits.clone(), lane.clone());
        if latest == drag.latest {
            return;
        }
        self.session.send(Input::Move(Move::Set { edits, lane }));
        // A compared run follows the document.
        if self.session.comparison.read_untracked().is_some() {
            self.session.send(Input::Rest);
        }
        self.press.replace(Press::drag(Drag { latest, ..drag }));
    }

    fn up(&self, event: &PointerEvent) {
        self.touches.borrow_mut().up(event);
        if let (Press::Tap { at }, Some(now)) = (self.press(), self.point(event))
            && (now.x - at.x).hypot(now.y - at.y) <= TAP
        {
            match self.hit(now, event) {
                _ if let Some(message) = self.message_at(at, event) => self.open_message(message),
                Some(Hit::Mark(mark)) => self.seek_mark(mark),
                Some(Hit::Lane(_) | Hit::TimingHandle(_)) => self.scrub(now.x),
                None if self.is_on_lock_lane(now) => self.scrub(now.x),
                Some(Hit::Fault(..) | Hit::Axis | Hit::Playhead) | None => {}
            }
            self.show_timing_handle(now);
        }
        if let (Press::Drag(drag), Some(now)) = (self.press(), self.point(event)) {
            if drag.has_moved != (false, false) {
                self.ctx.hide_tips(now);
            } else if drag.is_touch && matches!(drag.what, DragTarget::Fault(..)) {
                self.show_timing_handle(now);
            }
        }
        self.end_press(Input::Commit);
    }

    /// The browser has taken the gesture over, to scroll. Its beginning was no drag.
    fn cancel(&self, event: &PointerEvent) {
        self.touches.borrow_mut().up(event);
        self.end_press(Input::Cancel);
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

    /// Returns the message whose arrow is at the pointer, unless something there can be dragged or selected.
    fn message_at(&self, at: Point, event: &PointerEvent) -> Option<Message> {
        let is_free = matches!(self.hit(at, event), None | Some(Hit::Lane(_) | Hit::Playhead));
        if !is_free || !self.shows_document() {
            return None;
        }
        Some(self.ctx.layout.read_untracked().arrow_at(at, reach(event))?.message)
    }

    /// Moves the playhead to a message, and opens "Now".
    fn open_message(&self, message: Message) {
        let run = self.ctx.run.get_untracked();
        self.session.seek(message.instant(&run));
        if let Some(tabs) = self.tabs {
            tabs.show_now(message.is_heartbeat(&run));
        }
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

    fn take(&self, fault: FaultId, part: BlockPart, from: Point) -> Press {
        let fault_drag = self.ctx.run.with_untracked(|run| FaultDrag::of(run, fault, part));
        let Some(fault_drag) = fault_drag else { return Press::None };
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        let fault_drag = fault_drag.as_shown_by(&scale);
        self.session.select_fault(Some(fault_drag.fault.clone()));
        let happenings = self.ctx.run.with_untracked(|run| run.events.iter().map(|event| event.at).collect());
        let skew = self.ctx.run.with_untracked(|run| SkewDrag::of(run, fault));
        Press::drag(Drag { skew, ..Drag::new(DragTarget::Fault(fault_drag, happenings), from, scale) })
    }

    fn timing_drag(&self, handle: usize, from: Point) -> Press {
        let scale = self.ctx.layout.with_untracked(|layout| layout.scale);
        let timing_drag = self.ctx.timing_drag_of(handle);
        self.ctx.choose(handle);
        timing_drag.map_or(Press::Scrub, |drag| Press::drag(Drag::new(DragTarget::Lease(drag), from, scale)))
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
        if is_coarse(event) || untrack(|| self.session.is_dragging()) {
            return;
        }
        let hover = match self.hit(at, event) {
            _ if self.message_at(at, event).is_some() => {
                Hover { point: Some(at), cursor: "pointer", ..Hover::default() }
            }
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
        self.ctx.allow_tips(at);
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

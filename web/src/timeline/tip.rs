//! Tooltip of the timeline.

use kernel::SimTime;
use leptos::prelude::*;
use timeline::{Point, Scene, TimingDrag, tolerance};

use super::{Hover, TimelineContext};
use crate::state::fault_info::FaultInfo;
use crate::state::session::Session;
use crate::ui::format::px;

/// Distance in pixels that the pointer must go from the end of a drag before it gets tooltips again.
const LEFT_BEHIND: f64 = 32.0;

impl TimelineContext {
    /// Hides the tooltips at the end of a drag.
    pub(super) fn hide_tips(self, released_at: Point) {
        self.released_at.set(Some(released_at));
        if let Some(focused) = &mut *self.focused_timing.write() {
            focused.has_tip = false;
        }
    }

    /// Shows them again once the pointer has left that place, and the fault that it has dragged.
    pub(super) fn allow_tips(self, pointer: Point) {
        let is_far = |end: Point| (end.x - pointer.x).hypot(end.y - pointer.y) > LEFT_BEHIND;
        let fault = self.hover.read_untracked().fault.clone();
        let is_on_dragged = fault.is_some() && fault == self.session.selected_fault.get_untracked();
        if self.released_at.get_untracked().is_some_and(is_far) && !is_on_dragged {
            self.released_at.set(None);
        }
    }

    /// Returns the duration of a lease handle.
    pub(super) fn timing_drag_of(self, handle: usize) -> Option<TimingDrag> {
        self.layout.with_untracked(|layout| {
            let handle = layout.timing_handles.get(handle)?;
            let lane = layout.lanes.get(handle.lane)?;
            self.run.with_untracked(|run| handle.timing_drag(&run.scenario, run.name(lane.process)))
        })
    }

    /// Returns text and position of the tooltip, for the element under the pointer or the focused
    /// duration, and whether it is below the position.
    fn said(self, hidden_after: Option<SimTime>) -> Option<(String, Point, bool)> {
        let is_released = self.released_at.read().is_some();
        let Hover { mark, handle, fault, point, .. } =
            if is_released { Hover::default() } else { self.hover.get() };
        let focused = self.focused_timing.get().filter(|focused| focused.has_tip);
        let handle = handle.or_else(|| self.grip_of(&focused?));
        if let Some(place) = handle.filter(|_| mark.is_none()) {
            let timing_drag = self.timing_drag_of(place)?;
            let at = self.layout.with(|layout| {
                let handle = layout.timing_handles.get(place)?;
                Some(Point { x: handle.x, y: handle.bottom })
            });
            return Some((timing_drag.sentence(), at?, true));
        }
        if let Some(name) = fault {
            let fault = self.run.with(|run| FaultInfo::find(run, &name))?;
            let top = self.layout.with(|layout| layout.block(fault.id).map(|block| block.main))?;
            return Some((fault.sentence(), Point { x: top.centre().x, y: top.y }, false));
        }
        if let Some(point) = point {
            let run = self.run.read();
            let scene = Scene { until: hidden_after, ..Scene::of(&run) };
            let layout = self.layout.read();
            let of_protocol = timeline::protocol_tip(&run, &layout, point, tolerance::FINE);
            let (said, bar) = of_protocol.or_else(|| timeline::bar_tip(&scene, &layout, point))?;
            return Some((said, Point { x: bar.centre().x, y: bar.y }, false));
        }
        self.layout.with(|layout| {
            let mark = layout.marks.get(mark?)?;
            let said = self.run.with(|run| {
                let scene = Scene::of(run);
                timeline::tip(&scene, mark)
            });
            Some((said, mark.centre, false))
        })
    }
}

#[component]
pub(super) fn Tip() -> impl IntoView {
    let (ctx, session) = (TimelineContext::from_context(), Session::from_context());
    let tip = Memo::new(move |_| {
        let (said, at, is_below) = ctx.said(session.hidden_after.get())?;
        let width = ctx.layout.with(|layout| layout.options.width);
        let shift = if at.x > width * 0.6 { "-100%" } else { "0" };
        let (y, up) = if is_below { (at.y + 10.0, "0") } else { (at.y - 10.0, "-100%") };
        let style = format!("left:{};top:{};transform:translate({shift},{up})", px(at.x), px(y));
        Some((said, style))
    });
    let said = move || tip.get().map(|(said, _)| said).unwrap_or_default();
    let style = move || tip.get().map(|(_, style)| style).unwrap_or_default();
    view! { <div class="tip" aria-hidden="true" hidden=move || tip.with(Option::is_none) prop:style=style>{said}</div> }
}

//! Tooltip of the timeline.

use kernel::SimTime;
use leptos::prelude::*;
use timeline::{Point, Scene, TimingDrag};

use super::TimelineContext;
use crate::state::fault_info::FaultInfo;
use crate::state::session::Session;
use crate::ui::format::px;

impl TimelineContext {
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
        let (mark, handle) = self.hover.with(|hover| (hover.mark, hover.handle));
        let handle = handle.or_else(|| self.focused_handle());
        if let Some(place) = handle.filter(|_| mark.is_none()) {
            let timing_drag = self.timing_drag_of(place)?;
            let at = self.layout.with(|layout| {
                let handle = layout.timing_handles.get(place)?;
                Some(Point { x: handle.x, y: handle.bottom })
            });
            return Some((timing_drag.sentence(), at?, true));
        }
        if let Some(name) = self.hover.with(|hover| hover.fault.clone()) {
            let fault = self.run.with(|run| FaultInfo::find(run, &name))?;
            let top = self.layout.with(|layout| layout.block(fault.id).map(|block| block.main))?;
            return Some((fault.sentence(), Point { x: top.centre().x, y: top.y }, false));
        }
        if let Some(point) = self.hover.read().point {
            let run = self.run.read();
            let scene = Scene { until: hidden_after, ..Scene::of(&run) };
            let (said, bar) = timeline::bar_tip(&scene, &self.layout.read(), point)?;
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

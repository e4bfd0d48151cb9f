//! Highlights the times that workers spend at a line of their program.

use leptos::prelude::*;
use scenario::listing::Visit;
use timeline::Rect;

use super::TimelineContext;
use crate::state::session::Session;
use crate::ui::format::rect_style;
use crate::ui::signal::SetIfChanged as _;

/// Pixels on each side of a visit, so that an instant can be seen.
const MARGIN: f64 = 3.0;

impl TimelineContext {
    pub(crate) fn highlight(self, visits: Vec<Visit>) {
        self.highlighted.set_if_changed(visits);
    }
}

#[component]
pub(super) fn Highlight() -> impl IntoView {
    let (ctx, session) = (TimelineContext::from_context(), Session::from_context());
    // The run is also replaced when its causes have been tested. Its times stay the same then.
    let track_times = move || {
        session.document.track();
        session.progress.track();
    };
    Effect::watch(track_times, move |(), _, _| ctx.highlight(Vec::new()), false);
    move || {
        let mut rects: Vec<Rect> = Vec::new();
        for visit in ctx.highlighted.read().iter() {
            let layout = ctx.layout.read();
            let (from, until) =
                (visit.from.max(layout.scale.from()), visit.until.min(layout.scale.to()).min(session.end()));
            let lane = layout.lanes.iter().find(|lane| lane.process == visit.worker);
            let (Some(lane), true) = (lane, from <= until) else { continue };
            let (left, right) = (layout.scale.x(from) - MARGIN, layout.scale.x(until) + MARGIN);
            match rects.iter_mut().rfind(|rect| rect.y == lane.rect.y) {
                Some(last) if left <= last.x + last.w => last.w = last.w.max(right - last.x),
                _ => rects.push(Rect { x: left, w: right - left, ..lane.rect }),
            }
        }
        rects
            .into_iter()
            .map(|rect| view! { <div class="visit" aria-hidden="true" prop:style=rect_style(rect)></div> })
            .collect_view()
    }
}

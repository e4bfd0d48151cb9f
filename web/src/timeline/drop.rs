//! Drop target for new faults.

use leptos::ev::PointerEvent;
use leptos::prelude::*;

use super::{DropPoint, TimelineContext};
use crate::ui::format::{fixed_seconds, px};
use crate::ui::pointer::position;

impl TimelineContext {
    /// Returns the lane and the instant under the pointer.
    pub(crate) fn drop_point(self, event: &PointerEvent) -> Option<DropPoint> {
        let root = self.root.get_untracked()?;
        let at = position(event, &root);
        self.layout.with_untracked(|layout| {
            let lane = layout.lanes.iter().find(|lane| lane.rect.contains(at))?;
            let name = self.run.with_untracked(|run| run.name(lane.process).to_string());
            Some((name, layout.scale.rounded_at(at.x)))
        })
    }
}

/// Marks the place where the dragged fault would be added.
#[component]
pub(super) fn DropTarget() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let style = move || {
        let Some((name, at)) = ctx.drop_target.get() else { return String::new() };
        ctx.layout.with(|layout| {
            let is_it = |process| ctx.run.with(|run| run.name(process) == name);
            let Some(lane) = layout.lanes.iter().find(|lane| is_it(lane.process)) else {
                return String::new();
            };
            let (x, top, height) = (layout.scale.x(at), lane.rect.y, lane.rect.h);
            format!("left:{};top:{};height:{}", px(x), px(top), px(height))
        })
    };
    let said = move || {
        ctx.drop_target.get().map_or_else(String::new, |(name, at)| format!("{name}, {}", fixed_seconds(at)))
    };
    view! {
        <div class="aim" aria-hidden="true" hidden=move || ctx.drop_target.with(Option::is_none) prop:style=style>
            <span>{said}</span>
        </div>
    }
}

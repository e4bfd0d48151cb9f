//! Drop target for new faults.

use kernel::{ProcessId, SimTime};
use leptos::ev::PointerEvent;
use leptos::prelude::*;
use scenario::{Group, Run};
use timeline::Rect;

use super::{DropPoint, TimelineContext};
use crate::ui::format::{fixed_seconds, px};
use crate::ui::pointer::position;

/// Distance in pixels above and below a lane within which a drop hits it.
const REACH: f64 = 20.0;

impl TimelineContext {
    /// Returns the lane and the instant under the pointer.
    pub(crate) fn drop_point(self, event: &PointerEvent) -> Option<DropPoint> {
        let root = self.root.get_untracked()?;
        let at = position(event, &root);
        self.layout.with_untracked(|layout| {
            let (run, instant) = (self.run.read_untracked(), layout.scale.rounded_at(at.x));
            let lanes = layout.lanes.iter().map(|lane| (lane.rect, Some(lane.process)));
            let lanes = lanes.chain(layout.lock_lanes.iter().map(|lane| (lane.rect, None)));
            let distance = |rect: &Rect| (rect.y - at.y).max(at.y - rect.bottom()).max(0.0) as u32;
            let near = lanes.filter(|(rect, _)| rect.grown(0.0, REACH).contains(at));
            let (_, process) = near.min_by_key(|(rect, _)| distance(rect))?;
            let process = process.or_else(|| leader(&run, instant))?;
            Some((run.name(process).to_string(), instant))
        })
    }
}

/// Returns the server that gets a fault dropped on the lane of a lock: the one that leads, or else the first.
fn leader(run: &Run, at: SimTime) -> Option<ProcessId> {
    let servers = || run.topology.group(Group::LockService).map(|server| server.process);
    let leads =
        |server: &ProcessId| run.facts.role_at(&run.topology, *server, at).is_some_and(|role| role.leads());
    servers().find(leads).or_else(|| servers().next())
}

/// Marks the place where the dragged fault would be added.
#[component]
pub(super) fn DropTarget() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let style = move || {
        let Some((name, at)) = ctx.drop_target.get() else { return String::new() };
        ctx.layout.with(|layout| {
            let member = ctx.run.read().topology.members.iter().find(|member| *member.name == name).cloned();
            let Some(lane) = member.and_then(|member| layout.area_of(&member)) else { return String::new() };
            let (x, top, height) = (layout.scale.x(at), lane.y, lane.h);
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

//! Names of the lanes, with a short state of each process at the playhead.

use kernel::ProcessId;
use leptos::prelude::*;
use scenario::Group;
use timeline::{Captions as Place, Heading, LockLane, Scene};

use super::TimelineContext;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::state::zoom::Zoom;
use crate::ui::format::{px, rect_style};
use crate::ui::in_place::{Editable, EditableText};

/// Headings and captions, as HTML text over the canvas.
#[component]
pub(super) fn Captions() -> impl IntoView {
    let (ctx, zoom) = (TimelineContext::from_context(), Zoom::from_context());
    let processes =
        Memo::new(move |_| ctx.layout.read().lanes.iter().map(|lane| lane.process).collect::<Vec<_>>());
    let is_above = Memo::new(move |_| ctx.layout.read().options.captions == Place::Above);
    let headings = Memo::new(move |_| {
        let layout = ctx.layout.read();
        let left = if is_above.get() { layout.scale.left() } else { 0.0 };
        let placed = |heading: &Heading| {
            (
                heading.title(),
                format!("top:{};height:{};left:{}", px(heading.rect.y), px(heading.rect.h), px(left)),
            )
        };
        layout.headings.iter().map(placed).collect::<Vec<_>>()
    });
    let locks = Memo::new(move |_| {
        let (layout, run, detail) = (ctx.layout.read(), ctx.run.read(), zoom.frame.read().detail);
        let named = |lane: &LockLane| {
            (timeline::lock_caption(&Scene { detail, ..Scene::of(&run) }, lane), rect_style(lane.caption))
        };
        layout.lock_lanes.iter().map(named).collect::<Vec<_>>()
    });
    let lock = |((name, note), style)| view! { <p class="caption lock" prop:style=style><b>{name}</b>" "<span>{note}</span></p> };
    let heading = |(title, style)| view! { <p class="heading" prop:style=style>{title}</p> };
    view! {
        <div class="captions" class:above=is_above>
            <div class="headings">{move || headings.get().into_iter().map(heading).collect_view()}</div>
            <div class="names">
                {move || locks.get().into_iter().map(lock).collect_view()}
                <For each=move || processes.get() key=|process| *process let:process><Caption process /></For>
            </div>
        </div>
    }
}

#[component]
fn Caption(process: ProcessId) -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let name = Memo::new(move |_| ctx.run.read().name(process).to_owned());
    let place = Memo::new(move |_| {
        let layout = ctx.layout.read();
        layout.lane_of(process).map_or_else(String::new, |lane| rect_style(layout.lanes[lane].caption))
    });
    let zoom = Zoom::from_context();
    let state = Memo::new(move |_| {
        let (run, detail) = (ctx.run.read(), zoom.frame.read().detail);
        let scene = Scene { detail, ..Scene::of(&run) };
        if session.shows_playhead.get() {
            timeline::caption(&scene, process, session.at())
        } else {
            timeline::role_caption(&scene, process)
        }
    });
    let rename = move |new: String| {
        session.commit_change(&|document| document.rename_process(&name.get_untracked(), &new))
    };
    // Setup has a field for each name, for keyboards.
    let is_editable = use_context::<OpenTab>().is_some() && ctx.is_main;
    let is_server =
        ctx.run.read_untracked().topology.group(Group::LockService).any(|server| server.process == process);
    let shared_name = Memo::new(move |_| {
        // A move can end the likeness of two servers.
        let layout = if is_server { ctx.live_layout.read() } else { ctx.layout.read() };
        let is_shared = !layout.sharing_lane_of(process).is_empty();
        is_shared.then(|| layout.lane_name(&ctx.run.read().topology, process))
    });
    let name = move || match shared_name.get() {
        Some(names) => names.into_any(),
        None if is_editable => {
            view! { <EditableText label="Name" value=name kind=Editable::Name apply=rename /> }.into_any()
        }
        None => name.into_any(),
    };
    view! { <p class="caption" prop:style=place><b>{name}</b>" "<span>{state}</span></p> }
}

//! Buttons that lead to what the picture leaves out: folded lanes, events outside the view, and every detail.

use leptos::ev::PointerEvent;
use leptos::prelude::*;
use timeline::{Captions, Marker, Rect};

use super::TimelineContext;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::buttons::Toggle;
use crate::ui::format::{px, rect_style};
use crate::ui::signal::mirrored;

/// The buttons over the canvas. A compared run has only markers.
#[component]
pub(super) fn LeftOut() -> impl IntoView {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    // Left of the axis, or below the footer if the captions have no column.
    let place = Memo::new(move |_| {
        let layout = ctx.layout.read();
        match layout.options.captions {
            Captions::Above => "right:8px;bottom:-6px".to_owned(),
            Captions::Beside(_) => format!("left:0;top:2px;max-width:{}", px(layout.tick_labels_from())),
        }
    });
    let markers = mirrored(move || ctx.live_layout.read().markers.clone());
    let switches = move || {
        view! {
            <FoldButton is_of_servers=true />
            <FoldButton is_of_servers=false />
            <span class="detail" prop:style=place><Toggle id="detail" label="Show every detail" is_on=session.shows_all /></span>
        }
    };
    view! {
        // A press on a button must not start a gesture of the timeline.
        <div class="left-out" on:pointerdown=|event: PointerEvent| event.stop_propagation()>
            {ctx.is_main.then(switches)}
            <MarkerButton nth=0 markers />
            <MarkerButton nth=1 markers />
        </div>
    }
}

#[component]
fn FoldButton(is_of_servers: bool) -> impl IntoView {
    let (ctx, zoom) = (TimelineContext::from_context(), Zoom::from_context());
    let fold = Memo::new(move |_| {
        let layout = ctx.layout.read();
        match layout.folds.iter().find(|fold| fold.is_of_servers == is_of_servers) {
            Some(fold) => Some((fold.text.clone(), fold.rect, fold.folded.is_empty())),
            None if !is_of_servers && zoom.shows_others() => {
                let x = if layout.options.captions == Captions::Above {
                    layout.plot.centre().x - 36.0
                } else {
                    0.0
                };
                Some(("fewer".to_owned(), Rect { x, y: layout.plot.bottom(), w: 72.0, h: 24.0 }, true))
            }
            None => None,
        }
    });
    let is_open = move || fold.read().as_ref().is_some_and(|(.., is_open)| *is_open);
    view! {
        <button id=if is_of_servers { "fold-servers" } else { "fold-others" } class="fold" type="button"
            hidden=move || fold.read().is_none() aria-expanded=move || is_open().to_string()
            prop:style=move || fold.get().map(|(_, rect, _)| rect_style(rect)).unwrap_or_default()
            on:click=move |_| zoom.unfold(is_of_servers, !is_open())>{move || fold.get().map_or_else(|| "Lanes".to_owned(), |(text, ..)| text)}</button>
    }
}

#[component]
fn MarkerButton(nth: usize, markers: ReadSignal<Vec<Marker>>) -> impl IntoView {
    let (session, zoom) = (Session::from_context(), Zoom::from_context());
    let marker = Memo::new(move |_| markers.read().get(nth).cloned());
    let go = move |_| {
        if let Some(marker) = marker.get_untracked() {
            if marker.has_result && !zoom.has_in_view(marker.at) {
                session.fit();
                zoom.show(marker.at);
            } else {
                zoom.reveal(marker.at);
            }
        }
    };
    view! {
        <button class="marker" type="button" title="Not in view: click to go there" hidden=move || marker.read().is_none()
            class:result=move || marker.get().is_some_and(|marker| marker.has_result)
            class:bad=move || marker.get().is_some_and(|marker| marker.has_damage)
            prop:style=move || marker.get().map(|marker| rect_style(marker.rect)).unwrap_or_default()
            on:click=go>{move || marker.get().map_or_else(|| "Not in view".to_owned(), |marker| marker.text)}</button>
    }
}

//! A copy of the store's lane at the lower edge of the screen, while the lane itself is below that edge.

use leptos::ev::PointerEvent;
use leptos::html;
use leptos::prelude::*;
use scenario::{Group, Run};
use send_wrapper::SendWrapper;
use timeline::{Lane, Layout, Rect};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{HtmlCanvasElement, HtmlDivElement, IntersectionObserver, IntersectionObserverEntry};

use super::TimelineContext;
use crate::ui::canvas::cleared_context;
use crate::ui::format::{px, rect_style};
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::signal::effect;

/// Returns the lane of the store that decides the first stale write, or else of the first store.
fn store_lane<'a>(layout: &'a Layout, run: &Run) -> Option<&'a Lane> {
    let deciding = run.facts.writes.iter().find(|write| write.stale).map(|write| write.store);
    let stores = || layout.lanes.iter().filter(|lane| lane.group == Group::Stores);
    stores().find(|lane| Some(lane.process) == deciding).or_else(|| stores().next())
}

/// Returns the area of the store's lane and its caption.
fn area(layout: &Layout, lane: &Lane) -> Rect {
    Rect { x: 0.0, w: layout.options.width, ..lane.rect.with(&lane.caption) }
}

/// Copies the lane from the painted canvases.
pub(super) fn paint(root: &HtmlDivElement, layout: &Layout, run: &Run) -> Option<()> {
    let area = area(layout, store_lane(layout, run)?);
    let copy = cleared_context(root, ".pinned canvas", (area.w, area.h))?;
    for layer in [".picture", ".words"] {
        let layer: HtmlCanvasElement = root.query_selector(layer).ok()??.dyn_into().ok()?;
        copy.draw_image_with_html_canvas_element_and_dw_and_dh(&layer, 0.0, -area.y, area.w, layout.height)
            .ok()?;
    }
    Some(())
}

impl TimelineContext {
    /// Scrolls to a new fault if it is behind the copy or below it.
    pub(crate) fn uncover_fault(self, id: String) {
        let uncover = move || {
            let root = self.root.try_get_untracked()??;
            let copy = root.query_selector(".pinned:not([hidden])").ok()??;
            let fault = root.query_selector(&format!("[data-fault='{id}']")).ok()??;
            if fault.get_bounding_client_rect().bottom() > copy.get_bounding_client_rect().top() {
                scroll_to(&fault, Edge::Bottom);
            }
            Some(())
        };
        // The copy appears one frame after the lanes have grown.
        request_animation_frame(move || request_animation_frame(move || _ = uncover()));
    }
}

/// The copy sticks to the screen's edge within a track that ends where the lane ends. A click scrolls to the lane.
#[component]
pub(super) fn PinnedStore() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let end = NodeRef::<html::Div>::new();
    watch_visibility(end, ctx.pins_store);
    let of = move |read: fn(&Lane, Rect, &Run) -> String| {
        Memo::new(move |_| {
            let (layout, run) = (ctx.layout.read(), ctx.run.read());
            store_lane(&layout, &run).map(|lane| read(lane, area(&layout, lane), &run)).unwrap_or_default()
        })
    };
    let name = of(|lane, _, run| run.name(lane.process).to_owned());
    // A fault can be dropped on the lanes that the copy covers.
    let is_hidden =
        move || !ctx.pins_store.get() || name.read().is_empty() || ctx.session.new_fault().is_some();
    let scroll = move |_| end.get_untracked().iter().for_each(|end| scroll_to(end, Edge::Bottom));
    view! {
        <div class="pinned-track" aria-hidden="true" style:height=of(|_, area, _| px(area.bottom()))>
            <div class="pinned" hidden=is_hidden style:height=of(|_, area, _| px(area.h))
                on:pointerdown=|event: PointerEvent| event.stop_propagation() on:click=scroll>
                <canvas></canvas>
                <b prop:style=of(|lane, area, _| rect_style(Rect { y: lane.caption.y - area.y, ..lane.caption }))>{name}</b>
            </div>
            <div class="pinned-end" node_ref=end></div>
        </div>
    }
}

/// Keeps `is_off_screen` true while an element is outside the visible part of the page.
fn watch_visibility(element: NodeRef<html::Div>, is_off_screen: RwSignal<bool>) {
    effect(move || {
        let Some(element) = element.get() else { return };
        let changed = Closure::<dyn Fn(js_sys::Array)>::new(move |entries: js_sys::Array| {
            let last: IntersectionObserverEntry = entries.at(-1).unchecked_into();
            is_off_screen.set(!last.is_intersecting());
        });
        if let Ok(observer) = IntersectionObserver::new(changed.as_ref().unchecked_ref()) {
            observer.observe(&element);
            let (observer, changed) = (SendWrapper::new(observer), SendWrapper::new(changed));
            on_cleanup(move || {
                observer.disconnect();
                drop(changed);
            });
        }
    });
}

//! Minimap: the whole run in small, with a frame around the visible part. Hidden until the user
//! zooms in.

use kernel::SimTime;
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::html;
use leptos::prelude::*;
use timeline::{Layout, Options, Scene, View, paint};
use web_sys::HtmlDivElement;

use super::TimelineContext;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::canvas::{context_2d, fit_canvas, paint_on_change};
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::format::{fixed_seconds, px};
use crate::ui::palette::Palette;
use crate::ui::pointer::position;
use crate::ui::shared::Shared;

/// Height in pixels.
pub(crate) const HEIGHT: f64 = 44.0;

#[component]
pub(super) fn Minimap() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let zoom = Zoom::from_context();
    let view = Memo::new(move |_| zoom.is_zoomed_in().then(|| zoom.frame.read().view));
    let whole_layout = Memo::new(move |_| {
        view.with(Option::is_some).then(|| {
            let options = Options { view: None, ..ctx.layout.with(|layout| layout.options) };
            session.run.with(|run| {
                let scene = Scene::of(run);
                Shared::new(timeline::layout(&scene, &options))
            })
        })
    });
    let root = NodeRef::<html::Div>::new();
    let palette = Palette::current();
    let track = move || {
        whole_layout.track();
        palette.track();
    };
    let repaint = paint_on_change(track, move || {
        if let (Some(root), Some(layout)) = (root.get_untracked(), whole_layout.get_untracked()) {
            paint_small(&root, &layout, &palette.get_untracked());
        }
    });
    let place = move || {
        let (Some(View { from, to }), Some(layout)) = (view.get(), whole_layout.get()) else {
            return String::new();
        };
        let (left, right) = (layout.scale.x(from), layout.scale.x(to));
        format!("left:{};width:{}", px(left), px((right - left).max(2.0)))
    };
    // Offset of the pointer from the start of the frame, in microseconds; `None` if not dragged.
    let grab_offset = RwSignal::new(None::<i64>);
    let at = move |event: &PointerEvent| -> Option<SimTime> {
        let root = root.get_untracked()?;
        Some(whole_layout.get_untracked()?.scale.at(position(event, &root).x))
    };
    let micros = |at: SimTime| at.as_micros() as i64;
    let move_to = move |event: &PointerEvent| {
        let (Some(grab_offset), Some(at), Some(view)) =
            (grab_offset.get_untracked(), at(event), view.get_untracked())
        else {
            return;
        };
        zoom.pan(micros(at) - grab_offset - micros(view.from));
    };
    let down = move |event: PointerEvent| {
        let (Some(at), Some(view)) = (at(&event), view.get_untracked()) else { return };
        if let Some(root) = root.get_untracked() {
            let _ = root.set_pointer_capture(event.pointer_id());
        }
        let inside = at >= view.from && at <= view.to;
        let half = micros(view.to) / 2 - micros(view.from) / 2;
        grab_offset.set(Some(if inside { micros(at) - micros(view.from) } else { half }));
        move_to(&event);
    };
    let moved = move |event: PointerEvent| move_to(&event);
    let up = move |_: PointerEvent| grab_offset.set(None);
    let key = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowLeft" | "ArrowUp" => zoom.pan_by(-0.1),
            "ArrowRight" | "ArrowDown" => zoom.pan_by(0.1),
            "PageUp" => zoom.pan_by(-0.9),
            "PageDown" => zoom.pan_by(0.9),
            "Home" => zoom.pan(i64::MIN / 2),
            "End" => zoom.pan(i64::MAX / 2),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let from = move || view.get().map_or(SimTime::ZERO, |view| view.from);
    let range_text = move || {
        view.get().map_or_else(String::new, |view| {
            format!("{} to {}", fixed_seconds(view.from), fixed_seconds(view.to))
        })
    };
    view! {
        <div class="minimap" node_ref=root hidden=move || view.with(Option::is_none)
            on:pointerdown=down on:pointermove=moved on:pointerup=up on:pointercancel=up>
            <canvas aria-hidden="true" on:contextrestored=repaint></canvas>
            <div id="in-view" class="in-view" prop:style=place role="slider" tabindex="0" aria-label="Visible range"
                aria-valuemin="0"
                aria-valuemax=move || session.run.with(|run| crate::ui::format::millis(run.horizon())).to_string()
                aria-valuenow=move || crate::ui::format::millis(from()).to_string()
                aria-valuetext=range_text
                on:keydown=key></div>
        </div>
    }
}

/// Paints the layout without text, squeezed to the minimap's height.
fn paint_small(root: &HtmlDivElement, layout: &Layout, palette: &Palette) {
    let fitted = fit_canvas(root, "canvas", (layout.options.width, HEIGHT));
    let Some((context, ratio)) = fitted.and_then(|(canvas, ratio)| Some((context_2d(&canvas)?, ratio)))
    else {
        return;
    };
    let _ = context.set_transform(ratio, 0.0, 0.0, ratio * HEIGHT / layout.height, 0.0, 0.0);
    context.clear_rect(0.0, 0.0, layout.options.width, layout.height);
    paint::thumbnail(&mut CanvasPen::new(&context, palette), layout);
}

//! Canvas helpers: sizes in device pixels, and repaints on change. Without a change nothing is
//! painted.

use std::cell::Cell;
use std::rc::Rc;

use leptos::html;
use leptos::prelude::*;
use send_wrapper::SendWrapper;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{CanvasRenderingContext2d, Event, HtmlCanvasElement, HtmlDivElement, ResizeObserver};

use crate::ui::format::px;
use crate::ui::pointer::zoom_of;
use crate::ui::signal::{SetIfChanged as _, effect};

/// Tracks the width of an element. Keeps the last width while the element is hidden.
pub(crate) fn width_of(root: NodeRef<html::Div>) -> RwSignal<f64> {
    let viewport = window().inner_width().ok().and_then(|width| width.as_f64()).unwrap_or(1_000.0);
    let width = RwSignal::new(viewport);
    on_resize(root, move |element| {
        let now = f64::from(element.client_width());
        if now > 0.0 {
            width.set_if_changed(now);
        }
    });
    width
}

/// Tracks the height of an element; `None` while the element is hidden.
pub(crate) fn height_of(root: NodeRef<html::Div>) -> RwSignal<Option<f64>> {
    let height = RwSignal::new(None);
    on_resize(root, move |element| {
        height.set_if_changed(Some(f64::from(element.client_height())).filter(|height| *height > 0.0));
    });
    height
}

/// Calls `run` when the element is mounted and whenever its size changes.
pub(crate) fn on_resize(root: NodeRef<html::Div>, run: impl Fn(&HtmlDivElement) + 'static) {
    let run: Rc<dyn Fn(&HtmlDivElement)> = Rc::new(run);
    effect(move || {
        let Some(element) = root.get() else { return };
        run(&element);
        let (run, of) = (Rc::clone(&run), element.clone());
        let observer = Closure::<dyn FnMut()>::new(move || run(&of));
        if let Ok(watching) = ResizeObserver::new(observer.as_ref().unchecked_ref()) {
            watching.observe(&element);
            let watching = SendWrapper::new((watching, observer));
            on_cleanup(move || watching.0.disconnect());
        }
    });
}

/// Calls `paint` in the next frame, and again after each change of a signal that `track` reads. Returns the listener for
/// `contextrestored`, which a canvas gets when the browser has discarded its picture.
pub(crate) fn paint_on_change(
    track: impl Fn() + 'static,
    paint: impl Fn() + 'static,
) -> impl Fn(Event) + Clone + 'static {
    let due = Rc::new(Cell::new(FrameRequest::Not));
    let paint: Rc<dyn Fn()> = Rc::new(paint);
    let of_part = SendWrapper::new(Rc::clone(&due));
    // The browser may run a requested frame after the component is gone.
    on_cleanup(move || of_part.set(FrameRequest::Never));
    let ask = move || {
        if due.get() == FrameRequest::Not {
            due.set(FrameRequest::Soon);
            let (paint, due) = (Rc::clone(&paint), Rc::clone(&due));
            request_animation_frame(move || {
                if due.get() == FrameRequest::Soon {
                    due.set(FrameRequest::Not);
                    paint();
                }
            });
        }
    };
    let (on_resize, on_restore) = (ask.clone(), ask.clone());
    effect(move || {
        track();
        ask();
    });
    // Zoom or another screen can change the pixel ratio and leave the element's width unchanged.
    let listener = window_event_listener(leptos::ev::resize, move |_| on_resize());
    on_cleanup(move || listener.remove());
    move |_| on_restore()
}

/// State of the request for the next frame. `Never`: the component is gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FrameRequest {
    Not,
    Soon,
    Never,
}

/// Finds a canvas below `root` and resizes it to `size` CSS pixels at the screen's resolution.
/// Returns the canvas and its device pixels per CSS pixel.
pub(crate) fn fit_canvas(
    root: &HtmlDivElement,
    css: &str,
    size: (f64, f64),
) -> Option<(HtmlCanvasElement, f64)> {
    let canvas: HtmlCanvasElement = root.query_selector(css).ok().flatten()?.dyn_into().ok()?;
    let ratio = (window().device_pixel_ratio() * zoom_of(root)).max(1.0);
    let (width, height) = ((size.0 * ratio).round() as u32, (size.1 * ratio).round() as u32);
    if canvas.width() != width || canvas.height() != height {
        canvas.set_width(width);
        canvas.set_height(height);
        // A page's content security policy may forbid style attributes, but not this call.
        let style = format!("width:{};height:{}", px(size.0), px(size.1));
        web_sys::HtmlElement::style(&canvas).set_css_text(&style);
    }
    Some((canvas, ratio))
}

/// Returns the 2D drawing context of a canvas.
pub(crate) fn context_2d(canvas: &HtmlCanvasElement) -> Option<CanvasRenderingContext2d> {
    canvas.get_context("2d").ok().flatten()?.dyn_into().ok()
}

/// Fits and clears a canvas below `root`. Returns its context, scaled to CSS pixels.
pub(crate) fn cleared_context(
    root: &HtmlDivElement,
    css: &str,
    size: (f64, f64),
) -> Option<CanvasRenderingContext2d> {
    let (canvas, ratio) = fit_canvas(root, css, size)?;
    let context = context_2d(&canvas)?;
    let _ = context.set_transform(ratio, 0.0, 0.0, ratio, 0.0, 0.0);
    context.clear_rect(0.0, 0.0, size.0, size.1);
    Some(context)
}

//! Converts SVG to PNG with the browser's renderer.

use leptos::prelude::document;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Blob, HtmlCanvasElement, HtmlImageElement, Url};

use crate::ui::canvas::context_2d;
use crate::ui::download::blob;

/// PNG pixels per SVG unit, for high-resolution screens.
const SCALE: u32 = 2;

/// Renders an SVG as PNG, [`SCALE`] times as large.
pub(super) async fn png(svg: &str) -> Option<Blob> {
    let address = Url::create_object_url_with_blob(&blob(svg, "image/svg+xml")?).ok()?;
    let canvas = drawn(&address).await;
    let _ = Url::revoke_object_url(&address);
    let canvas = canvas?;
    let given = js_sys::Promise::new(&mut |resolve, _| {
        let take = Closure::once_into_js(move |blob: wasm_bindgen::JsValue| {
            let _ = resolve.call1(&wasm_bindgen::JsValue::UNDEFINED, &blob);
        });
        let _ = canvas.to_blob(take.unchecked_ref());
    });
    given.await.ok()?.dyn_into().ok()
}

/// Draws the image at `address` on a canvas. The image must not load other resources, or the
/// browser blocks reading the canvas.
async fn drawn(address: &str) -> Option<HtmlCanvasElement> {
    let image = HtmlImageElement::new().ok()?;
    image.set_src(address);
    image.decode().await.ok()?;
    let (width, height) = (image.natural_width() * SCALE, image.natural_height() * SCALE);
    let canvas: HtmlCanvasElement = document().create_element("canvas").ok()?.dyn_into().ok()?;
    canvas.set_width(width);
    canvas.set_height(height);
    let context = context_2d(&canvas)?;
    context
        .draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width.into(), height.into())
        .ok()?;
    Some(canvas)
}

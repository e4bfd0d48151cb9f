//! Pointer positions inside an element.

use timeline::Point;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, MouseEvent};

/// Returns the element under the pointer. At the window, the target of an event in a figure is the whole `<fence-post>`.
pub(crate) fn pressed_element(event: &MouseEvent) -> Option<Element> {
    event.composed_path().get(0).dyn_into().ok()
}

fn scale(shown: f64, layout: i32) -> f64 {
    let layout = f64::from(layout);
    // The layout size is rounded to whole pixels: a difference below 1 is rounding, not a scale.
    if layout > 0.0 && shown > 0.0 && (shown - layout).abs() >= 1.0 { shown / layout } else { 1.0 }
}

/// Returns the factor by which the page scales an element.
pub(crate) fn zoom_of(element: &HtmlElement) -> f64 {
    scale(element.get_bounding_client_rect().width(), element.offset_width())
}

/// Returns the pointer's position in `element`, in the element's own CSS pixels.
///
/// A page can scale the element (`transform`, `zoom`; reveal.js scales every slide). The event and
/// the bounding rectangle are in pixels of the window, so both are divided by that scale.
pub(crate) fn position(event: &MouseEvent, element: &HtmlElement) -> Point {
    let shown = element.get_bounding_client_rect();
    Point {
        x: (f64::from(event.client_x()) - shown.left()) / scale(shown.width(), element.offset_width()),
        y: (f64::from(event.client_y()) - shown.top()) / scale(shown.height(), element.offset_height()),
    }
}

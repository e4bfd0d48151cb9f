//! Scrolls an element into view. In a frame, the page around it stays where it is.

use leptos::prelude::{document, window};
use web_sys::Element;

/// The edge of the view at which an element comes to rest.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Edge {
    Top,
    Bottom,
}

pub(super) fn is_in_frame() -> bool {
    window().parent().ok().flatten() != Some(window())
}

pub(crate) fn scroll_to(element: &Element, edge: Edge) {
    if !is_in_frame() {
        return element.scroll_into_view_with_bool(edge == Edge::Top);
    }
    let root = document().document_element();
    for scroller in std::iter::successors(element.parent_element(), |inner| inner.parent_element()) {
        let top =
            if Some(&scroller) == root.as_ref() { 0.0 } else { scroller.get_bounding_client_rect().top() };
        let area = element.get_bounding_client_rect();
        let distance = match edge {
            Edge::Top => area.top() - top,
            Edge::Bottom => area.bottom() - top - f64::from(scroller.client_height()),
        };
        scroller.set_scroll_top(scroller.scroll_top() + distance.ceil() as i32);
    }
}

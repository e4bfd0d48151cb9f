//! Scrolls an element into view. In a frame, the page around it stays where it is.

use leptos::prelude::{document, event_target, request_animation_frame, window};
use web_sys::{Element, MouseEvent};

/// The edge of the view at which an element comes to rest.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Edge {
    Top,
    Bottom,
}

pub(super) fn is_in_frame() -> bool {
    window().parent().ok().flatten() != Some(window())
}

/// Height at the bottom of the window that a toolbar or the edge of a panel can cover.
const BOTTOM_MARGIN: f64 = 24.0;

/// Handles a click on a `summary` or on a button with `aria-expanded`: scrolls to what it has opened, if that is below the window.
pub(crate) fn reveal_opened(event: MouseEvent) {
    let clicked = event_target::<Element>(&event);
    let reveal = move || {
        let opener = clicked.closest("[open] > summary, [aria-expanded=true]").ok()??;
        let last = opener.parent_element()?.last_element_child()?;
        let (top, bottom) =
            (opener.get_bounding_client_rect().top(), last.get_bounding_client_rect().bottom());
        let height = window().inner_height().ok()?.as_f64()?;
        if bottom > height - BOTTOM_MARGIN {
            let is_short = bottom - top < height / 2.0;
            if is_short { scroll_to(&last, Edge::Bottom) } else { scroll_to(&opener, Edge::Top) }
        }
        Some(())
    };
    request_animation_frame(move || _ = reveal());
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

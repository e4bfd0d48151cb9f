//! Moves the keyboard's focus.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

/// Gives the focus to an element, if there is one.
pub(crate) fn focus(element: Option<Element>) {
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

/// Gives the focus to the first element in `root` that matches a selector.
pub(crate) fn focus_in(root: &Element, selector: &str) {
    focus(root.query_selector(selector).ok().flatten());
}

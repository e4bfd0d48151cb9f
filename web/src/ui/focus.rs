//! Finds and moves the keyboard's focus.

use js_sys::{Object, Reflect};
use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Element, ShadowRoot};

use crate::ui::scroll::is_in_frame;

#[wasm_bindgen]
extern "C" {
    /// An element of HTML or SVG.
    type Focusable;
    #[wasm_bindgen(method)]
    fn focus(this: &Focusable, options: &Object);
}

/// Returns true if an element, or one inside it, is the active element.
pub(crate) fn has_focus(element: &Element) -> bool {
    // For the document, the active element in a figure is the whole `<fence-post>`.
    let active = match element.get_root_node().dyn_ref::<ShadowRoot>() {
        Some(root) => root.active_element(),
        None => document().active_element(),
    };
    element.contains(active.as_deref())
}

/// Gives the focus to an element, if there is one. In a frame, that does not scroll the page around it.
pub(crate) fn focus(element: Option<Element>) {
    let Some(element) = element else { return };
    let options = Object::new();
    let _ = Reflect::set(&options, &"preventScroll".into(), &is_in_frame().into());
    element.unchecked_ref::<Focusable>().focus(&options);
}

/// Gives the focus to the first element in `root` that matches a selector.
pub(crate) fn focus_in(root: &Element, selector: &str) {
    focus(root.query_selector(selector).ok().flatten());
}

/// Like [`focus_in`], in the next frame, when the page has the elements of the latest change.
pub(crate) fn focus_next_frame(root: NodeRef<html::Div>, selector: String) {
    request_animation_frame(move || {
        if let Some(root) = root.try_get_untracked().flatten() {
            focus_in(&root, &selector);
        }
    });
}

//! Moves the keyboard's focus.

use js_sys::{Object, Reflect};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::Element;

use crate::ui::scroll::is_in_frame;

#[wasm_bindgen]
extern "C" {
    /// An element of HTML or SVG.
    type Focusable;
    #[wasm_bindgen(method)]
    fn focus(this: &Focusable, options: &Object);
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

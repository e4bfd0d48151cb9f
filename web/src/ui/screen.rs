//! The size of the window, as far as it decides where things are.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;

/// `page.css` has the same query.
const WIDE: &str = "(min-width: 1100px) and (min-height: 560px)";

#[derive(Clone, Copy)]
pub(crate) struct Screen {
    /// True if the side panel is beside the timeline, and not below it.
    pub(crate) is_wide: RwSignal<bool>,
}

impl Screen {
    pub(crate) fn new() -> Self {
        let is_wide = RwSignal::new(true);
        if let Ok(Some(query)) = window().match_media(WIDE) {
            is_wide.set(query.matches());
            let followed = query.clone();
            let follow = Closure::<dyn Fn()>::new(move || {
                is_wide.try_set(followed.matches());
            });
            query.set_onchange(Some(follow.into_js_value().unchecked_ref()));
        }
        Self { is_wide }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }
}

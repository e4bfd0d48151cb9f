//! The size of the window, as far as it decides where things are.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;

/// `page.css` has the same queries.
const WIDE: &str = "(min-width: 1100px) and (min-height: 560px)";
const PHONE: &str = "(max-width: 700px)";

#[derive(Clone, Copy)]
pub(crate) struct Screen {
    /// True if the side panel is beside the timeline, and not below it.
    pub(crate) is_wide: RwSignal<bool>,
    /// True if the toolbar is at the bottom of the screen.
    pub(crate) is_phone: RwSignal<bool>,
}

impl Screen {
    pub(crate) fn new() -> Self {
        Self { is_wide: matches(WIDE), is_phone: matches(PHONE) }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }
}

/// Follows a media query.
fn matches(query: &str) -> RwSignal<bool> {
    let is_met = RwSignal::new(false);
    if let Ok(Some(query)) = window().match_media(query) {
        is_met.set(query.matches());
        let followed = query.clone();
        let follow = Closure::<dyn Fn()>::new(move || {
            is_met.try_set(followed.matches());
        });
        query.set_onchange(Some(follow.into_js_value().unchecked_ref()));
    }
    is_met
}

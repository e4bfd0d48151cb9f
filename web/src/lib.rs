//! The page, and the figure that other pages embed. Each edit simulates the document, computes the
//! timeline's layout, and paints it.
//!
//! The modules are layers: `ui`, `state`, `browser`, `timeline`, `charts`, `panels`, `app`, `figure`. Each
//! imports only those before it. `README.md` in this crate describes them, and what the page stores in the browser.

#![expect(unreachable_pub, reason = "`#[component]` generates `pub` items in private modules")]

mod app;
mod browser;
mod charts;
#[cfg(all(test, target_arch = "wasm32"))]
mod component_tests;
mod figure;
mod panels;
mod state;
mod timeline;
mod ui;

use leptos::mount::mount_to;
use leptos::prelude::document;
use wasm_bindgen::JsCast as _;

pub use crate::figure::{ControlFigure, Figure, Source};

/// Mounts the page in `#app`. In a Web Worker, runs the searches that the page sends.
pub fn open_page() {
    state::search::enable_page_searches();
    if web_sys::window().is_none() {
        return state::search::serve();
    }
    browser::crash::install_panic_hook();
    browser::start::allow_workers();
    let place = document().get_element_by_id("app").and_then(|element| element.dyn_into().ok());
    let Some(place): Option<web_sys::HtmlElement> = place else { return };
    place.set_inner_html("");
    if figure::frame::is_requested() {
        return figure::frame::mount(place);
    }
    mount_to(place, app::App).forget();
}

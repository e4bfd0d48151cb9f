//! The page, and the figure that other pages embed. Each edit simulates the document, computes the
//! timeline's layout, and paints it.
//!
//! `README.md` in this crate lists the ids and attributes that tests and links rely on.

#![expect(unreachable_pub, reason = "`#[component]` generates `pub` items in private modules")]

mod address;
mod app;
mod canvas;
mod catalog;
mod charts;
mod compare;
mod conclusion;
mod crash;
mod durations;
mod events;
mod export;
mod faults;
mod fence;
mod figure;
mod fixes;
mod form;
mod format;
mod gallery;
mod header;
mod history;
mod in_place;
mod keys;
mod legend;
mod lesson;
mod measure;
mod new_scenario;
mod outcomes;
mod playback;
mod pointer;
mod reactive;
mod rejection;
mod search;
mod session;
mod shared;
mod storage;
mod summary;
mod tabs;
mod terms;
mod theme;
mod timeline;
mod timer;
mod transport;
mod verdict;
mod zoom;

use leptos::mount::mount_to;
use leptos::prelude::document;
use wasm_bindgen::JsCast as _;

pub use figure::{Figure, Source};

/// Mounts the page in `#app`.
pub fn open_page() {
    crash::install_panic_hook();
    let place = document().get_element_by_id("app").and_then(|element| element.dyn_into().ok());
    let Some(place): Option<web_sys::HtmlElement> = place else { return };
    place.set_inner_html("");
    mount_to(place, app::App).forget();
}

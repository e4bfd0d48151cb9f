//! Reads what the page starts with: its address, its storage, and the scripts of its Web Workers.

use leptos::prelude::{GetUntracked as _, document, window};
use scenario::link::Link;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;

use crate::browser::{address, storage};
use crate::state::chapters::Chapters;
use crate::state::library::{BrowserStorage, Library, kept_writes};
use crate::state::playback::Playback;
use crate::state::search;
use crate::state::session::Session;

/// Opens the link in the address; without one, the saved document or the first story.
pub(crate) fn open_session() -> Result<Session, String> {
    let library = Library::new(&BrowserStorage, kept_writes());
    let reloaded = storage::take_reloaded_id();
    match &address::stored_stops()[..] {
        // The address is that of a run in the scenario's place.
        [own, _, ..] => Session::resume(library, Some(Link::parse(&own.fragment)), own.id.clone()),
        _ => Session::resume(library, address::requested(), reloaded.or_else(address::requested_id)),
    }
}

/// Continues the introduction, which a script in `index.html` starts on a first visit.
pub(crate) fn continue_introduction(chapters: Chapters, playback: Playback) {
    let attribute = |name: &str| document().document_element()?.get_attribute(name);
    if attribute("data-visit").as_deref() == Some("first") {
        let started = attribute("data-story-start").and_then(|millis| millis.parse::<u32>().ok());
        chapters.continue_preview(started.map(f64::from));
        stop_at_input(playback);
    }
}

/// Stops the introduction at any input, before that input has its usual effect.
fn stop_at_input(playback: Playback) {
    let stop = move |event: web_sys::Event| {
        // That button ends the introduction itself. If it vanished under a finger, the click would hit the fence's switch.
        let is_on_button = event.target().is_some_and(|target| {
            target.dyn_ref::<web_sys::Element>().is_some_and(|element| element.id() == "show-result")
        });
        if playback.is_introduction.get_untracked() && !is_on_button {
            playback.show_result();
        }
    };
    let stop = Closure::<dyn Fn(web_sys::Event)>::new(stop).into_js_value();
    for input in ["pointerdown", "click", "keydown", "wheel", "input", "paste", "drop", "popstate"] {
        let _ = window().add_event_listener_with_callback_and_bool(input, stop.unchecked_ref(), true);
    }
}

/// Lets searches run in Web Workers. A page that was saved as one file has no scripts for them.
pub(crate) fn allow_workers() {
    let attribute =
        |selector: &str, name: &str| document().query_selector(selector).ok()??.get_attribute(name);
    let worker = attribute("meta[name=search-worker]", "content");
    if let (Some(worker), Some(program)) = (worker, attribute("#program-script", "href")) {
        search::use_workers(search::Scripts { worker, program });
    }
}

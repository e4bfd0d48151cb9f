//! Reads what the page starts with: its address, its storage, and the scripts of its Web Workers.

use leptos::prelude::document;

use crate::browser::{address, storage};
use crate::state::search;
use crate::state::session::Session;

/// Opens the link in the address; without one, the saved document or the first story.
pub(crate) fn open_session() -> Result<Session, String> {
    Session::resume(address::requested(), storage::saved_session())
}

/// Lets searches run in Web Workers. A page that was saved as one file has no scripts for them.
pub(crate) fn allow_workers() {
    let attribute =
        |selector: &str, name: &str| document().query_selector(selector).ok()??.get_attribute(name);
    let worker = attribute("meta[name=search-worker]", "content");
    if let (Some(worker), Some(program)) = (worker, attribute("link[rel=modulepreload]", "href")) {
        search::use_workers(search::Scripts { worker, program });
    }
}

//! Text and files that are pasted or dropped on the page.

use js_sys::{Function, Reflect};
use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Event, FileList};

use crate::browser::keys::is_within;
use crate::state::importer::Importer;

/// Elements that take text themselves.
const FIELDS: &str =
    "input:not([type=range], [type=checkbox], [type=file]), textarea, [contenteditable], dialog";

/// Passes on everything that is pasted or dropped outside a field, and files that are dropped anywhere.
pub(crate) fn listen(importer: Importer) {
    let _ = window_event_listener(ev::paste, move |event| {
        if !is_within(&event, FIELDS) {
            take(importer, &event, "clipboardData");
        }
    });
    // A drag of the page's own text is not an import.
    let is_own = StoredValue::new(false);
    let _ = window_event_listener(ev::dragstart, move |_| is_own.set_value(true));
    let _ = window_event_listener(ev::dragend, move |_| is_own.set_value(false));
    let _ = window_event_listener(ev::dragover, move |event| {
        if !is_own.get_value() && !is_within(&event, FIELDS) {
            event.prevent_default();
        }
    });
    let _ = window_event_listener(ev::drop, move |event| {
        if !is_own.get_value() {
            take(importer, &event, "dataTransfer");
        }
    });
}

/// Reads the files or the text of the event's `DataTransfer`, which is under `key`.
fn take(importer: Importer, event: &Event, key: &str) {
    let get = |of: &JsValue, key: &str| Reflect::get(of, &key.into()).unwrap_or_default();
    let data = get(event, key);
    let files = get(&data, "files").dyn_into::<FileList>().ok().filter(|files| files.length() > 0);
    let text = || {
        get(&data, "getData")
            .dyn_into::<Function>()
            .ok()?
            .call1(&data, &"text/plain".into())
            .ok()?
            .as_string()
    };
    if let Some(files) = files {
        importer.read_files(&files);
    } else if let Some(text) = text().filter(|text| !text.trim().is_empty() && !is_within(event, FIELDS)) {
        importer.read_text(&text);
    } else {
        return;
    }
    event.prevent_default();
}

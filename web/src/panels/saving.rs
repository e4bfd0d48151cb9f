//! Says whether the user's scenarios are saved, and offers them as files.

use leptos::prelude::*;

use crate::state::library::Item;
use crate::state::session::{Session, is_blank_text};
use crate::ui::download::{blob, file_name, save};
use crate::ui::flow::Only;
use crate::ui::signal::effect;
use crate::ui::typing::Typing;

/// Downloads a scenario, and its draft if it has one. An unreadable one is downloaded as it is stored.
pub(super) fn download(item: &Item) {
    let file = |text: &str, extension| {
        if let Some(blob) = blob(text, "application/octet-stream") {
            save(&blob, &file_name(&item.title(), extension));
        }
    };
    let Some(entry) = &item.entry else { return file(&item.json, "txt") };
    if entry.draft.is_none() || !is_blank_text(&entry.text) {
        file(&entry.text, "toml");
    }
    if let Some(draft) = &entry.draft {
        file(draft, "draft.toml");
    }
}

/// The state of the open scenario, beside its title.
#[component]
pub(super) fn SaveStatus() -> impl IntoView {
    let (session, typing) = (Session::from_context(), Typing::from_context());
    let status = move || {
        let Some(key) = session.key() else { return "" };
        let items = session.library.items.read();
        if session.stored_id().is_none() {
            "not saved"
        } else if typing.is_pending() {
            "not saved yet"
        } else if items.iter().any(|item| item.key == key) {
            if session.draft.read().is_some() {
                "Document has errors; kept as a draft"
            } else {
                "saved in this browser"
            }
        } else if items.iter().any(|item| item.key.id == key.id) {
            "changed in another tab"
        } else {
            "deleted"
        }
    };
    view! { <span id="saved" class="hint">{status}</span> }
}

/// The warning that the storage has rejected a scenario or progress. Once dismissed, it returns for the next scenario.
#[component]
pub(crate) fn SaveFailure() -> impl IntoView {
    let library = Session::from_context().library;
    // The progress has the empty id.
    let ids = Memo::new(move |_| {
        let progress = library.has_unsaved_progress.get().then(String::new);
        library.unsaved().iter().map(|item| item.key.id.clone()).chain(progress).collect::<Vec<_>>()
    });
    let has_scenario = move || !library.unsaved().is_empty();
    let what = move || match (has_scenario(), library.has_unsaved_progress.get()) {
        (true, true) => "Your changes and your progress are",
        (true, false) => "Your changes are",
        (false, _) => "Your progress is",
    };
    let dismissed = RwSignal::new(Vec::new());
    effect(move || {
        let ids = ids.get();
        dismissed.write().retain(|id| ids.contains(id));
    });
    let download_all = move |_| library.unsaved().iter().for_each(|item| download(item));
    view! {
        <Only when=move || ids.read().iter().any(|id| !dismissed.read().contains(id))>
            <p id="unsaved" class="refusal" role="alert">
                <span>{what}" not saved: the browser's storage is full or blocked."</span>
                <button type="button" class="chip" data-do="download" hidden=move || !has_scenario() on:click=download_all>"Download"</button>
                <button type="button" class="chip" on:click=move |_| dismissed.set(ids.get())>"Dismiss"</button>
            </p>
        </Only>
    }
}

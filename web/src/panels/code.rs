//! Real code for the lock service and the stores, with the names and durations of the document.

use leptos::prelude::*;

use crate::panels::export;
use crate::state::session::Session;

#[component]
pub(super) fn Code() -> impl IntoView {
    let session = Session::from_context();
    let files = Memo::new(move |_| {
        let snippets = scenario::code::code(&session.document.read().scenario);
        snippets.into_iter().map(|snippet| (snippet.file, snippet.text)).collect::<Vec<_>>()
    });
    let file = move |(file, text): (&'static str, String)| {
        let code = text.clone();
        let copy = move |_| export::copy(session, code.clone(), "Code");
        view! {
            <div class="panel-head code-head">
                <h2>{file}</h2>
                <button type="button" class="chip" aria-label=format!("Copy {file}") on:click=copy>"Copy"</button>
            </div>
            <pre class="code" role="group" tabindex="0" aria-label=file>{text}</pre>
        }
    };
    view! {
        <p class="hint">"Code for this lock and this store, with the values of the scenario."</p>
        <p hidden=move || !files.read().is_empty()>"There is no code for this lock service or this store."</p>
        {move || files.get().into_iter().map(file).collect_view()}
    }
}

/// Settings in the syntax of a product, under the place where they belong.
#[component]
pub(crate) fn SettingsText(place: String, text: String) -> impl IntoView {
    view! { <div class="settings-text"><span class="hint">{place}</span><pre>{text}</pre></div> }
}

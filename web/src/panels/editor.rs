//! Text editor for the document. Valid text is simulated as the user types. Invalid text stays here
//! as a draft with its errors, and the page shows the last valid version.

use document::Problem;
use leptos::ev::{Event, FocusEvent, MouseEvent};
use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::panels::export::file_name;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::download;
use crate::ui::file_text::FileText;
use crate::ui::signal::effect;

/// Keeps the editor open while a file has never been valid: the other tabs would describe a scenario that is not the user's.
pub(crate) fn stay_at_blank_draft(session: Session, tabs: OpenTab) -> Memo<bool> {
    let is_blank = Memo::new(move |_| session.is_blank());
    effect(move || {
        if is_blank.get() && !matches!(tabs.tab.get(), Tab::Editor | Tab::Import) {
            tabs.tab.set(Tab::Editor);
        }
    });
    is_blank
}

#[component]
pub(super) fn Editor() -> impl IntoView {
    let session = Session::from_context();
    let written = Memo::new(move |_| {
        let draft = session.draft.with(|draft| draft.as_ref().map(|draft| draft.text.clone()));
        draft.unwrap_or_else(|| session.document.with(|checked| checked.document.to_toml()))
    });
    let problems = Memo::new(move |_| {
        session.draft.with(|draft| draft.as_ref().map_or_else(Vec::new, |draft| draft.problems.clone()))
    });
    let area = NodeRef::<html::Textarea>::new();
    let lines = NodeRef::<html::Pre>::new();
    // Everything typed between two focus changes is one undo step.
    let begins = RwSignal::new(true);
    effect(move || {
        session.openings.track();
        begins.set(true);
    });
    let typed = move |event: Event| {
        if session.edit_text(&event_target_value(&event), begins.get_untracked()) {
            begins.set(false);
        }
    };
    let scrolled = move |_: Event| {
        if let (Some(area), Some(lines)) = (area.get_untracked(), lines.get_untracked()) {
            lines.set_scroll_top(area.scroll_top());
        }
    };
    let numbers = move || {
        let count = written.with(|text| text.split('\n').count());
        problems.with(|problems| {
            let line = |line: u32| {
                let wrong = problems.iter().any(|problem| problem.line == Some(line));
                format!("{}{line}\n", if wrong { "✗ " } else { "" })
            };
            (1..=count as u32).map(line).collect::<String>()
        })
    };
    let is_valid = move || problems.with(Vec::is_empty);
    let drop_draft = move |_: MouseEvent| session.revert_draft();
    let opened = move |event: Event| {
        let input: web_sys::HtmlInputElement = event_target(&event);
        let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
        spawn_local(async move {
            if let Some(file) = FileText::of(&file).await {
                session.open_file(file);
            }
            input.set_value("");
        });
    };
    let save = move |event: MouseEvent| {
        let link: web_sys::Element = event_target(&event);
        let text = js_sys::encode_uri_component(&written.get_untracked());
        let name = match session.draft.get_untracked() {
            Some(draft) => download::file_name(&draft.title(), "draft.toml"),
            None => file_name(session, "toml"),
        };
        let _ = link.set_attribute("download", &name);
        let _ = link.set_attribute("href", &format!("data:text/plain;charset=utf-8,{text}"));
    };
    let state = move || {
        if session.is_blank() {
            "This file is a new scenario. It runs once you have corrected the errors below."
        } else {
            "Errors below. The page shows the last valid version, and takes no other edits."
        }
    };
    view! {
        <div class="chips">
            <label class="chip">
                "Open file…"
                <input id="open-file" class="visually-hidden" type="file" on:change=opened />
            </label>
            <a id="save-file" class="chip" href="#" on:click=save>
                {move || if is_valid() { "Save file" } else { "Save file with its errors" }}
            </a>
        </div>
        <div class="editor">
            <pre class="lines" aria-hidden="true" node_ref=lines>{numbers}</pre>
            <textarea id="document" aria-label="Document" aria-describedby="document-problems"
                spellcheck="false" autocapitalize="off" autocomplete="off" wrap="off" node_ref=area
                aria-invalid=move || (!is_valid()).to_string()
                prop:value=move || written.get()
                on:input=typed on:scroll=scrolled
                on:focus=move |_: FocusEvent| begins.set(true)></textarea>
        </div>
        <div id="document-problems" aria-live="polite">
            <p class="hint" hidden=move || !is_valid()>"Edits run as soon as the document is valid."</p>
            <div class="refusal" hidden=is_valid>
                <span>{state}</span>
                <button type="button" class="chip" hidden=move || session.is_blank() on:click=drop_draft>"Revert"</button>
            </div>
            <ul class="problems">{move || problems.get().into_iter().map(|problem| view! { <ProblemRow problem area /> }).collect_view()}</ul>
        </div>
    }
}

/// An error. A click selects its line.
#[component]
fn ProblemRow(problem: Problem, area: NodeRef<html::Textarea>) -> impl IntoView {
    let line = problem.line;
    let go = move |_| {
        if let (Some(area), Some(line)) = (area.get_untracked(), line) {
            show_line(&area, line);
        }
    };
    view! { <li><button type="button" class="row-button" on:click=go>{problem.to_string()}</button></li> }
}

/// Selects a line and scrolls to it. Lines count from 1.
fn show_line(area: &web_sys::HtmlTextAreaElement, line: u32) {
    let text = area.value();
    let mut from = 0;
    for (n, each) in text.split('\n').enumerate() {
        // Selections are in UTF-16 code units.
        let length = each.encode_utf16().count() as u32;
        if n as u32 + 1 == line {
            let _ = area.focus();
            let _ = area.set_selection_range(from, from + length);
            let count = text.split('\n').count().max(1) as i32;
            area.set_scroll_top(area.scroll_height() / count * (line as i32 - 3).max(0));
            return;
        }
        from += length + 1;
    }
}

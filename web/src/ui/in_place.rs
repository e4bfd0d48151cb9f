//! Texts that can be edited where they are shown. Enter or a click elsewhere applies the change, Escape
//! discards it.

use leptos::ev::{FocusEvent, KeyboardEvent, MouseEvent};
use leptos::prelude::*;
use web_sys::HtmlElement;

/// Kind of an editable text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Editable {
    /// A name. It is not in the tab order, because Setup has a field for each name.
    Name,
    Line,
    /// A text of several lines: Enter begins a new one.
    Lines,
}

/// An editable text. `apply` changes the document.
#[component]
pub(crate) fn EditableText(
    label: &'static str,
    #[prop(into)] value: Signal<String>,
    kind: Editable,
    #[prop(into)] apply: Callback<String>,
) -> impl IntoView {
    let key = move |event: KeyboardEvent| {
        let text: HtmlElement = event_target(&event);
        match event.key().as_str() {
            "Escape" => text.set_text_content(Some(&value.get_untracked())),
            "Enter" if kind != Editable::Lines => {}
            _ => return,
        }
        let _ = text.blur();
        event.prevent_default();
        event.stop_propagation();
    };
    let left = move |event: FocusEvent| {
        let text: HtmlElement = event_target(&event);
        let new = text.inner_text().trim().to_string();
        if new != value.get_untracked().trim() {
            apply.run(new);
        }
        // Show the document's value: a rejected text must not stay.
        text.set_text_content(Some(&value.get_untracked()));
    };
    // The first click selects a name, so that typing replaces it.
    let is_new = StoredValue::new(false);
    let click = move |event: MouseEvent| {
        if is_new.get_value()
            && let Ok(Some(selection)) = window().get_selection()
        {
            let _ = selection.select_all_children(&event_target::<HtmlElement>(&event));
        }
        is_new.set_value(false);
    };
    view! {
        <span class="editable" role="textbox" aria-label=label title="Click to edit" contenteditable="plaintext-only"
            spellcheck="false" tabindex=if kind == Editable::Name { "-1" } else { "0" } prop:textContent=value
            on:focus=move |_| is_new.set_value(kind == Editable::Name) on:click=click on:keydown=key on:blur=left></span>
    }
}

//! Texts that can be edited where they are shown. Enter or a click elsewhere applies the change, Escape
//! discards it.

use leptos::ev::{Event, FocusEvent, KeyboardEvent, MouseEvent};
use leptos::prelude::*;
use web_sys::HtmlElement;

use crate::ui::typing::{TypedField, trimmed};

/// Kind of an editable text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Editable {
    /// A name. It is not in the tab order, because Setup has a field for each name.
    Name,
    Line,
    /// A text of several lines: Enter begins a new one.
    Lines,
}

/// An editable text. `apply` changes the document, and returns false if it rejects the text.
#[component]
pub(crate) fn EditableText(
    label: &'static str,
    #[prop(into)] value: Signal<String>,
    kind: Editable,
    #[prop(into)] apply: Callback<String, bool>,
) -> impl IntoView {
    let field = TypedField::new(value, trimmed, apply);
    let typed = move |event: Event| field.set_text(event_target::<HtmlElement>(&event).inner_text());
    let key = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "Escape" => field.discard(),
            "Enter" if kind != Editable::Lines => {}
            _ => return,
        }
        let _ = event_target::<HtmlElement>(&event).blur();
        event.prevent_default();
        event.stop_propagation();
    };
    let left = move |event: FocusEvent| _ = field.blur(&event);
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
            spellcheck="false" tabindex=if kind == Editable::Name { "-1" } else { "0" } prop:textContent=field.shown
            on:focus=move |_| is_new.set_value(kind == Editable::Name) on:click=click on:input=typed on:keydown=key on:blur=left></span>
    }
}

//! A modal dialog. The browser traps the focus in it, closes it on Escape, and returns the focus.

use leptos::ev::{Event, MouseEvent};
use leptos::html;
use leptos::prelude::*;
use web_sys::Element;

/// Opens and closes a [`Dialog`].
#[derive(Clone, Copy)]
pub(crate) struct DialogHandle {
    node: NodeRef<html::Dialog>,
    /// Number of times that the dialog was opened.
    pub(crate) openings: RwSignal<u32>,
    pub(crate) is_shown: RwSignal<bool>,
}

impl DialogHandle {
    pub(crate) fn new() -> Self {
        Self { node: NodeRef::new(), openings: RwSignal::new(0), is_shown: RwSignal::new(false) }
    }

    pub(crate) fn open(self) {
        // Cannot fail: the dialog is in the page and closed.
        let _ = self.node.get_untracked().map(|dialog| dialog.show_modal());
        self.openings.update(|openings| *openings += 1);
        self.is_shown.set(true);
    }

    pub(crate) fn close(self) {
        self.node.get_untracked().into_iter().for_each(|dialog| dialog.close());
    }

    pub(crate) fn is_open(self) -> bool {
        self.node.get_untracked().is_some_and(|dialog| dialog.open())
    }
}

/// The dialog. Its children are created when it first opens. `head` is beside the title.
#[component]
pub(crate) fn Dialog(
    id: &'static str,
    title: &'static str,
    handle: DialogHandle,
    #[prop(optional)] head: Option<AnyView>,
    children: ChildrenFn,
) -> impl IntoView {
    let was_opened = Memo::new(move |_| handle.openings.get() > 0);
    // An event on the backdrop has the dialog itself as its target.
    let is_on_backdrop = move |event: &Event| event_target::<Element>(event).id() == id;
    // So has the click that ends a drag from within the dialog, such as a selection of text.
    let is_pressed_within = StoredValue::new(false);
    let click = move |event: MouseEvent| {
        if is_on_backdrop(&event) && !is_pressed_within.get_value() {
            handle.close();
        }
    };
    view! {
        <dialog id=id class="dialog" aria-labelledby=format!("{id}-title") node_ref=handle.node on:click=click
            on:pointerdown=move |event| is_pressed_within.set_value(!is_on_backdrop(&event))
            on:close=move |_| handle.is_shown.set(handle.is_open())>
            <div class="dialog-content">
                <div class="dialog-head">
                    <h2 id=format!("{id}-title") tabindex="-1" autofocus>{title}</h2>
                    {head}
                    <button id=format!("{id}-close") class="chip" type="button" on:click=move |_| handle.close()>"Close"</button>
                </div>
                {move || was_opened.get().then(|| children())}
            </div>
        </dialog>
    }
}

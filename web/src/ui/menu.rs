//! A button that opens a menu.

use leptos::ev::{self, FocusEvent, KeyboardEvent, MouseEvent};
use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, EventTarget, Node};

use crate::ui::focus::{focus, has_focus};
use crate::ui::pointer::pressed_element;

/// The menu. Escape closes it, and so does a click on one of its buttons or outside it. Its content exists
/// only while it is open.
#[component]
pub(crate) fn Menu(
    id: &'static str,
    #[prop(into)] label: Signal<String>,
    /// Name for screen readers, if the label is a symbol.
    #[prop(optional)]
    name: Option<&'static str>,
    children: ChildrenFn,
) -> impl IntoView {
    let menu = NodeRef::<html::Details>::new();
    let is_open = RwSignal::new(false);
    let contains = move |target: Option<EventTarget>| {
        let node = target.and_then(|target| target.dyn_into::<Node>().ok());
        menu.get_untracked().is_some_and(|menu| menu.contains(node.as_ref()))
    };
    let close = move || {
        let Some(menu) = menu.get_untracked() else { return };
        let had_focus = has_focus(&menu);
        menu.set_open(false);
        if had_focus {
            focus(menu.first_element_child());
        }
    };
    let leave = move |event: FocusEvent| {
        let (Some(menu), Some(to)) = (menu.get_untracked(), event.related_target()) else { return };
        // Safari gives a clicked button no focus, but the nearest ancestor that takes it.
        let is_ancestor = event.composed_path().includes(&to, 0);
        if !is_ancestor && !contains(Some(to)) {
            menu.set_open(false);
        }
    };
    let key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && is_open.get_untracked() {
            close();
            event.stop_propagation();
        }
    };
    let click = move |event: MouseEvent| {
        if event_target::<Element>(&event).closest("button").ok().flatten().is_some() {
            close();
        }
    };
    let outside = window_event_listener(ev::pointerdown, move |event| {
        if is_open.get_untracked() && !contains(pressed_element(&event).map(EventTarget::from)) {
            close();
        }
    });
    on_cleanup(move || outside.remove());
    view! {
        <details id=id class="menu" node_ref=menu on:keydown=key on:focusout=leave
            on:toggle=move |_| is_open.set(menu.get_untracked().is_some_and(|menu| menu.open()))>
            <summary class="chip" aria-label=name title=name>{label}</summary>
            <div class="menu-items" on:click=click>{move || is_open.get().then(|| children())}</div>
        </details>
    }
}

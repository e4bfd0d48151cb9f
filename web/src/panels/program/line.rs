//! A line of a listing. Pointing at it highlights its times on the timeline, and a click opens its editor.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;

use super::Listing;
use super::editor::LineEditor;
use super::tags::{Tag, Tags};
use crate::timeline::TimelineContext;
use crate::ui::flow::Only;
use crate::ui::focus::focus_in;
use crate::ui::signal::SetIfChanged as _;

#[component]
pub(super) fn LineRow(listing: Listing, tags: Tags, index: usize) -> impl IntoView {
    let Listing { program, has_controls, open, is_adding, visits, root, .. } = listing;
    let timeline = TimelineContext::from_context();
    let is_open = Memo::new(move |_| open.get() == Some(index));
    let text = move || {
        let line = program.read().lines.get(index)?.clone();
        let (verb, rest) = line.text.split_once(' ')?;
        let style = format!("padding-left:{}ch", 2 * line.depth);
        Some(view! { <code prop:style=style><b>{verb.to_owned()}</b>" "{rest.to_owned()}</code> })
    };
    let tags = Memo::new(move |_| tags.of(index));
    let tag =
        |Tag { kind, text, colour }| view! { " "<span data-tag=kind style:background=colour>{text}</span> };
    let point = move || {
        let lines = program.read_untracked().lines_within(index);
        timeline.highlight(
            visits.read_untracked().iter().filter(|visit| lines.contains(&visit.line)).copied().collect(),
        );
    };
    let leave = move || timeline.highlight(Vec::new());
    let toggle = move |_| {
        open.set((!is_open.get_untracked()).then_some(index));
        is_adding.set(false);
        has_controls.set_if_changed(true);
    };
    let close = move |event: KeyboardEvent| {
        if event.key() == "Escape" && is_open.get_untracked() {
            root.get_untracked().into_iter().for_each(|root| focus_in(&root, ".open > button"));
            open.set(None);
            event.stop_propagation();
        }
    };
    let content = move || {
        view! { <i>{index + 1}</i>" "{text}<span class="tags">{move || tags.get().map(tag)}</span> }
    };
    view! {
        <li data-line=index + 1 class:open=is_open on:keydown=close on:pointerenter=move |_| point() on:pointerleave=move |_| leave()>
            <Only when=move || has_controls.get() fallback=move || view! { <div class="row-button" on:click=toggle>{content()}</div> }>
                <button type="button" class="row-button" aria-expanded=move || is_open.get().to_string() on:click=toggle
                    on:focus=move |_| point() on:blur=move |_| leave()>{content()}</button>
            </Only>
            <Only when=move || is_open.get()><LineEditor listing index /></Only>
        </li>
    }
}

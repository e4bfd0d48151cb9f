//! A button for each variant of the scenario, and the conclusion of the one on the screen.

use document::text::capitalised;
use leptos::prelude::*;
use scenario::Chapter;

use crate::state::chapters::Chapters;
use crate::state::session::Session;
use crate::ui::flow::Rows;

#[component]
pub(super) fn Variants() -> impl IntoView {
    let session = Session::from_context();
    let chapters = Chapters::from_context();
    let variants = chapters.variants;
    let choose = move |name: Option<String>| {
        if chapters.is_guiding.get_untracked() {
            chapters.make_move(name.as_deref());
        } else {
            session.choose_variant(name);
        }
    };
    let shown = Memo::new(move |_| session.shown_variant(&variants.read()));
    let chip = move |index: usize| {
        let name = move || variants.read().get(index)?.name.clone();
        view! {
            <button type="button" class="chip" value=move || name().unwrap_or_default()
                aria-pressed=move || (shown.get() == Some(index)).to_string()
                on:click=move |_| choose(name())>{move || label(chapters.chapter(), name().as_deref())}</button>
        }
    };
    let conclusion = move || {
        let index = shown.get()?;
        Some(variants.read().get(index)?.conclusion.clone())
    };
    view! {
        <details id="variants" class="more" open=move || chapters.place.get().is_none() hidden=move || variants.read().len() < 2>
            <summary>"Variants"</summary>
            <div class="chips"><Rows count=move || variants.read().len() children=chip /></div>
        </details>
        <p class="takeaway">{conclusion}</p>
    }
}

fn label(chapter: Option<&Chapter>, variant: Option<&str>) -> String {
    let Some(variant) = variant else {
        return chapter.map_or("original", |chapter| chapter.original_label).to_owned();
    };
    let Some(chapter) = chapter else { return variant.replace('-', " ") };
    match chapter.moves.iter().find(|each| each.variant == variant) {
        Some(known) => known.label.to_owned(),
        None => capitalised(variant),
    }
}

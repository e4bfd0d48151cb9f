//! The products that the gallery's search finds. Each begins a new scenario.

use document::new_document::{LOCKS, LockChoice};
use leptos::prelude::*;

use super::GalleryContext;
use crate::panels::new_scenario::NewDialog;

/// Returns the indices of the locks of "New" that the search finds.
pub(super) fn products(ctx: GalleryContext) -> Vec<usize> {
    let is_found = |nth: &usize| ctx.matches(&format!("{} {}", LOCKS[*nth].title, LOCKS[*nth].about));
    (0..LOCKS.len()).filter(|nth| ctx.is_searching() && is_found(nth)).collect()
}

#[component]
pub(super) fn Products(ctx: GalleryContext, new: NewDialog) -> impl IntoView {
    let row = move |nth: usize| {
        view! {
            <li>
                <button type="button" class="row-button" value=nth on:click=move |_| ctx.leave(|| new.open_with(nth))>
                    <b>{LOCKS[nth].title}</b>" "<span class="hint">{LockChoice::all()[nth].about().to_owned()}</span>
                </button>
            </li>
        }
    };
    move || {
        let rows: Vec<_> = products(ctx).into_iter().map(row).collect();
        (!rows.is_empty()).then(|| {
            view! { <section id="gallery-products"><h3>"Start a new scenario with"</h3><ul class="story-rows">{rows}</ul></section> }
        })
    }
}

//! Buttons that several parts of the page use.

use leptos::prelude::*;

/// A button with an icon: an SVG path of 20 × 20 pixels. The label is its tooltip and its name for screen
/// readers. An idle button is invisible and keeps its place, so that no other button moves.
#[component]
pub(crate) fn IconButton(
    id: &'static str,
    #[prop(into)] label: Signal<&'static str>,
    #[prop(into)] icon: Signal<&'static str>,
    #[prop(into, default = false.into())] is_idle: Signal<bool>,
    /// True if each click of a double click acts.
    #[prop(optional)]
    repeats: bool,
    #[prop(into)] on_press: Callback<()>,
) -> impl IntoView {
    view! {
        <button id=id class="icon-button" class:idle=is_idle type="button" aria-label=label title=label
            data-repeats=repeats on:click=move |_| on_press.run(())>
            <svg viewBox="0 0 20 20" aria-hidden="true"><path d=icon fill="currentColor" /></svg>
        </button>
    }
}

/// A button that switches an option on and off.
#[component]
pub(crate) fn Toggle(id: &'static str, label: &'static str, is_on: RwSignal<bool>) -> impl IntoView {
    view! {
        <button id=id class="chip" type="button" aria-pressed=move || is_on.get().to_string()
            on:click=move |_| is_on.update(|is_on| *is_on = !*is_on)>{label}</button>
    }
}

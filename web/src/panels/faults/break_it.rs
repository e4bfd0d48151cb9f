//! The tab "Break it": limits, progress and result of the search for faults that do damage.

use document::text::join_words;
use explore::Bounds;
use leptos::prelude::*;

use crate::state::break_it::Breaker;
use crate::state::lesson::Playground;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::options::Options;

/// Starts the search, and opens its tab.
#[component]
pub(crate) fn BreakItButton(id: &'static str) -> impl IntoView {
    let tabs = OpenTab::from_context();
    let breaker: Breaker = expect_context();
    let playground = Playground::from_context();
    let break_it = move |_| {
        if playground.is_judged.get_untracked() {
            return playground.repair.attack();
        }
        breaker.find();
        tabs.show(Tab::BreakIt);
    };
    view! { <button id=id type="button" class="chip" on:click=break_it>"Break it"</button> }
}

#[component]
pub(crate) fn BreakIt() -> impl IntoView {
    let breaker: Breaker = expect_context();
    let search = breaker.search;
    let kinds: Vec<&str> = Bounds::default().kinds.into_iter().map(|kind| kind.text().plural).collect();
    let hint = format!(
        "Searches for {} that do damage, at any time and on any process. The scenario's own faults are disabled. Undo restores them.",
        join_words(&kinds, "or")
    );
    let options = [("1", "one fault"), ("2", "up to 2 faults"), ("3", "up to 3 faults")];
    let options = options.map(|(value, text)| (value.to_owned(), text.to_owned())).to_vec();
    view! {
        <p class="hint">{hint}</p>
        <div class="chips">
            <button type="button" id="break-it" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { breaker.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
            <label>
                "with "
                <Options id="break-faults" options chosen=Signal::derive(move || breaker.faults.get().to_string())
                    on_choose=move |value: String| breaker.faults.set(value.parse().unwrap_or(1)) />
            </label>
        </div>
        <p id="break-said" role="status">{move || breaker.status()}</p>
    }
}

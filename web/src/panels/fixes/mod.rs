//! The tab Fixes: the table of remedies against faults. Without a search for them, it has the fixes for risky settings,
//! and the scenario without each fault or protection. Each can be applied, or compared with the current run.

mod cell_run;
mod table;

use document::Document;
use document::text::capitalised;
use leptos::prelude::*;

pub(crate) use self::cell_run::CellRun;
use self::table::Table;
use crate::panels::assumptions::AssumptionList;
use crate::state::compare::Compare;
use crate::state::fixes::{FixFinder, other_changes};
use crate::state::search::OtherChange;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::flow::Only;
use crate::ui::shared::Shared;

/// Opens the list without a search for remedies.
#[component]
pub(super) fn WhatIfButton() -> impl IntoView {
    let (tabs, finder) = (OpenTab::from_context(), FixFinder::from_context());
    let open = move |_| {
        finder.forget();
        tabs.show(Tab::Fixes);
    };
    view! { <button id="open-fixes" type="button" class="chip" on:click=open>"Risks, and what if?"</button> }
}

#[component]
pub(super) fn Fixes() -> impl IntoView {
    let finder = FixFinder::from_context();
    let search = finder.search;
    on_cleanup(move || _ = finder.shown.try_set(None));
    let found = Memo::new(move |_| finder.found().unwrap_or_else(|| Shared::new(Default::default())));
    let has_remedies = Memo::new(move |_| finder.found().is_some() || search.is_running());
    let has_table = Memo::new(move |_| !found.read().rows.is_empty());
    view! {
        <div class="panel-head">
            <h2 class:visually-hidden=move || search.is_running()>{move || if has_remedies.get() { "What would fix this?" } else { "Risks, and what if?" }}</h2>
            <p id="fixes-status" class="hint" role="status">{search.progress}</p>
            <button type="button" id="fixes-search" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { finder.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
        </div>
        <p id="fixes-said">{move || found.read().summary.clone()}</p>
        <Only when=move || has_table.get()><Table found /></Only>
        <Only when=move || !has_remedies.get()><OtherChanges /></Only>
        <p id="fixes-caveats" class="hint">{move || found.read().notes.clone()}</p>
        <AssumptionList />
    }
}

#[component]
fn OtherChanges() -> impl IntoView {
    let changes = other_changes(Session::from_context());
    let item = |OtherChange { name, effect, numbers, risk, document }| {
        view! {
            <li>
                <p><b>{capitalised(&name)}</b></p>
                {(!risk.is_empty()).then(|| view! { <p class="risk">"Risk now: "{risk}</p> })}
                <p>{effect.clone()}</p>
                <p class="hint">{numbers}</p>
                {(!document.is_empty()).then(|| view! { <ChangeButtons name document result=effect /> })}
            </li>
        }
    };
    move || match changes.get() {
        Some(changes) => {
            view! { <ol class="otherwise">{changes.into_iter().map(item).collect_view()}</ol> }.into_any()
        }
        None => view! { <p class="hint" role="status">"Simulating…"</p> }.into_any(),
    }
}

/// The buttons that apply a changed `document`, or compare its run. `result` is shown once it is applied.
#[component]
fn ChangeButtons(name: String, document: String, #[prop(into)] result: Signal<String>) -> impl IntoView {
    let (finder, compare) = (FixFinder::from_context(), Compare::from_context());
    let labels = (format!("Apply: {name}"), format!("Compare: {name}"));
    let change = StoredValue::new((name, document));
    let apply = move |_| {
        let (name, document) = change.get_value();
        finder.apply(&name, &document, &result.get_untracked(), compare);
    };
    let compare = move |_| {
        let (name, document) = change.get_value();
        if let Ok(fixed) = Document::parse(&document) {
            finder.go_back();
            compare.edited(name, |document| *document = fixed);
        }
    };
    view! {
        <div class="chips">
            <button type="button" class="chip main" aria-label=labels.0 on:click=apply>"Apply"</button>
            <button type="button" class="chip" aria-label=labels.1 on:click=compare>"Compare"</button>
        </div>
    }
}

//! The tab Fixes: the remedies for the run, by their purpose. Without a search for them, it has the fixes for risky settings,
//! and the scenario without each fault or protection. Each can be applied, or compared with the current run.

use document::Document;
use leptos::prelude::*;

use crate::panels::assumptions::AssumptionList;
use crate::panels::code::SettingsText;
use crate::state::compare::Compare;
use crate::state::fixes::{FixFinder, other_changes};
use crate::state::search::{CodeSample, FixRow};
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};

/// Opens the list without a search for remedies.
#[component]
pub(super) fn WhatIfButton() -> impl IntoView {
    let (tabs, finder) = (OpenTab::from_context(), expect_context::<FixFinder>());
    let open = move |_| {
        finder.forget();
        tabs.show(Tab::Fixes);
    };
    view! { <button id="open-fixes" type="button" class="chip" on:click=open>"Risks, and what if?"</button> }
}

#[component]
pub(super) fn Fixes() -> impl IntoView {
    let finder: FixFinder = expect_context();
    let search = finder.search;
    let found = Memo::new(move |_| finder.found().unwrap_or_default());
    let others = other_changes(Session::from_context());
    let is_open = RwSignal::new(false);
    let has_remedies = Memo::new(move |_| finder.found().is_some() || search.is_running());
    let rows = move || {
        let are_remedies = has_remedies.get();
        let rows = if are_remedies { found.get().rows } else { others.get().unwrap_or_default() };
        let row = |fix: FixRow| {
            let is_alternative = are_remedies && fix.purpose.is_empty();
            view! { <Row fix is_alternative is_open /> }
        };
        rows.into_iter().map(row).collect_view()
    };
    let status =
        move || search.progress.get().or_else(|| others.read().is_none().then(|| "Simulating…".to_owned()));
    view! {
        <div class="panel-head">
            <h2>{move || if has_remedies.get() { "What would fix this?" } else { "Risks, and what if?" }}</h2>
            <button type="button" id="fixes-search" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { finder.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
        </div>
        <p id="fixes-status" class="hint status" role="status">{status}</p>
        <p id="fixes-said">{move || found.get().summary}</p>
        <ol class="otherwise">{rows}</ol>
        <p id="fixes-caveats" class="hint">{move || found.read().caveats.clone()}</p>
        <Show when=move || !found.read().details.is_empty()>
            <button type="button" id="fixes-more" class="chip" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>
                {move || if is_open.get() { "Show less" } else { "Show all details" }}
            </button>
            <p id="fixes-evidence" class="hint" hidden=move || !is_open.get()>{move || found.read().details.join(" ")}</p>
        </Show>
        <AssumptionList />
    }
}

#[component]
fn Row(fix: FixRow, is_alternative: bool, is_open: RwSignal<bool>) -> impl IntoView {
    let finder: FixFinder = expect_context();
    let compare = Compare::from_context();
    let changed = StoredValue::new(fix.clone());
    let FixRow {
        name,
        heading,
        purpose,
        precondition,
        samples,
        lines: [effect, price, limit],
        details,
        snippets,
        is_complete,
        risk,
        document,
    } = fix;
    let effect = move || if is_open.get() && !details.is_empty() { details.clone() } else { effect.clone() };
    let sample = |CodeSample { title, file, text }| {
        view! { <details class="more"><summary>"Code: "{title}</summary><SettingsText place=file text /></details> }
    };
    let apply = move |_| finder.apply(&changed.get_value(), compare);
    let compare = move |_| {
        let FixRow { name, document, .. } = changed.get_value();
        if let Ok(fixed) = Document::parse(&document) {
            compare.edited(name, |document| *document = fixed);
        }
    };
    let body = view! {
        <p class="effect">{effect}</p>
        <p class="hint">{price}</p>
        {(!is_alternative).then(|| view! { <p class="hint limit">{limit.clone()}</p> })}
        <p class="hint">{precondition}</p>
        {snippets.into_iter().map(|(place, text)| view! { <SettingsText place text /> }).collect_view()}
        {samples.into_iter().map(sample).collect_view()}
        <div class="chips" hidden=document.is_empty()>
            <button type="button" class="chip main" aria-label=format!("Apply: {name}") on:click=apply>"Apply"</button>
            <button type="button" class="chip" aria-label=format!("Compare: {name}") on:click=compare>"Compare"</button>
        </div>
    };
    if is_alternative {
        return view! {
            <li class="alternative" class:good=is_complete>
                <details prop:open=move || is_open.get()>
                    <summary>"Or: "<b>{heading}</b>" "<span class="hint limit">{limit}</span></summary>
                    {body}
                </details>
            </li>
        }
        .into_any();
    }
    view! {
        <li class:good=is_complete>
            {(!purpose.is_empty()).then(|| view! { <h3>{purpose}</h3> })}
            <p><b>{heading}</b></p>
            {(!risk.is_empty()).then(|| view! { <p class="risk">"Risk now: "{risk}</p> })}
            {body}
        </li>
    }
    .into_any()
}

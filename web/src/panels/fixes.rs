//! The tab Fixes: one list of changes. The remedies for the run come first, then the fixes for risky settings, and the
//! scenario without each fault or protection. Each can be applied, or compared with the current run.

use document::Document;
use leptos::prelude::*;

use crate::panels::assumptions::AssumptionList;
use crate::panels::code::SettingsText;
use crate::state::compare::Compare;
use crate::state::fixes::{FixFinder, other_changes};
use crate::state::search::FixRow;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};

/// Opens the list without a search for remedies.
#[component]
pub(super) fn WhatIfButton() -> impl IntoView {
    let tabs = OpenTab::from_context();
    view! { <button id="open-fixes" type="button" class="chip" on:click=move |_| tabs.show(Tab::Fixes)>"Risks, and what if?"</button> }
}

#[component]
pub(super) fn Fixes() -> impl IntoView {
    let finder: FixFinder = expect_context();
    let search = finder.search;
    let found = Memo::new(move |_| finder.found().unwrap_or_default());
    let others = other_changes(Session::from_context());
    let is_open = RwSignal::new(false);
    let remedies = move || {
        let row = |(place, fix)| view! { <Row fix is_first={place < explore::Fixes::FIRST} is_open /> };
        found.get().rows.into_iter().enumerate().map(row).collect_view()
    };
    let is_alone = Memo::new(move |_| found.read().rows.is_empty());
    // They follow the remedies, so they would move when those arrive.
    let awaits_remedies = Memo::new(move |_| is_alone.get() && search.is_running());
    let other_rows = move || {
        let is_new = |fix: &FixRow| found.read().rows.iter().all(|remedy| remedy.document != fix.document);
        let row = |fix| view! { <Row fix is_first=is_alone.get() is_open /> };
        let rows = if awaits_remedies.get() { None } else { others.get() };
        rows.into_iter().flatten().filter(is_new).map(row).collect_view()
    };
    let status =
        move || search.progress.get().or_else(|| others.read().is_none().then(|| "Simulating…".to_owned()));
    view! {
        <div class="panel-head">
            <h2>"What would fix this?"</h2>
            <button type="button" id="fixes-search" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { finder.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
        </div>
        <p id="fixes-status" class="hint status" role="status">{status}</p>
        <p id="fixes-said">{move || found.get().summary}</p>
        <ol class="otherwise">{remedies}{other_rows}</ol>
        <p id="fixes-caveats" class="hint">{move || found.read().caveats.clone()}</p>
        <Show when=move || !found.read().details.is_empty()>
            <button type="button" id="fixes-more" class="chip" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>
                {move || if is_open.get() { "Show less" } else { "All changes, with details" }}
            </button>
            <p id="fixes-evidence" class="hint" hidden=move || !is_open.get()>{move || found.read().details.join(" ")}</p>
        </Show>
        <AssumptionList />
    }
}

#[component]
fn Row(fix: FixRow, is_first: bool, is_open: RwSignal<bool>) -> impl IntoView {
    let finder: FixFinder = expect_context();
    let compare = Compare::from_context();
    let changed = StoredValue::new(fix.clone());
    let FixRow {
        name,
        heading,
        lines: [effect, price, limit],
        details: [full_effect, full_limit],
        snippets,
        is_complete,
        changed_lines,
        risk,
        document,
    } = fix;
    let either =
        |short: String, full: String| move || if is_open.get() { full.clone() } else { short.clone() };
    let apply = move |_| finder.apply(&changed.get_value(), compare);
    let compare = move |_| {
        let FixRow { name, document, .. } = changed.get_value();
        if let Ok(fixed) = Document::parse(&document) {
            compare.edited(name, |document| *document = fixed);
        }
    };
    view! {
        <li class:good=is_complete hidden=move || !is_first && !is_open.get()>
            <p><b>{heading}</b></p>
            {(!risk.is_empty()).then(|| view! { <p class="risk">"Risk now: "{risk}</p> })}
            <p class="effect">{either(effect, full_effect)}</p>
            <p class="hint">{price}</p>
            <p class="hint">{either(limit, full_limit)}</p>
            {(!changed_lines.is_empty()).then(|| view! { <pre class="changed-lines">{changed_lines.join("\n")}</pre> })}
            {snippets.into_iter().map(|(place, text)| view! { <SettingsText place text /> }).collect_view()}
            <div class="chips" hidden=document.is_empty()>
                <button type="button" class="chip main" aria-label=format!("Apply: {name}") on:click=apply>"Apply"</button>
                <button type="button" class="chip" aria-label=format!("Compare: {name}") on:click=compare>"Compare"</button>
            </div>
        </li>
    }
}

//! The tab Fixes: changes of the scenario that repair its run. Each can be applied, or compared with the
//! current run.

use document::Document;
use leptos::prelude::*;

use crate::panels::code::SettingsText;
use crate::state::compare::Compare;
use crate::state::fixes::FixFinder;
use crate::state::search::{FixList, FixRow};

#[component]
pub(super) fn Fixes() -> impl IntoView {
    let finder: FixFinder = expect_context();
    let search = finder.search;
    let found = Memo::new(move |_| finder.found());
    let is_open = RwSignal::new(false);
    let list = move |FixList { summary, details, rows }| {
        let row = |(place, fix)| view! { <Row fix is_first={place < explore::Fixes::FIRST} is_open /> };
        let more = (!details.is_empty()).then(|| view! {
            <button type="button" id="fixes-more" class="chip" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>
                {move || if is_open.get() { "Show less" } else { "All remedies, with details" }}
            </button>
            <p id="fixes-evidence" class="hint" hidden=move || !is_open.get()>{details.join(" ")}</p>
        });
        view! {
            <p>{summary}</p>
            <ol class="otherwise">{rows.into_iter().enumerate().map(row).collect_view()}</ol>
            {more}
        }
    };
    view! {
        <div class="panel-head">
            <h2>"What would fix this?"</h2>
            <button type="button" id="fixes-search" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { finder.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
        </div>
        <p id="fixes-status" class="hint status" role="status">{search.progress}</p>
        {move || found.get().map(list)}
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
        ..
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
            <p class="effect">{either(effect, full_effect)}</p>
            <p class="hint">{price}<br />{either(limit, full_limit)}</p>
            {snippets.into_iter().map(|(place, text)| view! { <SettingsText place text /> }).collect_view()}
            <div class="chips">
                <button type="button" class="chip main" aria-label=format!("Apply: {name}") on:click=apply>"Apply"</button>
                <button type="button" class="chip" aria-label=format!("Compare: {name}") on:click=compare>"Compare"</button>
            </div>
        </li>
    }
}

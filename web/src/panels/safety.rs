//! The tab "Is it safe?": the scenario and its remedies against faults, and then its risky settings and its assumptions.

use leptos::prelude::*;

use crate::panels::assumptions::AssumptionList;
use crate::panels::table::{ApplyButton, MarkTable};
use crate::state::cell::{Selection, TableKind};
use crate::state::conclusion::Conclusion;
use crate::state::fixes::FixFinder;
use crate::state::risks::{Risk, risks};
use crate::ui::flow::Only;
use crate::ui::signal::effect;
use crate::ui::unbroken::unbroken;

#[component]
pub(super) fn Safety() -> impl IntoView {
    let (finder, selection) = (FixFinder::from_context(), Selection::from_context());
    let (search, two_faults, table) = (finder.search, finder.two_faults, finder.table());
    let rested = Conclusion::from_context().rested;
    effect(move || {
        if rested.read().is_some() {
            untrack(|| finder.follow());
        }
    });
    on_cleanup(move || finder.leave());
    let is_busy = Signal::derive(move || search.is_running() || rested.read().is_none());
    let answer = move || match table.read().answer.as_str() {
        "" => "Is it safe?".to_owned(),
        answer => answer.to_owned(),
    };
    // A screen reader hears the cell that is selected, while the focus stays in the table.
    let selected = move || selection.shown.read().as_ref().map(|shown| shown.cell.basis.clone());
    view! {
        <div class="panel-head">
            <h2 id="fixes-answer" class:visually-hidden=move || search.is_running()>{answer}</h2>
            <p id="fixes-status" class="hint" role="status">{search.progress}</p>
            <button type="button" id="fixes-search" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { finder.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
        </div>
        <p id="fixes-applied" role="status">{move || finder.applied()}</p>
        <p id="fixes-said">{move || table.read().lead.clone()}</p>
        <Only when=move || !table.read().rows.is_empty()><MarkTable kind=TableKind::Remedies table is_busy /></Only>
        <p class="visually-hidden" role="status">{selected}</p>
        <Risks />
        <AssumptionList />
        <p id="fixes-caveats" class="hint">{move || table.read().notes.clone()}</p>
        <button type="button" id="two-faults" class="chip"
            on:click=move |_| if untrack(|| two_faults.is_running()) { two_faults.cancel() } else { finder.find_two_faults() }>
            {move || if two_faults.is_running() { "Cancel" } else { "Try two faults at once" }}
        </button>
        <p id="two-faults-said" class="hint" role="status">{move || finder.two_faults_status()}</p>
    }
}

#[component]
fn Risks() -> impl IntoView {
    let rested = Conclusion::from_context().rested;
    let all = Memo::new(move |_| rested.get().map(|open| risks(&open)).unwrap_or_default());
    let line = |Risk { is_error, text, fix }| {
        view! {
            <li class="risk" class:error=is_error>
                <p><b>{if is_error { "Error: " } else { "Risk: " }}</b>{unbroken(&text)}</p>
                {fix.map(|(name, document)| view! { <ApplyButton name document result=String::new() attr:class="chip" /> })}
            </li>
        }
    };
    view! { <ul id="risks" hidden=move || all.read().is_empty()>{move || all.get().into_iter().map(line).collect_view()}</ul> }
}

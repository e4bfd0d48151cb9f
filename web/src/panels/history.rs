//! The edit history as a tree: each revision with its change and its verdict. A click opens it.

use leptos::prelude::*;

use crate::state::compare::Compare;
use crate::state::history::{HistoryRow, STORED_REVISIONS};
use crate::state::session::Session;
use crate::ui::colours::tone_class;
use crate::ui::unbroken::unbroken;

/// Maximum number of rows.
const ROWS: usize = 100;

#[component]
pub(super) fn History() -> impl IntoView {
    let session = Session::from_context();
    let revisions = move || {
        session.document.track();
        session.run.track();
        session.history_rows(ROWS).into_iter().map(|row| view! { <Revision row /> }).collect_view()
    };
    let hint = format!(
        "Go back to any change and branch off. The last {STORED_REVISIONS} changes and the end of each branch are saved with the scenario."
    );
    view! {
        <p class="hint">{hint}</p>
        <ol class="tries">{revisions}</ol>
    }
}

#[component]
fn Revision(row: HistoryRow) -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let HistoryRow { nth, inset, skipped, summary } = row;
    let is_open = summary.is_none();
    let summary = summary.unwrap_or_else(|| session.summary());
    let can_compare = !is_open && !summary.is_of_draft();
    let skipped = match skipped {
        0 => None,
        1 => Some("1 more change".to_owned()),
        more => Some(format!("{more} more changes")),
    };
    let compare = move |_| {
        if let Some(other) = session.saved_revision(nth) {
            compare.edited(session.change_of(nth), |document| *document = other);
        }
    };
    let change = session.change_of(nth);
    let label = format!("Compare: {change}");
    view! {
        {skipped.map(|text| view! { <li class="hint">{text}</li> })}
        <li class=tone_class(summary.tone) data-revision=nth aria-current=is_open.then_some("true") prop:style=format!("--inset:{}", inset.min(12))>
            <button type="button" class="row-button" on:click=move |_| session.open_revision(nth)>
                <b>{unbroken(&change)}</b>" "<span>{summary.sentence}</span>
            </button>
            {can_compare.then(|| view! { " "<button type="button" class="chip" aria-label=label on:click=compare>"Compare"</button> })}
        </li>
    }
}

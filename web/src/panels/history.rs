//! The edit history as a tree: each revision with its change and its verdict. A click opens it.

use leptos::prelude::*;

use crate::state::compare::Compare;
use crate::state::history::HistoryRow;
use crate::state::session::{ClosedDocumentInfo, Session};
use crate::ui::colours::tone_class;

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
    let closed = move || {
        let all = session.closed_documents().into_iter().enumerate();
        let rows: Vec<_> = all.map(|(nth, document)| view! { <Closed nth document /> }).collect();
        (!rows.is_empty()).then(
            || view! { <p class="hint">"Other documents that you opened:"</p><ol class="tries">{rows}</ol> },
        )
    };
    view! {
        <p class="hint">"All changes are kept. Go back to any of them and branch off."</p>
        <ol class="tries">{revisions}</ol>
        {closed}
    }
}

#[component]
fn Revision(row: HistoryRow) -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let HistoryRow { nth, inset, skipped, summary } = row;
    let is_open = summary.is_none();
    let summary = summary.unwrap_or_else(|| session.summary());
    let skipped = match skipped {
        0 => None,
        1 => Some("1 more change".to_owned()),
        more => Some(format!("{more} more changes")),
    };
    let compare = move |_| {
        if let Some((summary, other)) = session.saved_revision(nth) {
            compare.edited(summary.change, |document| *document = other);
        }
    };
    let label = format!("Compare: {}", summary.change);
    view! {
        {skipped.map(|text| view! { <li class="hint">{text}</li> })}
        <li class=tone_class(summary.tone) data-revision=nth aria-current=is_open.then_some("true") prop:style=format!("--inset:{}", inset.min(12))>
            <button type="button" class="row-button" on:click=move |_| session.open_revision(nth)>
                <b>{summary.change}</b>" "<span>{summary.sentence}</span>
            </button>
            {(!is_open).then(|| view! { " "<button type="button" class="chip" aria-label=label on:click=compare>"Compare"</button> })}
        </li>
    }
}

#[component]
fn Closed(nth: usize, document: ClosedDocumentInfo) -> impl IntoView {
    let session = Session::from_context();
    let ClosedDocumentInfo { title, variant, headline } = document;
    let variant = variant.map(|name| format!(", {}", name.replace('-', " ")));
    view! {
        <li class=tone_class(headline.tone) data-closed=nth>
            <button type="button" class="row-button" on:click=move |_| session.reopen(nth)>
                <b>{title}{variant}</b>" "<span>{headline.sentence}</span>
            </button>
        </li>
    }
}

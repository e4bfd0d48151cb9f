//! The assumptions of a good result, each with a button that shows the run without it.

use document::Path;
use leptos::prelude::*;

use crate::state::conclusion::Conclusion;
use crate::state::search::{AssumptionRow, Report, Task, UserSearch};
use crate::state::session::Session;
use crate::ui::signal::effect;

/// Number of inputs above which the budget of their test would not suffice.
const INPUTS_MAX: u64 = 100_000;

/// Tests the assumptions for as long as it is shown.
#[component]
pub(super) fn AssumptionList() -> impl IntoView {
    let session = Session::from_context();
    let rested = Conclusion::from_context().rested;
    let (search, rows) = (UserSearch::new(session), RwSignal::new(Vec::new()));
    effect(move || {
        rows.set(Vec::new());
        let Some(open) = rested.get() else { return };
        let run = session.run.get_untracked();
        if !run.assessment.is_unsafe && run.stopped_at.is_none() && run.inputs_taken <= INPUTS_MAX {
            search.run(Task::Assumptions { document: open.document.to_toml() }, move |report| {
                if let Report::Assumptions(found) = report {
                    rows.set(found);
                }
            });
        }
    });
    let row = move |AssumptionRow { sentence, otherwise, edits }| {
        let edits: Vec<_> = edits.into_iter().map(|(path, value)| (Path::parse(&path), value)).collect();
        let try_without = move |_| {
            session.commit(&edits);
            session.fit();
        };
        view! {
            <p class="assumption" hidden=move || session.hides_result()>
                <b>{sentence}</b>" Without that: "{otherwise}" "
                <button type="button" class="chip" on:click=try_without>"Try without"</button>
            </p>
        }
    };
    move || rows.get().into_iter().map(row).collect_view()
}

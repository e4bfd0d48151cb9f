//! "Break it": searches for faults that do damage, and adds them to the document.

use document::model::FaultKind;
use document::text::{count, join_words};
use explore::{Bounds, CounterexampleSearch, SearchResult};
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;

use crate::reactive::{State, memo, on, text};
use crate::search::{UserSearch, run_slice};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;

/// Maximum number of simulations: some seconds.
const BUDGET: u64 = 4_000;
/// Maximum number of their steps, for scenarios with long runs.
const STEPS: u64 = explore::STEPS_MAX / 4;

/// Button, limits, progress and result of the search.
#[component]
pub(super) fn BreakIt() -> impl IntoView {
    let session = Session::from_context();
    let search = UserSearch::new(session);
    // The result in words, and the document to which it belongs.
    let result: State<Option<(Shared<ValidDocument>, String)>> = State::new(None);
    let most = NodeRef::<html::Select>::new();
    let progress = memo(move || search.progress());
    let pressed = on(move |_: MouseEvent| {
        if progress.with_untracked(Option::is_some) {
            return search.cancel();
        }
        let faults = most.get_untracked().and_then(|most| most.value().parse().ok()).unwrap_or(1);
        let checked = session.document.get_untracked();
        let tell = move |text: String| result.set(Some((session.document.get_untracked(), text)));
        let bounds = Bounds { faults, budget: BUDGET, ..Bounds::default() };
        match CounterexampleSearch::new(&checked.document, bounds).map(|search| search.with_budget(STEPS)) {
            Ok(mut counterexamples) => search.start(move || {
                if run_slice(|| counterexamples.advance(1)) {
                    tell(finish(session, &counterexamples.result()));
                    return None;
                }
                Some(counterexamples.progress())
            }),
            Err(problems) => tell(problems.to_string()),
        }
    });
    let said = text(move || {
        let result = || result.get().filter(|(of, _)| *of == session.document.get());
        progress.get().or_else(|| result().map(|(_, text)| text)).unwrap_or_default()
    });
    let kinds: Vec<String> =
        Bounds::default().kinds.into_iter().map(|kind: FaultKind| kind.text().plural.to_owned()).collect();
    let hint = format!(
        "Searches for {} that do damage, at any time and on any process. The scenario's own faults are disabled. Undo restores them.",
        join_words(&kinds, "or")
    );
    view! {
        <details id="break" class="palette">
            <summary>"Break it"</summary>
            <div>
                <p class="hint">{hint}</p>
                <div class="chips">
                    <button type="button" id="break-it" class="chip" on:click=pressed>
                        {text(move || if progress.with(Option::is_some) { "Cancel".into() } else { "Search".into() })}
                    </button>
                    <label>
                        "with "
                        <select id="break-faults" node_ref=most>
                            <option value="1">"one fault"</option>
                            <option value="2" selected>"up to 2 faults"</option>
                            <option value="3">"up to 3 faults"</option>
                        </select>
                    </label>
                </div>
                <p id="break-said" role="status">{said}</p>
            </div>
        </details>
    }
}

/// Adds the faults that were found to the document, as one undo step. Returns the result in words.
fn finish(session: Session, result: &SearchResult) -> String {
    let runs = count(result.runs);
    let notes = result.notes().join(" ");
    let Some(found) = result.found.as_ref().or(result.concurrent.as_ref()) else {
        return format!("{} {notes}", result.sentence());
    };
    let is_longer =
        session.document.get_untracked().document.get("duration") != found.document.get("duration");
    session.commit_change(&|document| {
        document.clone_from(&found.document);
        Ok(())
    });
    session.selected_fault.set(found.faults.first().cloned());
    let answer = match found.faults.len() {
        _ if result.found.is_none() => result.sentence(),
        0 => "The scenario does damage without any fault.".to_owned(),
        1 => format!("Found after {runs} simulations: one fault is enough."),
        faults => format!("Found after {runs} simulations: {faults} faults do damage together."),
    };
    let longer = if is_longer { " The scenario now runs longer, to show it." } else { "" };
    format!("{answer}{longer} {notes}")
}

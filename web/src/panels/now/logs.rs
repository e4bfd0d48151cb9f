//! The servers' logs, while a step is about one.

use kernel::SimTime;
use leptos::prelude::*;
use scenario::Run;
use scenario::system::{entry_in_question, log_table};
use timeline::now::layout_of_logs;

use super::picture::Picture;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::flow::Only;

/// Returns the instant at which the next leader takes over. During a drag, no step may state it.
fn new_leader(run: &Run) -> SimTime {
    let first_change = || run.facts.leader_terms.get(1).map_or(run.end(), |term| term.from);
    entry_in_question(run).map_or_else(first_change, |question| question.new_leader)
}

/// They show the instant of the playhead, and the deciding one while that rests. During a drag, they show the election.
#[component]
pub(crate) fn Logs() -> impl IntoView {
    let (session, playback) = (Session::from_context(), Playback::from_context());
    // The steps below would jump if the logs came and went in the user's hand.
    let is_shown = Memo::new(move |before: Option<&bool>| match before {
        Some(before) if session.is_dragging() => *before,
        Some(_) | None => !session.hides_result() && entry_in_question(&session.run.read()).is_some(),
    });
    let picture = move || {
        let table = Memo::new(move |_| {
            let run = session.live_run.get();
            let at = if session.is_dragging() {
                Some(new_leader(&run))
            } else if session.shows_playhead.get() || playback.is_running.get() {
                Some(session.at())
            } else {
                entry_in_question(&run).map(|question| question.decided)
            };
            at.and_then(|at| log_table(&run, at)).unwrap_or_default()
        });
        let layout = move |options| layout_of_logs(&table.read(), &options);
        view! {
            <div id="logs">
                <Picture layout label="The servers' logs" text_id="logs-text" />
                <p id="logs-text" class="visually-hidden">{move || table.read().text()}</p>
            </div>
        }
    };
    view! { <Only when=move || is_shown.get()>{picture}</Only> }
}

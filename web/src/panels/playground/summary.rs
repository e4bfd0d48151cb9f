//! The end of the playground: what each repair stops, the cards that were not needed, and where to go next.

use explore::{PLAYGROUND, PlaygroundGoal};
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::panels::learn::ESSAY;
use crate::panels::new_scenario::NewDialog;
use crate::state::lesson::Playground;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::download::{copied, is_saved_page};

/// Each repair with what it stops, and what it does not. The tests of `explore` have a run for each statement.
const LESSONS: [(&str, &str); 5] = [
    (
        "A check before the write",
        " stops a worker that is already late, but not one that pauses after the check.",
    ),
    ("A longer lease and renewals", " get through a short pause, but not through a long one."),
    (
        "A fence",
        " stops a stale write, but only once it has seen a higher token. So raise it before reading.",
    ),
    ("Tokens from etcd", " keep rising after a failover, as a fence needs, but not after a restored backup."),
    (
        "An idempotency key",
        " stops a second charge, also from a repeated call, but only while the provider remembers the key.",
    ),
];

#[component]
pub(super) fn Summary(handle: DialogHandle, new: NewDialog) -> impl IntoView {
    let status = RwSignal::new(String::new());
    let describe = move |_| {
        handle.close();
        new.open();
    };
    let share = move |_| {
        let address = window().location().href().unwrap_or_default();
        let page = address.split('#').next().unwrap_or_default();
        let link = format!("{page}#v=1&story={PLAYGROUND}&tab=goal,{}", PlaygroundGoal::ALL[0].name);
        spawn_local(async move {
            status.set(if copied(&link).await {
                "Link copied.".to_owned()
            } else {
                format!("Copy this link: {link}")
            });
        });
    };
    let unneeded = Playground::from_context().unneeded;
    let of_goal = move |goal: usize| {
        Some(format!("To pass goal {}, you did not need {}. ", goal + 1, unneeded.names(goal)?))
    };
    let unneeded_cards = move || (0..PlaygroundGoal::ALL.len()).filter_map(of_goal).collect::<String>();
    view! {
        <Dialog id="playground-summary" title="What each repair stops" handle>
            <ul>{LESSONS.map(|(repair, effect)| view! { <li><b>{repair}</b>{effect}</li> })}</ul>
            <p id="playground-unneeded" aria-live="polite">{unneeded_cards}</p>
            <div class="chips">
                <button id="playground-own" type="button" class="chip main" on:click=describe>"Describe your own system"</button>
                {(!is_saved_page()).then(|| view! { <a class="chip" href=ESSAY>"Read the essay"</a> })}
                <button id="playground-share" type="button" class="chip" on:click=share>"Copy a link to the playground"</button>
            </div>
            <p class="hint" role="status">{status}</p>
        </Dialog>
    }
}

//! "New": creates a scenario from the answers to four questions.

use document::new_document::{Answer, Answers, INCIDENTS, LOCKS, STORES, WORKERS_MAX};
use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;

use crate::state::session::Session;
use crate::ui::options::Options;

/// Number of the chosen answer to each question. The number of workers counts from 0, too.
type Chosen = [usize; 4];

const QUESTIONS: [(&str, &str); 4] = [
    ("new-lock", "Which lock?"),
    ("new-store", "What does it protect?"),
    ("new-workers", "How many workers?"),
    ("new-incident", "What went wrong?"),
];
const LOCK: usize = 0;
const STORE: usize = 1;
const INCIDENT: usize = 3;

fn answers([lock, store, workers, incident]: Chosen) -> Option<Answers> {
    Some(Answers {
        lock: LOCKS.get(lock)?,
        store: STORES.get(store)?,
        workers: workers + 1,
        incident: INCIDENTS.get(incident)?,
    })
}

fn is_possible(chosen: Chosen) -> bool {
    answers(chosen).is_some_and(|answers| answers.document().is_ok())
}

/// Returns title and explanation of each answer to a question.
fn texts(question: usize) -> Vec<(String, &'static str)> {
    fn of<T>(answers: &[Answer<T>]) -> Vec<(String, &'static str)> {
        answers.iter().map(|answer| (answer.title.to_string(), answer.about)).collect()
    }
    match question {
        LOCK => of(LOCKS),
        STORE => of(STORES),
        INCIDENT => of(INCIDENTS),
        _ => (1..=WORKERS_MAX).map(|count| (count.to_string(), "")).collect(),
    }
}

/// Returns the possible answers to a question. The store depends on the lock, and the incident on all other
/// answers.
fn possible(question: usize, mut chosen: Chosen) -> Vec<usize> {
    if question == LOCK {
        chosen[STORE] = 0; // This store fits every lock.
    }
    if question != INCIDENT {
        chosen[INCIDENT] = INCIDENTS.len() - 1; // "Nothing yet" is always possible.
    }
    let is_possible = |answer: &usize| {
        chosen[question] = *answer;
        is_possible(chosen)
    };
    (0..texts(question).len()).filter(is_possible).collect()
}

/// The dialog and the button that opens it.
#[component]
pub(crate) fn NewScenario() -> impl IntoView {
    let session = Session::from_context();
    let dialog = NodeRef::<html::Dialog>::new();
    let chosen: RwSignal<Chosen> = RwSignal::new([0, 0, 1, 0]);
    // The possible answers require reading a document for each: find them when the dialog opens.
    let is_open = RwSignal::new(false);
    let open = move |_: MouseEvent| {
        is_open.set(true);
        if let Some(dialog) = dialog.get_untracked() {
            // Cannot fail: the dialog is in the page and closed.
            let _ = dialog.show_modal();
        }
    };
    let close = move || {
        if let Some(dialog) = dialog.get_untracked() {
            dialog.close();
        }
    };
    let create = move |_: MouseEvent| {
        if let Some(Ok(document)) = answers(chosen.get_untracked()).map(|answers| answers.document()) {
            session.open_new(document.text());
        }
        close();
    };
    view! {
        <button id="new-open" class="chip" type="button" aria-haspopup="dialog" on:click=open>"New"</button>
        <dialog id="new" aria-labelledby="new-title" node_ref=dialog>
            <h2 id="new-title" tabindex="-1" autofocus>"New scenario"</h2>
            <Show when=move || is_open.get()>{(0..QUESTIONS.len()).map(|nth| view! { <Question nth chosen /> }).collect_view()}</Show>
            <p class="hint">"Everything else starts with the defaults of the real product. You can change it under Setup."</p>
            <div class="chips">
                <button id="new-create" class="chip main" type="button" on:click=create>"Create"</button>
                <button class="chip" type="button" on:click=move |_: MouseEvent| close()>"Cancel"</button>
            </div>
        </dialog>
    }
}

#[component]
fn Question(nth: usize, chosen: RwSignal<Chosen>) -> impl IntoView {
    let (id, title) = QUESTIONS[nth];
    let options = Memo::new(move |_| {
        let texts = texts(nth);
        possible(nth, chosen.get())
            .into_iter()
            .map(|answer| (answer.to_string(), texts[answer].0.clone()))
            .collect()
    });
    let about = move || texts(nth)[chosen.get()[nth]].1.to_string();
    let changed = move |answer: String| {
        let mut now = chosen.get_untracked();
        now[nth] = answer.parse().unwrap_or_default();
        // Replace the later answers that are not possible any more.
        for later in [STORE, INCIDENT] {
            let possible = possible(later, now);
            if !possible.contains(&now[later]) {
                now[later] = possible.first().copied().unwrap_or_default();
            }
        }
        chosen.set(now);
    };
    view! {
        <label for=id>
            <b>{title}</b>
            <Options id options chosen=Signal::derive(move || chosen.get()[nth].to_string()) on_choose=changed />
            <span class="hint">{about}</span>
        </label>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A change of any answer leads to a document.
    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn there_are_always_possible_answers() {
        for (store, answer) in STORES.iter().enumerate() {
            assert_eq!(possible(LOCK, [0, store, 0, 0]).len(), LOCKS.len(), "{}", answer.title);
        }
        for (lock, answer) in LOCKS.iter().enumerate() {
            let stores = possible(STORE, [lock, 0, 1, 0]);
            assert!(stores.contains(&0), "{}", answer.title);
            for store in stores {
                assert!(possible(INCIDENT, [lock, store, 1, 0]).len() > 2, "{}", answer.title);
            }
        }
    }
}

//! "New": creates a scenario from the answers to five questions.

use document::new_document::{Answer, Answers, INCIDENTS, LOCKS, STORES, WORKERS_MAX};
use document::{Document, Dur};
use leptos::prelude::*;

use crate::state::session::Session;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::format::normalize_duration;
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

/// Replaces an answer, and the later ones that are not possible any more.
fn with_answer(mut chosen: Chosen, question: usize, answer: usize) -> Chosen {
    chosen[question] = answer;
    for later in [STORE, INCIDENT] {
        let possible = possible(later, chosen);
        if !possible.contains(&chosen[later]) {
            chosen[later] = possible.first().copied().unwrap_or_default();
        }
    }
    chosen
}

/// Creates the document. `job` is the text of the field; an empty one stands for the usual duration.
fn document(answers: Answers, job: &str) -> Result<Document, String> {
    match job.trim() {
        job if job.is_empty() || answers.usual_job().is_none() => answers.document(),
        job => answers.document_with_job(normalize_duration(job).parse::<Dur>()?.0),
    }
    .map_err(|problems| problems.to_string())
}

/// The dialog's state.
#[derive(Clone, Copy)]
pub(super) struct NewDialog {
    pub(super) handle: DialogHandle,
    chosen: RwSignal<Chosen>,
}

impl NewDialog {
    pub(super) fn new() -> Self {
        Self { handle: DialogHandle::new(), chosen: RwSignal::new([0, 0, 1, 0]) }
    }

    /// Opens the dialog with the lock of this index.
    pub(super) fn open_with(self, lock: usize) {
        self.chosen.set(with_answer(self.chosen.get_untracked(), LOCK, lock));
        self.handle.open();
    }
}

#[component]
pub(super) fn NewScenario(new: NewDialog) -> impl IntoView {
    let session = Session::from_context();
    let NewDialog { handle, chosen } = new;
    let (job, problem) = (RwSignal::new(String::new()), RwSignal::new(None));
    let usual = move || answers(chosen.get()).and_then(|answers| answers.usual_job());
    let create = move || match answers(chosen.get_untracked())
        .map(|answers| document(answers, &job.get_untracked()))
    {
        Some(Ok(document)) => {
            session.open_new(document.text());
            handle.close();
        }
        other => problem.set(other.and_then(Result::err)),
    };
    let hint = move || match (problem.get(), usual()) {
        (Some(problem), _) => problem,
        (None, Some(_)) => "The time for which one worker holds the lock, such as 45s or 10m.".to_owned(),
        (None, None) => "A leader works until it loses the lock.".to_owned(),
    };
    let typed = move |event| {
        job.set(event_target_value(&event));
        problem.set(None);
    };
    view! {
        <Dialog id="new" title="New scenario" handle>
            <form on:submit=move |event| { event.prevent_default(); create(); }>
                {(0..QUESTIONS.len()).map(|nth| view! { <Question nth chosen /> }).collect_view()}
                <label for="new-job">
                    <b>"How long does the job take?"</b>
                    <input id="new-job" type="text" autocomplete="off" spellcheck="false" on:input=typed
                        disabled=move || usual().is_none() placeholder=move || usual().map(|job| Dur(job).to_string())
                        aria-invalid=move || problem.read().is_some().to_string() />
                    <span id="new-job-hint" class="hint" aria-live="polite">{hint}</span>
                </label>
                <p class="hint">"Everything else starts with the defaults of the real product. You can change it under Setup."</p>
                <div class="chips"><button id="new-create" class="chip main" type="submit">"Create"</button></div>
            </form>
        </Dialog>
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
        chosen.set(with_answer(chosen.get_untracked(), nth, answer.parse().unwrap_or_default()))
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

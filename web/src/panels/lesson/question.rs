//! A question or a task of a lesson: what to do, then the result with an explanation.

use document::model::{Ask, Task};
use leptos::prelude::*;

use crate::state::lesson::Answer;

/// A task, with its explanation if it is complete.
#[component]
pub(super) fn TaskView(task: Task, is_complete: bool, #[prop(into)] solve: Callback<()>) -> impl IntoView {
    let goal = view! { <p class="lesson-question">{task.goal}</p> };
    if is_complete {
        return view! { <div class="lesson-outcome good" tabindex="-1">{goal}<p><b>"Done. "</b>{task.explanation}</p></div> }.into_any();
    }
    view! {
        {goal}
        <div class="lesson-buttons">
            <button type="button" class="chip" data-do="solve" on:click=move |_| solve.run(())>"Show solution"</button>
        </div>
    }
    .into_any()
}

#[component]
pub(crate) fn OpenQuestion(ask: Ask, #[prop(into)] give: Callback<Answer>) -> impl IntoView {
    let chosen = RwSignal::new(None);
    let is_reminded = RwSignal::new(false);
    let option = move |(nth, text): (usize, String)| {
        view! {
            <label class="lesson-option">
                <input type="radio" name="lesson-option" value=nth prop:checked=move || chosen.get() == Some(nth)
                    on:change=move |_| chosen.set(Some(nth)) />
                <span>{text}</span>
            </label>
        }
    };
    let check = move |_| match chosen.get_untracked() {
        Some(nth) => give.run(Answer::Chosen(nth)),
        None => is_reminded.set(true),
    };
    view! {
        <fieldset><legend>{ask.question}</legend>{ask.options.into_iter().enumerate().map(option).collect_view()}</fieldset>
        <div class="lesson-buttons">
            <button type="button" class="chip main" data-do="predict" on:click=check>"Check my answer"</button>
            <button type="button" class="chip" data-do="show" on:click=move |_| give.run(Answer::Solution)>"Show answer"</button>
        </div>
        <p class="hint lesson-reminder">{move || (is_reminded.get() && chosen.get().is_none()).then_some("Choose an answer first.")}</p>
    }
}

/// A question with its solution.
#[component]
pub(crate) fn Answered(ask: Ask, answer: Answer) -> impl IntoView {
    let right = ask.options.iter().position(|option| *option == ask.answer);
    let (class, verdict) = match answer {
        Answer::Chosen(nth) if Some(nth) == right => ("good", "Correct. "),
        Answer::Chosen(_) => ("bad", "Not quite. "),
        Answer::Solution | Answer::Done => ("plain", ""),
    };
    let option = |(nth, text): (usize, String)| {
        let (class, mark) = match (Some(nth) == right, answer == Answer::Chosen(nth)) {
            (true, true) => ("right", " (correct, your answer)"),
            (true, false) => ("right", " (correct)"),
            (false, true) => ("wrong", " (your answer)"),
            (false, false) => ("other", ""),
        };
        view! { <li class=class>{text}<span class="hint">{mark}</span></li> }
    };
    view! {
        <div class=format!("lesson-outcome {class}") tabindex="-1">
            <p class="lesson-question">{ask.question}</p>
            <ul>{ask.options.into_iter().enumerate().map(option).collect_view()}</ul>
            <p><b>{verdict}</b>{ask.explanation}</p>
        </div>
    }
}

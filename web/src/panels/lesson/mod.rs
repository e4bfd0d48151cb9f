//! The lesson's panel: text and question of the current step, and the buttons Back and Next.

pub(crate) mod question;

use document::Path;
use leptos::html;
use leptos::prelude::*;
use scenario::LESSONS;

use crate::panels::field::SettingFields;
use crate::state::lesson::{Answer, Lesson};
use crate::ui::focus::focus_in;
use crate::ui::signal::effect;
use question::{Answered, OpenQuestion, TaskView};

/// The panel. Hidden while the lesson is closed.
#[component]
pub(crate) fn LessonPanel() -> impl IntoView {
    let lesson = Lesson::from_context();
    let place = NodeRef::<html::Div>::new();
    let step = Memo::new(move |_| if lesson.is_open.get() { lesson.step() } else { (0, None) });
    let is_complete = Memo::new(move |_| lesson.is_open.get() && lesson.is_task_complete());
    effect(move || {
        if is_complete.get() {
            lesson.answer(Answer::Done);
        }
    });
    let answer = Memo::new(move |_| lesson.given_answer());
    let give = move |answer: Answer| {
        lesson.answer(answer);
        // The answer replaces the focused question: move the focus to the answer.
        request_animation_frame(move || focus(place, ".lesson-outcome"));
    };
    let asked = move || {
        let (_, step) = step.get();
        let step = step?;
        if let Some(task) = step.task {
            let solve = move || {
                lesson.solve();
                request_animation_frame(move || focus(place, ".lesson-outcome"));
            };
            return Some(
                view! { <TaskView task is_complete=answer.get() == Some(Answer::Done) solve /> }.into_any(),
            );
        }
        let ask = step.ask?;
        Some(match answer.get() {
            Some(answer) => view! { <Answered ask answer /> }.into_any(),
            None => view! { <OpenQuestion ask give /> }.into_any(),
        })
    };
    let task_paths = Memo::new(move |_| {
        Some(step.get().1?.task?.solution.iter().map(|(path, _)| Path::parse(path)).collect::<Vec<_>>())
    });
    let nth = move || step.with(|(nth, _)| *nth);
    let is_last = move || nth() + 1 >= lesson.count();
    let say = move || step.with(|(_, step)| step.as_ref().map_or_else(String::new, |step| step.text.clone()));
    let progress = move || format!("{} of {}", nth() + 1, lesson.count());
    let has_next_lesson = move || lesson.place_in_course().is_some_and(|place| place + 1 < LESSONS.len());
    let back = move |_| untrack(nth).checked_sub(1).into_iter().for_each(|before| lesson.go(before));
    let ahead = move |_| {
        if lesson.awaits_answer.get_untracked() {
            focus(place, "input");
        } else if !untrack(is_last) {
            lesson.go(untrack(nth) + 1);
        } else if untrack(has_next_lesson) {
            lesson.open_next();
        } else {
            lesson.start_over();
        }
    };
    let ahead_label = move || {
        if !is_last() {
            "Next"
        } else if has_next_lesson() {
            "Next lesson"
        } else {
            "Start over"
        }
    };
    let title = move || match lesson.place_in_course() {
        Some(place) => format!("Lesson {} of {}", place + 1, LESSONS.len()),
        None => "Lesson".to_string(),
    };
    view! {
        <section id="lesson" class="panel lesson" class:brief=move || lesson.is_brief() aria-labelledby="lesson-title" hidden=move || !lesson.is_open.get()
            prop:scrollTop=move || step.with(|_| 0)>
            <div class="lesson-head">
                <h2 id="lesson-title">{title}</h2>
                <span id="lesson-progress" class="hint" aria-label="Step">{progress}</span>
                <button id="lesson-leave" class="chip" type="button" on:click=move |_| lesson.open(false)>"Exit lesson"</button>
            </div>
            <p class="lesson-astray" role="status" hidden=move || !lesson.is_open.get() || !lesson.is_scenario_changed()>
                "You have changed the scenario. This step describes the original. "
                <button id="lesson-return" class="chip" type="button" on:click=move |_| lesson.restore_original()>
                    "Restore original"
                </button>
            </p>
            <p id="lesson-say" aria-live="polite">{say}</p>
            <div id="lesson-ask" aria-live="polite" node_ref=place>{asked}</div>
            {move || task_paths.get().map(|paths| view! { <SettingFields paths /> })}
            <div class="lesson-buttons">
                <button id="lesson-back" class="chip" type="button" disabled=move || nth() == 0 on:click=back>"Back"</button>
                <button id="lesson-on" class="chip main" type="button"
                    aria-disabled=move || lesson.awaits_answer.get().to_string() on:click=ahead>{ahead_label}</button>
            </div>
        </section>
    }
}

fn focus(place: NodeRef<html::Div>, what: &str) {
    if let Some(place) = place.get_untracked() {
        focus_in(&place, what);
    }
}

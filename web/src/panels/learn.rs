//! The dialog "Learn": the playground, the lessons in their order with a mark on those that are finished, and the essay.

use leptos::prelude::*;
use scenario::{CourseLesson, LESSONS};

use crate::state::lesson::{Lesson, Playground};
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::download::is_saved_page;

/// Address of the book, whose front page is the essay.
pub(super) const ESSAY: &str = "docs/";

#[component]
pub(super) fn Learn(handle: DialogHandle) -> impl IntoView {
    let (lesson, playground) = (Lesson::from_context(), Playground::from_context());
    let row = move |&CourseLesson { story: name, question, .. }: &CourseLesson| {
        let open = move |_| {
            lesson.start(name);
            handle.close();
        };
        view! {
            <li data-story=name>
                <button type="button" class="row-button" data-do="lesson" on:click=open>
                    {question}<b class="finished" hidden=move || !lesson.is_finished(name)>" ✓ finished"</b>
                </button>
            </li>
        }
    };
    let play = move |_| {
        playground.open();
        handle.close();
    };
    let open_own = move |_| {
        lesson.open(true);
        handle.close();
    };
    view! {
        <Dialog id="learn" title="Learn" handle>
            <h3>"Try it"</h3>
            <p class="hint">"Break a healthy system with a pause, a clock and a failover. Then repair it."</p>
            <button id="playground-open" type="button" class="chip main" on:click=play>"Open the playground"</button>
            {(!is_saved_page()).then(|| view! {
                <h3>"Read"</h3>
                <p>"The essay "<a id="essay" href=ESSAY>"Leases and fencing tokens"</a>", about 10 minutes."</p>
            })}
            <h3>"Take the lessons"</h3>
            <p class="hint">{format!("{} lessons, about an hour in all. The first one needs no knowledge of locks.", LESSONS.len())}</p>
            <button id="lesson-open" type="button" class="chip" hidden=move || !lesson.exists() on:click=open_own>"Lesson of the open scenario"</button>
            <ol id="course">{LESSONS.iter().map(row).collect_view()}</ol>
        </Dialog>
    }
}

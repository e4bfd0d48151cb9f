//! The dialog "Course": the lessons in their order, with a mark on those that are finished.

use leptos::prelude::*;
use scenario::COURSE;

use crate::state::catalog::title_of;
use crate::state::lesson::Lesson;
use crate::ui::dialog::{Dialog, DialogHandle};

/// Address of the book, whose front page is the essay.
pub(super) const ESSAY: &str = "docs/";

#[component]
pub(super) fn Course(handle: DialogHandle) -> impl IntoView {
    let lesson = Lesson::from_context();
    let row = move |name: &'static str| {
        let open = move |_| {
            lesson.start(name);
            handle.close();
        };
        view! {
            <li data-story=name>
                <button type="button" class="row-button" data-do="lesson" on:click=open>
                    {title_of(name)}<b class="finished" hidden=move || !lesson.is_finished(name)>" ✓ finished"</b>
                </button>
            </li>
        }
    };
    view! {
        <Dialog id="course" title="Course" handle>
            <p class="hint">{format!("{} lessons with questions, about an hour in all. The first one needs no knowledge of locks.", COURSE.len())}</p>
            <ol>{COURSE.into_iter().map(row).collect_view()}</ol>
            <p>"To read instead: the essay "<a href=ESSAY>"Leases and fencing tokens"</a>", about 12 minutes."</p>
        </Dialog>
    }
}

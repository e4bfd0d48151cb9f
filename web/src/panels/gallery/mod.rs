//! Gallery of the built-in stories: a card for each, with its picture and its verdict.

mod cards;
mod previews;

use leptos::ev::MouseEvent;
use leptos::html;
use leptos::prelude::*;
use web_sys::Element;

use crate::state::catalog::{StoryInfo, books};
use crate::state::lesson::Lesson;
use crate::state::session::{Choice, Session};
use cards::{Card, Course};
use previews::Previews;

/// State that the parts of the gallery share.
#[derive(Clone, Copy)]
struct GalleryContext {
    session: Session,
    lesson: Lesson,
    dialog: NodeRef<html::Dialog>,
    previews: Previews,
    /// Words that the user searches for, in lower case.
    words: RwSignal<String>,
}

impl GalleryContext {
    fn close(self) {
        self.dialog.get_untracked().into_iter().for_each(|dialog| dialog.close());
    }

    /// Opens a story, or its lesson. Keeps the edits if the story is already open.
    fn choose(self, story: &str, is_lesson: bool) {
        if self.session.choice.with_untracked(|choice| choice.story != story) {
            self.session.choose(&Choice { story: story.to_string(), variant: None });
        }
        if is_lesson {
            self.lesson.open(true);
        }
        self.close();
    }

    /// Returns true if a story's card contains all words of the search.
    fn finds(self, place: usize) -> bool {
        let words = self.words.read();
        if words.trim().is_empty() {
            return true;
        }
        let verdict = self.previews.get(place).map(|preview| preview.sentence.clone()).unwrap_or_default();
        let text = books(|books| {
            let StoryInfo { title, about, keywords, subject, kinds, .. } = &books[place];
            format!("{subject} {title} {about} {kinds} {verdict} {keywords}").to_lowercase()
        });
        words.split_whitespace().all(|word| text.contains(word))
    }
}

/// The gallery's dialog and the button that opens it. The browser traps the focus in the dialog,
/// closes it on Escape, and returns the focus to the button.
#[component]
pub(super) fn Gallery() -> impl IntoView {
    let dialog = NodeRef::<html::Dialog>::new();
    let (session, lesson) = (Session::from_context(), Lesson::from_context());
    let ctx = GalleryContext {
        session,
        lesson,
        dialog,
        previews: Previews::new(dialog),
        words: RwSignal::default(),
    };
    let was_opened = RwSignal::new(false);
    let open = move |_| {
        was_opened.set(true);
        // Cannot fail: the dialog is in the page and closed.
        let _ = dialog.get_untracked().map(|dialog| dialog.show_modal());
        ctx.previews.opened.notify();
        ctx.previews.simulate_next();
    };
    let click = move |event: MouseEvent| {
        // A click on the backdrop has the dialog itself as its target.
        if event_target::<Element>(&event).id() == "gallery" {
            ctx.close();
        }
    };
    let finds_none = move || !(0..scenario::stories().len()).any(|place| ctx.finds(place));
    view! {
        <button id="gallery-open" class="chip" type="button" title="The course, and all scenarios" aria-haspopup="dialog" on:click=open>"Course"</button>
        <dialog id="gallery" aria-labelledby="gallery-title" node_ref=dialog on:click=click>
            <div class="gallery">
                <div class="gallery-head">
                    <h2 id="gallery-title" tabindex="-1" autofocus>"All scenarios"</h2>
                    <label>
                        <span class="visually-hidden">"Search scenarios"</span>
                        <input id="gallery-filter" type="search" placeholder="k8s, cron …" autocomplete="off"
                            on:input=move |event| ctx.words.set(event_target_value(&event).to_lowercase()) />
                    </label>
                    <button id="gallery-close" class="chip" type="button" on:click=move |_| ctx.close()>"Close"</button>
                </div>
                <p id="gallery-none" class="hint" role="status">{move || finds_none().then_some("No matches.")}</p>
                <Show when=move || was_opened.get()>
                    <div class="gallery-list">
                        <Course ctx />
                        {books(subjects).into_iter().map(|(subject, places)| view! { <Subject ctx subject places /> }).collect_view()}
                    </div>
                </Show>
            </div>
        </dialog>
    }
}

/// Returns the subjects in order of first appearance, each with the indices of its stories.
fn subjects(books: &[StoryInfo]) -> Vec<(String, Vec<usize>)> {
    let mut subjects: Vec<(String, Vec<usize>)> = Vec::new();
    for (place, story) in books.iter().enumerate() {
        match subjects.iter_mut().find(|(subject, _)| *subject == story.subject) {
            Some((_, places)) => places.push(place),
            None => subjects.push((story.subject.clone(), vec![place])),
        }
    }
    subjects
}

#[component]
fn Subject(ctx: GalleryContext, subject: String, places: Vec<usize>) -> impl IntoView {
    let cards = places.iter().map(|&place| view! { <Card ctx place /> }).collect_view();
    view! {
        <section hidden=move || !places.iter().any(|place| ctx.finds(*place))>
            <h3>{subject}</h3>
            <ul class="story-cards">{cards}</ul>
        </section>
    }
}

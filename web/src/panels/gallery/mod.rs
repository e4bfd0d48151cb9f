//! The scenario picker: a gallery with a card for each built-in story, and the other scenarios that one can open.

mod cards;
mod own;
mod previews;
mod products;

use leptos::prelude::*;

use crate::panels::chapters::Places;
use crate::panels::new_scenario::NewDialog;
use crate::state::catalog::{StoryInfo, books};
use crate::state::cell::Selection;
use crate::state::lesson::Lesson;
use crate::state::session::Session;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::focus::focus;
use crate::ui::format::lower_case;
use cards::Card;
use own::{OwnScenarios, own_scenarios};
use previews::Previews;
use products::{Products, products};

/// State that the parts of the gallery share.
#[derive(Clone, Copy)]
struct GalleryContext {
    session: Session,
    selection: Selection,
    lesson: Lesson,
    dialog: DialogHandle,
    previews: Previews,
    /// Words that the user searches for, in lower case.
    words: RwSignal<String>,
}

impl GalleryContext {
    /// Closes the gallery, and opens something else.
    fn leave(self, open: impl FnOnce()) {
        self.dialog.close();
        self.selection.clear();
        open();
    }

    fn is_searching(self) -> bool {
        !self.words.read().trim().is_empty()
    }

    /// Returns true if a text contains all words of the search.
    fn matches(self, text: &str) -> bool {
        let text = lower_case(text);
        self.words.read().split_whitespace().all(|word| text.contains(word))
    }

    /// Returns true if the search finds a story's card.
    fn finds(self, place: usize) -> bool {
        if !self.is_searching() {
            return true;
        }
        let verdict = self.previews.get(place).map(|preview| preview.sentence.clone()).unwrap_or_default();
        books(|books| {
            let StoryInfo { title, about, keywords, subject, kinds, .. } = &books[place];
            self.matches(&format!("{subject} {title} {about} {kinds} {verdict} {keywords}"))
        })
    }
}

/// The gallery, and its button beside the chapters. Outside the chapters, the button shows the title of the open scenario.
#[component]
pub(super) fn Gallery(new: NewDialog) -> impl IntoView {
    let (session, lesson, dialog) = (Session::from_context(), Lesson::from_context(), DialogHandle::new());
    let ctx = GalleryContext {
        session,
        selection: Selection::from_context(),
        lesson,
        dialog,
        previews: Previews::new(dialog),
        words: RwSignal::default(),
    };
    let open = move |_| {
        ctx.words.set(String::new());
        dialog.open();
        // On a touch screen, the keyboard would cover the cards.
        if window().match_media("(pointer: coarse)").ok().flatten().is_none_or(|coarse| !coarse.matches()) {
            focus(document().get_element_by_id("gallery-filter"));
        }
        ctx.previews.simulate_next();
    };
    let title = Memo::new(move |_| {
        let edited = if session.is_edited_story() { "Edited: " } else { "" };
        format!("{edited}{}", session.choice.read().label(&session.document.read().scenario.title))
    });
    let value = move || {
        let choice = session.choice.get();
        choice.variant.map_or(choice.story.clone(), |variant| format!("{}/{variant}", choice.story))
    };
    let finds_none = move || {
        !(0..scenario::stories().len()).any(|place| ctx.finds(place))
            && products(ctx).is_empty()
            && own_scenarios(ctx).is_empty()
    };
    let head = view! {
        <input id="gallery-filter" type="search" aria-label="Search scenarios and products" autocomplete="off"
            placeholder="k8s, shedlock, cron …" prop:value=move || dialog.openings.with(|_| "")
            on:input=move |event| ctx.words.set(lower_case(&event_target_value(&event))) />
    };
    view! {
        <Places>
            <button id="story" class="chip picker" type="button" value=value aria-haspopup="dialog" title="All scenarios" on:click=open>
                <span class="all">"All"<span class="if-wide">" scenarios"</span></span>
                <span class="visually-hidden">"Scenario: "</span><b>{title}</b>
            </button>
        </Places>
        <Dialog id="gallery" title="Scenarios" handle=dialog head=head.into_any()>
            <p id="gallery-none" class="hint" role="status">{move || finds_none().then_some("No matches.")}</p>
            <div class="gallery-list">
                <OwnScenarios ctx />
                <Products ctx new />
                {books(subjects).into_iter().map(|(subject, places)| view! { <Subject ctx subject places /> }).collect_view()}
            </div>
        </Dialog>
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

//! The list of the stories, with the variants of the open one.

use leptos::prelude::*;

use crate::state::catalog::books;
use crate::state::session::{Choice, Session};
use crate::ui::options::Options;

/// Returns the value of a choice in the list: `billing`, or `billing/election` for a variant.
fn value_of(story: &str, variant: Option<&str>) -> String {
    variant.map_or_else(|| story.to_owned(), |variant| format!("{story}/{variant}"))
}

#[component]
pub(super) fn StoryList() -> impl IntoView {
    let session = Session::from_context();
    let is_edited = Memo::new(move |_| session.is_edited());
    let own_title = Memo::new(move |_| session.document.read().scenario.title.clone());
    let chosen =
        Memo::new(move |_| session.choice.with(|choice| value_of(&choice.story, choice.variant.as_deref())));
    let options = Memo::new(move |_| {
        let open = session.choice.get().story;
        let variants = session.document.read_untracked().document.variants();
        // The user's own document is in the list while it is open.
        let mut stories = Vec::from_iter(open.is_empty().then(|| ("", own_title.get())));
        books(|books| stories.extend(books.iter().map(|book| (book.name, book.title.clone()))));
        let mut options = Vec::new();
        for (name, title) in stories {
            options.push((name.to_owned(), title.clone()));
            for (variant, _) in variants.iter().filter(|_| name == open) {
                options.push((
                    value_of(name, Some(variant)),
                    format!("{title} · {}", variant.replace('-', " ")),
                ));
            }
        }
        if let Some((_, text)) =
            options.iter_mut().find(|(value, _)| is_edited.get() && *value == chosen.get())
        {
            text.insert_str(0, "Edited: ");
        }
        options
    });
    let choose = move |value: String| {
        let (story, variant) =
            value.split_once('/').map_or((&*value, None), |(story, variant)| (story, Some(variant)));
        session.choose(&Choice { story: story.to_owned(), variant: variant.map(str::to_owned) });
    };
    view! {
        <label class="picker">
            <span class="visually-hidden">"Scenario"</span>
            <Options id="story" options chosen on_choose=choose />
        </label>
    }
}

//! The chapters in the header.

use leptos::prelude::*;

use crate::state::chapters::{Chapters, LAST_PLACE, label_of};
use crate::ui::menu::Menu;

fn numbered(place: usize) -> String {
    format!("{} {}", place + 1, label_of(place))
}

/// The chapters and the playground: a row while one of them is open in a wide window, and otherwise a menu.
/// `index.html` has a copy for the time until the program starts.
#[component]
pub(super) fn Places(children: Children) -> impl IntoView {
    let chapters = Chapters::from_context();
    let open = chapters.place;
    let button = move |place: usize| {
        view! {
            <button type="button" class="chip place" value=place + 1 aria-current=move || (open.get() == Some(place)).then_some("true")
                class:done=move || chapters.is_done(place) on:click=move |_| chapters.open(place)>{numbered(place)}</button>
        }
    };
    let buttons = move || (0..=LAST_PLACE).map(button).collect_view();
    let label = Signal::derive(move || open.get().map_or_else(|| "Chapters".to_owned(), numbered));
    view! {
        <nav class="places" class:in-chapters=move || open.get().is_some() aria-label="Chapters and scenarios">
            {buttons()}
            <Menu id="chapters" label>{buttons()}</Menu>
            {children()}
        </nav>
    }
}

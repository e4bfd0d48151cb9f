//! The chapters in the header, and the next move in the banner.

use leptos::prelude::*;

use crate::state::chapters::{Chapters, LAST_PLACE, NextMove, label_of};
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::focus::focus;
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
                on:click=move |_| chapters.open(place)>{numbered(place)}</button>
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

/// The button for the next move, unless that is the fence's switch.
#[component]
pub(crate) fn NextMoveButton() -> impl IntoView {
    let session = Session::from_context();
    let playback = Playback::from_context();
    let chapters = Chapters::from_context();
    let text = move || match chapters.next.get()? {
        NextMove::Switch => None,
        NextMove::Variant(next) => Some(next.button.to_owned()),
        NextMove::Place(place) => Some(format!("Next: {}", label_of(place))),
    };
    let go = move |_| match chapters.next.get_untracked() {
        Some(NextMove::Variant(next)) => {
            session.choose_variant(Some(next.variant.to_owned()));
            playback.replay_write();
        }
        Some(NextMove::Place(place)) => {
            chapters.open(place);
            // The button disappears, so the keyboard continues from the start of the banner.
            let banner = document().get_element_by_id("verdict");
            focus(banner.inspect(|banner| _ = banner.set_attribute("tabindex", "-1")));
        }
        Some(NextMove::Switch) | None => {}
    };
    view! {
        <Show when=move || text().is_some()>
            <button id="next-move" type="button" class="chip main" on:click=go>{text}</button>
        </Show>
    }
}

//! The workers' programs as numbered lines, with what their client does. Both can be edited.

mod behaviour;
mod editor;
mod line;
mod tags;

use leptos::html;
use leptos::prelude::*;
use scenario::listing::{Program, Visit, programs};

use self::behaviour::Client;
use self::line::LineRow;
use self::tags::Tags;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::buttons::IconButton;
use crate::ui::flow::Rows;
use crate::ui::focus::{focus_in, focus_next_frame};
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Keys of the document on which the listings depend. A drag of a fault changes none of them.
const SOURCES: [&str; 5] = ["worker", "store", "lock", "assumed", "duration"];

/// SVG path of indented lines, 20 × 20 pixels.
const LINES_ICON: &str = "M3 3h10v2H3zM7 7h10v2H7zM7 11h7v2H7zM3 15h9v2H3z";

/// State that the parts of one listing share.
#[derive(Clone, Copy)]
struct Listing {
    session: Session,
    root: NodeRef<html::Div>,
    program: Memo<Program>,
    /// False while the listing is only text, as on the first screen of a story.
    has_controls: RwSignal<bool>,
    /// Index of the line whose editor is open.
    open: RwSignal<Option<usize>>,
    /// True while the editor offers new steps.
    is_adding: RwSignal<bool>,
    /// Takes a simulation, so only a line under the pointer reads it.
    visits: Memo<Shared<Vec<Visit>>>,
}

#[component]
pub(super) fn Programs() -> impl IntoView {
    let session = Session::from_context();
    let sources = Memo::new(move |_| SOURCES.map(|key| session.document.read().document.at(key).cloned()));
    let all = Memo::new(move |_| {
        sources.with(|_| session.document.with_untracked(|now| programs(&now.document, &now.scenario)))
    });
    let invites_edits = Memo::new(move |_| session.choice.read().story.is_empty());
    let has_controls = RwSignal::new(invites_edits.get_untracked());
    Effect::watch(move || invites_edits.get(), move |invites, _, _| has_controls.set(*invites), false);
    view! {
        <div id="programs">
            <Rows count=move || all.read().len() let:nth>
                <ProgramView has_controls is_first={nth == 0} program=Memo::new(move |_| all.read().get(nth).cloned().unwrap_or_default()) />
            </Rows>
        </div>
    }
}

#[component]
fn ProgramView(program: Memo<Program>, has_controls: RwSignal<bool>, is_first: bool) -> impl IntoView {
    let session = Session::from_context();
    let visits = Memo::new(move |_| Shared::new(program.read().visits(&session.run.read())));
    let (root, open, is_adding) = (NodeRef::new(), session.scope.signal(), session.scope.signal());
    let listing = Listing { session, root, program, has_controls, open, is_adding, visits };
    let tags = Tags::new(listing);
    let add = move |_| {
        if !has_controls.get_untracked() {
            return has_controls.set(true);
        }
        let before_last = program.read_untracked().lines.len().saturating_sub(2);
        open.update(|open| *open = open.or(Some(before_last)));
        is_adding.set(true);
        focus_next_frame(root, ".new-steps button".to_owned());
    };
    view! {
        <div class="program" node_ref=root>
            <div class="panel-head">
                <h2>{move || program.read().heading()}</h2>
                <button type="button" class="chip" data-do="add-step" hidden=move || !is_first && !has_controls.get() on:click=add>
                    {move || if has_controls.get() { "Add a step" } else { "Edit" }}
                </button>
            </div>
            <ol class="listing" on:click=move |_| has_controls.set_if_changed(true)>
                <Rows count=move || program.read().lines.len() let:index>
                    <LineRow listing tags index />
                </Rows>
            </ol>
            <Client program has_controls />
        </div>
    }
}

/// The button that leads to the listings, where they are not beside the timeline.
#[component]
pub(crate) fn ProgramButton() -> impl IntoView {
    let tabs = OpenTab::from_context();
    view! { <IconButton id="show-program" label="The workers' program" icon=LINES_ICON on_press=move || show(tabs) /> }
}

fn show(tabs: OpenTab) {
    tabs.tab.set(Tab::Why);
    request_animation_frame(|| {
        if let Some(programs) = document().get_element_by_id("programs") {
            focus_in(&programs, "button");
            scroll_to(&programs, Edge::Top);
        }
    });
}

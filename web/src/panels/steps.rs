//! The steps of the focus as a list, and what the banner has no room for. Pointing at a step highlights its number in the
//! picture, and the reverse.

use document::text::rounded_length;
use leptos::html;
use leptos::prelude::*;
use scenario::{Move, system};
use timeline::View;

use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::flow::Rows;
use crate::ui::focus::focus;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::unbroken::unbroken;

#[component]
pub(crate) fn Steps() -> impl IntoView {
    let session = Session::from_context();
    let count = Memo::new(move |_| {
        let end = session.hidden_after.get();
        session.rested_run().focus.steps.iter().filter(|step| end.is_none_or(|end| step.at <= end)).count()
    });
    let is_playing = Playback::from_context().is_running;
    let trouble = Memo::new(move |_| {
        if session.hides_result() { None } else { session.rested_run().focus.availability.clone() }
    });
    // The picture shows the change to those who see it.
    let change = Memo::new(move |_| {
        if session.hides_result() {
            return None;
        }
        let (before, run) = (session.before_edit.get()?, session.run.get());
        run.banner(Move::Edited(&before))
            .details
            .pop()
            .filter(|last| Some(last) != run.focus.availability.as_ref())
    });
    let selected = session.scope.signal();
    view! {
        <WaitList />
        <ol id="steps" class="steps" aria-label="What happened">
            <Rows count=move || count.get() let:index><Step index selected /></Rows>
        </ol>
        <p id="run-details" class:ahead=is_playing hidden=move || trouble.read().is_none()>{move || trouble.get().map(|text| unbroken(&text))}</p>
        <p id="run-change" class="visually-hidden">{change}</p>
    }
}

/// The reasons for the wait that the headline is about.
#[component]
fn WaitList() -> impl IntoView {
    let session = Session::from_context();
    let is_playing = Playback::from_context().is_running;
    move || {
        if session.hides_result() {
            return None;
        }
        let run = session.rested_run();
        let title = run.focus.wait_title()?;
        let row = |(length, text)| view! { <dt>{rounded_length(length)}</dt><dd>{unbroken(text)}</dd> };
        let rows = run.focus.wait_totals().into_iter().map(row).collect_view();
        Some(view! { <div id="wait" class:ahead=is_playing><b>{title}</b><dl>{rows}</dl></div> })
    }
}

#[component]
fn Step(index: usize, selected: RwSignal<Option<usize>>) -> impl IntoView {
    let (session, zoom) = (Session::from_context(), Zoom::from_context());
    let text = Memo::new(move |_| session.rested_run().focus.steps.get(index).map(|step| step.text.clone()));
    let point = move |is_on: bool| session.pointed_step.set_if_changed(is_on.then_some(index));
    let go = move |_| {
        if let Some(at) = session.run.with_untracked(|run| run.focus.steps.get(index).map(|step| step.at)) {
            session.seek(at);
            selected.set(Some(index));
            zoom.show(at);
        }
    };
    // The offer is for the selected step while the playhead is there, until the view is about as narrow as its messages need.
    let exchange = Memo::new(move |_| {
        let (run, at) = (session.run.get(), session.playhead.get());
        let step =
            run.focus.steps.get(index).filter(|step| step.at == at && selected.get() == Some(index))?;
        let (from, to) = system::exchange(&run, step)?;
        let view = View { from, to };
        (2 * view.within(run.horizon()).span() <= zoom.frame.read().view.span()).then_some(view)
    });
    let row = NodeRef::<html::Button>::new();
    let zoom_in = move |_| {
        exchange.get_untracked().into_iter().for_each(|view| zoom.show_servers_in(view));
        focus(row.get_untracked().map(Into::into));
    };
    let reached = Playback::from_context().reached;
    let is_ahead = move || reached.get().is_some_and(|reached| index >= reached);
    let is_current = move || session.pointed_step.get() == Some(index) || reached.get() == Some(index + 1);
    view! {
        <li class:current=is_current class:ahead=is_ahead>
            <button type="button" class="row-button" node_ref=row on:click=go
                on:pointerenter=move |_| point(true) on:pointerleave=move |_| point(false)
                on:focus=move |_| point(true) on:blur=move |_| point(false)>
                <b>{index + 1}</b>" "<span>{move || text.get().map(|text| unbroken(&text))}</span>
            </button>
            <button type="button" class="link" hidden=move || exchange.read().is_none() on:click=zoom_in>"Zoom to its messages"</button>
        </li>
    }
}

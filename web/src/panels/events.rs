//! Table of events, with the current one marked.

use leptos::ev::KeyboardEvent;
use leptos::html;
use leptos::prelude::*;
use scenario::{Event, Run};
use timeline::with_commas;
use wasm_bindgen::JsCast as _;

use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::canvas::on_resize;
use crate::ui::colours::{hue_colour, tone_class};
use crate::ui::flow::Rows;
use crate::ui::focus::focus_in;
use crate::ui::format::seconds_column;
use crate::ui::signal::{Depend as _, effect};

/// The table. A click on a row moves the playhead to the event. `differs`: events that the compared
/// run does not have.
#[component]
pub(crate) fn Events(differs: Memo<Vec<usize>>) -> impl IntoView {
    let session = Session::from_context();
    let count = Memo::new(move |_| session.run.with(|run| run.events.len()));
    let current = Memo::new(move |_| {
        let at = session.at();
        session.run.with(|run| run.events.iter().rposition(|event| event.at <= at))
    });
    // Only events around the playhead have rows.
    let first = Memo::new(move |_| first_row(count.get(), current.get().unwrap_or(0)));
    let listed = Memo::new(move |_| count.get().min(ROWS_MAX));
    let rest = move || match (first.get(), count.get()) {
        (_, count) if count <= ROWS_MAX => String::new(),
        (first, count) => format!(
            "Events {} to {} of {}. Move the playhead to see more.",
            with_commas(first as u64 + 1),
            with_commas((first + ROWS_MAX).min(count) as u64),
            with_commas(count as u64)
        ),
    };
    let scroller = NodeRef::<html::Div>::new();
    let follow = move |scroller: &web_sys::HtmlDivElement| {
        let place = current.get_untracked().unwrap_or(0).saturating_sub(first.get_untracked());
        let rows = scroller.query_selector("tbody").ok().flatten().map(|body| body.children());
        let row = rows.and_then(|rows| rows.item(place as u32));
        if let Some(row) = row.and_then(|row| row.dyn_into().ok()) {
            keep_in_view(scroller, &row);
        }
    };
    effect(move || {
        listed.depend();
        current.depend();
        if let Some(scroller) = scroller.get() {
            follow(&scroller);
        }
    });
    on_resize(scroller, follow);
    view! {
        <p class="hint" hidden={move || count.get() <= ROWS_MAX}>{rest}</p>
        <div class="scroller" node_ref=scroller on:keydown=arrow>
            <table aria-label="Events">
                <thead>
                    <tr>
                        <th scope="col" class="number">"s"</th>
                        <th scope="col">"event"</th>
                    </tr>
                </thead>
                <tbody>
                    <Rows count=move || listed.get() let:nth>
                        <Row place=Memo::new(move |_| first.get() + nth) current differs />
                    </Rows>
                </tbody>
            </table>
        </div>
    }
}

/// Maximum number of rows in the table. A browser takes seconds for tens of thousands.
const ROWS_MAX: usize = 500;

/// Returns the event of the first row, so that the table has events on both sides of `current`.
fn first_row(count: usize, current: usize) -> usize {
    let half = ROWS_MAX / 2;
    // In steps, so that small moves of the playhead do not change the rows.
    (current / half * half).saturating_sub(half / 2).min(count.saturating_sub(ROWS_MAX))
}

/// The row of an event. When the run changes, the element stays and its text changes.
#[component]
fn Row(place: Memo<usize>, current: Memo<Option<usize>>, differs: Memo<Vec<usize>>) -> impl IntoView {
    let session = Session::from_context();
    let playback = Playback::from_context();
    let ctx = TimelineContext::from_context();
    let of = move |read: fn(&Run, &Event) -> String| {
        move || session.run.with(|run| Some(read(run, run.events.get(place.get())?)))
    };
    let colour = move || {
        let process = session.run.read().events.get(place.get()).map(|event| event.process);
        process.map_or_else(String::new, |process| hue_colour(ctx.hue(process)))
    };
    let is_hidden = move || {
        let at = session.run.read().events.get(place.get()).map(|event| event.at);
        session.hidden_after.get().is_some_and(|end| at > Some(end)).then_some("true")
    };
    // Causal relation to the selected event.
    let reach = move || {
        let record = session.run.with(|run| run.events.get(place.get()).map(|event| event.record));
        session.reach.with(|reach| match (reach, record) {
            (Some(reach), Some(record)) => reach.word(record).to_string(),
            _ => String::new(),
        })
    };
    let go = move |_: leptos::ev::MouseEvent| {
        let place = place.get_untracked();
        let event =
            session.run.with_untracked(|run| run.events.get(place).map(|event| (event.at, event.record)));
        if let Some((at, record)) = event {
            playback.stop();
            session.seek(at);
            session.focus_on(Some(record));
        }
    };
    let tab_stop = move || {
        let is_stop = current.get().unwrap_or(0) == place.get();
        if is_stop { "0" } else { "-1" }
    };
    view! {
        <tr
            class=of(|_, event| tone_class(event.tone).into())
            data-reach=reach
            data-differs=move || differs.read().contains(&place.get()).then_some("true")
            data-hidden=is_hidden
            data-event=move || (place.get() + 1).to_string()
            data-process=of(|run, event| run.name(event.process).into())
            aria-current=move || (current.get() == Some(place.get())).then_some("true")
            on:click=go
        >
            <td class="number">{of(|_, event| seconds_column(event.at))}</td>
            <td>
                <span class="dot" aria-hidden="true" style:color=colour></span>
                <button type="button" class="row-button" tabindex=tab_stop>{of(|_, event| event.text.clone())}</button>
            </td>
        </tr>
    }
}

/// Moves the focus between the rows: the table is one tab stop.
fn arrow(event: KeyboardEvent) {
    let row = event_target::<web_sys::Element>(&event).closest("tr").ok().flatten();
    let next = match (row, event.key().as_str()) {
        (Some(row), "ArrowDown") => row.next_element_sibling(),
        (Some(row), "ArrowUp") => row.previous_element_sibling(),
        _ => return,
    };
    if let Some(row) = next {
        focus_in(&row, "button");
    }
    event.prevent_default();
}

/// Scrolls the row into view within the table. Does not scroll the page.
fn keep_in_view(scroller: &web_sys::HtmlDivElement, row: &web_sys::HtmlElement) {
    let (top, height) = (row.offset_top(), row.offset_height());
    let (from, seen) = (scroller.scroll_top(), scroller.client_height());
    let margin = height;
    if top < from + margin {
        scroller.set_scroll_top((top - 2 * margin).max(0));
    } else if top + height > from + seen {
        scroller.set_scroll_top(top + height + margin - seen);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_current_event_has_a_row() {
        assert_eq!(first_row(24, 23), 0, "a story fits");
        for current in (0..150_000).step_by(37) {
            let first = first_row(150_000, current);
            assert!(
                first <= current && current < first + ROWS_MAX && first + ROWS_MAX <= 150_000,
                "{current}"
            );
        }
    }
}

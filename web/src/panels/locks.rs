//! The dialog "Which lock?": one table of locks against faults. A cell opens its run.

use document::Document;
use explore::{Cell, LockFault, LockTable};
use leptos::prelude::*;

use crate::browser::address;
use crate::panels::export::copy;
use crate::state::locks::{Filled, Locks};
use crate::state::sentences::in_page_words;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::ui::colours::tone_class;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::focus::focus;
use crate::ui::scroll::reveal_opened;
use crate::ui::signal::{SetIfChanged as _, effect};

/// The header's button, and the dialog.
#[component]
pub(super) fn WhichLock() -> impl IntoView {
    let (session, tabs) = (Session::from_context(), OpenTab::from_context());
    let (locks, handle) = (Locks::new(session), DialogHandle::new());
    effect(move || {
        if tabs.shows_locks.get() {
            untrack(|| locks.show());
            handle.open();
            // The reader goes on at the cell whose run is open.
            request_animation_frame(|| {
                focus(document().query_selector("#locks [aria-current] button").ok().flatten())
            });
        } else {
            locks.cancel();
            handle.close();
        }
    });
    Effect::watch(
        move || handle.is_shown.get(),
        move |is_shown, _, _| tabs.shows_locks.set_if_changed(*is_shown),
        false,
    );
    let shows_cell = move || locks.open_cell().is_some();
    view! {
        <button id="locks-open" class="chip" class:main=shows_cell type="button" aria-haspopup="dialog" on:click=move |_| tabs.shows_locks.set(true)>
            <span class="long">{move || if shows_cell() { "Back to the table" } else { "Which lock?" }}</span>
            <span class="short">{move || if shows_cell() { "Table" } else { "Locks" }}</span>
        </button>
        <Dialog id="locks" title="Which lock should I use?" handle><Content locks handle /></Dialog>
    }
}

/// Returns a text about the table; an empty one if there is no table.
fn text(locks: Locks, read: impl Fn(&Filled) -> String + Send + Sync + 'static) -> Memo<String> {
    Memo::new(move |_| locks.filled.read().as_ref().map(&read).unwrap_or_default())
}

#[component]
fn Content(locks: Locks, handle: DialogHandle) -> impl IntoView {
    let session = Session::from_context();
    let is_finished = move || locks.filled.read().as_ref().is_some_and(|filled| filled.pending.is_empty());
    let title = move || locks.subject.read().as_ref().map(|(subject, _)| subject.scenario.title.clone());
    let progress = text(locks, |Filled { cells, pending, .. }| {
        format!("{} of {} cells", cells.len() - pending.len(), cells.len())
    });
    // The conclusion takes simulations, so it is computed once for both texts.
    let texts = Memo::new(move |_| locks.filled.read().as_ref().map(conclusion).unwrap_or_default());
    let headline = move || texts.with(|(headline, _)| in_page_words(headline));
    let details = move || texts.with(|(_, details)| in_page_words(details));
    let status = move || {
        let state = if is_finished() {
            "Choose a cell to see its run."
        } else if locks.is_running() {
            "Simulating…"
        } else {
            "Cancelled."
        };
        locks.problem.get().or(session.notice.get()).unwrap_or_else(|| state.to_owned())
    };
    let notes = Memo::new(move |_| match &*locks.filled.read() {
        Some(Filled { table, cells, pending, .. }) if pending.is_empty() => table.report(cells).notes(),
        Some(filled) => filled.table.report(&[]).notes(),
        None => Vec::new(),
    });
    let copy = move || {
        if let Some(Filled { table, cells, .. }) = &*locks.filled.read_untracked() {
            copy(session, table.report(cells).markdown(address::public().as_deref()), "Markdown");
        }
    };
    // One button, so that it keeps the focus when the search ends.
    let press = move |_| match untrack(|| (is_finished(), locks.is_running())) {
        (true, _) => copy(),
        (_, true) => locks.cancel(),
        _ => locks.search(),
    };
    let go_back = move |_| {
        locks.go_back();
        handle.close();
    };
    let row = move |row: usize| {
        view! {
            <tr>
                <th scope="row">
                    {text(locks, move |filled| filled.table.rows[row].title())}" "
                    <small>{text(locks, move |filled| in_page_words(&filled.table.rows[row].caveat()))}</small>
                </th>
                {(0..LockFault::COLUMNS.len()).map(|column| view! { <TableCell locks handle place=row * LockFault::COLUMNS.len() + column /> }).collect_view()}
            </tr>
        }
    };
    let has_no_table = move || locks.filled.read().is_none();
    view! {
        <p id="locks-conclusion" hidden=has_no_table>{headline}</p>
        <div class="locks-controls">
            <button id="locks-fence" class="switch" type="button" role="switch" hidden=has_no_table
                aria-checked=move || locks.is_fenced().to_string() on:click=move |_| locks.switch_fence()>
                <span class="switch-track" aria-hidden="true"><span class="switch-thumb"></span></span>
                "Fence in all rows"
            </button>
            <p class="hint">
                <span id="locks-said" role="status">{status}</span>" "
                <span id="locks-progress" hidden=is_finished>{progress}</span>
            </p>
            <button id="locks-action" class="chip" type="button" hidden=has_no_table on:click=press>
                {move || if is_finished() { "Copy as Markdown" } else if locks.is_running() { "Cancel" } else { "Continue" }}
            </button>
        </div>
        <p id="locks-program">{text(locks, |filled| filled.table.report(&[]).differences().unwrap_or_default())}</p>
        <table hidden=has_no_table aria-busy=move || locks.is_running().to_string()>
            <caption class="hint">"Each cell has its worst sampled run."</caption>
            <thead><tr>
                <th scope="col">"Lock"</th>
                {LockFault::COLUMNS.iter().map(|fault| view! { <th scope="col">{fault.title()}</th> }).collect_view()}
            </tr></thead>
            <tbody>{(0..LockTable::ROWS.len()).map(row).collect_view()}</tbody>
        </table>
        <p id="locks-conditions" class="hint">{text(locks, |filled| in_page_words(&filled.table.report(&[]).conditions()))}</p>
        <p hidden=move || locks.open_cell().is_none()>
            <button id="locks-back" type="button" class="link" on:click=go_back>"Back to your scenario"</button>
        </p>
        <details id="locks-more" class="more" hidden=has_no_table on:click=reveal_opened>
            <summary>"Details and setup"</summary>
            <p id="locks-details">{details}</p>
            <p id="locks-setup">"Based on “"{title}"”. "{text(locks, |filled| filled.table.setup.text())}</p>
            <p class="hint">{LockTable::LEGEND}</p>
            <ul class="hint">{move || notes.read().iter().map(|note| view! { <li>{in_page_words(note)}</li> }).collect_view()}</ul>
        </details>
    }
}

/// A cell. If another run has its longest idle time, that has a button of its own.
#[component]
fn TableCell(locks: Locks, handle: DialogHandle, place: usize) -> impl IntoView {
    let state = Memo::new(move |_| {
        let filled = locks.filled.read();
        filled
            .as_ref()
            .filter(|filled| !filled.pending.contains(&place))
            .map(|filled| filled.cells[place].clone())
    });
    let button = move |run: &Document, lines: [String; 2], title: String| {
        let (run, said, [data, idle]) = (run.clone(), title.clone(), lines);
        let open = move |_| {
            locks.open_run(place, run.clone(), &said);
            handle.close();
        };
        view! { <button type="button" class="row-button" title=title on:click=open><b>{data}</b>" "<span>{idle}</span></button> }
    };
    let buttons = move |cell: Cell| {
        let (data, idle) = (cell.data_text().to_owned(), cell.idle_text());
        // The idle time is that of the column's own fault, so it would not describe the run with another one.
        if let Some(fault) = cell.other_fault() {
            return vec![button(&cell.run, [data, format!("if {fault}")], cell.text())];
        }
        match &cell.idle_run {
            None => vec![button(&cell.run, [data, idle], cell.text())],
            Some(run) => vec![
                button(&cell.run, [data, String::new()], cell.text()),
                button(
                    run,
                    [String::new(), idle.clone()],
                    format!("This run has the longest time in which nobody works ({idle})."),
                ),
            ],
        }
    };
    let tone = move || state.read().iter().flatten().next().map_or("", |cell| tone_class(cell.tone()));
    let content = move || match state.get() {
        Some(Some(cell)) => buttons(cell).into_any(),
        Some(None) => "no result".into_any(),
        None => view! { <span class="visually-hidden">"not finished"</span> }.into_any(),
    };
    view! { <td class=tone aria-current=move || (locks.open_cell() == Some(place)).then_some("true")>{content}</td> }
}

/// Returns the headline and the details of a finished table.
fn conclusion(Filled { table, cells, pending, .. }: &Filled) -> (String, String) {
    if pending.is_empty() { table.report(cells).headline_and_details() } else { Default::default() }
}

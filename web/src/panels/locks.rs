//! The dialog "Which lock?": the table of locks against faults. It gives way while the run of a cell is shown.

use explore::LockTable;
use leptos::prelude::*;

use crate::browser::address;
use crate::panels::export::copy;
use crate::panels::table::MarkTable;
use crate::state::cell::{Selection, TableKind};
use crate::state::locks::{Filled, Locks};
use crate::state::sentences::in_page_words;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::flow::Only;
use crate::ui::scroll::reveal_opened;
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};

/// The header's button, and the dialog.
#[component]
pub(super) fn WhichLock() -> impl IntoView {
    let (tabs, selection) = (OpenTab::from_context(), Selection::from_context());
    let (locks, handle) = (Locks::from_context(), DialogHandle::new());
    effect(move || {
        if tabs.shows_locks.get() {
            untrack(|| {
                selection.clear();
                locks.show();
            });
            handle.open();
        } else {
            locks.cancel();
            handle.close();
        }
    });
    effect(move || {
        if selection.place().is_some_and(|place| place.table == TableKind::Locks) {
            untrack(|| handle.close());
        }
    });
    // The run of a lock covers the side panel.
    let show_side_panel = move |(): &(), _: Option<&()>, _: Option<()>| {
        if selection.place().is_some_and(|place| place.table == TableKind::Locks) {
            selection.clear();
        }
    };
    Effect::watch(move || tabs.requested.track(), show_side_panel, false);
    Effect::watch(
        move || handle.is_shown.get(),
        move |is_shown, _, _| tabs.shows_locks.set_if_changed(*is_shown),
        false,
    );
    view! {
        <button id="locks-open" class="chip" type="button" aria-haspopup="dialog" on:click=move |_| tabs.shows_locks.set(true)>
            <span class="long">"Which lock?"</span>
            <span class="short">"Locks"</span>
        </button>
        <Dialog id="locks" title="Which lock should I use?" handle><Content locks /></Dialog>
    }
}

/// Returns a text about the table; an empty one if there is no table.
fn text(locks: Locks, read: impl Fn(&Filled) -> String + Send + Sync + 'static) -> Memo<String> {
    Memo::new(move |_| locks.filled.read().as_ref().map(&read).unwrap_or_default())
}

#[component]
fn Content(locks: Locks) -> impl IntoView {
    let session = Session::from_context();
    let is_finished = move || locks.filled.read().as_ref().is_some_and(|filled| filled.pending.is_empty());
    let progress = text(locks, |Filled { cells, pending, .. }| {
        format!("{} of {} cells", cells.len() - pending.len(), cells.len())
    });
    // The conclusion takes simulations, so it is computed once for both texts.
    let texts = Memo::new(move |_| locks.filled.read().as_ref().map(conclusion).unwrap_or_default());
    let headline = move || texts.with(|(headline, _)| in_page_words(headline));
    let details = move || texts.with(|(_, details)| in_page_words(details));
    let status = move || {
        let state = if is_finished() {
            "Finished."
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
    let table = Memo::new(move |_| {
        Shared::new(locks.filled.read().as_ref().map(|filled| filled.words.clone()).unwrap_or_default())
    });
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
        <p id="locks-conditions">{text(locks, |filled| in_page_words(&filled.table.report(&[]).conditions()))}</p>
        <Only when=move || !has_no_table()>
            <MarkTable kind=TableKind::Locks table is_busy=Signal::derive(move || locks.is_running()) />
        </Only>
        <details id="locks-more" class="more" hidden=has_no_table on:click=reveal_opened>
            <summary>"Details and setup"</summary>
            <p id="locks-details">{details}</p>
            <p id="locks-setup">{text(locks, |filled| filled.table.setup.text())}</p>
            <p class="hint">{LockTable::LEGEND}</p>
            <ul class="hint">{move || notes.read().iter().map(|note| view! { <li>{in_page_words(note)}</li> }).collect_view()}</ul>
        </details>
    }
}

/// Returns the headline and the details of a finished table.
fn conclusion(Filled { table, cells, pending, .. }: &Filled) -> (String, String) {
    if pending.is_empty() { table.report(cells).headline_and_details() } else { Default::default() }
}

//! The table of remedies against faults. It is one stop of the Tab key, and the arrow keys move within it.

use leptos::ev::{FocusEvent, KeyboardEvent};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::ChangeButtons;
use crate::panels::code::SettingsText;
use crate::state::fixes::{FixFinder, Place};
use crate::state::search::{CodeSample, Remedies, Remedy, RemedyCell};
use crate::ui::flow::{Only, Rows};
use crate::ui::focus::focus;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::unbroken::unbroken;

/// State that the parts of the table share.
#[derive(Clone, Copy)]
struct Grid {
    finder: FixFinder,
    found: Memo<Shared<Remedies>>,
    /// Indices of the columns on the screen.
    columns: Memo<Vec<usize>>,
    /// True while the pointer is over the table, so that a change of the layout has to wait.
    is_pointed_at: RwSignal<bool>,
    /// The row of the button that the Tab key reaches, and its column; `None` for the name of the row.
    stop: RwSignal<(usize, Option<usize>)>,
}

impl Grid {
    fn tab_index(self, row: usize, column: Option<usize>) -> &'static str {
        let (stop_row, stop_column) = self.stop.get();
        // The column of the stop can have been folded since.
        let stop_column = stop_column.filter(|column| self.columns.read().contains(column));
        if (stop_row, stop_column) == (row, column) { "0" } else { "-1" }
    }

    fn move_by_key(self, event: &KeyboardEvent) {
        let (mut row, column) = self.stop.get_untracked();
        let stops: Vec<Option<usize>> =
            std::iter::once(None).chain(self.columns.get_untracked().into_iter().map(Some)).collect();
        let mut place = stops.iter().position(|stop| *stop == column).unwrap_or(0);
        match event.key().as_str() {
            "ArrowUp" => row = row.saturating_sub(1),
            "ArrowDown" => row = (row + 1).min(self.found.read_untracked().rows.len() - 1),
            "ArrowLeft" => place = place.saturating_sub(1),
            "ArrowRight" => place = (place + 1).min(stops.len() - 1),
            "Home" => place = 0,
            "End" => place = stops.len() - 1,
            _ => return,
        }
        focus(document().get_element_by_id(&button_id(row, stops[place])));
        event.prevent_default();
        event.stop_propagation();
    }
}

/// Returns the id of the button of a cell, or of the name of its row.
pub(super) fn button_id(row: usize, column: Option<usize>) -> String {
    column.map_or_else(|| format!("remedy-{row}"), |column| format!("remedy-{row}-{column}"))
}

/// Returns true if the focus goes to another part of the table.
fn is_within_table(event: &FocusEvent) -> bool {
    let next = event.related_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    next.is_some_and(|next| next.closest("#remedies").is_ok_and(|table| table.is_some()))
}

#[component]
pub(super) fn Table(found: Memo<Shared<Remedies>>) -> impl IntoView {
    let finder = FixFinder::from_context();
    let (is_pointed_at, has_focus) = (RwSignal::new(false), RwSignal::new(false));
    let is_in_use = move || is_pointed_at.get() || has_focus.get() || finder.shown.read().is_some();
    // Columns are folded when the last cell is finished. That waits while the user is at a cell.
    let columns = Memo::new(move |before: Option<&Vec<usize>>| match before {
        Some(before) if is_in_use() => before.clone(),
        _ => found.read().shown.clone(),
    });
    let grid = Grid { finder, found, columns, is_pointed_at, stop: RwSignal::new((0, None)) };
    let title = move |column: usize| found.read_untracked().titles.get(column).cloned();
    view! {
        <table id="remedies" role="grid" aria-label="Remedies against faults" aria-busy=move || finder.search.is_running().to_string()
            prop:style=move || format!("--columns:{}", columns.read().len())
            on:focusin=move |_| has_focus.set(true) on:focusout=move |event| _ = has_focus.try_set(is_within_table(&event))
            on:pointerenter=move |_| is_pointed_at.set(true) on:pointerleave=move |_| _ = is_pointed_at.try_set(false)>
            <thead role="rowgroup"><tr role="row">
                <th role="columnheader" class="visually-hidden">"Remedy"</th>
                <For each=move || columns.get() key=|column| *column let:column><th role="columnheader">{title(column)}</th></For>
            </tr></thead>
            <Rows count=move || found.read().rows.len() let:row><Row grid row /></Rows>
        </table>
        <p id="remedies-legend" class="hint">
            {move || found.read().legend.iter().map(|entry| view! { <span>{entry.clone()}</span>" " }).collect_view()}
            "Select a cell for its run."
        </p>
    }
}

#[component]
fn Row(grid: Grid, row: usize) -> impl IntoView {
    let Grid { finder, found, columns, is_pointed_at, stop } = grid;
    // A reach arrives late, and can add a line to the label.
    let label = Memo::new(move |before: Option<&String>| match before {
        Some(before) if is_pointed_at.get() => before.clone(),
        _ => found.read().rows.get(row).map(|row| row.label.clone()).unwrap_or_default(),
    });
    let remedy = Memo::new(move |_| found.read().rows.get(row)?.remedy.clone());
    let heading = found.read_untracked().rows.get(row).and_then(|row| row.heading.clone());
    let has_remedy = remedy.read_untracked().is_some();
    // If this row closed as soon as a lower one opens, that one would move away from the pointer.
    let is_open = Memo::new(move |before: Option<&bool>| match finder.open_row.get() {
        Some(open) if open > row && before == Some(&true) => is_pointed_at.get(),
        open => has_remedy && open == Some(row),
    });
    let span = move || columns.read().len() + 1;
    let toggle = move |_| {
        finder.go_back();
        finder.open_row.set((!is_open.get_untracked()).then_some(row));
    };
    view! {
        <tbody role="rowgroup">
            {heading.map(|heading| view! { <tr role="row"><td role="gridcell" aria-colspan=span class="wide"><h3>{heading}</h3></td></tr> })}
            <tr role="row" class="remedy" class:open=is_open on:keydown=move |event| grid.move_by_key(&event)>
                <th role="rowheader" class="wide">
                    <button type="button" class="row-button" id=button_id(row, None) tabindex=move || grid.tab_index(row, None)
                        aria-expanded=move || has_remedy.then(|| is_open.get().to_string())
                        on:focus=move |_| stop.set_if_changed((row, None)) on:click=toggle>{move || unbroken(&label.read())}</button>
                </th>
                <For each=move || columns.get() key=|column| *column let:column><Cell grid place=Place { row, column } /></For>
            </tr>
            <Only when=move || is_open.get()>
                <tr role="row" class="open"><td role="gridcell" aria-colspan=span class="wide remedy-details"><Details remedy /></td></tr>
            </Only>
        </tbody>
    }
}

#[component]
fn Cell(grid: Grid, place: Place) -> impl IntoView {
    let (Grid { finder, found, stop, .. }, Place { row, column }) = (grid, place);
    let cell = Memo::new(move |_| found.read().rows.get(row)?.cells.get(column)?.clone());
    let of =
        move |read: fn(&RemedyCell) -> &String| move || cell.read().as_ref().map(|cell| read(cell).clone());
    let text = move || of(|cell| &cell.text)().unwrap_or_else(|| "Not finished.".to_owned());
    let is_shown = move || finder.shown.read().as_ref().is_some_and(|shown| shown.place == place);
    let has_no_run = move || cell.read().as_ref().is_none_or(|cell| cell.edits.is_none());
    view! {
        <td role="gridcell">
            <button type="button" id=button_id(row, Some(column)) data-result=of(|cell| &cell.result) title=text aria-label=text
                tabindex=move || grid.tab_index(row, Some(column))
                aria-current=move || is_shown().then_some("true") aria-disabled=move || has_no_run().then_some("true")
                on:focus=move |_| stop.set_if_changed((row, Some(column))) on:click=move |_| finder.show(place)>
                {of(|cell| &cell.mark)}
                {move || cell.read().as_ref().is_some_and(|cell| cell.is_new).then(|| view! { <small>" new"</small> })}
            </button>
        </td>
    }
}

/// The cost, the condition, the change of the program and the code of the open row.
#[component]
fn Details(remedy: Memo<Option<Remedy>>) -> impl IntoView {
    let text = move |read: fn(&Remedy) -> &String| {
        Signal::derive(move || remedy.read().as_ref().map(|remedy| read(remedy).clone()).unwrap_or_default())
    };
    let sample = |CodeSample { title, file, text }| {
        view! { <details class="more"><summary>"Code: "{title}</summary><SettingsText place=file text /></details> }
    };
    remedy.get_untracked().map(|Remedy { name, program, snippets, samples, document, .. }| {
        view! {
            <ChangeButtons name document result=text(|remedy| &remedy.limit) />
            <p>{text(|remedy| &remedy.condition)}</p>
            <p class="hint cost">{text(|remedy| &remedy.cost)}</p>
            {(!program.is_empty()).then(|| view! { <SettingsText place="In the program".to_owned() text=program.join("\n") /> })}
            {snippets.into_iter().map(|(place, text)| view! { <SettingsText place text /> }).collect_view()}
            {samples.into_iter().map(sample).collect_view()}
        }
    })
}

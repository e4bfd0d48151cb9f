//! The table of remedies or of locks against faults. It is one stop of the Tab key, and the arrow keys move within it.

mod cell_run;
mod remedy;

use leptos::ev::{FocusEvent, KeyboardEvent};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

pub(crate) use self::cell_run::CellRun;
pub(super) use self::remedy::ApplyButton;
use self::remedy::RemedyDetails;
use crate::state::cell::{Place, Selection, ShownCell, TableKind};
use crate::state::search::{Cell, Column, Row, Table};
use crate::state::session::Session;
use crate::ui::flow::{Only, Rows};
use crate::ui::focus::focus;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::unbroken::unbroken;

/// State that the parts of the table share.
#[derive(Clone, Copy)]
struct Grid {
    selection: Selection,
    table: Memo<Shared<Table>>,
    /// The columns on the screen.
    columns: Memo<Vec<Column>>,
    /// True while the pointer is over the table, so that a change of the layout has to wait.
    is_pointed_at: RwSignal<bool>,
    /// The button that had the focus last.
    stop: RwSignal<Place>,
    /// Index of the row whose details are open.
    open_row: RwSignal<Option<usize>>,
}

impl Grid {
    fn place(self, row: usize, column: Option<String>) -> Place {
        Place { table: self.stop.read_untracked().table, row, column }
    }

    /// Returns the button that the Tab key reaches. The row or the column of the last one can be gone.
    fn tab_stop(self) -> Place {
        let Place { row, column, .. } = self.stop.get();
        let last_row = self.table.read().rows.len().saturating_sub(1);
        let column = column.filter(|name| self.columns.read().iter().any(|column| column.name == *name));
        self.place(row.min(last_row), column)
    }

    fn tab_index(self, place: &Place) -> &'static str {
        if self.tab_stop() == *place { "0" } else { "-1" }
    }

    fn move_by_key(self, event: &KeyboardEvent) {
        let Place { mut row, column, .. } = untrack(|| self.tab_stop());
        let names = self.columns.get_untracked().into_iter().map(|column| Some(column.name));
        let stops: Vec<Option<String>> = std::iter::once(None).chain(names).collect();
        let mut place = stops.iter().position(|stop| *stop == column).unwrap_or(0);
        match event.key().as_str() {
            "ArrowUp" => row = row.saturating_sub(1),
            "ArrowDown" => row = (row + 1).min(self.table.read_untracked().rows.len() - 1),
            "ArrowLeft" => place = place.saturating_sub(1),
            "ArrowRight" => place = (place + 1).min(stops.len() - 1),
            "Home" => place = 0,
            "End" => place = stops.len() - 1,
            _ => return,
        }
        focus(document().get_element_by_id(&self.place(row, stops[place].clone()).button_id()));
        event.prevent_default();
        event.stop_propagation();
    }
}

/// Returns true if the focus goes to another part of the table.
fn is_within_table(event: &FocusEvent) -> bool {
    let next = event.related_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    next.is_some_and(|next| next.closest(".marks").is_ok_and(|table| table.is_some()))
}

/// The table with its legend.
#[component]
pub(super) fn MarkTable(kind: TableKind, table: Memo<Shared<Table>>, is_busy: Signal<bool>) -> impl IntoView {
    let (selection, session) = (Selection::from_context(), Session::from_context());
    let (is_pointed_at, has_focus) = (RwSignal::new(false), RwSignal::new(false));
    let is_in_use = move || is_pointed_at.get() || has_focus.get() || selection.shown.read().is_some();
    // Columns are folded when the last cell is finished. That waits while the user is at a cell.
    let columns = Memo::new(move |before: Option<&Vec<Column>>| {
        let Table { columns, rows, .. } = &**table.read();
        let has_cell =
            |column: &Column| rows.iter().any(|row| row.cell(&column.name).is_some_and(|cell| !cell.is_old));
        let only_folds = |before: &[Column]| {
            columns.iter().all(|column| before.contains(column)) && before.iter().all(has_cell)
        };
        match before {
            Some(before) if is_in_use() && only_folds(before) => before.clone(),
            Some(_) | None => columns.clone(),
        }
    });
    let (stop, open_row) = (RwSignal::new(Place { table: kind, row: 0, column: None }), RwSignal::new(None));
    Effect::watch(move || session.document.track(), move |(), _, _| open_row.set(None), false);
    let grid = Grid { selection, table, columns, is_pointed_at, stop, open_row };
    let (id, rows) = match kind {
        TableKind::Remedies => ("remedies", "Remedies"),
        TableKind::Locks => ("lock-table", "Locks"),
    };
    let legend = move || {
        table.read().legend.iter().map(|entry| view! { <span>{entry.clone()}</span>" " }).collect_view()
    };
    view! {
        <table id=id class="marks" role="grid" aria-label=format!("{rows} against faults") aria-busy=move || is_busy.get().to_string()
            prop:style=move || format!("--columns:{}", columns.read().len())
            on:focusin=move |_| has_focus.set(true) on:focusout=move |event| _ = has_focus.try_set(is_within_table(&event))
            on:pointerenter=move |_| is_pointed_at.set(true) on:pointerleave=move |_| _ = is_pointed_at.try_set(false)>
            <thead role="rowgroup"><tr role="row">
                <th role="columnheader" class="visually-hidden">{rows}</th>
                <For each=move || columns.get() key=Column::clone let:column><th role="columnheader">{column.title}</th></For>
            </tr></thead>
            <Rows count=move || table.read().rows.len() let:row><TableRow grid row /></Rows>
        </table>
        <p class="hint marks-legend">
            {legend}
            {move || if table.read().has_old_cells() { "Dashed cells are from before your edit." } else { "Select a cell for its run." }}
        </p>
    }
}

#[component]
fn TableRow(grid: Grid, row: usize) -> impl IntoView {
    let Grid { selection, table, columns, is_pointed_at, stop, open_row } = grid;
    let text = move |read: fn(&Row) -> &String| {
        Memo::new(move |_| table.read().rows.get(row).map(read).cloned().unwrap_or_default())
    };
    let (heading, caveat, latest_label) =
        (text(|row| &row.heading), text(|row| &row.caveat), text(|row| &row.label));
    // A reach or a warning arrives late, and can add a line to the label.
    let label = Memo::new(move |before: Option<&String>| match before {
        Some(before) if is_pointed_at.get() && latest_label.read().starts_with(before) => before.clone(),
        Some(_) | None => latest_label.get(),
    });
    let remedy = Memo::new(move |_| table.read().rows.get(row)?.remedy.clone());
    let has_remedy = Memo::new(move |_| remedy.read().is_some());
    // If this row closed as soon as a lower one opens, that one would move away from the pointer.
    let is_open = Memo::new(move |before: Option<&bool>| match open_row.get() {
        Some(open) if open > row && before == Some(&true) => is_pointed_at.get(),
        open => has_remedy.get() && open == Some(row),
    });
    let span = move || columns.read().len() + 1;
    let toggle = move |_| {
        selection.clear();
        open_row.set((!is_open.get_untracked()).then_some(row));
    };
    let place = move || grid.place(row, None);
    view! {
        <tbody role="rowgroup">
            <Only when=move || !heading.read().is_empty()>
                <tr role="row"><td role="gridcell" aria-colspan=span class="wide"><h3>{heading}</h3></td></tr>
            </Only>
            <tr role="row" class="cells" class:open=is_open on:keydown=move |event| grid.move_by_key(&event)>
                <th role="rowheader">
                    <button type="button" class="row-button" id=place().button_id() tabindex=move || grid.tab_index(&place())
                        aria-expanded=move || has_remedy.get().then(|| is_open.get().to_string())
                        on:focus=move |_| stop.set_if_changed(place()) on:click=toggle>{move || unbroken(&label.read())}</button>
                    <small>{caveat}</small>
                </th>
                <For each=move || columns.get() key=Column::clone let:column><TableCell grid row column label /></For>
            </tr>
            <Only when=move || is_open.get()>
                <tr role="row" class="open"><td role="gridcell" aria-colspan=span class="wide remedy-details"><RemedyDetails remedy /></td></tr>
            </Only>
        </tbody>
    }
}

#[component]
fn TableCell(grid: Grid, row: usize, column: Column, label: Memo<String>) -> impl IntoView {
    let Grid { selection, table, stop, open_row, .. } = grid;
    let Column { name, title } = column;
    let place = StoredValue::new(grid.place(row, Some(name.clone())));
    let cell = Memo::new(move |_| table.read().rows.get(row)?.cell(&name).cloned());
    let text = move |read: fn(&Cell) -> &String| move || cell.read().as_ref().map(read).cloned();
    let is_old = move || cell.read().as_ref().is_some_and(|cell| cell.is_old);
    let result = move || match text(|cell| &cell.result)() {
        Some(result) if is_old() => format!("Before your edit: {result}"),
        Some(result) => result,
        None => "Not finished.".to_owned(),
    };
    // Voice control finds a button by the words that it shows.
    let name = move || {
        let shown = [text(|cell| &cell.word)(), text(|cell| &cell.idle)()].into_iter().flatten();
        shown
            .filter(|words| !words.is_empty())
            .map(|words| words + ". ")
            .chain([result()])
            .collect::<String>()
    };
    let select = move |_| {
        let Some(cell) = cell.get_untracked() else { return };
        let age = if cell.is_old { " (before your edit)" } else { "" };
        let caption = format!("{title} · {}{age}", label.read_untracked());
        open_row.set_if_changed(Some(row));
        selection.show(ShownCell { place: place.get_value(), caption, cell });
    };
    view! {
        <td role="gridcell">
            <button type="button" id=place.read_value().button_id() data-mark=text(|cell| &cell.mark) class:old=is_old
                title=result aria-label=name tabindex=move || grid.tab_index(&place.read_value())
                aria-current=move || (selection.place() == Some(place.get_value())).then_some("true")
                aria-disabled=move || cell.read().is_none().then_some("true")
                on:focus=move |_| stop.set_if_changed(place.get_value()) on:click=select>
                <b>{text(|cell| &cell.sign)}</b>
                <small>{text(|cell| &cell.word)}</small>
                <span>{move || text(|cell| &cell.idle)().map(|idle| unbroken(&idle))}</span>
            </button>
        </td>
    }
}

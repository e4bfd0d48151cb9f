//! The servers' logs: one row for each server, one column for each index.

use scenario::system::{LogCell, LogRow, LogTable};

use super::MARGIN;
use super::sheet::{Figure, Font, Sheet};
use crate::model::{Hue, Point, Rect};
use crate::paint::{Align, EntryStyle, Tint};

const ROW: f64 = 25.0;
/// Distance between two entries.
const APART: f64 = 5.0;
/// Width of the mark for entries that are left out.
const SKIPPED: f64 = 20.0;
/// Room beside the text of an entry, and the least width of one.
const PADDING: f64 = 5.0;
const CELL_MIN: f64 = 42.0;
/// The longest word for the state of a server.
const LONGEST_STATE: &str = "candidate";

/// The entries with one index.
#[derive(Clone, Copy)]
struct Column {
    index: u64,
    x: f64,
    width: f64,
}

/// Adds the indices, the rows and a legend. `with_states` puts the role of each server beside its name.
pub(super) fn add(sheet: &mut Sheet, table: &LogTable, with_states: bool) {
    let (soft, bold) = (Font::plain(Tint::InkSoft), Font::bold(Tint::Ink));
    let names = table.rows.iter().map(|row| sheet.measure(&row.node.name, bold));
    let names = names.fold(0.0, f64::max).min(sheet.width / 5.0).ceil();
    let states = if with_states { sheet.measure(LONGEST_STATE, soft).ceil() + APART } else { 0.0 };
    let (left, right) = (MARGIN + names + states + APART, sheet.width - MARGIN);
    let columns = columns(sheet, table, left, right);

    let indices = sheet.line();
    for Column { index, x, width } in &columns {
        sheet.text(Rect { x: *x, w: *width, ..indices }, Align::Middle, soft, &[&index.to_string()]);
    }
    let top = sheet.y;
    for row in &table.rows {
        let area = Rect::span(left, sheet.y + APART / 2.0, right, sheet.y + ROW - APART / 2.0);
        sheet.y += ROW;
        sheet.obstacles.push(area);
        sheet.text(Rect { x: MARGIN, w: names, ..area }, Align::Left, bold, &[&row.node.name]);
        if let Some(state) = row.state().filter(|_| with_states) {
            let font = if row.node.trouble().is_some() { Font::plain(Tint::Bad) } else { soft };
            sheet.text(Rect { x: MARGIN + names + APART, w: states, ..area }, Align::Left, font, &[state]);
        }
        cells(sheet, row, &columns, area);
    }
    if let Some(column) = columns.iter().find(|column| Some(column.index) == table.marked) {
        frame(sheet, Rect::span(column.x, top, column.x + column.width, sheet.y).grown(APART / 2.0, 0.0));
    }
    sheet.y += APART;
    let legend: &[&str] = match (table.has_commits, table.rows.iter().any(|row| row.replaced.is_some())) {
        (false, _) => &["A grant counts at once, before any copy of it.", "A grant counts at once."],
        (true, false) => &["Outlined: only stored. Filled: committed.", "Filled: committed."],
        (true, true) => &["Filled: committed. Struck out: replaced.", "Struck out: replaced."],
    };
    let room = sheet.line();
    sheet.text(room, Align::Left, soft, legend);
}

/// Adds the entries of a row, with an ellipsis wherever it has some that are left out.
fn cells(sheet: &mut Sheet, row: &LogRow, columns: &[Column], area: Rect) {
    let last = row.cells.last().map_or(0, |last| last.index);
    let ellipsis = |sheet: &mut Sheet, x: f64| {
        sheet.text(
            Rect { x, w: SKIPPED - APART / 2.0, ..area },
            Align::Middle,
            Font::plain(Tint::InkSoft),
            &["…"],
        );
    };
    let mut next_index = 1;
    for column in columns {
        if next_index < column.index && next_index <= last {
            ellipsis(sheet, column.x - SKIPPED - APART / 2.0);
        }
        next_index = column.index + 1;
        let mut place = Rect { x: column.x, w: column.width, ..area };
        if let Some(old) = row.replaced.as_ref().filter(|old| old.index == column.index) {
            let own = Rect { w: text_width(sheet, old).min(place.w / 2.0), ..place };
            cell(sheet, old, own);
            let points = vec![Point { x: own.x, y: own.bottom() }, Point { x: own.right(), y: own.y }];
            sheet.add(Figure::Line { points, width: 1.5, tint: Tint::Bad, is_dashed: false });
            place = Rect::span(own.right() + APART / 2.0, place.y, place.right(), place.bottom());
        }
        if let Some(entry) = row.cells.iter().find(|entry| entry.index == column.index) {
            cell(sheet, entry, place);
        }
    }
    if let Some(column) = columns.last().filter(|column| column.index < last) {
        ellipsis(sheet, column.x + column.width + APART / 2.0);
    }
}

fn frame(sheet: &mut Sheet, area: Rect) {
    let (left, top, right, bottom) = (area.x, area.y, area.right(), area.bottom());
    let corners = [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)];
    let points = corners.map(|(x, y)| Point { x, y }).to_vec();
    sheet.add(Figure::Line { points, width: 1.0, tint: Tint::Ink, is_dashed: true });
}

fn font(cell: &LogCell, tint: Tint) -> Font {
    Font { bold: cell.requester.is_some(), ..Font::plain(tint).inside() }
}

fn text_width(sheet: &Sheet, cell: &LogCell) -> f64 {
    (sheet.measure(&cell.text(), font(cell, Tint::Ink)) + 2.0 * PADDING).ceil()
}

/// Returns the columns that fit between two edges, in order. The marked one stays longest, and then the newest ones.
fn columns(sheet: &Sheet, table: &LogTable, left: f64, right: f64) -> Vec<Column> {
    // The marked column stays even if every server has lost its entry.
    let mut all = Vec::from_iter(table.marked.map(|index| Column { index, x: left, width: CELL_MIN }));
    for row in &table.rows {
        for cell in &row.cells {
            let old = row.replaced.as_ref().filter(|old| old.index == cell.index);
            let width = text_width(sheet, cell) + old.map_or(0.0, |old| text_width(sheet, old) + APART / 2.0);
            let place = all.partition_point(|column| column.index < cell.index);
            if all.get(place).is_none_or(|column| column.index != cell.index) {
                all.insert(place, Column { index: cell.index, x: left, width: CELL_MIN });
            }
            all[place].width = all[place].width.max(width).min((right - left) * 0.6);
        }
    }
    let last_index = all.last().map_or(0, |last| last.index);
    while arrange(&mut all, left, last_index) > right {
        let Some(oldest) = all.iter().position(|column| Some(column.index) != table.marked) else { break };
        all.remove(oldest);
    }
    all
}

/// Puts the columns side by side, with room for each ellipsis. Returns their right edge.
fn arrange(columns: &mut [Column], left: f64, last_index: u64) -> f64 {
    let (mut x, mut next_index) = (left, 1);
    for column in columns {
        if next_index < column.index {
            x += SKIPPED;
        }
        column.x = x;
        (x, next_index) = (x + column.width + APART, column.index + 1);
    }
    if next_index <= last_index { x + SKIPPED - APART } else { x - APART }
}

fn cell(sheet: &mut Sheet, cell: &LogCell, area: Rect) {
    let requester = cell.requester.map(|nth| Hue::Worker(nth as u16));
    let EntryStyle { fill, outline, ink } = EntryStyle::of(requester, cell.is_committed);
    sheet.add_box(area, 3.0, fill, outline);
    let texts = [&*cell.text(), cell.token.as_deref().unwrap_or(&cell.name)];
    sheet.text(area.grown(-3.0, 0.0), Align::Middle, font(cell, ink), &texts);
}

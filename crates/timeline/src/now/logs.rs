//! The servers' logs: one row for each server, one column for each index.

use document::model::Shape;
use scenario::system::{LogEntry, SystemView};

use super::sheet::{Font, Sheet};
use super::{MARGIN, hue};
use crate::model::{Hue, Rect};
use crate::paint::{Align, Tint};

const ROW: f64 = 22.0;
/// Distance between two entries.
const APART: f64 = 3.0;
/// Width of the mark for entries that are left out.
const SKIPPED: f64 = 16.0;

/// The entries with one index.
struct Column {
    index: u64,
    width: f64,
    has_token: bool,
}

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    if !matches!(view.shape, Shape::ReplicatedLog { .. }) {
        return;
    }
    let (soft, bold) = (Font::plain(Tint::InkSoft), Font::bold(Tint::Ink));
    let title = sheet.line();
    let legend = ["Log (filled: committed) · Rings: election timer, lease", "Log (filled: committed)"];
    sheet.text(title, Align::Left, soft, &legend);
    sheet.y += 3.0;
    let names = view.servers.iter().map(|server| sheet.measure(&server.node.name, bold));
    let names = names.fold(0.0, f64::max).min(sheet.width / 5.0).ceil();
    let left = MARGIN + names + 8.0;
    let columns = columns(sheet, view, sheet.width - MARGIN - left);
    for server in &view.servers {
        let row = Rect::span(left, sheet.y, sheet.width - MARGIN, sheet.y + ROW - APART);
        sheet.y += ROW;
        sheet.obstacles.push(row);
        sheet.text(Rect { x: MARGIN, w: names, ..row }, Align::Left, bold, &[&server.node.name]);
        if columns.is_empty() {
            sheet.add_box(row, 3.0, Tint::Lane, None);
        }
        let (mut x, mut last) = (left, None);
        for column in &columns {
            if last.replace(column.index).is_some_and(|last| last + 1 < column.index) {
                sheet.text(Rect { x, w: SKIPPED - APART, ..row }, Align::Middle, soft, &["…"]);
                x += SKIPPED;
            }
            let cell = Rect { x, w: column.width, ..row };
            x += column.width + APART;
            if let Some(entry) = server.log.iter().find(|entry| entry.index == column.index) {
                self::entry(sheet, view, entry, cell);
            }
        }
    }
}

fn text(entry: &LogEntry) -> String {
    entry.token.map_or_else(|| entry.text.clone(), |token| format!("{}: {token}", entry.text))
}

fn font(entry: &LogEntry, tint: Tint) -> Font {
    Font { bold: entry.token.is_some(), ..Font::plain(tint).inside() }
}

/// Returns the columns that fit, in order: that of the newest token, and as many of the last as
/// possible.
fn columns(sheet: &Sheet, view: &SystemView, room: f64) -> Vec<Column> {
    let mut all: Vec<Column> = Vec::new();
    for entry in view.servers.iter().flat_map(|server| &server.log) {
        let width = (sheet.measure(&text(entry), font(entry, Tint::Ink)) + 10.0).ceil().min(room * 0.6);
        let place = all.partition_point(|column| column.index < entry.index);
        if all.get(place).is_none_or(|column| column.index != entry.index) {
            all.insert(place, Column { index: entry.index, width, has_token: false });
        }
        all[place].width = all[place].width.max(width);
        all[place].has_token |= entry.token.is_some();
    }
    let token = all.iter().rfind(|column| column.has_token).map(|column| column.index);
    let needed = |all: &[Column]| {
        let skips = all.windows(2).filter(|pair| pair[0].index + 1 < pair[1].index).count();
        all.iter().map(|column| column.width + APART).sum::<f64>() - APART + SKIPPED * skips as f64
    };
    while needed(&all) > room {
        let Some(oldest) = all.iter().position(|column| Some(column.index) != token) else { break };
        all.remove(oldest);
    }
    all
}

fn entry(sheet: &mut Sheet, view: &SystemView, entry: &LogEntry, cell: Rect) {
    let hue = entry.worker.map_or(Hue::Service, |worker| hue(view, worker));
    let (fill, outline, ink) = match (entry.is_committed, entry.token) {
        (true, Some(_)) => (Tint::of(hue), None, Tint::OnHue),
        (true, None) => (Tint::wash(hue), None, Tint::Ink),
        (false, _) => (Tint::Paper, Some(Tint::of(hue)), Tint::Ink),
    };
    sheet.add_box(cell, 3.0, fill, outline);
    let (long, short) = (text(entry), entry.token.map(|token| format!("token {token}")));
    sheet.text(
        cell.grown(-3.0, 0.0),
        Align::Middle,
        font(entry, ink),
        &[&long, short.as_ref().unwrap_or(&long)],
    );
}

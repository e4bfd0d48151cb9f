//! The last row: stores with fence and last decision, and the clients that are not workers.

use scenario::Tone;
use scenario::system::{Node, StoreView, SystemView};

use super::grid::cells;
use super::sheet::{Font, Sheet};
use super::{LINE, MARGIN};
use crate::model::Rect;
use crate::paint::{Align, Tint};

const HEIGHT: f64 = 62.0;
const WIDTH_MAX: f64 = 250.0;
/// Width of a client beside the stores.
const SIDE: f64 = 66.0;

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    let (stores, side) = (view.stores.len(), SIDE * sheet.type_scale);
    // One or two other clients stand at the sides of a single store.
    let at_sides = if stores == 1 && view.others.len() <= 2 { view.others.len() } else { 0 };
    let margin = MARGIN + if at_sides > 0 { side } else { 0.0 };
    let mut cells = cells(sheet, stores + view.others.len() - at_sides, 112.0, HEIGHT, margin);
    for x in [sheet.width - margin, MARGIN].into_iter().take(at_sides) {
        cells.push(Rect { x, w: side, ..cells[0] });
    }
    for (store, cell) in view.stores.iter().zip(&cells) {
        self::store(sheet, store, *cell);
    }
    for (node, cell) in view.others.iter().zip(&cells[stores..]) {
        client(sheet, node, *cell);
    }
}

/// Draws a client that is not a worker.
fn client(sheet: &mut Sheet, node: &Node, cell: Rect) {
    let rect = cell.grown(-((cell.w - 2.0 * SIDE) / 2.0).max(2.0), 0.0);
    sheet.nodes.push((node.process, rect));
    sheet.obstacles.push(rect);
    sheet.add_box(rect, 14.0, Tint::Paper, Some(Tint::FaultWash));
    let lines: Vec<&str> = node.name.splitn(2, ' ').chain(node.trouble()).collect();
    let mut y = rect.centre().y - LINE * lines.len() as f64 / 2.0;
    for line in lines {
        sheet.text(
            Rect { y, h: LINE, ..rect }.grown(-2.0, 0.0),
            Align::Middle,
            Font::plain(Tint::InkSoft).inside(),
            &[line],
        );
        y += LINE;
    }
}

fn store(sheet: &mut Sheet, store: &StoreView, cell: Rect) {
    let rect = cell.grown(-((cell.w - WIDTH_MAX) / 2.0).max(3.0), 0.0);
    sheet.nodes.push((store.node.process, rect));
    sheet.obstacles.push(rect);
    sheet.add_box(rect, 6.0, Tint::Lane, Some(Tint::FaultWash));
    sheet.add_box(
        Rect { h: 5.0, ..rect },
        2.5,
        if store.checks { Tint::Accent } else { Tint::FaultWash },
        None,
    );
    let mut write = |nth: f64, font: Font, wordings: &[&str]| {
        let room = Rect { y: rect.y + 9.0 + nth * LINE, h: LINE, ..rect }.grown(-4.0, 0.0);
        sheet.text(room, Align::Middle, font.inside(), wordings);
    };
    write(0.0, Font { size: 13.0, ..Font::bold(Tint::Ink) }, &[&store.node.name]);
    match store.node.trouble() {
        Some(trouble) => {
            write(1.0, Font::plain(Tint::Bad), &[&format!("{trouble}, {}", store.guard), trouble])
        }
        None => write(1.0, Font::plain(Tint::Ink), &[&store.guard]),
    }
    if let Some((text, tone)) = &store.decision {
        let font = match tone {
            Tone::Good => Font::bold(Tint::Good),
            Tone::Bad => Font::bold(Tint::Bad),
            Tone::Fault | Tone::Plain => Font::plain(Tint::InkSoft),
        };
        write(2.0, font, &[text, text.rsplit(": ").next().unwrap_or(text)]);
    }
}

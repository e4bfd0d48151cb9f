//! Stores: the fence and the last decision.

use scenario::Tone;
use scenario::system::SystemView;

use super::LINE;
use super::grid::cells;
use super::sheet::{Font, Sheet};
use crate::Rect;
use crate::paint::{Align, Tint};

const HEIGHT: f64 = 62.0;
const WIDTH_MAX: f64 = 250.0;

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    for (store, cell) in view.stores.iter().zip(cells(sheet, view.stores.len(), 112.0, HEIGHT)) {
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
}

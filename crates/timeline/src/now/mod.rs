//! The picture "Now": the system at one instant.
//!
//! From top to bottom: the servers' logs, the servers, the workers and the stores. Messages and cut
//! links run between them. [`layout_with_logs`] computes the picture from a [`SystemView`], and [`paint`] draws
//! it. The height depends on the processes and on the width, never on the instant.

mod grid;
mod links;
mod logs;
mod servers;
mod sheet;
mod stores;
mod workers;

use kernel::ProcessId;
use scenario::system::{LogTable, SystemView};

use self::sheet::{Figure, Font, Sheet};
use crate::model::{Hue, Point, Rect};
use crate::paint::{Align, Pen, Text, Tint};

/// Options of the picture.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct NowOptions {
    /// Width in CSS pixels.
    pub width: f64,
    /// Width of the actual font's text, relative to that of Helvetica.
    pub type_scale: f64,
}

/// The picture, in CSS pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct NowLayout {
    pub width: f64,
    pub height: f64,
    /// Area of each process with its texts, for hit tests.
    pub nodes: Vec<(ProcessId, Rect)>,
    /// All texts. No two of them overlap.
    pub texts: Vec<NowText>,
    /// Everything below the texts, in the order of drawing.
    figures: Vec<Figure>,
}

/// A placed text.
#[derive(Clone, PartialEq, Debug)]
pub struct NowText {
    pub text: String,
    /// Area that the text takes.
    pub rect: Rect,
    align: Align,
    font: Font,
}

/// Margin around the picture.
const MARGIN: f64 = 6.0;
/// Height of a line of text.
const LINE: f64 = 16.0;

/// Computes the picture of the logs alone, with their heading.
pub fn layout_of_logs(table: &LogTable, options: &NowOptions) -> NowLayout {
    let mut sheet = Sheet::new(options);
    let room = sheet.line();
    sheet.text(room, Align::Left, Font { size: 13.0, ..Font::bold(Tint::Ink) }, &[&table.title()]);
    logs::add(&mut sheet, table, true);
    sheet.finish()
}

/// Computes the picture, with the [logs](scenario::system::log_table) of the same instant.
pub fn layout_with_logs(view: &SystemView, logs: Option<&LogTable>, options: &NowOptions) -> NowLayout {
    let mut sheet = Sheet::new(options);
    if let Some(note) = &view.note {
        let room = sheet.line();
        sheet.text(room, Align::Left, Font::plain(Tint::InkSoft), &[note]);
    }
    // Each server of Redis shows its record instead.
    if let Some(table) = logs.filter(|table| table.has_commits) {
        logs::add(&mut sheet, table, false);
        let room = sheet.line();
        sheet.text(room, Align::Left, Font::plain(Tint::InkSoft), &["Rings: election timer, lease."]);
    }
    servers::add(&mut sheet, view);
    workers::add(&mut sheet, view);
    stores::add(&mut sheet, view);
    links::add(&mut sheet, view);
    sheet.finish()
}

/// Draws the picture. The background must be [`Tint::Paper`].
pub fn paint(pen: &mut dyn Pen, layout: &NowLayout) {
    for figure in &layout.figures {
        match figure {
            Figure::Box { rect, radius, fill, outline } => {
                pen.fill_round(rect, *radius, *fill);
                if let Some(outline) = outline {
                    pen.stroke_round(rect, *radius, 1.25, *outline);
                }
            }
            Figure::Line { points, width, tint, is_dashed } => {
                pen.set_dashes(is_dashed.then_some((4.0, 3.0)));
                pen.line(points, *width, *tint);
                pen.set_dashes(None);
            }
            Figure::Triangle { corners, tint } => pen.shape(corners, *tint),
        }
    }
    for NowText { text, rect, align, font } in &layout.texts {
        let x = if *align == Align::Left { rect.x } else { rect.centre().x };
        let (at, Font { size, bold, tint, halo }) = (Point { x, y: rect.centre().y }, *font);
        pen.text(&Text { text, at, align: *align, size, bold, tint, halo });
    }
}

/// Returns the colour of a process: a worker has that of its lane.
fn hue(view: &SystemView, process: ProcessId) -> Hue {
    match view.workers.iter().position(|worker| worker.node.process == process) {
        Some(nth) => Hue::Worker(nth as u16),
        None if view.servers.iter().any(|server| server.node.process == process) => Hue::Service,
        None => Hue::Plain,
    }
}

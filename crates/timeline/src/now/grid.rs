//! Rows of processes, and the circle that stands for a server or a worker.

use std::f64::consts::TAU;

use scenario::system::Node;

use super::sheet::{Figure, Font, Sheet};
use super::{LINE, MARGIN};
use crate::model::{Point, Rect};
use crate::paint::{Align, Tint};

/// Height of the space above a row, in which messages travel.
pub(super) const GAP: f64 = 42.0;
const PER_ROW_MAX: usize = 5;
const RADIUS: f64 = 18.0;
/// Radius of the ring that shows a timer or a lease.
const RING: f64 = 22.0;
/// Height of a circle with its ring.
const CIRCLE: f64 = 2.0 * RING + 4.0;

/// Takes rows for `count` cells of this height that are at least `width_min` wide, and returns the
/// cells. `margin` stays free at each side.
pub(super) fn cells(sheet: &mut Sheet, count: usize, width_min: f64, height: f64, margin: f64) -> Vec<Rect> {
    let room = sheet.width - 2.0 * margin;
    let fitting = ((room / (width_min * sheet.type_scale)) as usize).clamp(1, PER_ROW_MAX);
    let per_row = count.div_ceil(count.div_ceil(fitting).max(1));
    let w = room / per_row.max(1) as f64;
    let mut cells = Vec::with_capacity(count);
    while cells.len() < count {
        let in_row = per_row.min(count - cells.len());
        // Only a first row with one process has no messages above it.
        let y = sheet.y + if count == 1 && sheet.nodes.is_empty() { MARGIN } else { GAP };
        let left = (sheet.width - w * in_row as f64) / 2.0;
        cells.extend((0..in_row).map(|nth| Rect { x: left + w * nth as f64, y, w, h: height }));
        sheet.y = y + height;
    }
    cells
}

fn name_font(tint: Tint) -> Font {
    Font { size: 13.0, ..Font::bold(tint).inside() }
}

fn fits_circle(sheet: &Sheet, name: &str) -> bool {
    sheet.measure(name, name_font(Tint::Ink)) <= 2.0 * RADIUS - 4.0
}

/// A process as a circle with lines of text below it.
pub(super) struct Circle<'a> {
    node: &'a Node,
    cell: Rect,
    /// True if the name has a line of its own, because not all names fit their circles.
    has_name_line: bool,
}

/// Takes rows for processes with `lines` lines of text each.
pub(super) fn circles<'a>(
    sheet: &mut Sheet,
    nodes: &[&'a Node],
    width_min: f64,
    lines: u8,
) -> Vec<Circle<'a>> {
    let has_name_line = !nodes.iter().all(|node| fits_circle(sheet, &node.name));
    let height = CIRCLE + LINE * f64::from(lines + u8::from(has_name_line)) + 2.0;
    let cells = cells(sheet, nodes.len(), width_min, height, MARGIN);
    nodes.iter().zip(cells).map(|(node, cell)| Circle { node, cell, has_name_line }).collect()
}

impl Circle<'_> {
    fn centre(&self) -> Point {
        Point { x: self.cell.centre().x, y: self.cell.y + CIRCLE / 2.0 }
    }

    /// Returns the room for a line of text, counted from 0.
    pub(super) fn line(&self, nth: u8) -> Rect {
        self.any_line(nth + u8::from(self.has_name_line))
    }

    fn any_line(&self, nth: u8) -> Rect {
        Rect { y: self.cell.y + CIRCLE + LINE * f64::from(nth), h: LINE, ..self.cell }.grown(-2.0, 0.0)
    }

    /// Draws the circle with the name.
    pub(super) fn draw(&self, sheet: &mut Sheet, fill: Tint, outline: Option<Tint>, ink: Tint) {
        let Point { x, y } = self.centre();
        let rect = Rect { x, y, w: 0.0, h: 0.0 }.grown(RADIUS, RADIUS);
        sheet.nodes.push((self.node.process, self.cell));
        sheet.obstacles.push(rect.grown(RING - RADIUS, RING - RADIUS));
        sheet.add_box(rect, RADIUS, fill, outline);
        let name = self.node.name.as_str();
        let last_part =
            name.rsplit(['-', '_', ' ', '.']).next().filter(|part| !part.is_empty()).unwrap_or(name);
        let initial: String = name.chars().take(1).flat_map(char::to_uppercase).collect();
        sheet.text(rect.grown(-2.0, 0.0), Align::Middle, name_font(ink), &[name, last_part, &initial]);
        if self.has_name_line {
            sheet.text(self.any_line(0), Align::Middle, Font::bold(Tint::Ink), &[name]);
        }
    }

    /// Draws a share of the ring around the circle, clockwise from the top.
    pub(super) fn ring(&self, sheet: &mut Sheet, share: f64, tint: Tint) {
        let centre = self.centre();
        for (share, width, tint) in [(1.0, 1.5, Tint::Line), (share, 3.0, tint)] {
            let steps = (share * 48.0).ceil() as u32;
            let point = |step: u32| {
                let (sin, cos) = sin_cos(share * f64::from(step) / f64::from(steps));
                Point { x: centre.x + RING * sin, y: centre.y - RING * cos }
            };
            if steps > 0 {
                sheet.add(Figure::Line {
                    points: (0..=steps).map(point).collect(),
                    width,
                    tint,
                    is_dashed: false,
                });
            }
        }
    }
}

/// Returns sine and cosine of a share of a full turn. The series gives the same result on every
/// platform, and keeps the library's functions out of the page's program.
fn sin_cos(turns: f64) -> (f64, f64) {
    let angle = (turns - 0.5) * TAU;
    let (mut sin, mut cos, mut term) = (0.0, 0.0, -1.0);
    for power in (0..16).step_by(2).map(f64::from) {
        cos += term;
        term *= angle / (power + 1.0);
        sin += term;
        term *= -angle / (power + 2.0);
    }
    (sin, cos)
}

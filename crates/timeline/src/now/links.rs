//! Messages in flight and cut links.

use kernel::ProcessId;
use scenario::Tone;
use scenario::system::{MessageView, SystemView};

use super::grid::GAP;
use super::hue;
use super::sheet::{Figure, Sheet};
use crate::model::{Point, Rect};
use crate::paint::Tint;

/// Number of cut links that are drawn.
const CUTS_MAX: usize = 60;

/// The way between two processes: a quadratic Bézier curve.
struct Way {
    from: Point,
    control: Point,
    to: Point,
}

impl Way {
    /// Returns an arc above two processes of the same row, and otherwise a straight line. The two
    /// directions lie side by side.
    fn between(sheet: &Sheet, from: ProcessId, to: ProcessId) -> Option<Self> {
        let area = |process| sheet.nodes.iter().find(|(of, _)| *of == process).map(|(_, area)| *area);
        let (a, b) = (area(from)?, area(to)?);
        let port = |area: Rect, other: Rect| {
            let towards = ((other.centre().x - area.centre().x) / 10.0).clamp(-10.0, 10.0);
            let side = if a.y < b.y { 3.0 } else { -3.0 } * f64::from(u8::from(a.y != b.y));
            Point {
                x: area.centre().x + towards + side,
                y: if other.y > area.y { area.bottom() } else { area.y },
            }
        };
        let (from, to) = (port(a, b), port(b, a));
        let rise = if a.y == b.y {
            let of_neighbours = (a.x - b.x).abs() < 1.5 * a.w;
            GAP * if of_neighbours { 0.36 } else { 0.72 } - if a.x < b.x { 0.0 } else { 4.0 }
        } else {
            0.0
        };
        Some(Self {
            from,
            control: Point { x: (from.x + to.x) / 2.0, y: (from.y + to.y) / 2.0 - 2.0 * rise },
            to,
        })
    }

    fn at(&self, share: f64) -> Point {
        let mix = |from: f64, control: f64, to: f64| {
            (1.0 - share) * (1.0 - share) * from + 2.0 * share * (1.0 - share) * control + share * share * to
        };
        Point {
            x: mix(self.from.x, self.control.x, self.to.x),
            y: mix(self.from.y, self.control.y, self.to.y),
        }
    }

    /// Returns the line from the start up to a share of the way.
    fn line(&self, until: f64, width: f64, tint: Tint, is_dashed: bool) -> Figure {
        let points = (0..=16).map(|step| self.at(until * f64::from(step) / 16.0)).collect();
        Figure::Line { points, width, tint, is_dashed }
    }

    fn arrowhead(&self, tint: Tint) -> Figure {
        let (dx, dy) = (self.to.x - self.control.x, self.to.y - self.control.y);
        let length = (dx * dx + dy * dy).sqrt().max(0.001);
        let (dx, dy) = (dx / length, dy / length);
        let corner =
            |side: f64| Point { x: self.to.x - 9.0 * dx - side * dy, y: self.to.y - 9.0 * dy + side * dx };
        Figure::Triangle { corners: [self.to, corner(4.0), corner(-4.0)], tint }
    }
}

pub(super) fn add(sheet: &mut Sheet, view: &SystemView) {
    for &(from, to) in view.partitions.iter().flat_map(|partition| &partition.links).take(CUTS_MAX) {
        if let Some(way) = Way::between(sheet, from, to) {
            sheet.links.push(way.line(1.0, 1.0, Tint::Bad, true));
            cross(sheet, way.at(0.5));
        }
    }
    for message in &view.messages {
        self::message(sheet, view, message);
    }
}

fn cross(sheet: &mut Sheet, at: Point) {
    for side in [4.0, -4.0] {
        let points = vec![Point { x: at.x - 4.0, y: at.y - side }, Point { x: at.x + 4.0, y: at.y + side }];
        sheet.links.push(Figure::Line { points, width: 2.0, tint: Tint::Bad, is_dashed: false });
    }
}

fn message(sheet: &mut Sheet, view: &SystemView, message: &MessageView) {
    let Some(way) = Way::between(sheet, message.from, message.to) else { return };
    let tint = match (message.tone, hue(view, message.from)) {
        _ if message.is_lost => Tint::Fault,
        (Tone::Good, _) => Tint::Good,
        (Tone::Bad, _) => Tint::Bad,
        (Tone::Fault | Tone::Plain, hue) => Tint::of(hue),
    };
    let end = if message.is_lost { 0.9 } else { 0.98 };
    sheet.links.push(way.line(end, 1.5, tint, message.is_lost));
    if message.is_lost {
        cross(sheet, way.at(end));
    } else {
        sheet.links.push(way.arrowhead(tint));
    }
    // The dot shows where the message is, also if its name finds no room there.
    let Point { x, y } = way.at(message.progress.min(end));
    let rect = Rect { x, y, w: 0.0, h: 0.0 }.grown(3.5, 3.5);
    sheet.links.push(Figure::Box { rect, radius: 3.5, fill: tint, outline: None });
    let shares = (0..24)
        .map(|nth| message.progress + f64::from((nth + 1) / 2) * if nth % 2 == 0 { 0.06 } else { -0.06 });
    sheet.pill_near(
        shares.filter(|share| (0.15..=0.85).contains(share)).map(|share| way.at(share)),
        tint,
        &message.name,
    );
}

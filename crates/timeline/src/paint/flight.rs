//! Draws a write on its way.

use super::{Align, Pen, Text, Tint};
use crate::model::flight::HALF_HEIGHT;
use crate::model::labels::width;
use crate::model::{Flight, FlightPath, Point, Rect};

const FONT_SIZE: f64 = 13.0;
/// Distance between the text and the ends of its plate, in pixels.
const PADDING: f64 = 7.0;

/// Draws a write on its way, above the rest of the picture.
pub fn flight(pen: &mut dyn Pen, path: &FlightPath, flight: &Flight) {
    if !flight.has_arrived {
        flight_line(pen, path);
    }
    pen.with_alpha(flight.pose.opacity, |pen| flying_write(pen, path, path.place(flight.pose)));
}

/// Draws the way that a write takes. Its arrow would give the store's decision away.
pub(crate) fn flight_line(pen: &mut dyn Pen, path: &FlightPath) {
    let end = Point { y: path.to.y + HALF_HEIGHT, ..path.to };
    pen.with_dashes(4.0, 4.0, |pen| pen.line(&[path.from, end], 2.0, Tint::of(path.hue)));
}

/// Draws a write as a plate with what it carries.
pub(crate) fn flying_write(pen: &mut dyn Pen, path: &FlightPath, at: Point) {
    let half_width = width(&path.text, FONT_SIZE, true) * path.type_scale / 2.0 + PADDING;
    let plate = Rect::around(at, 0.0).grown(half_width, HALF_HEIGHT);
    pen.fill_round(&plate.grown(1.5, 1.5), HALF_HEIGHT + 1.5, Tint::Paper);
    pen.fill_round(&plate, HALF_HEIGHT, Tint::of(path.hue));
    pen.text(&Text {
        text: &path.text,
        at,
        align: Align::Middle,
        size: FONT_SIZE,
        bold: true,
        tint: Tint::OnHue,
        halo: None,
    });
}

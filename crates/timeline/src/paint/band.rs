//! Draws a band in the colours of the banner.

use scenario::Colour;

use super::wait::AMBER;
use super::{Align, Pen, Text, Tint};
use crate::model::BandLayout;
use crate::model::band::FONT;

const RADIUS: f64 = 4.0;

fn tint(colour: Colour) -> Tint {
    match colour {
        Colour::Red => Tint::Bad,
        Colour::Green => Tint::Good,
        Colour::Amber => AMBER,
        _ => Tint::Line,
    }
}

/// Draws a band. Its empty places have only an outline.
pub fn band(pen: &mut dyn Pen, band: &BandLayout) {
    let radius = RADIUS.min(band.row.h / 3.0);
    pen.stroke_round(&band.row, radius, 1.0, Tint::Line);
    for bar in &band.bars {
        pen.fill_round(&bar.rect, radius.min(bar.rect.w / 2.0), tint(bar.colour));
    }
    let (size, bold) = FONT.font();
    for label in &band.labels {
        let tint = match label.colour {
            colour if label.is_beside => tint(colour),
            Colour::Red | Colour::Green => Tint::OnHue,
            _ => Tint::Ink,
        };
        pen.text(&Text {
            text: &label.text,
            at: label.rect.centre(),
            align: Align::Middle,
            size,
            bold,
            tint,
            halo: None,
        });
    }
}

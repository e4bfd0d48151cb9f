//! Draws a band as a thin track.

use scenario::Colour;

use super::{Align, Pen, Text, Tint};
use crate::model::band::FONT;
use crate::model::{BandLayout, Point};

const RADIUS: f64 = 2.0;

/// The banner's amber is a worker's colour too, so a track has grey dashes in its place.
fn tint(colour: Colour) -> Tint {
    match colour {
        Colour::Red => Tint::Bad,
        Colour::Green => Tint::Good,
        Colour::Amber => Tint::Fault,
        _ => Tint::FaultWash,
    }
}

/// Draws a band. Its empty places are gaps in the track.
pub fn band(pen: &mut dyn Pen, band: &BandLayout) {
    for bar in &band.bars {
        if bar.colour == Colour::Amber {
            let ends = [bar.rect.x, bar.rect.right()].map(|x| Point { x, y: bar.rect.centre().y });
            pen.with_dashes(3.0, 2.0, |pen| pen.line(&ends, bar.rect.h, tint(bar.colour)));
        } else {
            pen.fill_round(&bar.rect, RADIUS.min(bar.rect.w / 2.0), tint(bar.colour));
        }
    }
    let (size, _) = FONT.font();
    for label in &band.labels {
        let is_neutral = label.colour == Colour::Neutral;
        pen.fill_round(&label.rect, RADIUS, Tint::Paper);
        pen.text(&Text {
            text: &label.text,
            at: label.rect.centre(),
            align: Align::Middle,
            size,
            bold: !is_neutral,
            tint: if is_neutral { Tint::InkSoft } else { tint(label.colour) },
            halo: None,
        });
    }
}

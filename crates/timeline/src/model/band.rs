//! Places the parts of a band, and their words, in a row.

use kernel::Span;
use scenario::{Band, Colour};

use crate::model::{LabelStyle, Lane, Rect, text_width};

/// Height of a band with the gap above it.
pub(crate) const BAND_ROW: f64 = 17.0;
const THIN: f64 = 6.0;
const GAP: f64 = 1.0;
/// Least width of a sought part, and the length by which such a line stands out of its row.
const LINE: f64 = 3.0;
const OVERHANG: f64 = 2.0;
/// Space on each side of a label.
const PADDING: f64 = 1.0;
/// Width of the arrow of a label beside its bar.
const ARROW: f64 = 16.0;
pub(crate) const FONT: LabelStyle = LabelStyle::Fence;

impl Lane {
    /// Returns the place for a band below the lane. It is free only if the [`Arrangement`](crate::Arrangement) has made room.
    pub fn band(&self) -> Rect {
        Rect { y: self.rect.bottom() + GAP, h: BAND_ROW - GAP, ..self.rect }
    }

    /// Returns the place for a band without a row and without words, on the lower edge of the lane.
    pub(crate) fn thin_band(&self) -> Rect {
        Rect { y: self.rect.bottom() - THIN / 2.0, h: THIN, ..self.rect }
    }
}

/// A band in pixels.
#[derive(Clone, PartialEq, Debug)]
pub struct BandLayout {
    pub(crate) row: Rect,
    /// From back to front.
    pub(crate) bars: Vec<BandBar>,
    pub(crate) labels: Vec<BandBar>,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct BandBar {
    pub(crate) rect: Rect,
    pub(crate) colour: Colour,
    pub(crate) text: String,
    /// True for a label that is not on its bar.
    pub(crate) is_beside: bool,
}

impl BandLayout {
    /// `x` gives the position of a value. Each part reaches halfway to its neighbours.
    pub fn new(band: &Band, row: Rect, x: &dyn Fn(Span) -> f64, type_scale: f64) -> Self {
        let mut layout = Self { row, bars: Vec::new(), labels: Vec::new() };
        for colour in [Colour::Neutral, Colour::Amber, Colour::Green, Colour::Red] {
            for (nth, part) in band.parts.iter().enumerate().filter(|(_, part)| part.colour == Some(colour)) {
                let before = band.parts[..nth].last().map_or(part.first, |before| before.last);
                let after = band.parts.get(nth + 1).map_or(part.last, |after| after.first);
                let (start, end) = (x(before).midpoint(x(part.first)), x(part.last).midpoint(x(after)));
                let (left, right) = (start.min(end).max(row.x), start.max(end).min(row.right()));
                if left > right {
                    continue;
                }
                let mut rect = Rect { x: left, w: right - left, ..row };
                let mut neighbours = band.parts[..nth].last().into_iter().chain(band.parts.get(nth + 1));
                let stands_alone = neighbours.all(|other| {
                    other.colour != part.colour || (x(other.last) - x(other.first)).abs() < LINE
                });
                if part.is_sought() && rect.w < LINE && stands_alone {
                    rect = rect.grown((LINE - rect.w) / 2.0, OVERHANG);
                }
                layout.bars.push(BandBar { rect, colour, text: part.label.clone(), is_beside: false });
            }
        }
        if !Self::has_words(row) {
            return layout;
        }
        for is_beside in [false, true] {
            for nth in (0..layout.bars.len()).rev() {
                layout.add_label(nth, is_beside, type_scale);
            }
        }
        layout
    }

    /// Returns true if a row is high enough for words.
    pub fn has_words(row: Rect) -> bool {
        row.h > THIN
    }

    /// Labels a bar that is wide enough. A sought result without any such bar gets one label beside a narrow one.
    fn add_label(&mut self, nth: usize, is_beside: bool, type_scale: f64) {
        let bar = &self.bars[nth];
        let w =
            text_width(&bar.text, FONT) * type_scale + 2.0 * PADDING + if is_beside { ARROW } else { 0.0 };
        let at = |x: f64| Rect { x, w, ..self.row };
        let is_named = self.labels.iter().any(|label| label.text.contains(&bar.text));
        let is_sought = matches!(bar.colour, Colour::Red | Colour::Green);
        let is_free = |rect: &Rect| {
            let mut taken = self.bars.iter().filter(|bar| bar.colour != Colour::Neutral).chain(&self.labels);
            self.row.x <= rect.x
                && rect.right() <= self.row.right()
                && !taken.any(|other| other.rect.overlaps(rect))
        };
        let place = if is_beside {
            // Without its arrow, the label would seem to be about its own place.
            let after = (at(bar.rect.right() + GAP), format!("← {}", bar.text));
            let before = (at(bar.rect.x - w - GAP), format!("{} →", bar.text));
            [after, before].into_iter().find(|(rect, _)| is_sought && !is_named && is_free(rect))
        } else {
            (w <= bar.rect.w && (is_sought || !is_named))
                .then(|| (at(bar.rect.centre().x - w / 2.0), bar.text.clone()))
        };
        if let Some((rect, text)) = place {
            self.labels.push(BandBar { rect, colour: bar.colour, text, is_beside });
        }
    }
}

#[cfg(test)]
mod tests {
    use scenario::BandPart;

    use super::*;

    #[test]
    fn an_instant_of_damage_is_a_line_with_its_label_beside_it() {
        let part = |first, last, colour| {
            BandPart::new(Span::from_millis(first), Span::from_millis(last), colour, "damage".to_owned())
        };
        let parts =
            vec![part(0, 3_999, None), part(4_000, 4_000, Some(Colour::Red)), part(4_001, 30_000, None)];
        let (band, row) = (Band::new(String::new(), parts), Rect { x: 0.0, y: 0.0, w: 300.0, h: 16.0 });
        let x = |value: Span| value.as_micros() as f64 / 1e5;
        let layout = BandLayout::new(&band, row, &x, 1.0);
        let ([line], [label]) = (&layout.bars[..], &layout.labels[..]) else { panic!("{layout:?}") };
        assert_eq!((line.rect.centre().x.round(), line.rect.w.round()), (40.0, LINE));
        assert!(label.is_beside && label.rect.x > line.rect.right());
        assert_eq!(BandLayout::new(&band, Rect { x: 100.0, ..row }, &x, 1.0).bars, [], "out of view");
    }
}

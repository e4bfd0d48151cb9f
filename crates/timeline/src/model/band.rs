//! Places a band as a thin track, with the names of its results above it.

use kernel::{ProcessId, Span};
use scenario::{Band, Colour};

use crate::model::{Captions, LabelStyle, Layout, Rect, text_width};

/// Height of a row without words.
const THIN: f64 = 6.0;
const GAP: f64 = 1.0;
/// Heights of a track and of its words.
const TRACK: f64 = 4.0;
const WORDS: f64 = 14.0;
/// Height at the bottom of a lane that its bars leave free.
const BELOW_BARS: f64 = 4.0;
/// Least width of a sought part, and the length by which such a line stands out of its track.
const LINE: f64 = 3.0;
const OVERHANG: f64 = 3.0;
/// Space on each side of a label.
const PADDING: f64 = 2.0;
/// Width of the arrow of a label beside its bar.
const ARROW: f64 = 16.0;
pub(crate) const FONT: LabelStyle = LabelStyle::Fence;

impl Layout {
    /// Returns the area of a band along the top of a process's lane. Without a process, or for a folded one, it is that
    /// of the first lock.
    pub fn band_area(&self, process: Option<ProcessId>) -> Option<Rect> {
        let above = |lane: Rect, top: f64| Rect::span(lane.x, top, lane.right(), lane.y + GAP);
        let Some(index) = process.and_then(|process| self.lane_of(process)) else {
            let lock = self.lock_lanes.first()?;
            let gap = if self.options.captions == Captions::Above { 0.0 } else { TRACK };
            return Some(above(lock.rect, lock.caption.y - gap - WORDS));
        };
        let (lane, upper_lanes) = (self.lanes[index].rect, &self.lanes[..index]);
        let upper = upper_lanes.last().map(|lane| lane.rect).or(self.lock_lanes.last().map(|lane| lane.rect));
        let free_from = upper.map_or(self.plot.y, |upper| upper.bottom() - BELOW_BARS);
        Some(above(lane, free_from.max(lane.y - TRACK - WORDS)))
    }

    /// Places a band in its [area](Self::band_area), with its words clear of the captions and the labels.
    pub fn band(&self, band: &Band, area: Rect, x: &dyn Fn(Span) -> f64) -> BandLayout {
        let labels =
            self.labels.iter().map(|label| label.area(self.options.type_scale).grown(ARROW / 2.0, 0.0));
        let texts: Vec<Rect> = self.lanes.iter().map(|lane| lane.caption).chain(labels).collect();
        BandLayout::without_words(band, area, x).with_words(self.options.type_scale, &texts)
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
}

impl BandBar {
    const fn is_sought(&self) -> bool {
        matches!(self.colour, Colour::Red | Colour::Green)
    }
}

impl BandLayout {
    /// Places only the track. `x` gives the position of a value. Each part reaches halfway to its neighbours.
    pub fn without_words(band: &Band, row: Rect, x: &dyn Fn(Span) -> f64) -> Self {
        let mut bars = Vec::new();
        for colour in [Colour::Neutral, Colour::Amber, Colour::Green, Colour::Red] {
            for (nth, part) in band.parts.iter().enumerate().filter(|(_, part)| part.colour == Some(colour)) {
                let before = band.parts[..nth].last().map_or(part.first, |before| before.last);
                let after = band.parts.get(nth + 1).map_or(part.last, |after| after.first);
                let (start, end) = (x(before).midpoint(x(part.first)), x(part.last).midpoint(x(after)));
                let (left, right) = (start.min(end).max(row.x), start.max(end).min(row.right()));
                if left > right {
                    continue;
                }
                let mut rect = Rect { x: left, w: right - left, ..Self::track_in(row) };
                let mut neighbours = band.parts[..nth].last().into_iter().chain(band.parts.get(nth + 1));
                let stands_alone = neighbours.all(|other| {
                    other.colour != part.colour || (x(other.last) - x(other.first)).abs() < LINE
                });
                if part.is_sought() && rect.w < LINE && stands_alone {
                    rect = rect.grown((LINE - rect.w) / 2.0, OVERHANG);
                }
                bars.push(BandBar { rect, colour, text: part.label.clone() });
            }
        }
        Self { row, bars, labels: Vec::new() }
    }

    /// Returns the area of the track in a row.
    pub fn track_in(row: Rect) -> Rect {
        Rect { y: row.bottom() - TRACK, h: TRACK, ..row }
    }

    /// Names each result once, the worst first.
    fn with_words(mut self, type_scale: f64, obstacles: &[Rect]) -> Self {
        if self.row.h <= THIN {
            return self;
        }
        let mut results: Vec<&str> = Vec::new();
        for bar in self.bars.iter().rev() {
            if !results.contains(&&*bar.text) {
                results.push(&bar.text);
            }
        }
        for result in results {
            let label = self.label(result, text_width(result, FONT) * type_scale + 2.0 * PADDING, obstacles);
            self.labels.extend(label);
        }
        self
    }

    /// Finds a place above a bar that is wide enough. A sought result can also stand beside a narrow one.
    fn label(&self, result: &str, width: f64, obstacles: &[Rect]) -> Option<BandBar> {
        let (mut above, mut beside) = (Vec::new(), Vec::new());
        for bar in self.bars.iter().filter(|bar| bar.text == result) {
            let label =
                |x, w, text| BandBar { rect: Rect { x, w, h: WORDS, ..self.row }, colour: bar.colour, text };
            if width <= bar.rect.w {
                for x in [bar.rect.centre().x - width / 2.0, bar.rect.right() - width, bar.rect.x] {
                    above.push(label(x, width, result.to_owned()));
                }
            } else if bar.is_sought() {
                // Without its arrow, the label would seem to be about its own place.
                let width = width + ARROW;
                beside.push(label(bar.rect.right() + GAP, width, format!("← {result}")));
                beside.push(label(bar.rect.x - GAP - width, width, format!("{result} →")));
            }
        }
        beside.retain(|label| {
            let column = label.rect.grown(0.0, self.row.h);
            let is_covered = |bar: &BandBar| bar.colour != Colour::Neutral && bar.rect.overlaps(&label.rect);
            !self.bars.iter().any(|bar| is_covered(bar) || (bar.is_sought() && bar.rect.overlaps(&column)))
        });
        above.into_iter().chain(beside).find(|BandBar { rect, .. }| {
            let mut taken = self.labels.iter().map(|label| &label.rect).chain(obstacles);
            self.row.x <= rect.x
                && rect.right() <= self.row.right()
                && !taken.any(|other| other.overlaps(rect))
        })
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
        let layout = BandLayout::without_words(&band, row, &x).with_words(1.0, &[]);
        let ([line], [label]) = (&layout.bars[..], &layout.labels[..]) else { panic!("{layout:?}") };
        assert_eq!((line.rect.centre().x.round(), line.rect.w.round()), (40.0, LINE));
        assert!(label.rect.x > line.rect.right());
        assert_eq!(BandLayout::without_words(&band, Rect { x: 100.0, ..row }, &x).bars, [], "out of view");
    }

    #[test]
    fn each_result_is_named_once() {
        let results = [(Colour::Red, "damage"), (Colour::Neutral, "none")].repeat(3);
        let parts = results.into_iter().zip(0..).map(|((colour, label), nth)| {
            BandPart::new(
                Span::from_secs(10 * nth),
                Span::from_secs(10 * nth + 9),
                Some(colour),
                label.to_owned(),
            )
        });
        let (band, row) = (Band::new(String::new(), parts.collect()), Rect::span(0.0, 0.0, 600.0, 19.0));
        let layout = BandLayout::without_words(&band, row, &|value| value.as_micros() as f64 / 1e5)
            .with_words(1.0, &[]);
        assert_eq!(layout.labels.iter().map(|label| &label.text).collect::<Vec<_>>(), ["damage", "none"]);
    }
}

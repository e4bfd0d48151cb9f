//! Ticks of the time axis and their labels.

use document::text::{LONG_TIME, rounded_length, time};
use kernel::SimTime;

use crate::model::{LabelStyle, Layout, Point, Rect, Tick, View, text_width};

/// Distance by which labels may extend beyond the plot.
pub(crate) const LABEL_OVERHANG: f64 = 14.0;

/// Minimum distance between two ticks.
const APART: f64 = 52.0;
/// Minimum distance between two labels, which leaves room to move one into the picture.
const BETWEEN: f64 = 20.0;

/// Returns ticks whose labels don't touch each other.
pub(crate) fn ticks(layout: &Layout) -> Vec<Tick> {
    let dense = layout.scale.ticks(APART);
    let widest = dense.iter().map(|tick| layout.tick_label(tick).1.w).fold(0.0, f64::max);
    let mut ticks = if widest + BETWEEN <= APART { dense } else { layout.scale.ticks(widest + BETWEEN) };
    let touches = |tick: &Tick, area: Rect| layout.tick_label(tick).1.grown(4.0, 0.0).overlaps(&area);
    // A wide label at an edge has moved towards its neighbor.
    if matches!(&ticks[..], [first, next, ..] if touches(first, layout.tick_label(next).1)) {
        ticks.remove(0);
    }
    if matches!(&ticks[..], [.., before, last] if touches(last, layout.tick_label(before).1)) {
        ticks.pop();
    }
    if let Some((_, area)) = layout.magnified_label() {
        ticks.retain(|tick| !touches(tick, area));
    }
    ticks
}

/// Formats a number on an axis that ends at `last`. An axis that reaches long times has minutes from its start.
pub(crate) fn time_text(micros: i64, last: SimTime) -> String {
    const MINUTE: i64 = 60_000_000;
    let long = LONG_TIME.display_micros();
    if last.display_micros() < long || !(MINUTE..long).contains(&micros) {
        return time(micros);
    }
    match micros % MINUTE {
        0 => format!("{} min", micros / MINUTE),
        rest => format!("{} min {}", micros / MINUTE, time(rest)),
    }
}

impl Layout {
    /// Returns the label of the magnified interval on the axis, and its area.
    pub fn magnified_label(&self) -> Option<(String, Rect)> {
        let View { from, to } = self.scale.magnified()?;
        let text = format!("{}, magnified", rounded_length(to.since(from)));
        let width = text_width(&text, LabelStyle::Mark) * self.options.type_scale;
        let x = ((self.scale.x(from) + self.scale.x(to) - width) / 2.0)
            .min(self.options.width - width)
            .max(self.scale.left());
        Some((text, LabelStyle::Mark.area(Point { x, y: self.axis.y + 15.0 }, width)))
    }

    /// Returns the area to which that label gives way, if an item on the axis would touch it. `x` is the middle of the item.
    pub fn magnified_label_beside(&self, x: f64, half_width: f64) -> Option<Rect> {
        let item = self.axis_item(x, half_width);
        let (_, area) = self.magnified_label().filter(|(_, area)| area.overlaps(&item))?;
        let (left, right) = (item.x - area.w, item.right());
        let prefers_left = area.centre().x < x && left >= 0.0;
        let fits_right = right + area.w <= self.options.width;
        Some(Rect { x: if prefers_left || !fits_right { left } else { right }, ..area })
    }

    fn axis_item(&self, x: f64, half_width: f64) -> Rect {
        Rect { x, w: 0.0, ..self.axis }.grown(half_width + 2.0, 0.0)
    }

    /// Returns the x at which the labels of the ticks may begin. The room to its left is free for a button.
    pub fn tick_labels_from(&self) -> f64 {
        (self.scale.left() - LABEL_OVERHANG).max(0.0)
    }

    /// Returns the text of a tick's label and its area, which lies within the picture.
    pub fn tick_label(&self, tick: &Tick) -> (String, Rect) {
        let text = self.starts.map_or_else(
            || time_text(tick.at.display_micros(), self.scale.to()),
            |starts| starts.time_of_day(tick.at),
        );
        let width = text_width(&text, LabelStyle::Mark) * self.options.type_scale;
        let x = (tick.x - width / 2.0).min(self.options.width - width).max(self.tick_labels_from());
        (text, LabelStyle::Mark.area(Point { x, y: self.axis.y + 15.0 }, width))
    }

    /// Returns the indices of the ticks whose labels an item on the axis would touch, such as the
    /// time of the playhead. `x` is the middle of the item.
    pub fn ticks_under(&self, x: f64, half_width: f64) -> Vec<usize> {
        let item = self.axis_item(x, half_width);
        (0..self.ticks.len()).filter(|nth| self.tick_label(&self.ticks[*nth]).1.overlaps(&item)).collect()
    }
}

//! Layout of the parts of a time without work, in one row below the lanes.

use document::text::rounded_length;
use scenario::WaitPart;

use crate::build::builder::LayoutBuilder;
use crate::model::{Captions, Hue, Label, LabelStyle, Point, Rect, WaitBar, text_width};
use crate::placement::Obstacle;

const CAPTION: &str = "Nobody works";
/// Distance of a text from the edge of a bar.
const PADDING: f64 = 4.0;
/// A part that is narrower has no bar.
const WIDTH_MIN: f64 = 1.0;

pub(super) fn add(builder: &mut LayoutBuilder<'_>) {
    // The lengths would give away the end of a lesson or a playback.
    if builder.scene.wait().is_empty() || builder.scene.until.is_some() {
        return;
    }
    let area = builder.lanes.wait.unwrap_or(builder.lanes.footer).grown(0.0, -2.0);
    let layout = &builder.layout;
    let switches =
        layout.markers.iter().map(|marker| marker.rect).chain(layout.folds.iter().map(|fold| fold.rect));
    let mut row = Row {
        area,
        type_scale: layout.options.type_scale,
        taken: switches.filter(|switch| switch.overlaps(&Rect { x: 0.0, w: area.right(), ..area })).collect(),
        bars: Vec::new(),
        labels: Vec::new(),
    };
    let bars: Vec<(&WaitPart, Rect)> = builder
        .scene
        .wait()
        .iter()
        .filter_map(|part| {
            let (left, right) = builder.x_range(part.from, part.until)?;
            Some((part, row.bar(left, right)?))
        })
        .collect();
    let Some(whole) = bars.iter().map(|(_, bar)| *bar).reduce(|all, bar| all.with(&bar)) else { return };
    row.taken.push(whole);
    let has_column = layout.options.captions != Captions::Above;
    if !has_column && builder.lanes.wait.is_some() {
        let at = Point { x: area.x, y: area.y - builder.sizes.caption / 2.0 };
        row.labels.push(label(CAPTION, LabelStyle::OnFault, at));
    } else if !(has_column && row.add_outside(CAPTION, LabelStyle::OnFault, 0.0)) {
        row.add_beside(CAPTION, LabelStyle::OnFault, whole);
    }
    for (part, bar) in bars {
        row.add(part, bar);
    }
    builder.space.occupy(Obstacle::Solid, area);
    for label in &row.labels {
        builder.space.occupy(Obstacle::Solid, label.area(row.type_scale));
    }
    (builder.layout.wait_bars, builder.layout.wait_labels) = (row.bars, row.labels);
}

fn label(text: &str, style: LabelStyle, at: Point) -> Label {
    Label { text: text.to_owned(), style, hue: Hue::Plain, at, fault: None }
}

struct Row {
    area: Rect,
    type_scale: f64,
    /// Areas that a text outside its bar must avoid.
    taken: Vec<Rect>,
    bars: Vec<WaitBar>,
    labels: Vec<Label>,
}

impl Row {
    /// Returns the area of a part. In the footer, it ends at the switches and markers.
    fn bar(&self, mut left: f64, mut right: f64) -> Option<Rect> {
        for switch in &self.taken {
            if switch.centre().x < self.area.centre().x {
                left = left.max(switch.right());
            } else {
                right = right.min(switch.x);
            }
        }
        (right - left >= WIDTH_MIN).then_some(Rect { x: left, w: right - left, ..self.area })
    }

    fn add(&mut self, part: &WaitPart, bar: Rect) {
        let (WaitPart { text, label, short_label, .. }, length) = (part, rounded_length(part.length()));
        self.bars.push(WaitBar { rect: bar, text: format!("{length}: {text}") });
        let texts = [&format!("{label}: {length}"), label, &format!("{short_label}: {length}"), short_label];
        let style = LabelStyle::OnFault;
        if let Some(text) = texts.iter().find(|text| self.width(text, style) + PADDING <= bar.w) {
            self.add_label(text, style, bar.centre().x - self.width(text, style) / 2.0);
            return;
        }
        for text in texts {
            if self.add_beside(text, LabelStyle::Mark, bar) {
                return;
            }
        }
    }

    /// Adds a text before or after a bar. Returns false if neither place is free.
    fn add_beside(&mut self, text: &str, style: LabelStyle, bar: Rect) -> bool {
        let before = bar.x - PADDING - self.width(text, style);
        (before >= 0.0 && self.add_outside(text, style, before))
            || self.add_outside(text, style, bar.right() + PADDING)
    }

    /// Returns false if the place is not free.
    fn add_outside(&mut self, text: &str, style: LabelStyle, x: f64) -> bool {
        let place = Rect { x, w: self.width(text, style), ..self.area };
        let is_free =
            place.right() <= self.area.right() && self.taken.iter().all(|taken| !taken.overlaps(&place));
        if is_free {
            self.taken.push(place);
            self.add_label(text, style, x);
        }
        is_free
    }

    fn add_label(&mut self, text: &str, style: LabelStyle, x: f64) {
        let at = Point { x, y: self.area.centre().y };
        self.labels.push(label(text, style, at));
    }

    fn width(&self, text: &str, style: LabelStyle) -> f64 {
        text_width(text, style) * self.type_scale
    }
}

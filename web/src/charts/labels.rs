//! Places the labels of a chart beside their points, without overlaps. All values are in canvas
//! pixels.

use super::plot::{ChartCanvas, FONT_SIZE, HEIGHT, MARGIN_BOTTOM};

/// The labels of a chart.
pub(super) struct Labels<'a> {
    chart_canvas: &'a ChartCanvas<'a>,
    labels: Vec<Label<'a>>,
}

impl<'a> Labels<'a> {
    pub(super) fn new(chart_canvas: &'a ChartCanvas<'a>) -> Self {
        let ChartCanvas { context, ratio, palette, .. } = chart_canvas;
        context.set_font(&format!("{}px {}", (FONT_SIZE * ratio) as u32, palette.font));
        context.set_text_align("left");
        context.set_text_baseline("top");
        Self { chart_canvas, labels: Vec::new() }
    }

    /// Adds a label beside a point. Skips duplicates, as when many leases end at once.
    pub(super) fn add(&mut self, text: &'a str, (x, y): (f64, f64)) {
        if !self.labels.iter().any(|label| label.text == text && label.x == x && label.y == y) {
            let width = self.chart_canvas.context.measure_text(text).map_or(0.0, |metrics| metrics.width());
            self.labels.push(Label { text, x, y, width, place: None });
        }
    }

    /// Places the labels that fit, and clears their background, so that no line runs through text.
    pub(super) fn place(&mut self, taken: Vec<LabelBox>, vertical_lines: &[f64]) {
        let ChartCanvas { context, ratio, scale, .. } = self.chart_canvas;
        let bounds = Bounds {
            left: scale.left() * ratio,
            right: scale.right() * ratio,
            bottom: (HEIGHT - MARGIN_BOTTOM) * ratio,
            line: (FONT_SIZE + 4.0) * ratio,
            gap: 5.0 * ratio,
            vertical_lines,
        };
        place_all(&mut self.labels, taken, &bounds);
        for [left, top, right, bottom] in self.labels.iter().filter_map(|label| label.place) {
            context.clear_rect(left, top, right - left, bottom - top);
        }
    }

    /// Draws the labels for which there is room. The others are left out.
    pub(super) fn write(&self) {
        let ChartCanvas { context, ratio, palette, .. } = self.chart_canvas;
        context.set_fill_style_str(&palette.ink);
        for label in &self.labels {
            if let Some([left, top, ..]) = label.place {
                let _ = context.fill_text(label.text, left, top + 3.0 * ratio);
            }
        }
    }
}

/// A label beside a point.
struct Label<'a> {
    text: &'a str,
    x: f64,
    y: f64,
    width: f64,
    place: Option<LabelBox>,
}

/// A box: left, top, right, bottom.
type LabelBox = [f64; 4];

/// Space for labels.
struct Bounds<'a> {
    left: f64,
    right: f64,
    bottom: f64,
    /// Height of a label.
    line: f64,
    /// Distance between a label and its point, and between two labels.
    gap: f64,
    /// Positions of vertical lines, which labels avoid.
    vertical_lines: &'a [f64],
}

/// Number of positions tried for a label on each side of its point, from top to bottom.
const POSITIONS_PER_SIDE: u8 = 4;

/// Places each label right or left of its point, or some lines below. A label crosses a vertical
/// line only if no other position is free. Labels stay out of the `taken` areas.
fn place_all(labels: &mut [Label<'_>], mut taken: Vec<LabelBox>, bounds: &Bounds<'_>) {
    for label in labels {
        label.place = place(label, &taken, bounds, false).or_else(|| place(label, &taken, bounds, true));
        let around =
            |[left, top, right, bottom]: LabelBox| [left - bounds.gap, top, right + bounds.gap, bottom];
        taken.extend(label.place.map(around));
    }
}

fn place(
    label: &Label<'_>,
    taken: &[LabelBox],
    bounds: &Bounds<'_>,
    may_cross_lines: bool,
) -> Option<LabelBox> {
    for nth in 0..POSITIONS_PER_SIDE {
        let top = label.y + f64::from(nth) * bounds.line;
        for left in [label.x + bounds.gap, label.x - bounds.gap - label.width] {
            let (right, bottom) = (left + label.width, top + bounds.line);
            let meets =
                |other: &LabelBox| left < other[2] && other[0] < right && top < other[3] && other[1] < bottom;
            let crosses = |x: &f64| left < *x && *x < right;
            if left >= bounds.left
                && right <= bounds.right
                && bottom <= bounds.bottom
                && !taken.iter().any(meets)
                && (may_cross_lines || !bounds.vertical_lines.iter().any(crosses))
            {
                return Some([left, top, right, bottom]);
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bounds(vertical_lines: &[f64]) -> Bounds<'_> {
        Bounds { left: 0.0, right: 100.0, bottom: 60.0, line: 10.0, gap: 4.0, vertical_lines }
    }

    fn label(x: f64, width: f64) -> Label<'static> {
        Label { text: "", x, y: 0.0, width, place: None }
    }

    /// Places a label of this width beside each point. Returns the left and top of the labels.
    fn of(points: &[f64], width: f64, vertical_lines: &[f64]) -> Vec<Option<(f64, f64)>> {
        let mut labels: Vec<Label> = points.iter().map(|x| label(*x, width)).collect();
        place_all(&mut labels, Vec::new(), &bounds(vertical_lines));
        labels.iter().map(|label| label.place.map(|[x, y, ..]| (x, y))).collect()
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_word_is_to_the_right_or_near_the_edge_to_the_left() {
        assert_eq!(of(&[10.0, 90.0], 30.0, &[]), [Some((14.0, 0.0)), Some((56.0, 0.0))]);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn words_that_would_meet_go_below_one_another() {
        assert_eq!(
            of(&[10.0, 12.0, 14.0], 40.0, &[]),
            [Some((14.0, 0.0)), Some((16.0, 10.0)), Some((18.0, 20.0))]
        );
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn an_upright_is_crossed_only_where_there_is_no_other_way() {
        assert_eq!(of(&[50.0], 30.0, &[50.0, 60.0]), [Some((16.0, 0.0))], "to the left of both");
        assert_eq!(of(&[10.0], 30.0, &[10.0, 20.0]), [Some((14.0, 0.0))], "no room to the left");
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_word_without_room_is_left_out() {
        let many = of(&[50.0; 12], 40.0, &[]);
        assert_eq!(many.iter().flatten().count(), 8, "four lines on both sides");
        assert_eq!(of(&[50.0], 97.0, &[]), [None]);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn what_is_taken_is_left_free() {
        let mut labels = [label(10.0, 30.0)];
        place_all(&mut labels, vec![[30.0, 0.0, 38.0, 8.0]], &bounds(&[]));
        assert_eq!(labels[0].place, Some([14.0, 10.0, 44.0, 20.0]));
    }
}

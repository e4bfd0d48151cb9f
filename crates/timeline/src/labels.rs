//! Labels in the lanes: estimates their widths and places them so that they don't overlap.

use crate::layout::Hue;
use crate::occupied_space::OccupiedSpace;
use crate::{Point, Rect};

/// Purpose of a label, which determines its font and colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LabelStyle {
    /// Within the band of a leader's term.
    LeaderTerm,
    /// Within the bar of a belief.
    OnBar,
    /// Beside a bar.
    ByBar,
    /// Name of a fault.
    Fault,
    Stop,
    /// New value of a fence.
    Fence,
    /// Beside a mark of a normal event.
    Mark,
    /// Beside a mark of a prevented problem, such as a rejected stale write.
    MarkPrevented,
    /// Beside a mark of a problem, such as an accepted stale write.
    MarkHarmful,
}

/// A placed label.
#[derive(Clone, PartialEq, Debug)]
pub struct Label {
    pub text: String,
    pub style: LabelStyle,
    /// Colour, for styles that don't have their own.
    pub hue: Hue,
    /// Left end of the text's centre line.
    pub at: Point,
}

impl LabelStyle {
    /// Returns the font size in pixels, and true if the font is bold.
    pub fn font(self) -> (f64, bool) {
        match self {
            Self::LeaderTerm
            | Self::OnBar
            | Self::ByBar
            | Self::Fault
            | Self::MarkPrevented
            | Self::MarkHarmful => (13.0, true),
            Self::Stop | Self::Fence | Self::Mark => (13.0, false),
        }
    }
}

/// A label to place.
pub(crate) struct LabelRequest {
    pub(crate) lane: usize,
    pub(crate) text: String,
    pub(crate) style: LabelStyle,
    pub(crate) hue: Hue,
    /// Possible positions in order of preference, as in [`Label::at`].
    pub(crate) positions: [Option<Point>; 3],
    /// Priority: labels with a lower rank are placed first. At most [`LOWEST_PRIORITY`].
    pub(crate) priority: u8,
    /// Places the label at its first position if no position is free, unless the lane has a label with
    /// this text. Other labels are left out then.
    pub(crate) required: bool,
}

/// Highest rank.
pub(crate) const LOWEST_PRIORITY: u8 = 7;

/// Area of a lane that labels must not cover.
pub(crate) struct Obstacle {
    pub(crate) lane: usize,
    pub(crate) rect: Rect,
}

/// Widths of the printable ASCII characters in a common sans-serif font, in hundredths of the font
/// size.
#[rustfmt::skip]
const WIDTHS: [u8; 95] = [
    28, 28, 36, 56, 56, 89, 67, 20, 34, 34, 39, 59, 28, 34, 28, 28,
    56, 56, 56, 56, 56, 56, 56, 56, 56, 56, 28, 28, 59, 59, 59, 56,
    99, 67, 67, 72, 72, 67, 61, 78, 72, 28, 50, 67, 56, 83, 72, 78,
    67, 78, 72, 67, 61, 72, 67, 94, 67, 67, 61, 28, 28, 28, 47, 56,
    34, 56, 56, 50, 56, 56, 28, 56, 56, 23, 23, 50, 23, 83, 56, 56,
    56, 56, 34, 50, 28, 56, 50, 72, 50, 50, 50, 34, 26, 34, 59,
];

/// Estimates the width of a text in pixels.
pub fn text_width(text: &str, style: LabelStyle) -> f64 {
    let (size, bold) = style.font();
    width(text, size, bold)
}

/// Estimates the width of a text in a font of this size.
pub(crate) fn width(text: &str, size: f64, bold: bool) -> f64 {
    let hundredths: u32 = text
        .chars()
        .map(|c| match (c as usize).checked_sub(32) {
            Some(index) if index < WIDTHS.len() => u32::from(WIDTHS[index]),
            // Combining accents; then the square characters of Chinese, Japanese and Korean.
            _ if matches!(c, '\u{300}'..='\u{36f}') => 0,
            _ if matches!(c, '\u{2e80}'..='\u{d7a3}' | '\u{ff01}'..='\u{ff60}' | '\u{20000}'..) => 100,
            Some(_) | None => 58,
        })
        .sum();
    f64::from(hundredths) / 100.0 * size * if bold { 1.1 } else { 1.04 }
}

/// Returns the area of a label at `at`.
fn box_of(text: &str, style: LabelStyle, at: Point, type_scale: f64) -> Rect {
    let height = style.font().0 + 2.0;
    Rect { x: at.x, y: at.y - height / 2.0, w: text_width(text, style) * type_scale, h: height }
}

/// Number of labels on a lane from which on `required` no longer makes a label cover others.
const CROWDED: usize = 10;

/// Places labels in order of rank so that they cover neither obstacles nor each other. Leaves out
/// labels without a free position, unless `required` is set.
pub(crate) fn index(
    requests: &[LabelRequest],
    obstacles: &[Obstacle],
    lanes: usize,
    bounds: Rect,
    type_scale: f64,
) -> Vec<Label> {
    let mut taken: Vec<OccupiedSpace> = vec![OccupiedSpace::default(); lanes];
    let mut labelled: Vec<Vec<&str>> = vec![Vec::new(); lanes];
    for obstacle in obstacles {
        taken[obstacle.lane].occupy(&obstacle.rect);
    }
    let mut labels = Vec::with_capacity(requests.len().min(CROWDED * lanes));
    // Two passes per rank, the second for required labels. There are few ranks, and this avoids the code
    // size of a sort.
    let passes = (0..=LOWEST_PRIORITY).flat_map(|priority| [(priority, false), (priority, true)]);
    let requests = passes.flat_map(|(priority, is_forced)| {
        let of_pass =
            move |request: &&LabelRequest| request.priority == priority && (request.required || !is_forced);
        requests.iter().filter(of_pass).map(move |request| (request, is_forced))
    });
    for (request, is_forced) in requests {
        let texts = &mut labelled[request.lane];
        let width = text_width(&request.text, request.style) * type_scale;
        let held = |at: Point| Point { x: at.x.min(bounds.right() - width).max(bounds.x), y: at.y };
        let free = |at: &Point| {
            let rect = box_of(&request.text, request.style, *at, type_scale);
            rect.x >= bounds.x - 0.5
                && rect.right() <= bounds.right() + 0.5
                && rect.bottom() <= bounds.bottom()
                && taken[request.lane].is_free(&rect)
        };
        let mut positions = request.positions.iter().flatten().copied();
        let place = if !is_forced {
            positions.find(free)
        } else if texts.len() < CROWDED && !texts.contains(&request.text.as_str()) {
            positions.next().map(held)
        } else {
            None
        };
        if let Some(at) = place {
            texts.push(&request.text);
            taken[request.lane].occupy(&box_of(&request.text, request.style, at, type_scale).grown(3.0, 0.0));
            labels.push(Label { text: request.text.clone(), style: request.style, hue: request.hue, at });
        }
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOUNDS: Rect = Rect { x: 0.0, y: 0.0, w: 300.0, h: 100.0 };

    fn request(text: &str, positions: [Option<Point>; 3], required: bool) -> LabelRequest {
        LabelRequest {
            lane: 0,
            text: text.into(),
            style: LabelStyle::Mark,
            hue: Hue::Plain,
            positions,
            priority: 1,
            required,
        }
    }
    const fn at(x: f64) -> Option<Point> {
        Some(Point { x, y: 10.0 })
    }

    #[test]
    fn a_label_goes_to_its_first_free_place_or_not_at_all() {
        let requests = vec![
            request("first", [at(10.0), None, None], false),
            request("second", [at(12.0), at(80.0), None], false),
            request("third", [at(14.0), None, None], false),
            request("fourth", [at(290.0), None, None], true),
        ];
        let placed = index(&requests, &[], 1, BOUNDS, 1.0);
        let texts: Vec<(&str, bool)> =
            placed.iter().map(|label| (label.text.as_str(), label.at.x < 280.0)).collect();
        assert_eq!(texts, [("first", true), ("second", true), ("fourth", true)]);
        assert_eq!(placed[1].at.x, 80.0);
    }

    #[test]
    fn marks_are_in_the_way_of_labels() {
        let mark = Obstacle { lane: 0, rect: Rect { x: 8.0, y: 5.0, w: 10.0, h: 10.0 } };
        let placed = index(&[request("text", [at(10.0), at(40.0), None], false)], &[mark], 1, BOUNDS, 1.0);
        assert_eq!(placed[0].at.x, 40.0);
    }

    #[test]
    fn wider_text_measures_wider() {
        assert!(text_width("WWW", LabelStyle::Mark) > text_width("iii", LabelStyle::Mark) * 3.0);
        assert!(text_width("−3 s", LabelStyle::Mark) > 0.0);
    }
}

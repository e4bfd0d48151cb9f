//! Labels: their styles, and estimates of their widths.

use document::text;
use kernel::{FaultId, Span};

use crate::model::{Hue, Point, Rect};

/// Purpose of a label, which determines its font and colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LabelStyle {
    /// Within a pale bar, such as that of a lease or a follower.
    LeaderTerm,
    /// Within the bar of a belief or a leader.
    OnBar,
    /// Beside a bar.
    ByBar,
    /// Name of a fault, beside its block.
    Fault,
    /// Name of a fault, within its block.
    OnFault,
    /// Size of a clock jump or a clock drift.
    Skew,
    Stop,
    /// Value that a write presents to the fence, on a plate on its arrow.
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
    /// Fault that the label names.
    pub fault: Option<FaultId>,
}

impl Label {
    /// Returns the area of the text, for [`Options::type_scale`](crate::Options::type_scale).
    pub fn area(&self, type_scale: f64) -> Rect {
        self.style.area(self.at, text_width(&self.text, self.style) * type_scale)
    }
}

impl LabelStyle {
    /// Returns the font size in pixels, and true if the font is bold.
    pub fn font(self) -> (f64, bool) {
        match self {
            Self::LeaderTerm
            | Self::OnBar
            | Self::ByBar
            | Self::Fault
            | Self::OnFault
            | Self::Skew
            | Self::MarkPrevented
            | Self::MarkHarmful => (13.0, true),
            Self::Fence => (12.0, true),
            Self::Stop | Self::Mark => (13.0, false),
        }
    }

    /// Returns true if the text has a halo, which keeps it readable over lines. Texts within bars
    /// have none.
    pub fn has_halo(self) -> bool {
        !matches!(self, Self::LeaderTerm | Self::OnBar | Self::OnFault)
    }

    /// Returns true if a shorter text is better than one over a line. A ruler needs its name.
    pub(crate) fn avoids_lines(self) -> bool {
        self.has_halo() && self != Self::Skew
    }

    /// Returns the area of a text of this width.
    pub(crate) fn area(self, at: Point, width: f64) -> Rect {
        let height = self.font().0 + 1.0;
        Rect { x: at.x, y: at.y - height / 2.0, w: width, h: height }
    }
}

/// Returns the area of the plate behind a text on an arrow.
pub(crate) fn plate(text: Rect) -> Rect {
    text.grown(4.0, 1.5)
}

/// Formats a duration, with minutes and hours if it is long.
pub(crate) fn length(span: Span) -> String {
    if span < text::LONG_TIME { text::length(span) } else { text::time(span.display_micros()) }
}

/// Leaves out the middle of a text, as little of it as needed. Returns `None` if not even one letter fits.
pub(crate) fn shortened(text: &str, fits: &dyn Fn(&str) -> bool) -> Option<String> {
    let letters: Vec<char> = text.chars().collect();
    let keeping = |kept: usize| -> String {
        let (start, end) = (&letters[..kept - kept / 3], &letters[letters.len() - kept / 3..]);
        start.iter().chain(&['…']).chain(end).collect()
    };
    (1..letters.len().min(120)).map(keeping).take_while(|text| fits(text)).last()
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
            // Combining accents; then square characters, such as those of Chinese, Japanese and Korean.
            _ if matches!(c, '\u{300}'..='\u{36f}') => 0,
            _ if matches!(c, '…' | '←' | '→' | '\u{2e80}'..='\u{d7a3}' | '\u{ff01}'..='\u{ff60}' | '\u{20000}'..) => 100,
            Some(_) | None => 58,
        })
        .sum();
    f64::from(hundredths) / 100.0 * size * if bold { 1.1 } else { 1.04 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wider_text_measures_wider() {
        assert!(text_width("WWW", LabelStyle::Mark) > text_width("iii", LabelStyle::Mark) * 3.0);
        assert!(text_width("−3 s", LabelStyle::Mark) > 0.0);
    }
}

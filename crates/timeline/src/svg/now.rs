//! The picture "Now" as a self-contained SVG file.

use document::text::instant;
use kernel::SimTime;
use scenario::{Run, system};

use super::SvgOptions;
use super::image::{SvgImage, TYPE_SCALE_BOLD};
use super::text::number;
use crate::now::{NowOptions, layout, paint};
use crate::paint::Tint;

/// Width in CSS pixels that suits the picture "Now".
pub const NOW_WIDTH: f64 = 440.0;
/// Greatest width of the system within a wider file.
const SYSTEM_WIDTH_MAX: f64 = 700.0;
/// Margin beside the system, which has a margin of its own.
const MARGIN: f64 = 10.0;

/// Returns the SVG of the system at an instant, without heartbeats. [`SvgOptions::view`] has no
/// effect. The output is deterministic.
pub fn now(run: &Run, at: SimTime, options: &SvgOptions) -> String {
    let view = system::view(run, at, false);
    let title = format!("{}, at {}", run.scenario.title, instant(view.at));
    let mut image = SvgImage::empty(options);
    image.words(&title, 15.0, true, Tint::Ink);
    let width = (image.width - 2.0 * MARGIN).min(SYSTEM_WIDTH_MAX);
    let layout = layout(&view, &NowOptions { width, type_scale: TYPE_SCALE_BOLD });
    let (x, y) = (number((image.width - width) / 2.0), number(image.height));
    image.pen.elements.push_str(&format!("<g transform=\"translate({x} {y})\">\n"));
    paint(&mut image.pen, &layout);
    image.pen.elements.push_str("</g>\n");
    image.height += layout.height + 6.0;
    image.words(&view.sentence, 13.0, false, Tint::Ink);
    image.height += 14.0;
    image.finish_as(&title, &view.lines().join(" "), options.theme)
}

//! The timeline alone and low, for a figure inside a text. The page around it supplies the colours.

use scenario::{Group, Run, Tone};

use super::image::{NAME_GAP, SvgImage, TYPE_SCALE_BOLD, draw, name_width};
use super::pen::SvgPen;
use super::text::number;
use super::{SvgOptions, Theme};
use crate::paint::Tint;
use crate::{Captions, Detail, Frame, Layout, Options, Scene};

/// Margin of a file.
const MARGIN: f64 = 10.0;
/// Minimum width of the names' column, which the note below a store needs.
const NAMES_LEAST: f64 = 96.0;
/// Maximum width of that column, relative to the picture's width.
const NAMES_MOST: f64 = 0.21;

/// Returns the compact layout of a run, as high as `height` if its lanes can be fitted to that.
pub fn compact_layout(run: &Run, frame: &Frame, width: f64, height: Option<f64>) -> Layout {
    let scene = scene(run, frame);
    let members = run.topology.members.iter().filter(|member| member.group != Group::Others);
    let names = members.map(|member| &*member.name).chain([run.terms.service]);
    let widest = names.map(name_width).fold(NAMES_LEAST, f64::max);
    let options = Options {
        height,
        captions: Captions::Beside((widest + NAME_GAP).min(width * NAMES_MOST).round()),
        view: Some(frame.view),
        type_scale: TYPE_SCALE_BOLD,
        has_handles: false,
        ..Options::for_width(width)
    };
    crate::layout(&scene, &options)
}

/// Returns the SVG elements of the compact picture of a run, one on each line. They fit into this size, and have
/// the classes of [`colour_rules`](super::colour_rules).
pub fn compact(run: &Run, frame: &Frame, width: f64, height: f64) -> String {
    let layout = compact_layout(run, frame, width, Some(height));
    let mut pen = SvgPen::new();
    draw(&mut pen, &scene(run, frame), &layout);
    if layout.height <= height {
        return pen.elements;
    }
    let scale = number((height / layout.height * 100.0).floor() / 100.0);
    format!("<g transform=\"scale(1 {scale})\">\n{}</g>\n", pen.elements)
}

/// Returns the compact picture of a run as an SVG file, above a summary.
pub fn compact_svg(run: &Run, summary: &str, frame: &Frame, width: f64, theme: Theme) -> String {
    let mut image = SvgImage::empty(&SvgOptions { width, theme, view: None });
    let layout = compact_layout(run, frame, image.width - 2.0 * MARGIN, None);
    image.pen.elements.push_str(&format!("<g transform=\"translate({0} {0})\">\n", number(MARGIN)));
    draw(&mut image.pen, &scene(run, frame), &layout);
    image.pen.elements.push_str("</g>\n");
    image.height = layout.height + MARGIN;
    let tint = if run.headline.tone == Tone::Bad { Tint::Bad } else { Tint::Ink };
    image.words(summary, 15.0, true, tint);
    image.height += MARGIN;
    image.finish_as(summary, &run.headline.text(), theme)
}

fn scene<'a>(run: &'a Run, frame: &'a Frame) -> Scene<'a> {
    Scene { detail: Detail::Compact, ..Scene::framed(run, frame) }
}

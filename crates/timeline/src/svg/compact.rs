//! The timeline alone and low, for a figure inside a text. The page around it supplies the colours.

use scenario::{Group, Run, Tone, system};

use super::image::{NAME_GAP, SvgImage, TYPE_SCALE_BOLD, description, draw, name_width};
use super::pen::SvgPen;
use super::text::{line, number};
use super::{SvgOptions, Theme};
use crate::model::{Captions, Detail, Frame, Layout, Options, Point, Rect, Scene};
use crate::paint::{Align, Pen as _, Text, Tint};

/// Margin of a file.
const MARGIN: f64 = 10.0;
/// Margin beside the logs, which have one of their own.
const LOGS_MARGIN: f64 = 6.0;
/// Minimum width of the names' column, which the note below a store needs.
const NAMES_LEAST: f64 = 96.0;
/// Maximum width of that column, relative to the picture's width.
const NAMES_MOST: f64 = 0.21;
/// The same if a name would not fit otherwise.
const LONG_NAMES_MOST: f64 = 0.3;
/// Font size and height of a line of a listing.
const LISTING_SIZE: f64 = 13.0;
const LISTING_LINE: f64 = 19.0;

/// The texts around the compact picture in a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompactTexts {
    /// Text above the picture; may be empty.
    pub title: String,
    /// Text below the picture.
    pub summary: String,
    /// Lines below the summary.
    pub listing: Vec<ListingLine>,
    /// True if the servers' logs stand between the picture and the summary.
    pub has_logs: bool,
}

/// A line of a listing below a picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListingLine {
    pub text: String,
    /// True if the line is highlighted.
    pub is_marked: bool,
}

/// Returns the compact layout of a run, as high as `height` if its lanes can be fitted to that.
pub fn compact_layout(run: &Run, frame: &Frame, width: f64, height: Option<f64>) -> Layout {
    let scene = scene(run, frame);
    let members = run.topology.members.iter().filter(|member| member.group != Group::Others);
    let names = members.map(|member| &*member.name).chain([run.terms.service]);
    let needed = names.map(name_width).fold(0.0, f64::max) + NAME_GAP;
    let usual = (NAMES_LEAST + NAME_GAP).min(width * NAMES_MOST);
    let options = Options {
        height,
        captions: Captions::Beside(needed.min(width * LONG_NAMES_MOST).max(usual).round()),
        view: Some(frame.view),
        type_scale: TYPE_SCALE_BOLD,
        has_handles: false,
        ..Options::for_width(width)
    };
    crate::build::layout_of_run(run, &scene, &options)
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

/// Returns the SVG elements of the servers' logs below a compact picture that ends at `top`, and their lower edge.
/// Without logs, there are no elements, and that edge is `top`.
pub fn compact_logs(run: &Run, frame: &Frame, width: f64, top: f64) -> (String, f64) {
    let mut image = SvgImage::empty(&SvgOptions { width, ..SvgOptions::default() });
    image.height = top;
    add_logs(&mut image, run, frame);
    (image.pen.elements, image.height)
}

/// Adds the logs at the deciding instant. If no step is about a log, they are those at the end of the view.
fn add_logs(image: &mut SvgImage, run: &Run, frame: &Frame) {
    let at = system::entry_in_question(run).map_or(frame.view.to.min(run.end()), |question| question.decided);
    if let Some(table) = system::log_table(run, at) {
        image.log_table(&table, LOGS_MARGIN);
    }
}

/// Returns the compact picture of a run as an SVG file, between texts.
pub fn compact_svg(run: &Run, texts: &CompactTexts, frame: &Frame, width: f64, theme: Theme) -> String {
    let mut image = SvgImage::empty(&SvgOptions { width, theme, view: None });
    let layout = compact_layout(run, frame, image.width - 2.0 * MARGIN, None);
    image.height = MARGIN;
    image.words(&texts.title, 15.0, false, Tint::Ink);
    let (left, top) = (number(MARGIN), number(image.height));
    image.pen.elements.push_str(&format!("<g transform=\"translate({left} {top})\">\n"));
    draw(&mut image.pen, &scene(run, frame), &layout);
    image.pen.elements.push_str("</g>\n");
    image.height += layout.height;
    if texts.has_logs {
        add_logs(&mut image, run, frame);
    }
    let tint = if run.headline.tone == Tone::Bad { Tint::Bad } else { Tint::Ink };
    image.words(&texts.summary, 15.0, true, tint);
    texts.listing.iter().for_each(|line| add_line(&mut image, line));
    image.height += MARGIN;
    image.finish_as(&texts.summary, &description(run), theme)
}

fn add_line(image: &mut SvgImage, ListingLine { text, is_marked }: &ListingLine) {
    let area = Rect { x: MARGIN, y: image.height + 4.0, w: image.width - 2.0 * MARGIN, h: LISTING_LINE };
    if *is_marked {
        image.pen.fill_round(&area, 3.0, Tint::FaultWash);
    }
    let (size, bold) = (LISTING_SIZE, *is_marked);
    let text = &line(text, size, bold, area.w / TYPE_SCALE_BOLD);
    let at = Point { x: area.x + 4.0, y: area.centre().y };
    image.pen.text(&Text { text, at, align: Align::Left, size, bold, tint: Tint::Ink, halo: None });
    image.height += LISTING_LINE;
}

fn scene<'a>(run: &'a Run, frame: &'a Frame) -> Scene<'a> {
    Scene { detail: Detail::Compact, ..Scene::framed(run, frame) }
}

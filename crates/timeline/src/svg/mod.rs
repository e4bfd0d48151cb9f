//! The timeline of a run as a self-contained SVG file, below the title and the verdict. It uses the
//! same [`layout`](crate::build::layout()) and the same [`paint`](crate::paint) as the page.
//!
//! Text stays text, so that readers can search, copy and listen to it. Colours are plain rules of a
//! style sheet within the file, with those of the dark theme behind a media query: programs that
//! don't support media queries show the light theme. The file's id is a hash of its content, and
//! all rules are scoped to it, so that one page can contain several pictures.

mod animation;
mod colours;
mod compact;
mod image;
mod now;
mod pen;
mod preview;
mod text;

use scenario::Run;

use crate::model::{Frame, View};

pub use colours::colour_rules;
pub use compact::{CompactTexts, ListingLine, compact, compact_layout, compact_logs, compact_svg};
use image::SvgImage;
pub use now::{NOW_WIDTH, now};
pub use preview::{PREVIEW_WIDTHS, introduction, preview};
pub use text::{escaped, in_ascii};

/// Default width of a picture in CSS pixels.
pub const WIDTH: f64 = 1_000.0;
/// Minimum width in CSS pixels.
pub const WIDTH_MIN: f64 = 320.0;
/// Maximum width in CSS pixels.
pub const WIDTH_MAX: f64 = 4_000.0;

/// Options of a picture.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SvgOptions {
    /// Width in CSS pixels, clamped to [`WIDTH_MIN`] and [`WIDTH_MAX`]. The height follows from the
    /// content.
    pub width: f64,
    pub theme: Theme,
    /// Interval of true time in view; `None` for the whole run.
    pub view: Option<View>,
}

/// Colours of a picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Theme {
    /// Dark text on a light background.
    Light,
    /// Light text on a dark background.
    Dark,
    /// Light or dark, as the reader's system prefers.
    Both,
}

impl Default for SvgOptions {
    fn default() -> Self {
        Self { width: WIDTH, theme: Theme::Both, view: None }
    }
}

/// Returns the SVG of a run with all lanes and every detail. The output is deterministic.
pub fn svg(run: &Run, picture: &SvgOptions) -> String {
    framed_svg(run, picture, &Frame::all(run))
}

/// Returns the SVG of the part of a run in a frame, such as that of its focus. A view in the options wins.
pub fn framed_svg(run: &Run, picture: &SvgOptions, frame: &Frame) -> String {
    SvgImage::of(run, None, picture, frame, false).finish(run, picture.theme)
}

/// Returns the same picture as [`framed_svg`], with an animation that plays the steps again and again. For readers who
/// prefer reduced motion, it rests on the result.
pub fn animated_svg(run: &Run, picture: &SvgOptions, frame: &Frame) -> String {
    SvgImage::of(run, None, picture, frame, true).finish(run, picture.theme)
}

/// Returns the picture of [`framed_svg`] or [`animated_svg`], with a second run below the first one: its name, its own
/// verdict, its timeline on the same axis, and its steps.
pub fn compared_svg(
    run: &Run,
    (name, other): (&str, &Run),
    picture: &SvgOptions,
    frame: &Frame,
    is_animated: bool,
) -> String {
    let description = format!("{} Compared with: {name}. {}", run.headline.text(), other.headline.text());
    let image = SvgImage::of(run, Some((name, other)), picture, frame, is_animated);
    image.finish_as(&run.scenario.title, &description, picture.theme)
}

/// Start of the element with the link to the scenario of a picture.
const LINK: &str = "<metadata><fencepost xmlns=\"urn:fencepost\" link=\"";

/// Returns a picture as a file: [in ASCII](in_ascii), and with a link's fragment, so that the page can open its scenario.
pub fn with_link(svg: &str, fragment: &str) -> String {
    in_ascii(&svg.replacen("</desc>\n", &format!("</desc>\n{LINK}{}\"/></metadata>\n", escaped(fragment)), 1))
}

/// Returns the fragment that [`with_link`] has added. Editors may have rewritten the element around it.
pub fn link_in(svg: &str) -> Option<String> {
    let element = svg.split_once("<metadata")?.1.split_once("fencepost")?.1;
    Some(element.split_once("link=\"")?.1.split_once('"')?.0.replace("&amp;", "&"))
}

//! Export formats: file names, labels and contents.

use js_sys::{Function, Promise, Reflect};
use leptos::prelude::*;
use scenario::link::Link;
use scenario::report;
use scenario::why::otherwise;
use timeline::svg::{self, SvgOptions};
use wasm_bindgen::{JsCast as _, JsValue};

use crate::browser::address;
use crate::state::cell::RunOnScreen;
use crate::state::compare::Compare;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::ui::download::file_name;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum File {
    Svg,
    Animated,
    Png,
    Now,
    Html,
    Markdown,
    Mermaid,
    Json,
    Toml,
}

pub(super) const FILES: [File; 8] =
    [File::Svg, File::Png, File::Now, File::Html, File::Markdown, File::Mermaid, File::Json, File::Toml];

/// Width of the picture of the system in pixels.
const NOW_WIDTH: f64 = 480.0;
/// Width of the text of a README on GitHub.
const README_WIDTH: f64 = 830.0;

impl File {
    pub(super) fn extension(self) -> &'static str {
        match self {
            Self::Svg => "svg",
            Self::Animated => "animated.svg",
            Self::Png => "png",
            Self::Now => "now.svg",
            Self::Html => "html",
            Self::Markdown => "md",
            Self::Mermaid => "mmd",
            Self::Json => "json",
            Self::Toml => "toml",
        }
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Svg => "SVG",
            Self::Animated => "Animated SVG",
            Self::Png => "PNG",
            Self::Now => "Now",
            Self::Html => "HTML",
            Self::Markdown => "Markdown",
            Self::Mermaid => "Mermaid",
            Self::Json => "JSON",
            Self::Toml => "Scenario",
        }
    }

    pub(super) fn about(self) -> &'static str {
        match self {
            Self::Svg => "timeline, vector graphics",
            Self::Animated => "timeline, for a README",
            Self::Png => "timeline, image",
            Self::Now => "system at the playhead, SVG",
            Self::Html => "this page, works offline",
            Self::Markdown => "report, for an issue",
            Self::Mermaid => "events, sequence diagram",
            Self::Json => "report, for scripts",
            Self::Toml => "document, to run it again",
        }
    }

    pub(super) fn media_type(self) -> &'static str {
        match self {
            Self::Svg | Self::Animated | Self::Now => "image/svg+xml",
            Self::Png => "image/png",
            Self::Html => "text/html",
            Self::Markdown => "text/markdown",
            Self::Json => "application/json",
            Self::Mermaid | Self::Toml => "text/plain",
        }
    }
}

/// Returns the file name: the words of the title, and of the variant.
pub(crate) fn name(session: Session, extension: &str) -> String {
    let variant = session.choice.get_untracked().variant.unwrap_or_default();
    file_name(&format!("{} {variant}", session.document.read_untracked().scenario.title), extension)
}

/// Returns the visible part of the timelines as SVG, with a link to their scenario.
pub(super) fn picture(shown: RunOnScreen, theme: svg::Theme, is_animated: bool) -> String {
    let RunOnScreen { session, zoom, compare, .. } = shown;
    let width = if is_animated { README_WIDTH } else { svg::WIDTH };
    let (run, options) = (concluded(session), SvgOptions { theme, width, view: None });
    let frame = zoom.frame.get_untracked();
    let picture = match untrack(|| concluded_other(session, compare)) {
        Some((name, other)) => svg::compared_svg(&run, (&name, &other), &options, &frame, is_animated),
        None if is_animated => svg::animated_svg(&run, &options, &frame),
        None => svg::framed_svg(&run, &options, &frame),
    };
    carrying(session, &picture)
}

fn carrying(session: Session, picture: &str) -> String {
    svg::with_link(picture, &scenario_link(session))
}

/// Returns a link to the open document without the playhead, the selection and the view.
pub(super) fn scenario_link(session: Session) -> String {
    Link { at: None, fault: None, view: None, shows_all: false, ..session.link() }.fragment()
}

/// Returns the file's text. For a PNG, returns the SVG. Fails if the browser cannot load a part of the page.
pub(super) async fn text(shown: RunOnScreen, file: File) -> Option<String> {
    let session = shown.session;
    let (mut run, checked) = (concluded(session), session.document.get_untracked());
    if matches!(file, File::Markdown | File::Json) {
        run.describe(&checked.document);
    }
    Some(match file {
        File::Html => return offline_page(session, shown.tabs).await,
        File::Svg | File::Animated | File::Png => picture(shown, svg::Theme::Both, file == File::Animated),
        File::Now => {
            let options = SvgOptions { width: NOW_WIDTH, ..SvgOptions::default() };
            carrying(session, &svg::now(&run, untrack(|| session.at()), &options))
        }
        File::Markdown => report::markdown(&run, &otherwise(&checked.document, &run)),
        File::Mermaid => report::mermaid(&run),
        File::Json => report::json_text(&run, &otherwise(&checked.document, &run), false),
        File::Toml => checked.document.to_toml(),
    })
}

/// Returns the page as one HTML file that opens the document. `index.html` has the function that does it.
async fn offline_page(session: Session, tabs: OpenTab) -> Option<String> {
    let function: Function = Reflect::get(&window(), &"offlinePage".into()).ok()?.dyn_into().ok()?;
    let (title, about) = session
        .document
        .with_untracked(|checked| (checked.scenario.title.clone(), checked.scenario.about.clone()));
    let link = address::link(session, tabs);
    let page = function.call3(&JsValue::NULL, &title.into(), &about.into(), &link.into()).ok()?;
    page.dyn_into::<Promise>().ok()?.await.ok()?.as_string()
}

/// Makes a run once more. The code that clones one would be a noticeable part of the download.
fn repeated(run: &scenario::Run) -> scenario::Run {
    if run.is_recorded()
        && let Some(recording) = &run.scenario.recording
        && let Ok(recorded) = scenario::Run::recorded(&run.scenario, recording)
    {
        return recorded;
    }
    scenario::simulate(&run.scenario)
}

/// Returns the run with the verdict that the command line gives it.
fn concluded(session: Session) -> scenario::Run {
    let mut run = repeated(&session.run.get_untracked());
    session.document.with_untracked(|checked| explore::conclude(&checked.document, &mut run));
    run
}

/// Returns the name of the compared run, and the run with the verdict that the command line gives it.
fn concluded_other(session: Session, compare: Compare) -> Option<(String, scenario::Run)> {
    let mut run = repeated(&*compare.other_run()?);
    if let Some(comparison) = session.comparison.get() {
        explore::conclude(&comparison.other(&session.document.read().document).ok()?, &mut run);
    }
    Some((compare.name(), run))
}

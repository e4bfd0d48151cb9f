//! Pictures of a run, and pre-rendered figures.

use document::{Document, Problem, Problems};
use figure::{Drawing, Drawn, Figure, Files};
use scenario::link::Link;
use scenario::simulate;
use serde_json::{Map, Value};
use timeline::Frame;
use timeline::svg::{SvgOptions, Theme, WIDTH_MAX, WIDTH_MIN, animated_svg, framed_svg, with_link};

use crate::options::{CHANGES, Options, object, problem};
use crate::problems::VariantProblems;

/// The options of one function, besides those that change the document.
struct Own(Map<String, Value>);

impl Own {
    /// Returns the document with its changes, a link to it, and the options with these names.
    fn read(document: &str, options: &str, names: &[&str]) -> Result<(Document, Link, Self), Problems> {
        let (own, others): (Map<_, _>, Map<_, _>) =
            object(options)?.into_iter().partition(|(name, _)| names.contains(&name.as_str()));
        let changes = Options::read(&others, &[&CHANGES, names].concat())?;
        let document = changes.apply_to(Document::parse(document)?)?;
        let link = Link::to_document(&document, changes.variant.as_deref());
        Ok((document, link, Self(own)))
    }

    /// Returns an option if it is present; fails if `read` does not accept its value.
    fn get<'a, T>(
        &'a self,
        name: &str,
        expected: &str,
        read: impl Fn(&'a Value) -> Option<T>,
    ) -> Result<Option<T>, Problem> {
        let read = |value| {
            read(value).ok_or_else(|| problem(name, format!("expected {expected}, found {value}"), None))
        };
        self.0.get(name).map(read).transpose()
    }
}

pub(crate) fn svg(document: &str, options: &str) -> Result<String, VariantProblems> {
    let (document, link, own) = Own::read(document, options, &["theme", "width", "detail", "animated"])?;
    let themes = [("light", Theme::Light), ("dark", Theme::Dark), ("both", Theme::Both)];
    let theme =
        own.get("theme", "light, dark or both", |name| themes.iter().find(|(known, _)| name == known))?;
    let is_width = |width: &f64| (WIDTH_MIN..=WIDTH_MAX).contains(width);
    let width = own.get("width", "a number from 320 to 4000", |width| width.as_f64().filter(is_width))?;
    let detail = own
        .get("detail", "steps or all", |name| name.as_str().filter(|name| ["steps", "all"].contains(name)))?;
    let draw = if own.get("animated", "true or false", Value::as_bool)? == Some(true) {
        animated_svg
    } else {
        framed_svg
    };
    let mut run = simulate(&document.scenario()?);
    explore::conclude(&document, &mut run);
    let usual = SvgOptions::default();
    let picture = SvgOptions {
        theme: theme.map_or(usual.theme, |(_, theme)| *theme),
        width: width.unwrap_or(usual.width),
        ..usual
    };
    let frame = if detail == Some("all") { Frame::all(&run) } else { Frame::of(&run.focus) };
    Ok(with_link(&draw(&run, &picture, &frame), &link.fragment()))
}

pub(crate) fn figure(document: &str, options: &str) -> Result<String, VariantProblems> {
    let drawn = FigureRequest::read(document, options)?.draw();
    Ok(drawn.map_err(invalid)?.html)
}

/// The link to a valid document, with the options of its figure.
pub(crate) struct FigureRequest {
    link: Link,
    options: figure::Options,
    frames: usize,
    files: Files,
}

impl FigureRequest {
    pub(crate) fn read(document: &str, options: &str) -> Result<Self, Problems> {
        let (document, link, own) =
            Own::read(document, options, &[figure::Options::NAMES, &["frames", "files"]].concat())?;
        document.scenario()?;
        let mut options = figure::Options::default();
        for name in figure::Options::NAMES {
            let value = if *name == "logs" {
                own.get(name, "true or false", Value::as_bool)?.map(|is_on| is_on.to_string())
            } else {
                own.get(name, "a string", Value::as_str)?.map(str::to_owned)
            };
            if let Some(value) = value {
                options.set(name, &value).map_err(invalid)?;
            }
        }
        let frames = own.get("frames", "a whole number", Value::as_u64)?;
        let frames = frames.map_or(Drawing::FRAMES, |frames| usize::try_from(frames).unwrap_or(usize::MAX));
        let files = own
            .get("files", "an address", Value::as_str)?
            .map_or(Files::Inline, |at| Files::At(at.to_owned()));
        Ok(Self { link, options, frames, files })
    }

    pub(crate) fn draw(self) -> Result<Drawn, String> {
        Drawn::new(Figure::new(&self.link, &self.options)?, self.frames, &self.files)
    }

    /// Returns the first frame as an SVG file.
    pub(crate) fn svg(self) -> Result<String, String> {
        Figure::new(&self.link, &self.options)?.svg()
    }
}

fn invalid(why: String) -> Problem {
    problem("", why, None)
}

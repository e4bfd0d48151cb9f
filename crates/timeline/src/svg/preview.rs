//! HTML of the verdict and the timeline, which the page shows until the program has loaded. On a first visit it plays.

use document::text::TextHash;
use kernel::Span;
use scenario::{Banner, Colour, Move, Run};

use super::animation::Animation;
use super::colours::rules_by_token;
use super::image::{TYPE_SCALE_BOLD, draw};
use super::pen::SvgPen;
use super::text::{escaped, number};
use crate::build::layout_of_run;
use crate::model::{Captions, Frame, Layout, Options, Scene, colour_style};
use crate::schedule::Schedule;

/// Widths at which the timeline is drawn. `assets/styles/loading.css` shows the one that suits the window,
/// stretched to the available width.
pub const PREVIEW_WIDTHS: [f64; 4] = [366.0, 740.0, 940.0, 1_364.0];

/// Returns the verdict of a run, and its timeline in these widths, as HTML with the page's CSS classes. The colours
/// are the tokens of `assets/tokens.css`, so they follow the page's theme.
pub fn preview(run: &Run, widths: &[f64]) -> String {
    html(run, widths, None)
}

/// Returns the [`preview`] of the first chapter. It plays the introduction once if the root element has `data-visit="first"`.
pub fn introduction(run: &Run, widths: &[f64]) -> String {
    html(run, widths, Some(&Schedule::introduction(run)))
}

fn html(run: &Run, widths: &[f64], schedule: Option<&Schedule>) -> String {
    let timelines: String = widths.iter().map(|width| timeline(run, *width, schedule)).collect();
    format!(
        "{}<div class=\"timelines preview\">\n{timelines}</div>\n",
        verdict(run, &schedule.map(captions).unwrap_or_default()),
    )
}

/// Returns the verdict, with further elements at its end.
fn verdict(run: &Run, further: &str) -> String {
    let Banner { colour, headline, cause, .. } = run.banner(Move::Opened);
    format!(
        "<div class=\"verdict preview {}\">\n{}\n\
         <div class=\"verdict-lines\"><h2 class=\"verdict-sentence\">{}</h2> <p class=\"verdict-because\">{}</p> \
         <p class=\"verdict-outlook\">{}</p></div>\n\
         <div class=\"verdict-buttons\"></div>\n{further}</div>\n",
        colour_style(colour).class,
        icon(colour),
        escaped(&headline),
        escaped(&cause),
        escaped(&run.focus.assumed)
    )
}

fn icon(colour: Colour) -> String {
    let style = colour_style(colour);
    format!(
        "<svg class=\"verdict-icon\" viewBox=\"0 0 24 24\" role=\"img\" aria-label=\"{}\">\
         <circle cx=\"12\" cy=\"12\" r=\"12\"/><path d=\"{}\"/></svg>",
        style.word, style.icon
    )
}

/// Returns the captions, each of which covers the verdict for its time.
fn captions(schedule: &Schedule) -> String {
    const ID: &str = "captions";
    let mut animation = Animation::once(schedule.length());
    let mut all = String::new();
    let ends = schedule.shown.iter().skip(1).map(|(since, _)| *since).chain([schedule.length()]);
    for ((since, caption), until) in schedule.shown.iter().zip(ends) {
        all += &format!(
            "<div class=\"verdict {}\">{}<div class=\"verdict-lines\"><p class=\"verdict-sentence\">{}</p> \
             <p class=\"verdict-because\">{}</p></div><div class=\"verdict-buttons\"></div></div>\n",
            animation.shown_between(*since, until),
            icon(Colour::Neutral),
            escaped(&caption.sentence),
            escaped(&caption.note)
        );
    }
    format!(
        "<div id=\"{ID}\" aria-hidden=\"true\">\n<style>\n{}</style>\n{all}</div>\n",
        on_first_visit(&animation, ID)
    )
}

/// Returns the rules that run an animation in the element with this id.
fn on_first_visit(animation: &Animation, id: &str) -> String {
    animation.rules().replace("id-", &format!("{id}-")).replace("#id", &format!("[data-visit=first] #{id}"))
}

/// Width from which on the page fits the timeline into the window, and its proportions then.
const FITTED_FROM: f64 = 900.0;
const HEIGHT_PER_WIDTH: f64 = 0.52;
/// It does that on a phone, too, which has about this height for it.
const PHONE_HEIGHT: f64 = 500.0;
const TALLER_THAN_ANY: f64 = 10_000.0;

/// Returns the layout of the timeline in a preview of this width.
pub(crate) fn preview_layout(run: &Run, width: f64) -> Layout {
    let height = match Options::for_width(width).captions {
        Captions::Above => Some(PHONE_HEIGHT),
        Captions::Beside(_) => (width >= FITTED_FROM).then(|| (width * HEIGHT_PER_WIDTH).round()),
    };
    let frame = Frame::of(&run.focus);
    let options =
        Options { height, view: Some(frame.view), type_scale: TYPE_SCALE_BOLD, ..Options::for_width(width) };
    layout_of_run(run, &Scene::framed(run, &frame), &options)
}

fn timeline(run: &Run, width: f64, schedule: Option<&Schedule>) -> String {
    let layout = preview_layout(run, width);
    let mut pen = SvgPen::new();
    let frame = Frame::of(&run.focus);
    let scene = Scene::framed(run, &frame);
    let mut animation = Animation::once(schedule.map_or(Span::ZERO, Schedule::length));
    match schedule {
        Some(schedule) => animation.play(&mut pen, run, schedule, &scene, &layout),
        None => draw(&mut pen, &scene, &layout),
    }
    let label = escaped(&format!("Timeline: {}", run.scenario.title));
    let id = format!("fencepost-{}", TextHash::of(&[&pen.elements]));
    let mut rules = rules_by_token(&id, &pen.used);
    if schedule.is_some() {
        rules += &on_first_visit(&animation, &id);
    }
    // The page stretches the picture to its window, but no further than the lanes grow.
    let tallest = Options { height: Some(TALLER_THAN_ANY), ..layout.options };
    let height_max = number(layout_of_run(run, &scene, &tallest).height);
    let (width, height, shown) = (number(width), number(layout.height), pen.elements);
    format!(
        "<svg id=\"{id}\" class=\"preview-{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
         style=\"--height-max: {height_max}px\" preserveAspectRatio=\"none\" role=\"img\" aria-label=\"{label}\">\n<style>\n{rules}</style>\n{shown}</svg>\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn billing() -> Run {
        let story = scenario::story("billing").expect("the scenario is built in");
        scenario::simulate(
            &document::Document::parse(story.text)
                .and_then(|text| text.scenario())
                .expect("the scenario is valid"),
        )
    }

    #[test]
    fn the_preview_has_the_verdict_and_a_timeline_for_each_width() {
        let run = billing();
        let html = preview(&run, &PREVIEW_WIDTHS);
        assert!(html.contains(&format!("<h2 class=\"verdict-sentence\">{}</h2>", run.focus.summary)));
        for width in PREVIEW_WIDTHS {
            assert!(html.contains(&format!("class=\"preview-{width}\"")), "{width}");
        }
        assert_eq!(html.matches("role=\"img\" aria-label=\"Timeline: ").count(), PREVIEW_WIDTHS.len());
    }

    #[test]
    fn the_preview_has_no_colour_of_its_own() {
        let html = preview(&billing(), &PREVIEW_WIDTHS);
        assert!(html.contains("fill: var(--ink)"));
        assert!(!html.contains(": #"), "every colour is a token");
    }

    #[test]
    fn the_style_sheet_knows_each_width() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../assets/styles/loading.css");
        let css = std::fs::read_to_string(file).expect("loading.css is readable");
        for width in PREVIEW_WIDTHS {
            assert!(css.contains(&format!(".preview-{width}")), "{width}");
        }
    }
}

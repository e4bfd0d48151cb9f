//! Runs everything that the product does with a document.

use document::Document;
use document::Problems;
use document::limits::TEXT_BYTES_MAX;
use kernel::SimTime;
use scenario::link::Link;
use scenario::why::{otherwise, why};
use scenario::{Run, Simulation, expect, lesson, report, series, simulate, story};
use timeline::svg::{SvgOptions, Theme, WIDTH_MIN, svg};
use timeline::{Options, Point, Scene};

use crate::edits::MutatedDocument;
use crate::values::pick;

/// Parses, checks and runs a document and one of its variants. Returns the number of runs.
pub(crate) fn exercise(document: &Document, mutated: &mut MutatedDocument) -> u64 {
    let written = document.to_toml();
    if written.len() > TEXT_BYTES_MAX {
        return 0;
    }
    let again =
        Document::parse(&written).unwrap_or_else(|problems| panic!("own output is invalid: {problems}"));
    assert!(again == *document, "the document changed when it was written and parsed");
    links(document, mutated);
    let mut plays = 0;
    let variants = document.variants();
    let variant = (!variants.is_empty()).then(|| pick(&mut mutated.rng, &variants).0.clone());
    for variant in [None, variant] {
        let changed = match &variant {
            Some(variant) => document.with_variant(variant),
            None => Ok(document.clone()),
        };
        match changed.and_then(|changed| Ok((changed.scenario()?, changed))) {
            Ok((scenario, changed)) => {
                report_all(&changed, &simulate(&scenario), variant.as_deref());
                plays += 1;
            }
            Err(problems) => assert_located(&problems),
        }
        if variants.is_empty() {
            break;
        }
    }
    plays
}

/// Asserts that there are problems, each with a path or a line, and a message.
pub(crate) fn assert_located(problems: &Problems) {
    assert!(!problems.0.is_empty(), "rejected without a problem");
    for problem in &problems.0 {
        assert!(!problem.path.is_empty() || problem.line.is_some(), "no path and no line: {problem}");
        assert!(!problem.message.is_empty(), "no message: {problem:?}");
    }
}

/// Creates all reports, views and pictures of a run.
pub(crate) fn report_all(document: &Document, run: &Run, variant: Option<&str>) {
    assert!(run.inputs_taken <= Simulation::STEPS_MAX, "{} inputs", run.inputs_taken);
    let half = SimTime::from_micros(run.end().as_micros() / 2);
    for at in [SimTime::ZERO, half, run.horizon()] {
        assert_eq!(run.view(at).processes.len(), run.topology.members.len());
    }
    expect::check_expectations(run);
    lesson::check_expectations(run, variant);
    series::clocks(run).iter().for_each(|clocks| drop(series::describe_clocks(clocks)));
    series::leases(run).iter().for_each(|lease| drop(series::describe_lease(lease, &run.topology)));
    for cause in why(run) {
        assert!(cause.chain.iter().all(|link| link.event_in(run).is_some()), "a cause is no event");
    }
    let otherwise = otherwise(document, run);
    report::table(run);
    report::markdown(run, &otherwise);
    report::mermaid(run);
    report::json_text(run, &otherwise, false);
    let scene = Scene::of(run);
    let layout = timeline::layout(&scene, &Options::for_width(1_000.0));
    layout.marks.iter().take(200).for_each(|mark| drop(timeline::tip(&scene, mark)));
    for event in run.events.iter().step_by(1 + run.events.len() / 4) {
        timeline::cone(run, &layout, event.record);
        layout.hit(Point { x: layout.scale.x(event.at), y: layout.height / 2.0 }, 8.0, Some(event.at));
    }
    for picture in [SvgOptions::default(), SvgOptions { width: WIDTH_MIN, theme: Theme::Dark, view: None }] {
        let svg = svg(run, &picture);
        if let Err(error) = roxmltree::Document::parse(&svg) {
            panic!("the picture is not valid XML: {error}");
        }
    }
}

/// Creates links to a document, opens them, and opens damaged copies.
fn links(document: &Document, mutated: &mut MutatedDocument) {
    let told =
        Document::parse(story(mutated.story).expect("a built-in scenario").text).expect("a valid document");
    let text = Link { text: Some(document.to_toml()), ..Link::default() };
    for link in [Link::to(mutated.story, None, &told, document), text] {
        let fragment = link.fragment();
        match Link::parse(&fragment).and_then(|link| link.document()) {
            Ok(there) => {
                // Links don't support floats, which are invalid everywhere.
                let same = there == *document || document.scenario().is_err();
                assert!(same, "the link leads to another document: {fragment}");
            }
            Err(error) => assert!(fragment.len() > 200_000, "{error}: {fragment}"),
        }
        let mut chars: Vec<char> = fragment.chars().collect();
        let place = mutated.rng.below(chars.len() as u64) as usize;
        match mutated.rng.below(3) {
            0 => chars.truncate(place),
            1 => chars[place] = *pick(&mut mutated.rng, &['%', '&', '=', '+', '-', '.', '0', '😀']),
            _ => drop(chars.remove(place)),
        }
        let broken: String = chars.into_iter().collect();
        let _ = Link::parse(&broken).map(|link| link.document().map(|document| document.scenario().is_ok()));
    }
}

//! Tests the exports of a run: the timeline as SVG, and the events as a Mermaid diagram. The docs
//! show the picture of the billing scenario. To redraw it:
//! `UPDATE=1 cargo test -p fencepost-tests --test all pictures::`.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use fencepost_tests::{case, cases, played};
use roxmltree::{Document as Xml, Node};
use scenario::Run;
use scenario::report::mermaid;
use timeline::svg::{SvgOptions, Theme, compared_svg, framed_svg, svg};
use timeline::{Frame, Scene, describe_receipts};

const FROM_320_TO_4000: [f64; 4] = [320.0, 700.0, 1_000.0, 4_000.0];

fn drawn(run: &Run) -> String {
    svg(run, &SvgOptions::default())
}

/// Returns the texts of all elements with this tag.
fn said<'a>(xml: &'a Xml<'_>, tag: &str) -> Vec<&'a str> {
    let of = |node: &Node<'_, '_>| node.has_tag_name(("http://www.w3.org/2000/svg", tag));
    xml.descendants().filter(of).map(|node| node.text().unwrap_or_default()).collect()
}

/// The second run has other processes, because Redis has fewer servers.
#[test]
fn a_comparison_has_the_verdict_the_lanes_and_the_steps_of_each_run() {
    let one = played("billing", None, &[]);
    let other = played("billing", None, &[("store.billing.kind", "unfenced"), ("lock.kind", "redis")]);
    let (frame, options) = (Frame::of(&one.focus), SvgOptions { width: 4_000.0, ..SvgOptions::default() });
    for is_animated in [false, true] {
        let picture = compared_svg(&one, ("Redis", &other), &options, &frame, is_animated);
        let xml = Xml::parse(&picture).unwrap();
        let texts = said(&xml, "text");
        let (above, below) = texts.split_at(texts.iter().position(|text| text.ends_with(": Redis")).unwrap());
        for (texts, run, not) in [(above, &one, &other), (below, &other, &one)] {
            let has = |part: &str| texts.iter().any(|text| text.ends_with(part));
            assert!(has(&run.focus.summary) && !has(&not.focus.summary), "{texts:?}");
            assert!(run.focus.steps.iter().all(|step| has(&step.text)), "{texts:?}");
            assert!(
                run.focus.processes.iter().all(|process| texts.contains(&run.name(*process))),
                "{texts:?}"
            );
        }
        assert!(said(&xml, "desc")[0].contains(&other.headline.text()));
    }
}

#[test]
fn the_billing_story_looks_as_the_docs_show_it() {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../docs/images/billing.svg");
    let run = played("billing", None, &[]).explained();
    let picture = framed_svg(&run, &SvgOptions::default(), &Frame::of(&run.focus));
    if std::env::var_os("UPDATE").is_some() {
        fs::write(&path, &picture).expect("write the picture");
    }
    let golden = fs::read_to_string(&path).expect("read the picture of the docs");
    assert!(golden == picture, "outdated: run UPDATE=1 cargo test -p fencepost-tests --test all pictures::");
}

/// For every scenario, variant and width, the picture must be valid XML, and contain the verdict
/// and the names of all lanes as text, and no invalid numbers.
#[test]
fn every_story_is_a_picture_whose_text_is_text() {
    for case in cases() {
        let run = case.run();
        for width in FROM_320_TO_4000 {
            let text = svg(&run, &SvgOptions { width, ..SvgOptions::default() });
            let name = format!("{} at {width}", case.name());
            let xml = Xml::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
            assert!(!text.contains("NaN") && !text.contains("inf"), "{name}");
            let root = xml.root_element();
            assert_eq!(root.attribute("width"), Some(width.to_string().as_str()), "{name}");
            let height = root.attribute("height").expect("the picture has a height");
            assert_eq!(root.attribute("viewBox"), Some(format!("0 0 {width} {height}").as_str()), "{name}");
            let headline = &run.headline;
            assert_eq!(said(&xml, "title"), [run.scenario.title.as_str()], "{name}");
            let verdict = headline.text();
            let description = format!("{} {}", verdict.trim_end(), describe_receipts(&Scene::of(&run)));
            assert_eq!(said(&xml, "desc"), [description.trim_end()], "{name}");
            let texts = said(&xml, "text");
            assert!(
                texts.join(" ").contains(format!("{} {verdict}", run.scenario.title).trim_end()),
                "{name}: {texts:?}"
            );
            let layout_shows = |group| group != scenario::Group::Others;
            for member in run.topology.members.iter().filter(|member| layout_shows(member.group)) {
                assert!(texts.contains(&&*member.name), "{name}: {} has no lane", member.name);
            }
        }
    }
}

/// The essential facts of the billing scenario must be text that can be searched.
#[test]
fn tokens_fences_faults_and_the_refusal_are_words() {
    let text = drawn(&played("billing", None, &[]));
    let xml = Xml::parse(&text).expect("valid XML");
    let texts = said(&xml, "text");
    for word in [
        "token 7",
        "token 12",
        "token 15",
        "fence 12",
        "7 < 12, rejected",
        "paused for 15 s",
        "crash",
        "60 s",
        "The workers believe",
    ] {
        assert!(texts.contains(&word), "{word:?} is not in {texts:?}");
    }
    let unfenced = drawn(&played("billing", Some("unfenced"), &[]));
    assert!(unfenced.contains("5,000 invoices charged twice"), "{unfenced}");
}

#[test]
fn a_title_that_looks_like_markup_stays_what_it_is() {
    let title = "<script>alert(1)</script> & \"quotes\" ]]> -- \u{1}end; #1 %%{init}%%";
    let mut case = case("billing", None);
    case.document.set("title", title).expect("a title can be anything");
    let run = case.run();
    let text = drawn(&run);
    let xml = Xml::parse(&text).expect("valid XML");
    let kept = title.replace('\u{1}', "\u{fffd}");
    assert_eq!(said(&xml, "title"), [kept.as_str()]);
    assert!(said(&xml, "text").join(" ").starts_with(&kept));
    assert!(said(&xml, "script").is_empty());

    let diagram = mermaid(&run);
    let line = diagram.lines().find(|line| line.starts_with("    title ")).expect("the diagram has a title");
    assert_eq!(
        line,
        "    title #60;script#62;alert(1)#60;/script#62; #38; #34;quotes#34; ]]#62; --  end#59; #35;1 #37;#37;#123;init#125;#37;#37;"
    );
}

/// Ids and CSS rules of several pictures in one page must not conflict. A picture must always be
/// the same text.
#[test]
fn ids_and_rules_are_a_picture_s_own() {
    let plays = [played("billing", None, &[]), played("billing", Some("unfenced"), &[])];
    let mut ids = BTreeSet::new();
    for run in &plays {
        let text = drawn(run);
        assert_eq!(text, drawn(run));
        let xml = Xml::parse(&text).expect("valid XML");
        let own = xml.root_element().attribute("id").expect("the picture has an id");
        for id in xml.descendants().filter_map(|node| node.attribute("id")) {
            assert!(id.starts_with(own) && ids.insert(id.to_owned()), "{id}");
        }
        let style = said(&xml, "style").concat();
        for line in style.lines().filter(|line| !line.is_empty() && *line != "}") {
            assert!(line.starts_with(&format!("#{own} ")) || line.starts_with("@media "), "{line}");
        }
    }
}

#[test]
fn a_theme_is_light_dark_or_the_reader_s() {
    let run = played("billing", None, &[]);
    let of = |theme| svg(&run, &SvgOptions { theme, ..SvgOptions::default() });
    let (light, dark, both) = (of(Theme::Light), of(Theme::Dark), of(Theme::Both));
    let (on_light, on_dark) = (".paper { fill: #fbfaf7 }", ".paper { fill: #11151b }");
    assert!(light.contains(on_light) && !light.contains(on_dark) && !light.contains("@media"));
    assert!(dark.contains(on_dark) && !dark.contains(on_light) && !dark.contains("@media"));
    let (plain, behind) = both.split_once("@media (prefers-color-scheme: dark)").expect("both");
    assert!(plain.contains(on_light) && behind.contains(on_dark));
    // Renderers may support neither custom properties nor external resources.
    for word in ["var(", "http:", "url(", "@import"] {
        assert!(!both.replace("http://www.w3.org/2000/svg", "").contains(word), "{word}");
    }
}

/// All participants of a diagram must be declared, each line must be a valid statement, and each
/// event must appear once.
#[test]
fn every_story_is_a_sequence_diagram() {
    for case in cases() {
        let run = case.run();
        let diagram = mermaid(&run);
        let name = case.name();
        let mut declared = BTreeSet::new();
        let (mut events, mut is_in_box) = (0, false);
        let mut lines = diagram.lines();
        assert_eq!(lines.next(), Some("sequenceDiagram"), "{name}");
        for line in lines.map(str::trim_start) {
            let (statement, text) = line.split_once(": ").unwrap_or((line, ""));
            // These characters are allowed only in entities.
            let bare = text.split('#').skip(1).fold(text.to_owned(), |text, entity| {
                let number = entity.split(';').next().unwrap_or_default();
                assert!(number.parse::<u32>().is_ok(), "{name}: {line}");
                text.replace(&format!("#{number};"), "")
            });
            assert!(!bare.replace("<br/>", "").contains([';', '#', '<', '>', '%']), "{name}: {line}");
            if let Some(participant) = statement.strip_prefix("participant ") {
                let (id, _) = participant.split_once(" as ").expect("the participant has a name");
                assert!(declared.insert(id.to_owned()), "{name}: {line}");
            } else if statement.starts_with("box transparent host ") {
                assert!(!std::mem::replace(&mut is_in_box, true), "{name}: {line}");
            } else if statement == "end" {
                assert!(std::mem::replace(&mut is_in_box, false), "{name}: {line}");
            } else if let Some(over) = statement.strip_prefix("Note over ") {
                assert!(over.split(',').all(|id| declared.contains(id)), "{name}: {line}");
                events += 1;
            } else if !statement.starts_with("title ") {
                let ends: Vec<&str> =
                    statement.split(&['-', '>', 'x'][..]).filter(|end| !end.is_empty()).collect();
                assert!(ends.len() == 2 && ends.iter().all(|id| declared.contains(*id)), "{name}: {line}");
                events += 1;
            }
        }
        assert_eq!(events, run.events.len() + 1, "{name}: events and the verdict");
    }
}

/// Messages are arrows between their processes; rejected ones end in a cross.
#[test]
fn arrows_run_between_those_who_spoke() {
    let diagram = mermaid(&played("billing", None, &[]));
    for line in [
        "    p0-->>p3: 0 s: A acquires the lock (token 7)#59; lease<br/>until 10 s, stop time 8 s\n",
        "    p3->>p6: 0.5 s: A raises the fence at billing from 0<br/>to 7 and claims the row\n",
        "    Note over p3: 4 s: A is paused for 15 s\n",
        "    p3-xp6: 19.05 s: A's stale chunk 2 is rejected:<br/>token 7 is below the fence 12\n",
        "    p5-xp0: 49.2 s: C cannot renew via n1: connection<br/>refused\n",
        "    box transparent host billing\n    participant p6 as billing\n    participant p7 as sweeper\n    end\n",
    ] {
        assert!(diagram.contains(line), "{line:?} is not in\n{diagram}");
    }
}

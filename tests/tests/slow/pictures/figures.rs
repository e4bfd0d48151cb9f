//! Figures with one control.

use document::Document;
use fencepost_tests::golden;
use fencepost_tests::markup::{attribute, smallest_font};
use fencepost_tests::sweeps;
use figure::{Block, Drawing, Figure, Files, Options, Picture, Value};
use scenario::Tone;
use scenario::link::Link;

#[test]
fn the_style_sheet_has_the_painters_colours() {
    let file =
        std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates/figure/assets/fencepost-figure.css");
    let written = figure::FILES[0].1;
    let own = written.split_inclusive('\n').take_while(|line| !line.starts_with(".fencepost-figure{"));
    golden::check_file(&file, &(own.collect::<String>() + &timeline::svg::colour_rules("fencepost-figure")))
        .unwrap();
}

fn figure(block: &str) -> Result<Figure, String> {
    let block = Block::parse(block);
    Figure::new(&block.link()?, &block.figure_options())
}

fn first_story(options: &str) -> Result<Figure, String> {
    figure(&format!("{options}\nkleppmann-gc-pause"))
}

fn drawn(figure: &Figure) -> (Vec<Value>, String) {
    let mut drawing = Drawing::new(figure.clone(), Drawing::FRAMES).unwrap();
    let html = drawing.finish(&Files::Inline).unwrap();
    (drawing.positions().to_vec(), html)
}

fn written(values: &[Value]) -> Vec<&str> {
    values.iter().map(|value| value.written.as_str()).collect()
}

#[test]
fn the_first_story_fits_its_budget() {
    let (positions, html) =
        drawn(&first_story("control=\"fault.gc.for=1s..18s\"\napp=\"https://example.org/\"").unwrap());
    assert!(
        positions.len() >= 40 && html.len() <= 150_000,
        "{} positions, {} bytes",
        positions.len(),
        html.len()
    );
    assert!(!html.contains("\n\n"), "an empty line would end the HTML in Markdown");
}

/// W1 checks at 2 s and writes 1 ms later. Only a pause between the two does damage.
#[test]
fn a_window_of_a_millisecond_has_its_frames() {
    let figure = first_story("variant=\"checked\"\ncontrol=\"fault.gc.at=1s..18s\"").unwrap();
    let (positions, _) = drawn(&figure);
    let damage: Vec<_> =
        positions.iter().filter(|value| figure.picture(value).unwrap().tone == Tone::Bad).cloned().collect();
    assert_eq!(written(&damage), ["2.001s"]);
    assert!(written(&positions).windows(3).any(|three| three == ["2s", "2.001s", "2.002s"]));
}

/// The lease of 10 s must expire before the holder's write at 2 s.
#[test]
fn a_clock_has_frames_on_both_sides_of_its_change() {
    let charge = include_str!("../../../figures/charge.toml");
    let figure = figure(&format!("variant=\"clock\"\ncontrol=\"fault.jump.by=-3s..15s\"\n{charge}")).unwrap();
    let (positions, _) = drawn(&figure);
    let first = positions.iter().position(|value| figure.picture(value).unwrap().tone == Tone::Bad).unwrap();
    assert_eq!(
        (positions[0].text.as_str(), written(&positions[first - 1..=first])),
        ("−3 s", vec!["8s", "8.001s"])
    );
}

/// The control that the page offers for each fault of each story. Some values can make a scenario invalid.
#[test]
fn all_pictures_of_a_figure_have_one_axis_and_links_to_their_runs() {
    for story in sweeps::part_of(scenario::stories()) {
        let scenario = Document::parse(story.text).unwrap().scenario().unwrap();
        let Some(fault) = scenario::simulate(&scenario).topology.faults.first().map(|fault| fault.id.clone())
        else {
            continue;
        };
        let control = figure::control_for(&scenario, &fault);
        for source in [story.name, story.text] {
            let figure = figure(&format!("control=\"{control}\"\n{source}"))
                .unwrap_or_else(|why| panic!("{}: {why}", story.name));
            let pictures: Vec<_> =
                figure.positions(2).iter().map(|value| figure.picture(value).unwrap()).collect();
            let axis = |picture: &Picture| -> Vec<String> {
                picture.elements[0]
                    .lines()
                    .filter(|line| line.contains(" y=\"19."))
                    .map(str::to_owned)
                    .collect()
            };
            for picture in &pictures {
                assert!(axis(picture).len() > 1 && axis(picture) == axis(&pictures[0]), "{}", story.name);
                let linked = Link::parse(&picture.link).unwrap().document().unwrap().scenario().unwrap();
                assert!(
                    picture.summary.starts_with(&scenario::simulate(&linked).focus.summary),
                    "{}",
                    picture.link
                );
            }
        }
    }
}

#[test]
fn the_author_chooses_start_lanes_and_view() {
    let figure =
        first_story("control=\"fence\"\nvalue=\"on\"\nlanes=\"W2, storage\"\nview=\"0s..14s\"").unwrap();
    assert_eq!(written(&figure.positions(40)), ["unfenced", "fenced-row"]);
    let (on, off) =
        (figure.picture(figure.start()).unwrap(), figure.picture(&figure.positions(2)[0]).unwrap());
    assert_eq!((on.tone, off.tone), (Tone::Good, Tone::Bad));
    let has = |picture: &Picture, text| picture.elements[0].contains(&format!(">{text}</text>"));
    assert_eq!(["W2", "W1", "14 s", "16 s"].map(|text| has(&on, text)), [true, false, true, false]);
    assert!(
        has(&off, "damage later →") && !has(&on, "damage later →"),
        "damage outside the view is not hidden"
    );
}

#[test]
fn invalid_options_are_refused_with_their_cause() {
    for (options, cause) in [
        ("control=\"fault.gx.for=1s..2s\"", "`gc`"),
        ("control=\"fault.gc.for=2s..1s\"", "2s..1s"),
        ("control=\"fault.gc.for=1s\"", "2 to 12 values"),
        ("control=\"title=1s..2s\"", "list the values instead: title=ONE,OTHER"),
        ("number=\"longest_takover\"", "`longest_takeover`"),
        ("listing=\"W3\"", "listing: unknown worker `W3`"),
        ("control=\"lock.ttl=0s..2s\"", "lock.ttl = 2s"),
        ("control=\"lock.kind=etcd,redos\"", "redos"),
        ("control=\"fault.gc.for=1s..2s\"\nvalue=\"3s\"", "value: 3s"),
        ("control=\"network.delay=20us..5ms\"", "20us"),
        ("lanes=\"W3\"", "`W3`"),
        ("logs=\"yes\"", "logs: expected true or false"),
        ("view=\"30s..40s\"", "view: 30s..40s"),
        ("app=\"javascript:alert(1)\"", "app: "),
        ("app=\" java\tscript:alert(1)\"", "app: "),
    ] {
        let why = first_story(options).unwrap_err();
        assert!(why.contains(cause), "{options}: {why}");
    }
    let figure = first_story("control=\"fault.gc.for=1s..18s\"").unwrap();
    assert!(Drawing::new(figure, usize::MAX).is_err_and(|why| why.contains("300 frames")));
    let large = first_story(&format!("caption=\"{}\"", "a".repeat(Drawing::BYTES_MAX))).unwrap();
    assert!(
        Drawing::new(large, 40).unwrap().finish(&Files::Inline).is_err_and(|why| why.contains("1,000 kB"))
    );
}

#[test]
fn a_block_has_options_only_before_its_first_section() {
    let block = Block::parse("label = \"a \\\"b\\\" \\\\\"\ntitle = \"x\"\nat=3s\n[[fault]]\nat = \"1s\"\n");
    assert_eq!(block.options, [("label".to_owned(), "a \"b\" \\".to_owned())]);
    assert_eq!(block.source, "title = \"x\"\nat=3s\n[[fault]]\nat = \"1s\"\n");
}

#[test]
fn a_choice_keeps_its_signs_and_an_open_end_is_told() {
    let charge = include_str!("../../../figures/charge.toml");
    let jumps = figure(&format!("variant=\"clock\"\ncontrol=\"fault.jump.by=-12s,12s\"\n{charge}")).unwrap();
    assert_eq!(jumps.positions(2).into_iter().map(|value| value.text).collect::<Vec<_>>(), ["-12s", "12s"]);
    let open = figure(include_str!("../../../answers/pause-outlasts-run.toml")).unwrap();
    assert!(
        open.picture(open.start()).unwrap().summary.contains("too early")
            && open.svg().unwrap().contains("too early")
    );
}

const OPERATOR: &str = r#"
version = 1
title = "An operator crashes"
duration = "90s"
lock = { kind = "kubernetes", renew_deadline = "10s" }
worker = [
  { name = "pod-a", program = [{ acquire = "leader" }, { work = "90s" }] },
  { name = "pod-b", extends = "pod-a", start = "1s" },
]
fault = [{ id = "oom", kind = "crash", on = "pod-a", at = "5s" }]
"#;

const FAST_CLOCK: &str = r#"
version = 1
title = "A fast clock takes the lock"
duration = "30s"
lock = { kind = "dynamodb-item", ttl = "10s" }
host = [{ name = "B", wall_offset = "9s" }]
store = [{ name = "report", kind = "unfenced" }]
worker = [
  { name = "A", program = [{ acquire = "job" }, { read = "report" }, { items = 1, steps = [{ work = "3s" }, { write = "report" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "500ms" },
]
"#;

fn finished(figure: &Figure) -> Drawing {
    let mut drawing = Drawing::new(figure.clone(), Drawing::FRAMES).unwrap();
    drawing.finish(&Files::Loaded).unwrap();
    drawing
}

/// Takes every third story, because each control costs about ten runs.
#[test]
fn each_suggested_control_starts_at_the_documents_own_run() {
    for text in scenario::stories().iter().step_by(3).map(|story| story.text).chain([OPERATOR, FAST_CLOCK]) {
        let document = Document::parse(text).unwrap();
        let own = scenario::simulate(&document.scenario().unwrap());
        let suggestions = figure::controls(&document);
        for (nth, suggestion) in suggestions.iter().enumerate() {
            assert!(suggestions[..nth].iter().all(|other| other.label != suggestion.label), "{suggestion:?}");
            let options = Options { control: Some(suggestion.control.clone()), ..Options::default() };
            let figure = Figure::of(document.clone(), &options)
                .unwrap_or_else(|why| panic!("{}, {suggestion:?}: {why}", own.scenario.title));
            assert_eq!(figure.run(figure.start()).unwrap().1.verdict, own.verdict, "{suggestion:?}");
        }
    }
    let listed = |text| -> Vec<String> {
        let suggestions = figure::controls(&Document::parse(text).unwrap());
        suggestions.iter().map(|one| format!("{}: {}", one.label, one.control)).collect()
    };
    assert_eq!(listed(OPERATOR), ["Crash at: fault.oom.at=0s..90s", "Lease: lock.ttl=5s..45s"]);
    assert_eq!(
        listed(FAST_CLOCK),
        ["Lease: lock.ttl=3s..30s", "Fence: fence", "B's clock offset: host.B.wall_offset=0s..18s"]
    );
}

#[test]
fn a_slider_has_the_valid_part_of_its_range_and_reports_the_authors_number() {
    let figure =
        figure(&format!("control=\"lock.ttl=5s..20s\"\nnumber=\"longest_takeover\"{OPERATOR}")).unwrap();
    let drawing = finished(&figure);
    let seconds: Vec<String> = (11..=20).map(|seconds| format!("{seconds}s")).collect();
    assert_eq!(written(drawing.positions()), seconds);
    let warnings = drawing.warnings();
    assert!(
        matches!(&warnings[..], [only] if only.contains("only 11s..20s") && only.contains("renew_deadline")),
        "{warnings:?}"
    );
    let takeover = figure.run(figure.start()).unwrap().1.verdict.longest_takeover;
    assert_eq!(
        (figure.start().text.as_str(), figure.picture(figure.start()).unwrap().summary),
        ("15 s", format!("Longest takeover: {}.", document::text::rounded_length(takeover)))
    );
    let damage = first_story("number=\"stale_accepted\"").unwrap();
    let summary = damage.picture(damage.start()).unwrap().summary;
    assert!(summary.starts_with("Stale writes accepted: 1. W1 overwrote W2's data"), "{summary}");
}

#[test]
fn the_track_changes_where_a_hosts_clock_changes_the_outcome() {
    for (control, start) in [("host.B.wall_offset=0s..12s", "+9 s"), ("host.A.drift_ppm=-90%..500%", "none")]
    {
        let figure = figure(&format!("control=\"{control}\"{FAST_CLOCK}")).unwrap();
        let (positions, html) = drawn(&figure);
        let tones: Vec<Tone> = positions.iter().map(|value| figure.picture(value).unwrap().tone).collect();
        let starts = (0..tones.len()).filter(|nth| *nth == 0 || tones[nth - 1] != tones[*nth]);
        let parts: Vec<String> =
            starts.map(|nth| format!("{nth}:{}", timeline::tone_style(tones[nth]).class)).collect();
        assert!(parts.len() > 1 && tones.contains(&Tone::Bad), "{control}: {parts:?}");
        assert_eq!(
            (figure.start().text.as_str(), attribute(&html, "data-tones")),
            (start, Some(&*parts.join(" ")))
        );
        assert_eq!(
            attribute(&figure.html(&positions).unwrap(), "data-tones"),
            attribute(&html, "data-tones")
        );
    }
}

/// The search ends at its budget, and leaves hundreds of gaps between equal outcomes.
#[test]
fn gaps_of_the_search_are_no_changes() {
    let patroni = r#"
        control = "fault.f.for=1s..40s"
        version = 1
        title = "Patroni during an etcd outage"
        duration = "120s"
        lock = { kind = "etcd" }
        worker = [
          { name = "A", client = "patroni", program = [{ acquire = "leader" }, { work = "1h" }] },
          { name = "B", extends = "A", start = "1s" },
        ]
        fault = [
          { id = "f", kind = "partition", at = "15s", for = "40s", from = "workers", to = "lock" },
          { id = "g", kind = "pause", at = "22s", for = "1s", on = "A" },
        ]"#;
    let drawing = finished(&figure(patroni).unwrap());
    let positions = written(drawing.positions());
    assert!(
        positions.len() < 50 && positions.windows(2).any(|two| two == ["14.998s", "14.999s"]),
        "{positions:?}"
    );
}

#[test]
fn a_control_that_changes_nothing_gets_a_warning() {
    let warnings = |control| finished(&first_story(&format!("control=\"{control}\"")).unwrap()).warnings();
    let constant = warnings("fault.gc.for=1s,2s");
    assert!(
        matches!(&constant[..], [only] if only.contains("never changes the result: all 2 positions")),
        "{constant:?}"
    );
    assert_eq!([warnings("fence"), warnings("none")], [[""; 0]; 2]);
}

#[test]
fn a_refused_fence_names_a_control_that_works() {
    for story in ["versioned-row", "external-api"] {
        let why = figure(&format!("control=\"fence\"\n{story}")).unwrap_err();
        let control = why.split_once("; write ").unwrap_or_else(|| panic!("{why}")).1;
        assert_eq!(figure(&format!("control=\"{control}\"\n{story}")).unwrap().positions(2).len(), 2);
    }
}

#[test]
fn a_choice_is_a_switch_or_a_row_of_buttons() {
    for (control, inputs) in [
        ("fence", &["checkbox"][..]),
        ("fault.gc.enabled=true,false", &["checkbox"]),
        ("fault.gc.for=1s,5s,15s", &["radio"; 3]),
        ("fault.gc.for=1s..15s", &["range"]),
    ] {
        let figure = first_story(&format!("control=\"{control}\"")).unwrap();
        let html = figure.html(&figure.positions(2)).unwrap();
        let types: Vec<_> =
            html.split("<input").skip(1).filter_map(|input| attribute(input, "type")).collect();
        assert_eq!(types, inputs);
    }
}

#[test]
fn the_listing_marks_the_line_of_the_pause() {
    let charge = include_str!("../../../figures/charge.toml");
    let options = "variant=\"check\"\ncontrol=\"fault.pause.at=1.2s,1.7s,3s\"\nlisting=\"W1\"";
    let figure = figure(&format!("{options}\n{charge}")).unwrap();
    let marked = |value| {
        let listing = figure.picture(value).unwrap().listing.replace('\u{a0}', " ");
        Some(listing.split_once("\"fp-paused\">")?.1.split('<').next()?.to_owned())
    };
    assert_eq!(
        figure.positions(2).iter().map(marked).collect::<Vec<_>>(),
        [
            Some("4    work 1.5 s  ← W1 paused".to_owned()),
            Some("6    work 500 ms  ← W1 paused".to_owned()),
            None
        ]
    );
    assert!(figure.svg().unwrap().contains("&#8592; W1 paused"));
}

#[test]
fn the_logs_stand_below_the_timeline_at_each_position() {
    for (story, control, heading) in [
        ("raft-log", "variant=original,cut-off,behind,paused", "The logs at"),
        ("lost-token", "fault.failover.at=2s..12s", "The stored grants at"),
    ] {
        let [with, without] = ["true", "false"]
            .map(|logs| figure(&format!("control=\"{control}\"\nlogs=\"{logs}\"\n{story}")).unwrap());
        for value in with.positions(5) {
            let [wide, _] = with.picture(&value).unwrap().elements;
            let (timeline, logs) = wide.split_once(heading).unwrap();
            assert!(timeline.contains(">billing<") && logs.contains(">n2<"), "{story}, {}", value.text);
            assert!(smallest_font(logs) >= 12.0);
            assert!(!without.picture(&value).unwrap().elements[0].contains(heading));
        }
        assert!(with.svg().unwrap().contains(heading));
    }
    assert!(figure("logs=\"true\"\nredis").is_err_and(|why| why.starts_with("logs: ")));
}

#[test]
fn a_long_name_is_shortened_and_keeps_its_size() {
    let name = "billing-worker-of-the-second-region-with-a-long-name-001";
    let figure = figure(&FAST_CLOCK.replace("\"A\"", &format!("\"{name}\""))).unwrap();
    for elements in figure.picture(figure.start()).unwrap().elements {
        assert!(smallest_font(&elements) >= 12.0);
        assert!(
            elements
                .lines()
                .any(|line| line.contains(">billi") && line.contains('…') && line.contains("01<"))
        );
    }
}

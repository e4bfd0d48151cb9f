//! Tests of `fencepost run` with `--format` and `--output`.

use std::fs;

use crate::common::{bad, good, written};

#[test]
fn an_svg_is_as_wide_and_in_the_colours_that_are_asked_for() {
    let picture = good(&["run", "billing", "--format", "svg"]);
    assert!(
        picture.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\"") && picture.ends_with("</svg>\n")
    );
    assert!(picture.contains(" width=\"1000\" ") && picture.contains("@media (prefers-color-scheme: dark)"));
    let dark = good(&["run", "billing", "--format", "svg", "--theme", "dark", "--width", "700"]);
    assert!(dark.contains(" width=\"700\" ") && dark.contains("fill: #11151b") && !dark.contains("@media"));
    let unfenced = good(&["run", "billing", "--format", "svg", "--variant", "unfenced"]);
    assert!(unfenced.contains("1 stale write accepted: 5,000 invoices charged twice."), "{unfenced}");
    assert_eq!(written(&["billing", "--format", "svg"]), picture.as_bytes());
}

#[test]
fn mermaid_is_a_sequence_diagram() {
    let diagram = good(&["run", "billing", "--format", "mermaid"]);
    assert!(diagram.starts_with("sequenceDiagram\n    title etcd: a nightly billing job\n"), "{diagram}");
    assert!(diagram.contains("-xp6: 19.05 s: A's stale chunk 2 is rejected:"), "{diagram}");
}

/// The printed scenario contains the changes and gives the same result.
#[test]
fn toml_is_the_scenario_as_it_was_changed() {
    let changes = ["--variant", "unfenced", "--set", "fault.a-pause.for=8s", "--seed", "7"];
    let text = good(&[&["run", "billing", "--format", "toml"], changes.as_slice()].concat());
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let file = directory.path().join("changed.toml");
    fs::write(&file, &text).expect("write the scenario");
    let again = good(&["run", file.to_str().expect("valid UTF-8"), "--format", "json"]);
    assert_eq!(again, good(&[&["run", "billing", "--format", "json"], changes.as_slice()].concat()));
    assert!(again.contains("\"seed\": 7"), "{again}");
}

#[test]
fn every_format_goes_to_a_file_as_it_goes_to_standard_output() {
    for format in ["table", "json", "markdown", "mermaid", "svg", "toml"] {
        let printed = good(&["run", "row-lock", "--format", format]);
        assert_eq!(written(&["row-lock", "--format", format]), printed.as_bytes(), "{format}");
    }
    let told = bad(&["run", "billing", "-o", "no/such/folder/out"]);
    assert!(told.starts_with("error: cannot write no/such/folder/out: "), "{told}");
}

#[test]
fn a_picture_shows_the_focus_unless_every_detail_is_asked_for() {
    let lanes = |args: &[&str]| {
        let picture = good(&[&["run", "billing", "--format", "svg"], args].concat());
        ["n1", "A", "B", "C", "sweeper"].map(|name| picture.contains(&format!(">{name}</text>")))
    };
    assert_eq!(lanes(&[]), [false, true, true, false, false]);
    assert_eq!(lanes(&["--detail", "all"]), [true; 5]);
}

#[test]
fn what_does_not_go_together_is_told() {
    let cases: [(&[&str], &str); 10] = [
        (&["--now", "4s"], "error: --now requires --format svg or png\n"),
        (&["--format", "svg", "--now", "90s"], "error: --now 90s is after the end of the simulation at "),
        (&["--detail", "all"], "error: --detail requires --format svg or png\n"),
        (&["--theme", "dark"], "error: --theme requires --format svg or png\n"),
        (&["--format", "toml", "--width", "700"], "error: --width requires --format svg or png\n"),
        (&["--format", "svg", "--trace"], "error: --trace requires --format table, json or markdown\n"),
        (&["--format", "mermaid", "--trace"], "error: --trace requires --format table, json or markdown\n"),
        (
            &["--format", "png", "--theme", "both"],
            "error: --theme both requires --format svg; for png, use light or dark\n",
        ),
        (&["--format", "svg", "--width", "319"], "319 is not in 320..=4000"),
        (&["--format", "svg", "--width", "wide"], "invalid value 'wide'"),
    ];
    for (args, told) in cases {
        let found = bad(&[&["run", "billing"], args].concat());
        assert!(found.contains(told), "{args:?}: {found}");
    }
}

#[test]
fn a_picture_carries_its_scenario_and_can_be_animated() {
    for animated in [&[][..], &["--animated"]] {
        let args = ["run", "billing", "--format", "svg", "--variant", "unfenced", "--set", "lock.ttl=12s"];
        let picture = good(&[&args, animated].concat());
        let link = scenario::link::Link::parse(&timeline::svg::link_in(&picture).unwrap()).unwrap();
        let document = link.document().unwrap();
        assert_eq!(
            ["lock.ttl", "store.billing.kind"].map(|path| document.get(path).unwrap()),
            ["12s", "unfenced"]
        );
        let moves = picture.split_once("@media (prefers-reduced-motion: no-preference)");
        assert_eq!(
            moves.is_some_and(|(before, after)| !before.contains("animation") && after.contains("animation")),
            !animated.is_empty()
        );
    }
}

#[test]
fn a_figure_has_its_files_inside_or_beside_it() {
    let folder = tempfile::tempdir().unwrap();
    let args = ["figure", "kleppmann-gc-pause", "--control", "fence"];
    let inline = good(&args);
    let apart =
        good(&[&args[..], &["--files", folder.path().to_str().unwrap(), "--files-url", "/assets"]].concat());
    assert!(inline.contains("<style>") && !inline.contains(" src=") && !apart.contains("<style>"));
    for (name, text) in figure::FILES {
        assert!(apart.contains(&format!("=\"/assets/{name}\"")));
        assert_eq!(std::fs::read_to_string(folder.path().join(name)).unwrap(), text);
    }
}

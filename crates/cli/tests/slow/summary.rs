//! Tests of `fencepost run --format summary`.

use std::fs;

use crate::common::{bad, good, root, with_input};

#[track_caller]
fn fits(summary: &str) {
    let widest = summary.lines().map(|line| line.chars().count()).max();
    assert!(summary.lines().count() <= 25 && widest <= Some(100), "{summary}");
    assert!(summary.ends_with("--format table.\n"), "{summary}");
}

fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Checks that the summary fits, and that nothing was cut for it.
#[track_caller]
fn fits_whole(scenario: &[&str]) {
    let summary = good(&[&["run", "--format", "summary"], scenario].concat());
    fits(&summary);
    assert!(!summary.contains('…'), "{summary}");
}

#[test]
fn every_story_fits_on_a_screen() {
    for story in scenario::stories() {
        fits_whole(&[story.name]);
    }
}

#[test]
fn every_case_fits_on_a_screen() {
    let files = crate::folders::entries(root().join("tests/cases")).unwrap().into_iter();
    let cases: Vec<_> = files.filter(|file| file.extension().is_some_and(|end| end == "toml")).collect();
    assert!(cases.len() > 50);
    for case in cases {
        fits_whole(&[case.to_str().unwrap()]);
    }
}

/// Has 77 stale writes.
const LONG: &str = r#"
version = 1
title = "Long output"
duration = "120s"
lock = { kind = "lab", ttl = "8s" }
store = [{ name = "ledger", kind = "unfenced" }]
worker = [
  { name = "Writer", renew = { give_up = "never" }, program = [{ acquire = "m" }, { claim = "ledger" }, { items = 90, steps = [{ work = "1s" }, { write = "ledger" }] }, { release = "m" }] },
  { name = "Standby", extends = "Writer", start = "1s" },
]
fault = [{ id = "f", kind = "partition", from = "Writer", to = "lock", at = "7s" }]"#;

#[test]
fn a_summary_has_the_verdict_the_steps_and_the_numbers_that_are_not_zero() {
    let summary = with_input(&["run", "-", "--format", "summary"], LONG).stdout;
    fits(&summary);
    let (summary, table) = (in_one_line(&summary), with_input(&["run", "-"], LONG).stdout);
    assert!(table.lines().count() > 300, "a pipe gets everything");
    let run = scenario::simulate(&document::Document::parse(LONG).unwrap().scenario().unwrap()).explained();
    for text in [&run.focus.summary, &run.focus.cause]
        .into_iter()
        .chain(run.focus.steps.iter().map(|step| &step.text))
    {
        assert_eq!(summary.matches(&in_one_line(text)).count(), 1, "`{text}` in: {summary}");
    }
    assert!(!summary.contains(&in_one_line(&run.headline.because)), "the steps have said this");
    for (number, amount) in scenario::numbers(&run.verdict) {
        let cell = format!("{}: {}", number.label(), amount.text());
        assert_eq!(summary.contains(&cell), !amount.is_zero(), "{cell}");
    }
}

#[test]
fn long_names_do_not_make_it_longer() {
    let long = |letter: &str| letter.repeat(60);
    let text =
        LONG.replace("Writer", &long("w")).replace("Standby", &long("s")).replace("ledger", &long("l"));
    let ran =
        with_input(&["run", "-", "--format", "summary"], &text.replace("Long output", &"t".repeat(150)));
    assert_eq!(ran.stderr, "");
    fits(&ran.stdout);
}

#[test]
fn a_summary_has_no_trace() {
    assert!(bad(&["run", "billing", "--format", "summary", "--trace"]).contains("--trace requires"));
}

#[cfg(unix)]
#[test]
fn a_terminal_gets_the_summary_unless_an_option_asks_for_more() {
    let on_terminal = |args: &[&str]| {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_fencepost"));
        command.args(args);
        let ran = crate::terminal::on_terminal(command);
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        ran.stdout
    };
    assert_eq!(on_terminal(&["run", "redis"]), good(&["run", "redis", "--format", "summary"]));
    assert_eq!(on_terminal(&["run", "redis", "--trace"]), good(&["run", "redis", "--trace"]));
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("out");
    assert_eq!(on_terminal(&["run", "redis", "--output", file.to_str().unwrap()]), "");
    assert_eq!(fs::read_to_string(file).unwrap(), good(&["run", "redis", "--format", "table"]));
}

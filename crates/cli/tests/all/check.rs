//! Tests of `fencepost check`.

use std::fs;
use std::path::{MAIN_SEPARATOR_STR, Path};

use crate::common::{bad, fencepost, good};

/// A document whose expectations are met, with a variant whose expectations fail, and a variant
/// without expectations.
const TEXT: &str = r#"
version = 1
title = "One worker"
duration = "20s"
lock = { kind = "etcd", nodes = ["n1"], ttl = "10s" }
store = [{ name = "disk", kind = "fenced-row" }]
worker = [{ name = "A", program = [{ acquire = "job" }, { claim = "disk" }, { write = "disk" }, { finish = "disk" }, { release = "job" }] }]
expect = [{ verdict = { stale_accepted = 0 } }, { write = { worker = "A", store = "disk", accepted = true } }]

[variant.wrong]
expect = [
  { verdict = { overlap = "1s", duplicates = 0, unfinished = 3 } },
  { grant = { worker = "A", token = 99 } },
  { write = { store = "disk", accepted = false } },
  { event = { kind = "suspended", at = "7s", contains = "nothing like it" } },
]

[variant.silent]
set = { "network.delay" = "2ms" }
"#;

fn directory(files: &[(&str, &str)]) -> tempfile::TempDir {
    let directory = tempfile::tempdir().expect("create a temporary directory");
    for (name, text) in files {
        let path = directory.path().join(name);
        fs::create_dir_all(path.parent().expect("a parent")).expect("create the directory");
        fs::write(path, text).expect("write the file");
    }
    directory
}

fn text(path: &Path) -> &str {
    path.to_str().expect("the path is valid UTF-8")
}

/// Returns the name that `check` prints for a file of a directory, with the system's separators.
fn name_in(directory: &tempfile::TempDir, file: &str) -> String {
    text(&directory.path().join(file.replace('/', MAIN_SEPARATOR_STR))).to_owned()
}

#[test]
fn a_story_is_checked_with_its_variants_by_file_or_by_name() {
    // The step `stories` of xtask checks all of them.
    let told = good(&["check", "crates/scenario/stories/billing.toml"]);
    assert!(told.contains("ok      crates/scenario/stories/billing.toml [unfenced]: "), "{told}");
    assert!(told.ends_with(" ok, 0 failed\n"), "{told}");
    assert!(good(&["check", "lab", "kleppmann-gc-pause"]).starts_with("ok      lab: "));
}

#[test]
fn what_fails_is_told_and_is_exit_code_one() {
    let directory =
        directory(&[("a.toml", TEXT), ("notes.txt", "not a scenario"), (".hidden/b.toml", "nor this")]);
    let ran = fencepost(&["check", text(directory.path())]);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(1), ""));
    let name = name_in(&directory, "a.toml");
    assert!(ran.stdout.starts_with(&format!("ok      {name}: all 2 expectations met\n")), "{}", ran.stdout);
    assert!(
        ran.stdout.contains(&format!("FAILED  {name} [wrong]: 5 of 6 expectations failed\n")),
        "{}",
        ran.stdout
    );
    for (expected, got) in [
        ("overlap = 1 s", "overlap = 0 s"),
        ("unfinished = 3", "unfinished = 0"),
        ("a grant to A, with token 99", "to A with token 2 at "),
        ("a write to disk, rejected", "by A to disk with token 2 at "),
        ("an event of kind suspended, at 7 s, containing \"nothing like it\"", "of "),
    ] {
        let lines = format!("        expected {expected}\n        got      {got}");
        assert!(ran.stdout.contains(&lines), "{lines}\nis not in\n{}", ran.stdout);
    }
    assert!(ran.stdout.contains(&format!("ok      {name} [silent]: no expectations")), "{}", ran.stdout);
    assert!(ran.stdout.ends_with("3 run: 2 ok, 1 failed\n"), "{}", ran.stdout);
}

#[test]
fn results_are_written_as_junit() {
    let directory = directory(&[("a.toml", TEXT)]);
    let junit = directory.path().join("out/junit.xml");
    let file = directory.path().join("a.toml");
    let ran = fencepost(&["check", text(&file), "billing", "--junit", text(&junit)]);
    assert_eq!(ran.code, Some(1));
    let xml = fs::read_to_string(&junit).expect("read the report");
    let report = quick_junit::Report::deserialize_from_str(&xml).expect("the report is valid JUnit XML");
    assert_eq!((report.test_suites.len(), report.failures), (2, 1));
    let suite = &report.test_suites[0];
    assert_eq!(suite.name.as_str(), text(&file));
    let cases: Vec<&str> = suite.test_cases.iter().map(|case| case.name.as_str()).collect();
    assert_eq!(cases, ["as written", "wrong", "silent"]);
    assert_eq!((suite.tests, suite.failures), (3, 1), "{xml}");
    assert!(!xml.contains("<skipped"), "{xml}");
    assert!(xml.contains("expected a grant to A, with token 99, got to A with token 2"), "{xml}");
}

#[test]
fn an_invalid_document_does_not_hide_the_results_of_others() {
    let wrong = TEXT.replace("{ write = \"disk\" }", "{ wriet = \"disk\" }");
    let odd = TEXT.replace("network.delay", "worker.B.margin");
    let directory =
        directory(&[("a.toml", TEXT), ("b/wrong.toml", &wrong), ("c.json", "{"), ("odd.toml", &odd)]);
    let (at, junit) = (text(directory.path()), directory.path().join("junit.xml"));
    let ran = fencepost(&["check", at, "--junit", text(&junit)]);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(2), ""), "{}", ran.stdout);
    let [a, wrong, c, odd] =
        ["a.toml", "b/wrong.toml", "c.json", "odd.toml"].map(|file| name_in(&directory, file));
    for lines in [
        format!("ok      {a}: all 2 expectations met\n"),
        format!(
            "INVALID {wrong}: cannot run\n        {wrong}, line 7, \
             worker.A.program.2.wriet: unknown step `wriet`; did you mean `write`?\n"
        ),
        format!("INVALID {c}: cannot run\n        {c}, line 1: invalid JSON: "),
        format!(
            "INVALID {odd} [silent]: cannot run\n        {odd} [silent], line 19, \
             variant.silent.set.worker.B.margin: unknown worker `B`; use `A`\n"
        ),
        "\n3 run: 2 ok, 1 failed, 3 invalid\n".to_owned(),
    ] {
        assert!(ran.stdout.contains(&lines), "{lines}\nis not in\n{}", ran.stdout);
    }
    let xml = fs::read_to_string(&junit).expect("read the report");
    let report = quick_junit::Report::deserialize_from_str(&xml).expect("the report is valid JUnit XML");
    assert_eq!((report.tests, report.failures, report.errors), (6, 1, 3), "{xml}");
}

#[test]
fn a_word_that_names_nothing_is_told_before_anything_is_played() {
    assert_eq!(
        bad(&["check", "billing", "biling"]),
        "error: unknown scenario or file `biling`; did you mean `billing`?\n"
    );
    assert!(bad(&["check"]).contains("required"));
    let empty = tempfile::tempdir().expect("create a temporary directory");
    assert!(bad(&["check", text(empty.path())]).contains("no .toml or .json files in "));
    let below = empty.path().join("a.toml/junit.xml");
    fs::write(empty.path().join("a.toml"), TEXT).expect("write the file");
    assert!(bad(&["check", "billing", "--junit", text(&below)]).starts_with("error: "));
}

#[test]
fn keys_without_effect_are_noted() {
    let advisory = TEXT.replace(
        "kind = \"etcd\", nodes = [\"n1\"], ttl = \"10s\"",
        "kind = \"postgres-advisory\", pool_size = 3",
    );
    let directory = directory(&[("a.toml", &advisory)]);
    let ran = fencepost(&["check", text(directory.path())]);
    let note = "        note: line 5, lock.pool_size: this key has no effect: only a pooler in transaction mode uses it; \
         remove it, or set `lock.pooler = \"transaction\"`\n";
    assert_eq!(ran.stdout.matches(note).count(), 3, "{}", ran.stdout);
}

#[test]
fn a_file_with_expectations_is_never_skipped() {
    let misspelt = TEXT.replace("duration =", "duraton =").replace("\nworker =", "\nworkers =");
    let directory = directory(&[("a.toml", &misspelt)]);
    let ran = fencepost(&["check", text(directory.path())]);
    assert_eq!(ran.code, Some(2));
    assert!(ran.stdout.contains("duraton"), "{}", ran.stdout);
}

/// Directories can contain other data, which is skipped. A file given by name must be a scenario.
#[test]
fn other_data_is_skipped() {
    let other = [("list.json", "[1, 2]"), ("package.json", "{ \"name\": \"x\", \"version\": \"1.0.0\" }")];
    let beside = directory(&[&[("a.toml", TEXT)][..], &other].concat());
    let (at, list) = (text(beside.path()), beside.path().join("list.json"));
    let ran = fencepost(&["check", at]);
    assert_eq!(ran.code, Some(1));
    assert!(ran.stdout.contains(&format!("skipped {}: not a scenario\n", text(&list))), "{}", ran.stdout);
    assert!(ran.stdout.ends_with(", 2 skipped\n"), "{}", ran.stdout);

    let message = "line 1: expected a JSON object with `version`, `title` and other keys";
    let ran = fencepost(&["check", text(&list)]);
    assert_eq!(ran.code, Some(2));
    assert!(ran.stdout.contains(message), "{}", ran.stdout);
    assert!(bad(&["run", text(&list)]).contains(message));
    let alone = directory(&other);
    assert!(bad(&["check", text(alone.path())]).contains("no scenarios in "));
}

#[cfg(unix)]
#[test]
fn linked_directories_are_checked_once() {
    use std::os::unix::fs::symlink;

    let elsewhere = directory(&[("deep/b.toml", TEXT)]);
    let directory = directory(&[("a.toml", TEXT)]);
    symlink(elsewhere.path(), directory.path().join("linked")).expect("create a link");
    symlink(directory.path(), elsewhere.path().join("back")).expect("create a link");
    let ran = fencepost(&["check", text(directory.path())]);
    let files: Vec<&str> = ran.stdout.lines().filter(|line| line.starts_with("FAILED ")).collect();
    assert_eq!(files.len(), 2, "{}", ran.stdout);
    assert!(files[1].contains("/linked/deep/b.toml [wrong]: "), "{}", ran.stdout);
}

/// Tests characters that control a terminal, and one that XML does not allow.
#[test]
fn odd_characters_are_harmless_where_they_are_printed() {
    let odd = TEXT
        .replace("variant.silent", "variant.\"\\u001B[2J\\u009B\\u202E\\uFFFE\"")
        .replace("One worker", "One \\u001B[2J worker");
    let directory = directory(&[("a.toml", &odd)]);
    let (file, junit) = (directory.path().join("a.toml"), directory.path().join("junit.xml"));
    let ran = fencepost(&["check", text(&file), "--junit", text(&junit)]);
    assert!(ran.stdout.contains(r"\u{1b}[2J\u{9b}\u{202e}"), "{}", ran.stdout);
    let xml = fs::read_to_string(&junit).expect("read the report");
    assert!(xml.contains('\u{fffd}') && !xml.contains(['\u{fffe}', '\u{1b}']), "{xml}");

    assert!(good(&["run", text(&file)]).starts_with(r"One \u{1b}[2J worker"));
    let table = directory.path().join("table.txt");
    good(&["run", text(&file), "--output", text(&table)]);
    assert!(fs::read_to_string(&table).expect("read the table").starts_with("One \u{1b}[2J worker"));
}

/// Returns the billing scenario with an expectation for its variant without a fence.
fn unfenced(expect: &str) -> String {
    let text = scenario::story("billing").expect("the story exists").text;
    let (before, after) = text.split_once("\n[variant.unfenced]").expect("the variant exists");
    let after = after.replacen("expect = [", &format!("expect = [ {expect},"), 1);
    format!("{before}\n[variant.unfenced]{after}")
}

#[test]
fn an_expectation_for_a_range_fails_with_a_counterexample() {
    let range = "{ for_every = { \"fault.a-pause.at\" = \"3s..5s\" }, verdict = { duplicates = 0 } }";
    let directory = directory(&[("a.toml", &unfenced(range))]);
    let (file, junit) = (directory.path().join("a.toml"), directory.path().join("junit.xml"));
    let ran = fencepost(&["check", text(&file), "--junit", text(&junit)]);
    assert_eq!(ran.code, Some(1), "{}{}", ran.stdout, ran.stderr);
    let what = "expected duplicates = 0 for every fault.a-pause.at from 3 s to 5 s\n";
    let (_, failure) = ran.stdout.split_once(what).unwrap_or_else(|| panic!("{}", ran.stdout));
    let (_, got) =
        failure.split_once("got      duplicates = 5,000 with fault.a-pause.at = ").expect("a value");
    let (value, rest) = got.split_once('\n').expect("another line");
    let link = rest.trim_start().strip_prefix("open     #").and_then(|rest| rest.lines().next());
    let link = scenario::link::Link::parse(link.expect("a link")).expect("a valid link");
    assert_eq!(link.fault.as_deref(), Some("a-pause"));
    let opened = link.document().expect("a document");
    assert_eq!(opened.get("fault.a-pause.at").as_deref(), Some(value));
    let run = scenario::simulate(&opened.scenario().expect("a valid document"));
    assert_eq!(run.verdict.duplicates, 5_000, "the link opens the counterexample");
    let xml = fs::read_to_string(&junit).expect("read the report");
    assert!(xml.contains("from 3 s to 5 s, got duplicates = 5,000 with"), "{xml}");
}

#[test]
fn an_expectation_for_a_range_is_proven_or_sampled() {
    let proven = "{ for_every = { \"fault.a-pause.at\" = \"5s..6s\" }, verdict = { duplicates = 0 } }";
    let sampled = "{ for_every = { \"lock.ttl\" = \"9s..10.5s\" }, verdict = { stale_accepted = 1 } }";
    let directory = directory(&[("a.toml", &unfenced(&format!("{proven}, {sampled}")))]);
    let told = good(&["check", text(directory.path())]);
    assert!(told.contains("a.toml [unfenced]: all 16 expectations met\n"), "{told}");
    assert!(told.contains("note: stale_accepted = 1 for every lock.ttl from"), "{told}");
    assert!(!told.contains("note: duplicates"), "{told}");
}

#[test]
fn a_range_names_an_existing_duration() {
    for (expect, message) in [
        (
            "for_every = { \"fault.a-pase.at\" = \"0s..1s\" }, verdict = { gap = \"0s\" }",
            "expect.0.for_every: `fault.a-pase.at`: unknown fault `a-pase`; did you mean `a-pause`?",
        ),
        (
            "for_every = { \"fault.c-dies.at\" = \"0s..1s\" }, verdict = { gap = \"0s\" }",
            "`fault.c-dies.at`: the fault is disabled; set `fault.c-dies.enabled` to true",
        ),
        (
            "for_every = { \"fault.a-pause.at\" = \"0s..1s\" }, grant = { worker = \"A\" }",
            "only an `assessment` or a `verdict` can hold for a range of values",
        ),
        ("for_every = {}, verdict = { gap = \"0s\" }", "expected one duration, found 0"),
        (
            "for_every = { \"fault.a-pause.at\" = \"1s\" }, verdict = { gap = \"0s\" }",
            "\"1s\" is not a range of durations such as \"0s..60s\"",
        ),
    ] {
        let directory = directory(&[("a.toml", &unfenced(&format!("{{ {expect} }}")))]);
        let ran = fencepost(&["check", text(directory.path())]);
        assert_eq!(ran.code, Some(2), "{}", ran.stdout);
        assert!(ran.stdout.contains(message), "{message} is not in\n{}", ran.stdout);
    }
}

#[test]
fn a_run_that_ends_early_passes_with_a_note() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/cases/liquibase-killed-pod.toml");
    let told = crate::common::good(&["check", file]);
    assert!(told.contains("the run ends before it has settled: a fault is not over"), "{told}");
}

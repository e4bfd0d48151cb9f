//! Runs each command whose other tests are slow once, on a small input.

use serde_json::{Value, json};

use crate::common::{fencepost, with_input};

/// A job of 2 s under a lease of 10 s, whose store checks nothing. Its first worker is paused for 15 s.
const JOB: &str = "crates/cli/tests/files/job.toml";

fn answer(args: &[&str], exit_code: i32) -> Value {
    let ran = fencepost(&[args, &["--json"]].concat());
    assert_eq!(ran.code, Some(exit_code), "{ran:?}");
    serde_json::from_str(&ran.stdout).unwrap()
}

/// Runs a scenario with the changes of a remedy, and returns the assessment.
fn assessment_with(story: &str, changes: &Value) -> Value {
    let option = |(path, value): (&String, &Value)| format!("--set={path}={}", value.as_str().unwrap());
    let options: Vec<String> = changes.as_object().unwrap().iter().map(option).collect();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();
    answer(&[&["run", story], options.as_slice()].concat(), 0)["assessment"].take()
}

#[test]
fn search_finds_a_pause_that_repeats_the_job() {
    let found = answer(&["search", JOB, "--kinds", "pause", "--faults", "1"], 1);
    assert_eq!(found["faults"][0]["kind"], "pause");
    assert_eq!(found["verdict"]["duplicates"], 1);
}

#[test]
fn odds_prove_that_a_pause_does_damage_only_during_the_job() {
    let odds = answer(&["odds", JOB, "--vary", "fault.gc.at=0s..4s"], 0);
    assert_eq!(odds["proven"], 1.0);
    assert!((0.49..0.51).contains(&odds["harm"].as_f64().unwrap()), "{odds}");
}

#[test]
fn fix_frees_a_lock_that_is_never_released() {
    let story = "lock-never-released";
    let fixes = answer(&["fix", story], 0);
    assert_eq!(assessment_with(story, &json!({}))["availability"], "no-progress");
    assert_eq!(assessment_with(story, &fixes["fixes"][0]["set"])["availability"], "ok");
}

#[test]
fn tolerances_have_the_lease_as_the_takeover_after_a_crash() {
    let sheet = answer(&["tolerances", "--preset", "shedlock"], 0);
    assert_eq!(sheet["takeover_crash"]["us"], 60_010_000);
}

#[test]
fn tune_finds_settings_that_survive_a_pause() {
    let tuning = answer(&["tune", "--preset", "redisson4", "--survive", "pause=30s"], 0);
    let pause_secs = |sheet: &Value| sheet["pause"]["us"].as_u64().unwrap() / 1_000_000;
    assert!(pause_secs(&tuning["before"]) < 30);
    assert!(pause_secs(&tuning["settings"][0]["tolerances"]) >= 30);
}

#[test]
fn book_replaces_a_block_with_a_figure() {
    let block = format!("```fencepost\n{}```\n", include_str!("../files/job.toml"));
    let chapter = json!({ "name": "One", "path": "one.md", "content": block });
    let ran = with_input(&["book"], &json!([{}, { "items": [{ "Chapter": chapter }] }]).to_string());
    let book: Value = serde_json::from_str(&ran.stdout).expect(&ran.stderr);
    let content = book["items"][0]["Chapter"]["content"].as_str().unwrap();
    assert!(content.contains("<fence-post") && !content.contains("```"), "{content}");
}

#[test]
fn a_wrong_kind_of_fault_gets_the_list_of_all() {
    let ran = fencepost(&["search", JOB, "--kinds", "skew"]);
    assert_eq!(ran.code, Some(2));
    assert!(document::model::FaultKind::ALL.iter().all(|kind| ran.stderr.contains(kind.name())), "{ran:?}");
}

#[test]
fn a_log_in_place_of_a_scenario_is_sent_to_import() {
    let log = "docs/tasks/controller.log";
    let text = std::fs::read_to_string(crate::common::root().join(log)).unwrap();
    for ran in [fencepost(&["run", log]), with_input(&["fix", "-"], &text)] {
        assert!(ran.code == Some(2) && ran.stderr.contains("fencepost import"), "{ran:?}");
        assert_eq!(ran.stderr.lines().count(), 1, "{ran:?}");
    }
    let with_quoted_log = format!("# {}\n[[worker]]\nname =", text.replace('\n', "\n# "));
    assert!(with_input(&["run", "-"], &with_quoted_log).stderr.contains("invalid TOML"));
    assert!(!with_input(&["run", "-"], "version = ").stderr.contains("import"));
}

#[test]
fn a_table_in_a_file_of_another_format_gets_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    for (name, options, meant) in [
        ("out.SVG", &[][..], Some("--format svg")),
        ("out.md", &[], Some("--format markdown")),
        ("out.txt", &[], None),
        ("out.svg", &["--format", "table"], None),
    ] {
        let path = folder.path().join(name);
        let ran = fencepost(&[&["run", JOB, "-o", path.to_str().unwrap()], options].concat());
        assert!(ran.code == Some(0) && path.exists(), "{ran:?}");
        assert!(meant.map_or(ran.stderr.is_empty(), |meant| ran.stderr.contains(meant)), "{name}: {ran:?}");
    }
}

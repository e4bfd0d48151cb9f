//! `fencepost check` for damage after a scenario's duration, and for scenarios without expectations.

use std::fs;

use scenario::link::Link;

use crate::common::with_input;

const LATE_DAMAGE: &str = include_str!("../files/late-damage.toml");

fn code(text: &str) -> Option<i32> {
    with_input(&["check", "-"], text).code
}

fn fenced(text: &str) -> String {
    text.replace("\"unfenced\"", "\"fenced-row\"")
}

#[test]
fn each_way_to_rule_out_damage_fails_for_later_damage() {
    for expect in [
        "verdict = { duplicates = 0 }",
        "verdict = { duplicates = 'at most 0' }",
        "verdict = { stale_accepted = 0 }",
        "verdict = { corrupting = 0 }",
        "assessment = { data = ['intact', 'open'] }",
        "write = { worker = 'A', accepted = true, stale = true, times = 0 }",
        "event = { kind = 'stale-accepted', times = 0 }",
    ] {
        let text = format!("{LATE_DAMAGE}expect = [{{ {expect} }}]");
        assert_eq!([code(&text), code(&fenced(&text))], [Some(1), Some(0)], "{expect}");
    }
}

#[test]
fn other_expectations_describe_the_run_up_to_its_duration() {
    for expect in [
        "assessment = { data = 'open' }",
        "assessment = { data = ['open', 'damaged'] }",
        "verdict = { duplicates = 'at most 1' }",
        "grant = { worker = 'B', times = 1 }",
        "write = { worker = 'A', accepted = false, times = 0 }",
    ] {
        assert_eq!(code(&format!("{LATE_DAMAGE}expect = [{{ {expect} }}]")), Some(0), "{expect}");
    }
}

#[test]
fn a_number_that_demands_damage_allows_more_of_it_and_an_upper_limit_does_not() {
    // Each run of the job is repeated.
    let text = include_str!("../../../../tests/cases/shedlock-mongodb-short-task.toml");
    let mut document = Link::essential(&document::Document::parse(text).unwrap());
    for (duplicates, expected) in [("1", 0), ("'at most 1'", 1)] {
        document.set("expect", &format!("[{{ verdict = {{ duplicates = {duplicates} }} }}]")).unwrap();
        assert_eq!(code(&document.to_toml()), Some(expected), "{duplicates}");
    }
}

#[test]
fn a_failure_in_a_variant_links_to_the_damage_and_is_in_the_junit_report() {
    let folder = tempfile::tempdir().unwrap();
    let junit = folder.path().join("junit.xml");
    let text = format!(
        "{}[variant.stated]\nset = {{ 'store.db.kind' = 'unfenced' }}\nexpect = [{{ verdict = {{ duplicates = 0 }} }}]\n\
         [variant.silent]\nset = {{ 'store.db.kind' = 'unfenced' }}\n",
        fenced(LATE_DAMAGE)
    );
    let ran = with_input(&["check", "-", "--junit", junit.to_str().unwrap()], &text);
    let report = quick_junit::Report::deserialize_from_str(&fs::read_to_string(junit).unwrap()).unwrap();
    assert_eq!((ran.code, report.tests, report.failures), (Some(1), 3, 2), "{ran:?}");
    let duplicates = |link: &str| {
        let document = Link::parse(link).unwrap().document().unwrap();
        scenario::simulate(&document.scenario().unwrap()).verdict.duplicates
    };
    let links = ran.stdout.split_whitespace().filter(|word| word.starts_with("#v=1"));
    assert_eq!(links.map(duplicates).collect::<Vec<_>>(), [1, 1], "{ran:?}");
}

#[test]
fn a_scenario_without_expectations_has_the_exit_code_of_fail_on_damage() {
    let toml = |name: &str| {
        Link::essential(&document::Document::parse(scenario::story(name).unwrap().text).unwrap()).to_toml()
    };
    for (text, expected) in [
        (LATE_DAMAGE.to_owned(), 1),
        (LATE_DAMAGE.replace("\"12s\"", "\"30s\""), 1),
        (fenced(LATE_DAMAGE), 0),
        (toml("none"), 1),
        (toml("billing"), 0),
        // It has no store.
        (toml("leader-election-lost"), 3),
    ] {
        let of_run = with_input(&["run", "-", "--format", "toml", "--fail-on", "damage"], &text).code;
        assert_eq!([code(&text), of_run], [Some(expected); 2], "{text}");
    }
}

//! Values as people type them and logs print them. The reader and the JSON Schema must both accept them.

use std::sync::LazyLock;

use document::model::Scenario;
use document::{Document, Expected};
use serde_json::{Value, json};

static SCHEMA: LazyLock<jsonschema::Validator> =
    LazyLock::new(|| jsonschema::validator_for(&document::schema()).expect("the schema is valid"));

const TTL: &str = "/lock/ttl";
const START: &str = "/worker/0/start";
const DRIFT: &str = "/host/0/drift_ppm";
const NAME: &str = "/worker/0/name";

/// Returns a document with other texts at some JSON pointers.
fn with(changes: &[(&str, &str)]) -> Value {
    let mut document = json!({
        "$schema": "scenario.schema.json",
        "version": 1,
        "title": "Spellings",
        "duration": "1h",
        "starts": "2026-03-02T14:03:22+01:00",
        "lock": { "kind": "redis", "ttl": "10s" },
        "host": [{ "name": "n1", "drift_ppm": 0, "wall_offset": 0 }],
        "worker": [{ "name": "A", "start": 0, "program": [{ "acquire": "/locks/täglich:1" }] }],
        "expect": [{ "grant": { "at": 0 } }],
    });
    for (pointer, text) in changes {
        *document.pointer_mut(pointer).expect("the value exists") = json!(text);
    }
    document
}

fn read(text: &str) -> Result<Scenario, String> {
    Document::parse(text).and_then(|document| document.scenario()).map_err(|problems| problems.to_string())
}

fn accepted(changes: &[(&str, &str)]) -> Scenario {
    let document = with(changes);
    let scenario = read(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}"));
    assert!(SCHEMA.is_valid(&document), "the schema rejects {changes:?}");
    scenario
}

fn assert_rejected(pointer: &str, text: &str, cause: &str) {
    let problems = read(&with(&[(pointer, text)]).to_string()).expect_err(text);
    assert!(problems.contains(cause), "{problems}");
}

/// Returns the start of the worker as a duration.
fn start(changes: &[(&str, &str)]) -> String {
    accepted(changes).worker[0].start.expect("a start").to_string()
}

#[test]
fn durations_have_many_spellings() {
    for (plain, spellings) in [
        ("10s", &["10 s", "10sec", "10 Seconds", "10S", " 10\u{a0}s ", "PT10S", "10 000 ms", "10_000ms"][..]),
        ("90s", &["1m 30s", "1 min 30 sec", "1.5 minutes", "PT1M30S", "0h1M30s"]),
        ("60s", &["PT1M", "pt1m"]),
        ("86400s", &["1d", "1 day", "P1D", "24 hrs"]),
        ("648000s", &["1w12h", "P7DT12H"]),
        ("500ms", &[".5s", "PT0.5S", "500 msec", "500000 µs", "500000000ns"]),
    ] {
        for text in spellings {
            assert_eq!(accepted(&[(TTL, text)]).lock.ttl().to_string(), plain, "{text}");
            assert_eq!(start(&[(START, text)]), plain, "{text}");
        }
    }
    assert_eq!(accepted(&[("/host/0/wall_offset", "−3 s")]).host[0].wall_offset.0, -3_000_000);
}

#[test]
fn errors_name_the_cause_and_propose_no_other_value() {
    for (pointer, text, cause) in [
        (TTL, "1,5s", "decimal comma: write \"1.5s\""),
        (TTL, "1,500ms", "ambiguous comma"),
        (TTL, "1.000,5s", "ambiguous comma"),
        (TTL, "1m30", "has no unit after 30"),
        (TTL, "1 5s", "invalid number"),
        (TTL, "P1M", "unknown unit `months`"),
        (TTL, "PT", "is not a duration"),
        (TTL, "“10s”", "smart quotes"),
        (START, "2026-03-02", "is not a duration"),
        ("/host/0/wall_offset", "-3", "write \"-3s\" or \"-3ms\""),
        ("/host/0/wall_offset", "-1,5s", "write \"-1.5s\""),
        (DRIFT, "-0,5 %", "write \"-0.5 %\""),
        (DRIFT, "fast", "is not a drift"),
        (NAME, "a’b", "invalid name"),
        (NAME, "a\u{202e}b", "invalid name"),
        (NAME, "ü$(x)", "invalid name"),
    ] {
        assert_rejected(pointer, text, cause);
        assert!(!SCHEMA.is_valid(&with(&[(pointer, text)])), "the schema accepts {text}");
    }
    assert_rejected(TTL, "1M", "minutes or months");
    assert_rejected(TTL, "00:10", "looks like a clock time");
    assert_rejected("/expect/0/grant/at", "0s...5s", "invalid number");
    assert_rejected(DRIFT, "-95 %", "out of range");
    assert_rejected(NAME, "\u{301}a", "invalid name");
}

#[test]
fn a_drift_can_be_a_percentage() {
    for (text, ppm) in [("10 %", 100_000), ("-0.5%", -5_000), ("+200 ppm", 200), ("80 % slow", -800_000)] {
        assert_eq!(accepted(&[(DRIFT, text)]).host[0].drift_ppm, ppm, "{text}");
    }
}

#[test]
fn names_can_be_in_any_script() {
    for name in ["Zürich", "Zu\u{308}rich", "узел-1", "東京サーバー", "कार्यकर्ता", "เครื่อง", "خادم٣", "𠮷田"]
    {
        assert_eq!(accepted(&[(NAME, name)]).worker[0].name, name);
    }
}

#[test]
fn timestamps_of_logs_are_in_the_zone_of_the_start() {
    for (text, after) in [
        ("14:03:23", "1s"),
        ("14:04", "38s"),
        ("2:03:23 PM", "1s"),
        ("13:03:23Z", "1s"),
        ("08:03:23-05:00", "1s"),
        ("2026-03-02 14:03:23", "1s"),
        ("2026-03-02 14:03:23,250", "1.25s"),
        ("2026-03-02T13:03:23.123456789Z", "1.123456s"),
        ("[2026-03-02T18:33:23.5+0530]", "1.5s"),
        ("2026-03-02T14:03:23+01:00[Europe/Paris]", "1s"),
        ("2026-03-02 13:03:23.250 UTC", "1.25s"),
        ("2026-03-02 05:03:23 PST", "1s"),
        ("2026-03-02 10:03:23.25-03", "1.25s"),
        ("2026-03-02 21:03:23.25 +0800 CST m=+0.001", "1.25s"),
        ("2026/03/02 14:03:23", "1s"),
        ("20260302T130323Z", "1s"),
        ("I0302 14:03:23.250000", "1.25s"),
        ("Mar  2 14:03:23", "1s"),
        ("1:M 02 Mar 2026 14:03:23.250", "1.25s"),
        ("[02/Mar/2026:13:03:23 +0000]", "1s"),
        ("[Mon Mar 02 14:03:23.250000 2026]", "1.25s"),
        ("Mon, 02 Mar 2026 13:03:23 GMT", "1s"),
        ("Mon Mar  2 14:03:23 CET 2026", "1s"),
        ("Mon Mar 02 2026 14:03:23 GMT+0100 (Central European Standard Time)", "1s"),
        ("Mar 2, 2026 @ 14:03:23.250", "1.25s"),
        ("02.03.2026 14:03:23", "1s"),
        ("3/13/2026, 2:03:22 PM", "950400s"),
        ("1772456603.25", "1.25s"),
        ("1772456603250", "1.25s"),
    ] {
        assert_eq!(start(&[(START, text)]), after, "{text}");
    }
    for text in ["00:00:10", "12:00:10 AM", "Jan  1 00:00:10", "2027-01-01T05:00:10Z"] {
        assert_eq!(start(&[("/starts", "31/Dec/2026:23:59:50 -0500"), (START, text)]), "20s", "{text}");
    }
    for (text, plain) in
        [("about Mar 2 14:03:32", "about 10s"), ("2026-03-02 14:03:23 .. 14:03:27", "1s..5s")]
    {
        let grant = accepted(&[("/expect/0/grant/at", text)]).expect.remove(0).grant.expect("a grant");
        assert_eq!(grant.at, Some(plain.parse::<Expected<_>>().expect("a range")));
    }
}

#[test]
fn ambiguous_timestamps_are_rejected() {
    for (pointer, text, cause) in [
        (START, "03/02/2026 14:03:23", "ambiguous order"),
        (START, "26/03/02 14:03:23", "ambiguous order"),
        (START, "2026-03-02 14:03:23 IST", "unknown or ambiguous"),
        (START, "1:30", "or minutes and seconds"),
        (START, "14:04-14:05", "can be a range"),
        (START, "2027-02-29 14:03:23", "does not exist"),
        (START, "14:03:99", "not a time"),
        (START, "2026-03-02 14:03:00", "before `starts`"),
        (START, "Mar 1 14:03:23", "before `starts`"),
        ("/starts", "Mar 2 14:03:22", "has no year"),
        ("/starts", "14:03:22", "has no date"),
    ] {
        assert_rejected(pointer, text, cause);
    }
    let mut document = with(&[(START, "14:03:23")]);
    document.as_object_mut().expect("an object").remove("starts");
    assert!(read(&document.to_string()).expect_err("no start").contains("set `starts`"));
}

#[test]
fn syntax_errors_name_their_cause() {
    for (text, cause) in [
        ("# A scenario\nversion: 1\nlock:\n  kind: etcd", "line 2: this looks like YAML"),
        ("", "line 1: missing key `version`; the document is empty"),
        ("---\nversion: 1", "line 1: this looks like YAML"),
        ("version = 1\ntitle: \"x\"", "line 2: a colon follows the key"),
        ("version = 1\ntitle = “Nightly job”", "line 2: smart quotes"),
        ("title = \"x”\n", "line 1: smart quotes"),
        ("{\n“version”: 1 }", "line 2: smart quotes"),
        ("version\u{a0}= 1", "line 1: this line has a non-breaking space"),
        ("// A scenario\n{ \"version\": 1 }", "line 1: JSON cannot contain comments"),
        ("{\n\"version\": 1 // always\n}", "line 2: JSON cannot contain comments"),
        ("```toml\nversion = 1\n```", "line 1: this line is the fence"),
        ("version = 1\rseed = 1\r", "line 1: lines end with a carriage return"),
        ("$schema = \"x\"", "line 1: TOML needs quotes"),
        ("[variant.früh]", "line 1: TOML needs quotes"),
        ("title = \"“x” // y\" z # “", "line 1: invalid TOML"),
    ] {
        let problems = read(text).expect_err(text);
        assert!(problems.starts_with(cause), "{text}: {problems}");
    }
}

//! Tests of `fencepost odds`.

use crate::common::{bad, good};
use serde_json::{Value, json};

const UNFENCED: [&str; 4] = ["odds", "billing", "--variant", "unfenced"];

fn odds(args: &[&str]) -> String {
    good(&[UNFENCED.as_slice(), args].concat())
}

fn keys(value: &Value) -> Vec<&str> {
    value.as_object().expect("an object").keys().map(String::as_str).collect()
}

#[test]
fn every_interval_has_the_outcome_of_its_runs() {
    let text = odds(&["--vary", "fault.a-pause.at=0s..6s", "--json"]);
    let odds: Value = serde_json::from_str(&text).expect("the output is JSON");
    assert_eq!(
        keys(&odds),
        ["runs", "proven", "harm", "longest_safe_us", "intervals", "unknown", "claims", "evidence"]
    );
    assert_eq!((&odds["proven"], &odds["longest_safe_us"]), (&json!(1.0), &json!(9_300_000)));
    let intervals = odds["intervals"].as_array().expect("intervals");
    assert_eq!(
        keys(&intervals[0]),
        ["from_us", "to_us", "outcome", "proven", "verdict", "assessment", "unsettled"]
    );
    let harmful: Vec<&Value> = intervals.iter().filter(|interval| interval["outcome"] == "harm").collect();
    assert!(harmful.len() > 1);
    for interval in harmful.into_iter().chain(intervals.last()) {
        for at in [&interval["from_us"], &interval["to_us"]] {
            let set = format!("fault.a-pause.at={at}us");
            let run = good(&["run", "billing", "--variant", "unfenced", "--set", &set, "--format", "json"]);
            let run: Value = serde_json::from_str(&run).expect("the output is JSON");
            for (number, value) in run["verdict"].as_object().expect("a verdict") {
                let range = &interval["verdict"][number];
                match value.as_u64().expect("a number") {
                    value if range.is_object() => {
                        let end = |end: &str| range[end].as_u64().expect("a number");
                        assert!((end("min")..=end("max")).contains(&value), "{set}: {number} = {value}");
                    }
                    value => assert_eq!(*range, value, "{set}: {number}"),
                }
            }
        }
    }
}

#[test]
fn the_table_names_the_harmful_values() {
    let table = odds(&["--vary", "fault.a-pause.at=0s..6s"]);
    assert!(
        table.contains("Safety is violated for 12.5 % of the start times: 1 ms to 450 ms, 801 ms to 950 ms"),
        "{table}"
    );
    assert!(table.contains("801 ms  950 ms  harm     duplicates = 5,000, corrupting = 1\n"), "{table}");
    assert!(
        table.contains("Safe for pauses of A up to 9.3 s, whenever they start in the first 60 s."),
        "{table}"
    );
    assert!(table.contains("prove the outcome for every value"), "{table}");
    let fenced = good(&["odds", "billing", "--vary", "fault.a-pause.at=0s..2s"]);
    assert!(fenced.contains("No safety violation for any of the start times."), "{fenced}");
}

#[test]
fn without_a_store_the_table_names_the_outages_that_cost_the_lock() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/answers/k8s-api-restart.toml");
    let table = good(&["odds", file, "--vary", "fault.f.for=1s..90s"]);
    for words in ["A holder loses the lock for ", "The lock is stuck for ", "data is not judged"] {
        assert!(table.contains(words), "{table}");
    }
    assert!(!table.contains("Safe for"), "{table}");
}

#[test]
fn a_second_duration_is_sampled() {
    let vary = ["--vary", "fault.a-pause.at=700ms..1s", "--vary", "fault.a-pause.for=8s..12s"];
    let csv = odds(&[vary.as_slice(), &["--csv"]].concat());
    let mut lines = csv.lines();
    assert!(
        lines
            .next()
            .is_some_and(|head| head.starts_with("value_us,from_us,to_us,outcome,proven,overlap_us_min,"))
    );
    assert!(lines.clone().any(|line| line.starts_with("8000000,700000,1000000,safe,true,")), "{csv}");
    assert!(lines.clone().any(|line| line.starts_with("12000000,801000,950000,harm,true,")), "{csv}");
    let values: std::collections::BTreeSet<&str> = lines.filter_map(|line| line.split(',').next()).collect();
    assert_eq!(values.len(), 21, "every 200 ms");
}

#[test]
fn errors_say_what_can_vary() {
    for (vary, message) in [
        ("fault.a-pase.at=0s..1s", "unknown fault `a-pase`; did you mean `a-pause`?"),
        ("fault.a-pause.att=0s..1s", "unknown key; did you mean `fault.a-pause.at`?"),
        ("fault.a-pause=0s..1s", "only durations of 0 or more can vary; did you mean `fault.a-pause.at`?"),
        ("a-pause=0s..1s", "unknown duration; write a path such as `fault.a-pause.at`"),
        ("fault.b-clock.by=0s..1s", "only durations of 0 or more can vary; did you mean `fault.b-clock.at`?"),
        ("fault.c-dies.at=0s..1s", "the fault is disabled; set `fault.c-dies.enabled` to true"),
        ("fault.a-pause.at=70s..80s", "70s is after the end of the simulation"),
        ("fault.a-pause.at", "has no range: expected PATH=FROM..TO"),
        ("fault.a-pause.at=5s", "\"5s\" is not a range of durations such as \"0s..60s\""),
        ("fault.a-pause.at=5s..1s", "\"5s..1s\" is empty: write \"1s..5s\""),
        ("fault.a-pause.at=0s..5", "\"5\" has no unit"),
        ("fault.a-pause.at=1us..2us", "contains no whole millisecond"),
    ] {
        let error = bad(&["odds", "billing", "--vary", vary]);
        assert!(error.contains(message), "{vary}: {error}");
    }
    let without = bad(&["odds", "redis"]);
    assert_eq!(without, "error: choose a duration to vary: --vary fault.a-pause.at=0s..40s\n");
    let vary = ["--vary", "fault.a-pause.at=0s..1s"];
    let twice = bad(&[["odds", "billing"].as_slice(), &vary, &vary].concat());
    assert!(twice.contains("this duration varies twice"), "{twice}");
    let thrice = bad(&[["odds", "billing"].as_slice(), &vary, &vary, &vary].concat());
    assert!(thrice.contains("expected one or two durations, found 3"), "{thrice}");
}

#[test]
fn the_frequency_of_harm_follows_from_the_lengths_of_faults() {
    let vary = ["odds", "redis", "--vary", "fault.a-pause.at=0s..40s"];
    let exposure =
        ["--lengths", "p50 20ms, p99 800ms, p99.9 12s", "--faults-per-day", "10", "--workers", "500"];
    let table = good(&[vary.as_slice(), &exposure].concat());
    let sentence =
        "How often does it violate safety? Once in 1,600 years per worker, once in 3 years for all 500.\n";
    assert!(table.contains(sentence) && table.contains("Factors: 0.0147 s"), "{table}");
    let json = good(&[vary.as_slice(), &exposure, &["--json"]].concat());
    let odds: Value = serde_json::from_str(&json).expect("the output is JSON");
    let per_year = odds["incidents_per_year"].as_f64().expect("a number");
    assert!((0.29..0.33).contains(&per_year), "{per_year}");
    assert!(bad(&[vary.as_slice(), &["--lengths", "p99"]].concat()).contains("such as \"p99 800 ms\""));
    let delay = ["odds", "redis", "--vary", "network.delay=0s..1s", "--lengths", "15s"];
    assert!(bad(&delay).contains("vary the start of a fault, not network.delay"));
}

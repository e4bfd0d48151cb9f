//! `fencepost tolerances`, `fencepost tune`, and required tolerances in `fencepost check`.

use serde_json::Value;

use crate::common::{bad, fencepost, good, with_input};

#[test]
fn a_preset_has_a_sheet_with_links() {
    let json = good(&["tolerances", "--preset", "redisson4", "--set", "lock.ttl=60s", "--json"]);
    let json: Value = serde_json::from_str(&json).unwrap();
    for key in ["outage_refused", "outage_silent", "latency", "pause", "takeover_crash", "takeover_stop"] {
        let Value::Object(time) = &json[key] else { panic!("no {key}") };
        assert!(time["us"].is_u64() && time["proven"].is_boolean(), "{key}");
        assert!(time["link"].as_str().unwrap().starts_with("#v=1&"), "{key}");
    }
    assert_eq!(json["takeover_crash"]["us"], 60_210_000);
    assert_eq!((&json["overlap"]["us"], &json["overlap"]["status"]), (&Value::Null, &"not-found".into()));
}

#[test]
fn the_run_of_a_figure_loses_the_lock() {
    let scenario = good(&["tolerances", "--preset", "kubernetes", "--run", "outage_refused"]);
    let report = with_input(&["run", "-"], &scenario).stdout;
    assert!(report.contains("A gave up") || report.contains("A lost the lock"), "{report}");
}

#[test]
fn tune_prints_flags_or_exits_with_1() {
    let text =
        good(&["tune", "--preset", "kube-scheduler", "--set", "lock.retry=1s", "--survive", "pause=20s"]);
    assert!(text.contains("--leader-elect-renew-deadline=22s --leader-elect-retry-period=1s"), "{text}");
    let ran = fencepost(&["tune", "--preset", "shedlock", "--survive", "outage=30s", "--json"]);
    let json: Value = serde_json::from_str(&ran.stdout).unwrap();
    assert_eq!((ran.code, &json["settings"]), (Some(1), &Value::Array(Vec::new())));
    assert!(json["conflict"].as_str().unwrap().contains("does not renew"));
}

#[test]
fn tune_shows_the_margin_and_leaves_settings_alone_that_meet_the_goal() {
    let args = ["tune", "--preset", "kubernetes", "--survive", "outage=5s"];
    let text = good(&args);
    assert!(text.contains("time until the takeover         3 s\n") && !text.contains("--set"), "{text}");
    let json: Value = serde_json::from_str(&good(&[&args[..], &["--json"]].concat())).unwrap();
    assert_eq!(json["before"]["margin"], serde_json::json!({ "us": 3_000_000, "ppm": 200_000 }));
    assert_eq!(json["settings"][0]["set"]["lock.ttl"], "15s");
    assert_eq!(json["claims"][0]["scope"]["name"], "outage-refused");
}

#[test]
fn invalid_input_names_its_cause() {
    for (args, cause) in [
        (&["tolerances", "--preset", "patrony"][..], "did you mean `patroni`?"),
        (&["tolerances", "--preset", "kubernetes", "--set", "lock.retry=9s"], "1.2 times RetryPeriod"),
        (&["tolerances", "--preset", "redis", "--set", "lock.ttl=100h"], "only up to 30 h"),
        (&["tolerances", "row-lock"], "no worker acquires a lock"),
        (&["tune", "redis", "--survive", "outag=30s"], "did you mean `outage`?"),
        (&["tune", "redis", "--survive", "outage=13h"], "at most 12 h"),
        (&["tune", "none", "--takeover", "9s"], "no durations to tune"),
    ] {
        let error = bad(args);
        assert!(error.contains(cause), "{args:?}: {error}");
    }
}

#[test]
fn check_fails_when_a_tolerance_is_lowered() {
    let check = |deadline: &str| {
        let text = format!(
            r#"version = 1
title = "Our controller"
duration = "1m"
lock = {{ kind = "kubernetes", ttl = "35s", renew_deadline = "{deadline}" }}
worker = [{{ name = "pod", client = "controller-runtime", program = [{{ acquire = "lead" }}, {{ work = "1h" }}] }}]
expect = [{{ tolerances = {{ outage_refused = "30s" }} }}]
"#
        );
        with_input(&["check", "-"], &text)
    };
    assert_eq!(check("32s").code, Some(0));
    let lowered = check("30s");
    assert_eq!(lowered.code, Some(1));
    assert!(
        lowered.stdout.contains("got      outage_refused: 28.02 s\n        open     #v=1&"),
        "{}",
        lowered.stdout
    );
}

#[test]
fn a_sheet_names_its_settings() {
    let args = ["tolerances", "--preset", "controller-runtime", "--set", "lock.ttl=60s"];
    assert!(good(&args).contains("LeaseDuration 60 s, RenewDeadline 10 s, RetryPeriod 2 s\n"));
    let json: Value = serde_json::from_str(&good(&[&args[..], &["--json"]].concat())).unwrap();
    assert_eq!(json["settings_us"]["RenewDeadline"], 10_000_000);
}

#[test]
fn tune_names_the_overlap_of_settings_that_meet_the_goal() {
    let sets = ["--set", "lock.renew_deadline=14s", "--set", "lock.retry=5s"];
    let text =
        good(&[&["tune", "--preset", "controller-runtime", "--survive", "outage=5s"], &sets[..]].concat());
    assert!(text.contains("already meet this goal, but two workers can act at once for 4 s.\n"), "{text}");
}

#[test]
fn tune_counts_the_schedule_and_explains_the_risk() {
    let cron = r#"version = 1
title = "Cron"
duration = "100s"
lock = { kind = "postgres-row", ttl = "30s" }
worker = [{ name = "A", client = "shedlock", every = "10m", program = [{ acquire = "l" }, { work = "1h" }] }]
"#;
    let ran = with_input(&["tune", "-", "--survive", "job=5m", "--takeover", "6m"], cron);
    assert_eq!(ran.code, Some(1));
    for part in
        ["B runs only every 10 min.", "(after) Data is at risk even without a fault: the job of A takes 1 h"]
    {
        assert!(ran.stdout.contains(part), "{}", ran.stdout);
    }
}

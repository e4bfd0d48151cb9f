//! Tests of `fencepost fix` and `fencepost search`.

use crate::common::{bad, fencepost, good};
use document::{Path, ValueChange};
use scenario::link::Link;
use serde_json::Value;

fn json(text: &str) -> Value {
    serde_json::from_str(text).expect("the output is JSON")
}

#[test]
fn the_first_protection_prevents_the_harm() {
    let vary = ["--vary", "fault.a-pause.at=0s..6s"];
    let args = [["fix", "redis"].as_slice(), &vary].concat();
    let fixes = json(&good(&[args.as_slice(), &["--json"]].concat()));
    assert!(fixes["harm"].as_f64().expect("a number") > 0.0);
    let first = &fixes["fixes"][1];
    assert_eq!([&fixes["fixes"][0]["purpose"], &first["purpose"]], ["prevent", "protect"]);
    assert_eq!((&first["harm"], &first["limit"]), (&Value::from(0.0), &Value::Null));
    let table = good(&args);
    assert!(table.contains(first["name"].as_str().expect("a name")), "{table}");
    let set = first["set"].as_object().expect("the changes").iter();
    let changes: Vec<ValueChange> =
        set.map(|(path, value)| ValueChange::new(Path::parse(path), value.as_str().expect("text"))).collect();
    let options: Vec<String> = changes.iter().map(ValueChange::option).collect();
    assert!(table.contains(&options.join(" ")), "{table}");
    let set: Vec<String> =
        changes.iter().map(|change| format!("--set={}={}", change.path, change.value)).collect();
    let mut args = vec!["odds", "redis", "--json"];
    args.extend(vary);
    args.extend(set.iter().map(String::as_str));
    assert_eq!(json(&good(&args))["harm"], 0.0);
}

#[test]
fn luck_on_a_store_that_checks_nothing_is_no_safety() {
    let short = json(&good(&["fix", "redis", "--set", "fault.a-pause.for=1s", "--json"]));
    assert_eq!(short["fixes"][0]["repairs"], "damage");
    let none = json(&good(&["fix", "redis", "--set", "fault.a-pause.enabled=false", "--json"]));
    assert_eq!((&none["nothing_to_fix"], &none["fixes"][0]["repairs"]), (&false.into(), &"damage".into()));
}

/// One of the three servers is dead, so no grant can reach two replicas.
#[test]
fn a_change_after_which_nobody_works_is_not_offered() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/answers/failover-of-three-servers.toml");
    let told = good(&["fix", file]);
    assert!(told.contains("lock.kind=etcd") && !told.contains("lock.wait=2"), "{told}");
}

#[test]
fn json_has_the_remedies_of_the_text_for_the_holders_own_retry() {
    let file = "crates/cli/tests/files/own-late-write.toml";
    for set in ["fault.slow.enabled=true", "fault.slow.enabled=false"] {
        let (text, report) =
            (good(&["fix", file, "--set", set]), json(&good(&["fix", file, "--set", set, "--json"])));
        let (fixes, cells) =
            (report["fixes"].as_array().expect("a list"), &report["table"]["as_it_is"]["cells"]);
        assert_eq!((&report["nothing_to_fix"], fixes.is_empty()), (&false.into(), false), "{set}");
        assert!(fixes.iter().all(|fix| text.contains(fix["name"].as_str().expect("a name"))), "{text}");
        // B stops if a delay costs it its lease.
        assert_eq!(
            [&cells["own-retry"]["mark"], &cells["delayed-write"]["mark"]],
            ["damage", "not-done"],
            "{set}"
        );
        assert_eq!(cells["delayed-write"]["data"], "intact");
        assert_eq!(cells["own-retry"]["data"], "damaged");
    }
}

#[test]
fn a_missed_run_of_a_schedule_is_undone_in_both_tables() {
    let file = "crates/cli/tests/files/report-each-minute.toml";
    let (fixes, locks) =
        (json(&good(&["fix", file, "--json"])), json(&good(&["compare", file, "--locks", "own", "--json"])));
    assert_eq!(fixes["nothing_to_fix"], false);
    for cells in [&fixes["table"]["as_it_is"]["cells"], &locks["rows"][0]["cells"]] {
        assert_eq!([&cells["crash"]["mark"], &cells["shutdown"]["mark"]], ["not-done"; 2]);
    }
}

#[test]
fn only_a_scenario_without_a_failure_needs_no_fix() {
    let short = |story| json(&good(&["fix", story, "--set", "fault.a-pause.for=100ms", "--json"]));
    // A longer pause leaves the job undone, unless the holder acquires the lock again.
    let undone = short("versioned-row");
    assert_eq!(
        (&undone["nothing_to_fix"], &undone["failures"][0]["failure"]),
        (&false.into(), &"no-progress".into())
    );
    let file = "crates/cli/tests/files/own-late-write.toml";
    let versioned = ["fix", file, "--set", "store.db.kind=versioned-row", "--set", "fault=[]", "--json"];
    assert_eq!(json(&good(&versioned))["failures"][0]["failure"], "no-progress");
    // Workers that count their items and start again finish the job after any fault.
    let program = "worker.A.program=[{ acquire = 'job' }, { claim = 'db' }, \
                   { items = 2, steps = [{ work = '2s' }, { write = 'db', effects = 0 }] }, { release = 'job' }]";
    let sound = [program, "worker.A.on_lock_loss=restart", "worker.A.on_rejected_write=restart"];
    let sound: Vec<&str> =
        versioned.into_iter().chain(sound.into_iter().flat_map(|set| ["--set", set])).collect();
    assert_eq!(json(&good(&sound))["nothing_to_fix"], true);
    // A restart of its only server sets the tokens back.
    assert_eq!(short("lab")["nothing_to_fix"], false);
    let lost = json(&good(&["fix", "lab", "--json"]));
    assert_eq!((&lost["harm"], &lost["nothing_to_fix"]), (&Value::from(0.0), &Value::Bool(false)));
    assert_eq!(lost["fixes"][0]["repairs"], "lost");
}

#[test]
fn a_counterexample_can_be_opened() {
    let args = ["search", "billing", "--variant", "unfenced", "--set", "worker.A.margin=1s"];
    let ran = fencepost(&[args.as_slice(), &["--json"]].concat());
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(1), ""));
    let found = json(&ran.stdout);
    assert_eq!(found["found"], true);
    let fault = &found["faults"][0];
    let link = found["link"].as_str().expect("a link").strip_prefix('#').expect("a fragment");
    assert!(link.contains("&story=billing&variant=unfenced&"), "{link}");
    let link = Link::parse(link).expect("a valid link");
    assert_eq!(link.fault.as_deref(), fault["id"].as_str());
    let opened = link.document().expect("a valid document");
    assert_eq!(opened.get("worker.A.margin").as_deref(), Some("1s"));
    let run = scenario::simulate(&opened.scenario().expect("a valid scenario"));
    assert_eq!(found["verdict"]["duplicates"], run.verdict.duplicates);
    assert_eq!(found["verdict"]["corrupting"], run.verdict.corrupting);
    let text = fencepost(&args);
    assert_eq!(text.code, Some(1));
    assert!(text.stdout.contains(fault["id"].as_str().expect("an id")), "{}", text.stdout);
}

#[test]
fn a_search_without_result_says_what_it_covered() {
    let args = ["search", "lab", "--faults", "1", "--kinds", "clock-jump", "--budget", "600"];
    let told = good(&args);
    assert!(told.contains("No safety violation found in ") && told.contains("Examined "), "{told}");
    let result = json(&good(&[args.as_slice(), &["--json"]].concat()));
    assert_eq!((&result["found"], &result["link"]), (&Value::Bool(false), &Value::Null));
    assert!(result["covered"]["single_faults"].as_u64().expect("a number") > 0);
    let cut_short = fencepost(&[&args[..7], &["20", "--json"]].concat());
    assert_eq!(cut_short.code, Some(3));
    let cut_short = json(&cut_short.stdout);
    assert_eq!([&result, &cut_short].map(|answer| answer["coverage"]["complete"].clone()), [true, false]);
}

#[test]
fn wrong_bounds_are_explained() {
    for (args, message) in [
        (["--kinds", "pase"], "unknown kind of fault; did you mean `pause`?"),
        (["--faults", "0"], "0 is not in 1..=8"),
        (["--budget", "0"], "0 is not in 1.."),
    ] {
        let error = bad(&[["search", "lab"], args].concat());
        assert!(error.contains(message), "{error}");
    }
}

#[test]
fn the_summary_has_the_table_within_80_columns_and_the_options_of_each_row() {
    for story in ["redis", "message-processed-twice", "leader-election-lost"] {
        let summary = good(&["fix", story, "--format", "summary"]);
        let report = json(&good(&["fix", story, "--json"]));
        let (rows, columns) =
            (report["table"]["rows"].as_array().unwrap(), report["table"]["columns"].as_array().unwrap());
        assert!(rows[0]["fix"].is_null() && (2..=7).contains(&rows.len()), "{summary}");
        let lines: Vec<&str> =
            summary.lines().filter(|line| line.contains(['✓', '✗'])).take(rows.len()).collect();
        assert_eq!(lines.len(), rows.len(), "{summary}");
        for (row, line) in rows.iter().zip(lines) {
            assert!(line.chars().count() <= 80, "{summary}");
            let fails = |column: &&Value| row["cells"][column.as_str().unwrap()]["mark"] == "damage";
            assert_eq!(line.matches('✗').count(), columns.iter().filter(fails).count(), "{summary}");
            assert!(
                row["cells"]["pause"]["data"].is_string() && row["cells"]["pause"].get("idle_us").is_none()
            );
        }
        for (number, row) in rows.iter().enumerate().skip(1) {
            let set = report["fixes"][row["fix"].as_u64().unwrap() as usize]["set"].as_object().unwrap();
            let mut lines = summary.lines().skip_while(|line| !line.starts_with(&format!("{number}. --")));
            let options = lines.next().unwrap();
            let is_too_long =
                set.iter().map(|(path, value)| path.len() + value.to_string().len()).sum::<usize>() > 200;
            assert!(is_too_long || set.keys().all(|path| options.contains(path.as_str())), "{summary}");
            let further = lines.take_while(|line| line.starts_with("   ")).count();
            assert!(options.len().div_ceil(80) + further <= 3, "{summary}");
        }
    }
    let table = good(&["fix", "leader-election-lost"]);
    assert_eq!(good(&["fix", "leader-election-lost", "--format", "summary", "--all"]), table);
}

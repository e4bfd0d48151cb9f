//! Tests of `fencepost lint`.

use crate::common::{bad, fencepost, good, with_input};
use serde_json::{Value, json};

#[test]
fn errors_fail_the_command_and_have_a_fix() {
    let ran = fencepost(&["lint", "redis"]);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(1), ""));
    assert!(ran.stdout.contains("store.billing.kind: unchecked-writes\n  billing accepts every write."));
    assert!(ran.stdout.contains("\n  fix: --set 'lock.persistence=always'\n"), "{}", ran.stdout);
    assert!(ran.stdout.ends_with("errors, 2 warnings\n"), "{}", ran.stdout);

    let ran = fencepost(&["lint", "redis", "--json"]);
    let findings: Value = serde_json::from_str(&ran.stdout).expect("the output is JSON");
    let first = findings[0].as_object().expect("a finding");
    let keys: Vec<&str> = first.keys().map(String::as_str).collect();
    assert_eq!(keys, ["rule", "level", "variant", "path", "line", "text", "hint", "fix", "document"]);
    assert_eq!(first["fix"], json!({ "store.billing.kind": "fenced-row", "lock.token": "counter" }));
}

#[test]
fn warnings_do_not_fail_the_command() {
    assert!(good(&["lint", "sidecar"]).contains("renewed-by-sidecar"));
    assert_eq!(good(&["lint", "stream"]), "0 errors, 0 warnings\n");
    assert!(bad(&["lint", "biling"]).contains("did you mean `billing`?"));
}

#[test]
fn only_the_changed_scenario_is_judged() {
    let unfenced = fencepost(&["lint", "billing", "--variant", "unfenced"]);
    assert!(
        unfenced.stdout.contains("billing [unfenced]") && unfenced.code == Some(1),
        "{}",
        unfenced.stdout
    );
    let fenced =
        good(&["lint", "billing", "--variant", "unfenced", "--set", "store.billing.kind=fenced-row"]);
    assert!(fenced.contains("0 errors"), "{fenced}");
    assert!(bad(&["lint", "billing", "--variant", "unfencd"]).contains("did you mean `unfenced`?"));
}

#[test]
fn a_finding_about_the_whole_document_has_no_path() {
    let ran = with_input(&["lint", "-"], "title = 'T'");
    let first = ran.stdout.lines().next().unwrap();
    assert!(first.ends_with(", line 1: invalid"), "{first}");
}

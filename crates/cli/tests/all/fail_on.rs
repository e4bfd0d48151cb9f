//! Tests of `--fail-on`.

use crate::common::fencepost;

const NO_STANDBY: &str = "--set deployment=['no-standby']";

/// Checks the exit codes of a command with `damage` and with `unsafe`, and that code 3 has a reason.
#[track_caller]
fn check(line: &str, expected: [i32; 2]) {
    let codes = ["damage", "unsafe"].map(|finding| {
        let ran = fencepost(&line.split(' ').chain(["--fail-on", finding]).collect::<Vec<_>>());
        assert_eq!(ran.stderr.is_empty(), ran.code != Some(3), "{line}: {}", ran.stderr);
        ran.code.unwrap()
    });
    assert_eq!(codes, expected, "{line}");
}

#[test]
fn a_run_is_judged_after_it_has_settled() {
    check("run lab", [0, 0]);
    check("run none --format toml", [1, 1]);
    // The damage comes after the end of the scenario.
    check("run tests/answers/pause-outlasts-run.toml", [1, 1]);
    // The service loses a grant, and the fence protects the data.
    check("run felix --variant memory", [0, 1]);
    // The scenario has no store.
    check("run leader-election-lost", [3, 0]);
}

#[test]
fn a_run_that_cannot_settle_does_not_pass() {
    check("run tests/answers/stopped-run-is-safe.toml --format toml", [3, 3]);
}

#[test]
fn a_search_passes_only_if_it_has_looked_for_the_finding() {
    check("search versioned-row --kinds clock-jump --budget 600", [0, 0]);
    // The budget ends before each fault has had its first round.
    check("search versioned-row --budget 20", [3, 3]);
    check("search none --budget 2", [1, 1]);
    // The search stops at a lost grant.
    check("search felix --variant memory --kinds crash --budget 200", [3, 1]);
    // The only run has no fault.
    check("search lab --budget 1", [3, 3]);
    // The scenario has no store.
    check("search leader-election-lost --budget 20", [3, 1]);
}

#[test]
fn each_named_row_of_a_comparison_counts() {
    let lab = "compare lab --set worker.A.store_timeout=10000h";
    // A standby loses the grant.
    check(&format!("{lab} --locks postgres-row --fence"), [3, 1]);
    check(&format!("{lab} --locks postgres-row --fence {NO_STANDBY}"), [0, 0]);
    check(&format!("{lab} --locks postgres-row,none {NO_STANDBY}"), [3, 1]);
    check("compare none --locks none", [1, 1]);
    // The lock has no token, so the fence rejects every write.
    check("compare lab --locks redlock --fence", [3, 3]);
}

#[test]
fn the_holders_own_retry_is_damage_for_each_command() {
    let file = "crates/cli/tests/files/own-late-write.toml";
    // The late copy replaces a newer value, or its effect is applied twice.
    for effects in [0, 1] {
        let set = format!("--set worker.A.program.2.steps.1.effects={effects}");
        check(&format!("run {file} {set}"), [1, 1]);
        check(&format!("search {file} {set} --faults 1 --kinds delay --budget 300"), [1, 1]);
        check(&format!("compare {file} {set} --locks own"), [1, 1]);
        check(&format!("compare {file} {set} --locks postgres-row"), [1, 1]);
    }
    check(&format!("run {file} --set store.db.kind=versioned-row"), [0, 0]);
    check(
        &format!("compare {file} --set store.db.kind=versioned-row --locks postgres-row {NO_STANDBY}"),
        [0, 0],
    );
}

#[test]
fn only_a_search_fails_by_default() {
    for (line, default) in [("run none", 0), ("compare none --locks none", 0), ("search none --budget 2", 1)]
    {
        let code =
            |option: &[&str]| fencepost(&line.split(' ').chain(option.to_vec()).collect::<Vec<_>>()).code;
        assert_eq!([code(&[]), code(&["--fail-on", "never"])], [Some(default), Some(0)], "{line}");
    }
}

#[test]
fn a_search_that_spends_its_budget_passes_only_if_it_has_covered_each_fault() {
    for (budget, is_complete, code) in [("20", false, 3), ("600", true, 0)] {
        let ran =
            fencepost(&["search", "versioned-row", "--kinds", "clock-jump", "--budget", budget, "--json"]);
        let answer: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
        assert_eq!((&answer["end"], &answer["coverage"]["complete"]), (&"runs".into(), &is_complete.into()));
        assert_eq!(ran.code, Some(code), "{budget}");
    }
}

#[test]
fn no_command_passes_with_a_fault_whose_effect_the_model_leaves_out() {
    let file = "crates/cli/tests/files/unstated-standby.toml";
    for (fact, code) in [("--set deployment=[]", 3), (NO_STANDBY, 0)] {
        check(&format!("run {file} {fact}"), [code; 2]);
        check(&format!("search {file} {fact} --faults 1 --kinds failover"), [code; 2]);
        let line = format!("odds {file} {fact} --vary fault.f.at=1s..2s");
        assert_eq!(fencepost(&line.split(' ').collect::<Vec<_>>()).code, Some(code), "{line}");
    }
    assert_eq!(fencepost(&["check", file]).code, Some(3));
    check(&format!("run {file} --set fault.f.enabled=false"), [0, 0]);
}

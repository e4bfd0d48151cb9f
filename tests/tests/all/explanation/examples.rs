//! Explanations whose causes are known. `tests/golden/explanations.txt` has their wording.

use std::path::Path;

use document::Document;
use fencepost_tests::explained::{numbers, text_of};
use fencepost_tests::{cases, golden, played};
use kernel::{SimTime, Span};
use scenario::{FaultRole, Group, Run, StepSubject, Tone, VerdictNumber, report, simulate};

const FIRST: &str = "kleppmann-gc-pause";
const INPUTS: &str = "tests/all/explanation/inputs";
const PAUSE: &str = r#"{ id = "gc", kind = "pause", on = "W1", at = "1s", for = "15s" }"#;

fn file(folder: &str, name: &str, changes: &[(&str, &str)]) -> Run {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder).join(name).with_extension("toml");
    let mut document = Document::parse(&std::fs::read_to_string(path).unwrap()).unwrap();
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    simulate(&document.scenario().unwrap()).explained()
}

/// Returns the first story with these faults.
fn first_with(faults: &[&str]) -> Run {
    played(FIRST, None, &[("fault", &format!("[{}]", faults.join(", ")))]).explained()
}

fn roles(run: &Run) -> Vec<FaultRole> {
    run.focus.faults.iter().map(|effect| effect.role).collect()
}

fn faults_in_steps(run: &Run) -> Vec<&str> {
    let faults = run.focus.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Fault(fault) => Some(&*run.topology.faults[usize::from(fault.0)].id),
        _ => None,
    });
    faults.collect()
}

fn groups_of_settings(run: &Run) -> Vec<Group> {
    run.focus.settings.iter().map(|(group, _)| *group).collect()
}

const FAILOVER: &str = r#"{ id = "failover", kind = "failover", at = "6.15s", for = "5s" }"#;
const EARLY_FAILOVER: &str = r#"{ id = "failover", kind = "failover", at = "500ms", for = "5s" }"#;
const JUMP: &str = r#"{ id = "jump", kind = "clock-jump", on = "s1", at = "3s", by = "30s" }"#;
const SECOND_PAUSE: &str = r#"{ id = "again", kind = "pause", on = "W1", at = "1.5s", for = "14s" }"#;
const LATE_PAUSE: &str = r#"{ id = "gc", kind = "pause", on = "W1", at = "2.5s", for = "15s" }"#;

#[test]
fn each_fault_gets_the_first_role_that_fits() {
    use FaultRole::{Causes, Changes, None, Prevents};
    assert_eq!(roles(&first_with(&[PAUSE, JUMP])), [Causes, None]);
    assert_eq!(roles(&first_with(&[PAUSE, EARLY_FAILOVER])), [Causes, Changes]);
    let saved = first_with(&[PAUSE, FAILOVER]);
    assert_eq!((roles(&saved), faults_in_steps(&saved)), (vec![Changes, Prevents], vec!["gc", "failover"]));
    let both = first_with(&[PAUSE, SECOND_PAUSE]);
    assert_eq!((roles(&both), faults_in_steps(&both)), (vec![Causes, None], vec!["gc"]));
}

#[test]
fn the_first_difference_is_the_write_that_the_pause_held_back() {
    let (run, calm) = (first_with(&[PAUSE, JUMP]), played(FIRST, None, &[("fault.gc.enabled", "false")]));
    let places: Vec<_> = run
        .focus
        .faults
        .iter()
        .map(|effect| effect.difference.as_ref().map(|mark| (mark.at, mark.process)))
        .collect();
    assert_eq!(places, [Some((calm.facts.writes[0].at, calm.facts.writes[0].worker)), None]);
}

#[test]
fn a_simulation_keeps_an_estimate_that_can_be_withheld() {
    let mut run = played(FIRST, None, &[]);
    assert_eq!((run.focus.is_tested, roles(&run)), (false, vec![FaultRole::Untested]));
    assert!(run.focus.cause.contains("pause"));
    run.withhold_estimate();
    assert!(!run.focus.cause.is_empty() && !run.focus.cause.contains("pause"), "{}", run.focus.cause);
    let digest = run.digest();
    run.explain();
    run.withhold_estimate();
    assert!(run.focus.is_tested && run.focus.cause.contains("pause"));
    assert_eq!(run.digest(), digest);
}

#[test]
fn a_fault_without_which_the_damage_stays_is_no_step() {
    assert_eq!(faults_in_steps(&file("cases", "crdb-liveness-backward", &[])), ["set-back"]);
    assert_eq!(faults_in_steps(&file("cases", "k8s-compare-renewtime", &[])), [""; 0]);
    assert_eq!(faults_in_steps(&file(INPUTS, "long-job-with-short-pause", &[])), [""; 0]);
}

#[test]
fn a_majority_of_crashes_is_the_cause_and_a_further_one_is_none() {
    use FaultRole::{Causes, None};
    assert_eq!(roles(&file(INPUTS, "four-of-five-servers", &[])), [Causes, Causes, Causes, None]);
}

#[test]
fn a_setting_that_takes_no_effect_is_no_cause() {
    assert_eq!(groups_of_settings(&file(INPUTS, "shedlock-long-job", &[])), [Group::Workers]);
    assert_eq!(groups_of_settings(&file(INPUTS, "lost-grant-without-renewals", &[])), [Group::LockService]);
    assert!(!groups_of_settings(&file(INPUTS, "short-cron-task", &[])).contains(&Group::LockService));
}

#[test]
fn a_late_write_that_nobody_had_overtaken_is_a_step() {
    let run = played("consul", None, &[]).explained();
    let late = run.focus.steps.iter().find(|step| matches!(step.subject, StepSubject::Write(_))).unwrap();
    assert!((SimTime::from_millis(30_900)..SimTime::from_millis(30_910)).contains(&late.at));
    assert_eq!((run.focus.tone, run.verdict.stale_accepted), (Tone::Fault, 0));
}

#[test]
fn a_release_after_the_deadline_does_not_hide_a_late_write() {
    let run = file(INPUTS, "late-release", &[]);
    assert!(run.facts.leases[0].deadlines.last().unwrap().until < run.facts.writes[0].at);
    assert!(run.focus.steps.iter().any(|step| step.subject == StepSubject::Write(0)));
    assert_eq!((run.focus.tone, groups_of_settings(&run)), (Tone::Fault, vec![Group::Workers]));
    assert_eq!(file(INPUTS, "late-release", &[("lock.ttl", "15m")]).focus.tone, Tone::Plain);
}

#[test]
fn a_promotion_after_the_end_of_the_lease_is_a_step() {
    let run = file(INPUTS, "late-promotion", &[]);
    let (server, since) = scenario::facts::failovers(&run.facts, &run.topology)[0].successor.unwrap();
    assert!(run.focus.steps.iter().any(|step| (step.process, step.at) == (server, since)));
}

#[test]
fn a_silent_connection_has_the_time_after_which_it_is_closed() {
    let longer = file(INPUTS, "silent-connection", &[("duration", "3h")]);
    assert_eq!(longer.verdict.longest_takeover.as_micros() / 60_000_000, 2 * 60 + 11);
    assert_eq!(numbers(&file(INPUTS, "silent-connection", &[]).focus.cause), [2, 11]);
    let crashed = played("postgres-advisory", Some("silent"), &[]).explained();
    assert_eq!(numbers(&crashed.focus.cause), [41, 15]);
    assert_eq!(crashed.focus.wait[0].until.as_micros() / 1_000_000, 41 * 60 + 15);
    assert_eq!(numbers(&file(INPUTS, "silent-connection", &[("lock.idle_timeout", "1h")]).focus.cause), [1]);
}

#[test]
fn a_lost_update_is_not_counted_as_applied_twice() {
    let run = file(INPUTS, "lost-update", &[]);
    assert_eq!((run.verdict.duplicates, numbers(&run.focus.summary)), (1, vec![1]));
    assert!(!run.focus.summary.contains("twice") && !run.headline.data.contains("twice"));
}

#[test]
fn skipped_runs_are_a_step_and_their_short_waits_are_left_out() {
    let run = file("cases", "laravel-killed-run", &[]);
    let skips = run.facts.incidents.iter().filter(|incident| incident.what.is_skip()).count() as u64;
    assert!(run.focus.steps.iter().any(|step| numbers(&step.text.replace(',', "")).contains(&skips)));
    assert!(run.verdict.gap < Span::from_secs(10));
    assert!(!report::summary(&run, "").contains(VerdictNumber::Gap.label()));
}

#[test]
fn a_fault_that_the_result_does_not_need_is_no_cause() {
    let run = file(INPUTS, "duplicate-without-the-pause", &[]);
    assert_eq!(
        run.verdict.duplicates,
        file(INPUTS, "duplicate-without-the-pause", &[("fault", "[]")]).verdict.duplicates
    );
    assert_eq!(roles(&run), [FaultRole::Changes; 2]);
    let run = file(INPUTS, "crash-shortens-the-outage", &[]);
    assert_eq!(roles(&run).last(), Some(&FaultRole::Changes));
}

#[test]
fn the_retry_of_a_stale_write_shares_its_step() {
    let run = file(INPUTS, "retry-of-a-stale-write", &[]);
    assert_eq!(
        run.focus.steps.iter().map(|step| step.writes.len()).sum::<usize>() as u64,
        run.verdict.duplicates
    );
}

#[test]
fn two_workers_at_once_are_no_plain_result() {
    let run = file(INPUTS, "two-holders-without-a-write", &[]);
    assert_eq!(
        (run.verdict.stale_accepted, run.focus.tone, run.headline.tone),
        (0, Tone::Fault, Tone::Fault)
    );
    assert!(run.focus.availability.is_some());
}

#[test]
fn the_move_to_the_dead_letter_queue_is_a_step() {
    let run = file(INPUTS, "dead-letter", &[]);
    let stop = run
        .facts
        .incidents
        .iter()
        .find(|end| matches!(end.what, scenario::facts::IncidentKind::Stopped { .. }))
        .unwrap();
    assert!(run.focus.steps.iter().any(|step| (step.process, step.at) == (stop.process, stop.at)));
}

#[test]
fn the_wording_is_that_of_the_golden_file() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let stories = cases().into_iter().filter(|case| case.variant.is_none());
    let mut runs: Vec<(String, Run)> = stories.map(|case| (case.name(), case.run().explained())).collect();
    let inputs = fencepost_tests::folders::entries(root.join(INPUTS)).unwrap();
    let inputs = inputs.iter().map(|input| input.file_name().unwrap().display().to_string());
    runs.extend(inputs.map(|name| (name.clone(), file(INPUTS, &name, &[]))));
    runs.push(("one email, short timeout".into(), file(INPUTS, "one-email", &[("lock.ttl", "10s")])));
    let moved = [("fault.incident.at", "3.815s"), ("fault.incident.point", "before-send")];
    runs.push(("pause after a check".into(), file(INPUTS, "check-then-write", &moved)));
    for faults in
        [&[PAUSE, FAILOVER][..], &[PAUSE, EARLY_FAILOVER, JUMP], &[PAUSE, SECOND_PAUSE], &[LATE_PAUSE]]
    {
        runs.push((format!("{FIRST} with other faults"), first_with(faults)));
    }
    let texts: Vec<String> = runs.iter().map(|(name, run)| format!("# {name}\n{}", text_of(run))).collect();
    golden::check_file(&root.join("golden/explanations.txt"), &texts.join("\n")).unwrap();
}

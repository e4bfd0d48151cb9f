//! One further fault in a story or an incident. `tests/golden/fault-effects.txt` has the wording.

use std::path::Path;

use document::Document;
use fencepost_tests::explained::{numbers, text_of};
use fencepost_tests::golden;
use kernel::{SimTime, Span};
use scenario::facts::{LeaseFate, failovers};
use scenario::{FaultEffect, FaultRole, Run, Trial, simulate};

/// The name of a story or a case, and the keys of the further fault.
type Example = (&'static str, &'static str);

const SECOND_ELECTION: Example = ("etcd-stalled-leader", "kind = 'failover', at = '3.68s', for = '5s'");
const SECOND_OUTAGE: Example = ("k8s-slow-api", "kind = 'failover', at = '96.6s', for = '20s'");
const EARLIER_LOSS: Example = ("flink-suspended", "kind = 'failover', at = '4.56s', for = '20s'");
const PAUSED_STORE: Example =
    ("redis-wall-clock-expiry", "kind = 'pause', on = 'data', at = '1.5s', for = '8s'");
const PAUSE_AFTER_SEND: Example =
    ("deltars-late-copy", "kind = 'pause', on = 'A', at = '3578ms', for = '15s'");
const FEWER_WRITES: Example = ("none", "kind = 'pause', on = 'B', at = '9807ms', for = '15s'");
const CRASHED_PRIMARY: Example =
    ("patroni-consul", "kind = 'power-off', on = 'A', at = '29.6s', for = '17.3s'");
const LATE_RESTART: Example = ("greptimedb-leaked-lock", "kind = 'failover', at = '94.1s', for = '41.4s'");
const SAVING_OUTAGE: Example = ("external-api", "kind = 'failover', at = '10.3s', for = '8.9s'");
const NO_DEAD_LETTER: Example = ("message-processed-twice", "kind = 'failover', at = '35.4s', for = '38s'");
const RESET_COUNTER: Example = ("lab", "kind = 'failover', at = '8.6s', for = '11.9s'");
const EXAMPLES: &[Example] = &[
    PAUSE_AFTER_SEND,
    FEWER_WRITES,
    ("etcd-stalled-leader", "kind = 'partition', from = 'A', to = 'lock', at = '660ms', for = '5994ms'"),
    ("hazelcast", "kind = 'failover', at = '5520ms'"),
    ("stream", "kind = 'partition', from = 'A', to = 'lock', at = '18533ms', for = '15s'"),
    ("kafka", "kind = 'clock-drift', on = 'n1', at = '17288ms', ppm = 500000"),
    ("redis-py-release", "kind = 'clock-drift', on = 'n1', at = '3269ms', ppm = -300000"),
    ("bull-stalled-job-twice", "kind = 'pause', on = 'A', at = '9.3s', for = '45s'"),
    ("symfony-default-ttl", "kind = 'failover', at = '784s'"),
    ("versioned-row", "kind = 'partition', from = 'B', to = 'lock', at = '1170ms', for = '15s'"),
    SECOND_ELECTION,
    SECOND_OUTAGE,
    EARLIER_LOSS,
    PAUSED_STORE,
    ("etcd-stalled-leader", "kind = 'pause', on = 'n3', at = '2.52s', for = '8s'"),
    ("k8s-slow-api", "kind = 'pause', on = 'A', at = '101s', for = '20s'"),
    ("raft", "kind = 'partition', from = 'n1', to = 'others', at = '3.11s', for = '800ms'"),
    ("kubernetes", "kind = 'partition', from = 'A', to = 'lock', at = '120ms', for = '23s'"),
    ("lock-never-released", "kind = 'failover', at = '7.14s', for = '100s'"),
    ("kleppmann-gc-pause", "kind = 'pause', on = 'W2', at = '4.9s', for = '13s'"),
    ("consul", "kind = 'partition', from = 'B', to = 'lock', at = '12.43s', for = '40s'"),
    ("k8s-api-restart", "kind = 'clock-drift', on = 'A', at = '8.15s', for = '23s', ppm = -500000"),
    ("chubby", "kind = 'partition', from = 'n1', to = 'others', at = '57.91s', for = '37s'"),
    ("etcd-lock-on-dead-lease", "kind = 'crash', on = 'A', at = '20.42s', for = '5s'"),
    ("k8s-release-before-drain", "kind = 'pause', on = 'data', at = '10.39s', for = '23s'"),
    ("lab", "kind = 'pause', on = 'n1', at = '12.06s', for = '15s'"),
    ("external-api", "kind = 'pause', on = 'n1', at = '6s', for = '15s'"),
    ("etcd-stalled-leader", "kind = 'clock-drift', on = 'B', at = '8s', for = '20s', ppm = -900000"),
    ("kubernetes", "kind = 'crash', on = 'C', at = '23.97s', for = '5s'"),
    ("external-api", "kind = 'clock-jump', on = 'A', at = '15s', by = '10s'"),
    ("redis-failover", "kind = 'clock-jump', on = 'C', at = '48s', by = '10s'"),
    ("kubernetes", "kind = 'pause', on = 'C', at = '11.46s', for = '23s'"),
    ("redis-wall-clock-expiry", "kind = 'crash', on = 'B', at = '5.96s', for = '5s'"),
    ("hazelcast-split-brain", "kind = 'partition', from = 'A', to = 'lock', at = '20.56s', for = '15s'"),
    CRASHED_PRIMARY,
    LATE_RESTART,
    SAVING_OUTAGE,
    NO_DEAD_LETTER,
    RESET_COUNTER,
    ("k8s-identity-collision", "kind = 'failover', at = '0.8s', for = '0.6s'"),
    ("redlock", "kind = 'pause', on = 'n2', at = '4.11s', for = '14s'"),
    ("redlock", "kind = 'clock-jump', on = 'n1', at = '4.27s', by = '-10s'"),
    ("redis-failover", "kind = 'clock-jump', on = 'n3', at = '51s', by = '10s'"),
    ("postgres-advisory", "kind = 'pause', on = 'n1', at = '0.16s', for = '20s'"),
    ("postgres-advisory", "kind = 'failover', at = '0.39s', for = '20s'"),
    ("raft", "kind = 'pause', on = 'r1', at = '4.46s', for = '2s'"),
    ("chubby", "kind = 'failover', at = '7.5s', for = '20s'"),
];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn explained(example: Example) -> Run {
    explained_with(example, &[])
}

fn explained_with((name, fault): Example, changes: &[(&str, &str)]) -> Run {
    let text = match scenario::story(name) {
        Some(story) => story.text.to_owned(),
        None => std::fs::read_to_string(root().join(format!("cases/{name}.toml"))).unwrap(),
    };
    let text = format!("{text}\n[[fault]]\nid = 'further'\n{}", fault.replace(", ", "\n"));
    let mut document = Document::parse(&text).unwrap();
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    simulate(&document.scenario().unwrap()).explained()
}

fn effect(run: &Run) -> &FaultEffect {
    run.focus.faults.last().unwrap()
}

#[test]
fn renewals_of_a_deposed_leader_do_not_decide_the_fate_of_a_lease() {
    let run = explained(SECOND_ELECTION);
    assert_eq!(failovers(&run.facts, &run.topology)[0].leases, [(0, LeaseFate::Restarted)]);
}

#[test]
fn a_later_outage_is_no_cause_of_the_longest_one() {
    assert_eq!(effect(&explained(SECOND_OUTAGE)).role, FaultRole::Changes);
}

#[test]
fn an_event_of_both_runs_is_no_difference() {
    let run = explained(EARLIER_LOSS);
    let text = &effect(&run).text;
    assert_eq!(effect(&run).difference.as_ref().unwrap().at.since(SimTime::ZERO).as_micros() / 10_000, 456);
    assert!(!numbers(text).contains(&20), "{text}");
}

#[test]
fn the_retries_that_a_paused_store_applies_are_counted() {
    let run = explained(PAUSED_STORE);
    let worker = run.topology.process("A").unwrap();
    let pause = SimTime::from_millis(1_500)..SimTime::from_millis(9_500);
    let attempts =
        run.facts.sent_writes.iter().filter(|write| write.worker == worker && pause.contains(&write.at));
    let retries = attempts.count() as u64 - 1;
    assert!(retries > 2);
    assert!(run.focus.steps.iter().any(|step| step.writes.len() as u64 == retries), "{}", text_of(&run));
}

#[test]
fn an_explained_run_settles_like_a_new_trial() {
    for example in EXAMPLES {
        let run = explained(*example);
        assert_eq!(run.settled(), Trial::new(&run.scenario).settle(), "{example:?}");
    }
}

#[test]
fn the_wording_is_that_of_the_golden_file() {
    let text =
        |&(name, fault): &Example| format!("# {name}: {fault}\n{}", text_of(&explained((name, fault))));
    let texts: Vec<String> = EXAMPLES.iter().map(text).collect();
    golden::check_file(&root().join("golden/fault-effects.txt"), &texts.join("\n")).unwrap();
}

#[test]
fn a_pause_after_the_late_write_has_left_is_no_cause() {
    assert_eq!(effect(&explained(PAUSE_AFTER_SEND)).role, FaultRole::Changes);
}

#[test]
fn a_fault_that_lessens_the_damage_quotes_the_greater_damage() {
    let other = explained_with(FEWER_WRITES, &[("fault.further.enabled", "false")]);
    assert!(effect(&explained(FEWER_WRITES)).text.ends_with(&other.focus.summary));
}

#[test]
fn a_lock_delay_that_the_client_turns_off_is_not_named() {
    let run = explained(CRASHED_PRIMARY);
    let (ended, _) = run.facts.leases[0].ended.unwrap();
    assert_eq!(run.scenario.lock.delay().0, Span::from_secs(15));
    assert!(run.facts.leases[1].granted.since(ended) < Span::from_secs(1));
    assert!(!numbers(&(text_of(&run) + &run.headline.because)).contains(&15), "{}", text_of(&run));
}

#[test]
fn a_setting_that_shortens_a_time_without_work_is_no_cause_of_it() {
    let run = explained(CRASHED_PRIMARY);
    let other = explained_with(CRASHED_PRIMARY, &[("worker.A.renew.give_up", "stop-time")]);
    assert!(other.verdict.longest_takeover > run.verdict.longest_takeover);
    assert_eq!(run.focus.settings, []);
}

#[test]
fn work_that_takes_no_time_divides_a_time_without_work() {
    let run = explained_with(LATE_RESTART, &[("duration", "20m")]);
    let rest = run.end().since(run.facts.writes[0].at);
    assert_eq!(run.verdict.longest_takeover, rest);
    assert_eq!(Trial::new(&run.scenario).judge().longest_idle, rest);
    assert_eq!(run.verdict.gap, Span::from_secs(1_200));
}

#[test]
fn a_fault_that_matters_only_after_the_end_has_no_role() {
    let longer = explained_with(LATE_RESTART, &[("duration", "20m")]);
    assert_eq!(longer.facts.leases[1].granted, SimTime::from_millis(135_500));
    assert_eq!(effect(&explained(LATE_RESTART)).role, FaultRole::None);
    assert_ne!(effect(&longer).role, FaultRole::None);
}

#[test]
fn a_cause_that_prevents_damage_names_that_damage() {
    let (run, other) =
        (explained(SAVING_OUTAGE), explained_with(SAVING_OUTAGE, &[("fault.further.enabled", "false")]));
    assert!(other.assessment.is_unsafe && !run.assessment.is_unsafe);
    assert_eq!(effect(&run).role, FaultRole::Causes);
    assert!(effect(&run).text.ends_with(&other.focus.summary), "{}", text_of(&run));
}

#[test]
fn another_result_is_told_by_what_differs() {
    let run = explained(NO_DEAD_LETTER);
    let other = explained_with(NO_DEAD_LETTER, &[("fault.further.enabled", "false")]);
    assert_eq!(run.focus.summary, other.focus.summary);
    let text = &effect(&run).text;
    let (_, quoted) = text.split_once(": ").unwrap();
    assert!(
        other.focus.availability.unwrap().starts_with(quoted) && !text.contains(&run.focus.summary),
        "{text}"
    );
}

#[test]
fn a_restart_that_repeats_a_token_is_in_the_cause() {
    let run = explained(RESET_COUNTER);
    assert_eq!(run.verdict.token_regressions, 1);
    assert!(run.focus.cause.contains("restarted n1"), "{}", text_of(&run));
}

#[test]
fn the_steps_skip_an_unnoticed_grant_for_the_one_under_which_the_work_went_on() {
    let second_jump = ("hazelcast", "kind = 'clock-jump', on = 'n1', at = '5.682s', by = '10s'");
    let lost_answer = (
        "advisory-connection",
        "kind = 'partition', from = 'orders', to = 'others', at = '7.56s', for = '12s'",
    );
    for run in [explained(second_jump), explained_with(lost_answer, &[("fault.pause.enabled", "false")])] {
        let [_, unnoticed, held, ..] = &run.facts.leases[..] else { panic!("{}", text_of(&run)) };
        assert!(unnoticed.beliefs.is_empty());
        assert!(run.focus.steps.iter().any(|step| step.at == held.granted), "{}", text_of(&run));
    }
}

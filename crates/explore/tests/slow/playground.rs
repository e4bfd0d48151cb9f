//! The playground: its goals can be reached with the page's controls, and runs judge the repairs.

use document::Document;
use document::model::FaultKind;
use explore::{
    Attempt, AttemptOutcome, CommonFault, PLAYGROUND, Placement, PlaygroundGoal, RepairSearch,
    add_common_fault, fault_offer,
};
use kernel::SimTime;

use crate::common::{run, story};

const FAULTS: [CommonFault; 3] = [CommonFault::Pause, CommonFault::ClockSkew, CommonFault::Failover];

fn reached(document: &Document) -> Vec<&'static str> {
    let run = run(document);
    PlaygroundGoal::ALL.iter().filter(|goal| goal.is_reached(document, &run)).map(|goal| goal.name).collect()
}

/// Two actions: a drop on any lane or a click, and the offer that follows it.
#[test]
fn each_fault_reaches_its_goal_from_any_lane_during_the_first_three_charges() {
    let healthy = story(PLAYGROUND, &[]);
    let calm = run(&healthy);
    assert_eq!(reached(&healthy), [""; 0]);
    let mut missed = Vec::new();
    for (fault, goal) in FAULTS.into_iter().zip(PlaygroundGoal::ALL) {
        for at in [500, 3_500, 6_000, 9_000, 11_000].map(SimTime::from_millis) {
            let lanes = if fault == CommonFault::Pause { ["A", "B"].as_slice() } else { &["A", "B", "n1"] };
            let drops = lanes.iter().map(|lane| Placement::On((*lane).to_owned(), at));
            for placement in drops.chain([Placement::Near(at)]) {
                let (added, id) = add_common_fault(&healthy, &calm, fault, &placement).unwrap();
                let offered = fault_offer(&added, &run(&added), &id).map(|offer| offer.document);
                if ![Some(added), offered].iter().flatten().any(|document| reached(document) == [goal.name]) {
                    missed.push((goal.name, placement));
                }
            }
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn a_fault_that_plays_no_part_reaches_no_goal() {
    let faults = "[{ id = 'jump', kind = 'clock-jump', on = 'n1', at = '1s', by = '5s' },
        { id = 'idle', kind = 'pause', on = 'B', at = '24s', for = '1ms' }]";
    assert_eq!(reached(&story(PLAYGROUND, &[("fault", &faults.replace('\n', ""))])), ["clock"]);
}

#[test]
fn a_pause_of_the_server_is_no_pause_of_a_worker() {
    let pause = "[{ id = 'p', kind = 'pause', on = 'n1', at = '1s', for = '10s' }]";
    let document = story(PLAYGROUND, &[("fault", pause)]);
    assert!(run(&document).verdict.duplicates > 0);
    assert_eq!(reached(&document), [""; 0]);
}

/// Returns the judgement of the story with another loop body and other settings.
fn attempt(read: &str, before_write: &str, settings: &[(&str, &str)]) -> Attempt {
    let program = format!(
        "[{{ items = 4, steps = [{{ acquire = 'job' }}, {{ {read} = 'billing' }}, {{ work = '4s' }}, {before_write} \
         {{ write = 'billing' }}, {{ release = 'job' }}, {{ work = '500ms' }}] }}]"
    );
    let mut document = story(PLAYGROUND, &[("worker.A.program", &program)]);
    for (path, value) in settings {
        document.switch(path, value).unwrap();
    }
    let mut search = RepairSearch::new(&document).unwrap();
    while !search.advance(100) {}
    search.result()
}

const FENCE: (&str, &str) = ("store.billing.kind", "fenced-row");
const ETCD: (&str, &str) = ("lock.kind", "etcd");

/// Returns the kind of the fault that defeats an attempt, after a plain run has confirmed it.
fn defeated_by(attempt: &Attempt) -> FaultKind {
    assert_eq!(attempt.outcome, AttemptOutcome::ChargedTwice, "{}", attempt.sentence());
    let run = run(&attempt.document);
    assert!(run.verdict.duplicates > 0, "{}", attempt.sentence());
    assert_eq!(run.scenario.fault.len(), 1);
    run.scenario.fault[0].kind()
}

#[test]
fn the_usual_attempts_are_defeated() {
    assert_eq!(defeated_by(&attempt("read", "{ check = 'stop-time' },", &[])), FaultKind::Pause);
    assert_eq!(defeated_by(&attempt("read", "", &[("lock.ttl", "1h")])), FaultKind::Pause);
    assert_eq!(defeated_by(&attempt("read", "", &[FENCE])), FaultKind::Pause);
    assert_eq!(defeated_by(&attempt("read", "", &[FENCE, ETCD])), FaultKind::Pause);
    assert_eq!(defeated_by(&attempt("claim", "", &[ETCD])), FaultKind::Pause);
}

/// The search's own pauses are too short for both.
#[test]
fn keys_that_expire_soon_and_a_slow_rival_are_defeated() {
    let short_keys = [("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "2m")];
    assert_eq!(defeated_by(&attempt("read", "", &short_keys)), FaultKind::Pause);
    defeated_by(&attempt("read", "", &[("lock.kind", "redis"), ("worker.B.start", "60s")]));
}

#[test]
fn a_token_from_redis_is_defeated() {
    let found = attempt("claim", "", &[FENCE]);
    defeated_by(&found);
    assert!(run(&found.document).verdict.token_regressions > 0);
}

#[test]
fn a_job_that_does_not_get_done_is_no_repair() {
    let for_ever = attempt("read", "", &[("lock.kind", "redis"), ("lock.ttl", "never")]);
    assert_eq!(for_ever.outcome, AttemptOutcome::StopsAfterCrash(0));
    assert_eq!(run(&for_ever.document).facts.writes.len(), 0);
    let idle = attempt(
        "read",
        "",
        &[("worker.A.program", "[{ acquire = 'job' }, { write = 'billing', effects = 0 }]")],
    );
    assert_eq!(idle.outcome, AttemptOutcome::Incomplete(0));
}

#[test]
fn a_fence_that_is_raised_first_repairs_it_with_tokens_from_etcd() {
    let read_first = ("worker.A.on_store_timeout", "read-first");
    assert_eq!(attempt("claim", "", &[FENCE, ETCD, read_first]).outcome, AttemptOutcome::Repaired);
}

/// The goal has the verdict's criterion, whichever worker sends the second charge.
#[test]
fn a_charge_that_is_sent_again_defeats_a_repair() {
    defeated_by(&attempt("claim", "", &[FENCE, ETCD]));
}

/// Redis still loses grants.
#[test]
fn idempotency_keys_repair_it() {
    let keys = [("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "24h")];
    assert_eq!(attempt("read", "", &keys).outcome, AttemptOutcome::Repaired);
}

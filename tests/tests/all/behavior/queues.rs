use document::model::EventKind;
use explore::Figure;
use scenario::{Availability, Data, Run, Unsettled};

use super::{assert_event, document, error, holders, run};

const QUEUE: &str = r#"
duration = "10m"
lock = { kind = "message-queue", ttl = "30s" }
store = [{ name = "orders", kind = "unfenced" }]
worker = [
  { name = "A", client = "sqs-consumer", program = [{ acquire = "order" }, { work = "10s" }, { write = "orders" }, { release = "order" }] },
  { name = "B", extends = "A", start = "500ms" },
]
"#;
const SLOW: (&str, &str) = ("worker.A.program.1.work", "40s");

#[test]
fn an_acknowledged_message_is_not_delivered_again() {
    let run = run(QUEUE, &[]);
    assert_eq!(holders(&run), [("A", 0)]);
    assert_eq!((run.assessment.data, run.assessment.availability), (Data::Intact, Availability::Ok));
    assert_event(&run, "A acknowledges the message");
    assert_event(&run, "B stops: the message has been acknowledged");
}

#[test]
fn a_crash_before_the_acknowledgement_repeats_the_work() {
    let crash = r#"[{ id = "f", kind = "crash", on = "A", at = { after = "orders accepts" } }]"#;
    let run = run(QUEUE, &[("fault", crash)]);
    assert_eq!((holders(&run), run.verdict.duplicates), (vec![("A", 0), ("B", 30)], 1));
    assert_event(&run, "B receives the message (delivery 2)");
}

#[test]
fn a_late_acknowledgement_counts_only_where_the_queue_accepts_it_and_before_a_redelivery() {
    let (alone, accepts) = (("worker.B.start", "9m"), ("lock.late_ack", "until-redelivery"));
    assert_eq!(holders(&run(QUEUE, &[SLOW, alone, accepts])), [("A", 0)]);
    assert_eq!(
        holders(&run(QUEUE, &[SLOW, alone, ("lock.late_ack", "rejected")]))[..3],
        [("A", 0), ("A", 40), ("A", 80)]
    );
    assert_eq!(holders(&run(QUEUE, &[SLOW, accepts]))[..3], [("A", 0), ("B", 30), ("A", 61)]);
}

#[test]
fn the_last_delivery_is_followed_by_the_dead_letter_queue() {
    let run = run(QUEUE, &[SLOW, ("lock.max_deliveries", "3")]);
    assert_eq!((holders(&run).len(), run.verdict.duplicates), (3, 2));
    assert_eq!(run.assessment.availability, Availability::NoProgress);
    assert!(run.headline.availability.starts_with("After 3 deliveries without an acknowledgement"));
}

/// A handler for SIGTERM that closes the consumer.
const HANDLER: (&str, &str) = ("worker.A.release_on_terminate", "true");

#[test]
fn a_consumer_that_stops_returns_its_message_and_does_not_acknowledge_it() {
    let stop = ("fault", r#"[{ id = "f", kind = "terminate", on = "A", at = "5s" }]"#);
    let returned = run(QUEUE, &[stop, HANDLER, ("worker.A.client", "kafka-consumer")]);
    assert_eq!(holders(&returned), [("A", 0), ("B", 5)]);
    assert_event(&returned, "A returns the message");
    assert_eq!(holders(&run(QUEUE, &[stop])), [("A", 0), ("B", 30)], "SQS waits for the timeout");
}

#[test]
fn service_bus_lets_the_last_renewal_run_out_and_kafka_leaves_at_once() {
    let long = [("worker.A.program.1.work", "8m"), ("lock.ttl", "60s")];
    let second = |client| holders(&run(QUEUE, &[long[0], long[1], ("worker.A.client", client)]))[1].1;
    assert_eq!((second("service-bus-processor"), second("kafka-consumer")), (310, 300));
}

#[test]
fn a_consumer_that_reads_what_is_done_does_not_repeat_it_under_another_number() {
    let crash = r#"[{ id = "f", kind = "crash", on = "A", at = { after = "orders accepts" } }]"#;
    let reads = r#"[{ acquire = "order" }, { read = "orders" }, { work = "10s" }, { write = "orders" }, { release = "order" }]"#;
    let run = run(QUEUE, &[("fault", crash), ("worker.A.program", reads)]);
    assert_eq!((holders(&run).len(), run.facts.writes.len()), (2, 1));
}

#[test]
fn a_slow_consumer_of_an_api_is_offered_idempotency_keys_and_no_contradiction() {
    let slow = [
        ("worker.A.program.1.work", "6m"),
        ("duration", "30m"),
        ("store.orders.kind", "external-api"),
        ("worker.A.client", "kafka-consumer"),
    ];
    let found = fencepost_tests::remedies::listed(&document(QUEUE, &slow));
    assert!(found.fixes.iter().any(|fix| fix.removes && fix.name().contains("idempotency keys")));
    assert!(found.unrepaired.is_empty(), "{:?}", found.unrepaired);
}

#[test]
fn what_a_queue_cannot_do_is_refused() {
    let two = r#"[{ acquire = "one" }, { release = "one" }, { acquire = "two" }, { release = "two" }]"#;
    assert!(error(QUEUE, &[("worker.A.program", two)]).contains("a consumer works on one message"));
    assert!(error(QUEUE, &[("lock.check_passes", "0")]).contains("lock.check_passes"));
    assert!(error(QUEUE, &[("lock.ttl", "13h")]).contains("at most 12 h, not 13 h"));
    assert!(
        error(QUEUE, &[("worker.A.client", "service-bus-processor"), ("lock.ttl", "20m")])
            .contains("at most 5 min")
    );
}

const CRASH: (&str, &str) = ("fault", r#"[{ id = "f", kind = "crash", on = "A", at = "2s" }]"#);
const ALWAYS: (&str, &str) = ("lock.late_ack", "always");
const PREFETCH: (&str, &str) = ("lock.prefetch", "true");
const ALONE: (&str, &str) = ("worker.B.program", r#"[{ work = "1s" }]"#);

fn judged(run: &Run) -> (Data, Option<Unsettled>) {
    (run.assessment.data, run.assessment.unsettled)
}

/// Returns the whole seconds at which events of a kind happened.
fn seconds(run: &Run, kind: EventKind) -> Vec<u64> {
    let events = run.events.iter().filter(|event| event.kind == kind);
    events.map(|event| event.at.as_micros() / 1_000_000).collect()
}

#[test]
fn an_expired_message_waits_for_the_next_check() {
    let every = ("lock.check_every", "100s");
    let checked = run(QUEUE, &[CRASH, every]);
    assert_eq!(holders(&checked), [("A", 0), ("B", 100)]);
    assert_eq!(
        (seconds(&checked, EventKind::Expired), seconds(&checked, EventKind::Requeued)),
        (vec![30], vec![100])
    );
    assert_eq!(holders(&run(QUEUE, &[CRASH, every, ("lock.first_check", "40s")]))[1], ("B", 40));
    let short = run(QUEUE, &[CRASH, every, ("duration", "90s")]);
    assert_eq!(judged(&short), (Data::Open, Some(Unsettled::DeliveryWaits)));
}

#[test]
fn a_returned_message_needs_no_check() {
    let stop = ("fault", r#"[{ id = "f", kind = "terminate", on = "A", at = "5s" }]"#);
    let run =
        run(QUEUE, &[stop, HANDLER, ("worker.A.client", "kafka-consumer"), ("lock.check_every", "100s")]);
    assert_eq!(holders(&run), [("A", 0), ("B", 5)]);
}

#[test]
fn with_two_passes_a_renewal_removes_the_mark() {
    let second = |crash: &str| {
        let crash = format!(r#"[{{ id = "f", kind = "crash", on = "A", at = "{crash}" }}]"#);
        let checks = [("lock.check_every", "50s"), ("lock.check_passes", "2")];
        let long =
            [("worker.A.client", "kafka-consumer"), ("worker.A.program.1.work", "4m"), ("fault", &crash)];
        holders(&run(QUEUE, &[&checks[..], &long].concat()))[1].1
    };
    assert_eq!((second("49s"), second("55s")), (100, 150));
}

#[test]
fn no_check_runs_while_no_consumer_asks() {
    let checks = [("lock.check_every", "3s"), ("lock.check_passes", "2"), ("lock.late_ack", "rejected")];
    assert_eq!(holders(&run(QUEUE, &[&checks[..], &[SLOW, ALONE]].concat()))[..2], [("A", 0), ("A", 43)]);
}

#[test]
fn an_acknowledgement_that_always_counts_ends_the_deliveries() {
    let run = run(QUEUE, &[SLOW, ALWAYS]);
    assert_eq!((holders(&run), run.verdict.duplicates), (vec![("A", 0), ("B", 30)], 1));
    assert_eq!(seconds(&run, EventKind::Released), [40]);
}

#[test]
fn no_acknowledgement_removes_a_message_that_a_check_has_put_back() {
    let run = run(QUEUE, &[SLOW, ALWAYS, ("lock.check_every", "1s"), ("worker.B.start", "60s")]);
    assert_eq!(holders(&run)[..2], [("A", 0), ("B", 60)]);
}

#[test]
fn a_message_that_escapes_between_two_checks_is_not_called_safe() {
    let lucky = [SLOW, ALWAYS, ("lock.check_every", "100s")];
    assert_eq!(judged(&run(QUEUE, &lucky)), (Data::Open, Some(Unsettled::BetweenChecks)));
    assert_eq!(run(QUEUE, &[&lucky[..], &[("lock.first_check", "35s")]].concat()).verdict.duplicates, 1);
    assert_eq!(judged(&run(QUEUE, &lucky[1..])), (Data::Intact, None));
}

#[test]
fn a_busy_consumer_prefetches_its_own_message_and_runs_it_afterwards() {
    let alone = run(QUEUE, &[SLOW, ALWAYS, PREFETCH, ALONE]);
    assert_eq!((holders(&alone), alone.verdict.duplicates), (vec![("A", 0), ("A", 40)], 1));
    assert_eq!(seconds(&alone, EventKind::Notified), [30]);
    assert_eq!(
        holders(&run(QUEUE, &[SLOW, ALWAYS, PREFETCH])),
        [("A", 0), ("B", 30)],
        "an idle one comes first"
    );
    assert_eq!(holders(&run(QUEUE, &[ALWAYS, PREFETCH, ALONE])), [("A", 0)]);
}

#[test]
fn a_consumer_that_skips_does_not_prefetch() {
    let skips = run(QUEUE, &[SLOW, ALWAYS, PREFETCH, ALONE, ("worker.A.wait", "skip")]);
    assert_eq!((holders(&skips), skips.stopped_at), (vec![("A", 0)], None));
}

#[test]
fn a_second_delivery_that_does_no_damage_settles_the_run() {
    let keys =
        [("store.orders.kind", "external-api"), ("store.orders.idempotency", r#"{ retention = "24h" }"#)];
    let run = run(QUEUE, &[&keys[..], &[SLOW, ALWAYS, PREFETCH, ("lock.check_every", "35s")]].concat());
    assert_eq!((holders(&run).len(), judged(&run)), (2, (Data::Intact, None)));
}

#[test]
fn a_task_that_is_acknowledged_first_runs_once_or_is_lost() {
    let program = r#"[{ acquire = "order" }, { release = "order" }, { work = "40s" }, { write = "orders" }]"#;
    let early = [("worker.A.program", program), ALWAYS, PREFETCH];
    let whole = run(QUEUE, &early);
    assert_eq!((holders(&whole).len(), judged(&whole)), (1, (Data::Intact, None)));
    assert_eq!(
        run(QUEUE, &[&early[..], &[CRASH]].concat()).assessment.availability,
        Availability::NoProgress
    );
}

const COUNTDOWN: &str = r#"
duration = "24h"
lock = { kind = "message-queue", ttl = "1h" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "sqs-consumer", program = [{ acquire = "task" }, { until = "10h" }, { write = "db" }, { release = "task" }] },
]
"#;

#[test]
fn an_expired_lease_of_the_only_consumer_leaves_the_data_open() {
    assert_eq!(judged(&run(COUNTDOWN, &[])), (Data::Open, Some(Unsettled::OnlyConsumer)));
    assert_eq!(judged(&run(COUNTDOWN, &[("lock.ttl", "11h")])), (Data::Intact, None));
    assert_eq!(judged(&run(COUNTDOWN, &[("lock.max_deliveries", "1")])), (Data::Intact, None));
}

#[test]
fn lint_counts_an_until_like_work() {
    let warns = |changes: &[(&str, &str)]| {
        let document = document(COUNTDOWN, changes);
        let findings = document.lint(&document.scenario().unwrap());
        findings.iter().any(|finding| finding.rule == document::lint::Rule::WorkOutlastsLease)
    };
    assert!(warns(&[]));
    assert!(!warns(&[("lock.ttl", "11h")]));
    assert!(!warns(&[("worker.A.start", "570m")]));
}

#[test]
fn a_single_worker_of_celery_repeats_a_countdown_that_outlasts_the_timeout() {
    let run = run(COUNTDOWN, &[("worker.A.client", "celery"), ("duration", "11h")]);
    assert_eq!((run.assessment.data, run.verdict.duplicates), (Data::Damaged, 9));
}

#[test]
fn sheets_have_the_worst_phases_of_checks_and_of_the_first_renewal() {
    let seconds = |client: &str, lock: &[(&str, &str)], figure| {
        let document = document(QUEUE, &[&[("worker.A.client", client)], lock].concat());
        let sheet = explore::ToleranceSearch::of_figures(&document, &[figure], explore::Effort::Full)
            .unwrap()
            .finish();
        sheet.time(figure).unwrap().as_micros().div_ceil(500_000) as f64 / 2.0
    };
    let within =
        |time: f64, from: f64| assert!((from..=from + 1.5).contains(&time), "{time} s, not {from} s");
    within(seconds("bullmq", &[], Figure::TakeoverCrash), 60.0);
    within(seconds("bullmq", &[("lock.check_every", "50s")], Figure::TakeoverCrash), 100.0);
    within(seconds("bullmq", &[("lock.check_every", "5s")], Figure::TakeoverCrash), 35.0);
    within(seconds("celery", &[], Figure::TakeoverCrash), 130.0);
    assert_eq!(seconds("bullmq", &[], Figure::Pause), 15.0);
    assert!(seconds("celery", &[], Figure::RiskPause) <= 30.0);
}

//! The billing scenario with each kind of store, and the scenarios of the stores, with the numbers
//! of the real systems.

use kernel::ProcessId;
use scenario::facts::{IncidentKind, Write, WriteKind};

use super::run::{ScenarioRun, ms, one};

/// All stores except `journal`, which has no index for the sweeper of the billing scenario.
const KINDS: [&str; 11] = [
    "unfenced",
    "fenced-row",
    "versioned-row",
    "s3-manifest",
    "external-api",
    "dynamodb",
    "stream",
    "id-generator",
    "kafka",
    "sql",
    "session-checked",
];

fn effects(write: &Write) -> u64 {
    match write.kind {
        WriteKind::Item { effects, .. } => u64::from(effects),
        WriteKind::Raise | WriteKind::Finish | WriteKind::Requeue => 0,
    }
}

fn items(run: &ScenarioRun) -> impl Iterator<Item = &Write> {
    run.0.facts.writes.iter().filter(|write| matches!(write.kind, WriteKind::Item { .. }))
}

#[test]
fn the_billing_job_plays_with_every_kind_of_store() {
    for kind in KINDS {
        let run = ScenarioRun::billing(&[("store.billing.kind", kind)]);
        assert_eq!(run.0.stopped_at, None, "{kind}");
        assert!(items(&run).filter(|write| write.accepted).count() >= 10, "{kind}");
        // The store does not affect the locks.
        assert_eq!(run.lease("A").token, Some(7), "{kind}");
        assert_eq!(run.lease("B").token, Some(12), "{kind}");
        assert_eq!(run.lease("C").token, Some(15), "{kind}");
    }
}

/// Stores that compare a token, version or offset reject A's late chunk at 19.05 s; the others
/// apply it twice.
#[test]
fn as_late_chunk_is_refused_by_what_each_kind_compares() {
    for (kind, reason) in [
        ("fenced-row", "token 7 is below the fence 12"),
        ("versioned-row", "the write expects version 2, but the row has version 4"),
        ("s3-manifest", "412"),
        ("stream", "the write expects offset 5001, but the tail is 10002"),
        ("kafka", "epoch 0 is below 1, the newest epoch in partition 1"),
        ("sql", "token 7 is below the fence 12"),
        ("session-checked", "the lock service has no grant with token 7 any more"),
    ] {
        let run = ScenarioRun::billing(&[("store.billing.kind", kind)]);
        let write = run.chunk("A", 2);
        assert_eq!((ms(write.at), write.stale, write.accepted), (19_050, true, false), "{kind}");
        assert!(write.reason.contains(reason), "{kind}: {}", write.reason);
        assert_eq!(run.verdict().duplicates, 0, "{kind}");
    }
    let run = ScenarioRun::billing(&[("store.billing.kind", "external-api")]);
    assert_eq!((run.verdict().stale_accepted, run.verdict().duplicates), (1, 5_000));
}

#[test]
fn as_commit_of_the_manifest_carries_the_etag_that_it_saw_last() {
    let run = ScenarioRun::of("s3-manifest", None);
    // A's last ETag is that of its own first commit, which no other worker has seen.
    let carried = |worker, number| run.chunk(worker, number).carried.clone();
    let (last, current) = (carried("A", 2), carried("B", 3));
    assert!(last.starts_with("If-Match"), "{last}");
    let refusal = &run.chunk("A", 2).reason;
    let etag = |carried: &str| carried.trim_start_matches("If-Match ").to_owned();
    assert_eq!(refusal, &format!("If-Match {}, but the ETag is {}: 412", etag(&last), etag(&current)));
}

#[test]
fn a_chunk_of_5000_invoices_is_51_transactions_and_the_job_510() {
    let run = ScenarioRun::of("dynamodb", Some("alone"));
    assert_eq!(items(&run).count(), 510);
    for chunk in 0..10 {
        let of_it = |write: &&Write| matches!(write.kind, WriteKind::Item { item, .. } if item == chunk);
        let parts: Vec<&Write> = items(&run).filter(of_it).collect();
        assert_eq!(parts.len(), 51);
        assert!(parts.iter().all(|part| effects(part) <= 99));
        assert_eq!(parts.iter().map(|part| effects(part)).sum::<u64>(), 5_000);
    }
}

/// Only applied effects count: the accepted part of A's chunk, and all of B's chunk.
#[test]
fn of_a_chunk_that_is_cut_off_the_effects_that_were_applied_are_counted() {
    let run = ScenarioRun::of("dynamodb", None);
    let b = run.process("B");
    let of = |worker: ProcessId| {
        let written = items(&run).filter(move |write| {
            matches!(write.kind, WriteKind::Item { item: 6, .. }) && write.worker == worker && write.accepted
        });
        written.map(effects).sum::<u64>()
    };
    let (cut_off, whole) = (of(run.process("A")), of(b));
    assert_eq!((cut_off, whole), (24 * 99, 5_000));
    assert_eq!(run.verdict().duplicates, cut_off);
    let once = ScenarioRun::of("dynamodb", Some("if-absent"));
    let applied: u64 = items(&once).filter(|write| write.accepted).map(effects).sum();
    assert_eq!((applied, once.verdict().duplicates), (50_000, 0), "each invoice is charged once");
}

#[test]
fn the_key_is_the_items_own_so_that_a_repeat_by_another_worker_charges_once() {
    let run = ScenarioRun::of("external-api", Some("keys"));
    let replayed = |what: &IncidentKind| matches!(what, IncidentKind::Replayed { item: 1, stale: true, .. });
    assert_eq!(ms(one(run.incidents("A", replayed).into_iter()).at), 19_050);
    assert!(items(&run).all(|write| write.duplicates == 0));
}

/// The name of each store in a document must be the name in the model.
#[test]
fn every_kind_says_its_name() {
    for kind in KINDS {
        let run = ScenarioRun::billing(&[("store.billing.kind", kind)]);
        assert_eq!(run.0.scenario.store[0].kind().name(), kind);
    }
}

/// With a queue, the newest key belongs to a waiting worker. The store must check the key of the
/// writer.
#[test]
fn a_session_is_checked_by_the_writers_own_key_in_line() {
    let queue = [
        ("store.billing.kind", "session-checked"),
        ("worker.A.wait", "queue"),
        ("worker.C.start", "13.7s"),
        ("worker.C.program", "[{ acquire = \"job\" }]"),
    ];
    let run = ScenarioRun::billing(&queue);
    let lease = run.lease("B");
    assert!(lease.token.is_some());
    let writes: Vec<&Write> = items(&run).filter(|write| write.token == lease.token).collect();
    assert!(!writes.is_empty() && writes.iter().all(|write| write.accepted), "{writes:?}");
    assert_eq!(run.verdict().valid_rejected, 0);
}

/// The event of a retry must contain the effects of the retry, not those of the original request.
#[test]
fn each_repetition_is_told_with_its_own_effects() {
    let text = r#"
        version = 1
        title = "A is caught before it sends, and sends twice when it runs again"
        duration = "40s"
        lock = { kind = "postgres-row" }
        store = [{ name = "api", kind = "external-api" }]
        worker = [
          { name = "A", program = [{ acquire = "job" }, { claim = "api" }, { items = 2, steps = [{ work = "1s" }, { write = "api", effects = 1 }] }, { release = "job" }] },
          { name = "B", extends = "A", start = "1s" },
        ]
        fault = [{ id = "gc", kind = "pause", on = "A", point = "before-send", at = "1500ms", for = "20s" }]
    "#;
    let run = ScenarioRun(fencepost_tests::run_text(text));
    assert_eq!(run.verdict().duplicates, 2);
    let repeated = run.0.events.iter().filter(|event| event.text.contains(": 1 effect applied twice ("));
    assert_eq!(repeated.count(), 2, "{:#?}", run.0.events);
}

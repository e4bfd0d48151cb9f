//! Blocked holders, work that no store judges, and mistakes of the document.

use document::Document;
use explore::{Strip, Vary, conclude};
use kernel::Span;
use scenario::{Availability, Data, Run, Tone, simulate};

fn document(text: &str, changes: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(&format!("version = 1\ntitle = \"Test\"\n{text}")).unwrap();
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    document
}

fn run(text: &str, changes: &[(&str, &str)]) -> Run {
    let document = document(text, changes);
    let mut run = simulate(&document.scenario().unwrap());
    conclude(&document, &mut run);
    run
}

const TWO_LOCKS: &str = r#"
duration = "10m"
lock = { kind = "redis" }
worker = [
  { name = "A", program = [{ acquire = "x" }, { work = "1s" }, { acquire = "y" }, { work = "1s" }, { release = "y" }, { release = "x" }] },
  { name = "B", program = [{ acquire = "y" }, { work = "1s" }, { acquire = "x" }, { work = "1s" }, { release = "x" }, { release = "y" }] },
]"#;

#[test]
fn a_deadlock_is_stuck_and_named() {
    for kind in ["redis", "etcd", "zookeeper", "postgres-advisory"] {
        let run = run(TWO_LOCKS, &[("lock.kind", kind)]);
        assert_eq!(run.assessment.availability, Availability::Stuck, "{kind}");
        assert!(run.verdict.longest_takeover > Span::from_secs(590), "{kind}");
        assert!(
            run.headline.sentence.contains("deadlock") && run.focus.summary.contains("deadlock"),
            "{kind}"
        );
    }
}

#[test]
fn a_cycle_of_three_is_a_deadlock_of_these_three() {
    let worker = |name, first, second| {
        format!(
            r#"{{ name = "{name}", program = [{{ acquire = "{first}" }}, {{ work = "1s" }}, {{ acquire = "{second}" }}] }}"#
        )
    };
    let all = [worker("D", "w", "x"), worker("A", "x", "y"), worker("B", "y", "z"), worker("C", "z", "x")];
    let sentence = run(TWO_LOCKS, &[("worker", &format!("[{}]", all.join(", ")))]).headline.sentence;
    assert!(sentence.contains(": A, B and C ") && sentence.contains("deadlock"), "{sentence}");
}

#[test]
fn a_holder_in_a_long_step_works() {
    let changes = [("worker.B.program", r#"[{ acquire = "y" }, { work = "1h" }]"#)];
    assert_eq!(run(TWO_LOCKS, &changes).assessment.availability, Availability::Ok);
}

const ONE_STORE: &str = r#"
duration = "90s"
lock = { kind = "lab", ttl = "12s" }
store = [{ name = "ledger", kind = "unfenced" }]
worker = [
  { name = "A", program = [{ acquire = "m" }, { claim = "ledger" }, { items = 40, steps = [{ work = "1s" }, { write = "ledger" }] }, { release = "m" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [{ id = "f", kind = "partition", from = "A", to = "lock", at = "7s", for = "2s", mode = "refused" }]"#;

#[test]
fn a_holder_that_waits_for_its_store_does_not_work() {
    let cut_off = |length| {
        let fault = format!(
            r#"[{{ id = "f", kind = "partition", from = "A", to = "ledger", at = "7s", for = "{length}" }}]"#
        );
        run(ONE_STORE, &[("fault", &fault)])
    };
    assert_eq!(cut_off("20s").assessment.availability, Availability::Ok);
    let run = cut_off("60s");
    assert_eq!(run.assessment.availability, Availability::Stuck);
    assert!(run.headline.because.contains("partition"), "{:?}", run.headline);
}

/// A's write leaves at 1 s, and arrives half a second later.
const NO_TIMEOUT: &str = r#"
duration = "60s"
lock = { kind = "redis" }
network = { link = [{ from = "workers", to = "stores", delay = "500ms" }] }
store = [{ name = "db", kind = "unfenced" }]
fault = [{ id = "f", kind = "crash", on = "db", at = "500ms", for = "40s" }]
worker = [
  { name = "A", store_timeout = "10000h", program = [{ acquire = "x" }, { work = "1s" }, { write = "db" }, { work = "1s" }, { release = "x" }] },
  { name = "B", start = "100ms", program = [{ acquire = "x" }, { work = "1s" }, { release = "x" }] },
]"#;

#[test]
fn a_holder_without_a_timeout_does_not_work_while_its_store_owes_a_reply() {
    // A store that was down has lost the write, so the wait has no end.
    for (kind, idle_secs) in
        [("crash", 58..60), ("power-off", 58..60), ("pause", 39..42), ("suspend", 39..42)]
    {
        let idle = |at| {
            let document = document(NO_TIMEOUT, &[("fault.f.kind", kind), ("fault.f.at", at)]);
            let judged = scenario::Trial::new(&document.scenario().unwrap()).judge();
            (judged.assessment.availability, judged.longest_idle.as_micros() / 1_000_000)
        };
        for (availability, secs) in [idle("500ms"), idle("1200ms")] {
            assert!(availability == Availability::Stuck && idle_secs.contains(&secs), "{kind}: {secs} s");
        }
        assert_eq!(idle("1700ms"), (Availability::Ok, 0), "{kind}: the reply has left");
    }
}

#[test]
fn a_write_that_the_network_duplicates_during_a_wait_is_no_retry() {
    let faults = r#"[{ id = "f", kind = "pause", on = "db", at = "500ms", for = "5s" },
        { id = "d", kind = "duplicate", from = "A", to = "db", at = "0s", for = "5s", chance = "100%" }]"#;
    let run = run(NO_TIMEOUT, &[("fault", faults)]);
    assert_eq!((run.facts.store_waits.len(), run.facts.writes.len()), (1, 2));
    assert!(run.facts.writes.iter().all(|write| !run.facts.follows_timeout(write)));
}

#[test]
fn a_lost_lock_has_the_same_causes_with_and_without_a_store() {
    let once = ("worker.A.renew.max_failures", "1");
    let program = ("worker.A.program", r#"[{ acquire = "m" }, { work = "40s" }]"#);
    let (with, without) = (run(ONE_STORE, &[once]), run(ONE_STORE, &[once, program, ("store", "[]")]));
    assert_eq!(with.headline.sentence, with.headline.availability);
    assert!(with.headline.because.contains("after 1 failure"), "{:?}", with.headline);
    assert_eq!(with.headline.because, without.headline.because);
    // Only a store can show that the stop was in time. Without one, the loss is the trouble.
    assert_eq!(with.focus.cause, without.focus.cause);
    assert_eq!([with.focus.tone, without.focus.tone], [scenario::Tone::Plain, scenario::Tone::Fault]);
}

#[test]
fn work_before_a_write_without_the_lock_is_concurrent() {
    let stop = ("fault", r#"[{ id = "f", kind = "terminate", on = "B", at = "17s" }]"#);
    let with = |steps| run(ONE_STORE, &[stop, ("worker.B.shutdown", steps)]).verdict.concurrent_work;
    assert_eq!(with(r#"[{ work = "2s" }, { write = "ledger" }]"#), Span::from_millis(2_001));
    assert_eq!(with(r#"[{ work = "2s" }]"#), Span::ZERO);
}

const TWO_STORES: &str = r#"
duration = "80s"
lock = { kind = "lab", ttl = "8s" }
store = [{ name = "left", kind = "unfenced" }, { name = "right", kind = "unfenced" }]
worker = [
  { name = "A", renew = { give_up = "never" }, program = [{ acquire = "m" }, { claim = "left" }, { repeat = 24, steps = [{ work = "1s" }, { write = "left" }] }, { release = "m" }] },
  { name = "B", start = "1s", program = [{ acquire = "m" }, { claim = "right" }, { repeat = 24, steps = [{ work = "1s" }, { write = "right" }] }, { release = "m" }] },
]
fault = [{ id = "f", kind = "partition", from = "A", to = "lock", at = "2s", for = "31s" }]"#;

#[test]
fn two_workers_at_once_without_a_common_store_are_unsafe() {
    let no_store = r#"[{ acquire = "m" }, { work = "24s" }, { release = "m" }]"#;
    for changes in [
        &[][..],
        &[("store.left.kind", "fenced-row"), ("store.right.kind", "fenced-row")],
        &[("worker.A.program", no_store), ("worker.B.program", no_store)],
        &[("worker.B.program", no_store)],
    ] {
        let Run { assessment, headline, .. } = run(TWO_STORES, changes);
        assert_eq!((assessment.data, assessment.is_unsafe), (Data::NotModelled, true), "{changes:?}");
        assert_eq!(headline.tone, Tone::Bad);
        assert!(
            headline.sentence.starts_with("Two workers")
                && headline.because.contains("does not stop by itself")
        );
    }
    let vary: Vary = "fault.f.at=1s..2s".parse().unwrap();
    let strip = Strip::of(&document(TWO_STORES, &[]), &vary).unwrap();
    assert!(strip.intervals().iter().all(explore::Interval::is_unsafe));
    assert!(!run(TWO_STORES, &[("worker.A.renew.give_up", "stop-time")]).assessment.is_unsafe);
}

#[test]
fn a_fence_that_rejects_the_stale_writes_is_safe() {
    let claims_both = r#"[{ acquire = "m" }, { claim = "left" }, { claim = "right" }, { repeat = 24, steps = [{ work = "1s" }, { write = "right" }] }, { release = "m" }]"#;
    let changes = [
        ("store.left.kind", "fenced-row"),
        ("worker.B.program", claims_both),
        ("worker.A.on_rejected_write", "ignore"),
    ];
    let Run { assessment, verdict, headline, .. } = run(TWO_STORES, &changes);
    assert!(verdict.stale_rejected > 0 && verdict.concurrent_work > Span::from_secs(10));
    assert_eq!((assessment.data, assessment.is_unsafe), (Data::Intact, false));
    assert!(headline.text().contains("Two workers worked"), "{headline:?}");
}

#[test]
fn replication_is_no_cause_if_no_grant_was_lost() {
    let changes = [
        ("lock", r#"{ kind = "redis-replicated", nodes = ["p", "r"], ttl = "18s", down_after = "3s" }"#),
        ("worker.A.renew", r#"{ timeout = "2s", max_failures = 1, give_up = "never" }"#),
        ("fault", r#"[{ id = "f", kind = "crash", on = "p", at = "5s", mode = "silent" }]"#),
    ];
    let Run { assessment, headline, .. } = run(ONE_STORE, &changes);
    assert!(assessment.is_unsafe && headline.because.contains("after 1 failure"), "{headline:?}");
    assert!(!headline.because.contains("eplication"), "{headline:?}");
}

#[test]
fn a_lease_that_counts_from_the_first_attempt_is_a_cause() {
    let text = r#"
duration = "40s"
lock = { kind = "redlock", ttl = "6s" }
store = [{ name = "ledger", kind = "unfenced" }]
worker = [
  { name = "A", program = [{ acquire = "m" }, { work = "9s" }, { release = "m" }] },
  { name = "B", start = "1s", renew = { anchor = "first-attempt", give_up = "never" }, program = [{ acquire = "m" }, { claim = "ledger" }, { check = "stop-time" }, { work = "2s" }, { write = "ledger" }, { release = "m" }] },
]"#;
    let run = run(text, &[]);
    assert!(run.headline.because.contains("first attempt"), "{:?}", run.headline);
    assert!(
        simulate(&run.scenario).headline.because.contains("first attempt"),
        "the trace alone suggests it"
    );
}

#[test]
fn a_mistake_of_the_document_is_named() {
    let flaw = |changes: &[_]| scenario::why::flaw(&run(ONE_STORE, changes));
    let crash = ("fault", r#"[{ id = "f", kind = "crash", on = "A", at = "7s" }]"#);
    let blind = (
        "worker.A.program",
        r#"[{ acquire = "m" }, { items = 40, steps = [{ work = "1s" }, { write = "ledger" }] }]"#,
    );
    assert!(flaw(&[crash, blind]).unwrap().contains("B never reads ledger"));
    let careless = ("worker.A.renew", r#"{ automatic = false, give_up = "never" }"#);
    for changes in [&[careless][..], &[careless, ("fault", "[]")]] {
        assert!(flaw(changes).unwrap().contains("without any fault"), "{changes:?}");
    }
    let needs_fault = run(ONE_STORE, &[("worker.A.renew.give_up", "never"), ("fault.f.for", "30s")]);
    assert_eq!((needs_fault.assessment.is_unsafe, scenario::why::flaw(&needs_fault)), (true, None));
}

#[test]
fn a_late_release_of_curator_leaves_the_next_holder_alone() {
    let text = r#"
duration = "120s"
lock = { kind = "zookeeper" }
worker = [
  { name = "A", client = "curator", program = [{ acquire = "job" }, { work = "25s" }, { release = "job" }] },
  { name = "B", extends = "A", start = "70s" },
  { name = "C", extends = "A", start = "71s" },
]
fault = [{ id = "p", kind = "pause", on = "A", at = "5s", for = "70s" }]"#;
    let run = run(text, &[]);
    assert_eq!(run.verdict.concurrent_work, Span::ZERO);
    assert_eq!(run.facts.leases[1].ended.map(|(_, how)| how), Some(scenario::facts::Ending::Released));
}

//! Events that decided the outcome are in the event list and in the explanation of the verdict.

use document::Document;
use scenario::VerdictNumber::{self, Overlap, StaleAccepted, StaleRejected};
use scenario::why::why;
use scenario::{Event, Run, simulate};

/// Runs a scenario with a lock service, the other lines, and a duration of 30 s.
fn run(lock: &str, rest: &str) -> Run {
    let text = format!("version = 1\ntitle = \"Causes\"\nduration = \"30s\"\nlock = {lock}\n{rest}");
    let document = Document::parse(&text).unwrap_or_else(|problems| panic!("{problems}"));
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")))
}

const ETCD: &str = r#"{ kind = "etcd", nodes = ["n1"], ttl = "5s", expiry_check = "0s" }"#;

fn has(run: &Run, kind: &str, text: &str) -> bool {
    run.events.iter().any(|event| event.kind.name() == kind && event.text.contains(text))
}

fn list<'e>(events: impl IntoIterator<Item = &'e Event>) -> String {
    let line = |event: &Event| format!("{} {}: {}\n", event.at.as_micros(), event.kind.name(), event.text);
    events.into_iter().map(line).collect()
}

/// Returns the events that explain a number.
fn causes(run: &Run, number: VerdictNumber) -> Vec<&Event> {
    let all = why(run);
    let why = all.iter().find(|why| why.numbers.contains(&number));
    let why = why.unwrap_or_else(|| panic!("{} is not explained: {}", number.name(), list(&run.events)));
    why.chain.iter().filter_map(|link| link.event_in(run)).collect()
}

#[track_caller]
fn check_cause(run: &Run, number: VerdictNumber, kind: &str, text: &str) {
    let causes = causes(run, number);
    let is_it = |event: &&Event| event.kind.name() == kind && event.text.contains(text);
    assert!(causes.iter().any(is_it), "{}\n{}", list(causes.iter().copied()), list(&run.events));
    assert!(causes.is_sorted_by_key(|event| event.at), "{}", list(causes.iter().copied()));
}

/// A is paused while it holds the lock, and writes when it resumes.
const PAUSED: &str = r#"
worker = [
  { name = "A", on_lock_loss = "ignore", program = [{ acquire = "job" }, { claim = "disk" }, { work = "1s" }, { write = "disk" }] },
  { name = "B", start = "500ms", program = [{ acquire = "job" }, { claim = "disk" }, { write = "disk" }, { work = "20s" }] },
]
[[fault]]
id = "gc"
kind = "pause"
on = "A"
at = "500ms"
for = "15s"
"#;

#[test]
fn a_fence_that_expired_is_a_cause() {
    let store = r#"store = [{ name = "disk", kind = "fenced-row", fence_ttl = "3s" }]"#;
    let run = run(ETCD, &format!("{store}{PAUSED}"));
    check_cause(&run, StaleAccepted, "entry-expired", "the fence at disk");
}

#[test]
fn a_fence_that_was_turned_off_is_a_cause() {
    let store = r#"store = [{ name = "disk", kind = "fenced-row" }]"#;
    let off = "[[fault]]\nid = \"off\"\nkind = \"fence-off\"\non = \"disk\"\nat = \"100ms\"\n";
    let run = run(ETCD, &format!("{store}{PAUSED}{off}"));
    check_cause(&run, StaleAccepted, "fence-off", "disk");
}

/// A's clocks run at half speed, so that A still believes in its lease when it has expired.
const SLOW: &str = r#"
store = [{ name = "disk", kind = "unfenced" }]
host = [{ name = "A", drift_ppm = -500000 }]
worker = [
  { name = "A", program = [{ acquire = "job" }, { claim = "disk" }, { work = "3500ms" }, { check = "stop-time" }, { write = "disk" }] },
  { name = "B", start = "500ms", program = [{ acquire = "job" }, { claim = "disk" }, { work = "20s" }] },
]
[[fault]]
id = "cut"
kind = "partition"
from = "A"
to = "lock"
at = "100ms"
"#;

#[test]
fn a_check_that_wrongly_passed_is_a_cause() {
    check_cause(&run(ETCD, SLOW), StaleAccepted, "checked", "not reached yet");
}

#[test]
fn a_clock_that_was_wrong_from_the_start_is_a_cause_if_it_decided() {
    check_cause(&run(ETCD, SLOW), StaleAccepted, "clock-wrong", "A's clocks run 50 % slow");
    // B takes over early, because its clock measures the lease too fast.
    let record = r#"{ kind = "kubernetes" }"#;
    let fast = |host: &str| {
        format!(
            "host = [{{ name = \"B\", {host} }}]\nworker = [
            {{ name = \"A\", program = [{{ acquire = \"job\" }}, {{ work = \"28s\" }}] }},
            {{ name = \"B\", start = \"500ms\", program = [{{ acquire = \"job\" }}, {{ work = \"28s\" }}] }}]
            [[fault]]\nid = \"cut\"\nkind = \"partition\"\nfrom = \"A\"\nto = \"lock\"\nat = \"3s\""
        )
    };
    let early = run(record, &fast("drift_ppm = 1000000"));
    check_cause(&early, Overlap, "clock-wrong", "B's clocks run 100 % fast");
    // An offset does not matter to a clock that only measures durations.
    let offset = run(ETCD, &SLOW.replace("drift_ppm = -500000", "drift_ppm = -500000, wall_offset = \"1h\""));
    assert!(has(&offset, "clock-wrong", "A's wall clock is 3600 s ahead"), "{}", list(&offset.events));
}

#[test]
fn a_clock_fault_that_ended_a_lease_is_a_cause() {
    for story in ["redlock", "hazelcast"] {
        let document = Document::parse(scenario::story(story).unwrap().text).unwrap();
        let run = simulate(&document.scenario().unwrap());
        check_cause(&run, Overlap, "clock-jumped", "n1's wall clock");
    }
}

#[test]
fn a_read_that_showed_another_holder_is_an_event() {
    let workers = r#"
worker = [
  { name = "A", wait = { poll = "1s" }, program = [{ acquire = "job" }, { work = "10s" }, { release = "job" }] },
  { name = "B", start = "500ms", wait = { poll = "1s" }, program = [{ acquire = "job" }, { work = "1s" }, { release = "job" }] },
]"#;
    for kind in document::model::KINDS.iter().filter(|kind| !matches!(kind.name, "none")) {
        let run = run(&format!("{{ kind = \"{}\" }}", kind.name), workers);
        assert!(has(&run, "lock-held", "B finds that A holds "), "{}: {}", kind.name, list(&run.events));
    }
}

/// B reads the row before A's write arrives, and writes the same item again.
#[test]
fn a_read_that_showed_another_claim_is_a_cause() {
    let b = r#"program = [{ acquire = "job" }, { claim = "disk" }, { write = "disk" }, { work = "20s" }]"#;
    let reads = r#"program = [{ acquire = "job" }, { read = "disk" }, { work = "12s" }, { write = "disk" }]"#;
    let run = run(
        ETCD,
        &format!("store = [{{ name = \"disk\", kind = \"unfenced\" }}]{}", PAUSED.replace(b, reads)),
    );
    check_cause(&run, VerdictNumber::Duplicates, "lock-held", "B reads the row at disk: A has claimed it");
}

#[test]
fn each_store_is_explained_by_its_own_fence() {
    let run = run(
        ETCD,
        r#"
store = [{ name = "one", kind = "fenced-row" }, { name = "two", kind = "fenced-row" }]
worker = [
  { name = "A", on_lock_loss = "ignore", on_rejected_write = "ignore", program = [{ acquire = "job" }, { claim = "one" }, { claim = "two" }, { work = "1s" }, { write = "one" }, { write = "two" }] },
  { name = "B", start = "500ms", program = [{ acquire = "job" }, { claim = "one" }, { work = "20s" }] },
]
[[fault]]
id = "gc"
kind = "pause"
on = "A"
at = "500ms"
for = "15s"
"#,
    );
    check_cause(&run, StaleAccepted, "write-rejected", "A's stale item 1 at one is rejected");
    check_cause(&run, StaleAccepted, "stale-accepted", "A's stale item 1 at two is accepted");
    check_cause(&run, StaleRejected, "claimed", "B raises the fence at one");
}

#[test]
fn a_sweeper_that_requeued_a_live_claim_is_a_cause() {
    let sweeper = "store = [{ name = \"disk\", kind = \"fenced-row\" }]
        sweeper = [{ name = \"sweeper\", store = \"disk\", every = \"1s\", recheck_after = \"1s\" }]";
    let run = run(ETCD, &format!("{sweeper}{}", PAUSED.replace("start = \"500ms\"", "start = \"10s\"")));
    check_cause(&run, StaleRejected, "requeued", "A has not given up the lock");
}

#[test]
fn a_worker_acquires_a_lock_when_it_learns_of_the_grant() {
    let run = run(
        r#"{ kind = "redis" }"#,
        r#"
worker = [{ name = "A", program = [{ acquire = "job" }, { work = "1s" }, { release = "job" }] }]
network = { delay = "1ms", link = [{ from = "lock", to = "A", delay = "400ms" }] }"#,
    );
    let event = run.events.iter().find(|event| event.kind.name() == "acquired").expect("A acquires the lock");
    assert_eq!((event.at.as_micros(), run.facts.leases[0].granted.as_micros()), (800_000, 400_000));
    assert!(event.text.contains("granted at 0.4 s"), "{}", event.text);
}

/// The renewals at 4 s and 6 s fail. Without the renewal at 2 s, B would have acquired the lock at 5 s.
#[test]
fn the_renewal_that_kept_a_lease_alive_is_an_event() {
    let run = run(
        ETCD,
        r#"
worker = [
  { name = "A", renew = { every = "2s" }, program = [{ acquire = "job" }, { work = "6s" }, { release = "job" }] },
  { name = "B", start = "500ms", program = [{ acquire = "job" }, { work = "1s" }, { release = "job" }] },
]
[[fault]]
id = "cut"
kind = "partition"
from = "A"
to = "lock"
at = "3s"
for = "2500ms"
"#,
    );
    let renewed = |event: &&Event| event.kind.name() == "renewed" && event.at.as_micros() / 100_000 == 20;
    assert!(run.events.iter().any(|event| renewed(&event)), "{}", list(&run.events));
}

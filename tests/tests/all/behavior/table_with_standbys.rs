//! A store in the database of a lock with standbys.

use document::remedies::RemedyKind;
use scenario::facts::WriteKind;
use scenario::focus::MarkSubject;
use scenario::{Run, StepSubject};

use super::{document, error, faults, remedies, run};

/// Without faults, A's writes arrive at 3.005, 5.007 and 7.009 s.
const JOB: &str = r#"
duration = "120s"
lock = { kind = "postgres-row", nodes = ["n1", "n2"], ttl = "10s", down_after = "3s" }
store = [{ name = "db", kind = "session-checked" }]
worker = [
  { name = "A", start = "1s", program = [{ acquire = "job" }, { read = "db" }, { items = 3, steps = [{ work = "2s" }, { write = "db", effects = 1 }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "2s" },
]"#;
const THREE: (&str, &str) = ("lock.nodes", "['n1', 'n2', 'n3']");
const SYNCHRONOUS: (&str, &str) = ("lock.synchronous_standbys", "1");
const ADVISORY: (&str, &str) =
    ("lock", "{ kind = 'postgres-advisory', nodes = ['n1', 'n2'], down_after = '3s' }");
const READ_FIRST: (&str, &str) = ("worker.A.on_store_timeout", "read-first");

fn with_faults(settings: &[(&str, &str)], keys: &[&str]) -> Run {
    run(JOB, &[settings, &[("fault", &faults(keys))]].concat())
}

/// Returns the numbers of the accepted items that are lost, or else of those that are kept.
fn items(run: &Run, are_lost: bool) -> Vec<u32> {
    let accepted = run.facts.writes.iter().filter(|write| write.accepted && write.lost.is_some() == are_lost);
    accepted
        .filter_map(|write| if let WriteKind::Item { item, .. } = write.kind { Some(item + 1) } else { None })
        .collect()
}

#[test]
fn a_failover_loses_the_writes_of_the_lag() {
    for settings in [&[][..], &[THREE], &[ADVISORY]] {
        for fault in ["kind = 'failover'", "kind = 'power-off', on = 'n1'", "kind = 'crash', on = 'db'"] {
            for (at, lost) in [("5.05s", vec![2]), ("5.15s", vec![])] {
                let run = with_faults(settings, &[&format!("{fault}, at = '{at}'")]);
                assert_eq!(
                    (run.facts.lost_writes, run.assessment.is_unsafe, items(&run, true)),
                    (lost.len() as u64, !lost.is_empty(), lost),
                    "{settings:?} {fault} {at}"
                );
            }
        }
    }
}

#[test]
fn an_item_that_is_written_again_after_its_loss_is_no_duplicate() {
    let run = with_faults(&[], &["kind = 'failover', at = '5.05s'", "kind = 'crash', on = 'A', at = '6s'"]);
    assert_eq!((items(&run, true), items(&run, false)), (vec![2], vec![1, 2, 3]));
    assert_eq!((run.verdict.lost_acks, run.verdict.duplicates, run.verdict.unfinished), (1, 0, 0));
}

#[test]
fn a_restart_of_the_primary_loses_nothing() {
    let run = with_faults(&[], &["kind = 'crash', on = 'n1', at = '5.05s', for = '1s'"]);
    assert_eq!((items(&run, true), items(&run, false)), (vec![], vec![1, 2, 3]));
}

#[test]
fn a_replaced_primary_acknowledges_writes_that_nobody_keeps() {
    let run = with_faults(&[], &["kind = 'partition', from = 'n1', to = 'n2', at = '2s', for = '30s'"]);
    assert_eq!((items(&run, true), run.facts.lost_writes), (vec![1, 2, 3], 3));
    let last = run.facts.writes.iter().rfind(|write| write.lost.is_some()).unwrap();
    assert_eq!(last.lost.map(|loss| (loss.at, run.name(loss.primary))), Some((last.at, "n2")));
}

#[test]
fn synchronous_commit_loses_no_acknowledged_write_at_any_time() {
    let mut unacknowledged = 0;
    for settings in [&[SYNCHRONOUS][..], &[SYNCHRONOUS, THREE], &[ADVISORY, SYNCHRONOUS]] {
        for millis in (5_000..5_400).step_by(7) {
            for keys in [
                "kind = 'failover'",
                "kind = 'power-off', on = 'n1', for = '6s'",
                "kind = 'partition', from = 'n1', to = 'n2', for = '9s'",
            ] {
                let fault = format!("{keys}, at = '{millis}ms'");
                let run = with_faults(&[settings, &[READ_FIRST]].concat(), &[&fault]);
                assert_eq!(run.facts.lost_writes, 0, "{settings:?} {fault}");
                assert_eq!(
                    (items(&run, false), run.verdict.duplicates),
                    (vec![1, 2, 3], 0),
                    "{settings:?} {fault}"
                );
                unacknowledged += items(&run, true).len();
            }
        }
    }
    assert!(unacknowledged > 0);
}

#[test]
fn a_commit_is_invisible_while_it_waits_for_the_standby() {
    let fault = "kind = 'crash', on = 'n2', at = '4.9s', for = '3s'";
    let run = with_faults(&[SYNCHRONOUS, READ_FIRST, ("lock.ttl", "60s")], &[fault]);
    assert!(run.verdict.duplicates > 0, "{:?}", items(&run, false));
}

#[test]
fn a_session_keeps_its_advisory_lock_until_its_commit_is_confirmed() {
    let crash = "kind = 'crash', on = 'A', at = { after = 'A writes', plus = '20ms' }";
    let run = with_faults(&[ADVISORY, SYNCHRONOUS], &[crash]);
    assert_eq!((items(&run, false), run.verdict.duplicates), (vec![1, 2, 3], 0));
    assert!(run.facts.leases[1].granted.since(run.facts.writes[0].at) >= kernel::Span::from_millis(100));
}

#[test]
fn a_later_grant_of_a_replaced_primary_damages_nothing() {
    let cut = "kind = 'partition', from = ['n1', 'A'], to = ['n2', 'B'], at = '0s', for = '8s'";
    let settings = [ADVISORY, SYNCHRONOUS, ("worker.A.start", "7.5s"), ("worker.B.start", "5s")];
    let run = with_faults(&settings, &[cut]);
    let granted: Vec<_> = run.facts.leases.iter().map(|lease| run.name(lease.worker)).collect();
    assert_eq!(granted, ["B", "A"]);
    assert_eq!((items(&run, false), run.assessment.is_unsafe), (vec![1, 2, 3], false));
}

#[test]
fn a_worker_that_never_repeats_a_request_writes_where_it_got_the_lock() {
    let run =
        with_faults(&[("worker.A.store_timeout", "10000h")], &["kind = 'power-off', on = 'n1', at = '0s'"]);
    assert_eq!((items(&run, false), run.verdict.unfinished), (vec![1, 2, 3], 0));
}

#[test]
fn a_partition_of_the_store_cuts_off_each_server() {
    let cut = "kind = 'partition', from = 'A', to = 'db', at = '2s'";
    let run = with_faults(&[], &[cut, "kind = 'failover', at = '2s'"]);
    assert!(run.facts.writes.iter().all(|write| run.name(write.worker) == "B"));
    assert_eq!(items(&run, false), [1, 2, 3]);
}

#[test]
fn a_sweeper_finds_the_new_primary() {
    let program = "[{ take = 'db', every = '1s' }, { acquire = 'job' }, { claim = 'db' }, { items = 3, steps = [{ work = '2s' }, \
                   { write = 'db' }] }, { finish = 'db' }, { release = 'job' }]";
    let settings =
        [("sweeper", "[{ name = 'S', store = 'db', every = '5s' }]"), ("worker.A.program", program)];
    let run = with_faults(
        &settings,
        &["kind = 'power-off', on = 'n1', at = '4s'", "kind = 'crash', on = 'A', at = '4s'"],
    );
    let requeues = run.facts.writes.iter().filter(|write| write.kind == WriteKind::Requeue && write.accepted);
    assert_eq!((requeues.count(), items(&run, false), run.verdict.unfinished), (1, vec![1, 2, 3], 0));
}

#[test]
fn the_steps_and_the_marks_have_the_lost_write_and_synchronous_commit_is_a_remedy() {
    let fault = faults(&["kind = 'failover', at = { after = 'A writes', nth = 2, plus = '20ms' }"]);
    let run = run(JOB, &[("fault", &fault)]).explained();
    let lost = run.facts.writes.iter().position(|write| write.is_lost_ack()).unwrap();
    assert!(run.focus.steps.iter().any(|step| step.subject == StepSubject::Write(lost)));
    assert!(run.focus.marks.iter().any(|mark| mark.subject == MarkSubject::WriteNotCopied(lost)));
    for settings in [&[][..], &[ADVISORY]] {
        let document = document(JOB, &[settings, &[("fault", &fault)]].concat());
        assert!(remedies(&document).contains(&RemedyKind::SynchronousCommit), "{settings:?}");
    }
}

#[test]
fn a_second_store_in_the_database_is_an_error() {
    let stores = "[{ name = 'db', kind = 'session-checked' }, { name = 'more', kind = 'session-checked' }]";
    assert!(error(JOB, &[("store", stores)]).contains("store.more.kind"));
}

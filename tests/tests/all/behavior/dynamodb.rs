//! DynamoDB as a store, with the defaults of its SDKs.

use document::remedies::RemedyKind;
use scenario::simulate;

use super::{assert_event, document};

/// A writes without a break, also after its lease has ended.
const BUSY_FENCE: &str = r#"
duration = "60s"
lock = { kind = "etcd", ttl = "5s" }
store = [{ name = "db", kind = "dynamodb", transaction_time = "50ms" }]
worker = [
  { name = "A", renew = { automatic = false, give_up = "never", on_loss = "retry" }, program = [{ acquire = "job" }, { claim = "db" }, { items = 400, steps = [{ write = "db" }] }] },
  { name = "B", extends = "A", start = "1s", renew = { automatic = true } },
]
"#;

#[test]
fn a_conflict_keeps_the_fence_down_unless_the_worker_retries() {
    let mut document = document(BUSY_FENCE, &[]);
    let scenario = document.scenario().unwrap();
    let cancelled = simulate(&scenario);
    assert_event(&cancelled, "TransactionConflict");
    assert_eq!((cancelled.verdict.valid_rejected, cancelled.verdict.stale_rejected), (1, 0));
    document.remedy(&scenario, RemedyKind::RetryConflicts, None).unwrap().apply(&mut document).unwrap();
    let retried = simulate(&document.scenario().unwrap()).verdict;
    assert_eq!((retried.valid_rejected, retried.stale_rejected), (0, 1));
    assert!(retried.stale_accepted < cancelled.verdict.stale_accepted);
}

/// B gets the lock just after A's last write, and reads what is done.
const HANDOVER: &str = r#"
duration = "20s"
lock = { kind = "etcd" }
store = [{ name = "db", kind = "dynamodb" }]
worker = [
  { name = "A", program = [{ acquire = "job" }, { read = "db" }, { items = 3, steps = [{ work = "1s" }, { write = "db" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;

#[test]
fn the_next_holder_repeats_the_last_item_unless_its_read_is_consistent() {
    let mut document = document(HANDOVER, &[]);
    let scenario = document.scenario().unwrap();
    assert_eq!(simulate(&scenario).verdict.duplicates, 1);
    document.remedy(&scenario, RemedyKind::ConsistentRead, None).unwrap().apply(&mut document).unwrap();
    let verdict = simulate(&document.scenario().unwrap()).verdict;
    assert_eq!((verdict.duplicates, verdict.unfinished), (0, 0));
}

#[test]
fn a_read_misses_the_writes_of_its_lag() {
    let repeated = |lag| super::run(HANDOVER, &[("store.db.read_lag", lag)]).verdict.duplicates;
    assert_eq!(["1ms", "500ms", "1500ms"].map(repeated), [0, 1, 2]);
}

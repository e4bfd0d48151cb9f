//! The three drags of the page: a pause, a clock skew and a failover each decide whether a write is stale,
//! and the fence decides whether the store accepts it.

use fencepost_tests::played;
use wasm_bindgen_test::wasm_bindgen_test;

/// Numbers of stale writes.
#[derive(Debug, PartialEq)]
struct Stale {
    accepted: u64,
    rejected: u64,
}

const NONE: Stale = Stale { accepted: 0, rejected: 0 };
const ACCEPTED: Stale = Stale { accepted: 1, rejected: 0 };
const REJECTED: Stale = Stale { accepted: 0, rejected: 1 };

/// Runs the first story, in which W1 has a lease of 10 s and writes after 2 s of work.
fn stale_writes(store: &str, faults: &[&str]) -> Stale {
    let faults = format!("[{}]", faults.join(", "));
    let edits = [("step", "[]"), ("store.storage.kind", store), ("fault", &faults)];
    let verdict = played("kleppmann-gc-pause", None, &edits).verdict;
    Stale { accepted: verdict.stale_accepted, rejected: verdict.stale_rejected }
}

fn pause(at: &str, length: &str) -> String {
    format!(r#"{{ id = "gc", kind = "pause", on = "W1", at = "{at}", for = "{length}" }}"#)
}

#[wasm_bindgen_test]
fn a_pause_moved_before_the_write_gets_a_stale_write_accepted() {
    assert_eq!(stale_writes("unfenced", &[&pause("3s", "15s")]), NONE);
    assert_eq!(stale_writes("unfenced", &[&pause("1s", "15s")]), ACCEPTED);
}

#[wasm_bindgen_test]
fn a_fence_rejects_the_stale_write_of_a_moved_pause() {
    assert_eq!(stale_writes("fenced-row", &[&pause("3s", "15s")]), NONE);
    assert_eq!(stale_writes("fenced-row", &[&pause("1s", "15s")]), REJECTED);
}

/// The leader's clock runs twice as fast, so the lease expires after 5 s.
const SKEW: &str = r#"{ id = "skew", kind = "clock-drift", on = "s1", at = "0s", ppm = 1000000 }"#;

#[wasm_bindgen_test]
fn a_skew_gets_a_stale_write_accepted() {
    assert_eq!(stale_writes("unfenced", &[&pause("1s", "8s")]), NONE);
    assert_eq!(stale_writes("unfenced", &[&pause("1s", "8s"), SKEW]), ACCEPTED);
}

#[wasm_bindgen_test]
fn a_fence_rejects_the_stale_write_of_a_skew() {
    assert_eq!(stale_writes("fenced-row", &[&pause("1s", "8s")]), NONE);
    assert_eq!(stale_writes("fenced-row", &[&pause("1s", "8s"), SKEW]), REJECTED);
}

/// Runs the story of Redis with replicas, whose primary fails before they have the grant.
fn stale_writes_in_redis(store: &str, has_failover: &str) -> Stale {
    let edits = [("store.billing.kind", store), ("fault.primary-dies.enabled", has_failover)];
    let short_pause = [("fault.c-pause.for", "7.5s")];
    let verdict = played("redis-failover", None, &[&edits[..], &short_pause].concat()).verdict;
    Stale { accepted: verdict.stale_accepted, rejected: verdict.stale_rejected }
}

#[wasm_bindgen_test]
fn a_failover_of_redis_gets_a_stale_write_accepted_even_by_a_fence() {
    assert_eq!(stale_writes_in_redis("fenced-row", "false"), NONE);
    assert_eq!(stale_writes_in_redis("fenced-row", "true"), ACCEPTED);
}

#[wasm_bindgen_test]
fn a_version_check_rejects_the_stale_write_of_a_failover() {
    assert_eq!(stale_writes_in_redis("versioned-row", "false"), NONE);
    assert_eq!(stale_writes_in_redis("versioned-row", "true"), REJECTED);
}

#[wasm_bindgen_test]
fn a_failover_of_etcd_restarts_the_lease_so_that_the_write_is_not_stale() {
    let failover = r#"{ id = "failover", kind = "failover", at = "8s" }"#;
    assert_eq!(stale_writes("unfenced", &[&pause("1s", "15s"), failover]), NONE);
}

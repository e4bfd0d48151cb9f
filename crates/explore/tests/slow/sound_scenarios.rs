//! Scenarios that no combination of two faults breaks within a budget. `tests/mutants/search.toml`
//! has mistakes in the protocols that the same searches find.

use document::Document;
use document::model::FaultKind::{Crash, Partition};
use explore::{Bounds, CounterexampleSearch};

/// Searches with `budget` simulations. Requests that a store did not answer in time are not repeated
/// blindly: without idempotency keys, this could charge invoices twice.
fn expect_no_harm(name: &str, changes: &[(&str, &str)], bounds: Bounds) {
    let mut document = Document::parse(scenario::story(name).unwrap().text).unwrap();
    let changes = changes.iter().chain(&[("worker.A.on_store_timeout", "read-first")]);
    changes.for_each(|(path, value)| document.set(path, value).unwrap());
    let mut search = CounterexampleSearch::new(&document, bounds).unwrap();
    while !search.advance(u64::MAX) {}
    let result = search.result();
    let faults = result.found.iter().flat_map(|found| {
        found.faults.iter().map(|id| found.document.get(&format!("fault.{id}")).unwrap_or_default())
    });
    let faults: Vec<String> = faults.collect();
    assert!(result.found.is_none(), "{name} after {} simulations: {faults:#?}", result.runs);
    assert!(result.covered.takeovers > 0, "{name}: {}", result.covered);
}

#[test]
fn a_fence_keeps_stale_writes_out() {
    expect_no_harm("billing", &[], Bounds { budget: 2_000, ..Bounds::default() });
}

/// As long as workers are not paused and clocks are right, the lock is enough.
#[test]
fn a_lease_suffices_without_pauses() {
    let bounds = Bounds { faults: 1, kinds: vec![Crash, Partition], budget: 800 };
    expect_no_harm("billing", &[("store.billing.kind", "unfenced")], bounds);
}

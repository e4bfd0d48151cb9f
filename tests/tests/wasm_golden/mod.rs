//! Compares runs in WebAssembly with the golden files of native runs.

mod expectations;
mod faults;
mod scenarios;
mod stories;

use fencepost_tests::{case, digests, summary::summary};
use wasm_bindgen_test::wasm_bindgen_test;

/// Compares line by line first, so that a failure shows one line.
fn assert_same(found: &str, golden: &str) {
    for (line, golden) in found.lines().zip(golden.lines()) {
        assert_eq!(line, golden);
    }
    assert_eq!(found, golden);
}

#[wasm_bindgen_test]
fn the_digests_are_the_golden_ones() {
    assert_same(&digests(), include_str!("../../golden/digests.txt"));
}

/// The events and the verdict must be the same too, not only the trace.
#[wasm_bindgen_test]
fn the_billing_tale_is_the_golden_one() {
    assert_same(&summary(&case("billing", None).run()), include_str!("../../golden/billing.txt"));
}

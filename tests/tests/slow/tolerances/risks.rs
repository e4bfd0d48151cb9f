//! The risks of a sheet, compared with the pauses that the verdict finds and with plain runs.

use document::Document;
use explore::{Effort, Extent, Figure, Limit, Safety, SafetySearch, ToleranceSearch};
use kernel::Span;
use scenario::Trial;

use super::sheet;

const READ: &str = r#"{ read = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }"#;
const CHECK: &str =
    r#"{ read = "db" }, { items = 1, steps = [{ work = "2s" }, { check = "stop-time" }, { write = "db" }] }"#;
const CLAIM: &str = r#"{ claim = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }"#;

const UNFENCED: &str = r#"kind = "unfenced""#;
const FENCED: &str = r#"kind = "fenced-row""#;
/// Only a pause of more than six leases outlasts this fence.
const LAPSING: &str = r#"kind = "fenced-row", fence_ttl = "60s""#;

fn job(store: &str, steps: &str) -> Document {
    let text = format!(
        r#"
        version = 1
        title = "One write"
        duration = "120s"
        lock = {{ kind = "etcd", ttl = "10s" }}
        store = [{{ name = "db", {store} }}]
        [[worker]]
        name = "A"
        program = [{{ acquire = "job" }}, {steps}, {{ release = "job" }}]
        [[worker]]
        name = "B"
        extends = "A"
        start = "500ms"
        "#
    );
    Document::parse(&text).unwrap()
}

#[test]
fn a_sheet_has_the_pauses_that_the_verdict_finds() {
    for (store, steps) in [(UNFENCED, READ), (UNFENCED, CHECK), (FENCED, READ), (LAPSING, CLAIM)] {
        let document = job(store, steps);
        let mut search = SafetySearch::new(&document, 5_000_000).unwrap();
        while !search.advance(u64::MAX) {}
        let Safety::Exposed { fault, .. } = search.result() else { panic!("{store}, {steps}") };
        let risk = sheet(&document, &[Figure::RiskPause]).time(Figure::RiskPause);
        // A sheet does not look for a pause that is shorter by less than 10 ms.
        let most = fault.length + Span::from_millis(10);
        assert!(risk.is_some_and(|risk| risk <= most), "{store}, {steps}: {risk:?}, {fault:?}");
    }
}

#[test]
fn a_fence_that_is_raised_first_has_no_risk_but_the_repeated_write() {
    let mut document = job(FENCED, CLAIM);
    let risk = sheet(&document, &[Figure::RiskPause]).figures.remove(0);
    assert!(matches!(risk.limit, Limit::Beyond(_)) && risk.caveat().is_some(), "{risk:?}");
    document.set("worker.A.store_timeout", "1h").unwrap();
    assert_eq!(sheet(&document, &[Figure::RiskPause]).figures[0].caveat(), None);
}

#[test]
fn a_search_that_has_found_a_long_pause_can_be_restored() {
    let start =
        || ToleranceSearch::of_figures(&job(LAPSING, CLAIM), &[Figure::RiskPause], Effort::Full).unwrap();
    let (mut search, mut restored) = (start(), start());
    search.advance(u64::MAX);
    restored.restore(&search.save()).unwrap();
    assert_eq!(restored.result(), search.result());
    assert!(search.result().time(Figure::RiskPause) > Some(Span::from_secs(60)));
}

/// With a much faster clock, the successor writes before the holder does, and the store rejects the stale write.
#[test]
fn a_small_drift_is_a_risk_although_a_large_one_does_no_damage() {
    let steps = r#"{ read = "db" }, { items = 4, steps = [{ work = "3s" }, { write = "db" }] }"#;
    for kind in [r#""versioned-row", check_gap = "1ms""#, r#""fenced-row""#] {
        let mut document = job(&format!(r#"kind = {kind}, disk_latency = "40ms""#), steps);
        document.set("lock", r#"{ kind = "dynamodb-item", ttl = "4s" }"#).unwrap();
        document.set("worker.B.start", "1s").unwrap();
        let is_unsafe_with = |ppm: u32| {
            let mut drifting = document.clone();
            let fault =
                format!(r#"[{{ id = "d", kind = "clock-drift", on = "B", at = "1ms", ppm = {ppm} }}]"#);
            drifting.set("fault", &fault).unwrap();
            Trial::new(&drifting.scenario().unwrap()).judge().assessment.is_unsafe
        };
        assert!(is_unsafe_with(350_000) && !is_unsafe_with(10_000_000), "{kind}");
        let risk = sheet(&document, &[Figure::RiskDrift]).figures.remove(0).limit;
        assert!(matches!(risk, Limit::At(Extent::Ppm(1..=350_000))), "{kind}: {risk:?}");
    }
}

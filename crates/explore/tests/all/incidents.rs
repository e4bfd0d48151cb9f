//! The frequency of harm for given lengths of a fault.

use document::Document;
use explore::{Certainty, Exposure, HarmfulTime, HarmfulTimeSearch, Outcome, Strip, Vary};
use kernel::Span;

use crate::common::{nightly, story, without_store};

fn hourly(lengths: &str) -> Exposure {
    Exposure { runs_per_day: 24.0, faults_per_day: 10.0, workers: 1, lengths: lengths.parse().unwrap() }
}

fn start(document: &Document, fault: &str, starts: &str, lengths: &str) -> HarmfulTimeSearch {
    let starts: Vary = format!("fault.{fault}.at={starts}").parse().unwrap();
    HarmfulTimeSearch::for_lengths(document, fault, Some(&starts), &lengths.parse().unwrap()).unwrap()
}

fn finish(mut search: HarmfulTimeSearch) -> HarmfulTime {
    while !search.advance(100) {}
    assert_eq!(search.progress(), 1.0);
    search.result()
}

fn answer(time: &HarmfulTime, lengths: &str) -> String {
    format!("{} {}", time.incidents(&hourly(lengths)), time.notes(&hourly(lengths)).join(" "))
}

/// A works for 2 s before its only write.
#[test]
fn a_pause_that_outlasts_the_run_is_simulated_for_the_given_starts() {
    let time = finish(start(&nightly(), "gc", "0s..30s", "60s"));
    assert_eq!(time.by_length, [(Span::from_secs(60), Span::from_secs(2))]);
    let said = answer(&time, "60s");
    assert!(
        said.starts_with("2 times a year per worker. Factors: 2 s ") && said.contains("= 2.03 a year"),
        "{said}"
    );

    let late = finish(start(&nightly(), "gc", "10s..30s", "60s"));
    assert!(answer(&late, "60s").starts_with("Never."));
    assert!(answer(&late, "90s").starts_with("Unknown."));
}

#[test]
fn a_length_above_that_of_the_document_does_harm() {
    let document = story("redis", &[("lock.ttl", "30s")]);
    let time = finish(start(&document, "a-pause", "0s..40s", "35s"));
    assert_eq!(time.by_length, [(Span::from_secs(35), Span::from_millis(4_550))]);
    assert_eq!(time.incidents(&hourly("40s")).certainty, Certainty::Incomplete);
}

#[test]
fn a_range_agrees_with_the_mean_of_its_lengths() {
    let seconds = |lengths: &str| {
        finish(start(&nightly(), "gc", "0s..3s", lengths)).mean_seconds(&lengths.parse().unwrap())
    };
    let mean = (0..40).map(|whole| seconds(&format!("{whole}.5s"))).sum::<f64>() / 40.0;
    let estimate = seconds("0s..40s");
    assert!((estimate / mean - 1.0).abs() < 0.1, "{estimate}, {mean}");
}

#[test]
fn the_faults_above_the_last_percentile_are_not_called_harmless() {
    let lengths = "p50 20ms, p99 5s";
    let said = answer(&finish(start(&nightly(), "gc", "0s..3s", lengths)), lengths);
    assert!(
        said.starts_with("No simulated length violates safety.") && said.contains("interpolated"),
        "{said}"
    );
    assert!(said.contains("The 1 % of faults above the last percentile count as 5 s long."), "{said}");
}

#[test]
fn runs_that_were_not_judged_give_no_frequency() {
    let mut interrupted = start(&nightly(), "gc", "10s..30s", "60s");
    interrupted.advance(1);
    let endless = finish(start(&nightly(), "gc", "1s..1s", "200h"));
    let storeless = finish(start(&without_store(), "gc", "0s..3s", "60s"));
    for (time, lengths, why) in [
        (interrupted.result(), "60s", "the search ended before"),
        (endless, "200h", "a fault is not over"),
        (storeless, "60s", "has no store"),
    ] {
        let said = answer(&time, lengths);
        assert!(said.starts_with("Unknown") && said.contains(why), "{said}");
    }
}

#[test]
fn harm_without_the_fault_is_not_attributed_to_it() {
    let mut document = nightly();
    let copy = document.duplicate_fault("gc", "20s".parse().unwrap()).unwrap();
    let time = finish(start(&document, &copy, "20s..21s", "1s"));
    assert_eq!(time.incidents(&hourly("1s")).certainty, Certainty::HarmfulAnyway);
}

#[test]
fn work_at_once_on_different_stores_counts_as_a_violation() {
    let text = r#"
        version = 1
        title = "Two stores"
        duration = "30s"
        lock = { kind = "redis", ttl = "10s" }
        store = [{ name = "east", kind = "unfenced" }, { name = "west", kind = "unfenced" }]
        worker = [
          { name = "A", on_lock_loss = "ignore", program = [{ acquire = "job" }, { work = "2s" }, { write = "east" }, { release = "job" }] },
          { name = "B", start = "1s", program = [{ acquire = "job" }, { work = "20s" }, { write = "west" }, { release = "job" }] },
        ]
        fault = [{ id = "gc", kind = "pause", on = "A", at = "1s", for = "15s" }]
    "#;
    let document = Document::parse(text).unwrap();
    let time = finish(start(&document, "gc", "500ms..1499ms", "15s"));
    assert_eq!(time.by_length, [(Span::from_secs(15), Span::from_secs(1))]);
    assert!(time.incidents(&hourly("15s")).per_year > 0.0);

    let strip = Strip::of(&document, &"fault.gc.at=500ms..1499ms".parse().unwrap()).unwrap();
    assert_eq!((strip.lacks_store(), strip.share(Outcome::Harm)), (true, 1.0));
    let unfenced = story("billing", &[("store.billing.kind", "unfenced")]);
    assert!(!Strip::of(&unfenced, &"fault.a-pause.at=4s..4.001s".parse().unwrap()).unwrap().lacks_store());
}

//! Faults that make built-in scenarios do harm.

use document::Document;
use document::model::FaultKind;
use explore::{Bounds, CounterexampleSearch, Outcome, SearchResult};

fn story(name: &str, changes: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(scenario::story(name).unwrap().text).unwrap();
    changes.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

fn search(document: &Document, bounds: Bounds, runs: u64) -> SearchResult {
    let mut search = CounterexampleSearch::new(document, bounds).unwrap();
    while !search.advance(runs) {}
    assert_eq!(search.progress(), 1.0);
    search.result()
}

fn outcome(document: &Document) -> Outcome {
    Outcome::of(&scenario::simulate(&document.scenario().unwrap()).verdict)
}

#[test]
fn one_pause_breaks_a_lock_without_a_fence() {
    let document = story("redis", &[]);
    let bounds = Bounds { budget: 1_000, ..Bounds::default() };
    let result = search(&document, bounds.clone(), 10);
    let found = result.found.unwrap();
    let [fault] = found.faults.as_slice() else { panic!("{:?}", found.faults) };
    assert_eq!(found.document.get(&format!("fault.{fault}.kind")).as_deref(), Some("pause"));
    assert_eq!(outcome(&found.document), Outcome::Harm);

    let mut without = found.document.clone();
    without.remove_fault(fault).unwrap();
    assert_eq!(outcome(&without), Outcome::Safe, "the document's own pause is disabled");

    let again = search(&document, bounds, u64::MAX);
    assert_eq!((again.runs, again.found.unwrap().document), (result.runs, found.document));
}

/// A majority of the servers must forget the lock. Each fault alone does no harm.
#[test]
fn redlock_survives_two_clock_jumps_but_not_three() {
    let document = story("redlock", &[]);
    let bounds = |faults| Bounds { faults, kinds: vec![FaultKind::ClockJump], budget: 4_000 };
    let two = search(&document, bounds(2), 100);
    assert!(two.found.is_none());
    assert!(two.covered.starts > 0.99 && two.covered.combinations > 100, "{}", two.covered);

    let found = search(&document, bounds(3), 100).found.unwrap();
    let targets = found.faults.iter().map(|id| found.document.get(&format!("fault.{id}.on")).unwrap());
    assert_eq!(targets.collect::<Vec<_>>(), ["n1", "n2", "n3"]);
    assert!(found.verdict.duplicates > 0);
}

#[test]
fn a_search_without_a_result_tells_what_it_reached() {
    let changes = [
        ("store.billing.kind", "fenced-row"),
        ("lock.token", "counter"),
        ("lock.persistence", "always"),
        ("worker.A.on_store_timeout", "read-first"),
    ];
    let result = search(&story("redis", &changes), Bounds { budget: 2_000, ..Bounds::default() }, 100);
    assert!(result.found.is_none() && result.runs == 2_000);
    let covered = result.covered;
    assert!(covered.single_faults > 20 && covered.starts > 0.5 && covered.combinations > 500, "{covered}");
    assert!(covered.takeovers > covered.late_writes && covered.late_writes >= covered.rejected_tokens);
    assert!(covered.rejected_tokens > 0, "{covered}");
}

#[test]
fn a_scenario_that_needs_no_fault_is_its_own_counterexample() {
    let found = search(&story("etcd-line", &[]), Bounds::default(), 1).found.unwrap();
    assert!(found.faults.is_empty() && outcome(&found.document) == Outcome::Harm);
}

#[test]
fn bounds_without_a_fault_or_a_budget_are_errors() {
    let document = story("redis", &[]);
    let error = |bounds| CounterexampleSearch::new(&document, bounds).unwrap_err().to_string();
    let no_kinds = Bounds { kinds: Vec::new(), ..Bounds::default() };
    assert!(error(no_kinds).contains("at least one fault"));
    assert!(error(Bounds { faults: 0, ..Bounds::default() }).contains("at least one fault"));
    assert!(error(Bounds { budget: 0, ..Bounds::default() }).contains("at least one simulation"));
}

//! Faults that make built-in scenarios do harm.

use document::Document;
use document::model::FaultKind;
use explore::report::search_json;
use explore::{Bounds, CounterexampleSearch, Outcome, SearchEnd, SearchResult};
use kernel::Span;
use scenario::Data;

use crate::common::{nightly, story, without_store};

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
    assert!(
        covered.single_faults > 20 && covered.untried_faults == 0 && covered.combinations > 500,
        "{covered}"
    );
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

fn pauses(budget: u64) -> Bounds {
    Bounds { faults: 1, kinds: vec![FaultKind::Pause], budget }
}

/// The lease is longer than the run. The budgets end the search at each stage.
#[test]
fn harm_after_the_end_is_shown_by_a_longer_run_within_every_budget() {
    let mut document = nightly();
    document.set("duration", "10s").unwrap();
    document.set("worker.A.on_store_timeout", "read-first").unwrap();
    let mut reduced = Vec::new();
    for budget in (1..240).step_by(4).chain([1_000]) {
        let result = search(&document, pauses(budget), 7);
        assert!(result.runs <= budget);
        let Some(found) = result.found else { continue };
        let run = scenario::simulate(&found.document.scenario().unwrap());
        assert_eq!((run.assessment.data, run.verdict), (Data::Damaged, found.verdict), "{budget}");
        assert!(run.scenario.duration.0 > Span::from_secs(30));
        reduced.push(found.is_reduced);
    }
    assert_eq!((reduced.first(), reduced.last()), (Some(&false), Some(&true)));
}

#[test]
fn the_budget_of_steps_ends_a_search() {
    let mut search =
        CounterexampleSearch::new(&story("billing", &[]), Bounds::default()).unwrap().with_budget(300_000);
    assert!(search.advance(u64::MAX));
    assert_eq!(search.result().end, SearchEnd::Steps);
    assert!((300_000..400_000).contains(&search.cost()), "{}", search.cost());
}

#[test]
fn threads_do_not_change_the_answer() {
    for document in [nightly(), without_store(), story("redis", &[])] {
        let bounds = Bounds { budget: 400, ..Bounds::default() };
        let mut parallel = CounterexampleSearch::new(&document, bounds.clone()).unwrap();
        while !parallel.round().is_empty() {
            std::thread::scope(|scope| {
                for part in parallel.round().into_iter().rev() {
                    scope.spawn(move || part.advance(u64::MAX));
                }
            });
        }
        assert_eq!(search_json(&parallel.result(), None), search_json(&search(&document, bounds, 1), None));
    }
}

#[test]
fn two_workers_at_once_are_reported_without_a_store() {
    let result = search(&without_store(), pauses(300), 100);
    assert_eq!(result.found.as_ref().unwrap().document, result.concurrent().unwrap().document);
    assert!(
        result.sentence().starts_with("Two workers work at once after one fault."),
        "{}",
        result.sentence()
    );
    assert!(
        scenario::simulate(&result.concurrent().unwrap().document.scenario().unwrap()).assessment.is_unsafe
    );
}

#[test]
fn an_interrupted_search_reports_the_runs_of_its_last_round() {
    let mut search = CounterexampleSearch::new(&story("billing", &[]), Bounds::default()).unwrap();
    assert_eq!(search.result().sentence(), "Unknown: no run could be judged.");
    search.advance(5);
    let result = search.result();
    assert_eq!((result.end, result.runs, result.covered.single_faults), (SearchEnd::Interrupted, 5, 1));
    search.advance(2);
    let result = search.result();
    assert_eq!((result.end, result.runs, result.judged), (SearchEnd::Interrupted, 7, 7));
}

/// Searches for a pause that does damage to a job of two writes. `first` is the job's first step at the store.
fn finds_a_pause(lock: &str, store: &str, first: &str, worker_keys: &str) -> bool {
    let text = format!(
        r#"
        version = 1
        title = "A store that forgets"
        duration = "20s"
        lock = {{ kind = "{lock}", ttl = "5s" }}
        store = [{{ name = "db", {store} }}]
        worker = [
          {{ name = "A", {worker_keys} program = [{{ acquire = "job" }}, {{ {first} = "db" }}, {{ items = 2, steps = [{{ work = "1s" }}, {{ write = "db" }}] }}, {{ release = "job" }}] }},
          {{ name = "B", extends = "A", start = "500ms" }},
        ]
        "#
    );
    let bounds = Bounds { faults: 1, kinds: vec![FaultKind::Pause], budget: 400 };
    search(&Document::parse(&text).unwrap(), bounds, 100).found.is_some()
}

#[test]
fn a_pause_outlasts_a_fence_that_lapses() {
    for (fence_ttl, is_found) in [("45s", true), ("24h", false)] {
        let store = format!(r#"kind = "fenced-row", fence_ttl = "{fence_ttl}""#);
        assert_eq!(
            finds_a_pause("etcd", &store, "claim", r#"store_timeout = "100h","#),
            is_found,
            "{fence_ttl}"
        );
    }
}

#[test]
fn a_pause_outlasts_the_keys_that_a_store_forgets() {
    for (retention, is_found) in [("45s", true), ("10m", true), ("24h", false)] {
        let store = format!(r#"kind = "external-api", idempotency = {{ retention = "{retention}" }}"#);
        assert_eq!(finds_a_pause("redis", &store, "read", ""), is_found, "{retention}");
    }
}

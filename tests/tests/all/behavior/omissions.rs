//! A safe answer names what the model leaves out, if that could do damage with the faults that were tried.

use document::Document;
use document::model::{Client, FaultKind};
use document::product::Evidence;
use document::product::Preset;
use explore::{Bounds, CounterexampleSearch, LockTable, Safety};
use kernel::Span;
use scenario::{Move, Tone, simulate};

use super::document;

const SCHEDULER: &str = r#"
duration = "40s"
lock = { kind = "kubernetes", ttl = "15s" }
store = [{ name = "data", kind = "versioned-row" }]

[[worker]]
name = "A"
client = "kube-scheduler"
program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "5s" }, { write = "data" }] }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;
const PAUSE: (&str, &str) = ("fault", r#"[{ id = "f", kind = "pause", on = "A", at = "1s", for = "1s" }]"#);

fn condition() -> String {
    Evidence::of(&document(SCHEDULER, &[PAUSE]).scenario().unwrap()).condition().unwrap()
}

fn outlook(document: &Document) -> String {
    let mut run = simulate(&document.scenario().unwrap());
    explore::conclude(document, &mut run);
    run.headline.outlook
}

#[test]
fn an_omission_counts_only_with_its_faults_and_settings() {
    let count = |changes, tried| {
        Evidence::with_faults(&document(SCHEDULER, changes).scenario().unwrap(), tried).could_do_damage.len()
    };
    assert_eq!((count(&[], &[]), count(&[], &[FaultKind::Crash])), (0, 0));
    assert_eq!((count(&[PAUSE], &[]), count(&[], &[FaultKind::Pause])), (1, 1));
    assert_eq!(count(&[PAUSE, ("worker.A.renew.release_on_give_up", "false")], &[]), 0);
}

#[test]
fn each_such_omission_fits_into_the_sentence() {
    for library in Preset::all() {
        for kind in library.services() {
            let lease = if *kind == "postgres-advisory" { "" } else { ", ttl = '30s'" };
            let worker =
                format!("{{ name = 'A', client = '{}', program = [{{ acquire = 'job' }}] }}", library.name());
            let text = format!("duration = '1m'\nlock = {{ kind = '{kind}'{lease} }}\nworker = [{worker}]");
            let scenario = document(&text, &[]).scenario().unwrap();
            let clauses = Client::of(&scenario, &scenario.worker[0]).evidence().could_do_damage;
            assert!(
                clauses.len() <= 3 && clauses.iter().all(|clause| clause.starts_with("that ")),
                "{clauses:?}"
            );
        }
    }
}

#[test]
fn a_run_names_the_condition_of_its_own_faults() {
    assert!(outlook(&document(SCHEDULER, &[PAUSE])).contains(&condition()));
    let without_store =
        [PAUSE, ("worker.A.program", r#"[{ acquire = "job" }, { work = "1h" }]"#), ("store", "[]")];
    assert!(outlook(&document(SCHEDULER, &without_store)).contains(&condition()));
    assert!(!outlook(&document(SCHEDULER, &[])).contains(&condition()));
}

#[test]
fn a_green_verdict_names_the_condition_once() {
    for changes in [&[][..], &[PAUSE]] {
        let run = simulate(&document(SCHEDULER, changes).scenario().unwrap());
        let safety = Safety::Protected(Span::from_secs(60));
        let headline = explore::with_safety(&run, run.headline.clone(), &safety);
        assert_eq!((headline.tone, headline.outlook.matches(&condition()).count()), (Tone::Good, 1));
    }
}

#[test]
fn searches_name_the_condition_of_the_faults_that_they_try() {
    let document = document(SCHEDULER, &[]);
    let names_it = |kind| {
        let bounds = Bounds { faults: 1, kinds: vec![kind], budget: 20 };
        let mut search = CounterexampleSearch::new(&document, bounds).unwrap();
        while !search.advance(u64::MAX) {}
        search.answer().sentence().contains(&condition())
    };
    assert!(names_it(FaultKind::Pause) && !names_it(FaultKind::Crash));
    assert!(fencepost_tests::remedies::listed(&document).summary().contains(&condition()));
    let table = LockTable::new(&document, &["kube-scheduler"], None).unwrap();
    assert!(table.report(&[]).notes().iter().any(|note| note.contains(&condition())));
}

#[test]
fn a_rollback_and_a_repeated_index_count_only_where_the_store_relies_on_them() {
    let count = |lock, client: &str, store| {
        let text = SCHEDULER.replace(r#"client = "kube-scheduler""#, client);
        let scenario = document(&text, &[("lock", lock), ("store.data.kind", store)]).scenario().unwrap();
        Evidence::of(&scenario).could_do_damage.len()
    };
    let transaction = "{ kind = 'postgres-advisory', scope = 'transaction' }";
    assert_eq!(count(transaction, "", "session-checked"), 1);
    assert_eq!(count(transaction, "", "versioned-row"), 0);
    assert_eq!(count("{ kind = 'postgres-advisory' }", "", "session-checked"), 0);
    let command = "client = 'consul-lock'\nsend_token = true";
    assert_eq!(count("{ kind = 'consul' }", command, "fenced-row"), 1);
    assert_eq!(count("{ kind = 'consul' }", command, "versioned-row"), 0);
    assert_eq!(count("{ kind = 'consul', token = 'modify-index' }", command, "fenced-row"), 0);
}

#[test]
fn a_failover_that_is_survived_without_lag_has_that_condition() {
    let failover = ("fault", "[{ id = 'f', kind = 'failover', at = '5s', for = '10s' }]");
    let conditions = |edits: &[(&str, &str)]| {
        let run = fencepost_tests::played("double-charge", Some("fenced"), edits);
        assert!(!run.assessment.is_unsafe);
        [run.banner(Move::Opened).condition.is_some(), Evidence::of(&run.scenario).condition().is_some()]
    };
    assert_eq!(conditions(&[failover]), [true; 2]);
    assert_eq!(conditions(&[]), [false; 2]);
    assert_eq!(conditions(&[failover, ("lock.lag", "100ms")]), [false; 2]);
    assert_eq!(conditions(&[failover, ("lock.wait", "1")]), [false; 2]);
}

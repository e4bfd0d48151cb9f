//! The failure of a PostgreSQL server includes a failover, unless the document rules out an asynchronous standby.

use document::Document;
use document::remedies::RemedyKind;
use explore::{FixCell, FixColumn, FixSearch, FixTable, Fixes, LockFault, LockTable, Mark};
use scenario::{Trial, simulate};

use super::document;

/// The holder outlasts the promotion. The lease outlasts each outage, and the fence stops a holder that is paused for longer.
const JOB: &str = r#"
duration = "120s"
lock = { kind = "postgres-row", ttl = "100s" }
store = [{ name = "db", kind = "fenced-row" }]

[[worker]]
name = "A"
renew = { automatic = false, give_up = "never" }
store_timeout = "10000h"
program = [{ acquire = "job" }, { claim = "db" }, { items = 1, steps = [{ work = "45s" }, { write = "db" }] }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;
const NO_STANDBY: (&str, &str) = ("deployment", "['no-standby']");

fn of_compare(document: &Document, lock: &str) -> explore::Cell {
    let mut search =
        LockTable::new(document, &[lock], None).unwrap().rows[0].search(LockFault::ServerFailure);
    while !search.advance(u64::MAX) {}
    search.result().unwrap()
}

fn of_fix(document: &Document) -> (Fixes, FixTable) {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(u64::MAX) {}
    (search.result(), search.whole_table())
}

fn server_fails(table: &FixTable, row: usize) -> &FixCell {
    let column =
        table.columns.iter().position(|column| *column == FixColumn::Fault(LockFault::ServerFailure));
    table.rows[row].cells[column.unwrap()].as_ref().unwrap()
}

#[test]
fn the_standby_repeats_a_token_and_synchronous_commit_is_the_remedy() {
    let document = document(JOB, &[]);
    let (fixes, table) = of_fix(&document);
    let cell = server_fails(&table, 0);
    let shown = FixCell::run(&document, cell.changes.as_ref().unwrap()).unwrap();
    let compared = of_compare(&document, LockTable::OWN);
    assert_eq!((cell.mark(), compared.mark()), (Mark::Damage, Mark::Damage));
    for shown in [shown, compared.run] {
        let scenario = shown.scenario().unwrap();
        let verdict = simulate(&scenario).verdict;
        assert_eq!((scenario.lock.nodes().len(), verdict.lost_acks, verdict.duplicates), (2, 1, 1));
    }

    let fix = fixes.fixes.iter().find(|fix| fix.remedies[0].kind == RemedyKind::SynchronousCommit);
    let fixed = document.edited(&fix.unwrap_or_else(|| panic!("{}", fixes.summary())).changes).unwrap();
    assert_eq!(fixed.scenario().unwrap().lock.replicas().unwrap().wait, 1);
    assert!(
        !Trial::new(&of_compare(&fixed, LockTable::OWN).run.scenario().unwrap())
            .settle()
            .assessment
            .is_unsafe
    );
}

#[test]
fn a_document_without_a_standby_keeps_its_tick() {
    let document = document(JOB, &[NO_STANDBY]);
    let (fixes, table) = of_fix(&document);
    assert_eq!(server_fails(&table, 0).mark(), Mark::NoneFound);
    assert_eq!(fixes.evidence.rests_on, [r#"deployment = ["no-standby"]"#]);
    for lock in [LockTable::OWN, "postgres-row"] {
        assert_eq!(of_compare(&document, lock).mark(), Mark::NoneFound, "{lock}");
    }
}

#[test]
fn the_row_of_a_preset_has_the_standby_too() {
    assert!(of_compare(&document(JOB, &[("lock.kind", "etcd")]), "postgres-row").is_unsafe());
}

#[test]
fn the_standby_gets_a_free_name() {
    let document = document(&JOB.replace(r#"name = "B""#, r#"name = "standby""#), &[]);
    assert_eq!(
        of_compare(&document, LockTable::OWN).run.scenario().unwrap().lock.nodes(),
        ["n1", "standby-2"]
    );
}

#[test]
fn a_store_in_the_same_database_loses_a_write() {
    let text = JOB
        .replace("fenced-row", "session-checked")
        .replace("{ claim = \"db\" }", "{ read = \"db\" }")
        .replace("100s", "10s")
        .replace("45s", "2s");
    let marks =
        [&[][..], &[NO_STANDBY]].map(|fact| of_compare(&document(&text, fact), LockTable::OWN).mark());
    assert_eq!(marks, [Mark::Damage, Mark::NoneFound]);
}

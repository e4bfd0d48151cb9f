//! The banner, the table of remedies and the table of locks give one answer, in the same marks.

use document::Document;
use document::model::FaultKind;
use document::new_document::Workload;
use document::remedies::RemedyKind;
use explore::{
    Cell, Failure, FixCell, FixColumn, FixSearch, FixTable, FixTableRow, Fixes, LockFault, LockTable, Mark,
    Origin, OtherFaultSearch,
};
use fencepost_tests::documents::{new, untitled};
use scenario::{Judged, Trial};

use super::agreement::{damaged_by, sample};

fn finished(mut search: FixSearch) -> (Fixes, FixTable) {
    while !search.advance(u64::MAX) {}
    (search.result(), search.whole_table())
}

pub(super) fn as_on_the_page(document: &Document) -> (Fixes, FixTable) {
    finished(FixSearch::of(document).unwrap().for_every_cell())
}

fn banner(document: &Document) -> OtherFaultSearch {
    let mut search = OtherFaultSearch::new(document).unwrap();
    while !search.advance(u64::MAX) {}
    search
}

fn first_row(table: &FixTable, column: FixColumn) -> Option<&FixCell> {
    table.shown_cell(table.rows.first()?, table.columns.iter().position(|one| *one == column)?)
}

pub(super) fn mark_under(table: &FixTable, fault: LockFault) -> Mark {
    first_row(table, FixColumn::Fault(fault)).unwrap().mark()
}

pub(super) fn settled(document: &Document) -> Judged {
    Trial::new(&document.scenario().unwrap()).settle()
}

/// Two workers with a job of 20 s, which never send a write again.
fn job(changes: &[(&str, &str)]) -> Document {
    let text = r#"
        duration = "60s"
        lock = { kind = "etcd", ttl = "5s", nodes = ["n1"] }
        store = [{ name = "data", kind = "fenced-row" }]
        [[worker]]
        name = "A"
        store_timeout = "10000h"
        on_lock_loss = "restart"
        program = [{ acquire = "job" }, { claim = "data" }, { items = 2, steps = [{ work = "10s" }, { write = "data" }] }, { release = "job" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    untitled(text, changes)
}

mod laws {
    use super::*;

    #[test]
    fn no_answer_has_damage_where_another_has_found_none() {
        let (mut compared, mut wrong) = (0, Vec::new());
        for (name, document) in sample(4) {
            let ((fixes, table), banner) = (as_on_the_page(&document), banner(&document));
            let locks = LockTable::new(&document, &[LockTable::OWN], None).map(|table| table.column_cells());
            let mut answers: Vec<(FixColumn, Mark)> = Vec::new();
            answers.extend(
                locks.iter().flatten().flatten().map(|cell| (FixColumn::Fault(cell.fault), cell.mark())),
            );
            // The column of the scenario's own fault also has that fault as it is written, which no other answer tries.
            let has_own_failure = fixes.failures.first().is_some_and(|run| run.changes.is_empty());
            for (column, cell) in table.columns.iter().zip(table.rows[0].cells.iter().flatten()) {
                if !(has_own_failure && cell.condition().is_empty()) {
                    answers.push((*column, cell.mark()));
                }
            }
            let faults = || LockFault::COLUMNS.iter().copied().map(FixColumn::Fault);
            match banner.cell() {
                Some(cell) => answers.push(cell),
                None => answers.extend(faults().map(|column| (column, Mark::NoneFound))),
            }
            for (kind, fault) in
                [(FaultKind::Pause, LockFault::Pause), (FaultKind::Partition, LockFault::Partition)]
            {
                answers
                    .extend(damaged_by(&document, &[kind]).map(|_| (FixColumn::Fault(fault), Mark::Damage)));
            }
            for column in faults().chain([FixColumn::OwnRetry]) {
                let has = |mark| answers.contains(&(column, mark));
                compared += usize::from(has(Mark::NoneFound));
                let is_overlooked = fixes.needs_no_fix() && column != FixColumn::OwnRetry;
                if has(Mark::Damage) && (has(Mark::NoneFound) || is_overlooked) {
                    wrong.push(format!("{name}: {}", column.name()));
                }
            }
            for cell in table.rows.iter().flat_map(|row| row.cells.iter().flatten()) {
                let Some(failure) = [(Mark::StuckLock, Failure::Stuck), (Mark::LostLock, Failure::Lost)]
                    .into_iter()
                    .find_map(|(mark, failure)| (cell.mark() == mark).then_some(failure))
                else {
                    continue;
                };
                let run = settled(&FixCell::run(&document, cell.changes.as_ref().unwrap()).unwrap());
                if !failure.occurs_in(&run) || run.assessment.is_unsafe {
                    wrong.push(format!("{name}: no {failure:?} in the run if {}", cell.condition()));
                }
            }
        }
        assert!(wrong.is_empty() && compared > 0, "{wrong:#?}");
    }
}

#[test]
fn a_safe_system_has_a_row_whose_ticks_say_what_they_cover() {
    // A holder that never sends a write again waits for ever for one that is lost.
    assert_eq!(banner(&job(&[])).cell(), Some((FixColumn::Fault(LockFault::Partition), Mark::StuckLock)));
    let document = job(&[
        ("worker.A.store_timeout", "1s"),
        ("worker.A.on_rejected_write", "restart"),
        ("store.data.kind", "versioned-row"),
    ]);
    let (fixes, table) = as_on_the_page(&document);
    assert!(fixes.needs_no_fix() && banner(&document).cell().is_none());
    assert_eq!((table.rows.len(), table.shown_columns().len()), (1, LockFault::COLUMNS.len() + 1));
    for column in 0..table.columns.len() {
        let text = table.cell_text(&table.rows[0], column, &fixes).unwrap();
        assert_eq!((text.mark, text.basis.is_empty()), (Mark::NoneFound, false));
    }
    let mut search = FixSearch::of(&document).unwrap();
    while !search.advance(u64::MAX) {}
    assert_eq!(search.table().rows.len(), 0);
}

#[test]
fn the_holders_own_retry_gets_remedies_only_on_request() {
    let document = job(&[("worker.A.store_timeout", "1s")]);
    let (fixes, table) = finished(FixSearch::of(&document).unwrap());
    assert!(fixes.needs_no_fix());
    assert_eq!(first_row(&table, FixColumn::OwnRetry).unwrap().mark(), Mark::Damage);
    assert_eq!(banner(&document).cell(), Some((FixColumn::OwnRetry, Mark::Damage)));

    let (fixes, table) = as_on_the_page(&document);
    assert_eq!(fixes.failures[0].origin, Origin::RepeatedWrite);
    assert_eq!(mark_under(&table, LockFault::Pause), Mark::NoneFound);
    let retry = table.columns.iter().position(|column| *column == FixColumn::OwnRetry).unwrap();
    assert_eq!(table.shown_cell(&table.rows[1], retry).unwrap().mark(), Mark::NoneFound);
}

#[test]
fn a_single_worker_meets_a_second_one_in_every_answer() {
    let mut document = job(&[("store.data.kind", "unfenced")]);
    document.remove("worker.B").unwrap();
    let pause = FixColumn::Fault(LockFault::Pause);
    assert_eq!(banner(&document).cell().map(|(_, mark)| mark), Some(Mark::Damage));
    let (fixes, table) = as_on_the_page(&document);
    assert!(!fixes.fixes.is_empty());
    assert_eq!(first_row(&table, pause).unwrap().mark(), Mark::Damage);
    for row in &table.rows {
        let this_run = row.cells[0].as_ref().unwrap();
        let run = settled(&FixCell::run(&document, this_run.changes.as_ref().unwrap()).unwrap());
        assert_eq!(run.assessment.is_unsafe, row.fix.is_none());
    }
}

#[test]
fn the_column_of_a_crash_shows_that_it_leaves_the_lock_stuck() {
    let crash = "[{ id = 'f', kind = 'crash', on = 'A', at = '5s' }]";
    let document = job(&[("lock.ttl", "50s"), ("duration", "80s"), ("fault", crash)]);
    let (_, table) = as_on_the_page(&document);
    assert_eq!(mark_under(&table, LockFault::Crash), Mark::StuckLock);
    assert!(table.shown_columns().iter().all(|column| table.columns[*column] != FixColumn::OwnFault));
}

#[test]
fn both_tables_mark_a_lock_that_no_crash_frees() {
    let document = new(Workload::Migration, "liquibase", "checks nothing", &[]);
    let cells = LockTable::new(&document, &[LockTable::OWN], None).unwrap().column_cells();
    let crash = cells.iter().flatten().find(|cell| cell.fault == LockFault::Crash).unwrap();
    assert!(matches!(crash.mark(), Mark::StuckLock | Mark::NotDone));
    assert_eq!(mark_under(&as_on_the_page(&document).1, LockFault::Crash), crash.mark());
}

#[test]
fn no_lock_is_safe_if_the_fence_rejects_the_write_after_the_release() {
    let program =
        "[{ acquire = 'job' }, { read = 'data' }, { work = '2s' }, { release = 'job' }, { write = 'data' }]";
    let document =
        new(Workload::ReadModifyWrite, "redisson4", "checks nothing", &[("worker.A.program", program)]);
    let table = LockTable::new(&document, &["postgres-row", LockTable::OWN], Some(true)).unwrap();
    let cells = table.column_cells();
    assert!(cells.iter().flatten().map(Cell::mark).all(|mark| mark >= Mark::NotDone));
    let conclusion = table.report(&cells).conclusion();
    assert!(!conclusion.contains("stay safe") && conclusion.contains("`lint`"), "{conclusion}");
}

#[test]
fn a_check_with_which_a_pause_leaves_the_job_undone_is_not_the_first_remedy() {
    let document = fencepost_tests::case("redis", None).document;
    let (fixes, table) = as_on_the_page(&document);
    let is_undone = |row: &&FixTableRow| row.cells.iter().flatten().any(|cell| cell.mark() == Mark::NotDone);
    assert!(!is_undone(&&table.rows[1]));
    let versions = fixes.fixes.iter().find(|fix| fix.remedies[0].kind == RemedyKind::Versions).unwrap();
    assert!(versions.still_breaks.iter().any(|run| run.failure == Failure::NoProgress));
}

#[test]
fn a_scheduled_worker_that_waits_for_ever_leaves_no_cell_unknown() {
    let document = new(Workload::ScheduledJob, "shedlock", "checks nothing", &[("lock.ttl", "40s")]);
    let cells = LockTable::new(&document, &[LockTable::OWN], None).unwrap().column_cells();
    assert_eq!(
        cells.iter().flatten().filter(|cell| cell.mark() != Mark::Unknown).count(),
        LockFault::COLUMNS.len()
    );
}

#[test]
fn a_cell_without_budget_is_unknown_and_offers_a_longer_search() {
    let (fixes, table) = finished(FixSearch::of(&job(&[])).unwrap().with_budget(200_000));
    let pause = table.cell_text(&table.rows[0], 0, &fixes).unwrap();
    assert_eq!((pause.mark, pause.can_search_longer, fixes.needs_no_fix()), (Mark::Unknown, true, false));
}

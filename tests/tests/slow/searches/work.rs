//! A cell has a result for the data and one for the work, and plain runs confirm both.

use document::Document;
use document::new_document::{Incident, LockChoice, System, Workload};
use document::remedies::RemedyKind;
use explore::{FixCell, FixColumn, FixTable, FixTableRow, Fixes, LockFault, LockTable, Mark};
use fencepost_tests::documents::{changed, untitled};
use kernel::Span;
use scenario::{Availability, Data, simulate};

use super::marks::{as_on_the_page, mark_under, settled};

/// Two workers with one item, which neither renew nor send a write again.
fn job(lock: &str, changes: &[(&str, &str)]) -> Document {
    let text = r#"
        duration = "10m"
        store = [{ name = "data", kind = "unfenced" }]
        [[worker]]
        name = "A"
        renew = { automatic = false, give_up = "never", on_loss = "retry" }
        store_timeout = "10000h"
        [[worker]]
        name = "B"
        extends = "A"
        start = "45s"
    "#;
    changed(untitled(&format!("lock = {lock}\n{text}"), &[("worker.A.program", &program("15s"))]), changes)
}

fn program(work: &str) -> String {
    let item = format!("{{ items = 1, steps = [{{ work = '{work}' }}, {{ write = 'data' }}] }}");
    format!("[{{ acquire = 'job' }}, {{ read = 'data' }}, {item}, {{ release = 'job' }}]")
}

fn column(table: &FixTable, column: FixColumn) -> usize {
    table.columns.iter().position(|one| *one == column).unwrap()
}

fn row_with<'a>(kind: RemedyKind, fixes: &Fixes, table: &'a FixTable) -> &'a FixTableRow {
    let has = |fix: usize| fixes.fixes[fix].remedies.iter().any(|remedy| remedy.kind == kind);
    table.rows.iter().find(|row| row.fix.is_some_and(has)).unwrap()
}

fn availability_in(cell: &FixCell, document: &Document) -> Availability {
    let run = FixCell::run(document, cell.changes.as_ref().unwrap()).unwrap();
    simulate(&run.scenario().unwrap()).assessment.availability
}

fn compared(document: &Document, fault: LockFault) -> Mark {
    let cells = LockTable::new(document, &[LockTable::OWN], None).unwrap().column_cells();
    cells.iter().flatten().find(|cell| cell.fault == fault).unwrap().mark()
}

#[test]
fn a_restart_between_two_checks_of_the_connection_does_damage() {
    for (check, work) in [("5s", "6s"), ("3s", "10s"), ("7s", "8s")] {
        let program = format!(
            "[{{ acquire = 'job' }}, {{ read = 'data' }}, {{ repeat = 100, steps = [{{ work = '{work}' }}, {{ write = 'data', effects = 0 }}] }}]"
        );
        let leader = job(
            "{ kind = 'postgres-advisory' }",
            &[
                ("duration", "90s"),
                ("worker.A.renew", &format!("{{ every = '{check}' }}")),
                ("worker.A.on_lock_loss", "restart"),
                ("worker.A.program", &program),
                ("worker.B.start", "1s"),
            ],
        );
        for fault in [LockFault::ServerFailure, LockFault::Restart] {
            assert_eq!(compared(&leader, fault), Mark::Damage, "{check} {work}");
        }
    }
}

#[test]
fn a_partition_that_swallows_a_request_has_no_tick() {
    let document = job("{ kind = 'postgres-advisory' }", &[]);
    let (_, table) = as_on_the_page(&document);
    assert_eq!(mark_under(&table, LockFault::Partition), Mark::StuckLock);
    assert_eq!(compared(&document, LockFault::Partition), Mark::StuckLock);
    let cell = table.shown_cell(&table.rows[0], column(&table, FixColumn::Fault(LockFault::Partition)));
    assert_eq!(availability_in(cell.unwrap(), &document), Availability::Stuck);
}

#[test]
fn a_partition_that_swallows_the_grant_of_a_single_attempt_has_no_tick() {
    let skips = [("worker.A.wait", "skip"), ("worker.A.on_lost_claim", "leave")];
    let document = job("{ kind = 'dynamodb-item', ttl = '8m' }", &skips);
    let (_, table) = as_on_the_page(&document);
    assert_eq!(mark_under(&table, LockFault::Partition), Mark::NotDone);
    assert_eq!(compared(&document, LockFault::Partition), Mark::NotDone);
    let cell = table.shown_cell(&table.rows[0], column(&table, FixColumn::Fault(LockFault::Partition)));
    assert_eq!(availability_in(cell.unwrap(), &document), Availability::NoProgress);
}

#[test]
fn a_remedy_that_leaves_this_run_stuck_has_no_tick() {
    let crash = ("fault", "[{ id = 'killed', kind = 'crash', on = 'A', at = '6s' }]");
    let document = job("{ kind = 'dynamodb-item', ttl = '8m' }", &[("worker.A.wait", "skip"), crash]);
    let (fixes, table) = as_on_the_page(&document);
    let row = row_with(RemedyKind::WaitForLock, &fixes, &table);
    let cell = table.shown_cell(row, column(&table, FixColumn::ThisRun)).unwrap();
    assert_eq!((cell.mark(), availability_in(cell, &document)), (Mark::StuckLock, Availability::Stuck));
}

#[test]
fn a_second_holder_hides_no_stuck_lock_and_the_offered_lease_helps_at_every_start() {
    let changes = [
        ("duration", "2570s"),
        ("worker.A.program", &program("45s")),
        ("worker.B.start", "1s"),
        ("fault", "[{ id = 'host', kind = 'power-off', on = 'A', at = '8s' }]"),
    ];
    let document = job("{ kind = 'dynamodb-item', ttl = '40m' }", &changes);
    let (fixes, table) = as_on_the_page(&document);
    let (first, crash) = (&table.rows[0], column(&table, FixColumn::Fault(LockFault::Crash)));
    let text = table.cell_text(first, crash, &fixes).unwrap();
    assert_eq!((text.mark, text.work), (Mark::GrantedTwice, Some(Mark::StuckLock)));
    assert_eq!(availability_in(table.shown_work(first, crash).unwrap(), &document), Availability::Stuck);

    let fix = &fixes.fixes[row_with(RemedyKind::ShorterLease, &fixes, &table).fix.unwrap()];
    let fixed = document.edited(&fix.changes).unwrap();
    for start in (100..45_000).step_by(700) {
        let run = settled(&changed(fixed.clone(), &[("fault.host.at", &format!("{start}ms"))]));
        assert!(run.assessment.availability < Availability::Stuck, "{start}");
    }
}

#[test]
fn a_failed_renewal_can_be_repeated() {
    let changes = [
        ("duration", "5m"),
        ("worker.A.renew", "{ every = '30s', attempts = 1, give_up = 'never' }"),
        ("worker.A.on_lock_loss", "restart"),
        ("worker.A.program", &program("100s")),
        (
            "fault",
            "[{ id = 'blip', kind = 'partition', from = 'workers', to = 'lock', at = '29s', for = '3s' }]",
        ),
    ];
    let document = job("{ kind = 'redis', ttl = '40s' }", &changes);
    assert!(settled(&document).losses > 0);
    let (fixes, table) = as_on_the_page(&document);
    let fix = &fixes.fixes[row_with(RemedyKind::RepeatRenewal, &fixes, &table).fix.unwrap()];
    assert_eq!(settled(&document.edited(&fix.changes).unwrap()).losses, 0);
}

#[test]
fn a_late_copy_of_a_claim_leaves_no_job_unfinished() {
    let changes = [
        ("store.data.kind", "fenced-row"),
        ("worker.A.store_timeout", "1s"),
        (
            "worker.A.program",
            "[{ acquire = 'job' }, { claim = 'data' }, { work = '2s' }, { write = 'data' }]",
        ),
        ("worker.B.program", "[{ acquire = 'job' }]"),
        (
            "fault",
            "[{ id = 'late', kind = 'delay', from = 'A', to = 'data', at = '0s', for = '500ms', extra = '5s' }]",
        ),
    ];
    let run = settled(&job("{ kind = 'etcd', ttl = '20m', nodes = ['n1'] }", &changes));
    assert_eq!((run.items_done, run.verdict.unfinished), (1, 0));
}

#[test]
fn a_new_outage_meets_a_renewal_if_that_matters() {
    let consumer = |lease: &str| {
        let system = System {
            lock: LockChoice::named("message-queue").unwrap(),
            lease: lease.to_owned(),
            job: Some(Span::from_secs(240)),
            incident: Incident::Outage,
            incident_length: Some(Span::from_secs(3)),
            stops_renewing_after_error: true,
            ..System::new(Workload::QueueConsumer)
        };
        system.document().unwrap()
    };
    for lease in ["45s", "100s"] {
        let placed = Document::parse(explore::with_placed_fault(consumer(lease)).text()).unwrap();
        assert_eq!(simulate(&placed.scenario().unwrap()).assessment.data, Data::Damaged, "{lease}");
    }
    let short_pause = System {
        lock: LockChoice::named("etcd").unwrap(),
        incident: Incident::Pause,
        incident_length: Some(Span::from_secs(1)),
        ..System::new(Workload::Job)
    };
    let harmless = short_pause.document().unwrap();
    assert_eq!(explore::with_placed_fault(harmless.clone()).text(), harmless.text());
}

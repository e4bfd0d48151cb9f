//! `compare`, `fix` and `tolerances` find the known flaws of some designs, and no remedy costs a store its work.
//! `cargo xtask test laws` examines many more documents.

use document::Document;
use document::model::{FaultKind, Scenario};
use document::new_document::{LockChoice, STORES, System, Workload};
use document::remedies::RemedyKind;
use explore::{
    Bounds, Cell, CounterexampleSearch, Effort, FailedRun, Failure, Figure, Fix, FixSearch, Fixes, Limit,
    LockFault, LockTable, Origin, Purpose, ToleranceSearch,
};
use fencepost_tests::documents::new;
use scenario::facts::WriteKind;
use scenario::{Data, Trial, topology};

use super::designs::{Flawed, flawed_by_other_faults};
use crate::assessment::laws::DOCUMENTS;
use crate::sampling;
use crate::worlds::draw::{Kind, draw};

/// Returns a sample of the stories and cases, of the documents of `new`, and of generated ones.
pub(crate) fn sample(quick: u64) -> Vec<(String, Document)> {
    let mut all = DOCUMENTS.clone();
    let mut of_new = Vec::new();
    for (workload, lock) in
        Workload::ALL.iter().flat_map(|workload| LockChoice::all().iter().map(move |lock| (workload, lock)))
    {
        for store in STORES {
            let mut system = System::new(*workload);
            (system.lock, system.store) = (lock, store);
            of_new.push(system);
        }
    }
    for system in sampling::choose(of_new, sampling::sample(60, 600)) {
        all.extend(system.document().map(|document| (format!("{system:?}"), document)));
    }
    for seed in sampling::seeds(60) {
        all.push((format!("seed {seed}"), Document::parse(&draw(seed, Kind::Any).text).unwrap()));
    }
    let count = sampling::sample(quick, all.len() as u64 / 8);
    sampling::choose(all, count)
}

/// Returns the document with one fault of these kinds that damages the data, other than by a repeated write.
pub(super) fn damaged_by(document: &Document, kinds: &[FaultKind]) -> Option<Document> {
    let bounds =
        Bounds { faults: 1, kinds: kinds.to_vec(), budget: if sampling::is_deep() { 600 } else { 200 } };
    let mut search = CounterexampleSearch::new(document, bounds).ok()?.with_budget(10_000_000);
    while !search.advance(u64::MAX) {}
    let answer = search.answer();
    if !answer.has_flaw {
        return None;
    }
    let found = answer.result.found?.document;
    (Trial::new(&found.scenario().unwrap()).judge().assessment.data == Data::Damaged).then_some(found)
}

pub(crate) fn own_cell(document: &Document, fault: LockFault) -> Option<Cell> {
    let mut search = LockTable::new(document, &[LockTable::OWN], None).ok()?.rows[0].search(fault);
    search.advance(u64::MAX);
    search.result()
}

/// Returns the column of the last fault of a document.
fn column(document: &Document) -> LockFault {
    let scenario = document.scenario().unwrap();
    let Some(fault) = scenario.fault.iter().rfind(|fault| fault.enabled()) else { return LockFault::Pause };
    let hits_server = document
        .get(&format!("fault.{}.on", fault.id()))
        .is_some_and(|on| scenario.lock.nodes().contains(&on));
    match fault.kind() {
        FaultKind::Pause => LockFault::Pause,
        FaultKind::Delay => LockFault::DelayedWrite,
        FaultKind::Partition => LockFault::Partition,
        FaultKind::ClockJump => LockFault::ClockJump,
        FaultKind::Crash if hits_server => LockFault::ServerFailure,
        _ => LockFault::Crash,
    }
}

fn fixes(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap().with_budget(FixSearch::STEPS_MAX / 2);
    while !search.advance(u64::MAX) {}
    search.result()
}

fn risk_of_jump(document: &Document) -> Option<Limit> {
    let search = ToleranceSearch::of_figures(document, &[Figure::RiskClockJump], Effort::Full).ok()?;
    Some(search.finish().figures[0].limit)
}

/// Returns the stores that accept an item in the settled run without faults.
fn served(document: &Document) -> Vec<String> {
    let calm = Scenario { fault: Vec::new(), ..document.scenario().unwrap() };
    let (facts, topology) = (Trial::new(&calm).settle_with_facts().1, topology::plan(&calm).0);
    let items =
        facts.writes.iter().filter(|write| write.accepted && matches!(write.kind, WriteKind::Item { .. }));
    items.map(|write| topology.name(write.store).to_owned()).collect()
}

mod laws {
    use super::*;

    #[test]
    fn no_remedy_costs_a_store_its_work() {
        let (mut offered, mut wrong) = (0, Vec::new());
        for (name, document) in sample(4) {
            let (found, before) = (fixes(&document), served(&document));
            for fix in &found.fixes {
                offered += 1;
                let mut fixed = document.clone();
                fix.apply(&mut fixed).unwrap();
                let after = served(&fixed);
                if before.iter().any(|store| !after.contains(store)) {
                    wrong.push(format!("{name}: with {}, a store gets no work", fix.name()));
                }
            }
        }
        assert!(wrong.is_empty() && offered > 0, "{wrong:#?}");
    }
}

#[test]
fn every_answer_finds_the_clock_jump_the_restart_or_the_failover_that_damages_a_design() {
    let mut still_damaged = Vec::new();
    for Flawed { name, kind, document, .. } in flawed_by_other_faults() {
        let found = damaged_by(&document, &[kind]).unwrap();
        assert_eq!(own_cell(&document, column(&found)).unwrap().data, Data::Damaged, "{name}");
        if kind == FaultKind::ClockJump {
            assert!(matches!(risk_of_jump(&document), Some(Limit::At(_))), "{name}");
        }
        let remedies = fixes(&document);
        assert_eq!(remedies.failures.first().map(|run| run.failure), Some(Failure::Damage), "{name}");
        // An answer shows the first remedy of each purpose.
        assert!(!remedies.fixes.is_empty(), "{name}");
        for shown in Purpose::ALL.iter().filter_map(|purpose| remedies.with_purpose(*purpose).next()) {
            let mut fixed = document.clone();
            shown.apply(&mut fixed).unwrap();
            if damaged_by(&fixed, &[kind]).is_some() {
                still_damaged.push((name, shown.purpose(&remedies)));
                let admits_damage =
                    |run: &FailedRun| (run.origin, run.failure) == (Origin::Remains, Failure::Damage);
                assert!(shown.still_breaks.iter().any(admits_damage), "{name}: {}", shown.name());
            }
        }
    }
    // A known weakness of `fix`: another clock jump defeats the remedy that it shows first for this design.
    assert_eq!(still_damaged, [("a margin of 2 min", Purpose::Prevent)]);
}

#[test]
fn a_cell_of_the_own_row_names_a_fault_that_is_not_its_columns() {
    let changes = [
        ("lock.ttl", "5s"),
        ("worker.A.program.2.work", "200ms"),
        ("worker.B.start", "100ms"),
        ("worker.A.store_timeout", "1s"),
    ];
    let update = new(Workload::ReadModifyWrite, "node-redlock", "checks nothing", &changes);
    let [pause, partition] =
        [LockFault::Pause, LockFault::Partition].map(|fault| own_cell(&update, fault).unwrap());
    assert_eq!([pause.data, partition.data], [Data::Damaged; 2]);
    assert_eq!([&pause, &partition].map(|cell| cell.other_fault().is_some()), [false, true]);
    assert_eq!(partition.run.get("fault.0.to").as_deref(), Some("others"));
}

#[test]
fn the_own_row_shows_the_flaws_of_the_program_as_it_is() {
    use LockFault::{ClockJump, Crash, Partition, Pause};
    use Workload::{Job, QueueConsumer, ScheduledJob};
    let claims =
        "[{ acquire = 'job' }, { claim = 'data' }, { work = '2s' }, { write = 'data' }, { release = 'job' }]";
    let fenced =
        |key, value| new(Job, "postgres-row", "fencing", &[("worker.A.program", claims), (key, value)]);
    let consumer = new(QueueConsumer, "sqs-consumer", "without idempotency", &[]);
    let with_keys = |retention| {
        new(
            QueueConsumer,
            "sqs-consumer",
            "with idempotency",
            &[("store.api.idempotency.retention", retention)],
        )
    };
    for (name, document, fault, expected) in [
        ("crash before the acknowledgement", consumer.clone(), Crash, Data::Damaged),
        ("lost acknowledgement", consumer, Partition, Data::Damaged),
        (
            "period that runs twice",
            new(ScheduledJob, "etcd", "checks nothing", &[]),
            ClockJump,
            Data::Damaged,
        ),
        ("keys of 5 min", with_keys("5m"), Pause, Data::Damaged),
        ("unique key", new(QueueConsumer, "sqs-consumer", "unique key", &[]), Pause, Data::Intact),
        ("fence of 10 min", fenced("store.data.fence_ttl", "10m"), Pause, Data::Damaged),
        ("check in two steps", fenced("store.data.check_gap", "50ms"), Pause, Data::Damaged),
        ("sound fence", fenced("store.data.check_gap", "0s"), Pause, Data::Intact),
    ] {
        let cell = own_cell(&document, fault).unwrap();
        assert_eq!(cell.data, expected, "{name}");
        assert_eq!(Trial::new(&cell.run.scenario().unwrap()).judge().assessment.data, expected, "{name}");
    }
}

#[test]
fn every_answer_names_a_lifetime_that_no_fault_outlasts() {
    for (store, is_named) in [("with idempotency", true), ("unique key", false)] {
        let document = new(Workload::QueueConsumer, "sqs-consumer", store, &[]);
        let mut search =
            CounterexampleSearch::new(&document, Bounds { budget: 50, ..Bounds::default() }).unwrap();
        while !search.advance(u64::MAX) {}
        let table = LockTable::new(&document, &[LockTable::OWN], None).unwrap();
        let found = fixes(&document);
        assert!(found.needs_no_fix());
        for text in
            [search.answer().sentence(), table.report(&table.column_cells()).conclusion(), found.headline()]
        {
            assert_eq!(text.contains("24 h"), is_named, "{text}");
        }
    }
}

#[test]
fn a_harmless_run_gets_protections_that_are_no_check_of_the_lease() {
    let found = fixes(&System::new(Workload::Job).document().unwrap());
    let checks_at_store = |fix: &Fix| fix.changes.iter().any(|change| change.path.starts_with("store."));
    let checks_lease =
        |fix: &Fix| fix.remedies.iter().any(|remedy| remedy.kind == RemedyKind::CheckBeforeWrite);
    let protections: Vec<_> =
        found.recommended(Purpose::Protect).map(|fix| (checks_at_store(fix), checks_lease(fix))).collect();
    assert_eq!(protections, [(true, false); 3], "{}", found.summary());
}

#[test]
fn the_own_row_tries_a_partition_within_an_acquisition() {
    let document = fencepost_tests::case("postgres-advisory", Some("died-pooled")).document;
    assert!(damaged_by(&document, &[FaultKind::Partition]).is_some());
    assert_ne!(own_cell(&document, LockFault::Partition).unwrap().data_text(), "intact");
}

//! Remedies that an engineer can deploy on the store and the lock of a document.

use document::Document;
use document::model::StoreKind;
use document::new_document::Workload;
use document::remedies::RemedyKind as Kind;
use explore::{Failure, Fix, FixSearch, Origin};
use fencepost_tests::documents::new;
use fencepost_tests::remedies::best_protection;
use scenario::{Availability, Data, simulate};

use super::{changed, finished, listed, settled};

const PLAIN: &str = "checks nothing";

fn has(fix: &Fix, kind: Kind) -> bool {
    fix.remedies.iter().any(|remedy| remedy.kind == kind)
}

fn applies(document: &Document, kind: Kind) -> Option<Document> {
    Some(changed(document, &document.remedy(&document.scenario().unwrap(), kind, None)?.changes))
}

/// Returns a consumer that charges a card and saves an order, and that is slower than its visibility timeout.
fn checkout(kind_of_orders: &str) -> Document {
    let stores = format!(
        "[{{ name = 'cards', kind = 'external-api', idempotency = {{ retention = '24h' }} }}, \
         {{ name = 'orders', kind = '{kind_of_orders}' }}]"
    );
    let program =
        "[{ acquire = 'm' }, { work = '45s' }, { write = 'cards' }, { write = 'orders' }, { release = 'm' }]";
    let changes = [("store", stores.as_str()), ("worker.A.program", program), ("duration", "140s")];
    new(Workload::QueueConsumer, "sqs-consumer", PLAIN, &changes)
}

#[test]
fn a_queue_gets_a_unique_key_and_no_fence() {
    let fixes = listed(&checkout("unfenced")).fixes;
    let kinds: Vec<_> = fixes.iter().map(|fix| fix.remedies.last().unwrap().kind).collect();
    assert_eq!(kinds, [Kind::LongerLease, Kind::ReadProgress, Kind::Renew, Kind::UniqueKey]);
    assert!(fixes.iter().all(|fix| !has(fix, Kind::Fence)));
}

#[test]
fn a_store_that_rejects_every_write_is_no_progress_even_if_the_workers_go_on() {
    for reaction in ["stop", "restart"] {
        let mut document = checkout("fenced-row");
        document.set("worker.A.on_rejected_write", reaction).unwrap();
        let run = simulate(&document.scenario().unwrap());
        assert_eq!(run.assessment.availability, Availability::NoProgress, "{reaction}");
        assert!(run.focus.summary.contains("orders"), "{}", run.focus.summary);
    }
}

#[test]
fn a_remedy_fits_the_store() {
    let job = new(Workload::Job, "redis", PLAIN, &[]);
    let kind_after = |name: &str, kind| {
        let mut document = job.clone();
        document.rename_process("data", name).unwrap();
        Some(applies(&document, kind)?.scenario().unwrap().store[0].kind())
    };
    let kinds = |name| [Kind::Fence, Kind::Versions, Kind::UniqueKey].map(|kind| kind_after(name, kind));
    assert_eq!(
        kinds("db"),
        [StoreKind::FencedRow, StoreKind::VersionedRow, StoreKind::ExternalApi].map(Some)
    );
    assert_eq!(kinds("S3"), [None, Some(StoreKind::S3Manifest), None]);
    assert_eq!(kinds("cluster"), [None, Some(StoreKind::VersionedRow), None]);
    // A unique key would drop the second update.
    assert_eq!(applies(&new(Workload::ReadModifyWrite, "redis", PLAIN, &[]), Kind::UniqueKey), None);
    let fenced = new(Workload::Job, "postgres-row", "fencing", &[("store.data.fence_ttl", "1m")]);
    let keys = applies(&fenced, Kind::UniqueKey)
        .unwrap()
        .scenario()
        .unwrap()
        .store
        .remove(0)
        .durations()
        .idempotency;
    assert!(keys.unwrap().never_expires());
}

#[test]
fn a_scenario_without_a_failure_gets_the_fault_that_would_do_damage() {
    let document = new(Workload::Job, "postgres-row", PLAIN, &[]);
    let fixes = listed(&document);
    assert!(!fixes.needs_no_fix());
    let exposed = changed(&document, &fixes.failures[0].changes);
    assert_eq!(settled(&exposed).assessment.data, Data::Damaged);
    assert!(has(best_protection(&fixes), Kind::Fence));
    assert_eq!(settled(&changed(&exposed, &best_protection(&fixes).changes)).assessment.data, Data::Intact);
}

#[test]
fn a_claim_in_two_steps_gets_the_atomic_one_without_a_new_risk() {
    for (at, place) in [("1500us", 0), ("3.2s", 1)] {
        let fault = format!("[{{ id = 'f', kind = 'power-off', on = 'A', at = '{at}' }}]");
        let changes =
            [("lock.ttl", "90s"), ("lock.claim", "set-then-expire"), ("duration", "140s"), ("fault", &fault)];
        let fixes = finished(FixSearch::of(&new(Workload::Job, "redis", PLAIN, &changes)).unwrap());
        let fix = fixes.with_purpose(explore::Purpose::Prevent).nth(place).unwrap();
        assert!(has(fix, Kind::AtomicClaim), "{at}: {}", fix.name());
        assert_eq!(fixes.failures[fix.repairs].failure, Failure::Stuck);
        let mut with_claim = fixes.fixes.iter().filter(|fix| has(fix, Kind::AtomicClaim));
        let adds_no_risk = |fix: &Fix| fix.still_breaks.iter().all(|run| run.origin != Origin::New);
        assert!(with_claim.all(|fix| fix.other_faults > 0 && adds_no_risk(fix)), "{at}");
    }
}

#[test]
fn a_lost_grant_is_repaired_by_independent_servers() {
    let failover =
        "[{ id = 'f', kind = 'failover', at = { after = 'A acquires', plus = '50ms' }, for = '40s' }]";
    let changes = [
        ("lock.ttl", "5m"),
        ("worker.A.program.2.steps.0.work", "2m"),
        ("fault", failover),
        ("duration", "5m"),
    ];
    let document = new(Workload::Job, "redis-replicated", PLAIN, &changes);
    let data = |document: &Document| settled(document).assessment.data;
    assert_eq!(
        [&document, &applies(&document, Kind::Redlock).unwrap()].map(data),
        [Data::Damaged, Data::Intact]
    );
}

#[test]
fn a_longer_hold_comes_with_a_release_that_checks_the_owner() {
    let changes = [("worker.A.program.2.work", "45s"), ("duration", "3m")];
    let fixes = listed(&new(Workload::ReadModifyWrite, "redis", PLAIN, &changes)).fixes;
    for kind in [Kind::Renew, Kind::LongerLease] {
        assert!(has(fixes.iter().find(|fix| has(fix, kind)).unwrap(), Kind::AtomicRelease), "{kind:?}");
    }
}

#[test]
fn a_compare_and_set_that_takes_the_old_write_does_no_damage_even_if_the_job_fails() {
    let pause = "[{ id = 'p', kind = 'pause', on = 'A', at = '1.5s', for = '4s' }]";
    let program = "[{ acquire = 'job' }, { read = 'data' }, { items = 3, steps = [{ work = '2s' }, { write = 'data' }] }, { release = 'job' }]";
    for store in ["version column", "If-Match"] {
        for (reaction, stalls) in [("restart", false), ("stop", true)] {
            let name = if store == "If-Match" { "bucket" } else { "data" };
            let changes = [
                ("lock.ttl", "4s"),
                ("worker.A.program", &program.replace("data", name)),
                ("worker.A.renew", "{ automatic = true }"),
                ("worker.A.on_lock_loss", "ignore"),
                ("worker.B.on_rejected_write", reaction),
                ("fault", pause),
            ];
            let mut document = new(Workload::Job, "postgres-row", store, &changes);
            document
                .set("worker.B.program", &program.replace("data", name).replace("items = 3", "items = 4"))
                .unwrap();
            let run = settled(&document);
            assert!(run.verdict.corrupting > 0 && run.verdict.valid_rejected > 0, "{store}: {run:?}");
            assert_eq!(run.assessment.data, Data::Intact, "{store}, {reaction}");
            assert_eq!(
                run.assessment.availability == Availability::NoProgress,
                stalls,
                "{store}, {reaction}"
            );
        }
    }
}

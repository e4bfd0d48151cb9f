//! Offers of another size, target or start for a fault that does little.

use document::Document;
use document::model::FaultKind;
use explore::fault_offer;
use scenario::Data;

use crate::common::{run, story};
use crate::common_faults::{calm, differs};

const FIRST: &str = "kleppmann-gc-pause";

/// Adds a fault to the first story without its pause. Returns the offered document and the id of its fault.
fn offered(kind: FaultKind, on: &str, at: &str, length: &str) -> (Document, String) {
    let mut document = calm(FIRST);
    let id = document.add_fault(kind, on, at.parse().unwrap(), length.parse().unwrap()).unwrap();
    assert_eq!(run(&document).assessment.data, Data::Intact);
    let offer = fault_offer(&document, &run(&document), &id).unwrap();
    assert_eq!(offer.document.scenario().unwrap().fault.len(), 1);
    (offer.document, offer.fault)
}

#[test]
fn a_harmless_pause_gets_the_size_the_target_or_the_start_that_does_damage() {
    for (on, at, length, keeps_start) in
        [("W1", "1s", "1s", true), ("W2", "1s", "1s", true), ("W1", "15s", "1s", false)]
    {
        let (document, id) = offered(FaultKind::Pause, on, at, length);
        let key = |key: &str| document.get(&format!("fault.{id}.{key}")).unwrap();
        assert_eq!(run(&document).assessment.data, Data::Damaged, "{on} at {at}");
        assert_eq!((key("on"), key("at") == at), ("W1".to_owned(), keeps_start), "{on} at {at}");
    }
}

#[test]
fn a_short_partition_gets_a_size_that_changes_the_run() {
    let mut long_job = calm("billing");
    let id = long_job
        .add_fault(FaultKind::Partition, "A", "2s".parse().unwrap(), "100ms".parse().unwrap())
        .unwrap();
    let offer = fault_offer(&long_job, &run(&long_job), &id).unwrap();
    assert!(differs(&run(&long_job), &run(&offer.document)));
}

#[test]
fn a_long_failover_of_one_redis_server_becomes_a_quick_restart() {
    let mut redis = calm("redis");
    let id =
        redis.add_fault(FaultKind::Failover, "A", "2s".parse().unwrap(), "15s".parse().unwrap()).unwrap();
    assert_eq!(run(&redis).assessment.data, Data::Intact);
    let offer = fault_offer(&redis, &run(&redis), &id).unwrap();
    assert_eq!(offer.document.get(&format!("fault.{id}.for")).as_deref(), Some("100ms"));
    assert!(run(&offer.document).verdict.concurrent_work > run(&redis).verdict.concurrent_work);
}

#[test]
fn a_fault_that_makes_a_write_stale_gets_no_offer() {
    for store in ["unfenced", "fenced-row"] {
        let document = story(FIRST, &[("store.storage.kind", store)]);
        assert_eq!(fault_offer(&document, &run(&document), "gc"), None);
    }
}

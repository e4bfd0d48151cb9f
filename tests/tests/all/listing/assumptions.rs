//! A good result names the defaults and the read on which it rests, and no others.

use document::Document;
use document::new_document::Workload;
use fencepost_tests::documents::new;
use scenario::listing::assumptions;

use super::design;

const LONG_HANDLER: [(&str, &str); 3] = [
    ("lock", "{ kind = 'message-queue', ttl = '30s' }"),
    ("duration", "3m"),
    (
        "worker.W1.program",
        "[{ acquire = 'job' }, { work = '45s' }, { write = 'billing' }, { release = 'job' }]",
    ),
];

/// Returns the last keys of the paths that the assumptions change.
fn keys(document: &Document) -> Vec<String> {
    let changes =
        assumptions(document, &document.scenario().unwrap()).into_iter().flat_map(|one| one.changes);
    changes.map(|change| change.path.rsplit('.').next().unwrap().to_owned()).collect()
}

#[test]
fn a_long_handler_rests_on_renewals_or_on_stopping_in_time() {
    let mut document = design(&LONG_HANDLER);
    assert_eq!(keys(&document), ["automatic", "give_up", "on_loss"]);
    document.set("worker.W1.renew.automatic", "false").unwrap();
    assert_eq!(keys(&document), ["give_up", "on_loss"]);
    document.set("worker.W1.renew.automatic", "true").unwrap();
    assert_eq!(keys(&document), [""; 0], "a stated key is no assumption");
}

#[test]
fn a_short_job_rests_only_on_its_read() {
    assert_eq!(keys(&design(&[])), ["program"]);
    let with_keys = [("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "24h")];
    assert_eq!(keys(&design(&with_keys)), [""; 0]);
}

#[test]
fn a_damaged_run_has_none() {
    let mut document = design(&LONG_HANDLER);
    document.set("worker.W1.client", "sqs-consumer").unwrap();
    assert_eq!(keys(&document), [""; 0]);
}

#[test]
fn a_long_job_rests_on_the_renewals_of_its_library() {
    let changes = [("worker.A.program.1.work", "50s"), ("duration", "3m")];
    assert_eq!(keys(&new(Workload::QueueConsumer, "bullmq", "checks nothing", &changes)), ["automatic"]);
}

#[test]
fn a_harmless_jump_of_a_worker_rests_on_the_clock_of_the_database() {
    let jump = "[{ id = 'f', kind = 'clock-jump', on = 'B', at = '3s', by = '5m' }]";
    let keys = keys(&new(Workload::Job, "postgres-row", "checks nothing", &[("fault", jump)]));
    assert!(keys.contains(&"timestamps".to_owned()), "{keys:?}");
}

#[test]
fn a_harmless_lost_grant_rests_on_a_short_job() {
    let failover =
        "[{ id = 'f', kind = 'failover', at = { after = 'A acquires', plus = '50ms' }, for = '40s' }]";
    let changes = [("fault", failover), ("lock.down_after", "30s")];
    let document = new(Workload::Job, "redis-replicated", "checks nothing", &changes);
    let mut longer = document.clone();
    for change in assumptions(&document, &document.scenario().unwrap()).pop().unwrap().changes {
        longer.set(&change.path, &change.value).unwrap();
    }
    let job = |document: &Document| document.job(&document.scenario().unwrap(), "A");
    assert!(job(&longer) > job(&document));
    assert!(scenario::simulate(&longer.scenario().unwrap()).verdict.duplicates > 0);
}

#[test]
fn a_run_that_needs_a_retry_rests_on_the_attempts_of_its_library() {
    let outage = |length: &str| {
        format!("[{{ id = 'f', kind = 'partition', from = 'A', to = 'lock', at = '9s', for = '{length}' }}]")
    };
    let with = |fault: &str, stated: &[(&str, &str)]| {
        let changes = [("fault", fault), ("worker.A.program.2.steps.0.work", "90s"), ("duration", "4m")];
        keys(&new(Workload::Job, "redisson", "checks nothing", &[&changes, stated].concat()))
    };
    let key = "max_failures".to_owned();
    assert!(with(&outage("5s"), &[]).contains(&key));
    assert!(!with(&outage("500ms"), &[]).contains(&key));
    assert!(!with(&outage("5s"), &[("worker.A.renew.max_failures", "4")]).contains(&key));
}

//! The parts of a library's sample that depend on the lock service that it uses.

use document::model::{Client, Lock};

/// Returns the line of `patroni.yml` that names the lock service.
pub(super) fn patroni_dcs(lock: &Lock) -> &'static str {
    match lock {
        Lock::Consul(_) => "consul: {host: \"localhost:8500\"}",
        Lock::Zookeeper(_) => "zookeeper: {hosts: [\"localhost:2181\"]}",
        Lock::Kubernetes(_) => "kubernetes: {namespace: default, labels: {application: patroni}}",
        _ => "etcd3: {hosts: [\"localhost:2379\"]}",
    }
}

/// Returns true if the worker renews, and ShedLock's `KeepAliveLockProvider` accepts its provider and its lease.
pub(super) fn has_keep_alive(client: &Client<'_>) -> bool {
    let settings = client.settings();
    client.renews
        && !matches!(*client.lock, Lock::DynamodbItem(_))
        && client.rejection(&settings, &settings).is_none()
}

pub(super) fn shedlock_provider(lock: &Lock) -> &'static str {
    match lock {
        Lock::Redis(_) | Lock::RedisReplicated(_) => include_str!("../../../../code/shedlock/redis.java"),
        Lock::DynamodbItem(_) => include_str!("../../../../code/shedlock/dynamodb.java"),
        _ => include_str!("../../../../code/shedlock/jdbc.java"),
    }
}

/// Returns true if ShedLock's sample checks the owner in a release. With Redis, it follows the worker.
pub(super) const fn shedlock_checks_owner(lock: &Lock, worker_checks: bool) -> bool {
    match lock {
        Lock::Redis(_) => worker_checks,
        Lock::DynamodbItem(_) => false,
        _ => true,
    }
}

//! Edits of the remedies that switch a setting.

use kernel::Span;
use locks::Replicas;

use super::RemedyKind as Kind;
use super::edits::{Edits, rounded_down, text};
use crate::model::{
    Anchor, Client, FailureAction, Fault, Feature, GiveUp, Scenario, Store, StoreCheck, TimeoutAction, Wait,
    Worker,
};
use format::base::{FaultKey, HostKey, LockKey, Owner, Path, StoreKey, SweeperKey, WorkerKey};
use format::syntax::value::Value;

/// Returns true if the lock service issues no tokens, or a client library does not pass them on.
pub fn has_no_token(scenario: &Scenario) -> bool {
    scenario.worker.iter().any(|worker| worker.lacks_token()) || !scenario.lock.issues_tokens()
}

/// Gives each [risky setting](crate::risks) of this remedy its safe value.
pub(super) fn risks(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    let of_workers: Vec<_> = scenario.worker.iter().map(|worker| scenario.worker_risks(worker)).collect();
    let mut keys = Vec::new();
    for risk in of_workers.iter().flatten().filter(|risk| risk.safe_value(kind).is_some()) {
        if !keys.contains(&risk.key) {
            keys.push(risk.key);
        }
    }
    for key in keys {
        edits.each_worker(WorkerKey(key), &|client| {
            let own =
                &of_workers[scenario.worker.iter().position(|worker| worker.name == client.worker.name)?];
            own.iter()
                .filter(|risk| risk.key == key)
                .find_map(|risk| risk.safe_value(kind))
                .map(str::to_owned)
        });
    }
    match scenario.lock_risks().iter().find_map(|risk| Some((risk.key, risk.safe_value(kind)?))) {
        Some((key, "")) => edits.unset(&Path::lock(LockKey(key))),
        Some((key, safe)) => edits.lock(LockKey(key), safe),
        None => {}
    }
    for store in &scenario.store {
        for risk in store.risks() {
            if let Some(safe) = risk.safe_value(kind) {
                edits.stores(StoreKey(risk.key), safe, &|other| other.name == store.name);
            }
        }
    }
    Some(())
}

/// Lets the server's clock end a lease. A margin for the workers' clocks goes with them.
pub(super) fn one_clock(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    risks(kind, edits)?;
    if edits.changes.iter().any(|change| change.target().is(LockKey::TIMESTAMPS)) {
        edits.unset(&Path::lock(LockKey::CLOCK_MARGIN));
    }
    Some(())
}

/// Lets a grant wait for all replicas, or for a quorum.
pub(super) fn all_replicas(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    if let Some(replicas) = scenario.lock.replicas()
        && scenario.lock_risks().iter().any(|risk| risk.safe_value(kind).is_some())
    {
        outlast_lag(edits, replicas);
        if scenario.lock.is_on(LockKey::WAIT_ONLY_CONNECTED) {
            edits.lock(LockKey::WAIT_ONLY_CONNECTED, "false");
        }
    }
    risks(kind, edits)
}

pub(super) fn lock(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let lock = &edits.scenario.lock;
    let (key, value, applies): (_, &str, _) = match kind {
        Kind::WaitForReplica
            if let Some(replicas) = lock.replicas()
                && lock.has_key(LockKey::WAIT_TIMEOUT)
                && replicas.wait != 1 =>
        {
            outlast_lag(edits, replicas);
            (LockKey::WAIT, "1", true)
        }
        Kind::Checkpoints if lock.offers(kind) => {
            let every =
                rounded_down(lock.ttl().0.scaled(1, 10)).clamp(Span::from_secs(1), Span::from_secs(300));
            (
                LockKey::CHECKPOINT,
                &format!("{{ every = \"{}\" }}", text(every)),
                !lock.is_on(LockKey::CHECKPOINT),
            )
        }
        Kind::Counter if lock.offers(kind) => (
            LockKey::TOKEN,
            "counter",
            has_no_token(edits.scenario) && !edits.scenario.worker.iter().any(|worker| worker.lacks_token()),
        ),
        Kind::Etcd if lock.offers(kind) || has_no_token(edits.scenario) && !lock.is_queue() => {
            return etcd(edits);
        }
        Kind::ConnectionLock if lock.offers(kind) => {
            // A product that names this remedy has a replacement for its own lock.
            let scenario = edits.scenario;
            let is_replaced = |worker: &&Worker| {
                Client::of(scenario, worker).named_remedy(kind).is_some_and(|named| !named.name.is_empty())
            };
            for worker in scenario.worker.iter().filter(is_replaced) {
                edits.unset(&Path::worker(&worker.name, WorkerKey::CLIENT));
            }
            (LockKey::KIND, "postgres-advisory", true)
        }

        _ => return None,
    };
    applies.then(|| edits.lock(key, value))
}

/// Lets a grant wait until a replica that lags has answered, and the request around it until that wait has ended.
fn outlast_lag(edits: &mut Edits<'_>, replicas: Replicas) {
    const ROOM: Span = Span::from_millis(500);
    let wait_timeout = replicas.wait_timeout.max(replicas.lag + ROOM);
    if wait_timeout > replicas.wait_timeout && edits.scenario.lock.has_key(LockKey::WAIT_TIMEOUT) {
        edits.lock(LockKey::WAIT_TIMEOUT, &text(wait_timeout));
    }
    edits.workers(WorkerKey::RENEW_TIMEOUT, &text(wait_timeout + ROOM), &|client| {
        client.timeout <= wait_timeout
    });
}

fn etcd(edits: &mut Edits<'_>) -> Option<()> {
    let lock = &edits.scenario.lock;
    edits.lock(LockKey::KIND, "etcd");
    // Faults can refer to servers that the other service has by default.
    if edits.document.at(&Path::lock(LockKey::NODES)).is_none() && !lock.nodes().is_empty() {
        let nodes = lock.nodes().iter().cloned().map(Value::String).collect();
        edits.lock(LockKey::NODES, &Value::Array(nodes).to_string());
    }
    if edits.document.at(&Path::lock(LockKey::TTL)).is_none() && lock.ttl().0 > Span::ZERO {
        edits.lock(LockKey::TTL, &text(lock.ttl().0));
    }
    edits.workers(WorkerKey::CLIENT, "etcd-mutex", &|client| client.preset().is_some());
    Some(())
}

/// Replaces a primary and its replicas by independent servers. A failover becomes the crash of the first one.
pub(super) fn redlock(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    const SERVERS: usize = 5;
    let scenario = edits.scenario;
    let mut nodes = scenario.lock.offers(kind).then(|| scenario.lock.nodes().to_vec())?;
    for name in (1..).map(|nth| format!("n{nth}")) {
        if nodes.len() >= SERVERS {
            break;
        }
        if !nodes.contains(&name) && !edits.document.is_name_taken(&name) {
            nodes.push(name);
        }
    }
    let nodes = Value::Array(nodes.into_iter().map(Value::String).collect());
    let lock = Path::table(Owner::Lock, "");
    edits.set(
        &lock,
        &format!("{{ kind = \"redlock\", nodes = {nodes}, ttl = \"{}\" }}", scenario.lock.stated_ttl()),
    );
    for failover in scenario.fault.iter().filter(|fault| matches!(fault, Fault::Failover(_))) {
        edits.set(&Path::fault(failover.id(), FaultKey::KIND), "crash");
        edits.set(&Path::fault(failover.id(), FaultKey::ON), scenario.lock.nodes().first()?);
    }
    Some(())
}

pub(super) fn worker(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    match kind {
        Kind::OwnIdentity => own_name(edits, WorkerKey::IDENTITY, |worker| worker.identity.as_ref()),
        Kind::OwnAddress
            if scenario.store.iter().any(|store| store.properties().check == StoreCheck::Reservation) =>
        {
            own_name(edits, WorkerKey::ADDRESS, |worker| worker.address.as_ref().or(worker.host.as_ref()));
        }
        Kind::Renew | Kind::StopOnLoss | Kind::StopAtFirstError if scenario.lock.never_expires() => {
            return None;
        }
        Kind::Renew => {
            edits.workers(WorkerKey::RENEW_AUTOMATIC, "true", &|client| !client.renews);
            // Without a lease, the only purpose is to notice a lost connection.
            edits.workers(WorkerKey::RENEW_ON_LOSS, "report", &|client| {
                !client.renews && client.ttl == Span::ZERO && client.hides_loss()
            });
        }
        Kind::FixedLease => edits.workers(WorkerKey::RENEW_AUTOMATIC, "false", &|client| {
            client.renews && client.work_under_lock() < client.ttl && client.named_remedy(kind).is_some()
        }),
        Kind::ReleaseOnExit => {
            let keeps = |client: &Client<'_>| client.worker.release_on_terminate == Some(false);
            edits.workers(WorkerKey::RELEASE_ON_TERMINATE, "true", &keeps);
            if scenario.lock.has(Feature::OneReleaseSetting) {
                edits.workers(WorkerKey::RENEW_RELEASE_ON_GIVE_UP, "true", &keeps);
            }
        }
        Kind::StopOnLoss => return risks(kind, edits),
        Kind::NoSidecar => {
            for worker in &scenario.worker {
                edits.unset(&Path::worker(&worker.name, WorkerKey::SIDECAR));
            }
        }
        Kind::AcquireAgain => {
            edits.workers(WorkerKey::ON_LOCK_LOSS, "restart", &|client| {
                client.worker.on_lock_loss != Some(FailureAction::Restart)
            });
            if !scenario.store.iter().all(Store::checks_nothing) {
                edits.workers(WorkerKey::ON_REJECTED_WRITE, "restart", &|client| {
                    matches!(client.worker.on_rejected_write, None | Some(FailureAction::Stop))
                });
            }
        }
        Kind::ReadBeforeRetry => {
            edits.workers(WorkerKey::ON_STORE_TIMEOUT, "read-first", &|Client { worker, .. }| {
                worker.on_store_timeout != Some(TimeoutAction::ReadFirst) && !worker.jobs().is_empty()
            })
        }
        Kind::WaitForLock => edits.each_worker(WorkerKey::WAIT, &|client| {
            let every = text(rounded_down(client.ttl.scaled(1, 100)).max(Span::from_secs(1)));
            (client.worker.wait == Some(Wait::Skip)).then(|| format!("{{ poll = \"{every}\" }}"))
        }),
        Kind::GiveUpLater => {
            edits.workers(WorkerKey::RENEW_GIVE_UP, "stop-time", &gives_up_early);
            // From a failure on, a whole lease would outlast the real one.
            edits.workers(WorkerKey::RENEW_ANCHOR, "sent", &|client| {
                gives_up_early(client) && client.anchor == Anchor::Failure
            });
        }
        Kind::StopAtFirstError => edits.workers(WorkerKey::RENEW_GIVE_UP, "first-error", &|client| {
            client.renews && client.give_up != GiveUp::FirstError
        }),
        _ => return None,
    }
    Some(())
}

/// Returns true if a worker's own code gives up while half of its lease is left. A later deadline is a safety margin, and a
/// library has a setting for it.
fn gives_up_early(client: &Client<'_>) -> bool {
    let GiveUp::After(after) = client.give_up else { return false };
    let is_own_code = client.preset().is_none() && !client.lock.has_key(LockKey::RENEW_DEADLINE);
    is_own_code && client.renews && after.0.times(2) <= client.expires_after
}

/// Changes the identity or the address of each worker that shares it with an earlier one.
fn own_name(edits: &mut Edits<'_>, key: WorkerKey, stated: fn(&Worker) -> Option<&String>) {
    let workers = &edits.scenario.worker;
    edits.each_worker(key, &|Client { worker, .. }| {
        let name = stated(worker).unwrap_or(&worker.name);
        let first = workers.iter().find(|other| stated(other).unwrap_or(&other.name) == name)?;
        (first.name != worker.name).then(|| format!("{name}-{}", worker.name))
    });
}

pub(super) fn sweeper(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let Scenario { sweeper, store, worker, .. } = edits.scenario;
    match kind {
        Kind::TrustLease => {
            for sweeper in sweeper {
                edits.unset(&Path::sweeper(&sweeper.name, SweeperKey::HEARTBEAT));
            }
        }
        Kind::SweeperLimit => {
            edits.sweepers(SweeperKey::MAX_ORPHAN_SHARE, "50%", &|sweeper| sweeper.max_orphan_share.is_none())
        }
        Kind::AddSweeper if sweeper.is_empty() => {
            let taken = store.iter().filter(|store| worker.iter().any(|worker| worker.takes(&store.name)));
            let names: Vec<_> = taken.map(|store| Value::String(store.name.clone())).collect();
            names.first()?;
            let stores = Value::Array(names);
            let list = Path::table(Owner::Sweeper, "");
            edits.set(&list, &format!("[{{ name = \"sweeper\", store = {stores}, every = \"5s\" }}]"));
        }
        _ => return None,
    }
    Some(())
}

pub(super) fn hosts(_: Kind, edits: &mut Edits<'_>) -> Option<()> {
    for host in &edits.scenario.host {
        if host.wall_offset.0 != 0 {
            edits.set(&Path::host(&host.name, HostKey::WALL_OFFSET), "0s");
        }
        if host.drift_ppm != 0 {
            edits.set(&Path::host(&host.name, HostKey::DRIFT_PPM), "0");
        }
    }
    Some(())
}

//! Edits of the remedies that let a store check its writes.

use super::RemedyKind as Kind;
use super::edits::{Edits, text};
use crate::model::{FenceSwitch, Scenario, Store, StoreCheck, Worker, visit};
use format::base::limits::DURATION_MAX;
use format::base::{Owner, Path, StoreKey, WorkerKey};
use format::syntax::value::Value;

/// A product that the name of a store suggests. It checks versions, but can have neither a fence nor a unique key.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Product {
    ObjectStore,
    Kubernetes,
}

impl Product {
    fn of(store: &str) -> Option<Self> {
        store.to_ascii_lowercase().split(['-', '_', '.']).find_map(|word| match word {
            "s3" | "bucket" => Some(Self::ObjectStore),
            "cluster" | "k8s" | "kubernetes" | "apiserver" => Some(Self::Kubernetes),
            _ => None,
        })
    }
}

/// Returns true if a store can compare tokens, and some lock that suits the workers can issue them.
pub(in crate::advice) fn can_have_fence(scenario: &Scenario, store: &Store) -> bool {
    Product::of(&store.name).is_none() && !scenario.lock.is_queue()
}

pub(super) fn edit(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    let is_plain = |store: &Store| {
        store.has_fence_switch(FenceSwitch::Off) || store.properties().check == StoreCheck::Grant
    };
    let is_row = |store: &Store| is_plain(store) || store.has_fence_switch(FenceSwitch::On);
    match kind {
        Kind::IdempotencyKeys => edits.stores(StoreKey::IDEMPOTENCY, "{ retention = \"24h\" }", &|store| {
            store.could_replay_with(StoreKey::IDEMPOTENCY)
        }),
        Kind::PutIfAbsent => edits.stores(StoreKey::PUT_CONDITION, "if-absent", &|store| {
            store.could_replay_with(StoreKey::PUT_CONDITION)
        }),
        Kind::Fence => {
            edits.stores(StoreKey::CLAIM, "fence", &Store::is_claimed_without_token);
            edits.stores(StoreKey::KIND, "fenced-row", &|store| {
                is_plain(store) && can_have_fence(scenario, store)
            });
        }
        Kind::Versions => {
            let has_objects = |store: &Store| Product::of(&store.name) == Some(Product::ObjectStore);
            edits.stores(StoreKey::KIND, "s3-manifest", &|store| is_row(store) && has_objects(store));
            edits.stores(StoreKey::KIND, "versioned-row", &|store| is_row(store) && !has_objects(store));
            let stores = edits.stores.clone();
            edits.workers(WorkerKey::ON_REJECTED_WRITE, "restart", &|client| {
                needs_retry(scenario, client.worker, &stores)
            });
        }
        Kind::UniqueKey => {
            for store in scenario.store.iter().filter(|store| is_row(store) && takes_items(scenario, store)) {
                unique_key(edits, store);
            }
        }
        Kind::CheckLeaseRow | Kind::WriteOnLockConnection if database_check(scenario) == Some(kind) => {
            let is_table = |store: &Store| Product::of(&store.name).is_none() && store.host.is_none();
            edits.stores(StoreKey::KIND, "session-checked", &|store| {
                store.has_fence_switch(FenceSwitch::Off) && is_table(store)
            });
        }
        _ => return None,
    }
    Some(())
}

/// Returns true if a worker updates one of these stores without a lock. A conflict is then usual, and must not end its update.
fn needs_retry(scenario: &Scenario, worker: &Worker, stores: &[&str]) -> bool {
    let has_no_lock = scenario.lock.is_none() || worker.locks().is_empty();
    has_no_lock && stores.iter().any(|store| scenario.is_update(worker, store))
}

/// Returns the remedy by which the lock's own database would check each write. A library keeps its lease row to itself.
fn database_check(scenario: &Scenario) -> Option<Kind> {
    [Kind::CheckLeaseRow, Kind::WriteOnLockConnection]
        .into_iter()
        .find(|kind| scenario.lock.offers(*kind))
        .filter(|kind| *kind != Kind::CheckLeaseRow || !scenario.has_preset())
}

/// Returns true for a table in which each write adds an item. A unique key would drop a write that replaces a value.
fn takes_items(scenario: &Scenario, store: &Store) -> bool {
    let mut replaces = false;
    for worker in &scenario.worker {
        replaces |= scenario.is_update(worker, &store.name);
        visit(worker.program.as_deref().unwrap_or_default(), &mut |step| {
            replaces |= step.item_store() == Some(&store.name) && step.item_effects() == Some(0);
        });
    }
    !replaces && Product::of(&store.name).is_none()
}

/// Simulates a unique key as an idempotency key that never expires.
fn unique_key(edits: &mut Edits<'_>, store: &Store) {
    const KEYS_OF_FENCE: [&str; 3] = ["equal_token", "fence_ttl", "check_gap"];
    let path = Path::table(Owner::Store, &store.name);
    if let Some(mut keys) = edits.document.at(&path).and_then(Value::as_table).cloned()
        && KEYS_OF_FENCE.iter().any(|key| keys.get(key).is_some())
    {
        for key in KEYS_OF_FENCE {
            keys.remove(key);
        }
        edits.set(&path, &Value::Table(keys).to_string());
    }
    edits.stores(StoreKey::KIND, "external-api", &|other| other.name == store.name);
    let keys = Path::store(&store.name, StoreKey::IDEMPOTENCY);
    edits.set(&keys, &format!("{{ retention = \"{}\" }}", text(DURATION_MAX)));
}

/// Returns the noun phrase and the imperative of a remedy in the words of its stores, if those differ from the catalogue's.
pub(super) fn words(
    kind: Kind,
    scenario: &Scenario,
    stores: &[&str],
) -> Option<(&'static str, &'static str)> {
    let are_all = |product| stores.iter().all(|store| Product::of(store) == Some(product));
    let is_fenced =
        |store: &Store| store.has_fence_switch(FenceSwitch::On) && stores.contains(&store.name.as_str());
    match kind {
        Kind::Versions if scenario.worker.iter().any(|worker| needs_retry(scenario, worker, stores)) => {
            Some((
                "a version check at {stores}, with a retry after a conflict",
                "check versions at {stores}, and retry after a conflict",
            ))
        }
        Kind::Versions if are_all(Product::ObjectStore) => {
            Some(("writes with If-Match at {stores}", "write to {stores} with If-Match"))
        }
        Kind::Versions if are_all(Product::Kubernetes) => {
            Some(("updates with resourceVersion at {stores}", "update {stores} with resourceVersion"))
        }
        Kind::UniqueKey if scenario.store.iter().any(is_fenced) => Some((
            "a unique key for each item at {stores}, in place of the fence",
            "replace the fence at {stores} by a unique key for each item",
        )),
        _ => None,
    }
}

//! Chooses the samples of a scenario.

use document::model::{Lock, Scenario, Store};
use document::product::Preset;
use format::advice::Trial;
use locks::LockSample;
use stores::{SampleLock, StoreSample};

/// Returns the sentence that says how a sample was checked.
pub(super) const fn evidence(trial: Trial) -> &'static str {
    match trial {
        Trial::Run => "This code was run against a real server.",
        Trial::RunOnEtcd => "This code was run with two nodes on etcd, without the watchdog.",
        Trial::Emulated => "This code was run against a local substitute for AWS.",
        Trial::Mocked => "This code was only read, and tried with mocks.",
        Trial::Read => "This code was only read against the library's source, not run.",
    }
}

pub(super) fn of_lock(lock: &Lock, client: Option<Preset>) -> Option<LockSample> {
    // Every sample has a lease.
    if lock.never_expires() {
        return None;
    }
    client.map_or_else(|| lock.sample(), |library| LockSample::named(library.sample())).copied()
}

pub(super) fn of_store(store: &Store, scenario: &Scenario) -> Option<StoreSample> {
    store.settings.sample(match scenario.lock.connection() {
        // The samples look for the lock of their own sample. A library has another table, or another database.
        _ if scenario.has_preset() || !scenario.lock.is_database() => SampleLock::Elsewhere,
        Some(connection) if connection.ends_with_transaction => SampleLock::Transaction,
        Some(_) => SampleLock::Connection,
        None => SampleLock::LeaseRow,
    })
}

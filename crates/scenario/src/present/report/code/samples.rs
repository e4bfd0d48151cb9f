//! The files of the folder `code`: what each one does, and how it was checked.

use document::model::{Lock, Scenario, Store, StoreKind};
use document::product::Preset;
use document::remedies::RemedyKind;
use format::advice::{Sample, Trial};
use locks::LockSample;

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

macro_rules! sample {
    ($folder:literal, $file:literal, $evidence:ident $(, $remedy:ident)*) => {
        Sample {
            file: $file,
            text: include_str!(concat!("../../../../code/", $folder, "/", $file)),
            trial: Trial::$evidence,
            remedies: &[$(RemedyKind::$remedy),*],
        }
    };
}

fn ends_with_transaction(lock: &Lock) -> bool {
    lock.connection().is_some_and(|connection| connection.ends_with_transaction)
}

pub(super) fn of_store(store: &Store, scenario: &Scenario) -> Option<Sample> {
    let has_library = scenario.has_preset();
    Some(match store.kind {
        StoreKind::Unfenced => sample!("store", "unfenced.sql", Run),
        StoreKind::FencedRow => sample!(
            "store",
            "fenced-row.sql",
            Run,
            Fence,
            ClaimFirst,
            ClaimAtStart,
            SendToken,
            AtomicWrite,
            AcceptEqualToken
        ),
        StoreKind::VersionedRow => sample!("store", "versioned-row.sql", Run, Versions, ReadProgress),
        StoreKind::Sql => sample!("store", "sql.sql", Run, Fence, ClaimFirst, ClaimAtStart, SendToken),
        StoreKind::Dynamodb => sample!("store", "dynamodb.sh", Emulated, ClaimFirst, ClaimAtStart, SendToken),
        StoreKind::S3Manifest => {
            sample!("store", "s3-manifest.sh", Emulated, Versions, ReadProgress, UniqueEtags)
        }
        StoreKind::Stream => sample!("store", "stream.sh", Mocked),
        StoreKind::Kafka => sample!("store", "kafka.java", Read, ClaimFirst, ClaimAtStart),
        StoreKind::ExternalApi if store.idempotency.as_ref().is_some_and(|keys| keys.never_expires()) => {
            sample!("store", "unique-key.sql", Run, UniqueKey)
        }
        StoreKind::ExternalApi => sample!("store", "external-api.sh", Mocked, IdempotencyKeys),
        StoreKind::Reservation => sample!("store", "reservation.sh", Mocked),
        // These files look for the lock of their own sample. A library has another table, or another database.
        StoreKind::SessionChecked if has_library => return None,
        StoreKind::SessionChecked => match &scenario.lock {
            lock if ends_with_transaction(lock) => {
                sample!("store", "advisory-transaction.sql", Run, WriteOnLockConnection, ReadProgress)
            }
            lock if lock.is_database() && lock.connection().is_none() => {
                sample!("store", "lease-row.sql", Run, CheckLeaseRow, ReadProgress, AtomicWrite)
            }
            lock if lock.is_database() => {
                sample!("store", "advisory-connection.sql", Run, WriteOnLockConnection, ReadProgress)
            }
            _ => return None,
        },
        StoreKind::Journal | StoreKind::IdGenerator => return None,
    })
}

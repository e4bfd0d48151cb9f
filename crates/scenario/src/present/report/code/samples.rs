//! The files of the folder `code`: what each one does, and how it was checked.

use document::model::{AdvisoryScope, Lock, RedisToken, Scenario, Store, StoreKind};
use document::product::Preset;
use document::remedies::RemedyKind;

const RUN: &str = "This code was run against a real server.";
const RUN_ON_ETCD: &str = "This code was run with two nodes on etcd, without the watchdog.";
const EMULATED: &str = "This code was run against a local substitute for AWS.";
const MOCKED: &str = "This code was only read, and tried with mocks.";
const READ: &str = "This code was only read against the library's source, not run.";

#[derive(Clone, Copy)]
pub(super) struct Sample {
    pub(super) file: &'static str,
    pub(super) text: &'static str,
    /// Sentence that says how the file was checked. docs/evidence/conformance.md lists the runs.
    pub(super) evidence: &'static str,
    /// The remedies that its code carries out. Settings are left out: their own text says more than a whole file.
    pub(super) remedies: &'static [RemedyKind],
}

macro_rules! sample {
    ($folder:literal, $file:literal, $evidence:ident $(, $remedy:ident)*) => {
        Sample {
            file: $file,
            text: include_str!(concat!("../../../../code/", $folder, "/", $file)),
            evidence: $evidence,
            remedies: &[$(RemedyKind::$remedy),*],
        }
    };
}

#[derive(Clone, Copy)]
pub(super) struct LockSample {
    pub(super) sample: Sample,
    /// Waits for a held lock without a limit.
    pub(super) waits: bool,
    /// Stops the work when it cannot renew.
    pub(super) stops: bool,
    pub(super) has_token: bool,
    /// The lock is free after SIGTERM.
    pub(super) ends_at_sigterm: bool,
}

impl LockSample {
    const fn of(sample: Sample) -> Self {
        Self { sample, waits: false, stops: true, has_token: true, ends_at_sigterm: false }
    }
}

const LOCKS: &[LockSample] = &[
    LockSample::of(sample!("lock", "consul.sh", RUN)),
    LockSample { waits: true, ..LockSample::of(sample!("lock", "curator-latch.java", RUN, LastingToken)) },
    LockSample { waits: true, ..LockSample::of(sample!("lock", "curator.java", RUN, LastingToken)) },
    LockSample::of(sample!("lock", "dynamodb-item.sh", EMULATED, AtomicClaim, Renew)),
    LockSample { has_token: false, ..LockSample::of(sample!("lock", "dynamodb-lock-client.java", READ)) },
    LockSample { waits: true, ..LockSample::of(sample!("lock", "etcd-mutex.go", READ, Etcd)) },
    LockSample::of(sample!("lock", "etcd.sh", RUN, Etcd)),
    LockSample { waits: true, stops: false, ..LockSample::of(sample!("lock", "hazelcast.java", READ)) },
    LockSample { waits: true, ..LockSample::of(sample!("lock", "kubernetes.go", READ)) },
    LockSample { has_token: false, ..LockSample::of(sample!("lock", "node-redlock.js", RUN, Redlock)) },
    LockSample {
        waits: true,
        has_token: false,
        ends_at_sigterm: true,
        ..LockSample::of(sample!("lock", "patroni.yml", RUN_ON_ETCD))
    },
    LockSample {
        has_token: false,
        ends_at_sigterm: true,
        ..LockSample::of(sample!("lock", "postgres-advisory.sql", RUN, ConnectionLock))
    },
    LockSample::of(sample!("lock", "postgres-row.sql", RUN, AtomicClaim, LastingToken, OneClock, Renew)),
    LockSample {
        has_token: false,
        ends_at_sigterm: true,
        ..LockSample::of(sample!("lock", "postgres-transaction.sql", RUN, TransactionScope))
    },
    LockSample::of(sample!("lock", "redis-token.sh", RUN, AtomicClaim, AtomicRelease, Counter, Renew)),
    LockSample {
        has_token: false,
        ..LockSample::of(sample!("lock", "redis.sh", RUN, AtomicClaim, AtomicRelease, Renew))
    },
    LockSample { waits: true, stops: false, ..LockSample::of(sample!("lock", "redisson.java", READ, Renew)) },
    LockSample { stops: false, has_token: false, ..LockSample::of(sample!("lock", "shedlock.java", READ)) },
];

pub(super) fn of_lock(lock: &Lock, client: Option<Preset>) -> Option<LockSample> {
    let file = match (client, lock) {
        // Every sample has a lease.
        _ if lock.never_expires() => return None,
        (Some(library), _) => library.sample(),
        (_, Lock::Redis(redis)) if redis.token == RedisToken::Counter => "redis-token.sh",
        (_, Lock::RedisReplicated(redis)) if redis.token == RedisToken::Counter => "redis-token.sh",
        (_, Lock::RedisReplicated(_)) => "redis.sh",
        _ if ends_with_transaction(lock) => "postgres-transaction.sql",
        (_, Lock::Redlock(_)) => "node-redlock.js",
        (_, Lock::Zookeeper(_)) => "curator.java",
        // The other files have the name of the kind.
        (None, _) => lock.kind().name,
    };
    let is_it = |name: &str| name == file || name.split_once('.').is_some_and(|(stem, _)| stem == file);
    LOCKS.iter().copied().find(|lock| is_it(lock.sample.file))
}

fn ends_with_transaction(lock: &Lock) -> bool {
    matches!(lock, Lock::PostgresAdvisory(server) if server.scope == AdvisoryScope::Transaction)
}

pub(super) fn of_store(store: &Store, scenario: &Scenario) -> Option<Sample> {
    let has_library = scenario.has_preset();
    Some(match store.kind {
        StoreKind::Unfenced => sample!("store", "unfenced.sql", RUN),
        StoreKind::FencedRow => sample!(
            "store",
            "fenced-row.sql",
            RUN,
            Fence,
            ClaimFirst,
            ClaimAtStart,
            SendToken,
            AtomicWrite,
            AcceptEqualToken
        ),
        StoreKind::VersionedRow => sample!("store", "versioned-row.sql", RUN, Versions, ReadProgress),
        StoreKind::Sql => sample!("store", "sql.sql", RUN, Fence, ClaimFirst, ClaimAtStart, SendToken),
        StoreKind::Dynamodb => sample!("store", "dynamodb.sh", EMULATED, ClaimFirst, ClaimAtStart, SendToken),
        StoreKind::S3Manifest => {
            sample!("store", "s3-manifest.sh", EMULATED, Versions, ReadProgress, UniqueEtags)
        }
        StoreKind::Stream => sample!("store", "stream.sh", MOCKED),
        StoreKind::Kafka => sample!("store", "kafka.java", READ, ClaimFirst, ClaimAtStart),
        StoreKind::ExternalApi if store.idempotency.as_ref().is_some_and(|keys| keys.never_expires()) => {
            sample!("store", "unique-key.sql", RUN, UniqueKey)
        }
        StoreKind::ExternalApi => sample!("store", "external-api.sh", MOCKED, IdempotencyKeys),
        StoreKind::Reservation => sample!("store", "reservation.sh", MOCKED),
        // These files look for the lock of their own sample. A library has another table, or another database.
        StoreKind::SessionChecked if has_library => return None,
        StoreKind::SessionChecked => match &scenario.lock {
            lock if ends_with_transaction(lock) => {
                sample!("store", "advisory-transaction.sql", RUN, WriteOnLockConnection, ReadProgress)
            }
            Lock::PostgresRow(_) => {
                sample!("store", "lease-row.sql", RUN, CheckLeaseRow, ReadProgress, AtomicWrite)
            }
            Lock::PostgresAdvisory(_) => {
                sample!("store", "advisory-connection.sql", RUN, WriteOnLockConnection, ReadProgress)
            }
            _ => return None,
        },
        StoreKind::Journal | StoreKind::IdGenerator => return None,
    })
}

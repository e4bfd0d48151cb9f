//! The possible answers to the questions.

use super::{Answer, Incident, LockPart, Purpose, StorePart};
use crate::product::Preset;

macro_rules! answers {
    ($($title:literal, $about:literal => $part:expr;)*) => {
        &[$(Answer { title: $title, about: $about, part: $part }),*]
    };
}

impl LockPart {
    const EMPTY: Self =
        Self { lock: "", client: None, takeover: 0, limit: None, purpose: Purpose::Job, clock_of: "n1" };
}

const fn store(name: &'static str, keys: &'static str) -> StorePart {
    StorePart { name, keys, needs_token: false, needs_claim: true, needs_database: false, has_retries: false }
}

/// A service whose SDK repeats a request that has timed out.
const fn service(name: &'static str, keys: &'static str) -> StorePart {
    StorePart { has_retries: true, ..store(name, keys) }
}

/// Answers to "Which lock?", from the files of the products.
#[expect(clippy::needless_update, reason = "a file can state all fields")]
pub const LOCKS: &[Answer<LockPart>] = include!(concat!(env!("OUT_DIR"), "/answers.rs"));

/// Answers to "What does it protect?".
pub const STORES: &[Answer<StorePart>] = answers! {
    "A database or file that checks nothing", "It accepts every write."
        => StorePart { needs_claim: false, ..store("data", "kind = \"unfenced\"") };
    "A table that checks fencing tokens", "It stores the highest token and rejects lower ones."
        => StorePart { needs_token: true, ..store("data", "kind = \"fenced-row\"") };
    "A table with a version column", "It rejects a write if the row has changed since the worker read it."
        => store("data", "kind = \"versioned-row\"");
    "An API without idempotency keys", "For example a payment provider. It executes every request."
        => StorePart { needs_claim: false, ..service("api", "kind = \"external-api\"") };
    "An API with idempotency keys", "It answers a repeated request with the stored result."
        => StorePart { needs_claim: false, ..service("api", "kind        = \"external-api\"\nidempotency = { retention = \"24h\" }") };
    "S3 objects, written with If-Match", "S3 answers 412 if the object has changed."
        => service("bucket", "kind = \"s3-manifest\"");
    "A Kafka topic, written in transactions", "Kafka gives each new producer an epoch, and rejects producers with an older one."
        => service("topic", "kind = \"kafka\"\nverify_transactions = true");
    "A table with a unique key for each item", "It ignores an item that it already has, whoever sends it."
        => StorePart { needs_claim: false, ..store("table", "kind        = \"external-api\"\nidempotency = { retention = \"10000h\" }") };
    "A table in the lock's own PostgreSQL", "Each write checks the lease row in its transaction, or uses the advisory lock's connection, unless a pooler shares it."
        => StorePart { needs_claim: false, needs_database: true, ..store("table", "kind = \"session-checked\"") };
};

/// Answers to "What went wrong?".
pub const INCIDENTS: &[Answer<Incident>] = answers! {
    "A long pause of the holder", "Garbage collection, a frozen VM or a starved container, for at least 40 s."
        => Incident::Pause;
    "A lost node", "The holder's machine fails and does not come back."
        => Incident::LostNode;
    "A network partition", "The holder cannot reach the lock service, but still reaches the store."
        => Incident::Partition;
    "A clock jump", "A wall clock jumps forward: that of a lock server, or for ShedLock that of a worker."
        => Incident::ClockJump;
    "A failover of the lock service", "Its leader or its first server crashes just after it has granted the lock."
        => Incident::Failover;
    "The lock service is slow or down", "It answers no worker in time, for at least 40 s."
        => Incident::Outage;
    "The job takes too long", "There is no fault, but the work takes much longer than a lease."
        => Incident::LongJob;
    "A deploy", "The holder gets SIGTERM, releases the lock and then finishes its work."
        => Incident::Deploy;
    "Nothing yet", "Add faults on the timeline."
        => Incident::Nothing;
};

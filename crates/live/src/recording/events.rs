//! Events of a run.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::Deserialize;

/// Maximum delay between a change of the record and the moment at which it is seen, in microseconds.
pub(super) const LATE_MAX: u64 = 500_000;

/// Something that happened.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Time in microseconds since the start.
    pub(crate) at: u64,
    pub(crate) what: Event,
}

#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// A line of the recording, without its time.
    Line(String),
    /// A server granted a lock.
    Granted { server: String, lock: String, held: Held },
    /// A server extended a lease.
    Extended { server: String, grant: u64, deadline: u64 },
    /// A lock is no longer held. `kept` has the other grants if that happened long before the deadline.
    Freed { server: String, lock: String, grant: u64, kept: Option<Vec<u64>> },
    /// A store decided about a request.
    Decided { store: String, worker: String, request: Request, accepted: bool, fence: Option<u64> },
    /// A command that is a worker reported something. `grant` is the grant that `acquired` is about, once
    /// that is known.
    Reported { worker: String, report: Report, grant: Option<u64> },
    /// A command started.
    Started { worker: String },
    /// A command ended with an error.
    Failed { worker: String, status: String },
    /// A request of one of our processes to the lock service failed.
    RequestFailed { worker: String, why: String },
    /// A command printed an event that cannot be read.
    Unreadable { worker: String, why: String },
    /// A command took its lock under `key`, while other workers use `usual`.
    OtherKey { worker: String, key: String, usual: String },
}

/// Request to a store, as the database logged it.
#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) id: u32,
    pub(crate) operation: String,
    pub(crate) token: Option<u64>,
    pub(crate) version: u32,
    pub(crate) item: u32,
    pub(crate) effects: u32,
}

/// Line that a command prints.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum Report {
    /// The worker begins to wait for the lock.
    Waiting {},
    /// The worker believes that it holds the lock.
    Acquired {
        #[serde(default)]
        token: Option<u64>,
    },
    /// The worker has renewed its lease.
    Renewed {},
    /// The worker knows that it has lost the lock.
    Lost {},
    /// The worker has released the lock.
    Released {},
    /// The worker stops without the lock, because another one has it.
    GaveUp {},
    /// The worker has written to a store of its own.
    Wrote {
        /// Index of the item. By default the one after the worker's last index, or one that nobody else writes.
        #[serde(default)]
        item: Option<u32>,
        /// Number of effects; as in the document by default.
        #[serde(default)]
        effects: Option<u32>,
        #[serde(default = "yes")]
        accepted: bool,
    },
}

impl Report {
    /// Values of `event`.
    pub(crate) const NAMES: [&str; 7] =
        ["waiting", "acquired", "renewed", "lost", "released", "gave-up", "wrote"];
}

const fn yes() -> bool {
    true
}

/// Task of a command that is a worker, as the document describes it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Work {
    pub(crate) lock: String,
    pub(crate) store: String,
    pub(crate) effects: u32,
    /// Length of the lease in microseconds.
    pub(crate) ttl: u64,
}

/// Properties of a run that its recording depends on besides its events.
#[derive(Clone, Debug, Default)]
pub(crate) struct Context {
    /// Names of the lock service's servers.
    pub(crate) servers: Vec<String>,
    /// Names of all processes that can hold a lock.
    pub(crate) clients: Vec<String>,
    /// Tasks of the commands that are workers, by worker.
    pub(crate) works: BTreeMap<String, Work>,
    /// Word for the end of a lock that its holder did not release.
    pub(crate) freed: &'static str,
}

/// A lock that is held, as the service has it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Held {
    /// Name of the holder; empty or unknown if a worker of the user's does not store it.
    pub(crate) holder: String,
    pub(crate) grant: u64,
    pub(crate) token: Option<u64>,
    /// End of the lease in microseconds since the start; `None` if the service does not tell.
    pub(crate) deadline: Option<u64>,
}

/// Reads the number that one of our processes gave to its grant. The upper 16 bits are the process.
pub(crate) fn own_grant(number: &str) -> Option<u64> {
    number.parse().ok().filter(|number: &u64| number >> 48 > 0)
}

/// Returns a number for a grant that nobody has numbered. It differs from all of `own_grant`.
pub(crate) fn fingerprint(value: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish() >> 16
}

impl Entry {
    /// Returns what a command has reported, if this event is its report.
    pub(crate) fn report_of(&self, command: &str) -> Option<&Report> {
        match &self.what {
            Event::Reported { worker, report, .. } if worker == command => Some(report),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Commands may number their grants themselves, each from 1.
    #[test]
    fn numbers_of_different_commands_are_different_grants() {
        assert_eq!(own_grant("1"), None);
        assert_eq!(own_grant("844424930131969"), Some(3 << 48 | 1));
        assert_ne!(fingerprint("A:1"), fingerprint("B:1"));
        assert_eq!(own_grant(&fingerprint("A:1").to_string()), None);
    }
}

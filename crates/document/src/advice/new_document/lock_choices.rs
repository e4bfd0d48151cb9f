//! The locks that a new document can have: each library on each of its services, and locks without a library.

use std::sync::LazyLock;

use kernel::Span;

use super::{Answer, LOCKS, LockPart, Purpose, Workload};
use crate::check::hints::StandIn;
use crate::model::{Deployment, KINDS};
use crate::product::Preset;
use format::base::nearest;
use format::syntax::value::Table;

/// Kinds of lock that people write themselves, without renewals.
const HAND_WRITTEN: [&str; 6] =
    ["redis", "redis-replicated", "postgres-row", "postgres-advisory", "dynamodb-item", QUEUE];
const QUEUE: &str = "message-queue";
const RAFT: &str = "raft";

/// Kinds and titles of the locks without a library that no product's file offers.
const WITHOUT_LIBRARY: [(&str, &str); 8] = [
    ("redis-replicated", "Redis: SET NX PX, with a replica"),
    ("redlock", "Redis: another library for Redlock"),
    ("dynamodb-item", "DynamoDB: an item with an expiry time"),
    ("etcd", "etcd: another library"),
    ("zookeeper", "ZooKeeper: another library"),
    ("consul", "Consul: another library"),
    ("kubernetes", "Kubernetes: another library"),
    (QUEUE, "Another queue: a message"),
];

/// A lock without a library that differs from the usual one of its kind by a key or two.
struct Variant {
    kind: &'static str,
    name: &'static str,
    title: &'static str,
    key: &'static str,
}

const STANDBY: &str = "nodes = [\"n1\", \"n2\"]";

const WITHOUT_STANDBY: [(&str, &str); 2] = [
    ("postgres-row", "PostgreSQL: a row with an expiry time, and no standby"),
    ("postgres-advisory", "PostgreSQL: advisory lock, and no standby"),
];

const VARIANTS: [Variant; 5] = [
    Variant {
        kind: "postgres-advisory",
        name: "pooled",
        title: "PostgreSQL: advisory lock, with PgBouncer in transaction mode",
        key: "pooler = \"transaction\"",
    },
    Variant {
        kind: "postgres-row",
        name: "client-clocks",
        title: "PostgreSQL: a row that expires by the workers' clocks",
        key: "timestamps = \"client\"",
    },
    Variant {
        kind: "postgres-row",
        name: "standby",
        title: "PostgreSQL: a row with an expiry time, and a standby",
        key: STANDBY,
    },
    Variant {
        kind: "postgres-advisory",
        name: "standby",
        title: "PostgreSQL: advisory lock, and a standby",
        key: STANDBY,
    },
    Variant {
        kind: "dynamodb-item",
        name: "global",
        title: "DynamoDB: an item in a global table, whose workers can switch regions",
        key: "nodes = [\"east\", \"west\"]\nswitch_region = true",
    },
];

/// A lock service with its client.
#[derive(Debug, PartialEq, Eq)]
pub struct LockChoice {
    /// Name on the command line: "redis", "shedlock", "shedlock:redis".
    pub name: String,
    pub title: String,
    about: &'static str,
    /// Workload for which people usually take this lock.
    pub workload: Workload,
    pub(super) kind: String,
    pub(super) client: Option<Preset>,
    /// Keys of the section `lock`, as lines of TOML.
    pub(super) keys: String,
    /// Time until a takeover with the product's own lease, if its file states one.
    pub(super) takeover: Option<Span>,
    pub(super) deployment: Option<Deployment>,
}

impl LockChoice {
    /// Advice for a product that [`Self::search`] does not find.
    pub const NOT_FOUND: &str = "Fencepost does not know this product. For a job that is handed on after a timeout, take \
        `message-queue`; for a key or a row that expires, `postgres-row`; and for a lock that ends with its connection, \
        `postgres-advisory`.";

    /// Returns all choices. The first ones are those of [`LOCKS`], in their order.
    pub fn all() -> &'static [Self] {
        static ALL: LazyLock<Vec<LockChoice>> = LazyLock::new(choices);
        &ALL
    }

    pub fn named(name: &str) -> Option<&'static Self> {
        Self::all().iter().find(|lock| lock.name == name)
    }

    /// Returns the lock for what a user has typed into a search, and the stand-in if the product has another name.
    pub fn search(text: &str) -> Option<(&'static Self, Option<StandIn>)> {
        let text = text.trim().to_ascii_lowercase();
        if let Some(lock) = Self::named(&text) {
            return Some((lock, None));
        }
        if let Some(stand_in) = StandIn::of(&text) {
            return Some((Self::named(&stand_in.name)?, Some(stand_in)));
        }
        let has_text = |lock: &&Self| !text.is_empty() && lock.title.to_ascii_lowercase().contains(&text);
        let meant = || Self::named(nearest(&text, Self::all().iter().map(|lock| lock.name.as_str()))?);
        Self::all().iter().find(has_text).or_else(meant).map(|lock| (lock, None))
    }

    /// Returns the preset; `None` for the user's own code, and for a library that has no model.
    pub const fn preset(&self) -> Option<Preset> {
        self.client
    }

    /// Returns the name of the library, as an answer to "Which library?".
    pub fn library_title(&self) -> String {
        match self.client {
            Some(library) => title_of(library).trim_start_matches("the ").replace('`', ""),
            None => "None, or another one".to_owned(),
        }
    }

    /// Returns what tells the lock from the others with the same library.
    pub fn backend_title(&self) -> String {
        match self.client.map(Preset::server) {
            Some(Some(server)) => server.to_owned(),
            Some(None) => self.kind.replace('-', " "),
            None => self.title.clone(),
        }
    }

    /// Returns an explanation in one line.
    pub fn about(&self) -> &'static str {
        if self.is_hand_written() {
            "Your own code: by default, it does not notice a lost lock, and only a leader renews."
        } else if self.client == Some(Preset::KafkaConsumer) {
            "The lease here is max.poll.interval.ms."
        } else {
            self.about
        }
    }

    /// Returns false for a queue without a consumer, for a consumer without a queue, and for Raft without a leader.
    pub fn fits(&self, workload: Workload) -> bool {
        if self.is_leadership() {
            return workload == Workload::Leader;
        }
        (self.kind == QUEUE) == (workload == Workload::QueueConsumer)
    }

    pub fn has_lease(&self) -> bool {
        let never_expires = self.keys.contains("\"never\"");
        !never_expires && KINDS.iter().any(|kind| kind.name == self.kind && kind.ttl_min.0 > Span::ZERO)
    }

    pub(super) fn own_server(&self) -> Option<&'static str> {
        self.client?.server()
    }

    /// Returns true if each worker is part of a Raft server, and works while that server leads.
    pub(super) fn is_leadership(&self) -> bool {
        self.kind == RAFT
    }

    pub(super) fn is_hand_written(&self) -> bool {
        self.client.is_none() && HAND_WRITTEN.contains(&self.kind.as_str())
    }

    fn of_kind(kind: &str, title: &str) -> Self {
        Self {
            name: kind.to_owned(),
            title: title.to_owned(),
            about: "Compare what its client does with your library.",
            workload: if kind == QUEUE { Workload::QueueConsumer } else { Workload::Job },
            kind: kind.to_owned(),
            client: None,
            keys: format!("kind = \"{kind}\""),
            takeover: None,
            deployment: None,
        }
    }

    fn of_answer(answer: &Answer<LockPart>) -> Self {
        let LockPart { lock, client, takeover, purpose, .. } = answer.part;
        let keys: Table = lock.parse().unwrap_or_default();
        let kind = keys.get("kind").and_then(|kind| kind.as_str()).unwrap_or_default();
        let workload = match purpose {
            Purpose::Job | Purpose::SingleRun => Workload::Job,
            Purpose::ScheduledJob => Workload::ScheduledJob,
            Purpose::Message => Workload::QueueConsumer,
            Purpose::Leadership => Workload::Leader,
        };
        let (about, keys, takeover) = (answer.about, lock.to_owned(), Some(Span::from_secs(takeover)));
        Self { about, workload, client, keys, takeover, ..Self::of_kind(kind, answer.title) }
    }
}

fn title_of(library: Preset) -> String {
    let age = if library.product().outdated.is_some() { " (older version)" } else { "" };
    format!("{}{age}", library.product().title)
}

fn choices() -> Vec<LockChoice> {
    let mut all: Vec<LockChoice> = LOCKS.iter().map(LockChoice::of_answer).collect();
    all.extend(WITHOUT_LIBRARY.iter().map(|(kind, title)| LockChoice::of_kind(kind, title)));
    for library in Preset::all() {
        let client = Some(library);
        // A library that no file offers begins with its first service.
        let usual = all.iter().position(|lock| lock.client == client).unwrap_or(all.len());
        let workload = all.get(usual).map_or(Workload::Job, |lock| lock.workload);
        for kind in library.services() {
            if !all.iter().any(|lock| lock.client == client && lock.kind == *kind) {
                let title = format!("{} on {kind}", title_of(library));
                let about = "The library has its defaults.";
                all.push(LockChoice { client, about, workload, ..LockChoice::of_kind(kind, &title) });
            }
        }
        for lock in all.iter_mut().filter(|lock| lock.client == client) {
            lock.name = format!("{}:{}", library.name(), lock.kind);
        }
        library.name().clone_into(&mut all[usual].name);
    }
    for Variant { kind, name, title, key } in VARIANTS {
        let usual = LockChoice::of_kind(kind, title);
        all.push(LockChoice {
            name: format!("{kind}:{name}"),
            keys: format!("{}\n{key}", usual.keys),
            ..usual
        });
    }
    for (kind, title) in WITHOUT_STANDBY {
        let (name, deployment) = (format!("{kind}:no-standby"), Some(Deployment::NoStandby));
        all.push(LockChoice { name, deployment, ..LockChoice::of_kind(kind, title) });
    }
    all.push(LockChoice {
        about: "Each worker embeds a Raft server, and works while that server believes that it leads.",
        workload: Workload::Leader,
        keys: format!("kind = \"{RAFT}\"\nreads = \"check-quorum\""),
        ..LockChoice::of_kind(RAFT, "Raft: the leader of your own cluster")
    });
    all
}

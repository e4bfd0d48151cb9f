//! Built-in stories, with their lessons, their links and the checks of their expectations.

pub(crate) mod chapters;
pub mod check;
pub(crate) mod course;
pub mod lesson;
pub mod link;
pub(crate) mod variant;

/// A built-in scenario document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltInScenario {
    /// Name on the command line and in links.
    pub name: &'static str,
    /// The document as TOML.
    pub text: &'static str,
}

macro_rules! stories {
    ($($name:literal),* $(,)?) => {
        &[$(BuiltInScenario { name: $name, text: include_str!(concat!("../../stories/", $name, ".toml")) }),*]
    };
}

/// The story that a figure shows by default. Programs that use only this constant do not contain the others.
pub const FIRST_STORY: BuiltInScenario = stories!["kleppmann-gc-pause"][0];

/// Returns the built-in stories in display order, beginning with [`FIRST_STORY`].
pub const fn stories() -> &'static [BuiltInScenario] {
    stories![
        "kleppmann-gc-pause",
        "billing",
        "restored-backup",
        "etcd-line",
        "herd",
        "minority",
        "zookeeper",
        "consul",
        "hazelcast",
        "chubby",
        "raft",
        "redis",
        "redis-failover",
        "operator",
        "redlock",
        "kubernetes",
        "dynamodb-item",
        "dynamodb-lock-client",
        "postgres-row",
        "lease-row",
        "felix",
        "postgres-advisory",
        "advisory-connection",
        "handover",
        "lab",
        "none",
        "sweeper-storm",
        "sidecar",
        "fence-options",
        "versioned-row",
        "session-checked",
        "s3-manifest",
        "external-api",
        "dynamodb",
        "stream",
        "id-generator",
        "kafka",
        "journal",
        "sql",
        "row-lock",
        "leader-election-lost",
        "message-processed-twice",
        "lock-never-released",
        "clock-skew",
        "failover",
        "two-leaders",
        "playground",
        "double-charge",
        "stale-read",
        "controller-epoch",
        "early-expiry",
        "lost-token",
        "raft-log",
        "global-table",
        "skip-locked",
    ]
}

/// Returns the story with this name.
pub fn story(name: &str) -> Option<&'static BuiltInScenario> {
    stories().iter().find(|story| story.name == name)
}

//! The kinds of system from which a new document starts.

/// Use of a lock, which decides the workers' program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    ScheduledJob,
    QueueConsumer,
    Leader,
    ReadModifyWrite,
    Migration,
    /// A job that one of several workers should do once.
    Job,
}

/// Words and defaults of a workload.
#[derive(Debug)]
pub struct WorkloadText {
    /// Name on the command line.
    pub name: &'static str,
    pub title: &'static str,
    /// Explanation in one line.
    pub about: &'static str,
    /// Name of the usual [lock](super::LockChoice).
    pub lock: &'static str,
    /// Name of the lock in the program.
    pub(super) lock_name: &'static str,
}

impl Workload {
    pub const ALL: &[Self] = &[
        Self::ScheduledJob,
        Self::QueueConsumer,
        Self::Leader,
        Self::ReadModifyWrite,
        Self::Migration,
        Self::Job,
    ];

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|workload| workload.text().name == name)
    }

    pub const fn text(self) -> &'static WorkloadText {
        match self {
            Self::ScheduledJob => &WorkloadText {
                name: "scheduled-job",
                title: "A scheduled job",
                about: "Every worker starts it on schedule, and skips it if the lock is taken.",
                lock: "shedlock",
                lock_name: "job",
            },
            Self::QueueConsumer => &WorkloadText {
                name: "queue-consumer",
                title: "A queue consumer",
                about: "It receives a message, does its work, and acknowledges it.",
                lock: "sqs-consumer",
                lock_name: "message",
            },
            Self::Leader => &WorkloadText {
                name: "leader",
                title: "A leader",
                about: "It reads the state, and then writes again and again. The others wait.",
                lock: "controller-runtime",
                lock_name: "leader",
            },
            Self::ReadModifyWrite => &WorkloadText {
                name: "read-modify-write",
                title: "A read-modify-write",
                about: "Each worker reads a value, computes a new one, and writes it.",
                lock: "redis",
                lock_name: "update",
            },
            Self::Migration => &WorkloadText {
                name: "migration",
                title: "A migration",
                about: "Each worker reads what has been applied, and applies the rest.",
                lock: "postgres-advisory",
                lock_name: "migration",
            },
            Self::Job => &WorkloadText {
                name: "job",
                title: "A job to do once",
                about: "Each worker reads whether it is done, and does it if not.",
                lock: "redis",
                lock_name: "job",
            },
        }
    }
}

//! Creates a document from the answers to four questions: which lock, what it protects, how many workers,
//! and what went wrong. Everything else has the defaults of the real products.

use std::fmt::Write as _;

use kernel::Span;

use crate::Document;
use crate::check::problem::{Problem, Problems};
use crate::model::Library;
use crate::syntax::value::Value;
use crate::values::duration::Dur;

/// A possible answer to one of the questions.
#[derive(Debug)]
pub struct Answer<T: 'static> {
    /// Name in the list.
    pub title: &'static str,
    /// Explanation in one line.
    pub about: &'static str,
    /// Part of the document.
    pub part: T,
}

/// A lock service with its client library.
#[derive(Debug)]
pub struct LockPart {
    /// Keys of the section `lock`, as lines of TOML.
    keys: &'static str,
    /// Client library of the workers; `None` for the usual client of the lock service.
    client: Option<Library>,
    /// Seconds until another worker gets the lock of a holder that has become silent.
    takeover: u64,
    purpose: Purpose,
    token: Token,
}

/// Fencing token of a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Token {
    Issued,
    /// The lock service issues none, but a counter beside the lock can serve as one.
    Counter,
    /// The lock service issues none, or the client library does not pass it on.
    Missing,
}

/// Use of a lock, which decides what the workers do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Purpose {
    /// A job with an end. The next holder continues it.
    Job,
    /// A job that starts at fixed times, and skips a run if the lock is taken.
    ScheduledJob,
    /// Work that only the leader does, without an end.
    Leadership,
}

/// A store that the lock protects.
#[derive(Debug)]
pub struct StorePart {
    name: &'static str,
    /// Keys of the store, as lines of TOML.
    keys: &'static str,
    needs_token: bool,
}

/// Kind of incident.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Incident {
    Nothing,
    Pause,
    LostNode,
    Partition,
    ClockJump,
    Failover,
    Deploy,
}

macro_rules! answers {
    ($($title:literal, $about:literal => $part:expr;)*) => {
        &[$(Answer { title: $title, about: $about, part: $part }),*]
    };
}

const fn lock(keys: &'static str, client: Option<Library>, takeover: u64) -> LockPart {
    LockPart { keys, client, takeover, purpose: Purpose::Job, token: Token::Issued }
}

impl LockPart {
    const fn with(self, purpose: Purpose) -> Self {
        Self { purpose, ..self }
    }
    const fn token(self, token: Token) -> Self {
        Self { token, ..self }
    }
}

const fn store(name: &'static str, keys: &'static str) -> StorePart {
    StorePart { name, keys, needs_token: false }
}

/// Answers to "Which lock?".
pub const LOCKS: &[Answer<LockPart>] = answers! {
    "etcd: Mutex", "The session of clientv3/concurrency has a TTL of 60 s."
        => lock("kind = \"etcd\"", Some(Library::EtcdMutex), 61);
    "Kubernetes: client-go leader election", "LeaseDuration 15 s, RenewDeadline 10 s, RetryPeriod 2 s."
        => lock("kind = \"kubernetes\"", None, 20).with(Purpose::Leadership);
    "Redis: Redisson", "The watchdog renews a lease of 30 s every 10 s."
        => lock("kind = \"redis\"", Some(Library::Redisson4), 31).token(Token::Counter);
    "Redis: SET NX PX", "A key that expires after 30 s. The worker renews it every 10 s."
        => lock("kind = \"redis\"", None, 31).token(Token::Counter);
    "Redis: node-redlock", "The key is on five servers and expires after 30 s."
        => lock("kind = \"redlock\"", Some(Library::NodeRedlock), 31).token(Token::Missing);
    "ZooKeeper: Curator InterProcessMutex", "Curator asks for a session of 60 s. The servers grant at most 40 s."
        => lock("kind = \"zookeeper\"\nttl  = \"60s\"", Some(Library::Curator), 42);
    "ZooKeeper: Curator LeaderLatch", "Curator asks for a session of 60 s. The servers grant at most 40 s."
        => lock("kind = \"zookeeper\"\nttl  = \"60s\"", Some(Library::CuratorLatch), 42).with(Purpose::Leadership);
    "Consul: consul lock", "A session of 15 s, which Consul ends after up to 30 s, and a lock-delay of 15 s."
        => lock("kind = \"consul\"", Some(Library::ConsulLock), 46).token(Token::Missing);
    "PostgreSQL: Patroni with etcd", "ttl 30 s, loop_wait 10 s, retry_timeout 10 s."
        => lock("kind = \"etcd\"\nttl  = \"30s\"", Some(Library::Patroni), 31).with(Purpose::Leadership);
    "PostgreSQL: ShedLock", "lockAtMostFor 60 s. A run is skipped if the lock is taken."
        => lock("kind       = \"postgres-row\"\nttl        = \"60s\"\ntimestamps = \"client\"", Some(Library::Shedlock), 61).with(Purpose::ScheduledJob).token(Token::Missing);
    "PostgreSQL: a row with an expiry time", "The lease lasts 10 s by the server's clock. The row has a token."
        => lock("kind = \"postgres-row\"", None, 11);
    "PostgreSQL: advisory lock", "Lasts as long as the connection. There is no lease and no token."
        => lock("kind = \"postgres-advisory\"", None, 30).token(Token::Missing);
    "DynamoDB: Amazon's Lock Client", "leaseDuration 20 s, heartbeatPeriod 5 s."
        => lock("kind = \"dynamodb-lock-client\"", Some(Library::AmazonLockClient), 26).token(Token::Missing);
    "Hazelcast: FencedLock", "A session of 60 s with a heartbeat every 5 s."
        => lock("kind = \"hazelcast\"\nttl  = \"60s\"", Some(Library::HazelcastLock), 61);
    "No lock", "All workers run at the same time."
        => lock("kind = \"none\"", None, 30).token(Token::Missing);
};

/// Answers to "What does it protect?".
pub const STORES: &[Answer<StorePart>] = answers! {
    "A database or file that checks nothing", "It accepts every write."
        => store("data", "kind = \"unfenced\"");
    "A table that checks fencing tokens", "It stores the highest token and rejects lower ones."
        => StorePart { needs_token: true, ..store("data", "kind = \"fenced-row\"") };
    "A table with a version column", "It rejects a write if the row has changed since the worker read it."
        => store("data", "kind = \"versioned-row\"");
    "An API without idempotency keys", "For example a payment provider. It executes every request."
        => store("api", "kind = \"external-api\"");
    "An API with idempotency keys", "It answers a repeated request with the stored result."
        => store("api", "kind        = \"external-api\"\nidempotency = { retention = \"24h\" }");
    "S3 objects, written with If-Match", "S3 answers 412 if the object has changed."
        => store("bucket", "kind = \"s3-manifest\"");
    "A Kafka topic, written in transactions", "Kafka gives each new producer an epoch, and rejects producers with an older one."
        => store("topic", "kind = \"kafka\"\nverify_transactions = true");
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
    "A deploy", "The holder gets SIGTERM, releases the lock and then finishes its work."
        => Incident::Deploy;
    "Nothing yet", "Add faults on the timeline."
        => Incident::Nothing;
};

/// Maximum number of workers.
pub const WORKERS_MAX: usize = 5;

/// Instant of the fault in seconds. The holder is in the middle of its work.
const BEGINS: u64 = 8;

/// Number of items of a job.
const ITEMS: u64 = 20;

/// The answers to all questions.
#[derive(Clone, Copy, Debug)]
pub struct Answers {
    pub lock: &'static Answer<LockPart>,
    pub store: &'static Answer<StorePart>,
    /// Number of workers, 1 to [`WORKERS_MAX`].
    pub workers: usize,
    pub incident: &'static Answer<Incident>,
}

impl Answers {
    /// Creates the document. Fails if the answers do not fit together.
    pub fn document(&self) -> Result<Document, Problems> {
        if self.store.part.needs_token && self.lock.part.token == Token::Missing {
            let message = "the store checks tokens, but this lock has none";
            return Err(Problem::of_path("store", message, None).into());
        }
        let has_failover = Document::parse(&self.toml(false))?.scenario()?.lock.has_failover();
        let document = Document::parse(&self.toml(has_failover))?;
        document.scenario()?;
        Ok(document)
    }

    fn toml(&self, has_failover: bool) -> String {
        let LockPart { keys, client, takeover, purpose, token } = self.lock.part;
        let StorePart { name: store, keys: store_keys, needs_token } = self.store.part;
        let incident = self.incident.part;
        // The holder's pause ends while the next holder works.
        let span = (takeover + 10).max(40);
        let duration = 2 * span + 10;
        let title = format!("{}: {}", self.lock.title.replace(": ", " "), lower(self.incident.title));
        let mut out = format!(
            "version  = 1\ntitle    = {}\nduration = \"{duration}s\"\n\n[network]\ndelay = \"1ms\"\n\n[lock]\n",
            Value::String(title)
        );
        let has_replicas = incident == Incident::Failover && keys == "kind = \"redis\"";
        out.push_str(if has_replicas { "kind = \"redis-replicated\"\nlag  = \"100ms\"" } else { keys });
        if has_replicas && client == Some(Library::Redisson4) {
            // Redisson refuses a grant that no replica has.
            out.push_str("\nwait = 1");
        }
        if needs_token && token == Token::Counter {
            out.push_str("\ntoken = \"counter\"");
        }
        let _ =
            write!(out, "\n\n[[store]]\nname = \"{store}\"\n{store_keys}\n\n[[worker]]\nname    = \"A\"\n");
        if let Some(client) = client {
            let _ = writeln!(out, "client  = \"{}\"", client.name());
        }
        // The work takes a little longer than a takeover, or ends in time if the lease is not renewed.
        let total = if purpose == Purpose::ScheduledJob { takeover - 15 } else { takeover + 15 };
        let work = Dur(Span::from_millis(total * 1_000 / ITEMS));
        let steps = format!("steps = [{{ work = \"{work}\" }}, {{ write = \"{store}\" }}]");
        let loops = match purpose {
            Purpose::Leadership => format!("  {{ repeat = {}, {steps} }},\n", 10 * ITEMS),
            Purpose::Job | Purpose::ScheduledJob => format!(
                "  {{ items = {ITEMS}, {steps} }},\n  {{ finish = \"{store}\" }},\n  {{ release = \"job\" }},\n"
            ),
        };
        let _ =
            writeln!(out, "program = [\n  {{ acquire = \"job\" }},\n  {{ claim = \"{store}\" }},\n{loops}]");
        if incident == Incident::Deploy {
            let _ = writeln!(out, "shutdown = [{{ release = \"job\" }}, {{ repeat = 3, {steps} }}]");
        }
        for (nth, name) in ('B'..).take(self.workers.clamp(1, WORKERS_MAX) - 1).enumerate() {
            let start = match purpose {
                // Its clock jumps while A works. With a correct clock, it starts after A's lock has expired.
                Purpose::ScheduledJob if incident == Incident::ClockJump => BEGINS + 2 + nth as u64,
                Purpose::ScheduledJob => BEGINS + takeover + nth as u64,
                Purpose::Job | Purpose::Leadership => nth as u64 + 1,
            };
            let _ =
                write!(out, "\n[[worker]]\nname    = \"{name}\"\nextends = \"A\"\nstart   = \"{start}s\"\n");
        }
        let (kind, target) = match incident {
            Incident::Nothing => return out,
            Incident::Pause => ("pause", "on   = \"A\""),
            Incident::LostNode => ("power-off", "on   = \"A\""),
            Incident::Partition => ("partition", "from = \"A\"\nto   = \"lock\""),
            // ShedLock compares the clocks of the workers.
            Incident::ClockJump if purpose == Purpose::ScheduledJob => ("clock-jump", "on   = \"B\""),
            Incident::ClockJump => ("clock-jump", "on   = \"n1\""),
            Incident::Failover if has_failover => ("failover", ""),
            Incident::Failover => ("crash", "on   = \"n1\""),
            Incident::Deploy => ("terminate", "on   = \"A\""),
        };
        let at = match incident {
            Incident::Failover => "{ after = \"A acquires\", plus = \"50ms\" }".to_owned(),
            _ => format!("\"{BEGINS}s\""),
        };
        let _ = write!(out, "\n[[fault]]\nid   = \"incident\"\nkind = \"{kind}\"\n");
        if !target.is_empty() {
            let _ = writeln!(out, "{target}");
        }
        let _ = writeln!(out, "at   = {at}");
        let _ = match incident {
            Incident::Pause | Incident::Partition => writeln!(out, "for  = \"{span}s\""),
            Incident::Failover => writeln!(out, "for  = \"40s\""),
            Incident::ClockJump => writeln!(out, "by   = \"{span}s\""),
            Incident::LostNode | Incident::Deploy | Incident::Nothing => Ok(()),
        };
        out
    }
}

/// Returns a text with a small first letter.
fn lower(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_lowercase().chain(letters).collect())
}

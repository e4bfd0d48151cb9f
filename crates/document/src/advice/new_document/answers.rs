//! The possible answers to the questions.

use super::{Answer, Incident, LockPart, Purpose, StorePart};
use crate::model::Library;

macro_rules! answers {
    ($($title:literal, $about:literal => $part:expr;)*) => {
        &[$(Answer { title: $title, about: $about, part: $part }),*]
    };
}

const fn lock(keys: &'static str, client: Option<Library>, takeover: u64) -> LockPart {
    LockPart { keys, client, takeover, limit: None, purpose: Purpose::Job }
}

impl LockPart {
    const fn with(self, purpose: Purpose) -> Self {
        Self { purpose, ..self }
    }
    const fn limit(self, seconds: u64) -> Self {
        Self { limit: Some(seconds), ..self }
    }
}

const fn store(name: &'static str, keys: &'static str) -> StorePart {
    StorePart { name, keys, needs_token: false, needs_claim: true }
}

/// Answers to "Which lock?".
pub const LOCKS: &[Answer<LockPart>] = answers! {
    "etcd: Mutex", "The session of clientv3/concurrency has a TTL of 60 s."
        => lock("kind = \"etcd\"", Some(Library::EtcdMutex), 61);
    "Kubernetes: client-go leader election", "LeaseDuration 15 s, RenewDeadline 10 s, RetryPeriod 2 s."
        => lock("kind = \"kubernetes\"", None, 20).with(Purpose::Leadership);
    "Kubernetes: controller-runtime", "LeaseDuration 15 s, RenewDeadline 10 s. It exits when it loses the lease, and does not release it."
        => lock("kind = \"kubernetes\"", Some(Library::ControllerRuntime), 20).with(Purpose::Leadership);
    "Kubernetes: kube-scheduler", "Releases its lease after SIGTERM, and tries to after RenewDeadline."
        => lock("kind = \"kubernetes\"", Some(Library::KubeScheduler), 20).with(Purpose::Leadership);
    "Kubernetes: kube-controller-manager", "Exits when it loses the lease, and does not release it."
        => lock("kind = \"kubernetes\"", Some(Library::KubeControllerManager), 20).with(Purpose::Leadership);
    "Redis: Redisson", "The watchdog renews a lease of 30 s every 10 s."
        => lock("kind = \"redis\"", Some(Library::Redisson4), 31);
    "Redis: SET NX PX", "A key that expires after 30 s. The worker renews it every 10 s."
        => lock("kind = \"redis\"", None, 31);
    "Redis: node-redlock", "The key is on five servers and expires after 30 s."
        => lock("kind = \"redlock\"", Some(Library::NodeRedlock), 31);
    "Redis: redis-py", "A Lock with a timeout of 30 s, which nobody renews. Without a timeout, it never expires."
        => lock("kind = \"redis\"\nttl  = \"30s\"", Some(Library::RedisPy), 31).limit(30);
    "Redis: Laravel withoutOverlapping", "The lock lasts 24 h. A run is skipped if it is taken."
        => lock("kind = \"redis\"\nttl  = \"24h\"", Some(Library::Laravel), 61).with(Purpose::ScheduledJob).limit(86_400);
    "Redis: Symfony Lock", "The lock lasts 300 s, and nobody renews it. A run is skipped if it is taken."
        => lock("kind = \"redis\"\nttl  = \"300s\"", Some(Library::SymfonyLock), 301).with(Purpose::ScheduledJob).limit(300);
    "ZooKeeper: Curator InterProcessMutex", "Curator asks for a session of 60 s. The servers grant at most 40 s."
        => lock("kind = \"zookeeper\"\nttl  = \"60s\"", Some(Library::Curator), 42);
    "ZooKeeper: Curator LeaderLatch", "Curator asks for a session of 60 s. The servers grant at most 40 s."
        => lock("kind = \"zookeeper\"\nttl  = \"60s\"", Some(Library::CuratorLatch), 42).with(Purpose::Leadership);
    "Consul: consul lock", "A session of 15 s, which Consul ends after up to 30 s, and a lock-delay of 15 s."
        => lock("kind = \"consul\"", Some(Library::ConsulLock), 46);
    "PostgreSQL: Patroni with etcd", "ttl 30 s, loop_wait 10 s, retry_timeout 10 s."
        => lock("kind = \"etcd\"\nttl  = \"30s\"", Some(Library::Patroni), 31).with(Purpose::Leadership);
    "PostgreSQL: Patroni with Consul", "ttl 30 s, loop_wait 10 s, retry_timeout 10 s. The session has half of the ttl, and no lock-delay."
        => lock("kind = \"consul\"\nttl  = \"30s\"", Some(Library::Patroni), 32).with(Purpose::Leadership);
    "PostgreSQL: Patroni with ZooKeeper", "ttl 30 s, loop_wait 10 s, retry_timeout 10 s. The ttl is the session timeout."
        => lock("kind = \"zookeeper\"\nttl  = \"30s\"", Some(Library::Patroni), 32).with(Purpose::Leadership);
    "PostgreSQL: Patroni with Kubernetes", "ttl 30 s, loop_wait 10 s, retry_timeout 10 s. The replicas judge when the ttl has passed."
        => lock("kind = \"kubernetes\"\nttl  = \"30s\"", Some(Library::Patroni), 32).with(Purpose::Leadership);
    "PostgreSQL: ShedLock", "lockAtMostFor 60 s. A run is skipped if the lock is taken."
        => lock("kind       = \"postgres-row\"\nttl        = \"60s\"\ntimestamps = \"client\"", Some(Library::Shedlock), 61).with(Purpose::ScheduledJob).limit(60);
    "PostgreSQL: a row with an expiry time", "The lease lasts 10 s by the server's clock. The row has a token."
        => lock("kind = \"postgres-row\"", None, 11);
    "PostgreSQL: advisory lock", "Lasts as long as the connection. There is no lease and no token."
        => lock("kind = \"postgres-advisory\"", None, 30);
    "PostgreSQL: Liquibase", "A row that never expires. Others try again every 10 s."
        => lock("kind = \"postgres-row\"\nttl  = \"never\"", Some(Library::Liquibase), 30);
    "MySQL: GET_LOCK", "Lasts as long as the connection, which the server closes after 8 h without a statement."
        => lock("kind         = \"postgres-advisory\"\nidle_timeout = \"8h\"", Some(Library::MysqlGetLock), 30).limit(28_800);
    "DynamoDB: Terraform's state lock", "An item that never expires. A run fails if it is taken."
        => lock("kind = \"dynamodb-item\"\nttl  = \"never\"", Some(Library::Terraform), 61).with(Purpose::SingleRun);
    "DynamoDB: Amazon's Lock Client", "leaseDuration 20 s, heartbeatPeriod 5 s."
        => lock("kind = \"dynamodb-lock-client\"", Some(Library::AmazonLockClient), 26);
    "Hazelcast: FencedLock", "A session of 60 s with a heartbeat every 5 s."
        => lock("kind = \"hazelcast\"\nttl  = \"60s\"", Some(Library::HazelcastLock), 61);
    "Amazon SQS: a message", "A visibility timeout of 30 s, which nobody extends."
        => lock("kind     = \"message-queue\"\nlate_ack = \"until-redelivery\"", Some(Library::SqsConsumer), 31).with(Purpose::Message).limit(30);
    "Azure Service Bus: a message", "A lock of 60 s that is renewed for 5 min. At most 10 deliveries."
        => lock("kind           = \"message-queue\"\nttl            = \"60s\"\nmax_deliveries = 10", Some(Library::ServiceBusProcessor), 61).with(Purpose::Message).limit(310);
    "Kafka: a consumer's batch", "session.timeout.ms 45 s, max.poll.interval.ms 5 min."
        => lock("kind = \"message-queue\"\nttl  = \"45s\"", Some(Library::KafkaConsumer), 46).with(Purpose::Message).limit(300);
    "No lock", "All workers run at the same time."
        => lock("kind = \"none\"", None, 30);
};

/// Answers to "What does it protect?".
pub const STORES: &[Answer<StorePart>] = answers! {
    "A database or file that checks nothing", "It accepts every write."
        => StorePart { needs_claim: false, ..store("data", "kind = \"unfenced\"") };
    "A table that checks fencing tokens", "It stores the highest token and rejects lower ones."
        => StorePart { needs_token: true, ..store("data", "kind = \"fenced-row\"") };
    "A table with a version column", "It rejects a write if the row has changed since the worker read it."
        => store("data", "kind = \"versioned-row\"");
    "An API without idempotency keys", "For example a payment provider. It executes every request."
        => StorePart { needs_claim: false, ..store("api", "kind = \"external-api\"") };
    "An API with idempotency keys", "It answers a repeated request with the stored result."
        => StorePart { needs_claim: false, ..store("api", "kind        = \"external-api\"\nidempotency = { retention = \"24h\" }") };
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
    "The lock service is slow or down", "It answers no worker in time, for at least 40 s."
        => Incident::Outage;
    "The job takes too long", "There is no fault, but the work takes much longer than a lease."
        => Incident::LongJob;
    "A deploy", "The holder gets SIGTERM, releases the lock and then finishes its work."
        => Incident::Deploy;
    "Nothing yet", "Add faults on the timeline."
        => Incident::Nothing;
};

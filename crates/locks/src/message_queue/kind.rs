//! A queue as a kind of lock: the lock is the lease of a message.

use kernel::{Machine, Mono, Plan, ProcessId};

use super::MessageQueue;
use crate::claim::{self, ClaimRule, ReleaseRule};
use crate::copies::Restart;
use crate::kinds::prelude::*;
use crate::postgres_row::Timestamps;
use crate::redis::{Persistence, RedisToken};
use crate::standbys::{Standbys, with_standbys};

/// A queue with one message for each lock that the workers name.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9: the one that keeps the queue, and then its asynchronous replicas. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Time after which a message is delivered again: SQS's visibility timeout, Service Bus's lock duration,
    /// Kafka's session.timeout.ms. At least "1ms". Default: "30s".
    #[serde(default = "seconds::<30>")]
    pub ttl: Dur,
    /// Answer to an acknowledgement after the end of its lease. Default: "rejected".
    #[serde(default)]
    pub late_ack: LateAck,
    /// Number of deliveries after which a message is moved to the dead-letter queue. At least 1. Default: no
    /// limit.
    #[serde(default)]
    pub max_deliveries: Option<u32>,
    /// Interval of the check that puts a message with an expired lease back in the queue: BullMQ's
    /// stalledInterval. Consumers run the check. Default: "0s", the message is back at once.
    #[serde(default)]
    pub check_every: Dur,
    /// Number of checks since the last delivery or renewal, of which only the last can put the message back.
    /// With 2, one check marks the message, as in BullMQ. From 1 to 100. Default: 1.
    #[serde(default)]
    pub check_passes: Option<u32>,
    /// Time of the first check, on the queue's clock. Default: "0s".
    #[serde(default)]
    pub first_check: Dur,
    /// If true, a busy consumer also receives the message when it is back in the queue, and works on it again
    /// afterwards. Default: false.
    #[serde(default)]
    pub prefetch: bool,
    /// Tells a consumer the end of each lease by the server's wall clock, like the LockedUntil of Service Bus. The consumer
    /// compares it with its own wall clock to time the next renewal. Default: false; true with that `client`.
    #[serde(default)]
    pub locked_until: bool,
    /// Clock by which the server ends a lease. Default: "monotonic".
    #[serde(default)]
    pub clock: Option<ClockKind>,
    /// Source of the times that are compared. With "client", a lease counts from the wall clock of its consumer, and ends by
    /// that of the consumer that looks for expired ones. Default: "server".
    #[serde(default)]
    pub timestamps: Timestamps,
    /// Deliveries and acknowledgements that survive a crash of the server. The message itself always does. Default: "always".
    #[serde(default)]
    pub persistence: Option<Persistence>,
    /// Replication lag: time between a change on the primary and its transmission to the replicas. Default: "100ms", an
    /// assumption: the real one depends on the load and the network.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// Time after a check without an answer until the primary counts as down. A replica is promoted 0.3 to 1.3 s later.
    /// Default: "30s", as in Sentinel.
    #[serde(default)]
    pub down_after: Option<Dur>,
}

/// Answer to an acknowledgement after the end of its lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum LateAck {
    /// It is rejected, as by Service Bus, Kafka and FIFO queues of SQS. The worker reacts with `on_lock_loss`.
    #[default]
    Rejected,
    /// It counts until the message is delivered again. Standard queues of SQS promise no more than that.
    UntilRedelivery,
    /// It is never rejected, and also counts while another consumer has the message, as with Celery on Redis. Only
    /// a message that a check has put back stays in the queue.
    Always,
}

impl Settings {
    fn standbys(&self) -> Standbys {
        let count = self.nodes.len().saturating_sub(1);
        Standbys { count, lag: self.lag, down_after: self.down_after, synchronous: 0 }
    }

    fn persistence(&self) -> Persistence {
        self.persistence.unwrap_or(Persistence::Always)
    }

    fn expiry(&self) -> Expiry {
        match self.timestamps {
            Timestamps::Server => Expiry::Server(self.clock.unwrap_or(ClockKind::Monotonic)),
            Timestamps::Client => {
                Expiry::Timestamp { margin: Span::ZERO, keeps_latest: false, key: LockKey::TIMESTAMPS }
            }
        }
    }

    fn queue(&self) -> Queue {
        Queue {
            check_every: Some(self.check_every.0).filter(|every| *every > Span::ZERO),
            check_passes: self.check_passes.unwrap_or(1),
            max_deliveries: self.max_deliveries,
            rejects_late_acks: self.late_ack != LateAck::Always,
        }
    }
}

const KIND: Kind = Kind {
    name: "message-queue",
    about: "A consumer has a message for a limited time. Without an acknowledgement in that time, the queue delivers it again. No token.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::EndedLeases],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "queue", ..Phrases::LOCK },
};

const WITH_REPLICAS: Kind = with_standbys(&KIND);

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Message(self.queue()),
            expiry: self.expiry(),
            replication: self.standbys().replication(),
            tokens: Tokens::None,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        if key == LockKey::CHECK_EVERY { self.queue().check_every } else { self.standbys().timer(key) }
    }

    fn kind(&self) -> &'static Kind {
        if self.nodes.len() > 1 { &WITH_REPLICAS } else { &KIND }
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.standbys().assumed_lag()
    }

    fn check(&self, check: &mut Check<'_>) {
        self.standbys().check(check);
        if self.clock.is_some() && self.timestamps == Timestamps::Client {
            check.report(
                "clock",
                "with `timestamps = \"client\"`, the server's clock does not matter: remove this key",
            );
        }
        if self.max_deliveries == Some(0) {
            check.report("max_deliveries", "0 is out of range: expected at least 1");
        }
        check.up_to("check_passes", self.queue().check_passes.into(), 100);
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        let cause = (Sign::ForgottenInRestart, "the queue does not sync each change to its disk");
        self.persistence().risks(
            RedisToken::None,
            Some(cause),
            reset!(persistence = Some(Persistence::Always)),
            all,
        );
        risk!(all, self.locked_until => locked_until = false;
            cause(Sign::LostWithWrongClock, "consumers time their renewals by the wall clock"));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let mut queue =
            MessageQueue::new(self.late_ack == LateAck::UntilRedelivery, self.max_deliveries, self.expiry());
        queue.tells_expiry = self.locked_until;
        if self.late_ack == LateAck::Always {
            queue = queue.accepting_all();
        }
        if let Queue { check_every: Some(every), check_passes, .. } = self.queue() {
            queue = queue.checking(Mono::default() + self.first_check.0, every, check_passes);
        }
        let durability = self.persistence().durability();
        self.standbys().server(place, AnyService::MessageQueue(queue), durability, Restart::Resumes)
    }

    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        self.standbys().connect(servers, plan);
    }

    fn client(&self) -> ClientKind {
        let protocol = claim::Protocol::in_steps(ClaimRule::Atomic, ReleaseRule::Acknowledge);
        ClientKind::Claim(protocol.prefetching(self.prefetch))
    }
}

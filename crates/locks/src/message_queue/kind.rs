//! A queue as a kind of lock: the lock is the lease of a message.

use kernel::Mono;

use super::MessageQueue;
use crate::claim::{self, ClaimRule, ReleaseRule};
use crate::kinds::prelude::*;

/// A queue with one message for each lock that the workers name.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the queue, as a list with one name. Default: ["n1"].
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
    nodes_max: 1,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::EndedLeases],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "queue", ..Phrases::LOCK },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Message(self.queue()),
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::None,
            tokens: Tokens::None,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        self.queue().check_every.filter(|_| key == LockKey::CHECK_EVERY)
    }

    fn check(&self, check: &mut Check<'_>) {
        if self.max_deliveries == Some(0) {
            check.report("max_deliveries", "0 is out of range: expected at least 1");
        }
        check.up_to("check_passes", self.queue().check_passes.into(), 100);
    }

    fn risks(&self, _: Usage, _: &mut Risks) {}

    fn server(&self, _: Place<'_>) -> ServerConfig {
        let mut queue = MessageQueue::new(self.late_ack == LateAck::UntilRedelivery, self.max_deliveries);
        if self.late_ack == LateAck::Always {
            queue = queue.accepting_all();
        }
        if let Queue { check_every: Some(every), check_passes, .. } = self.queue() {
            queue = queue.checking(Mono::default() + self.first_check.0, every, check_passes);
        }
        single(AnyService::MessageQueue(queue), Durability::BeforeAnswer)
    }

    fn client(&self) -> ClientKind {
        let protocol = claim::Protocol::in_steps(ClaimRule::Atomic, ReleaseRule::Acknowledge);
        ClientKind::Claim(protocol.prefetching(self.prefetch))
    }
}

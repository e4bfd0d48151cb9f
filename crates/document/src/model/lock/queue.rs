//! Queues, whose lock is the lease of a message.

use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::claims::half_a_minute;
use super::kind::{Kind, MILLI, SECOND, Shape, WaitSupport};
use super::phrases::LOCK;
use super::{LockSection, alone};
use format::values::duration::Dur;

/// A queue with one message for each lock that the workers name.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MessageQueue {
    /// Name of the queue, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// Time after which a message is delivered again: SQS's visibility timeout, Service Bus's lock duration,
    /// Kafka's session.timeout.ms. At least "1ms". Default: "30s".
    #[serde(default = "half_a_minute")]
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

impl MessageQueue {
    /// Returns the interval of the periodic check, if the queue has one.
    pub fn check_interval(&self) -> Option<Span> {
        Some(self.check_every.0).filter(|every| *every > Span::ZERO)
    }

    /// Returns the longest time between the expiry of a lease and the check that puts the message back, while
    /// a consumer runs the checks.
    pub fn longest_check_delay(&self, lease: Span) -> Span {
        let every = self.check_every.0;
        every.times(self.check_passes.unwrap_or(1).into()).saturating_sub(lease).max(every)
    }
}

/// Answer to an acknowledgement after the end of its lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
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

pub(super) static MESSAGE_QUEUE: Kind = Kind {
    name: "message-queue",
    about: "A consumer has a message for a limited time. Without an acknowledgement in that time, the queue delivers it again. No token.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &LOCK,
};

impl LockSection for MessageQueue {
    fn kind(&self) -> &'static Kind {
        &MESSAGE_QUEUE
    }
    from_keys!(nodes, ttl);
}

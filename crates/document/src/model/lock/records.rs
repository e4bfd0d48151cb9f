//! Lock services that store one record per lock. Clients decide by themselves when a lease has
//! expired: the record has not changed for a full lease duration.

use super::super::{Anchor, GiveUp, LossAction, yes};
use super::kind::{Kind, MILLI, SECOND, Shape, WaitSupport};
use super::phrases::KEY;
use super::{ClientDefaults, LockSection, default_client};
use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::alone;
use format::values::duration::Dur;

/// A Kubernetes Lease object with client-go's leader election.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Kubernetes {
    /// Name of the API server, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// The setting LeaseDuration: duration of a lease, in whole seconds. At least "1s". Default: "15s".
    #[serde(default = "fifteen_seconds")]
    pub ttl: Dur,
    /// The setting RetryPeriod: interval between renewals of the leader. Candidates check the lease
    /// after 1 to 2.2 times this interval. Default: "2s".
    #[serde(default = "two_seconds")]
    pub retry: Dur,
    /// The setting RenewDeadline: time for which a leader that cannot renew keeps trying. Default: "10s"
    /// with the `client` of a Kubernetes program and two thirds of `ttl` with others.
    #[serde(default)]
    pub renew_deadline: Option<Dur>,
    /// Adds a random time of up to 1.2 times `retry` to each wait of a candidate, as client-go does.
    /// Default: true.
    #[serde(default = "yes")]
    pub jitter: bool,
    /// Condition under which a candidate takes over. Default: "unchanged", as in client-go.
    #[serde(default)]
    pub takeover: Takeover,
    /// Allowance for clock offsets with `takeover = "timestamp"`. Default: "0s".
    #[serde(default)]
    pub clock_margin: Dur,
    /// Worker whose lease duration counts when a candidate judges a lease. Default: "holder".
    #[serde(default)]
    pub duration_of: DurationOf,
    /// Number of leader transitions of the Lease when the simulation starts. Default: 0.
    #[serde(default)]
    pub transitions: u64,
    /// Time that the API server needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Kubernetes {
    /// Returns the RenewDeadline, or its default.
    pub fn effective_renew_deadline(&self) -> Span {
        // In whole milliseconds, so that messages show a short number.
        self.renew_deadline.map_or(Span::from_millis(self.ttl.0.as_micros() / 1_500), |deadline| deadline.0)
    }
}

/// Condition under which a candidate takes over a lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Takeover {
    /// The record has not changed for the lease duration, on the candidate's monotonic clock.
    #[default]
    Unchanged,
    /// The time of the last renewal plus the lease duration and `clock_margin` has passed on the
    /// candidate's wall clock.
    Timestamp,
    /// The record has not changed for the lease duration, on the candidate's wall clock, as in Patroni.
    UnchangedOnWall,
}

/// Worker whose lease duration counts when a candidate judges a lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DurationOf {
    /// The holder, which has written its duration into the record.
    #[default]
    Holder,
    /// The candidate itself.
    Candidate,
}

pub(super) static KUBERNETES: Kind = Kind {
    name: "kubernetes",
    about: "client-go's leader election on a Lease object. A candidate takes over when the record has not changed for a full lease duration on its own monotonic clock.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: SECOND,
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur(Span::from_secs(2))),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for Kubernetes {
    fn kind(&self) -> &'static Kind {
        &KUBERNETES
    }
    from_keys!(nodes, ttl, disk_latency);
    // client-go renews every RetryPeriod and gives up after RenewDeadline. So a leader stops after
    // RetryPeriod plus RenewDeadline from its last renewal, even if that is after the end of the lease.
    fn client_defaults(&self) -> ClientDefaults {
        let stops_after = self.retry.0 + self.effective_renew_deadline();
        ClientDefaults {
            margin: self.ttl.0.saturating_sub(stops_after),
            renew_every: self.retry.0,
            // As `resourcelock.NewFromKubeconfig` and controller-runtime.
            timeout: self.effective_renew_deadline().scaled(1, 2).max(SECOND.0),
            retry: self.retry.0,
            anchor: Anchor::Attempt,
            give_up: if stops_after > self.ttl.0 {
                GiveUp::After(Dur(stops_after))
            } else {
                GiveUp::StopTime
            },
            on_loss: LossAction::Retry,
            retransmit: true,
        }
    }
}

/// Amazon's DynamoDB Lock Client.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct DynamodbLockClient {
    /// Name of the table, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// The setting leaseDuration: duration of a lease. At least "1ms". Default: "20s".
    #[serde(default = "twenty_seconds")]
    pub ttl: Dur,
    /// Condition under which a waiting client takes over. Default: "unchanged".
    #[serde(default)]
    pub takeover: Takeover,
    /// Allowance for clock offsets with `takeover = "timestamp"`. Default: "0s".
    #[serde(default)]
    pub clock_margin: Dur,
    /// Makes a client remember between two attempts since when the record has not changed. Default:
    /// true.
    #[serde(default = "yes")]
    pub remember: bool,
    /// Time that the service needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static DYNAMODB_LOCK_CLIENT: Kind = Kind {
    name: "dynamodb-lock-client",
    about: "A waiting client takes over when the record's version has not changed for a full lease duration. The version is random, so it cannot serve as a token.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 3,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for DynamodbLockClient {
    fn kind(&self) -> &'static Kind {
        &DYNAMODB_LOCK_CLIENT
    }
    from_keys!(nodes, ttl, disk_latency);
    // Default heartbeat period: 5 s for a lease of 20 s.
    fn client_defaults(&self) -> ClientDefaults {
        ClientDefaults { renew_every: self.ttl.0.scaled(1, 4), ..default_client(self) }
    }
}

const fn two_seconds() -> Dur {
    Dur::secs(2)
}
const fn fifteen_seconds() -> Dur {
    Dur::secs(15)
}
const fn twenty_seconds() -> Dur {
    Dur::secs(20)
}

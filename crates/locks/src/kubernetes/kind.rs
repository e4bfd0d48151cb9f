//! A Kubernetes Lease as a kind of lock.

use super::{RULES, server};
use crate::kinds::prelude::*;
use crate::record::{Protocol, RecordRules, Takeover};

/// A Kubernetes Lease object with client-go's leader election.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the API server, as a list with one name. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// The setting LeaseDuration: duration of a lease, in whole seconds. At least "1s". Default: "15s".
    #[serde(default = "seconds::<15>")]
    pub ttl: Dur,
    /// The setting RetryPeriod: interval between renewals of the leader. Candidates check the lease
    /// after 1 to 2.2 times this interval. Default: "2s".
    #[serde(default = "seconds::<2>")]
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

/// Worker whose lease duration counts when a candidate judges a lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DurationOf {
    /// The holder, which has written its duration into the record.
    #[default]
    Holder,
    /// The candidate itself.
    Candidate,
}

impl Settings {
    fn deadline(&self) -> Span {
        // In whole milliseconds, so that messages show a short number.
        self.renew_deadline.map_or(Span::from_millis(self.ttl.0.as_micros() / 1_500), Span::from)
    }
}

const KIND: Kind = Kind {
    name: "kubernetes",
    about: "client-go's leader election on a Lease object. A candidate takes over when the record has not changed for a full lease duration on its own monotonic clock.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: Dur::secs(1),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(2)),
    revision_name: "",
    features: &[
        Feature::ChosenTtl,
        Feature::Identity,
        Feature::OwnRenewalRules,
        Feature::DerivedInterval,
        Feature::OneReleaseSetting,
        Feature::RereadsOnRelease,
        Feature::ExpiresOnTime,
        Feature::TakeoverAtExpiry,
    ],
    known_defaults: &[WorkerKey::RENEW_TIMEOUT, WorkerKey::RENEW_RETRY, WorkerKey::WAIT],
    remedies: &[],
    phrases: Phrases { service: "Kubernetes", grant: Some("leadership"), ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample { waits: true, ..LockSample::of(sample!("kubernetes.go", Read)) }];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: self.takeover.expiry(self.clock_margin.0, LockKey::TAKEOVER),
            replication: Replication::None,
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::RENEW_DEADLINE => Some(self.deadline()),
            LockKey::RETRY => Some(self.retry.0),
            LockKey::CLOCK_MARGIN => Some(self.clock_margin.0),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        check.interval("retry", self.retry);
        check.counter("transitions", self.transitions, 0);
        let (ttl, deadline) = (self.ttl, Dur(self.deadline()));
        if !ttl.as_micros().is_multiple_of(1_000_000) {
            let message =
                format!("{ttl} is not a whole number of seconds, which `leaseDurationSeconds` requires");
            return check.report("ttl", message);
        }
        check.delay("clock_margin", self.clock_margin);
        // `NewLeaderElector` has the same two checks.
        if deadline >= ttl {
            let message = format!(
                "client-go requires a RenewDeadline of less than the LeaseDuration, {ttl} (`lock.ttl`), but it is {deadline}"
            );
            check.report("renew_deadline", message);
        }
        let least = Dur(self.retry.0.scaled(6, 5));
        if deadline <= least {
            let message = format!(
                "client-go requires a RenewDeadline of more than {least} (1.2 times RetryPeriod), but it is {deadline}"
            );
            let hint = "use a longer `renew_deadline` or a shorter `retry`".to_owned();
            check.report_with_hint("retry", message, Some(hint));
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.takeover.risks(reset!(takeover = Takeover::Unchanged), all);
        risk!(all, self.duration_of == DurationOf::Candidate => duration_of = DurationOf::Holder;
            remedy(RemedyKind::HolderDuration, "holder").cause(Sign::EarlyGrant, "candidates apply their own lease duration"));
    }

    fn server(&self, _: Place<'_>) -> ServerConfig {
        single(AnyService::Records(server(self.transitions)), Durability::BeforeAnswer)
    }

    fn client(&self) -> ClientKind {
        ClientKind::Record(Protocol::new(RecordRules {
            jitter: self.jitter,
            expiry: self.takeover.rule(self.clock_margin.0, RULES.expiry),
            uses_holders_duration: self.duration_of == DurationOf::Holder,
            ..RULES
        }))
    }

    // The proportions of client-go's 15 s, 10 s and 2 s.
    fn timers_for(&self, lease: Span) -> Vec<(LockKey, Span)> {
        vec![(LockKey::RENEW_DEADLINE, lease.scaled(2, 3)), (LockKey::RETRY, lease.scaled(2, 15))]
    }

    // client-go renews every RetryPeriod and gives up after RenewDeadline. So a leader stops after
    // RetryPeriod plus RenewDeadline from its last renewal, even if that is after the end of the lease.
    fn client_defaults(&self, _usual: ClientDefaults) -> ClientDefaults {
        let stops_after = self.retry.0 + self.deadline();
        ClientDefaults {
            renews: true,
            margin: self.ttl.0.saturating_sub(stops_after),
            renew_every: self.retry.0,
            // As `resourcelock.NewFromKubeconfig` and controller-runtime.
            timeout: self.deadline().scaled(1, 2).max(Span::from_secs(1)),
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

    fn adapt_to_patroni(&mut self) {
        self.jitter = false;
    }

    fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        let Wait::Poll(every) = wait else { return None };
        // The candidate waits once before it sees the last renewal, and once after the lease.
        let wait = if self.jitter { every.scaled(11, 5) } else { every };
        (self.takeover != Takeover::Timestamp && self.duration_of == DurationOf::Holder)
            .then(|| lease.map_or(Span::ZERO, |lease| lease + wait) + wait + trip.times(5))
    }
}

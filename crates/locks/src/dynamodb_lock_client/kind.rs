//! The DynamoDB Lock Client as a kind of lock.

use super::{RULES, server};
use crate::global_table::{GlobalTable, TableConsistency, strongly_consistent};
use crate::kinds::prelude::*;
use crate::record::{Protocol, RecordRules, Takeover};

/// Amazon's DynamoDB Lock Client.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the table, or the names of the regions of a global table, 2 or 3. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// The setting leaseDuration: duration of a lease. At least "1ms". Default: "20s".
    #[serde(default = "seconds::<20>")]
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
    /// Consistency mode of a global table. Default: "eventual", as in DynamoDB.
    #[serde(default)]
    pub consistency: TableConsistency,
    /// Time between a write in one region and its transmission to the others. Default: "1s", an assumption: DynamoDB
    /// usually takes less, and promises no limit.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// Makes a worker use the next region when its own fails to answer. Default: false, as in the AWS SDKs.
    #[serde(default)]
    pub switch_region: bool,
}

impl Settings {
    fn table(&self) -> GlobalTable {
        GlobalTable {
            regions: self.nodes.len(),
            consistency: self.consistency,
            lag: self.lag,
            switches: self.switch_region,
        }
    }
}

const KIND: Kind = Kind {
    name: "dynamodb-lock-client",
    about: "A waiting client takes over when the record's version has not changed for a full lease duration. The version is random, so it cannot serve as a token.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 3,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::Identity, Feature::ExpiresOnTime],
    known_defaults: &[WorkerKey::WAIT],
    remedies: &[RemedyKind::StrongConsistency],
    phrases: Phrases { service: "DynamoDB", ..Phrases::KEY },
};

const STRONG: Kind = strongly_consistent(&KIND);

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample { has_token: false, ..LockSample::of(sample!("dynamodb-lock-client.java", Read)) }];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: self.takeover.expiry(self.clock_margin.0, LockKey::CLOCK_MARGIN),
            replication: self.table().replication(),
            tokens: Tokens::None,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::CLOCK_MARGIN).then_some(self.clock_margin.0)
    }

    fn kind(&self) -> &'static Kind {
        if self.table().is_strong() { &STRONG } else { &KIND }
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.table().assumed_lag()
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::SWITCH_REGION && self.switch_region
    }

    fn check(&self, check: &mut Check<'_>) {
        self.table().check(check);
        check.delay("clock_margin", self.clock_margin);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        self.table().risks(usage, |lock| lock.change(|table: &mut Self| table.nodes.truncate(1)), all);
        self.takeover.risks(reset!(takeover = Takeover::Unchanged), all);
        risk!(all, !self.remember => remember = true;
            remedy(RemedyKind::RememberRecord, "true").cause(Sign::NoLateWork, "each attempt measures the lease anew"));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        self.table().server(place, &|region| AnyService::Records(server().in_region(region)))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Record(Protocol::new(RecordRules {
            expiry: self.takeover.rule(self.clock_margin.0, RULES.expiry),
            remembers: self.remember,
            ..RULES
        }))
    }

    // Default heartbeat period: 5 s for a lease of 20 s.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults { renew_every: self.ttl.0.scaled(1, 4), ..usual }
    }
}

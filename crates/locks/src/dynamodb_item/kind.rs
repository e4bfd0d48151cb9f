//! An item in DynamoDB as a kind of lock.

use super::DynamodbItem;
use crate::claim::RowClaim;
use crate::global_table::{GlobalTable, TableConsistency, strongly_consistent};
use crate::kinds::prelude::*;

/// A lease in a DynamoDB item with an expiry time.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the table, or the names of the regions of a global table, 2 or 3. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// Time between the expiry of a lease and the first takeover by another client, measured with
    /// that client's wall clock. Leases overlap unless this exceeds the maximum clock offset
    /// between two hosts. Default: "0s".
    #[serde(default)]
    pub clock_margin: Dur,
    /// The item's epoch when the simulation starts. Default: 0, which means that the item does not
    /// exist.
    #[serde(default)]
    pub epoch: u64,
    /// Way in which a worker takes the lock. With two steps, it puts the epoch that it has read, plus 1. Default: "atomic".
    #[serde(default)]
    pub claim: RowClaim,
    /// Rejects acquire requests and renewals that would move the expiry time back. Default: false.
    #[serde(default)]
    pub(crate) keep_latest_expiry: bool,
    /// Time between the expiry of the item and its deletion by DynamoDB's TTL feature. The next
    /// epoch after a deletion is 1. Default: no deletion; the real service takes up to two days.
    #[serde(default)]
    pub deleted_after: Option<Dur>,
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
    name: "dynamodb-item",
    about: "An item with an expiry time and an epoch. Each client uses its own wall clock, so leases overlap if the clocks differ by more than the margin.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 3,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[
        Feature::ChosenTtl,
        Feature::NoExpiry,
        Feature::Plain,
        Feature::Identity,
        Feature::GrantsToSameName,
        Feature::ExpiresOnTime,
    ],
    known_defaults: &[],
    remedies: &[RemedyKind::StrongConsistency],
    phrases: Phrases { service: "DynamoDB", ..Phrases::KEY },
};

const STRONG: Kind = strongly_consistent(&KIND);

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample::of(sample!("dynamodb-item.sh", Emulated, AtomicClaim, Renew))];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Timestamp {
                margin: self.clock_margin.0,
                keeps_latest: self.keep_latest_expiry,
                key: LockKey::CLOCK_MARGIN,
            },
            replication: self.table().replication(),
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::CLOCK_MARGIN => Some(self.clock_margin.0),
            LockKey::DELETED_AFTER => self.deleted_after.map(Span::from),
            _ => None,
        }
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
        check.delay("deleted_after", self.deleted_after);
        if self.deleted_after.is_some() && self.table().is_strong() {
            check.report("deleted_after", "a strongly consistent table has no TTL feature");
        }
        check.counter("epoch", self.epoch, 0);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        self.claim.rule().risks(reset!(claim = RowClaim::Atomic), all);
        self.table().risks(usage, |lock| lock.change(|table: &mut Self| table.nodes.truncate(1)), all);
        risk!(all, !self.keep_latest_expiry && self.ttl != Dur::NEVER => keep_latest_expiry = true;
            remedy(RemedyKind::KeepLatestExpiry, "true").cause(Sign::Never, "renewals can shorten the lease"));
        risk!(all, self.deleted_after.is_some() => deleted_after = None;
            remedy(RemedyKind::LastingToken, "")
            .cause(Sign::TokenRegression, "DynamoDB's TTL deletes the epoch")
            .warning(Rule::TokenRestarts, "After DynamoDB has deleted the expired item, the next epoch is 1 again. Remove this key."));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let deleted_after = self.deleted_after.map(Span::from);
        let items = DynamodbItem::new(Token(self.epoch), self.clock_margin.0, deleted_after)
            .keep_latest_expiry(self.keep_latest_expiry);
        let items = DynamodbItem { workers_count: self.claim == RowClaim::CheckThenWrite, ..items };
        self.table().server(place, &|region| AnyService::DynamodbItem(items.clone().in_region(region)))
    }

    fn client(&self) -> ClientKind {
        self.claim.client()
    }

    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        vec![
            (self.clock_margin.0 > Span::ZERO, "clock_margin"),
            (self.keep_latest_expiry, "keep_latest_expiry"),
        ]
    }
}

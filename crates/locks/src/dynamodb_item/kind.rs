//! An item in DynamoDB as a kind of lock.

use super::DynamodbItem;
use crate::claim::RowClaim;
use crate::kinds::prelude::*;
use crate::regions::{self, Region};

/// A lease in a DynamoDB item with an expiry time.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the table, as a list with one name. Default: ["n1"].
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
    /// Way in which a worker takes the lock. Default: "atomic".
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
    remedies: &[],
    phrases: Phrases { service: "DynamoDB", ..Phrases::KEY },
};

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
            replication: Replication::None,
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

    fn check(&self, check: &mut Check<'_>) {
        check.delay("clock_margin", self.clock_margin);
        check.delay("deleted_after", self.deleted_after);
        check.counter("epoch", self.epoch, 0);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        self.claim.rule().risks(reset!(claim = RowClaim::Atomic), all);
        regions::risks(
            &self.nodes,
            usage,
            |lock| lock.change(|table: &mut Self| table.nodes.truncate(1)),
            all,
        );
        risk!(all, !self.keep_latest_expiry && self.ttl != Dur::NEVER => keep_latest_expiry = true;
            remedy(RemedyKind::KeepLatestExpiry, "true").cause(Sign::Never, "renewals can shorten the lease"));
        risk!(all, self.deleted_after.is_some() => deleted_after = None;
            remedy(RemedyKind::LastingToken, "")
            .cause(Sign::TokenRegression, "DynamoDB's TTL deletes the epoch")
            .warning(Rule::TokenRestarts, "After DynamoDB has deleted the expired item, the next epoch is 1 again. Remove this key."));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let deleted_after = self.deleted_after.map(Span::from);
        let service = DynamodbItem::new(Token(self.epoch), self.clock_margin.0, deleted_after)
            .keep_latest_expiry(self.keep_latest_expiry)
            .in_region(Region::among(place.servers, place.me));
        single(AnyService::DynamodbItem(service), Durability::BeforeAnswer)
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

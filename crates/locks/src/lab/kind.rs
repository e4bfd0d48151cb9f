//! A lock in the memory of one process as a kind of lock.

use super::Lab;
use crate::claim;
use crate::kinds::prelude::*;

/// A lock in the memory of a single process.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the process, as a list with one name. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// Last token before the simulation starts. Default: 0.
    #[serde(default)]
    pub token: u64,
}

const KIND: Kind = Kind {
    name: "lab",
    about: "Holder, expiry time and token in the memory of one process, with one clock. A restart loses all of them.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::NoExpiry, Feature::Plain, Feature::Identity],
    known_defaults: &[],
    remedies: &[RemedyKind::Etcd],
    phrases: Phrases { service: "lock service", ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::None,
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, _: LockKey) -> Option<Span> {
        None
    }

    fn check(&self, check: &mut Check<'_>) {
        check.counter("token", self.token, 0);
    }

    fn risks(&self, _: Usage, _: &mut Risks) {}

    fn server(&self, _: Place<'_>) -> ServerConfig {
        single(AnyService::Lab(Lab::new(Token(self.token))), Durability::Never)
    }

    fn client(&self) -> ClientKind {
        ClientKind::Claim(claim::Protocol::default())
    }
}

//! A single writer's flag as a kind of lock.

use super::{FlagServer, Protocol};
use crate::kinds::prelude::*;
use crate::majority;

/// A flag that names the single writer, stored in several copies.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the copies, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// Time for which a writer may continue after a majority of the copies has named it. At least
    /// "1ms". Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// Time that the next writer waits before it starts. Writers overlap unless this is longer than
    /// `ttl`. Default: `ttl` plus "5s".
    #[serde(default)]
    pub wait: Option<Dur>,
    /// Last epoch before the simulation starts. Default: 0.
    #[serde(default)]
    pub epoch: u64,
    /// Time that a copy's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Settings {
    fn effective_wait(&self) -> Span {
        self.wait.map_or(self.ttl.0 + Span::from_secs(5), Span::from)
    }
}

const KIND: Kind = Kind {
    name: "handover",
    about: "A flag in several copies names the single writer. The next writer waits for the length of the lease plus a margin, on its own monotonic clock. The token is the epoch.",
    shape: Shape::IndependentMajority,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::OwnRenewalRules],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "lock service", ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::WaitedOut,
            replication: Replication::Independent { quorum: majority(self.nodes.len()) },
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::WAIT).then_some(self.effective_wait())
    }

    fn check(&self, check: &mut Check<'_>) {
        check.delay("wait", self.wait);
        check.counter("epoch", self.epoch, 0);
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        risk!(all, self.wait.is_some_and(|wait| wait <= self.ttl) => wait = None;
            cause(Sign::LateWork, "the next writer does not wait out the lease"));
    }

    fn server(&self, _: Place<'_>) -> ServerConfig {
        single(AnyService::Handover(FlagServer::new(Token(self.epoch))), Durability::BeforeAnswer)
    }

    fn client(&self) -> ClientKind {
        ClientKind::Handover(Protocol::new(self.nodes.len(), self.effective_wait()))
    }
}

//! No lock service as a kind of lock.

use super::Protocol;
use crate::kinds::prelude::*;

/// No lock service. Every worker acquires the lock at once.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {}

const KIND: Kind = Kind {
    name: "none",
    about: "No lock service: all workers run at the same time. Only the store can protect the data, with a version, a unique key or an idempotency key.",
    shape: Shape::NoService,
    nodes_min: 0,
    nodes_max: 0,
    ttl_min: Dur(Span::ZERO),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[Feature::ChosenTtl],
    known_defaults: &[WorkerKey::RENEW_TIMEOUT, WorkerKey::RENEW_RETRY, WorkerKey::WAIT],
    remedies: &[],
    phrases: Phrases::KEY,
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    fn nodes(&self) -> &[String] {
        &[]
    }

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Nothing,
            expiry: Expiry::Never,
            replication: Replication::None,
            tokens: Tokens::None,
        }
    }

    fn timer(&self, _: LockKey) -> Option<Span> {
        None
    }

    fn check(&self, _: &mut Check<'_>) {}

    fn risks(&self, _: Usage, _: &mut Risks) {}

    fn server(&self, _: Place<'_>) -> ServerConfig {
        unreachable!("lock kind `none` has no servers")
    }

    fn client(&self) -> ClientKind {
        ClientKind::NoLock(Protocol)
    }
}

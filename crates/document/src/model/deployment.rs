//! The facts about a real system that decide whether a gap of the model matters.

use derive::Read;
use format::LockKey;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::Scenario;
use crate::product::Preset;

/// A fact about your deployment. It changes no run, and an answer that rests on it says so.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Deployment {
    /// The lock's database has no standby that could be promoted.
    NoStandby,
    /// The Azure storage account is not geo-redundant, or is never failed over.
    NoRegionalFailover,
    /// Each Felix stream acknowledges an append only when a quorum has it.
    QuorumStreams,
}

impl Deployment {
    /// Returns the line of a document that states the fact.
    pub fn line(self) -> String {
        format!("deployment = [\"{}\"]", self.name())
    }
}

impl Scenario {
    pub(crate) fn has_store_in_database(&self) -> bool {
        self.store.iter().any(|store| store.is_in_database_of(&self.lock))
    }

    /// Returns the replication lag if the document does not state it, and something is copied. A lock that ends with its
    /// connection is not.
    pub fn assumed_lag(&self) -> Option<Span> {
        self.lock.assumed_lag().filter(|_| self.lock.connection().is_none() || self.has_store_in_database())
    }

    /// Returns true if the lock is in a PostgreSQL server that could have a standby, and the document neither has one nor rules
    /// it out. The tables then add one to the failure of that server.
    pub fn leaves_standby_open(&self) -> bool {
        let lock = &self.lock;
        lock.is_database()
            && lock.nodes().len() == 1
            && !self.deployment.contains(&Deployment::NoStandby)
            && !lock.is_on(LockKey::SYNC_EVERY)
            && self.store.iter().filter(|store| store.is_in_database_of(lock)).count() <= 1
            && self.worker.iter().filter_map(|worker| worker.client).all(Preset::can_have_standby)
    }
}

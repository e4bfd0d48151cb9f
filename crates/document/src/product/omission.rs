//! Behavior of a real product that the model lacks, and the faults with which that matters.

use format::LockKey;

use super::{FixedBehavior, includes};
use crate::model::{
    Client, Crash, Deployment, Fault, FaultKind, Pause, PowerOff, Reads, Scenario, Store, StoreCheck,
    requires_tokens,
};

/// An entry `not_modelled` or `other_remedy` of a product's file.
#[derive(Debug)]
pub(super) struct Omission {
    /// Noun phrase; a clause for a remedy.
    pub(super) text: &'static str,
    /// Faults with which it can change a result; empty if it needs none of them.
    pub(super) faults: &'static [FaultKind],
    /// The part that these faults must hit; `None` for any.
    pub(super) hits: Option<Part>,
    /// Kinds of lock service that it concerns; empty for all.
    pub(super) on: &'static [&'static str],
    /// Conditions of [`Client::is_on`] that must be on and off for it to matter, or empty.
    pub(super) with: &'static str,
    pub(super) without: &'static str,
    /// True if it could turn a safe result into damage. The text is then a clause with "that".
    pub(super) can_do_damage: bool,
    /// True if it needs a mode, a version or a use of the product that no document chooses.
    pub(super) in_other_mode: bool,
    /// The fact that rules it out.
    pub(super) settled_by: Option<Deployment>,
}

impl Omission {
    pub(super) const EMPTY: Self = Self {
        text: "",
        faults: &[],
        hits: None,
        on: &[],
        with: "",
        without: "",
        can_do_damage: false,
        in_other_mode: false,
        settled_by: None,
    };

    /// Returns true if the settings of a worker are those with which it can occur.
    pub(super) fn concerns(&self, client: &Client<'_>) -> bool {
        includes(self.on, &client.lock)
            && (self.with.is_empty() || client.is_on(self.with))
            && !client.is_on(self.without)
    }

    /// Returns true if one of these faults is among its own.
    pub(super) fn follows(&self, faults: &[FaultOn]) -> bool {
        let hits = |part: Option<Part>| part.zip(self.hits).is_none_or(|(part, own)| part == own);
        faults.iter().any(|&FaultOn(kind, part)| self.faults.contains(&kind) && hits(part))
    }
}

/// The part of a system that a fault hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Lock,
    Store,
    Worker,
}

/// A kind of fault, and the part that it hits. `None` stands for any part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultOn(pub FaultKind, pub Option<Part>);

impl FaultOn {
    /// Returns the enabled faults of a scenario.
    pub(super) fn all_of(scenario: &Scenario) -> Vec<Self> {
        let enabled = scenario.fault.iter().filter(|fault| fault.enabled());
        enabled.map(|fault| Self(fault.kind(), part_hit_by(fault, scenario))).collect()
    }
}

fn part_hit_by(fault: &Fault, scenario: &Scenario) -> Option<Part> {
    let on = match fault {
        Fault::Failover(_) | Fault::Promote(_) => return Some(Part::Lock),
        Fault::Crash(Crash { on, .. })
        | Fault::Pause(Pause { on, .. })
        | Fault::PowerOff(PowerOff { on, .. }) => on,
        _ => return None,
    };
    if scenario.lock.nodes().contains(on) {
        Some(Part::Lock)
    } else if scenario.store.iter().any(|store| store.name == *on) {
        Some(Part::Store)
    } else {
        let mut workers = scenario.worker.iter();
        workers
            .any(|worker| worker.name == *on || worker.sidecar.as_ref() == Some(on))
            .then_some(Part::Worker)
    }
}

/// Returns true if a fault can keep a running worker from the lock service.
fn can_cut_off(FaultOn(kind, part): FaultOn) -> bool {
    match kind {
        FaultKind::Crash | FaultKind::Pause | FaultKind::PowerOff => {
            part.is_none_or(|part| part == Part::Lock)
        }
        FaultKind::Partition | FaultKind::PacketLoss | FaultKind::Delay | FaultKind::Failover => true,
        _ => false,
    }
}

impl Client<'_> {
    /// Returns true if a switch of the scenario is on, or if the scenario has a "fence", an "outage" of the lock
    /// service, a "transaction-lock" and "writes-in-transaction" under it, "unconfirmed-reads" of a leader, a fence with a
    /// "deleted-token", a "stream", "copies" on further servers, an "assumed-lag" of these,
    /// a "store", a result that an "early-expiry" could change, or "long-work" that also outlasts the last lease.
    pub fn is_on(&self, key: &str) -> bool {
        let store = &self.scenario.store;
        match key {
            "lock.health_check" => self.lock.is_on(LockKey::HEALTH_CHECK),
            "lock.pooler" => self.lock.is_on(LockKey::POOLER),
            "transaction-lock" => {
                self.lock.connection().is_some_and(|connection| connection.ends_with_transaction)
            }
            "writes-in-transaction" => {
                self.is_on("transaction-lock") && self.scenario.has_store_in_database()
            }
            "assumed-lag" => self.scenario.assumed_lag().is_some(),
            "copies" => self.lock.nodes().len() > 1,
            "deleted-token" => self.has(FixedBehavior::DeletesFreeKey) && self.is_on("fence"),
            "worker.every" => self.worker.every.is_some(),
            "worker.stop_delay" => self.worker.stop_delay.is_some(),
            "worker.renew.automatic" => self.renews,
            "worker.renew.release_on_give_up" => self.renew.release_on_give_up == Some(true),
            "unconfirmed-reads" => self.lock.confirmation().is_some_and(|reads| reads != Reads::ReadIndex),
            "fence" => store.iter().any(requires_tokens),
            // A store that reads no clock cannot tell an early expiry from a paused holder, which each table tries. One
            // that checks its writes then protects a single run, too.
            "early-expiry" => {
                let has_paused_server =
                    || FaultOn::all_of(self.scenario).contains(&FaultOn(FaultKind::Pause, Some(Part::Lock)));
                store.is_empty()
                    || store.iter().any(|store| store.properties().check == StoreCheck::Timestamp)
                    || (store.iter().any(Store::checks_nothing) && has_paused_server())
            }
            "store" => !store.is_empty(),
            "outage" => FaultOn::all_of(self.scenario).into_iter().any(can_cut_off),
            "long-work" => self.outlasted_renewals().is_some(),
            "stream" => store.iter().any(|store| store.properties().check == StoreCheck::Offset),
            _ => false,
        }
    }
}

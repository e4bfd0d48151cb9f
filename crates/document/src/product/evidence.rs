//! How well the model of a product is known, and what it leaves out.

use format::{LockKey, WorkerKey};
use serde_json::{Value, json};

use super::{FixedBehavior, Product, includes};
use crate::model::{
    Client, Crash, Fault, FaultKind, Pause, PowerOff, Reads, Scenario, StoreCheck, requires_tokens,
};
use format::base::text::capitalised;

/// Real runs with which the tests compare the model.
#[derive(Debug)]
pub(super) struct Measured {
    pub(super) version: &'static str,
    /// Folder or file in the repository.
    pub(super) recording: &'static str,
    /// Kinds of lock service on which the runs were made; empty for all.
    pub(super) on: &'static [&'static str],
}

/// Behavior of the real product that the model lacks.
#[derive(Debug)]
pub(super) struct Omission {
    /// Noun phrase; a clause for a remedy.
    pub(super) text: &'static str,
    /// Faults with which it can change a result; empty if it always can.
    pub(super) faults: &'static [FaultKind],
    /// Kinds of lock service that it concerns; empty for all.
    pub(super) on: &'static [&'static str],
    /// Conditions of [`Client::is_on`] that must be on and off for it to matter, or empty.
    pub(super) with: &'static str,
    pub(super) without: &'static str,
    /// True if it could turn a safe result into damage. The text is then a clause with "that".
    pub(super) can_do_damage: bool,
}

impl Measured {
    pub(super) const EMPTY: Self = Self { version: "", recording: "", on: &[] };
}

impl Omission {
    pub(super) const EMPTY: Self =
        Self { text: "", faults: &[], on: &[], with: "", without: "", can_do_damage: false };
}

/// Way in which the behavior of a product is known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EvidenceLevel {
    /// The tests compare the model with a recording of the real product.
    Measured,
    /// The model follows source code or documentation.
    #[default]
    Read,
}

impl EvidenceLevel {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Measured => "measured",
            Self::Read => "read",
        }
    }
}

/// The basis of a result: the preset of a worker, or else its lock service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// Title of the product; empty if the scenario has none.
    pub product: &'static str,
    pub level: EvidenceLevel,
    /// Version that was measured or read; empty if it is not known.
    pub version: &'static str,
    /// Place of the recording in the repository, if the product was measured.
    pub recording: Option<&'static str>,
    /// Behavior of the product that the model lacks, and that could change the result.
    pub not_modelled: Vec<&'static str>,
    /// The entries of `not_modelled` that could turn a safe result into damage.
    pub could_do_damage: Vec<&'static str>,
    /// Clauses about remedies that the product has for such faults, and that the model lacks.
    pub other_remedies: Vec<&'static str>,
}

impl Evidence {
    /// Returns the evidence for the runs of a scenario. Of several presets, it has the least known one, and the
    /// omissions of all.
    pub fn of(scenario: &Scenario) -> Self {
        Self::with_faults(scenario, &[])
    }

    /// Returns the evidence for a search that also tries faults of these kinds. They add only the omissions that could do
    /// damage.
    pub fn with_faults(scenario: &Scenario, tried: &[FaultKind]) -> Self {
        let has = |kind| scenario.fault.iter().any(|fault| fault.enabled() && fault.kind() == kind);
        let holders = scenario.worker.iter().filter(|worker| !worker.locks().is_empty());
        let all = holders.map(|worker| Client::of(scenario, worker).evidence_for(&has, tried));
        let weakest = all.reduce(|one, next| {
            let (mut weaker, other) = if next.level == EvidenceLevel::Read && one.level != next.level {
                (next, one)
            } else {
                (one, next)
            };
            add_new(&mut weaker.not_modelled, other.not_modelled);
            add_new(&mut weaker.could_do_damage, other.could_do_damage);
            add_new(&mut weaker.other_remedies, other.other_remedies);
            weaker
        });
        weakest.unwrap_or_default()
    }

    /// Returns the evidence in one line.
    pub fn text(&self) -> String {
        // Names such as kube-scheduler keep their spelling.
        let product = if self.product.starts_with("the ") {
            capitalised(self.product)
        } else {
            self.product.to_owned()
        };
        let version = if self.version.is_empty() { String::new() } else { format!(" ({})", self.version) };
        let basis = match self.recording {
            _ if product.is_empty() => "This is a general model, of no particular product.".to_owned(),
            Some(recording) => format!("{product}{version} was measured, in {recording}."),
            None => format!("{product}{version} was read from its source, not measured."),
        };
        match self.not_modelled.as_slice() {
            [] => basis,
            all => format!("{basis} Not modelled: {}.", all.join("; ")),
        }
    }

    /// Returns the sentence that goes with a safe result, if the model lacks something that could do damage.
    pub fn condition(&self) -> Option<String> {
        let clauses = self.could_do_damage.join(", and ");
        (!clauses.is_empty()).then(|| format!("The model leaves out {clauses}."))
    }

    /// Returns the field `evidence` of reports.
    pub fn json(&self) -> Value {
        json!({
            "level": self.level.name(),
            "version": self.version,
            "not_modelled": self.not_modelled,
            "product": self.product,
            "recording": self.recording,
            "could_do_damage": self.could_do_damage,
        })
    }
}

impl Client<'_> {
    /// Returns the evidence for results about any fault.
    pub fn evidence(&self) -> Evidence {
        self.evidence_for(&|_| true, &[])
    }

    fn lacks_default(&self, key: WorkerKey) -> bool {
        !self.lock.kind().known_defaults.contains(&key)
    }

    /// Returns true if neither the document nor a product gives the timeout of a request, so that it is a default of the
    /// model. The clients of Kubernetes and ZooKeeper derive theirs from other settings.
    pub fn has_assumed_timeout(&self) -> bool {
        self.renew.timeout.is_none() && self.lacks_default(WorkerKey::RENEW_TIMEOUT)
    }

    /// Returns true if the pause after a failed renewal is a default of the model.
    pub fn has_assumed_retry(&self) -> bool {
        self.renews && self.renew.retry.is_none() && self.lacks_default(WorkerKey::RENEW_RETRY)
    }

    /// Returns true if the interval at which the worker asks for a held lock is a default of the model.
    pub fn has_assumed_poll(&self) -> bool {
        self.worker.wait.is_none()
            && self.lacks_default(WorkerKey::WAIT)
            && self.duration("worker.wait").is_some()
    }

    /// Returns true if a switch of the scenario is on, or if the scenario has a "fence", an "outage" of the lock
    /// service, a "paused-server" of it, a "transaction-lock" and "writes-in-transaction" under it,
    /// "unconfirmed-reads" of a leader, "replicas-without-lag", a fence with a "deleted-token", a "stream", "regions",
    /// "copies" on further servers, an "assumed-lag" of these,
    /// a "margin-within-tick" of ZooKeeper,
    /// "work-after-renewals", or "long-work" that also outlasts the last lease.
    pub fn is_on(&self, key: &str) -> bool {
        let Scenario { fault, store, .. } = self.scenario;
        match key {
            "lock.health_check" => self.lock.is_on(LockKey::HEALTH_CHECK),
            "lock.pooler" => self.lock.is_on(LockKey::POOLER),
            "transaction-lock" => {
                self.lock.connection().is_some_and(|connection| connection.ends_with_transaction)
            }
            "writes-in-transaction" => {
                self.is_on("transaction-lock")
                    && store.iter().any(|store| store.is_in_database_of(&self.lock))
            }
            "replicas-without-lag" => self.lock.has_replicas_without_lag(),
            "assumed-lag" => self.lock.assumed_lag().is_some(),
            "copies" => self.lock.nodes().len() > 1,
            "deleted-token" => self.has(FixedBehavior::DeletesFreeKey) && self.is_on("fence"),
            "worker.every" => self.worker.every.is_some(),
            "worker.sidecar" => self.worker.sidecar.is_some(),
            "worker.renew.automatic" => self.renews,
            "worker.renew.release_on_give_up" => self.renew.release_on_give_up == Some(true),
            "unconfirmed-reads" => self.lock.confirmation().is_some_and(|reads| reads != Reads::ReadIndex),
            "fence" => store.iter().any(requires_tokens),
            "token-of-two-steps" => self.lock.checks_then_claims() && self.is_on("fence"),
            "outage" => fault.iter().any(|fault| fault.enabled() && can_cut_off(self.scenario, fault)),
            "paused-server" => fault.iter().any(|fault| {
                fault.enabled() && fault.kind() == FaultKind::Pause && can_cut_off(self.scenario, fault)
            }),
            "long-work" => self.outlasted_renewals().is_some(),
            "work-after-renewals" => {
                self.renews && self.renew.max_duration.is_some_and(|most| self.work_under_lock() > most.0)
            }
            "margin-within-tick" => self
                .lock
                .timer(LockKey::TICK)
                .is_some_and(|tick| self.stops_after().is_none_or(|stops| stops + tick > self.expires_after)),
            "regions" => self.lock.has_regions(),
            "stream" => store.iter().any(|store| store.properties().check == StoreCheck::Offset),
            _ => false,
        }
    }

    /// Returns the product of the worker's library, or of the lock service if the worker names no library.
    pub(super) fn product(&self) -> &'static Product {
        self.preset().map_or(Product::of_lock(&self.lock), super::Preset::product)
    }

    fn evidence_for(&self, has_fault: &dyn Fn(FaultKind) -> bool, tried: &[FaultKind]) -> Evidence {
        let product = self.product();
        let measured = product.measured.as_ref().filter(|measured| includes(measured.on, &self.lock));
        let matters = |omission: &&Omission| {
            let occurs =
                |kind: &FaultKind| has_fault(*kind) || (omission.can_do_damage && tried.contains(kind));
            includes(omission.on, &self.lock)
                && (omission.with.is_empty() || self.is_on(omission.with))
                && !self.is_on(omission.without)
                && (omission.faults.is_empty() || omission.faults.iter().any(occurs))
        };
        let (mut not_modelled, mut could_do_damage) = (Vec::new(), Vec::new());
        if self.preset().is_none() && !product.title.is_empty() {
            not_modelled.push("a particular client library (set `client`)");
        }
        for omission in self.products().flat_map(|product| product.not_modelled).filter(matters) {
            not_modelled.push(omission.text);
            if omission.can_do_damage {
                could_do_damage.push(omission.text);
            }
        }
        let remedies = self.products().flat_map(|product| product.other_remedy).filter(matters);
        Evidence {
            product: product.title,
            level: if measured.is_some() { EvidenceLevel::Measured } else { EvidenceLevel::Read },
            version: measured.map_or(product.version, |measured| measured.version),
            recording: measured.map(|measured| measured.recording),
            not_modelled,
            could_do_damage,
            other_remedies: remedies.map(|remedy| remedy.text).collect(),
        }
    }
}

fn add_new(known: &mut Vec<&'static str>, mut texts: Vec<&'static str>) {
    texts.retain(|text| !known.contains(text));
    known.append(&mut texts);
}

/// Returns true if a fault can keep a running worker from the lock service.
fn can_cut_off(scenario: &Scenario, fault: &Fault) -> bool {
    if let Fault::Crash(Crash { on, .. })
    | Fault::Pause(Pause { on, .. })
    | Fault::PowerOff(PowerOff { on, .. }) = fault
    {
        let is_of_worker =
            scenario.worker.iter().any(|worker| worker.name == *on || worker.sidecar.as_ref() == Some(on));
        return !is_of_worker && scenario.store.iter().all(|store| store.name != *on);
    }
    matches!(
        fault.kind(),
        FaultKind::Partition | FaultKind::PacketLoss | FaultKind::Delay | FaultKind::Failover
    )
}

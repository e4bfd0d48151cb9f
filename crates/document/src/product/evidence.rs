//! How well the model of a product is known, and what it leaves out.

use format::WorkerKey;
use serde_json::{Value, json};

use super::{FaultOn, Omission, Part, Product, includes};
use crate::model::{Client, Deployment, FaultKind, Scenario};
use format::base::text::{capitalised, join_words};

/// Real runs with which the tests compare the model.
#[derive(Debug)]
pub(super) struct Measured {
    pub(super) version: &'static str,
    /// Folder or file in the repository.
    pub(super) recording: &'static str,
    /// Kinds of lock service on which the runs were made; empty for all.
    pub(super) on: &'static [&'static str],
}

impl Measured {
    pub(super) const EMPTY: Self = Self { version: "", recording: "", on: &[] };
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
    /// The entries of `could_do_damage` that the faults bring about in the chosen mode, so that a result without damage is unknown.
    pub leaves_open: Vec<&'static str>,
    /// Facts with which the document could rule out entries of `leaves_open`.
    could_settle: Vec<Deployment>,
    /// Lines of the document that rule out damage which the faults could otherwise do.
    pub rests_on: Vec<String>,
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
        Self::of_faults(scenario, &Faults::of(scenario, tried))
    }

    /// Returns the same for a table. That simulates a [standby](Scenario::leaves_standby_open), and so does not leave it out.
    pub fn of_table(scenario: &Scenario, tried: &[FaultKind]) -> Self {
        Self::of_faults(scenario, &Faults { adds_standby: true, ..Faults::of(scenario, tried) })
    }

    /// Returns the evidence for a cell of a table, whose faults replace those of the scenario.
    pub fn of_cell(scenario: &Scenario, tried: &[FaultOn]) -> Self {
        Self::of_faults(scenario, &Faults { own: Vec::new(), tried: tried.to_vec(), adds_standby: true })
    }

    fn of_faults(scenario: &Scenario, faults: &Faults) -> Self {
        let holders = scenario.worker.iter().filter(|worker| !worker.locks().is_empty());
        let all = holders.map(|worker| Client::of(scenario, worker).evidence_for(faults));
        let weakest = all.reduce(|one, next| {
            let (mut weaker, other) = if next.level == EvidenceLevel::Read && one.level != next.level {
                (next, one)
            } else {
                (one, next)
            };
            add_new(&mut weaker.not_modelled, other.not_modelled);
            add_new(&mut weaker.could_do_damage, other.could_do_damage);
            add_new(&mut weaker.leaves_open, other.leaves_open);
            add_new(&mut weaker.could_settle, other.could_settle);
            add_new(&mut weaker.rests_on, other.rests_on);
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

    /// Returns true if the model cannot tell whether the faults do damage where it shows none.
    pub const fn is_open(&self) -> bool {
        !self.leaves_open.is_empty()
    }

    /// Returns the sentences that go with a result without damage: what the model lacks that could do some, and the lines of
    /// the document that the result rests on.
    pub fn condition(&self) -> Option<String> {
        let rests_on =
            (!self.rests_on.is_empty()).then(|| format!("This rests on {}.", quoted(&self.rests_on)));
        self.leaves_out(&self.could_do_damage)
            .into_iter()
            .chain(rests_on)
            .reduce(|one, next| format!("{one} {next}"))
    }

    /// Returns the sentences that say why a result without damage [is unknown](Self::is_open).
    pub fn why_open(&self) -> Option<String> {
        self.leaves_out(&self.leaves_open)
    }

    fn leaves_out(&self, clauses: &[&str]) -> Option<String> {
        if clauses.is_empty() {
            return None;
        }
        let mut text = format!("The model leaves out {}.", clauses.join(", and "));
        if !self.could_settle.is_empty() {
            let lines: Vec<String> = self.could_settle.iter().map(|fact| fact.line()).collect();
            text += &format!(" If your system rules that out, write {}.", quoted(&lines));
        }
        Some(text)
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
            "leaves_open": self.leaves_open,
            "rests_on": self.rests_on,
        })
    }
}

/// The faults that a result is about.
struct Faults {
    own: Vec<FaultOn>,
    /// Further faults of a search. They add only the omissions that could do damage.
    tried: Vec<FaultOn>,
    /// True if the runs have a standby wherever the document leaves that open.
    adds_standby: bool,
}

impl Faults {
    fn of(scenario: &Scenario, tried: &[FaultKind]) -> Self {
        let tried = tried.iter().map(|kind| FaultOn(*kind, None)).collect();
        Self { own: FaultOn::all_of(scenario), tried, adds_standby: false }
    }

    fn bring_about(&self, omission: &Omission) -> bool {
        omission.follows(&self.own) || (omission.can_do_damage && omission.follows(&self.tried))
    }
}

/// The loss of a grant that a replica lacks.
const LOST_IN_FAILOVER: Omission = Omission {
    faults: &[
        FaultKind::Failover,
        FaultKind::Crash,
        FaultKind::PowerOff,
        FaultKind::Promote,
        FaultKind::Partition,
    ],
    hits: Some(Part::Lock),
    can_do_damage: true,
    ..Omission::EMPTY
};

impl Scenario {
    /// Returns the facts that the document states, and those that could settle a result about it.
    pub fn relevant_facts(&self) -> Vec<Deployment> {
        let open = Evidence::with_faults(self, &FaultKind::ALL).could_settle;
        Deployment::ALL
            .into_iter()
            .filter(|fact| self.deployment.contains(fact) || open.contains(fact))
            .collect()
    }
}

impl Client<'_> {
    /// Returns the evidence for results about any fault.
    pub fn evidence(&self) -> Evidence {
        let own = FaultKind::ALL.map(|kind| FaultOn(kind, None)).to_vec();
        self.evidence_for(&Faults { own, tried: Vec::new(), adds_standby: false })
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

    /// Returns the product of the worker's library, or of the lock service if the worker names no library.
    pub(super) fn product(&self) -> &'static Product {
        self.preset().map_or(Product::of_lock(&self.lock), super::Preset::product)
    }

    fn evidence_for(&self, faults: &Faults) -> Evidence {
        let product = self.product();
        let measured = product.measured.as_ref().filter(|measured| includes(measured.on, &self.lock));
        let matters = |omission: &&Omission| {
            (omission.faults.is_empty() || faults.bring_about(omission)) && omission.concerns(self)
        };
        let remedies = self.products().flat_map(|product| product.other_remedy).filter(matters);
        let mut evidence = Evidence {
            product: product.title,
            level: if measured.is_some() { EvidenceLevel::Measured } else { EvidenceLevel::Read },
            version: measured.map_or(product.version, |measured| measured.version),
            recording: measured.map(|measured| measured.recording),
            other_remedies: remedies.map(|remedy| remedy.text).collect(),
            ..Evidence::default()
        };
        if self.preset().is_none() && !product.title.is_empty() {
            evidence.not_modelled.push("a particular client library (set `client`)");
        }
        if self.lock.has_replicas_without_lag() && faults.bring_about(&LOST_IN_FAILOVER) {
            evidence.rests_on.push(r#"lock.lag = "0s""#.to_owned());
        }
        let has_standby = faults.adds_standby && self.scenario.leaves_standby_open();
        for omission in self.products().flat_map(|product| product.not_modelled).filter(matters) {
            match omission.settled_by {
                Some(fact) if self.scenario.deployment.contains(&fact) => evidence.rests_on.push(fact.line()),
                Some(Deployment::NoStandby) if has_standby => {}
                Some(_) | None => evidence.add(omission),
            }
        }
        evidence
    }
}

impl Evidence {
    fn add(&mut self, omission: &Omission) {
        self.not_modelled.push(omission.text);
        if !omission.can_do_damage {
            return;
        }
        self.could_do_damage.push(omission.text);
        if !omission.faults.is_empty() && !omission.in_other_mode {
            self.leaves_open.push(omission.text);
            self.could_settle.extend(omission.settled_by);
        }
    }
}

fn add_new<T: PartialEq>(known: &mut Vec<T>, mut items: Vec<T>) {
    items.retain(|item| !known.contains(item));
    known.append(&mut items);
}

fn quoted(lines: &[String]) -> String {
    join_words(&lines.iter().map(|line| format!("`{line}`")).collect::<Vec<_>>(), "and")
}

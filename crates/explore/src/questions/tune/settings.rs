//! The ranges of a product's settings, its rules for them, and their places in a document.

use document::lint::{Finding, Rule};
use document::model::{Feature, GiveUp, Worker};
use document::product::{self, Role, SettingValue, Snippet, key_text};
use document::{Document, Dur, LockKey, Owner, Path, Problems, ValueChange};
use kernel::Span;

use super::family::round_up;
use crate::questions::tolerances::Configuration;

const SECOND: Span = Span::from_secs(1);

/// A duration that the user of a product can set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    /// Name in the product, such as "RenewDeadline".
    pub name: &'static str,
    /// Path in the document. [`Settings::changes`] says what is written there.
    pub key: Path,
    pub value: Span,
    /// Range and step of a slider. Values in the range can still break a rule.
    pub least: Span,
    pub most: Span,
    pub step: Span,
    pub(super) role: Role,
    pub(crate) of_product: &'static product::Setting,
}

impl Setting {
    /// Returns a value in the unit that the product takes: "31 min".
    pub fn text(&self, value: Span) -> String {
        self.of_product.with(value).text()
    }
}

/// The settings of a configuration.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    document: Document,
    pub(crate) configuration: Configuration,
    list: Vec<Setting>,
}

impl Settings {
    /// Lists the settings of the lock and the holder's client.
    ///
    /// # Errors
    /// If the document is invalid, or if no worker acquires a lock.
    pub fn of(document: &Document) -> Result<Self, Problems> {
        let configuration = Configuration::of(document)?;
        Ok(Self { document: document.clone(), list: list(document, &configuration), configuration })
    }

    pub fn document(&self) -> &Document {
        &self.document
    }

    /// Returns the settings; none for a lock without durations.
    pub fn list(&self) -> &[Setting] {
        &self.list
    }

    /// Returns the current values, in the order of the list.
    pub fn values(&self) -> Vec<Span> {
        self.list.iter().map(|setting| setting.value).collect()
    }

    /// Returns true if an import has assumed the current value of a setting.
    pub fn is_assumed(&self, setting: &Setting) -> bool {
        self.configuration.client().is_assumed(setting.of_product)
    }

    /// Returns true if an import has assumed the current value of any setting.
    pub fn has_assumed(&self) -> bool {
        self.list.iter().any(|setting| self.is_assumed(setting))
    }

    fn of_product(&self, values: &[Span]) -> Vec<SettingValue> {
        self.list.iter().zip(values).map(|(setting, value)| setting.of_product.with(*value)).collect()
    }

    pub(super) fn find(&self, role: Role) -> Option<&Setting> {
        self.list.iter().find(|setting| setting.role == role)
    }

    /// Returns the value of the setting with this role; zero if there is none.
    pub(super) fn pick(&self, values: &[Span], role: Role) -> Span {
        let found = self.list.iter().zip(values).find(|(setting, _)| setting.role == role);
        found.map_or(Span::ZERO, |(_, value)| *value)
    }

    /// Returns the changes that give all workers of the lock these values. Every setting is written, so that none
    /// follows another one by default.
    pub fn changes(&self, values: &[Span]) -> Vec<ValueChange> {
        let Configuration { scenario, lock_name, .. } = &self.configuration;
        let uses = |worker: &&Worker| worker.locks().contains(&lock_name.as_str());
        let users = || scenario.worker.iter().filter(uses);
        let mut changes = Vec::new();
        let mut set = |key: &str, value: String| {
            let setting = Path::of_setting(key, "");
            let is_of_lock = setting.owner() == Owner::Lock;
            if is_of_lock {
                changes.push(ValueChange::new(setting.clone(), &value));
            }
            for worker in users() {
                let path = Path::new(Owner::Worker, &worker.name, setting.key());
                let inherits = users().any(|other| worker.extends.as_ref() == Some(&other.name));
                if self.document.at(&path).is_some() || !(is_of_lock || inherits) {
                    changes.push(ValueChange::new(path, &value));
                }
            }
        };
        let (client, values) = (self.configuration.client(), self.of_product(values));
        // A setting that is not varied keeps its value, also if its key follows the lease.
        let follows = |known: &SettingValue| {
            known.setting.role.is_none()
                && known.setting.is_derived()
                && self.document.at(known.setting.key).is_some()
        };
        let all = values.iter().copied().chain(client.settings().into_iter().filter(follows));
        for (key, value) in all.flat_map(|value| client.keys_of(value, &values)) {
            set(key, key_text(key, &Dur(value).to_string()));
        }
        changes
    }

    /// Returns values in the formats of the product, the usual one first. The last format is always "set".
    pub fn snippets(&self, values: &[Span]) -> Vec<Snippet> {
        let mut snippets = self.configuration.client().snippets(&self.of_product(values));
        let options: Vec<String> = self.changes(values).iter().map(|change| change.option()).collect();
        snippets.push(Snippet { format: "set", place: "For fencepost", text: options.join(" ") });
        snippets
    }

    /// Returns the first error that `lint` finds with these values, unless it has nothing to do with them.
    pub(super) fn lint_error(&self, values: &[Span]) -> Option<Finding> {
        let findings = |document: &Document| Some(document.lint_errors(&document.scenario().ok()?));
        let before = findings(&self.document)?;
        let is_new = |rule: Rule| rule == Rule::LateStop || before.iter().all(|known| known.rule != rule);
        let mut after = findings(&self.with(values).ok()?)?.into_iter();
        after.find(|finding| is_new(finding.rule))
    }

    /// Returns the document with these values.
    ///
    /// # Errors
    /// If the values break a rule of the library or the service. The problem names the rule.
    pub fn with(&self, values: &[Span]) -> Result<Document, Problems> {
        let mut document = self.document.clone();
        for ValueChange { path, value } in self.changes(values) {
            document.set(&path, &value)?;
        }
        // A document may break these rules, because it can describe an older version.
        let values = self.of_product(values);
        if let Some(broken) = self.configuration.client().rejection(&values, &values) {
            return Err(document.problem_at(&Path::lock(LockKey::TTL), broken, None).into());
        }
        document.scenario()?;
        Ok(document)
    }
}

/// Returns the settings that can be changed.
fn list(document: &Document, configuration: &Configuration) -> Vec<Setting> {
    use Role::{Deadline, Lease};
    let client = configuration.client();
    let kind = client.lock.kind();
    let setting = |SettingValue { setting, value, .. }| {
        let role = setting.role.filter(|_| !setting.is_fixed)?;
        let takes_seconds = role == Lease && (kind.ttl_min.0 >= SECOND || kind.has(Feature::WholeSeconds));
        let step = client.unit(setting).max(match value {
            _ if takes_seconds || value >= SECOND.times(5) => SECOND,
            _ if value >= Span::from_millis(500) => Span::from_millis(100),
            _ => Span::from_millis(10),
        });
        let least = setting.least.unwrap_or(if role == Lease { step.max(kind.ttl_min.0) } else { step });
        let most = match role {
            Lease | Deadline => round_up(value.max(least).times(10)),
            Role::Lead | Role::Margin => client.requested,
            _ => round_up(value.max(least).times(5)),
        };
        let most = limit(configuration, setting).map_or(most, |limit| limit.min(most));
        let key = Path::of_setting(setting.key, &configuration.holder.name);
        Some(Setting { name: setting.name, key, value, least, most, step, role, of_product: setting })
    };
    let mut list: Vec<Setting> = configuration.settings().into_iter().filter_map(setting).collect();
    // The worker's own code has a margin, or needs one for its shutdown and has no deadline that provides it.
    let is_stated = client.margin > Span::ZERO && document.states(client.worker, "margin");
    let is_needed = client.shutdown_after_loss() > Span::ZERO
        && client.preset().is_none()
        && list.iter().all(|known| known.role != Deadline);
    if (is_stated || is_needed) && client.give_up == GiveUp::StopTime && !list.is_empty() {
        list.extend(setting(product::Setting::MARGIN.with(client.margin)));
    }
    list
}

/// Returns the highest value that the product and its lock service accept, if there is one.
pub(super) fn limit(configuration: &Configuration, setting: &product::Setting) -> Option<Span> {
    let of_service = configuration.scenario.lock.kind().ttl_max.filter(|_| setting.role == Some(Role::Lease));
    setting.most.or(of_service.map(Span::from))
}

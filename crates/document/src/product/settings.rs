//! The durations that a product lets its users set: their values in a scenario, their limits, and the keys that
//! stand for them.

use format::LockKey;
use kernel::Span;

use super::includes;
use super::syntax::{Form, unit_of};
use crate::model::{Client, GiveUp, Wait};
use format::advice::Sort;
use format::base::Path;
use format::base::text::length;
use format::values::duration::Dur;

const SECOND: Span = Span::from_secs(1);
/// Fixed part of Redlock's allowance for drift.
const DRIFT_MIN: Span = Span::from_millis(2);

/// A duration that the user of a product can set.
#[derive(Debug, PartialEq, Eq)]
pub struct Setting {
    /// Name on data sheets, such as "RenewDeadline".
    pub name: &'static str,
    /// Path in documents, without the name of the worker.
    pub key: &'static str,
    /// Meaning, for the settings that data sheets list and `tune` varies.
    pub role: Option<Role>,
    pub least: Option<Span>,
    pub most: Option<Span>,
    /// Settings of the servers that can move `least` and `most`; empty if nothing can.
    pub limited_by: &'static str,
    /// True if the product has this value, but no way to change it.
    pub is_fixed: bool,
    /// Name in remedies, if it is not `name`.
    pub(super) called: &'static str,
    pub(crate) sort: Sort,
    /// Unit of which the value must be a multiple, if the syntax does not imply it.
    pub(super) unit: Span,
    pub(super) most_of_lease: Option<(u64, u64)>,
    pub(super) conversion: Conversion,
    pub(super) only: Option<Renewal>,
    /// Condition of [`Client::is_on`] under which the setting exists, or empty.
    pub(super) with: &'static str,
    /// Kinds of lock service with which the setting exists; empty for all.
    pub(super) on: &'static [&'static str],
    /// True for a setting of the service's usual client, which a preset replaces.
    pub(super) of_client: bool,
    /// Templates by place, the usual one first.
    pub(super) write: &'static [(&'static Form, &'static str)],
}

/// Meaning of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Time after which the lock of a silent holder is free.
    Lease,
    /// Time for which a holder tries to renew.
    Deadline,
    /// Time between renewals, or between the checks of a queue.
    Interval,
    /// Time before the end of the lease at which the client renews it.
    Lead,
    /// Time for which a request waits for its answer.
    Timeout,
    /// ZooKeeper's unit of session timeouts.
    Tick,
    /// Time between the holder's stop time and the end of its lease.
    Margin,
}

/// Relation of a setting to the value of its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Conversion {
    Same,
    /// The key is the renewal interval plus the setting, and a request gets a third of the setting (Patroni).
    AfterInterval,
    /// The key is the lease, less the allowance for drift and the setting (node-redlock).
    BeforeEnd,
    /// The setting is the key's share of the lease, with 1 s for the whole (node-redlock).
    ShareOfLease,
}

/// Kind of worker to which a setting applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Renewal {
    Renewing,
    Unrenewed,
}

/// A setting with a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingValue {
    pub setting: &'static Setting,
    pub value: Span,
}

impl Setting {
    pub(super) const EMPTY: Self = Self {
        name: "",
        key: "",
        role: None,
        least: None,
        most: None,
        limited_by: "",
        is_fixed: false,
        called: "",
        sort: Sort::Setting,
        unit: Span::ZERO,
        most_of_lease: None,
        conversion: Conversion::Same,
        only: None,
        with: "",
        on: &[],
        of_client: false,
        write: &[],
    };

    /// The key `margin`, which belongs to the worker's own code and not to a product.
    pub const MARGIN: Self = Self {
        name: "margin",
        key: "worker.margin",
        role: Some(Role::Margin),
        least: Some(Span::ZERO),
        ..Self::EMPTY
    };

    /// Returns the name in remedies: "the ttl passed to createLock".
    pub const fn called(&'static self) -> &'static str {
        if self.called.is_empty() { self.name } else { self.called }
    }

    /// Returns true if the value of the key depends on other settings as well.
    pub fn is_derived(&self) -> bool {
        self.conversion != Conversion::Same
    }

    /// Returns this setting with a value.
    pub const fn with(&'static self, value: Span) -> SettingValue {
        SettingValue { setting: self, value }
    }
}

impl Client<'_> {
    /// Returns the settings of the worker's client and of the servers, with their values.
    pub fn settings(&self) -> Vec<SettingValue> {
        let renewal = if self.renews { Renewal::Renewing } else { Renewal::Unrenewed };
        let mut values: Vec<SettingValue> = Vec::new();
        for product in self.products() {
            // A service that names its renewal interval, or derives it, has no use for the general settings.
            let has_own = |known: &SettingValue| {
                matches!(known.setting.role, Some(Role::Interval | Role::Tick))
                    || (known.setting.role.is_some() && !known.setting.of_client)
            };
            if product.title.is_empty() && values.iter().any(has_own) {
                break;
            }
            for setting in product.setting {
                let applies = !(setting.of_client && self.preset().is_some())
                    && setting.only.is_none_or(|only| only == renewal)
                    && (setting.with.is_empty() || self.is_on(setting.with))
                    && includes(setting.on, &self.lock)
                    && values.iter().all(|known| known.setting.key != setting.key);
                values.extend(self.value_of(setting).filter(|_| applies).map(|value| setting.with(value)));
            }
        }
        values
    }

    /// Returns true if an import has assumed the value of a setting.
    pub fn is_assumed(&self, setting: &Setting) -> bool {
        let mut paths = self.scenario.assumed.iter().map(|assumed| Path::parse(&assumed.key));
        paths.any(|path| Path::of_setting(setting.key, path.name()).includes(&path))
    }

    /// Returns true if the user of the product can set a key.
    pub(crate) fn can_set(&self, key: &str) -> bool {
        self.settings().iter().any(|known| known.setting.key == key && !known.setting.is_fixed)
    }

    /// Returns the effective value of a key; `None` if the scenario has no such duration.
    pub fn duration(&self, key: &str) -> Option<Span> {
        Some(match key {
            "lock.ttl" => Some(self.requested).filter(|lease| *lease > Span::ZERO)?,
            "worker.renew.every" => self.every,
            "worker.renew.timeout" => self.timeout,
            "worker.renew.retry" => self.retry,
            "worker.renew.max_duration" => self.renew.max_duration?.0,
            "worker.renew.give_up" if let GiveUp::After(after) = self.give_up => after.0,
            "worker.renew.give_up" => self.requested,
            "worker.hold_at_least" => self.worker.hold_at_least?.0,
            "worker.wait" if let Wait::Poll(every) = self.wait => every.0,
            _ => {
                let key = key.strip_prefix("lock.")?;
                self.lock
                    .timer(LockKey(locks::KEYS.iter().copied().flatten().find(|known| **known == key)?))?
            }
        })
    }

    /// Returns Redlock's allowance for drift with another lease, of which it is the same share.
    fn drift(&self, lease: Span) -> Span {
        let stated = self.lock.timer(LockKey::DRIFT).filter(|_| !self.lock.follows_lease(LockKey::DRIFT));
        match stated {
            Some(drift) if lease == self.requested => drift,
            Some(drift) => {
                drift.saturating_sub(DRIFT_MIN).scaled(lease.as_micros(), self.requested.as_micros().max(1))
                    + DRIFT_MIN
            }
            None => lease.scaled(1, 100) + DRIFT_MIN,
        }
    }

    fn value_of(&self, setting: &Setting) -> Option<Span> {
        let (stored, lease) = (self.duration(setting.key)?, self.requested);
        Some(match setting.conversion {
            Conversion::Same => stored,
            Conversion::AfterInterval => stored.saturating_sub(self.every),
            Conversion::BeforeEnd => lease.saturating_sub(self.drift(lease) + stored),
            Conversion::ShareOfLease => {
                SECOND.scaled(stored.saturating_sub(DRIFT_MIN).as_micros(), lease.as_micros().max(1))
            }
        })
    }

    /// Returns the value of a key among `values`, or else the current one.
    fn among(&self, values: &[SettingValue], key: &str) -> Span {
        let found = values.iter().find(|known| known.setting.key == key).map(|known| known.value);
        found.or_else(|| self.duration(key)).unwrap_or_default()
    }

    /// Returns the keys that give one of `values` its value, with their durations.
    pub fn keys_of(&self, own: SettingValue, values: &[SettingValue]) -> Vec<(&'static str, Span)> {
        let (SettingValue { setting, value }, lease) = (own, self.among(values, "lock.ttl"));
        match setting.conversion {
            Conversion::Same => vec![(setting.key, value)],
            Conversion::AfterInterval => vec![
                (setting.key, self.among(values, "worker.renew.every") + value),
                ("worker.renew.timeout", Span::from_millis(value.as_micros() / 3_000)),
            ],
            Conversion::BeforeEnd => vec![(setting.key, lease.saturating_sub(self.drift(lease) + value))],
            Conversion::ShareOfLease => {
                vec![(setting.key, lease.scaled(value.as_micros(), SECOND.as_micros()) + DRIFT_MIN)]
            }
        }
    }

    /// Returns the unit of which the value of a setting must be a multiple.
    pub fn unit(&self, setting: &Setting) -> Span {
        let templates = setting.write.iter().map(|(_, template)| *template).chain(self.spelling(setting));
        templates.map(unit_of).fold(setting.unit.max(Span::from_micros(1)), Span::max)
    }

    /// Returns why the product would not take `changed` among `values`; `None` if it would.
    pub fn rejection(&self, changed: &[SettingValue], values: &[SettingValue]) -> Option<String> {
        let product = self.product().title;
        let broken = changed.iter().find_map(|&SettingValue { setting, value }| {
            let of_lease =
                setting.most_of_lease.map(|(part, whole)| self.among(values, "lock.ttl").scaled(part, whole));
            let unit = self.unit(setting);
            let (words, limit) = match (setting.least, setting.most.or(of_lease)) {
                _ if setting.is_fixed => {
                    return Some(format!("{product} has no setting for its {}", setting.name));
                }
                (Some(least), _) if value < least => ("of at least", least),
                (_, Some(most)) if value > most => ("of at most", most),
                _ if value.rounded_up_to(unit) != value => ("in steps of", unit),
                _ => return None,
            };
            Some(format!("{product} requires a {} {words} {}", setting.name, Dur(limit)))
        });
        broken.or_else(|| {
            let retry_timeout =
                values.iter().find(|known| known.setting.conversion == Conversion::AfterInterval)?;
            let least = self.among(values, "worker.renew.every") + retry_timeout.value.times(2);
            (self.among(values, "lock.ttl") < least).then(|| {
                format!("{product} requires a ttl of at least {} (loop_wait + 2 × retry_timeout)", Dur(least))
            })
        })
    }

    /// Returns Patroni's `retry_timeout`; `None` for other clients.
    pub fn retry_timeout(&self) -> Option<Span> {
        let settings = self.preset()?.product().setting;
        let setting = settings.iter().find(|setting| setting.conversion == Conversion::AfterInterval)?;
        self.value_of(setting).filter(|_| matches!(self.give_up, GiveUp::After(_)))
    }
}

impl SettingValue {
    /// Returns the value in the unit that the product takes: "31 min", "45000 ms".
    pub fn text(&self) -> String {
        let (micros, template) =
            (self.value.as_micros(), self.setting.write.first().map_or("", |(_, text)| text));
        match template {
            _ if template.contains("{min}") && micros.is_multiple_of(60_000_000) => {
                format!("{} min", micros / 60_000_000)
            }
            _ if template.contains("{ms}") && micros.is_multiple_of(1_000) => {
                format!("{} ms", micros / 1_000)
            }
            _ => length(self.value),
        }
    }
}

/// Returns a duration as the value of a key.
pub fn key_text(key: &str, duration: &str) -> String {
    match key {
        "worker.renew.give_up" => format!("{{ after = \"{duration}\" }}"),
        "worker.wait" => format!("{{ poll = \"{duration}\" }}"),
        _ => duration.to_owned(),
    }
}

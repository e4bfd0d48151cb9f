//! Gives the keys that a document leaves out the defaults of its presets.

use std::sync::OnceLock;

use kernel::Span;

use super::{DEFAULTS, Preset, inherit};
use crate::model::{Lock, Scenario, Worker};
use format::base::{Finding, Location};
use format::read::{Reading, read_constant};
use format::syntax::value::{Table, Value};
use format::values::duration::Dur;

/// Defaults of a preset on one lock service.
pub(super) struct Defaults {
    /// Keys of the section `lock`, as TOML.
    pub(super) lock: &'static str,
    /// Key of `lock` with which a document gets none of these keys but `ttl`, or empty.
    pub(super) unless: &'static str,
    /// Keys of a worker, as TOML.
    pub(super) worker: &'static str,
    pub(super) of_lease: &'static [OfLease],
}

/// A default that follows the granted lease: `share` of it, less `minus`, but `at_least` this share of it.
pub(super) struct OfLease {
    pub(super) target: Target,
    pub(super) share: Option<(u64, u64)>,
    pub(super) minus: Span,
    pub(super) at_least: Option<(u64, u64)>,
}

/// Key of a worker whose default can follow the lease.
#[derive(Clone, Copy)]
pub(super) enum Target {
    Margin,
    /// `renew.every`.
    Every,
    /// `renew.first`.
    First,
    /// `renew.max_duration`: the longest lease of the product, less this value. It also limits a stated one.
    MaxDuration,
}

impl Defaults {
    pub(super) const EMPTY: Self = Self { lock: "", unless: "", worker: "", of_lease: &[] };
}

impl OfLease {
    pub(super) const EMPTY: Self =
        Self { target: Target::Every, share: None, minus: Span::ZERO, at_least: None };

    fn of(&self, lease: Span) -> Span {
        let value =
            self.share.map_or(lease, |(part, whole)| lease.scaled(part, whole)).saturating_sub(self.minus);
        self.at_least.map_or(value, |(part, whole)| value.max(lease.scaled(part, whole)))
    }
}

/// The keys of [`Defaults`], which are parsed once: a search reads thousands of documents.
struct Parsed {
    defaults: &'static Defaults,
    lock: Table,
    worker: Worker,
}

/// Returns `None` if the preset does not use this kind of lock service.
fn parsed(preset: Preset, lock: &Lock) -> Option<&'static Parsed> {
    static PARSED: [OnceLock<Vec<Parsed>>; Preset::ALL.len()] =
        [const { OnceLock::new() }; Preset::ALL.len()];
    let parse = |defaults: &'static Defaults| {
        let mut worker: Table = defaults.worker.parse().unwrap_or_default();
        worker.insert("name", Value::String(preset.name().to_owned()));
        let lock = defaults.lock.parse().unwrap_or_default();
        Parsed { defaults, lock, worker: read_constant(&Value::Table(worker)) }
    };
    let nth = preset.services().iter().position(|kind| *kind == lock.kind().name)?;
    PARSED[preset.index()].get_or_init(|| DEFAULTS[preset.index()].iter().map(parse).collect()).get(nth)
}

/// Fills in the settings that a worker leaves to its preset.
pub(super) fn fill(worker: &mut Worker, preset: Preset, lock: &Lock) {
    let Some(parsed) = parsed(preset, lock) else { return };
    inherit::fill(worker, &parsed.worker);
    worker.send_token = worker.send_token.or_else(|| (!preset.passes_token()).then_some(false));
    worker.renew.get_or_insert_default();
    for rule in parsed.defaults.of_lease {
        let value = Dur(rule.of(worker.view_of(lock).granted_ttl().0));
        let key = match rule.target {
            Target::Margin => &mut worker.margin,
            Target::Every => &mut worker.renew.get_or_insert_default().every,
            Target::First => &mut worker.renew.get_or_insert_default().first,
            Target::MaxDuration => {
                let limit = Dur(preset.ttl_max().unwrap_or_default().saturating_sub(value.0));
                let stated = &mut worker.renew.get_or_insert_default().max_duration;
                *stated = Some(stated.map_or(limit, |stated| stated.min(limit)));
                continue;
            }
        };
        key.get_or_insert(value);
    }
}

impl Worker {
    /// Returns this worker with the `margin` and the `renew` of its client library, instead of its own.
    #[must_use]
    pub fn with_usual_renewals(&self, lock: &Lock) -> Self {
        let mut worker = Self { margin: None, renew: None, ..self.clone() };
        if let Some(preset) = self.client {
            fill(&mut worker, preset, lock);
        }
        worker
    }
}

/// Reads a tree as a scenario, whose lock has the defaults of its preset, and whose workers have inherited nothing yet.
/// Marks the duration at `varied` as varied.
pub(crate) fn read_scenario(root: &Value, varied: Option<Location>) -> Result<Scenario, Vec<Finding>> {
    let reading = Reading::new(root, varied);
    let mut scenario = Scenario { utc_offset: reading.utc_offset(), ..reading.read(root, None) };
    reading.check(root)?;
    let stated_lock = root.get("lock").and_then(Value::as_table);
    if let Some(lock) = stated_lock.and_then(|stated| filled_lock(&scenario, stated)) {
        scenario.lock = reading.read(&lock, Some("lock"));
    }
    reading.check(root).map(|()| scenario)
}

/// Returns the section `lock` with the defaults of the first worker's product; `None` if they add nothing.
fn filled_lock(scenario: &Scenario, stated: &Table) -> Option<Value> {
    let parsed = scenario.worker.iter().find_map(|worker| parsed(worker.client?, &scenario.lock))?;
    let is_excluded = |key: &str| key != "ttl" && stated.get(parsed.defaults.unless).is_some();
    let mut missing =
        parsed.lock.iter().filter(|(key, _)| stated.get(key).is_none() && !is_excluded(key)).peekable();
    missing.peek()?;
    Some(Value::Table(
        stated.iter().chain(missing).map(|(key, value)| (key.to_owned(), value.clone())).collect(),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Document;

    #[test]
    fn the_defaults_of_each_preset_are_valid_keys() {
        for preset in Preset::all() {
            for (kind, Defaults { lock, worker, .. }) in
                preset.services().iter().zip(DEFAULTS[preset.index()])
            {
                let text = format!(
                    "version = 1\ntitle = 'T'\nduration = '1m'\n[lock]\nkind = '{kind}'\n{lock}\
                     [[worker]]\nname = 'A'\nprogram = [{{ acquire = 'job' }}]\n{worker}"
                );
                let read = Document::parse(&text).and_then(|document| document.scenario());
                assert!(read.is_ok(), "{} on {kind}: {read:?}", preset.name());
            }
        }
    }
}

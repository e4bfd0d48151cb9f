//! Derives the settings of the lock from what was stated, what the lines imply, and defaults.

mod client_go;
mod patroni;
mod zookeeper;

use document::product::Preset;

use self::client_go::LEASE_SETTINGS;
use super::draft::Key;
use super::incident::Incident;
use crate::Cause;
use crate::formats::Family;
use crate::history::{Event, History};
use crate::settings::{Origin, Setting, Settings};
use crate::time::{Millis, duration, rounded, span};

/// Settings of the lock and its client.
pub(crate) struct Timing {
    pub(crate) ttl: Millis,
    /// Interval between renewals.
    pub(crate) period: Millis,
    /// Time from the first attempt to renew until the client gives up.
    pub(crate) deadline: Millis,
    /// Time for which the first attempt waits for an answer.
    pub(crate) timeout: Millis,
    pub(crate) client: Option<Preset>,
    pub(super) lock: Vec<Key>,
    pub(super) worker: Vec<Key>,
    /// Settings that an input states: "LeaseDuration 15 s".
    pub(crate) stated: Vec<String>,
    /// The lines with such settings, each with its setting.
    pub(crate) origins: Vec<(Origin, String)>,
    /// Names of the settings that an input states, each with its spelling there.
    pub(super) spelling: Vec<Key>,
    /// Sentence about stated settings that the product does not accept, or can change.
    pub(crate) adjustment: Option<String>,
}

/// A value, and the reason for it if no input states it.
type Value = (Millis, Option<String>);

fn because(value: Millis, why: &str) -> Value {
    (value, Some(why.to_owned()))
}

fn key(name: &'static str, (value, why): Value) -> Key {
    Key { why, ..Key::text(name, duration(value)) }
}

impl Timing {
    pub(super) fn new(history: &History, incident: Option<&Incident>, settings: &Settings) -> Self {
        let (mut origins, mut spelling) = (Vec::new(), Vec::new());
        let announced = client_go::announced(history, settings);
        let mut given = |setting: Setting| {
            let (value, origin) = settings.get(setting).or_else(|| {
                let (values, origin) = announced?;
                Some((values[LEASE_SETTINGS.iter().position(|other| *other == setting)?], origin))
            })?;
            origins.push((origin, format!("{} {}", setting.name(), span(value))));
            spelling.extend(settings.spelling(setting).map(|template| Key::text(setting.name(), template)));
            Some((value, None))
        };
        let timing = match history.family {
            Family::ClientGo => {
                client_go::timing(history, incident, LEASE_SETTINGS.map(&mut given), settings.program)
            }
            Family::Patroni => patroni::timing(
                history,
                incident,
                [Setting::Ttl, Setting::LoopWait, Setting::RetryTimeout].map(&mut given),
                settings,
            ),
            Family::Zookeeper => return zookeeper::timing(history, incident, settings.program),
        };
        let stated = origins.iter().map(|(_, setting)| setting.clone()).collect();
        Self { stated, origins, spelling, ..timing }
    }

    /// Returns the time at which a request that has failed was sent.
    pub(super) fn sent(&self, failure: &Event) -> Millis {
        let waited = self.timeout.max(failure.entry.waited.unwrap_or(0));
        if failure.entry.cause() == Some(Cause::Timeout) { failure.at - waited } else { failure.at }
    }
}

/// Returns the most frequent value, and how often it occurs.
fn most_frequent(mut values: Vec<Millis>) -> Option<(Millis, usize)> {
    kernel::order::by_key(&mut values, |value| *value);
    values.chunk_by(|a, b| a == b).map(|equal| (equal[0], equal.len())).max_by_key(|(_, count)| *count)
}

/// Returns the intervals between consecutive events, rounded to a unit, without those of 0.
fn intervals<'a>(events: impl Iterator<Item = &'a Event> + Clone, unit: Millis) -> Vec<Millis> {
    let pairs = events.clone().zip(events.skip(1)).filter(|(_, later)| !later.entry.continues);
    pairs.map(|(earlier, later)| rounded(later.at - earlier.at, unit)).filter(|gap| *gap > 0).collect()
}

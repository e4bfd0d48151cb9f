//! Settings of stores and of the network as candidates for causes.

use document::model::{Scenario, Store};
use document::{Chance, Dur, StoreKey};
use kernel::{SimTime, Span};

use super::{Candidate, Cause, Explainer, NetworkSetting, Removal, StoreSetting};

/// Latency above which a link counts as slow.
const SLOW: Span = Span::from_millis(100);

impl Explainer<'_> {
    pub(super) fn store_settings(&self, all: &mut Vec<Candidate>) {
        for (index, store) in self.scenario.store.iter().enumerate() {
            let (name, durations) = (&store.name, store.durations());
            let write = self.subject.write.filter(|write| self.name(write.store) == name && write.accepted);
            let expired = write.and_then(|write| self.facts.expired_before(write));
            let expiry = expired.map(|entry| (entry.at, StoreSetting::Expired(entry.clone())));
            let lifetime = durations.fence_ttl.map(|ttl| (self.subject.at, StoreSetting::FenceTtl(ttl.0)));
            if let Some((at, setting)) = expiry.or(lifetime) {
                let removal = Removal::Store(index, keep_entries);
                all.push(Candidate::setting(at, Cause::Store(index, setting), expired.is_some(), removal));
            }
            let mut add = |setting: Option<StoreSetting>, is_suspect, removal| {
                let at = if self.subject.write.is_some() { self.subject.at } else { SimTime::ZERO };
                all.extend(setting.map(|setting| {
                    Candidate::setting(at, Cause::Store(index, setting), is_suspect, removal)
                }));
            };
            for risk in store.risks() {
                let is_suspect = risk.cause.as_ref().is_some_and(|(sign, _)| self.shows(*sign, Some(store)));
                add(
                    risk.cause.map(|(_, text)| StoreSetting::Risk(text)),
                    is_suspect,
                    Removal::StoreSetting(index, risk.reset),
                );
            }
            let latency = [
                durations.response_delay,
                durations.write_time.map(|(_, time)| time),
                Some(store.disk_latency),
            ];
            let latency =
                latency.into_iter().flatten().max().filter(|most| {
                    self.scenario.worker.iter().any(|worker| most.0 >= worker.store_timeout())
                });
            let latency = latency.map(|most| StoreSetting::Latency(most.0));
            add(latency, self.subject.original.is_some(), Removal::Store(index, answer_at_once));
        }
    }

    /// Adds the properties of links. They are suspected if nothing else is.
    pub(super) fn network_settings(&self, all: &mut Vec<Candidate>) {
        let (network, is_suspect) = (&self.scenario.network, all.iter().all(|other| !other.is_cause));
        let mut add = |setting: Option<NetworkSetting>, reset: fn(&mut Scenario)| {
            all.extend(setting.map(|setting| {
                Candidate::setting(
                    SimTime::ZERO,
                    Cause::Network(setting),
                    is_suspect,
                    Removal::Scenario(reset),
                )
            }));
        };
        let (links, never) = (|| network.link.iter(), Chance::default());
        let loses = links().filter_map(|link| link.loss).chain([network.loss]).any(|loss| loss != never);
        add(loses.then_some(NetworkSetting::Loss), |Scenario { network, .. }| {
            network.loss = Chance::default();
            network.link.iter_mut().for_each(|link| link.loss = None);
        });
        let repeats =
            links().filter_map(|link| link.duplicate).chain([network.duplicate]).any(|share| share != never);
        add(repeats.then_some(NetworkSetting::Duplication), |Scenario { network, .. }| {
            network.duplicate = Chance::default();
            network.link.iter_mut().for_each(|link| link.duplicate = None);
        });
        let longest = |delay: Option<Dur>, jitter: Option<Dur>| {
            delay.or(network.delay).unwrap_or_default().0 + jitter.unwrap_or(network.jitter).0
        };
        let delay = links().map(|link| longest(link.delay, link.jitter)).fold(longest(None, None), Span::max);
        add((delay > SLOW).then_some(NetworkSetting::Delay(delay)), |Scenario { network, .. }| {
            (network.delay, network.jitter) = (None, Dur::default());
            network.link.iter_mut().for_each(|link| (link.delay, link.jitter) = (None, None));
        });
    }
}

/// Makes a store keep its fence and its idempotency keys for longer than any run.
fn keep_entries(store: &mut Store) {
    store.settings.reset(StoreKey::FENCE_TTL);
    store.settings.reset(StoreKey::IDEMPOTENCY);
}

fn answer_at_once(store: &mut Store) {
    if let Some((key, _)) = store.durations().write_time {
        store.settings.reset(key);
    }
    store.settings.reset(StoreKey::RESPONSE_DELAY);
    store.disk_latency = Dur::default();
}

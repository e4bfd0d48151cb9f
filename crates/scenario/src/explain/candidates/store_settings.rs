//! Settings of stores and of the network as candidates for causes.

use document::model::{Scenario, Store};
use document::text::rounded_length;
use document::{Chance, Dur};
use kernel::{SimTime, Span};

use super::{Candidate, Explainer, Removal, text_if};
use crate::judge::facts::EntryKind;
use crate::words::phrases::instant;
use crate::words::sentence::Phrase;

/// Latency above which a link counts as slow.
const SLOW: Span = Span::from_millis(100);

impl Explainer<'_> {
    pub(super) fn store_settings(&self, all: &mut Vec<Candidate>) {
        for (index, store) in self.scenario.store.iter().enumerate() {
            let name = &store.name;
            let write = self.subject.write.filter(|write| self.name(write.store) == name && write.accepted);
            let expired = write.and_then(|write| self.facts.expired_before(write));
            let expiry = expired.map(|entry| {
                let what = match entry.kind {
                    EntryKind::Fence(_) => "fence",
                    EntryKind::Reservation => "reservation",
                    EntryKind::IdempotencyKey(_) => "idempotency key",
                };
                let key = if store.fence_ttl.is_some() { " (fence_ttl)" } else { "" };
                (entry.at, Phrase::of(name, format!("{what} expired at {}{key}", instant(entry.at))))
            });
            let lifetime = store.fence_ttl.map(|ttl| {
                (self.subject.at, Phrase::by(name, format!("has a fence_ttl of {}", rounded_length(ttl.0))))
            });
            if let Some((at, text)) = expiry.or(lifetime) {
                all.push(Candidate::setting(
                    at,
                    text,
                    expired.is_some(),
                    Removal::Store(index, keep_entries),
                ));
            }
            let mut add = |text: Option<String>, is_suspect, reset: fn(&mut Store)| {
                let at = if self.subject.write.is_some() { self.subject.at } else { SimTime::ZERO };
                all.extend(text.map(|text| {
                    Candidate::setting(at, Phrase::by(name, text), is_suspect, Removal::Store(index, reset))
                }));
            };
            for risk in store.risks() {
                let is_suspect = risk.cause.as_ref().is_some_and(|(sign, _)| self.shows(*sign, Some(store)));
                add(risk.cause.map(|(_, text)| text), is_suspect, risk.reset);
            }
            let latency =
                [store.response_delay, store.upload_time, store.transaction_time, Some(store.disk_latency)];
            let latency =
                latency.into_iter().flatten().max().filter(|most| {
                    self.scenario.worker.iter().any(|worker| most.0 >= worker.store_timeout())
                });
            add(
                latency.map(|most| format!("needs {} for a write", rounded_length(most.0))),
                self.subject.original.is_some(),
                |store| {
                    (store.response_delay, store.upload_time, store.transaction_time) = (None, None, None);
                    store.disk_latency = Dur::default();
                },
            );
        }
    }

    /// Adds the properties of links. They are suspected if nothing else is.
    pub(super) fn network_settings(&self, all: &mut Vec<Candidate>) {
        let (network, is_suspect) = (&self.scenario.network, all.iter().all(|other| !other.is_cause));
        let mut add = |text: Option<String>, reset: fn(&mut Scenario)| {
            all.extend(text.map(|text| {
                Candidate::setting(SimTime::ZERO, Phrase::words(text), is_suspect, Removal::Scenario(reset))
            }));
        };
        let (links, never) = (|| network.link.iter(), Chance::default());
        let loses = links().filter_map(|link| link.loss).chain([network.loss]).any(|loss| loss != never);
        add(text_if(loses, "the network loses messages"), |Scenario { network, .. }| {
            network.loss = Chance::default();
            network.link.iter_mut().for_each(|link| link.loss = None);
        });
        let repeats =
            links().filter_map(|link| link.duplicate).chain([network.duplicate]).any(|share| share != never);
        add(text_if(repeats, "the network duplicates messages"), |Scenario { network, .. }| {
            network.duplicate = Chance::default();
            network.link.iter_mut().for_each(|link| link.duplicate = None);
        });
        let longest = |delay: Option<Dur>, jitter: Option<Dur>| {
            delay.or(network.delay).unwrap_or_default().0 + jitter.unwrap_or(network.jitter).0
        };
        let delay = links().map(|link| longest(link.delay, link.jitter)).fold(longest(None, None), Span::max);
        add(
            (delay > SLOW).then(|| format!("messages take up to {}", rounded_length(delay))),
            |Scenario { network, .. }| {
                (network.delay, network.jitter) = (None, Dur::default());
                network.link.iter_mut().for_each(|link| (link.delay, link.jitter) = (None, None));
            },
        );
    }
}

/// Makes a store keep its fence and its idempotency keys for longer than any run.
fn keep_entries(store: &mut Store) {
    store.fence_ttl = None;
    if let Some(keys) = &mut store.idempotency {
        keys.retention = Dur(Span::from_secs(10_000 * 3_600));
        keys.in_progress_timeout = Some(keys.retention);
    }
}

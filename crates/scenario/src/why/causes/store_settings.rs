//! Settings of stores and of the network as candidates for causes.

use document::model::{Equal, Scenario, Store, StoreKind};
use document::text::{possessive, rounded_length};
use document::{Chance, Dur};
use kernel::{SimTime, Span};

use super::{Candidate, Explainer, Removal, text_if};
use crate::events::phrases::instant;
use crate::facts::EntryKind;
use crate::verdict::valid_rejections;

/// Latency above which a link counts as slow.
const SLOW: Span = Span::from_millis(100);

impl Explainer<'_> {
    pub(super) fn store_settings(&self, all: &mut Vec<Candidate>) {
        for (index, store) in self.scenario.store.iter().enumerate() {
            let name = &store.name;
            let write = self.subject.write.filter(|write| self.name(write.store) == name && write.accepted);
            let is_stale = write.is_some_and(|write| write.stale) && !store.checks_nothing();
            let expired = write.and_then(|write| self.facts.expired_before(write));
            let expiry = expired.map(|entry| {
                let what = match entry.kind {
                    EntryKind::Fence(_) => "fence",
                    EntryKind::Reservation => "reservation",
                    EntryKind::IdempotencyKey(_) => "idempotency key",
                };
                let key = if store.fence_ttl.is_some() { " (fence_ttl)" } else { "" };
                (entry.at, format!("{} {what} expired at {}{key}", possessive(name), instant(entry.at)))
            });
            let lifetime = store
                .fence_ttl
                .map(|ttl| (self.subject.at, format!("{name} has a fence_ttl of {}", rounded_length(ttl.0))));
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
                    Candidate::setting(at, format!("{name} {text}"), is_suspect, Removal::Store(index, reset))
                }));
            };
            let equal =
                text_if(store.equal_token == Some(Equal::Rejected), "rejects a token that equals its fence");
            let has_rejected =
                equal.is_some() && valid_rejections(self.facts, self.topology).next().is_some();
            add(equal, has_rejected, |store| store.equal_token = None);
            let gap = store.check_gap.filter(|gap| gap.0 > Span::ZERO);
            add(
                gap.map(|gap| format!("writes {} after its check", rounded_length(gap.0))),
                is_stale,
                |store| store.check_gap = None,
            );
            add(
                text_if(store.nonce == Some(false), "gives equal manifests the same ETag"),
                is_stale,
                |store| store.nonce = None,
            );
            add(
                text_if(store.keep_last_timestamp == Some(false), "does not keep the last timestamp"),
                write.is_some(),
                |store| store.keep_last_timestamp = None,
            );
            let trusts =
                store.kind == StoreKind::Kafka && store.verify_transactions != Some(true) && is_stale;
            add(text_if(trusts, "does not verify transactions"), true, |store| {
                store.verify_transactions = Some(true)
            });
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
        let mut add =
            |text: Option<String>, reset: fn(&mut Scenario)| {
                all.extend(text.map(|text| {
                    Candidate::setting(SimTime::ZERO, text, is_suspect, Removal::Scenario(reset))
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

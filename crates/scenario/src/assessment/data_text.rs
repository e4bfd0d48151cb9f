//! Says what happened to the data.

use document::model::{Data, Shape};
use document::text::{capitalised, count, possessive, rounded_length, singular, token};
use kernel::{ProcessId, Span};

use super::settled::Subject;
use super::{Assessment, Assessor, Unsettled};
use crate::events::phrases::{EffectWords, effect_words, instant, plural};
use crate::facts::{Incident, IncidentKind, Lease, Write, WriteKind};
use crate::terms::twice;
use crate::verdict::regressions;

impl Assessor<'_> {
    pub(super) fn data_text(&self, assessment: Assessment) -> String {
        let anomalies = self.anomalies();
        let anomalies = (!anomalies.is_empty()).then(|| capitalised(&anomalies.join("; ")) + ".");
        let first_store = self.activity.topology.stores.first().map(|(store, _)| *store);
        let store = self.stale_writes().next().map(|write| write.store).or(first_store);
        let sentences = match (assessment.data, store, self.unsettled_text()) {
            (_, None, open) => [Some(self.without_store(open)), anomalies],
            (Data::NotModelled, ..) => {
                [Some(format!("{}, and no common store kept them apart.", self.unjudged_work())), anomalies]
            }
            (Data::Open, _, Some(open)) => {
                let text = match assessment.unsettled {
                    Some(Unsettled::OnlyConsumer) => {
                        format!("No damage in this run, but {open}. Add a second worker.")
                    }
                    Some(Unsettled::BetweenChecks) => format!("No damage in this run, but {open}."),
                    _ => format!("No damage so far, but the run ends too early: {open}."),
                };
                [Some(text), anomalies]
            }
            (_, Some(store), _) => [anomalies.or_else(|| Some(self.intact(store))), None],
        };
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    fn unsettled_text(&self) -> Option<String> {
        Some(match self.unsettled()? {
            (why, Subject::Simulation) => why.text(),
            (why, Subject::Worker(worker)) => why.text_about(self.name(worker)),
            (why, Subject::Fault(fault)) => why.text_about(&self.activity.topology.faults[fault].noun()),
        })
    }

    fn without_store(&self, open: Option<String>) -> String {
        let (work, overlap) = (self.verdict.concurrent_work, self.verdict.overlap);
        let text = match open {
            _ if work > Span::ZERO => self.concurrent_work(),
            Some(open) if self.assessment().unsettled.is_some_and(Unsettled::is_lasting) => {
                format!("No two workers worked at once in this run, but {open}")
            }
            Some(open) => format!("No two workers worked at once so far, but the run ends too early: {open}"),
            None if overlap > Span::ZERO => format!(
                "No two workers worked at once, but for {} two believed that they held the lock",
                rounded_length(overlap)
            ),
            None => "No two workers worked at once".to_owned(),
        };
        text + ". The scenario has no store, so data is not judged."
    }

    pub(super) fn concurrent_work(&self) -> String {
        let how =
            if self.activity.topology.shape == Shape::NoService { "at once" } else { "under the same lock" };
        format!("Two workers worked {how} for {}", rounded_length(self.verdict.concurrent_work))
    }

    /// Describes the work of two workers that no store judges. A write can outlast the work of its sender.
    pub(super) fn unjudged_work(&self) -> String {
        match self.unjudged_write().filter(|_| self.verdict.concurrent_work == Span::ZERO) {
            Some(write) => format!(
                "{} stale write took effect while another worker had the lock",
                possessive(self.name(write.worker))
            ),
            None => self.concurrent_work(),
        }
    }

    pub(super) fn unlocked_writes(&self) -> Option<String> {
        let writes = self.verdict.unlocked_accepted;
        (writes > 0).then(|| format!("{} accepted without the lock", plural(writes, "write", "writes")))
    }

    pub(super) fn lost_writes(&self) -> Option<String> {
        let writes = self.activity.facts.lost_writes;
        (writes > 0).then(|| format!("{} lost", plural(writes, "acknowledged write", "acknowledged writes")))
    }

    /// Returns the damage and the other things that a correct system does not do, worst first.
    pub(super) fn anomalies(&self) -> Vec<String> {
        let verdict = self.verdict;
        let mut bad = Vec::new();
        if verdict.stale_accepted > 0 {
            let text = format!("{} accepted", plural(verdict.stale_accepted, "stale write", "stale writes"));
            let worst =
                self.stale_writes().filter(|write| write.accepted).min_by_key(|write| !write.corrupting);
            bad.extend(worst.map(|write| match write.corrupting {
                _ if verdict.duplicates > 0 => format!("{text}: {}", self.twice()),
                true => format!("{text}: {}", self.acceptance(write)),
                false => format!("{text}, which overwrote nothing: {}", self.acceptance(write)),
            }));
        } else if verdict.duplicates > 0 {
            bad.push(self.twice());
        }
        bad.extend(self.unlocked_writes());
        if verdict.valid_rejected > 0 {
            bad.push(format!("{} rejected", plural(verdict.valid_rejected, "valid write", "valid writes")));
        }
        if verdict.token_regressions > 0 {
            bad.push(self.regressions());
        }
        let lost_grants = verdict.lost_acks.saturating_sub(self.activity.facts.lost_writes);
        if lost_grants > 0 {
            bad.push(format!("{} lost", plural(lost_grants, "acknowledged grant", "acknowledged grants")));
        }
        bad.extend(self.lost_writes());
        if verdict.stale_reads > 0 {
            bad.push(plural(verdict.stale_reads, "stale read", "stale reads"));
        }
        bad
    }

    /// Names the tokens if there is one regression; counts several.
    fn regressions(&self) -> String {
        let Some((higher, lower)) = regressions(self.activity.facts, self.activity.topology)
            .next()
            .filter(|_| self.verdict.token_regressions == 1)
        else {
            return format!("{} tokens issued out of order", count(self.verdict.token_regressions));
        };
        match (higher.token, lower.token) {
            (Some(higher), Some(lower)) if higher != lower => format!("token {lower} issued after {higher}"),
            (_, _) => format!("{} issued twice", token(lower.token)),
        }
    }

    fn acceptance(&self, write: &Write) -> String {
        let name = self.name(write.worker);
        let newest = self
            .activity
            .topology
            .lock_of(write.store)
            .and_then(|lock| self.activity.facts.newest_lease(lock, write.at));
        let newest = newest.map(|index| &self.activity.facts.leases[index]);
        let of = |grant: &Lease| Some(grant.grant) == write.under && grant.worker == write.worker;
        let under = self.activity.facts.leases.iter().rfind(|lease| of(lease));
        let at = instant(write.at);
        // Some services issue a new token with each renewal.
        let token = under.and_then(|lease| write.token.or(lease.token));
        match (under, token, newest) {
            (_, Some(token), Some(Lease { token: Some(newer), .. })) => {
                format!("{name} wrote at {at} under token {token}, after token {newer} was issued")
            }
            (Some(_), _, Some(newer)) => {
                let (holder, granted) = (self.name(newer.worker), instant(newer.granted));
                format!("{name} wrote at {at} under its old grant; {holder} had the lock since {granted}")
            }
            _ => format!("{name} wrote at {at}"),
        }
    }

    pub(super) fn twice(&self) -> String {
        let store =
            self.activity.facts.writes.iter().find(|write| write.duplicates > 0).map(|write| write.store);
        match store.map(|store| effect_words(self.scenario, self.activity.topology, store)) {
            Some(words) => twice(self.verdict.duplicates, words.many, words.done),
            None => format!("{} effects applied twice", count(self.verdict.duplicates)),
        }
    }

    fn intact(&self, store: ProcessId) -> String {
        let effect_words: EffectWords<'_> = effect_words(self.scenario, self.activity.topology, store);
        // Writes without effects can only overwrite each other.
        let overwrites = |write: &Write| matches!(write.kind, WriteKind::Item { effects: 0, .. });
        let none_twice = match self.activity.facts.writes.iter().any(overwrites) {
            true => "No data was overwritten by a stale write.".to_owned(),
            false => format!("No {} was {} twice.", singular(effect_words.many), effect_words.done),
        };
        match self.stale_writes().next() {
            Some(write) if self.verdict.stale_rejected == 1 => {
                format!("{none_twice} {}", self.refusal(write, &effect_words))
            }
            Some(_) => {
                format!("{none_twice} {} stale writes were rejected.", count(self.verdict.stale_rejected))
            }
            None => match self.stale_replay() {
                Some(incident) => format!(
                    "{none_twice} {} stale {} at {} had no effect: it was already {}.",
                    possessive(self.name(incident.process)),
                    effect_words.item,
                    instant(incident.at),
                    effect_words.done
                ),
                None => match self.unchecked_store() {
                    Some(store) => {
                        format!("{none_twice} No stale write was sent, but {store} would accept one.")
                    }
                    None => format!("{none_twice} No stale write was sent."),
                },
            },
        }
    }

    fn refusal(&self, write: &Write, effect_words: &EffectWords<'_>) -> String {
        let what = write.kind.noun(effect_words.item);
        let worker = possessive(self.name(write.worker));
        let text = format!("The store rejected {worker} stale {what} at {}", instant(write.at));
        match (write.token, write.fence) {
            (Some(_), Some(fence)) => format!("{text}: it had already seen token {fence}."),
            (_, _) => format!("{text}: {}.", write.reason),
        }
    }

    pub(super) fn stale_replay(&self) -> Option<&Incident> {
        let incidents = &self.activity.facts.incidents;
        incidents.iter().find(|incident| matches!(incident.what, IncidentKind::Replayed { stale: true, .. }))
    }

    pub(super) fn stale_writes(&self) -> impl Iterator<Item = &Write> {
        self.activity.facts.writes.iter().filter(|write| write.stale)
    }
}

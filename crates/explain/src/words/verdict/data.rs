//! Says what happened to the data.

use document::model::{Data, Shape};
use document::text::{capitalised, count, possessive, rounded_length, singular, token};
use judge::assessment::{Assessment, Finding, Findings, Unsettled, UnsettledSubject};
use judge::facts::{Lease, Write, WriteKind};
use judge::verdict::{Activity, regressions};
use kernel::{FaultId, ProcessId, Span};

use super::VerdictWords;
use crate::words::effects::repeats;
use crate::words::phrases::{EffectWords, effect_words, fault_name, instant, plural};
use crate::words::reasons::{unsettled_predicate, unsettled_reason};
use crate::words::sentence::Phrase;

impl VerdictWords<'_, '_> {
    pub(super) fn data_text(&self, assessment: Assessment, findings: &Findings) -> String {
        let anomalies = self.anomalies(findings);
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
        sentences.into_iter().flatten().chain(self.unjudged_reads(assessment)).collect::<Vec<_>>().join(" ")
    }

    pub(in crate::words) fn unsettled_text(&self) -> Option<Phrase> {
        let Activity { facts, topology, .. } = self.activity;
        Some(match self.unsettled()? {
            (why, UnsettledSubject::Simulation) => Phrase::words(unsettled_reason(why)),
            (why, UnsettledSubject::Worker(worker)) => {
                Phrase::by(self.name(worker), unsettled_predicate(why))
            }
            (why, UnsettledSubject::Fault(fault)) => {
                fault_name(topology, facts, FaultId(fault as u16)).then(" ").then(unsettled_predicate(why))
            }
        })
    }

    /// Says that a deposed leader has read, unless the run is unsafe anyway.
    pub(super) fn unjudged_reads(&self, assessment: Assessment) -> Option<String> {
        if assessment.is_unsafe {
            return None;
        }
        let read = self.read_of_deposed_leader()?;
        let name = self.name(read.process);
        Some(format!(
            "{name} still read as the old leader, and the run does not judge whether that was stale."
        ))
    }

    fn without_store(&self, open: Option<Phrase>) -> String {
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
            None => self.no_concurrent_work().to_owned(),
        };
        text + ". The scenario has no store, so data is not judged."
    }

    /// Only work under a common lock is compared.
    pub(super) fn no_concurrent_work(&self) -> &'static str {
        match self.scenario.locks().len() {
            0 => "No worker asks for a lock, so their work is not compared",
            1 => "No two workers worked at once",
            _ => "No two workers worked under the same lock at once",
        }
    }

    pub(super) fn concurrent_work(&self) -> String {
        if self.only_waited_beside_holder() {
            let length = rounded_length(self.verdict.concurrent_work);
            return format!("For {length}, two workers acted as the holder, but one only waited");
        }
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

    /// Returns the damage and the other things that a correct system does not do, worst first.
    fn anomalies(&self, findings: &Findings) -> Vec<String> {
        let mut texts: Vec<String> = Vec::new();
        for finding in findings.iter() {
            // After a worse finding, a lost grant would read as its cause. If it is one, the causes say so.
            if finding == Finding::LostGrant && !texts.is_empty() {
                continue;
            }
            // Stale writes and their damage share one clause.
            let is_of_stale_write =
                matches!(finding, Finding::Duplicates | Finding::Corruption | Finding::StaleAccepted);
            let with_result = if is_of_stale_write {
                self.stale_accepted()
            } else if finding == Finding::UnlockedInOrder && !findings.first().is_unsafe() {
                self.unlocked_in_order()
            } else {
                None
            };
            let text = with_result.or_else(|| self.anomaly(finding));
            texts.extend(text.filter(|text| !texts.contains(text)));
        }
        texts
    }

    fn stale_accepted(&self) -> Option<String> {
        let worst =
            self.stale_writes().filter(|write| write.accepted).min_by_key(|write| !write.corrupting)?;
        let text = format!("{} accepted", plural(self.verdict.stale_accepted, "stale write", "stale writes"));
        let overwrites_own_value =
            |write: &Write| self.activity.facts.overwrites_own_value(write, self.activity.topology);
        Some(if self.verdict.duplicates > 0 {
            format!("{text}: {}", self.repeats())
        } else if self.corruptions().next().is_some() || self.stale_writes().any(overwrites_own_value) {
            format!("{text}: {}", self.acceptance(worst))
        } else if let Some(decisions) = self.decisions_and_retry(worst) {
            format!("{text}, which overwrote nothing: {decisions}")
        } else {
            format!("{text}, which overwrote nothing: {}", self.acceptance(worst))
        })
    }

    fn unlocked_in_order(&self) -> Option<String> {
        let (text, first) = (self.anomaly(Finding::UnlockedInOrder)?, self.unlocked_writes().next()?);
        let reason = self.unlocked_writes().find_map(|write| self.decisions_and_retry(write));
        let reason = reason.unwrap_or_else(|| {
            let check = self.activity.topology.check_of(first.store);
            format!("{} checked the {}", self.name(first.store), check.noun())
        });
        Some(format!("{text}, which overwrote nothing: {reason}"))
    }

    /// Describes an anomaly other than a stale write.
    pub(super) fn anomaly(&self, finding: Finding) -> Option<String> {
        let (verdict, lost_writes) = (self.verdict, self.activity.facts.lost_writes);
        Some(match finding {
            Finding::Duplicates => self.repeats(),
            Finding::UnlockedWrite | Finding::UnlockedInOrder => {
                format!("{} accepted without the lock", plural(verdict.unlocked_accepted, "write", "writes"))
            }
            Finding::OwnOverwrite => self.own_overwrites()?,
            Finding::LostWrite => {
                format!("{} lost", plural(lost_writes, "acknowledged write", "acknowledged writes"))
            }
            Finding::ValidRejected => {
                format!("{} rejected", plural(verdict.valid_rejected, "valid write", "valid writes"))
            }
            Finding::TokenRegression => self.regressions(),
            Finding::LostGrant => {
                match (verdict.lost_acks.saturating_sub(lost_writes), self.forgotten_grant()) {
                    (1, Some(lease)) => {
                        format!("the lock service forgot that {} held the lock", self.name(lease.worker))
                    }
                    (grants, _) => format!("the lock service forgot {}", plural(grants, "grant", "grants")),
                }
            }
            Finding::StaleRead => plural(verdict.stale_reads, "stale read", "stale reads"),
            _ => return None,
        })
    }

    fn own_overwrites(&self) -> Option<String> {
        let mut writes = self.activity.facts.own_overwrites(self.activity.topology);
        let first = writes.next()?;
        let (owner, store) = (possessive(self.name(first.worker)), self.name(first.store));
        let text = format!("{owner} delayed write replaced its own newer value in {store}");
        Some(match writes.count() as u64 {
            0 => text,
            more => format!("{text}, one of {} such writes", count(more + 1)),
        })
    }

    /// Names the tokens if there is one regression; counts several.
    fn regressions(&self) -> String {
        let Some((higher, lower)) = regressions(self.activity.facts, self.activity.topology)
            .next()
            .filter(|_| self.verdict.token_regressions == 1)
        else {
            let (facts, topology) = (self.activity.facts, self.activity.topology);
            let is_repeated = |lease: &Lease| {
                let mut earlier = facts.leases.iter().filter(|other| other.record < lease.record);
                earlier.any(|other| other.lock == lease.lock && other.token == lease.token)
            };
            let are_repeated = regressions(facts, topology).all(|(_, lower)| is_repeated(lower));
            let how = if are_repeated { "again" } else { "out of order" };
            return format!("{} tokens issued {how}", count(self.verdict.token_regressions));
        };
        match (higher.token, lower.token) {
            (Some(higher), Some(lower)) if higher != lower => format!("token {lower} issued after {higher}"),
            (_, _) => format!("{} issued twice", token(lower.token)),
        }
    }

    /// Says whose write a compare-and-set has rejected because it had accepted this stale or unlocked one.
    pub(super) fn decisions_in_order(&self, first: &Write) -> Option<String> {
        let next = self.rejected_instead(first)?;
        let [old, new] = [first, next].map(|write| possessive(self.name(write.worker)));
        let what = if first.stale { "stale write" } else { "write without the lock" };
        Some(format!("{} accepted {old} {what} and rejected {new}", self.name(first.store)))
    }

    /// Says the same, and adds if the rejected write was an update that nobody repeated.
    fn decisions_and_retry(&self, first: &Write) -> Option<String> {
        let decisions = self.decisions_in_order(first)?;
        let dropped = if self.dropped_update().is_some() { ", which was never made again" } else { "" };
        Some(decisions + dropped)
    }

    fn acceptance(&self, write: &Write) -> String {
        let (name, newest) = (self.name(write.worker), self.newest_lease_at(write));
        let of = |grant: &Lease| Some(grant.grant) == write.under && grant.worker == write.worker;
        let under = self.activity.facts.leases.iter().rfind(|lease| of(lease));
        let at = instant(write.at);
        // Some services issue a new token with each renewal.
        let token = under.and_then(|lease| write.token.or(lease.token));
        match (under, token, newest) {
            (_, Some(token), Some(Lease { token: Some(newer), .. })) => {
                let again = if *newer == token { " again" } else { "" };
                format!("{name} wrote at {at} under token {token}, after token {newer} was issued{again}")
            }
            (Some(_), _, Some(newer)) => {
                let (holder, granted) = (self.name(newer.worker), instant(newer.granted));
                format!("{name} wrote at {at} under its old grant; {holder} had the lock since {granted}")
            }
            _ => format!("{name} wrote at {at}"),
        }
    }

    fn repeats(&self) -> String {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        let stores: Vec<ProcessId> = topology.stores.iter().map(|(store, _)| *store).collect();
        repeats(self.scenario, topology, facts, &stores)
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
                None => {
                    let late = self.lead(Finding::LateWrite).map_or_else(String::new, |late| late + ". ");
                    let risk = self.unchecked_store().map(|store| format!(", but {store} would accept one"));
                    let verb = if self.has_undecided_stale_write() { "accepted" } else { "sent" };
                    format!("{none_twice} {late}No stale write was {verb}{}.", risk.unwrap_or_default())
                }
            },
        }
    }

    /// Returns true if a write left a worker after the next grant of its lock, and no store has decided it.
    fn has_undecided_stale_write(&self) -> bool {
        let facts = self.activity.facts;
        facts.sent_writes.iter().any(|write| {
            let earlier = &facts.leases[..facts.leases.partition_point(|lease| lease.granted < write.at)];
            let own = earlier.iter().rposition(|lease| lease.worker == write.worker);
            own.is_some_and(|own| earlier[own + 1..].iter().any(|next| next.lock == earlier[own].lock))
                && facts
                    .writes
                    .iter()
                    .all(|decided| (decided.worker, decided.sent) != (write.worker, write.at))
        })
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
}

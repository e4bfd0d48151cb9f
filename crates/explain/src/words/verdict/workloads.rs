//! Summaries for two kinds of program whose harm has a name of its own: a lost update, and runs of a job that overlap.

use document::text::{possessive, rounded_length};
use judge::assessment::{LostUpdate, first_lost_update};
use judge::facts::{Write, WriteKind};

use super::VerdictWords;
use crate::words::phrases::effect_words;

impl VerdictWords<'_, '_> {
    /// Describes the first update that the final value lacks.
    pub(super) fn lost_update(&self) -> Option<String> {
        let LostUpdate { lost, by } =
            first_lost_update(self.scenario, self.activity.topology, self.activity.facts)?;
        let loser = possessive(self.name(lost.worker));
        Some(format!("{} overwrote {loser} update of {}", self.name(by.worker), self.name(by.store)))
    }

    /// Describes a stale write of a scheduled job, if the next holder's run has its effects, too.
    pub(super) fn overlapping_runs(&self, stale: &Write) -> Option<String> {
        let facts = self.activity.facts;
        self.worker(stale.worker)?.every?;
        let words = effect_words(self.scenario, self.activity.topology, stale.store);
        let next = self.newest_lease_at(stale).filter(|next| next.worker != stale.worker)?;
        let last_write = |grant| {
            let is_effect =
                |write: &&Write| write.accepted && matches!(write.kind, WriteKind::Item { effects: 1.., .. });
            facts
                .writes
                .iter()
                .filter(is_effect)
                .rfind(|write| (write.store, write.under) == (stale.store, grant))
        };
        let end = last_write(stale.under)?.sent.min(last_write(Some(next.grant))?.sent);
        if end <= next.granted {
            return None;
        }
        let (first, second) = (self.name(stale.worker), self.name(next.worker));
        let (own, total) = (end.since(next.granted), self.verdict.concurrent_work);
        let has_others = total > own.scaled(11, 10);
        let overlap =
            if has_others { format!("{} in all", rounded_length(total)) } else { rounded_length(own) };
        Some(if words.are_given {
            format!(
                "Runs overlapped for {overlap}: {} were {} by {first} and {second}",
                words.many, words.done
            )
        } else if has_others {
            format!("Runs overlapped for {overlap}, and both {first} and {second} wrote")
        } else {
            format!("The runs of {first} and {second} overlapped for {overlap}, and both wrote")
        })
    }
}

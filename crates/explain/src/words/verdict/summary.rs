//! States the first finding in one short sentence.

use document::model::Data;
use document::text::{capitalised, instant, join_words, possessive, rounded_length};
use judge::assessment::{Assessment, Finding, Findings, Tone, has_only_leaders};
use judge::facts::{Write, WriteKind};
use judge::world::topology::Group;

use super::VerdictWords;
use crate::words::effects::applied_once;
use crate::words::phrases::plural;

/// Number of workers that a summary names.
const NAMES_MAX: usize = 3;

impl VerdictWords<'_, '_> {
    /// Returns the sentence about a run's first finding. A harmless one gives way to an open end.
    pub(in crate::words) fn summary(&self, finding: Finding, assessment: Assessment) -> String {
        // The runs of a schedule never end, so their overlap is told whatever may follow.
        if let Some(overlap) = self.overlap_of_runs(finding) {
            return overlap + ".";
        }
        if finding.has_open_summary(assessment) {
            return format!("{}.", open_end(assessment));
        }
        let is_only_loss = finding == Finding::Lost && assessment.tone() != Tone::Fault;
        if is_only_loss && let Some((worker, at)) = self.timely_stop() {
            return format!(
                "{} stopped in time, at {}, and no write was stale.",
                self.name(worker),
                instant(at)
            );
        }
        self.lead(finding).unwrap_or_else(|| self.harmless()) + "."
    }

    /// Returns the sentence about a failure of availability that is not the first finding.
    pub(super) fn outage(&self, findings: &Findings) -> Option<String> {
        let outage = findings.outage().and_then(|outage| self.lead(outage));
        Some(outage.or_else(|| self.change_of_leader(findings))? + ".")
    }

    /// Returns the sentence about a write that replaced its worker's own value, if that is not the first finding.
    pub(super) fn further_overwrite(&self, findings: &Findings) -> Option<String> {
        let finding = findings.iter().skip(1).find(|finding| *finding == Finding::OwnOverwrite)?;
        Some(self.lead(finding)? + ".")
    }

    /// Describes the overlap of a schedule's runs, if that is the finding's name.
    pub(in crate::words) fn overlap_of_runs(&self, finding: Finding) -> Option<String> {
        let write = match finding {
            Finding::StaleAccepted => self.stale_writes().find(|write| write.accepted)?,
            Finding::Corruption => self.corruptions().next()?,
            _ => return None,
        };
        if self.activity.facts.overwritten_by(write).is_some() || self.lost_update().is_some() {
            return None;
        }
        self.overlapping_runs(write)
    }

    /// Returns the sentence about the time between two leaders, in a run that has nothing else to tell.
    fn change_of_leader(&self, findings: &Findings) -> Option<String> {
        let is_taken_over = self.longest()?.until < self.activity.end && self.has_notable_takeover();
        let is_only_news =
            findings.first() == Finding::Nothing && is_taken_over && has_only_leaders(self.scenario);
        if !is_only_news {
            return None;
        }
        self.lead(Finding::Takeover)
    }

    /// Returns a few words about a finding that the run has.
    pub(super) fn lead(&self, finding: Finding) -> Option<String> {
        let whose = |write: &Write| {
            format!("{} stale {}", possessive(self.name(write.worker)), write.kind.noun("write"))
        };
        Some(match finding {
            Finding::Corruption => self.corruption(self.corruptions().next()?),
            Finding::ConcurrentWork => self.unjudged_work(),
            Finding::NoProgress => match self.wait_of(finding) {
                Some(vacancy) => self.idle_lead(&vacancy),
                None => self.no_progress().0,
            },
            Finding::Stuck | Finding::Takeover => {
                let idle = self.longest()?;
                let deadlock = if self.blocked(idle).is_deadlock() { ": a deadlock" } else { "" };
                self.idle_lead(idle) + deadlock
            }
            Finding::StaleAccepted => {
                let write = self.stale_writes().find(|write| write.accepted)?;
                let decisions = self.stale_writes().find_map(|write| self.decisions_in_order(write));
                self.without_overwrite(&whose(write), decisions)
            }
            Finding::UnlockedInOrder => {
                let write = self.unlocked_writes().next()?;
                let (owner, what) = (possessive(self.name(write.worker)), write.kind.noun("write"));
                let decisions = self.unlocked_writes().find_map(|write| self.decisions_in_order(write));
                self.without_overwrite(&format!("{owner} {what} without the lock"), decisions)
            }
            Finding::StaleRejected => match self.verdict.stale_rejected {
                1 => format!("The store rejected {}", whose(self.stale_writes().next()?)),
                several => format!("The store rejected {}", plural(several, "stale write", "stale writes")),
            },
            Finding::StaleReplayed => {
                format!("{} stale write had no effect", possessive(self.name(self.stale_replay()?.process)))
            }
            Finding::LateWrite => {
                let name = self.name(self.late_writes().next()?.worker);
                format!("{name} wrote after it had lost the lock, but nobody had taken over")
            }
            Finding::Lost => self.first_loss()?.0.to_string(),
            Finding::Overlap => {
                format!(
                    "For {}, two workers believed that they held the lock",
                    rounded_length(self.verdict.overlap)
                )
            }
            Finding::Duplicates => {
                let lost_update = self.lost_update().map_or_else(String::new, |text| format!(": {text}"));
                capitalised(&self.anomaly(finding)?) + &lost_update
            }
            Finding::OwnOverwrite => self.anomaly(finding)?,
            Finding::UnlockedWrite
            | Finding::LostWrite
            | Finding::ValidRejected
            | Finding::TokenRegression
            | Finding::LostGrant
            | Finding::StaleRead => capitalised(&self.anomaly(finding)?),
            Finding::Nothing => return None,
        })
    }

    /// Describes an accepted `write` that did no damage, by the `decisions` of a compare-and-set if there are any.
    fn without_overwrite(&self, write: &str, decisions: Option<String>) -> String {
        match decisions {
            Some(decisions) if let Some(dropped) = self.dropped_update() => {
                format!("{} update was never made: {decisions}", possessive(self.name(dropped.worker)))
            }
            Some(decisions) => format!("Nothing was overwritten: {decisions}"),
            None => format!("{write} was accepted, but overwrote nothing"),
        }
    }

    fn corruption(&self, write: &Write) -> String {
        let (name, store) = (self.name(write.worker), self.name(write.store));
        if let Some(lost) = self.activity.facts.overwritten_by(write)
            && !self.activity.topology.only_appends(write.store)
        {
            return format!(
                "{name} overwrote {} data with a stale write",
                possessive(self.name(lost.worker))
            );
        }
        if let Some(text) = self.lost_update() {
            return text;
        }
        match self.newest_lease_at(write).filter(|next| next.worker != write.worker) {
            Some(next) => {
                format!("{name} still wrote to {store} after {} had taken over", self.name(next.worker))
            }
            None => {
                format!("{} stale write changed {store} after a newer holder had used it", possessive(name))
            }
        }
    }

    /// Says what the workers did in a run without a finding.
    fn harmless(&self) -> String {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        if self.scenario.store.is_empty() {
            return self.no_concurrent_work().to_owned();
        }
        let is_unfinished = !self.work_left().is_empty();
        let prefix = if is_unfinished { "So far, " } else { "" };
        if let Some(text) = applied_once(self.scenario, topology, facts, is_unfinished) {
            return format!("{prefix}{text}");
        }
        let is_item = |write: &&Write| write.accepted && matches!(write.kind, WriteKind::Item { .. });
        let has_written = |worker| facts.writes.iter().filter(is_item).any(|write| write.worker == worker);
        let writers = topology.group(Group::Workers).filter(|worker| has_written(worker.process));
        let names: Vec<&str> = writers.map(|worker| &*worker.name).collect();
        let [no, only] = if is_unfinished { ["no", "only"] } else { ["No", "Only"] };
        match names.len() {
            0 => format!("{prefix}{no} data was written"),
            1 => format!("{prefix}{only} {} wrote, and no write was stale", names[0]),
            2..=NAMES_MAX => format!("{prefix}{} wrote, and no write was stale", join_words(&names, "and")),
            many => format!("{prefix}{many} workers wrote, and no write was stale"),
        }
    }
}

fn open_end(assessment: Assessment) -> &'static str {
    if assessment.unsettled.is_some_and(|why| why.is_lasting()) {
        "No damage in this run, but the message could be delivered again"
    } else if assessment.data == Data::Open {
        "No damage so far, but the run ends too early"
    } else {
        "No two workers worked at once so far, but the run ends too early"
    }
}

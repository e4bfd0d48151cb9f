//! Decides the role of one fault, and puts it into words.

use document::model::FaultKind;
use document::text::{count, join_words, rounded_length};
use kernel::{FaultId, Span};

use super::course::{Change, Course, What, tolerance};
use crate::explain::trials::{TrialResult, Trials};
use crate::judge::assessment::Finding;
use crate::judge::facts::{Block, Ending, IncidentKind, Loss};
use crate::present::focus::{FaultEffect, FaultRole};
use crate::present::run::Run;
use crate::words::phrases::{instant, length, plural};
use crate::words::sentence::Phrase;
use crate::world::topology::{Group, PlannedFault};

/// Names a fault as the singular subject of a sentence. A name keeps its spelling there.
pub(super) fn subject(fault: &PlannedFault) -> Phrase {
    if fault.kind == FaultKind::LostWrites {
        return Phrase::words(fault.details.fill("the loss of writes on {on's} disk"));
    }
    let noun = fault.noun();
    match noun.split_once(' ') {
        Some(("the" | "a", _)) | None => Phrase::words(noun),
        Some((name, rest)) => Phrase::by(name, rest),
    }
}

/// The runs with and without a fault, each at the scenario's duration and settled.
pub(super) struct Comparison<'a> {
    pub(super) run: &'a Run,
    pub(super) trials: &'a Trials<'a>,
    pub(super) block: &'a Block,
    pub(super) is_cause: bool,
    /// Faults that would bring the outcome about in the place of a cause.
    pub(super) substitutes: &'a [FaultId],
    pub(super) changes: &'a [Change],
    pub(super) settled: &'a TrialResult,
    pub(super) without: &'a TrialResult,
    pub(super) settled_without: &'a TrialResult,
    /// Courses of the settled runs with and without the fault, even if their findings are no news.
    pub(super) continued: [&'a Course; 2],
}

impl Comparison<'_> {
    fn role(&self) -> FaultRole {
        if self.is_cause && self.trials.own.finding() != Finding::Nothing {
            FaultRole::Causes
        } else if self.prevents() {
            FaultRole::Prevents
        } else if self.is_cause || !self.changes.is_empty() || self.changes_result() {
            FaultRole::Changes
        } else {
            FaultRole::None
        }
    }

    /// After the duration, only damage counts. Many programs end there without a release, which would look like a stuck
    /// lock that every crash prevents.
    fn prevents(&self) -> bool {
        if self.settled_without.finding().is_unsafe() {
            return !self.settled.finding().is_unsafe();
        }
        self.without.is_worse_than(&self.trials.own) && !self.harms_later() && !self.postpones()
    }

    fn prevents_damage(&self) -> bool {
        self.prevents() && self.quoted().finding().is_unsafe()
    }

    fn harms_later(&self) -> bool {
        // Without the fault, that program would end in the same way, only after the duration.
        if self.settled.finding() == Finding::Stuck && self.ends_without_release() {
            return false;
        }
        self.settled.is_worse_than(&self.trials.own) && self.settled.is_worse_than(self.settled_without)
    }

    /// Returns true if the last holder has finished its program, and keeps its lock.
    fn ends_without_release(&self) -> bool {
        let facts = &self.run.facts;
        let Some(hold) = facts.beliefs.last().filter(|hold| hold.ended.is_none()) else { return false };
        facts
            .stop_of(hold, hold.from)
            .is_some_and(|stop| facts.incidents[stop].what == IncidentKind::Finished)
    }

    fn postpones(&self) -> bool {
        self.without.is_worse_than(&self.trials.own) && self.settled.findings.size(self.without.finding()) > 0
    }

    fn changes_result(&self) -> bool {
        let own = &self.trials.own;
        own.summary != self.without.summary || own.finding() != self.without.finding() || self.harms_later()
    }

    /// Returns true if the steps need the fault, even if it is no cause.
    pub(super) fn is_step(&self) -> bool {
        match self.trials.own.finding() {
            Finding::Nothing => {
                // A later fault that leaves the result as it is would only widen the picture.
                let is_of_subject = self.block.from <= self.trials.explainer.subject.at;
                self.prevents() || self.changes_result() || (is_of_subject && self.role() != FaultRole::None)
            }
            // Another time of the loss is another loss.
            Finding::Lost => self.prevents() || self.changes_result(),
            finding => self.prevents() || finding != self.without.finding() || self.added_outage().is_some(),
        }
    }

    /// Returns a clause for the line about the cause, if the fault prevented damage, or kept a harmless run from being worse.
    pub(super) fn prevention(&self) -> Option<Phrase> {
        let has_saved_run = self.role() == FaultRole::Prevents && !self.trials.own.finding().is_failure();
        if !has_saved_run && !self.prevents_damage() {
            return None;
        }
        Some(self.name().then(" prevented ").then(self.quoted().finding().noun()))
    }

    pub(super) fn effect(&self) -> FaultEffect {
        let (explainer, own, fault) = (self.trials.explainer, &self.trials.own, self.block.fault);
        let role = self.role();
        let reason =
            if role == FaultRole::None { None } else { explainer.changes_text(self.block, self.changes) };
        let lead = |verb: &str| {
            let lead = self.name().then(" ").then(verb);
            match &reason {
                Some(reason) => lead.join(": ", reason).sentence(),
                None => lead.sentence(),
            }
        };
        let mut sentences = match role {
            FaultRole::Causes if self.prevents_damage() => {
                let verb = format!("prevents {}, but {}", self.quoted().finding().noun(), self.caused());
                vec![lead(&verb), self.result_without()]
            }
            FaultRole::Causes => vec![lead(&self.caused()), self.result_of_cause()],
            FaultRole::Prevents => {
                vec![lead(&format!("prevents {}", self.quoted().finding().noun())), self.result_without()]
            }
            FaultRole::Changes if self.only_keeps_open() => vec![
                lead("changes no grant and no write so far"),
                "The result stays open only because this fault is not over when the run ends.".to_owned(),
            ],
            FaultRole::Changes if self.changes_result() => {
                let mut sentences = vec![lead("changes the result")];
                if let Some(writes) = self.changed_writes() {
                    sentences.extend(self.loose_end().map(str::to_owned));
                    sentences.push(writes);
                }
                sentences.push(self.result_of_change());
                sentences
            }
            FaultRole::Changes => match self.loose_end() {
                Some(loose_end) => vec![lead("changes the run"), loose_end.to_owned()],
                None => vec![lead("changes the run, but not its result")],
            },
            FaultRole::None | FaultRole::Untested => {
                let later = self.later_change();
                let verb = match self.added_gap() {
                    Some(gap) => {
                        format!("only adds {} in which a worker waits and nobody works", length(gap))
                    }
                    None if later.is_some() || self.outlasts_run() => {
                        "changes nothing before the run ends".to_owned()
                    }
                    None => "changes nothing".to_owned(),
                };
                let mut sentences = vec![lead(&verb), explainer.no_effect(self.run, self.block, &own.course)];
                sentences.extend(later);
                sentences
            }
        };
        if role == FaultRole::Changes && !self.changes_result() && self.is_uncontested() {
            sentences.insert(1, "No other worker competes for the lock then.".to_owned());
        }
        if self.substitutes.contains(&fault) {
            let has_others = self.run.facts.blocks.len() > 2;
            let how = if has_others { "In the place of another fault" } else { "Alone" };
            sentences.push(format!("{how}, it would cause {} too.", own.finding().noun()));
        }
        FaultEffect {
            fault,
            role,
            text: sentences.join(" "),
            difference: explainer.difference(self.block, self.changes),
        }
    }

    /// Returns true if the fault lets a lease expire, and no other worker wants a lock from then on.
    fn is_uncontested(&self) -> bool {
        let mut entries = self.changes.iter().filter_map(|change| change.with());
        if entries.clone().any(|entry| entry.what == What::Granted) {
            return false;
        }
        let Some(expiry) = entries.find(|entry| entry.what == What::LeaseEnded(Ending::Expired)) else {
            return false;
        };
        let mut waits = self.run.facts.lock_waits.iter().filter(|wait| wait.worker != expiry.worker);
        waits.all(|wait| wait.until.is_some_and(|until| until < self.block.from))
    }

    /// Returns true if all that the fault does is to last beyond the end of the run.
    fn only_keeps_open(&self) -> bool {
        let own = &self.trials.own;
        let keeps_open = own.is_open && !self.without.is_open && self.block.until.is_none();
        keeps_open
            && self.changes.is_empty()
            && own.finding() == self.without.finding()
            && !self.harms_later()
    }

    /// Returns a failure of availability that the fault adds to a worse finding.
    fn added_outage(&self) -> Option<Finding> {
        self.trials.own.findings.outage().filter(|outage| self.without.findings.size(*outage) == 0)
    }

    /// Says why the fault may matter after the end of the run, although the summary is the same without it.
    fn loose_end(&self) -> Option<&'static str> {
        let last_hold = self.run.facts.beliefs.last().and_then(|belief| belief.ended);
        if last_hold == Some((self.block.from, Loss::Crashed)) {
            Some("Nobody takes over before the run ends.")
        } else if self.outlasts_run() {
            Some("The fault is not over when the run ends.")
        } else {
            None
        }
    }

    /// Returns true if the fault has an end, but only after that of the run.
    fn outlasts_run(&self) -> bool {
        self.run.topology.faults[usize::from(self.block.fault.0)].span.is_some() && self.block.until.is_none()
    }

    /// Says what the fault changes first after the end of the run.
    fn later_change(&self) -> Option<String> {
        let [with, without] = self.continued;
        let change = with.first_change_from(self.run.end(), without, &self.run.scenario)?;
        Some(format!("It matters in a longer run: {}.", self.trials.explainer.later_change_text(change)))
    }

    /// Returns the time for which the fault keeps a holder from working while another worker waits.
    fn added_gap(&self) -> Option<Span> {
        let gap = self.trials.own.verdict.gap.saturating_sub(self.without.verdict.gap);
        (gap > tolerance(&self.run.scenario)).then_some(gap)
    }

    /// Returns the fault's name, with its start if another fault has the same name.
    fn name(&self) -> Phrase {
        let faults = &self.run.topology.faults;
        let name = subject(&faults[usize::from(self.block.fault.0)]);
        if faults.iter().filter(|fault| subject(fault) == name).count() > 1 {
            return name.then(" at ").then(&instant(self.block.from));
        }
        name
    }

    /// Says whose number of writes explains another number of duplicates.
    fn changed_writes(&self) -> Option<String> {
        let (own, other) = (&self.trials.own, self.without);
        let direction = own.verdict.duplicates.cmp(&other.verdict.duplicates);
        if direction.is_eq() || own.finding() != other.finding() {
            return None;
        }
        let counts = self.run.topology.group(Group::Workers).map(|worker| {
            (
                &worker.name,
                own.course.accepted_items(worker.process),
                other.course.accepted_items(worker.process),
            )
        });
        let (name, with, without) = counts
            .filter(|(_, with, without)| with.cmp(without) == direction)
            .max_by_key(|(_, with, without)| with.abs_diff(*without))?;
        Some(format!(
            "By the end of the run, {name} makes {} instead of {}.",
            plural(with, "write", "writes"),
            count(without)
        ))
    }

    /// Says which finding shrinks or disappears without the fault.
    fn caused(&self) -> String {
        let (own, other) = (&self.trials.own.findings, &self.without.findings);
        let first = own.first();
        if self.is_replaceable() || self.without.is_worse_than(&self.trials.own) {
            return format!("causes {}", first.noun());
        }
        let is_explained =
            |finding: &Finding| *finding == first || (first.is_anomaly() && finding.is_anomaly());
        match own.iter().filter(is_explained).find(|finding| !own.remains_in(other, *finding)) {
            Some(finding) if other.size(finding) == 0 => format!("causes {}", finding.noun()),
            Some(_) => "makes the result worse".to_owned(),
            None => self.share_in_result().to_owned(),
        }
    }

    /// Says what a cause does to a finding that the run without it has too.
    fn share_in_result(&self) -> &'static str {
        let (own, first) = (&self.trials.own, self.trials.own.finding());
        if own.exceeds(self.without) {
            return "makes the result worse";
        }
        let is_less = own.findings.size(first) < self.without.findings.size(first);
        match first {
            Finding::Lost => "causes this loss of the lock",
            Finding::Stuck | Finding::Takeover if is_less => "shortens the time without work",
            _ => "is one cause of this result",
        }
    }

    fn is_replaceable(&self) -> bool {
        self.trials.own.summary == self.without.summary && self.trials.remains(self.without)
    }

    fn result_of_cause(&self) -> String {
        let is_idle_time = |finding| matches!(finding, Finding::Stuck | Finding::Takeover);
        let (own, other) = (&self.trials.own, self.without);
        // The summary of the other run does not mention a shorter time.
        let has_half = other.longest_idle >= own.longest_idle.scaled(1, 2);
        if is_idle_time(own.finding())
            && own.is_worse_than(other)
            && !is_idle_time(other.finding())
            && has_half
        {
            return format!("Without it, nobody works for {}.", rounded_length(other.longest_idle));
        }
        if self.trials.own.summary != self.without.summary {
            return self.result_without();
        }
        // Two runs that end too early have the same summary, whatever has happened in them.
        if own.is_worse_than(other) {
            return "Without it, that does not happen in this run.".to_owned();
        }
        if self.substitutes.is_empty() || !self.is_replaceable() {
            return "Without it, the result would be the same for another reason.".to_owned();
        }
        let blocks = self.run.facts.blocks.iter().filter(|block| self.substitutes.contains(&block.fault));
        let noun = |block: &Block| {
            format!(
                "{} at {}",
                self.run.topology.faults[usize::from(block.fault.0)].noun(),
                instant(block.from)
            )
        };
        let others = join_words(&blocks.map(noun).collect::<Vec<_>>(), "or");
        format!("Without it, {others} would cause {} too.", own.finding().noun())
    }

    fn result_of_change(&self) -> String {
        if self.harms_later() {
            format!("In a longer run, it causes {}.", self.settled.finding().noun())
        } else if let Some(outage) = self.added_outage() {
            match self.trials.own.summary.strip_prefix(&self.without.summary) {
                Some(added) => format!("It only adds {}.{added}", outage.noun()),
                None => format!("It adds {}. {}", outage.noun(), self.result_without()),
            }
        } else if self.postpones() {
            format!("It only postpones {} beyond the end of the run.", self.without.finding().noun())
        } else {
            self.unlike_result().unwrap_or_else(|| self.result_without())
        }
    }

    /// Says what differs without the fault, if the summary of that run begins with the same sentence.
    fn unlike_result(&self) -> Option<String> {
        let (own, other) = (&self.trials.own, self.without);
        if own.lead != self.quoted().lead {
            return None;
        }
        if own.finding() < other.finding() {
            Some(format!("Only with it, the run has {}.", own.finding().noun()))
        } else if other.finding() < own.finding() {
            Some(format!("Only without it, the run has {}.", other.finding().noun()))
        } else {
            let outage = other.outage.as_ref()?;
            Some(format!("The run has {} anyway. Only without it: {outage}", own.finding().noun()))
        }
    }

    /// Returns the run without the fault that sentences speak of: the longer one if it has damage or ends an open question.
    fn quoted(&self) -> &TrialResult {
        let is_answer = self.without.is_open && !self.without.is_worse_than(&self.trials.own);
        if is_answer || self.settled_without.finding().is_unsafe() {
            self.settled_without
        } else {
            self.without
        }
    }

    fn result_without(&self) -> String {
        let when = if std::ptr::eq(self.quoted(), self.without) { "" } else { ", in a longer run" };
        format!("Without it{when}: {}", self.quoted().summary)
    }
}

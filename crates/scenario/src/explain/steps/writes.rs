//! Steps at the stores: the write of the outcome, and the reads, checks and writes that it met.

use document::text::possessive;
use stores::Kind;

use super::{Event, Rank, Steps};
use crate::explain::outcome::{Outcome, Subject};
use crate::explain::{Clause, Explainer};
use crate::judge::facts::{Block, Incident, IncidentKind, Write, WriteKind};
use crate::present::focus::StepSubject;
use crate::words::phrases::{effect_words, instant};
use crate::words::sentence::Phrase;

pub(super) fn is_item(write: &&Write) -> bool {
    write.accepted && matches!(write.kind, WriteKind::Item { .. })
}

impl Steps<'_> {
    /// Adds the subject's write, and the earlier writes that it met. Without one, adds the first write that followed.
    pub(super) fn writes(&mut self) {
        let explainer = self.explainer;
        let Explainer { facts, subject, .. } = explainer;
        let Some(write) = subject.write else {
            let last = self.last_instant();
            if explainer.outcome == Outcome::Lost
                && let Some(late) = explainer.assessor.late_write()
            {
                self.add_write(Event::Write, Rank::Cause, self.late(late), late);
            } else if let Some(next) = facts.writes.iter().filter(is_item).find(|next| next.sent > last) {
                self.add_write(Event::Write, Rank::Filler, self.wrote(next), next);
            }
            return;
        };
        let earlier = || {
            facts
                .writes
                .iter()
                .take_while(|other| other.record < write.record)
                .filter(|other| other.store == write.store)
        };
        let claim = if write.stale { explainer.claim_before(write) } else { None };
        let claim = claim.and_then(|claim| {
            Some((
                earlier().filter(|other| other.at == claim.at && other.worker != write.worker).last()?,
                claim.text,
            ))
        });
        let same_item = || {
            earlier()
                .filter(is_item)
                .filter(|other| other.kind == write.kind && other.worker != write.worker)
                .last()
        };
        let of_successor = || {
            let next = explainer.successor()?;
            earlier().filter(is_item).find(|other| other.worker == next.worker && other.at >= next.granted)
        };
        let any_newer = || {
            if claim.is_some() {
                return None;
            }
            let since = explainer.successor()?.granted;
            earlier()
                .filter(|other| other.accepted && other.worker != write.worker && other.at >= since)
                .last()
        };
        let met = if write.accepted {
            subject.original.or_else(same_item).or_else(of_successor).or_else(any_newer)
        } else if claim.is_none() {
            of_successor()
        } else {
            None
        };
        if let Some((claim, text)) = claim {
            self.add_write(Event::Write, Rank::Cause, text, claim).links();
        } else if write.stale
            && let Some(text) = explainer.acceptance(write)
        {
            self.add_write(Event::Write, Rank::Unlisted, text, write).links();
        }
        if explainer.outcome != Outcome::LateWrite
            && let Some(met) = met
        {
            self.add_write(Event::Write, Rank::Cause, self.wrote(met), met);
        } else {
            self.read_before(write);
        }
        self.passed_check();
        if write.stale {
            self.add_write(Event::Write, Rank::Outcome, self.stale(write), write);
        } else {
            self.add_write(Event::BadWrite, Rank::Outcome, self.not_stale(write), write).links();
        }
    }

    /// Adds the read of the next holder that a stale write made outdated.
    fn read_before(&mut self, write: &Write) {
        let Some(next) = self.explainer.successor() else { return };
        let is_read = |read: &&Incident| {
            read.process == next.worker
                && (next.granted..=write.at).contains(&read.at)
                && matches!(read.what, IncidentKind::Read { from, .. } if from == write.store)
        };
        if write.corrupting
            && let Some(read) = self.explainer.facts.incidents.iter().find(is_read)
        {
            let [name, store] = [next.worker, write.store].map(|process| self.explainer.name(process));
            let text = Phrase::by(name, format!("read {store} at {}", instant(read.at)));
            self.add(Event::Read, Rank::Cause, Clause { at: read.at, text }, next.worker);
        }
    }

    /// Adds the check that let a write out although the lock was lost, unless the step of a pause mentions it.
    fn passed_check(&mut self) {
        let explainer = self.explainer;
        let (Some(write), Some(hold)) = (explainer.late_or_stale_write(), explainer.subject.hold) else {
            return;
        };
        let mut blocks = self.causes.iter().filter_map(|cause| explainer.block_of(cause));
        if blocks.any(|block| explainer.follows_check(block)) {
            return;
        }
        let is_check = |check: &&Incident| {
            check.process == write.worker
                && (hold.belief.from..=write.sent).contains(&check.at)
                && matches!(check.what, IncidentKind::Checked { .. })
        };
        let Some(check) = explainer.facts.incidents.iter().rfind(is_check) else { return };
        let was_lost = explainer.subject.lost().is_some_and(|(at, _)| at <= check.at);
        let result = match check.what {
            IncidentKind::Checked { passed: true, .. } if was_lost => {
                "passed: it had not noticed the loss of its lock"
            }
            IncidentKind::Checked { passed: true, .. } => "passed: it still had the lock",
            _ => "failed, but it went on",
        };
        let text =
            Phrase::of(explainer.name(write.worker), format!("check at {} {result}", instant(check.at)));
        self.add(Event::Check, Rank::Cause, Clause { at: check.at, text }, write.worker);
    }

    fn late(&self, write: &Write) -> Phrase {
        let name = self.explainer.name(write.worker);
        Phrase::by(name, format!("wrote at {}: late, but nobody had taken over", instant(write.at)))
    }

    /// Says what was wrong with a write that no newer grant had made stale.
    fn not_stale(&self, write: &Write) -> Phrase {
        let Explainer { scenario, topology, subject, outcome, .. } = self.explainer;
        let (name, at) = (topology.name(write.worker), instant(write.at));
        if !write.accepted {
            Phrase::of(name, format!("write at {at} was rejected: {}", write.reason))
        } else if outcome == Outcome::LateWrite {
            self.late(write)
        } else if write.unlocked {
            Phrase::by(name, format!("wrote at {at} without the lock, while another worker held it"))
        } else if let Some(first) = subject.original {
            self.explainer.repetition(first, write)
        } else {
            let effects = effect_words(scenario, topology, write.store).many;
            Phrase::of(name, format!("write at {at} repeated earlier {effects}"))
        }
    }

    /// Adds the first write that repeated an effect, if the subject's write only led to it.
    pub(super) fn first_duplicate(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        let Some(again) = facts.writes.iter().find(|write| write.duplicates > 0) else { return };
        let same =
            |first: &&Write| (first.store, first.kind, first.accepted) == (again.store, again.kind, true);
        if let Some(first) = facts.writes.iter().find(same).filter(|first| first.record < again.record)
            && subject.write.is_some_and(|own| own.record < again.record)
        {
            self.add_write(Event::Write, Rank::Outcome, self.explainer.repetition(first, again), again);
            // A second stale writer lost its lock in a way of its own.
            let other =
                Explainer { subject: Subject::of_write(self.explainer.activity, again), ..self.explainer };
            if again.stale
                && subject.worker != Some(again.worker)
                && let Some(lease) = other.subject.lease
                && let Some(ending) = other.ending(self.causes)
            {
                self.add_lease(Event::End, Rank::Cause, ending, lease);
            }
        }
    }

    /// Adds that a sweeper took the job from the subject.
    pub(super) fn requeue(&mut self) {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let Some((lost, _)) = subject.lost() else { return };
        // A filler can be much later, and may not be listed.
        let wanted = self.all.iter().filter(|step| step.rank < Rank::Filler);
        let last = wanted.map(|step| step.clause.at).max().unwrap_or_default();
        let is_own =
            |store| topology.jobs.iter().any(|job| job.store == store && Some(job.worker) == subject.worker);
        let mut requeues =
            facts.writes.iter().filter(|write| write.kind == WriteKind::Requeue && write.accepted);
        if let Some(write) = requeues.find(|write| (lost..=last).contains(&write.at) && is_own(write.store)) {
            let text = Phrase::by(
                topology.name(write.worker),
                format!("re-queued the job at {}", instant(write.at)),
            );
            self.add_write(Event::Write, Rank::Context, text, write);
        }
    }

    pub(super) fn wrote(&self, write: &Write) -> Phrase {
        let Explainer { scenario, topology, .. } = self.explainer;
        let has_no_row =
            matches!(topology.kind_of(write.store), Some(Kind::ExternalApi(_) | Kind::Unfenced(_)));
        let what = match (write.kind, effect_words(scenario, topology, write.store).item) {
            (WriteKind::Item { item, .. }, noun) if noun != "item" => format!("wrote {noun} {}", item + 1),
            (WriteKind::Raise, _) if has_no_row => "started the job".to_owned(),
            (WriteKind::Raise, _) => "claimed the row".to_owned(),
            _ => "wrote".to_owned(),
        };
        let fence = match (write.token, write.fence) {
            (Some(token), Some(fence)) if token > fence => format!(", which raised the fence to {token}"),
            _ => String::new(),
        };
        Phrase::by(topology.name(write.worker), format!("{what} at {}{fence}", instant(write.at)))
    }

    fn stale(&self, write: &Write) -> Phrase {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let lost = subject.lost().map(|(at, _)| at);
        let since = lost.or(subject.ended().map(|(at, _)| at)).unwrap_or(write.sent);
        let is_listed_pause = |block: &Block| {
            let kind = self.explainer.kind(block);
            kind.stops_processes()
                && !kind.is_crash()
                && self.all.iter().any(|step| step.subject == StepSubject::Fault(block.fault))
        };
        let mut faults = facts.blocks_at(write.worker, topology.host_of(write.worker), since, write.sent);
        let has_resumed = faults
            .any(|block| is_listed_pause(block) && block.until.is_some_and(|until| until <= write.sent));
        let resumed = if has_resumed { "resumed and " } else { "" };
        let what = write.kind.noun("write");
        let [name, store] = [write.worker, write.store].map(|process| topology.name(process));
        let mut earlier = facts.writes.iter().take_while(|other| other.record < write.record);
        let further = if earlier
            .any(|other| other.stale && other.worker == write.worker && other.kind.noun("write") == what)
        {
            "further "
        } else {
            ""
        };
        let verb = if write.accepted { "accepted" } else { "rejected" };
        // A write that was delayed on its way was not stale when it was sent.
        if write.sent < since {
            Phrase::by(store, format!("{verb} {} delayed {what} at {}", possessive(name), instant(write.at)))
        } else {
            Phrase::by(
                name,
                format!(
                    "{resumed}sent a {further}stale {what}, which {store} {verb} at {}",
                    instant(write.at)
                ),
            )
        }
    }
}

//! Steps at the stores: the write of the outcome, and the reads, checks and writes that it met.

use judge::assessment::{Finding, LostUpdate, first_lost_update};
use judge::facts::{Block, Incident, IncidentKind, Lease, Write, WriteKind};

use super::{Event, Fact, Rank, Sending, StepSubject, Steps};
use crate::explainer::Explainer;
use crate::outcome::{Outcome, Subject};

pub(super) fn is_item(write: &&Write) -> bool {
    write.accepted && matches!(write.kind, WriteKind::Item { .. })
}

impl<'a> Steps<'a> {
    /// Adds the subject's write, and the earlier writes that it met. Without one, adds the first write that followed.
    pub(super) fn writes(&mut self) {
        let explainer = self.explainer;
        let Some(write) = explainer.subject.write else {
            let last = self.last_instant();
            // A write under another lock would seem to follow from the subject's.
            let is_of_lock = |store| {
                explainer
                    .subject
                    .lease
                    .is_none_or(|lease| explainer.topology.lock_of(store) == Some(&lease.lock))
            };
            let mut items = explainer.facts.writes.iter().filter(is_item);
            if let Some(next) = items.find(|next| next.sent > last && is_of_lock(next.store)) {
                self.add_write(Rank::Filler, Event::Wrote(next), next);
            }
            return;
        };
        if explainer.finding == Finding::OwnOverwrite
            && let Some(newer) = explainer.facts.newer_own_value(write, explainer.topology)
        {
            self.add_write(Rank::Cause, Event::Wrote(newer), newer);
            self.add_write(Rank::Outcome, Event::OverwroteOwn { write, newer }, write).is_link = true;
            return;
        }
        if explainer.finding == Finding::LostWrite {
            self.add_write(Rank::Outcome, self.unusual(write), write).is_link = true;
            return;
        }
        let claim = if write.stale { explainer.claim_before(write) } else { None };
        match claim {
            Some(claim) => self.add_write(Rank::Cause, Event::Claimed(claim), claim).is_link = true,
            None => self.add_link(explainer.acceptance(write)),
        }
        match explainer.write_before(write, claim.is_some()) {
            Some(met) => _ = self.add_write(Rank::Cause, Event::Wrote(met), met),
            None => self.outdated_read(write),
        }
        let mut check = self.last_check();
        let is_one_step = |check: &Fact<'_>| {
            let is_misled = matches!(check.event, Event::Checked { passed: true, was_lost: true });
            is_misled && check.at == write.sent
        };
        if let Some(earlier) = check.take_if(|check| !is_one_step(check)) {
            self.add_fact(Rank::Cause, earlier);
        }
        let step = self.add_write(Rank::Outcome, self.unusual(write), write);
        step.is_link = !write.stale;
        step.check = check;
        if let Some(rejected) = explainer.assessor.rejected_instead(write) {
            self.add_write(Rank::Outcome, Event::Rejected(rejected), rejected);
        }
    }

    /// Returns what was unusual about a write.
    pub(super) fn unusual(&self, write: &'a Write) -> Event<'a> {
        if let Some(loss) = write.lost.filter(|loss| loss.is_acknowledged) {
            Event::LostWrite(write, loss)
        } else if write.stale {
            Event::Stale { write, sending: self.sending(write) }
        } else if !write.accepted {
            Event::Rejected(write)
        } else if write.unlocked {
            Event::Unlocked
        } else if write.duplicates > 0 {
            self.explainer.repetition(write)
        } else {
            Event::Late(write)
        }
    }

    fn sending(&self, write: &'a Write) -> Sending {
        let Explainer { activity, facts, topology, .. } = self.explainer;
        let subject = Subject::of_write(activity, write);
        let ends = [subject.lost().map(|(at, _)| at), subject.ended().map(|(at, _)| at)];
        let lost = ends.into_iter().flatten().min().unwrap_or(write.sent);
        if write.sent < lost {
            return Sending::InTime;
        }
        let is_listed_pause = |block: &Block| {
            let kind = self.explainer.kind(block);
            kind.stops_processes()
                && !kind.is_crash()
                && self.explainer.interval(block).until.is_some_and(|until| until <= write.sent)
                && self.all.iter().any(|step| step.subject == StepSubject::Fault(block.fault))
        };
        let mut faults = facts.blocks_at(write.worker, topology.host_of(write.worker), lost, write.sent);
        if faults.any(is_listed_pause) { Sending::AfterPause } else { Sending::AfterLoss }
    }

    /// Adds the read of the next holder that a stale write made outdated.
    fn outdated_read(&mut self, write: &Write) {
        if write.corrupting
            && let Some(read) = self.explainer.read_before(write)
        {
            self.add(Rank::Cause, read.at, read.process, Event::Read(write.store));
        }
    }

    /// Adds the write that lost an update, unless it has a step as a stale one.
    pub(super) fn overwrite(&mut self) {
        let Explainer { scenario, topology, facts, .. } = self.explainer;
        let Some(LostUpdate { lost, by }) = first_lost_update(scenario, topology, facts) else { return };
        let event = Event::Overwrote(lost.worker);
        let is_own =
            |subject| matches!(subject, StepSubject::Write(index) if facts.writes[index].record == by.record);
        match self.all.iter_mut().find(|step| is_own(step.subject)) {
            Some(step) if matches!(step.fact.event, Event::Stale { .. }) => {}
            Some(step) => step.fact.event = event,
            None => _ = self.add_write(Rank::Outcome, event, by),
        }
    }

    /// Returns the check that let a write out although the lock was lost, unless the step of a pause mentions it.
    fn last_check(&self) -> Option<Fact<'a>> {
        let explainer = self.explainer;
        let (write, hold) = (explainer.late_or_stale_write()?, explainer.subject.hold?);
        if self.causes.iter().any(|block| explainer.follows_check(block)) {
            return None;
        }
        let is_check = |check: &&Incident| {
            check.process == write.worker
                && (hold.belief.from..=write.sent).contains(&check.at)
                && matches!(check.what, IncidentKind::Checked { .. })
        };
        let check = explainer.facts.incidents.iter().rfind(is_check)?;
        let passed = matches!(check.what, IncidentKind::Checked { passed: true, .. });
        let was_lost = explainer.loss().is_some_and(|(at, _)| at <= check.at);
        Some(Fact { at: check.at, process: write.worker, event: Event::Checked { passed, was_lost } })
    }

    /// Adds that a sweeper took the job from the subject.
    pub(super) fn requeue(&mut self) {
        let Explainer { assessor, facts, topology, subject, finding, .. } = self.explainer;
        let wait = assessor.wait_of(finding);
        let Some(lost) = wait.map(|idle| idle.from).or(subject.lost().map(|(at, _)| at)) else { return };
        // A filler can be much later, and may not be listed.
        let wanted = self.all.iter().filter(|step| step.rank < Rank::Filler);
        let last = wanted.map(|step| step.fact.at).max().unwrap_or_default();
        let is_own =
            |store| topology.jobs.iter().any(|job| job.store == store && Some(job.worker) == subject.worker);
        let requeues = facts.writes.iter().filter(|write| {
            write.kind == WriteKind::Requeue && write.accepted && (lost..=last).contains(&write.at)
        });
        if let Some(write) = requeues.clone().find(|write| is_own(write.store)) {
            let others =
                requeues.filter(|other| other.worker == write.worker && other.store != write.store).count();
            let rank = if wait.is_some() { Rank::Outcome } else { Rank::Context };
            self.add_write(rank, Event::Requeued { others }, write);
        }
    }
}

impl<'a> Explainer<'a> {
    /// Returns the writes that the same store decided before this one.
    fn earlier(&self, write: &Write) -> impl DoubleEndedIterator<Item = &'a Write> + use<'a> {
        let store = write.store;
        self.facts.writes_before(write).iter().filter(move |other| other.store == store)
    }

    /// Returns the next holder's first read of the store before a stale write.
    pub(crate) fn read_before(&self, write: &Write) -> Option<&'a Incident> {
        let next = self.successor()?;
        self.facts.incidents.iter().find(|read| {
            read.process == next.worker
                && (next.granted..=write.at).contains(&read.at)
                && matches!(read.what, IncidentKind::Read { from, .. } if from == write.store)
        })
    }

    /// Returns true if a store had seen a write under a grant before it decided this one.
    pub(crate) fn has_written_before(&self, lease: &Lease, write: &Write) -> bool {
        self.earlier(write).any(|other| other.worker == lease.worker && other.at >= lease.granted)
    }

    pub(super) fn repetition(&self, second: &'a Write) -> Event<'a> {
        let is_same =
            |first: &&Write| first.accepted && (first.kind, first.part) == (second.kind, second.part);
        Event::Repeated { first: self.earlier(second).find(is_same), second }
    }

    /// Returns the earlier write that makes this one harmful or rejected. After a claim, only an item is worth a step.
    fn write_before(&self, write: &Write, has_claim: bool) -> Option<&'a Write> {
        if self.outcome == Outcome::LateWrite {
            return None;
        }
        let next = self.successor();
        let is_of_successor =
            |other: &&Write| next.is_some_and(|next| other.worker == next.worker && other.at >= next.granted);
        let of_successor = self.earlier(write).filter(is_item).find(is_of_successor);
        if !write.accepted {
            return if has_claim { None } else { of_successor };
        }
        let of_others = || self.earlier(write).filter(|other| other.accepted && other.worker != write.worker);
        let same_item = of_others().filter(is_item).rfind(|other| other.kind == write.kind);
        let any_newer =
            of_others().rfind(|other| !has_claim && next.is_some_and(|next| other.at >= next.granted));
        self.subject.original.or(same_item).or(of_successor).or(any_newer)
    }

    fn checks_nothing(&self, write: &Write) -> bool {
        self.scenario.store.iter().any(|known| known.name == self.name(write.store) && known.checks_nothing())
    }

    /// Returns why a store accepted a stale write, unless a fault or a setting is the reason.
    pub(crate) fn acceptance(&self, write: &Write) -> Option<Fact<'a>> {
        if !write.stale || !write.accepted {
            return None;
        }
        let fact = |event| Fact { at: write.at, process: write.store, event };
        if self.checks_nothing(write) {
            return Some(fact(Event::ChecksNothing));
        }
        let (own, newer) = (write.token?, self.successor()?.token?);
        let has_seen = self.earlier(write).any(|other| other.token >= Some(newer));
        (write.fence.is_some() && newer > own && !has_seen).then(|| fact(Event::TokenUnseen(newer)))
    }

    /// Returns the claim with which a newer holder meant to keep a stale write out.
    pub(super) fn claim_before(&self, write: &Write) -> Option<&'a Write> {
        if !self.topology.properties_of(write.store)?.claim_excludes || self.checks_nothing(write) {
            return None;
        }
        let since = self.subject.hold?.belief.from;
        self.earlier(write).rfind(|claim| {
            claim.kind == WriteKind::Raise
                && claim.accepted
                && !claim.stale
                && claim.at >= since
                && claim.worker != write.worker
        })
    }
}

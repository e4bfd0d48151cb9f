//! Steps that show what saved a run without a finding: renewals, a check, a stop, a read, or a write that came in time.

use judge::facts::{DeadlineBy, Incident, IncidentKind, Lease, SentWrite, Write};
use judge::verdict::Hold;
use kernel::SimTime;

use super::writes::is_item;
use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;
use crate::outcome::Outcome;

impl<'a> Steps<'a> {
    pub(super) fn protections(&mut self) {
        let Explainer { outcome, subject, .. } = self.explainer;
        if outcome == Outcome::Stuck && subject.lease.is_none() {
            self.store_protection();
        }
        if outcome != Outcome::Uneventful {
            return;
        }
        if let (Some(hold), Some(lease)) = (subject.hold, subject.lease) {
            match hold.lost {
                Some((at, _)) => self.no_write_after(hold, lease, at),
                None => self.renewals(hold, lease),
            }
        }
        self.read_of_finished_work();
        self.store_protection();
    }

    /// Adds the first time that a store knew a repeated write, or made a second worker wait.
    fn store_protection(&mut self) {
        for incident in &self.explainer.facts.incidents {
            let event = match incident.what {
                IncidentKind::Replayed { store, .. } => Event::KeyKnown(store),
                IncidentKind::RowAwaited { owner, .. } => Event::RowAwaited(owner),
                _ => continue,
            };
            self.add(Rank::Cause, incident.at, incident.process, event);
            return;
        }
    }

    /// Adds that a holder worked for longer than its first lease, and that no deadline passed.
    fn renewals(&mut self, hold: &Hold<'_>, lease: &Lease) {
        let (end, deadlines) = (self.explainer.activity.end, &lease.deadlines);
        let outlasts_first = deadlines.first().is_some_and(|first| first.until < hold.until.unwrap_or(end));
        let is_renewed = deadlines.iter().any(|deadline| deadline.by == DeadlineBy::Renewal);
        let has_no_gap =
            deadlines.iter().zip(deadlines.iter().skip(1)).all(|(last, next)| next.set <= last.until);
        let is_kept =
            self.explainer.assessment.unsettled.is_none() && lease.lapse().is_none_or(|at| at > end);
        if outlasts_first && is_renewed && has_no_gap && is_kept {
            self.add_fact(
                Rank::Unlisted,
                Fact { at: lease.granted, process: lease.worker, event: Event::Renewed },
            );
        }
    }

    /// Adds why a holder sent no stale write, although it `lost` its lock.
    fn no_write_after(&mut self, hold: &Hold<'_>, lease: &Lease, lost: SimTime) {
        let Explainer { assessor, facts, topology, .. } = self.explainer;
        let worker = hold.belief.worker;
        if topology.jobs.iter().all(|job| job.worker != worker) {
            return;
        }
        let is_own = |write: &&Write| (write.worker, write.under) == (worker, Some(hold.belief.grant));
        if let Some(write) = facts.writes.iter().filter(is_item).rfind(is_own)
            && (write.at >= lost || !assessor.has_writes_left(worker))
        {
            if lease.end(write.at).is_none() {
                self.add_write(Rank::Outcome, Event::WroteInTime(write), write);
            }
            return;
        }
        if let Some(write) =
            facts.writes.iter().filter(is_own).find(|write| !write.accepted && write.at >= lost)
        {
            self.add_write(Rank::Outcome, Event::Rejected(write), write);
            return;
        }
        let Some(stop) = facts.stop_of(hold.belief, lost).map(|stop| &facts.incidents[stop]) else { return };
        // A write can be on its way, or wait in a paused store.
        let last_sent = facts.sent_writes.iter().rfind(|sent| sent.worker == worker && sent.at <= stop.at);
        let is_decided =
            |sent: &SentWrite| facts.writes.iter().any(|write| write.worker == worker && write.at >= sent.at);
        if let Some(sent) = last_sent.filter(|sent| !is_decided(sent)) {
            let is_answered = |answer: &Incident| {
                answer.process == worker
                    && answer.at >= sent.at
                    && matches!(answer.what, IncidentKind::Replayed { .. } | IncidentKind::PutOff { .. })
            };
            if !facts.incidents.iter().any(is_answered) {
                self.add(Rank::Cause, sent.at, worker, Event::WriteUndecided(sent.store));
            }
            return;
        }
        match &stop.what {
            IncidentKind::Checked { .. } => {
                self.add(Rank::Outcome, stop.at, worker, Event::CheckFailed).is_link = true
            }
            IncidentKind::Stopped { why } | IncidentKind::Restarts { why } => {
                self.add(Rank::Outcome, stop.at, worker, Event::StoppedInTime(*why));
            }
            _ => {}
        }
    }

    /// Adds the first worker that read all of its items as written, and so sent none.
    fn read_of_finished_work(&mut self) {
        let Explainer { facts, topology, .. } = self.explainer;
        let found = topology
            .jobs
            .iter()
            .find_map(|job| Some((job, &facts.incidents[facts.read_of_finished_work(job)?])));
        let Some((job, read)) = found else { return };
        self.add(Rank::Cause, read.at, job.worker, Event::ReadFinishedWork(job.store));
        let last = facts
            .writes
            .iter()
            .filter(is_item)
            .rfind(|write| write.store == job.store && write.at <= read.at);
        if let Some(last) = last.filter(|last| self.all.iter().all(|step| step.fact.at != last.at)) {
            self.add_write(Rank::Context, Event::Wrote(last), last);
        }
    }
}

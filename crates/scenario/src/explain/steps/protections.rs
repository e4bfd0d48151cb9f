//! Steps that say what saved a run without a finding: renewals, a check, a stop, a read, or a write that came in time.

use document::text::possessive;
use kernel::SimTime;

use super::writes::is_item;
use super::{Event, Rank, Steps};
use crate::explain::outcome::Outcome;
use crate::explain::{Clause, Explainer};
use crate::judge::facts::{DeadlineBy, IncidentKind, Lease, Write};
use crate::judge::verdict::Hold;
use crate::words::phrases::instant;
use crate::words::sentence::Phrase;

impl Steps<'_> {
    pub(super) fn protections(&mut self) {
        let Explainer { outcome, subject, .. } = self.explainer;
        if outcome != Outcome::Uneventful {
            return;
        }
        if let (Some(hold), Some(lease)) = (subject.hold, subject.lease) {
            match hold.lost {
                Some((at, _)) => self.no_write_after(hold, at),
                None => self.renewals(hold, lease),
            }
        }
        self.read_of_finished_work();
        self.store_protection();
    }

    /// Adds the first time that a store knew a repeated write, or made a second worker wait.
    fn store_protection(&mut self) {
        let Explainer { facts, topology, .. } = self.explainer;
        for incident in &facts.incidents {
            let name = topology.name(incident.process);
            let brief = match incident.what {
                IncidentKind::Replayed { store, .. } => Phrase::by(
                    topology.name(store),
                    format!("knew the idempotency key of {} write", possessive(name)),
                ),
                IncidentKind::RowAwaited { owner, .. } => {
                    Phrase::by(name, format!("had to wait for {} row lock", possessive(topology.name(owner))))
                }
                _ => continue,
            };
            let clause =
                Clause { at: incident.at, text: brief.clone().then(" at ").then(&instant(incident.at)) };
            self.add(Event::Protection, Rank::Cause, clause, incident.process).brief = Some(brief);
            return;
        }
    }

    /// Adds that a holder worked for longer than its first lease.
    fn renewals(&mut self, hold: &Hold<'_>, lease: &Lease) {
        let end = self.explainer.activity.end;
        let outlasts_first =
            lease.deadlines.first().is_some_and(|first| first.until < hold.until.unwrap_or(end));
        let is_renewed = lease.deadlines.iter().any(|deadline| deadline.by == DeadlineBy::Renewal);
        let is_kept =
            self.explainer.assessment.unsettled.is_none() && lease.lapse().is_none_or(|at| at > end);
        if outlasts_first && is_renewed && is_kept {
            let text = Phrase::by(self.explainer.name(lease.worker), "renewed its lease in time");
            self.add_lease(Event::Kept, Rank::Unlisted, Clause { at: lease.granted, text }, lease);
        }
    }

    /// Adds why a holder sent no stale write, although it `lost` its lock.
    fn no_write_after(&mut self, hold: &Hold<'_>, lost: SimTime) {
        let explainer = self.explainer;
        let Explainer { facts, topology, .. } = explainer;
        let (worker, name) = (hold.belief.worker, explainer.name(hold.belief.worker));
        if topology.jobs.iter().all(|job| job.worker != worker) {
            return;
        }
        let is_own = |write: &&Write| (write.worker, write.under) == (worker, Some(hold.belief.grant));
        let last_write = facts.writes.iter().filter(is_item).rfind(is_own);
        if let Some(write) = last_write.filter(|write| write.at >= lost) {
            let text = self.wrote(write).then(", while it still had the lock");
            let brief = Phrase::by(name, "still had the lock when it wrote");
            self.add_write(Event::Kept, Rank::Outcome, text, write).brief = Some(brief);
            return;
        }
        if let Some(write) = last_write
            && !explainer.assessor.has_writes_left(worker)
        {
            let text = self.wrote(write).then(", before it lost the lock");
            let brief = Phrase::by(name, "had already written");
            self.add_write(Event::Protection, Rank::Outcome, text, write).brief = Some(brief);
            return;
        }
        let Some(stop) = facts.stop_of(hold.belief, lost).map(|stop| &facts.incidents[stop]) else { return };
        let at = instant(stop.at);
        if matches!(stop.what, IncidentKind::Checked { .. }) {
            let text =
                Phrase::by(name, format!("found at {at} that its stop time had passed, and did not write"));
            let step = self.add(Event::Protection, Rank::Outcome, Clause { at: stop.at, text }, worker);
            step.brief = Some(Phrase::of(name, "check stopped the next write"));
            step.links();
        } else if let IncidentKind::Stopped { why } | IncidentKind::Restarts { why } = &stop.what {
            let text = if why == IncidentKind::STOP_TIME {
                format!("saw at {at} that its time was up, and stopped before its next write")
            } else {
                format!("stopped at {at}, before its next write: {why}")
            };
            let clause = Clause { at: stop.at, text: Phrase::by(name, text) };
            let brief = Phrase::by(name, "stopped before its next write");
            self.add(Event::Protection, Rank::Outcome, clause, worker).brief = Some(brief);
        }
    }

    /// Adds the first worker that read all of its items as written, and so sent none.
    fn read_of_finished_work(&mut self) {
        let Explainer { facts, topology, .. } = self.explainer;
        for job in &topology.jobs {
            if let Some(read) = facts.read_of_finished_work(job).map(|read| &facts.incidents[read]) {
                let [name, store] = [job.worker, job.store].map(|process| topology.name(process));
                let text = Phrase::by(
                    name,
                    format!("read {store} at {}, and found the work done", instant(read.at)),
                );
                let brief = Phrase::by(name, "read that the work was done");
                self.add(Event::Protection, Rank::Cause, Clause { at: read.at, text }, job.worker).brief =
                    Some(brief);
                let last = facts
                    .writes
                    .iter()
                    .filter(is_item)
                    .rfind(|write| write.store == job.store && write.at <= read.at);
                if let Some(last) = last.filter(|last| self.all.iter().all(|step| step.clause.at != last.at))
                {
                    self.add_write(Event::Write, Rank::Context, self.wrote(last), last);
                }
                return;
            }
        }
    }
}

//! Marks for the way in which a holder lost its lock, and for what it did afterwards.

use actors::types::{Msg, SimTypes};
use document::model::Availability;
use explain::wait::{Part, Reason, lock_delays};
use judge::assessment::has_only_leaders;
use judge::facts::{
    Belief, Candidates, Clocks, DeadlineBy, Ending, Incident, IncidentKind, Lease, Loss, Write, WriteKind,
};
use kernel::{ProcessId, Record, RecordKind, SimTime};

use super::{IncidentRole, LeaseEvent, MarkSubject, Marks, WriteRole};
use crate::present::focus::{FocusStep, StepSubject};
use crate::present::system::{Message, sent_between};

fn end_of(belief: &Belief) -> SimTime {
    belief.ended.map_or(SimTime::NEVER, |(at, _)| at)
}

pub(super) fn is_under(write: &Write, belief: &Belief) -> bool {
    write.worker == belief.worker && write.under == Some(belief.grant) && write.record > belief.record
}

fn is_item_under(write: &Write, belief: &Belief) -> bool {
    is_under(write, belief) && matches!(write.kind, WriteKind::Item { .. })
}

impl Marks<'_> {
    pub(super) fn holds(&mut self) {
        let run = self.run;
        for (index, belief) in run.facts.beliefs.iter().enumerate() {
            let Some(lease) = belief.lease else { continue };
            if run.focus.steps.iter().any(|step| self.is_about(step, belief)) {
                self.renewals(belief, lease);
                self.lock_delay(lease);
                self.vacancy(lease);
                self.candidates(lease);
                self.after_loss(belief, &run.facts.leases[lease]);
                self.after_stop_time(belief, &run.facts.leases[lease]);
                self.unreleased(index, belief);
            }
        }
    }

    fn is_about(&self, step: &FocusStep, belief: &Belief) -> bool {
        match step.subject {
            StepSubject::Lease(lease) => belief.lease == Some(lease),
            StepSubject::Write(write) => is_under(&self.run.facts.writes[write], belief),
            _ => step.process == belief.worker && (belief.from..=end_of(belief)).contains(&step.at),
        }
    }

    /// Returns the index of the holder's first matching incident after the start of a belief.
    fn first_incident(&self, belief: &Belief, matches: &dyn Fn(&Incident) -> bool) -> Option<usize> {
        let is_own =
            |incident: &Incident| incident.process == belief.worker && incident.record > belief.record;
        self.run.facts.incidents.iter().position(|incident| is_own(incident) && matches(incident))
    }

    /// Adds the last renewal and the failed one, if the holder or the service ran out of time.
    fn renewals(&mut self, belief: &Belief, index: usize) {
        let lease = &self.run.facts.leases[index];
        let until = match (lease.ended, belief.ended) {
            (Some((at, Ending::Expired | Ending::Replaced)), _)
            | (_, Some((at, Loss::StopTime | Loss::RenewalFailed))) => at,
            _ => return,
        };
        if until > self.run.focus.to {
            return;
        }
        let in_time = lease.deadlines.iter().rfind(|one| one.by == DeadlineBy::Renewal && one.set <= until);
        if let Some(last) = self.run.facts.late_renewal(lease).or(in_time) {
            let event = LeaseEvent::LastRenewal { until: last.until };
            self.add(last.set, belief.worker, MarkSubject::Lease(index, event));
        }

        let unrenewed = in_time.map_or(belief.from, |last| last.set)..=until.min(end_of(belief));
        let is_failure = |incident: &Incident| {
            matches!(incident.what, IncidentKind::RenewalFailed { .. }) && unrenewed.contains(&incident.at)
        };
        if let Some(failed) = self.first_incident(belief, &is_failure) {
            self.add_incident(failed, IncidentRole::RenewalFailed);
            self.lost_renewal(belief.worker, *unrenewed.start(), self.run.facts.incidents[failed].at);
        }
    }

    /// Adds the first request of a worker to the lock service that is lost between two instants, or the answer that is.
    fn lost_renewal(&mut self, worker: ProcessId, from: SimTime, until: SimTime) {
        let (run, topology) = (self.run, &self.run.topology);
        let is_of_worker = |record: &Record<SimTypes>| match record.what {
            RecordKind::Sent { to, msg: Msg::Lock(_), .. } => {
                [record.process, to].map(|end| topology.lock_owner(end)).contains(&worker)
            }
            _ => false,
        };
        let own = sent_between(run, from, until).filter(|(_, record)| is_of_worker(record));
        let lost = own.filter_map(|(id, _)| Message::deciding(run, id)).find(|message| message.is_lost);
        self.messages.extend(lost);
    }

    /// Adds how many candidates the end of a lease woke, if a step says so.
    fn candidates(&mut self, index: usize) {
        let run = self.run;
        let lease = &run.facts.leases[index];
        if let Some(Candidates { waiting, woken, at }) = run.facts.candidates_after(lease)
            && run.focus.steps.iter().any(|step| (step.at, step.subject) == (at, StepSubject::Lease(index)))
        {
            self.add(at, lease.worker, MarkSubject::Lease(index, LeaseEvent::Woke { woken, waiting }));
        }
    }

    fn lock_delay(&mut self, index: usize) {
        let run = self.run;
        let lease = &run.facts.leases[index];
        if run.facts.lock_delay(lease, &run.scenario, &run.topology).is_none() {
            return;
        }
        for Part { from, until, reason } in lock_delays(&run.assessor(), lease, &Clocks::new(&run.trace)) {
            let event = match reason {
                Reason::LockDelayRestarted(_) => LeaseEvent::LockDelayRestarted { until },
                _ => LeaseEvent::LockDelay { until },
            };
            self.add(from, lease.worker, MarkSubject::Lease(index, event));
        }
    }

    /// Adds the end of the last leader's lease, if no worker is left to take over.
    fn vacancy(&mut self, index: usize) {
        let run = self.run;
        let lease = &run.facts.leases[index];
        let is_last = run.facts.newest_lease(&lease.lock, run.end()) == Some(index);
        let is_blocked = run.facts.lock_delay(lease, &run.scenario, &run.topology).is_some();
        if run.assessment.availability == Availability::NoProgress
            && has_only_leaders(&run.scenario)
            && is_last
            && !is_blocked
            && let Some(at) = lease.lapse().filter(|at| *at < run.focus.to)
        {
            self.add(at, lease.worker, MarkSubject::Lease(index, LeaseEvent::Vacant));
        }
    }

    /// Adds the late write of a former holder, or else the reason why it wrote no more.
    fn after_loss(&mut self, belief: &Belief, lease: &Lease) {
        let Some(lost) = lease.lapse().filter(|at| *at <= self.run.end()) else { return };
        let facts = &self.run.facts;
        let is_item = |write: &Write| is_item_under(write, belief);
        if let Some(index) = facts.writes.iter().position(|write| is_item(write) && write.at > lost) {
            let write = &facts.writes[index];
            if write.accepted && !write.stale && !write.does_damage() {
                self.add_write(index, WriteRole::Late);
                self.check_before(write);
            }
            return;
        }
        let unaware = lost..=end_of(belief);
        let has_sent =
            facts.sent_writes.iter().any(|sent| sent.worker == belief.worker && unaware.contains(&sent.at));
        if unaware.is_empty() || has_sent {
            return;
        }
        if let Some(last) = facts.writes.iter().rposition(is_item) {
            self.add_write(last, WriteRole::Last);
            self.check_before(&facts.writes[last]);
        }
        self.stop(belief, lost);
    }

    /// Adds a last write that came after the holder's stop time, and was valid only because the lease lasted longer.
    fn after_stop_time(&mut self, belief: &Belief, lease: &Lease) {
        let writes = &self.run.facts.writes;
        let last = writes.iter().rposition(|write| is_item_under(write, belief));
        let (Some(last), Some(stop)) = (last, belief.stops.last()) else { return };
        let write = &writes[last];
        let is_valid = !write.stale && lease.lapse().is_none_or(|lost| write.at < lost);
        if write.sent > stop.at && is_valid {
            self.add_write(last, WriteRole::Last);
        }
    }

    /// Adds the check or the report of the client that stopped a former holder.
    fn stop(&mut self, belief: &Belief, lost: SimTime) {
        let Some(index) = self.run.facts.stop_of(belief, lost) else { return };
        let stop = &self.run.facts.incidents[index];
        match (&stop.what, belief.ended) {
            (IncidentKind::Checked { .. }, _) => self.add_incident(index, IncidentRole::CheckFailed),
            (_, Some((_, Loss::Released | Loss::Crashed | Loss::Abandoned))) => {}
            (IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. }, Some((at, _)))
                if at == stop.at =>
            {
                self.add_incident(index, IncidentRole::LossNoticed);
            }
            _ => {}
        }
    }

    /// Adds the end of a program that keeps its lock, if another worker waits for it.
    fn unreleased(&mut self, index: usize, belief: &Belief) {
        let (facts, until) = (&self.run.facts, end_of(belief).min(self.run.end()));
        let is_end = |incident: &Incident| incident.what == IncidentKind::Finished && incident.at < until;
        let Some(at) = self.first_incident(belief, &is_end).map(|end| facts.incidents[end].at) else {
            return;
        };
        let is_start =
            |incident: &Incident| matches!(incident.what, IncidentKind::Starts { .. }) && incident.at < until;
        let is_wanted = facts.lock_waits.iter().any(|wait| {
            wait.lock == belief.lock && wait.from < until && wait.until.is_none_or(|end| end > at)
        });
        let is_held = facts.lease_of(belief).and_then(Lease::lapse).is_none_or(|lost| lost > at);
        if is_held && is_wanted && self.first_incident(belief, &is_start).is_none() {
            self.add(at, belief.worker, MarkSubject::Unreleased(index));
        }
    }
}

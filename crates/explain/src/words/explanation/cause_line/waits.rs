//! Says why nobody worked, or what a run has left open.

use judge::assessment::{Unsettled, UnsettledSubject};
use judge::facts::{Block, Incident};
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::Line;
use crate::candidates::Candidate;
use crate::steps::Event;
use crate::wait::{Reason, Stop, Wait};
use crate::words::phrases::instant;
use crate::words::sentence::Phrase;
use crate::words::verdict::VerdictWords;
use crate::words::wait::WaitWords;

impl Line<'_> {
    pub(super) fn wait(&mut self, wait: &Wait<'_>) -> Option<Phrase> {
        // If no worker is left, the end of the last one says why.
        let is_vacant = wait.parts.iter().all(|part| part.reason == Reason::NoWaiter);
        let end = if is_vacant { self.end_of_work() } else { None };
        let words = WaitWords { run: self.run.assessor, idle: wait.idle };
        let hides_only_fault = self.run.facts.blocks.len() == 1 && !words.shows_fault(&wait.parts);
        let fault = if hides_only_fault { self.first_needed_fault() } else { None };
        let clauses = [fault, end, words.main_reasons(&wait.parts)];
        clauses.into_iter().flatten().reduce(|all, next| all.join("; then ", &next))
    }

    /// Says why the subject left its work, and that the worker which could have finished it was turned away.
    pub(super) fn skipped_work(&mut self, skip: &Incident) -> [Option<Phrase>; 2] {
        let (run, subject) = (self.run, self.run.subject);
        let (Some(lease), rival) = (subject.lease, run.name(skip.process)) else { return [None, None] };
        // A lease that runs out after its holder has stopped is no reason for that.
        let end = if subject.lost().is_some() {
            self.end_of_work()
        } else {
            let mut facts = self.steps.iter().map(|step| &step.fact);
            let ended = facts.find(|fact| {
                fact.process == lease.worker && matches!(fact.event, Event::ProgramEnded { .. })
            });
            ended.map(|fact| self.narrator.fact(fact)).or_else(|| self.cause(Candidate::is_fault))
        };
        let has_stopped = Stop::of(run.assessor, lease.worker, skip.at).is_some()
            || subject.hold.is_none_or(|hold| hold.until.is_some_and(|until| until <= skip.at));
        let (holder, at) = (run.name(lease.worker), instant(skip.at));
        let refusal = if has_stopped {
            let state = if lease.never_expires() { "lock was still taken" } else { "lease still ran" };
            Phrase::of(holder, format!("{state} when {rival} came at {at}; {rival} does not wait"))
        } else {
            Phrase::by(rival, format!("had found the lock taken at {at} and does not wait"))
        };
        [end, Some(refusal)]
    }

    /// Says what is still to come in a run that ends too early, after the loss of the lock that makes it dangerous.
    pub(super) fn open_end(&mut self) -> Option<Phrase> {
        let run = self.run;
        let reason = VerdictWords(run.assessor).unsettled_text()?;
        let Some(worker) = run.subject.worker else { return Some(reason) };
        let is_paused = Stop::of(run.assessor, worker, run.activity.end) == Some(Stop::Paused);
        let has_write_to_come = !run.activity.is_final(worker) && run.assessor.has_writes_left(worker);
        let open = match run.assessor.unsettled()? {
            (_, UnsettledSubject::Fault(_)) if is_paused && has_write_to_come => {
                Phrase::by(run.name(worker), "is still paused, with its writes unfinished")
            }
            (Unsettled::StaleHolder | Unsettled::WriteUnderway, UnsettledSubject::Worker(named))
                if named == worker =>
            {
                reason
            }
            _ => return Some(reason),
        };
        Phrase::list(&Vec::from_iter(self.loss().into_iter().chain([open])))
    }

    /// Names what kept everybody else out from the end of the subject's lease `until` an instant: the stop of the only
    /// server, and the stops of all other workers that use the lock.
    pub(super) fn nobody_could_take_over(&mut self, until: SimTime) -> Option<Phrase> {
        let (run, lease) = (self.run, self.run.subject.lease?);
        let (ended, _) = run.subject.ended()?;
        if run.loss().is_none() || run.next_lease().is_some_and(|next| next.granted <= until) {
            return None;
        }
        let stop_of = |process: ProcessId| {
            run.facts.blocks_at(process, run.topology.host_of(process), ended, ended).find(|block| {
                run.kind(block).stops_processes()
                    && run.interval(block).until.is_none_or(|back| until <= back)
            })
        };
        let is_rival = |worker: &ProcessId| {
            let uses_lock =
                run.assessor.worker(*worker).is_some_and(|one| one.locks().contains(&&*lease.lock));
            *worker != lease.worker && uses_lock
        };
        let rivals = run.topology.group(Group::Workers).map(|worker| worker.process).filter(is_rival);
        let mut stops: Vec<&Block> = rivals.map(stop_of).collect::<Option<_>>().unwrap_or_default();
        stops.extend(run.topology.only_server().and_then(stop_of));
        kernel::order::by_key(&mut stops, |stop| stop.record);
        stops.dedup();
        let reasons = Phrase::list(&Vec::from_iter(stops.iter().map(|stop| self.narrator.fault(stop))))?;
        self.faults.extend(stops);
        Some(Phrase::words("nobody could take over").join(": ", &reasons))
    }
}

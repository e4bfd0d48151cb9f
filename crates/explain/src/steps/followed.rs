//! Steps for the processes that the document's focus follows.

use judge::facts::{Block, Loss, hit_by};
use kernel::{ProcessId, SimTime};

use super::writes::is_item;
use super::{Event, Fact, Rank, StepSubject, Steps};
use crate::candidates::Cause;
use crate::explainer::Explainer;

impl Steps<'_> {
    pub(super) fn followed(&mut self) {
        let Explainer { scenario, topology, .. } = self.explainer;
        let names = scenario.focus.iter().flat_map(|focus| &focus.follow);
        for process in names.filter_map(|name| topology.process(name)) {
            self.faults_of(process);
            self.last_hold_of(process);
        }
    }

    fn has_step(&self, subject: StepSubject) -> bool {
        self.all.iter().any(|step| step.subject == subject && step.rank != Rank::Unlisted)
    }

    /// Returns true if a step has a fault, or another one with which it forms one interval.
    fn states(&self, block: &Block) -> bool {
        self.explainer.facts.blocks.iter().any(|told| {
            (told.fault == block.fault || self.explainer.are_joined(told, block))
                && self.has_step(StepSubject::Fault(told.fault))
        })
    }

    /// Adds the faults and the wrong clock of a process, unless they have steps as causes.
    fn faults_of(&mut self, process: ProcessId) {
        let Explainer { facts, topology, .. } = self.explainer;
        for block in &facts.blocks {
            let subject = StepSubject::Fault(block.fault);
            if hit_by(block, topology).any(|member| member.process == process) && !self.states(block) {
                self.add(Rank::Fault, block.from, process, Event::Faults(vec![block])).subject = subject;
            }
        }
        let host = topology.host_of(process);
        let has_clock = self.all.iter().any(|step| matches!(step.fact.event, Event::WrongClock(_)));
        if !has_clock
            && let Some(clock) =
                facts.wrong_clocks.iter().find(|clock| clock.host == host && clock.offset != 0)
        {
            let cause = Cause::Offset { host, micros: clock.offset };
            self.add(Rank::Fault, SimTime::ZERO, process, Event::WrongClock(cause));
        }
    }

    /// Adds that a worker gave up its last grant, or else that it got it and wrote under it.
    fn last_hold_of(&mut self, worker: ProcessId) {
        let Explainer { activity, facts, subject, .. } = self.explainer;
        let Some(hold) = activity.holds.iter().rfind(|hold| hold.belief.worker == worker) else { return };
        if subject.worker == Some(worker) {
            return;
        }
        if let Some((at, Loss::StopTime | Loss::RenewalFailed | Loss::LeaseGone)) = hold.belief.ended {
            self.add(Rank::Outcome, at, worker, Event::GaveUp(&hold.belief.lock));
            return;
        }
        let is_told = self.all.iter().any(|step| {
            let is_grant =
                |fact: &Fact<'_>| fact.process == worker && matches!(fact.event, Event::Succeeded { .. });
            step.rank != Rank::Unlisted && (is_grant(&step.fact) || step.joined.iter().any(is_grant))
        });
        if !is_told && let Some(lease) = facts.lease_of(hold.belief) {
            self.add_lease(
                Rank::Outcome,
                Fact { at: lease.granted, process: worker, event: Event::Acquired(lease) },
                lease,
            );
            return;
        }
        let mut items = facts.writes.iter().enumerate().filter(|(_, write)| is_item(write));
        if let Some((index, write)) =
            items.find(|(_, write)| write.worker == worker && write.at >= hold.belief.from)
            && !self.has_step(StepSubject::Write(index))
        {
            self.add_write(Rank::Context, Event::Wrote(write), write);
        }
    }
}

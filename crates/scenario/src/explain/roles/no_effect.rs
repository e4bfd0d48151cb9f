//! Says why a fault changes no grant, hold or decision.

use document::model::{FaultKind, Shape};
use kernel::SimTime;

use super::course::Course;
use super::skew_reason;
use crate::explain::Explainer;
use crate::judge::facts::{Block, Lease};
use crate::present::focus::hit_by;
use crate::present::run::Run;
use crate::words::phrases::instant;
use crate::words::sentence::Phrase;
use crate::world::topology::{Group, Member};

impl Explainer<'_> {
    /// Returns the reason as a sentence.
    pub(super) fn no_effect(&self, run: &Run, block: &Block, course: &Course) -> String {
        let hit: Vec<&Member> = hit_by(block, self.topology).collect();
        let only = if let [only] = hit[..] { Some(only) } else { None };
        let absence = only.and_then(|only| self.absence(only, block));
        if absence.is_none()
            && let Some(reason) = skew_reason(run, block.fault)
        {
            return reason;
        }
        let reason = absence
            .or_else(|| self.after_the_work(block, course))
            .or_else(|| Some(self.failover_text(block)?.then(", which delays no grant and no write")))
            .or_else(|| self.not_needed(only?, block))
            .or_else(|| self.fate_of_lease(block, only));
        reason.map_or_else(
            || "The same workers get the lock and write at about the same times.".to_owned(),
            |reason| reason.sentence(),
        )
    }

    fn end_of_fault(&self, block: &Block) -> SimTime {
        block.until.unwrap_or(self.activity.end)
    }

    /// Says that the target does not run during the whole fault, for another reason.
    fn absence(&self, target: &Member, block: &Block) -> Option<Phrase> {
        let over = self.activity.absences.get(&target.process).and_then(|absent| absent.over);
        // A client can go on renewing after the end of its program.
        let holds = self.facts.beliefs.iter().any(|belief| {
            belief.worker == target.process && belief.ended.is_none_or(|(at, _)| at > block.from)
        });
        if over.is_some_and(|over| over < block.record) && !holds {
            return Some(Phrase::of(&target.name, "program has ended by then"));
        }
        let stop = self.facts.blocks.iter().find(|other| {
            let covers = other.from <= block.from && self.end_of_fault(other) >= self.end_of_fault(block);
            other.fault != block.fault
                && covers
                && self.kind(other).stops_processes()
                && self.affects(other, target.process)
        })?;
        let state = self.kind(stop).text().state.unwrap_or("down");
        // A paused process reads its clock when it resumes.
        match self.kind(block) {
            FaultKind::ClockJump | FaultKind::ClockDrift => self
                .kind(stop)
                .is_crash()
                .then(|| Phrase::by(&target.name, "is down then, so its clock does not matter")),
            _ => Some(Phrase::by(&target.name, format!("is {state} then anyway"))),
        }
    }

    fn after_the_work(&self, block: &Block, course: &Course) -> Option<Phrase> {
        let is_after = course.last()? < block.from && self.leases_during(block).next().is_none();
        is_after.then(|| Phrase::words("by then, nobody holds the lock or writes any more"))
    }

    /// Says that nothing depends on the target during the fault.
    fn not_needed(&self, target: &Member, block: &Block) -> Option<Phrase> {
        let (facts, name, process) = (self.facts, &*target.name, target.process);
        let overlaps = |from, until: Option<SimTime>| block.overlaps(from, until.unwrap_or(SimTime::NEVER));
        if self.topology.journal_of(process).is_some() {
            return Some(Phrase::by(name, "is only one of the journal's nodes, and their majority decides"));
        }
        match target.group {
            Group::Workers => {
                if !self.has_lock() || self.leases_during(block).any(|lease| lease.worker == process) {
                    return None;
                }
                let waits = facts.lock_waits.iter().any(|wait| {
                    wait.worker == process && wait.from <= block.from && overlaps(wait.from, wait.until)
                });
                let asks_again = facts
                    .lock_waits
                    .iter()
                    .any(|wait| wait.worker == process && Some(wait.from) == block.until);
                if asks_again && !waits && self.kind(block).is_crash() {
                    return Some(Phrase::by(
                        name,
                        "does not hold the lock then, and asks for it after its restart",
                    ));
                }
                Some(Phrase::by(
                    name,
                    if waits { "only waits for the lock then" } else { "does not hold the lock then" },
                ))
            }
            Group::Stores => {
                let is_used = facts
                    .writes
                    .iter()
                    .any(|write| write.store == process && block.overlaps(write.sent, write.at));
                (!is_used).then(|| Phrase::words(format!("no write reaches {name} then")))
            }
            Group::LockService if self.topology.shape == Shape::IndependentMajority => {
                Some(Phrase::by(name, "is only one of the servers, and their majority decides"))
            }
            Group::LockService => {
                let leads = facts
                    .leader_terms
                    .iter()
                    .any(|term| term.process == process && overlaps(term.from, term.until));
                let is_follower =
                    self.topology.shape.has_leader() && self.topology.only_server().is_none() && !leads;
                is_follower.then(|| Phrase::by(name, "does not lead then"))
            }
            Group::Sweepers | Group::Others => None,
        }
    }

    /// Says that the lease at the time of the fault survives it, or ends for another reason.
    fn fate_of_lease(&self, block: &Block, target: Option<&Member>) -> Option<Phrase> {
        if target.is_some_and(|target| target.group == Group::Stores) {
            return None;
        }
        let own = self.leases_during(block).find(|lease| self.affects(block, lease.worker));
        let lease = own.or_else(|| self.leases_during(block).next())?;
        let (name, until) = (self.name(lease.worker), self.end_of_fault(block));
        if let Some(at) = lease.lapse().filter(|at| *at <= self.activity.end) {
            return Some(Phrase::of(name, format!("{} ends at {} anyway", lease.noun(), instant(at))));
        }
        let outlasts = lease.ended.is_none_or(|(at, _)| at >= until);
        let is_held = lease
            .beliefs
            .iter()
            .any(|belief| self.facts.beliefs[*belief].ended.is_none_or(|(at, _)| at > block.from));
        let text = if is_held {
            Phrase::by(name, "keeps the lock meanwhile")
        } else {
            Phrase::of(name, "lock stays taken meanwhile anyway")
        };
        outlasts.then_some(text)
    }

    fn leases_during(&self, block: &Block) -> impl Iterator<Item = &Lease> {
        self.facts.leases.iter().filter(|lease| {
            let end = lease.lapse().or(lease.ended.map(|(at, _)| at));
            block.overlaps(lease.granted, end.unwrap_or(SimTime::NEVER))
        })
    }
}

//! Steps for faults, wrong clocks, and the leader that followed a fault.

use document::model::Shape;
use document::text::{join_words, possessive, rounded_length};
use kernel::ProcessId;

use super::{Event, Rank, Steps};
use crate::explain::candidates::{Candidate, Removal};
use crate::explain::{Clause, Explainer};
use crate::judge::facts::{Block, DeadlineBy, LeaderTerm, LeaseFate, leader_change};
use crate::present::focus::{StepSubject, hit_by};
use crate::words::phrases::{fault_target, instant};
use crate::words::sentence::Phrase;
use crate::world::topology::Group;

/// Number of steps for faults. The last one names all further faults.
const FAULT_STEPS_MAX: usize = 3;

impl Steps<'_> {
    /// Adds the faults and wrong clocks among the causes and the `influences`. Equal faults are one step.
    pub(super) fn faults(&mut self, influences: &[Candidate]) {
        let (explainer, topology) = (self.explainer, self.explainer.topology);
        for cause in self.causes.iter().chain(influences) {
            if let Removal::Offset(host) | Removal::Drift(host) = cause.removal
                && let Some(member) =
                    topology.members.iter().find(|member| usize::from(member.host.0) == host)
            {
                self.add_fault(cause.clause.clone(), member.process, StepSubject::Process);
            }
        }
        let mut blocks: Vec<&Block> =
            self.causes.iter().chain(influences).filter_map(|fault| explainer.block_of(fault)).collect();
        kernel::order::by_key(&mut blocks, |block| block.record);
        let likeness = |block: &Block| {
            let fault = &topology.faults[usize::from(block.fault.0)];
            (fault.kind, block.from, block.until, &fault.details.detail, &fault.details.links)
        };
        for block in &blocks {
            let equal: Vec<_> = blocks.iter().filter(|other| likeness(other) == likeness(block)).collect();
            if equal[0].fault != block.fault {
                continue;
            }
            let Some(member) = hit_by(block, topology).next() else { continue };
            let targets: Vec<_> = equal.iter().map(|block| fault_target(topology, block)).collect();
            let mut text = explainer.fault_text(block, &targets[0]);
            if targets.len() > 1 {
                text = text.then(", and the same happened to ").then(&join_words(&targets[1..], "and"));
            }
            self.add_fault(Clause { at: block.from, text }, member.process, StepSubject::Fault(block.fault));
        }
        if let Some(first) = blocks.iter().find(|block| explainer.affects_group(block, Group::LockService)) {
            self.new_leader(first);
        }
    }

    fn add_fault(&mut self, clause: Clause, process: ProcessId, subject: StepSubject) {
        let mut faults = self.all.iter_mut().filter(|step| step.event == Event::Fault);
        match faults.nth(FAULT_STEPS_MAX - 1) {
            Some(last) => last.clause.text = last.clause.text.clone().join("; ", &clause.text),
            None => self.add(Event::Fault, Rank::Fault, clause, process).subject = subject,
        }
    }

    fn new_leader(&mut self, fault: &Block) {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let mut terms = facts.leader_terms.iter();
        let Some(term) = terms.find(|term| fault.from < term.from && term.from <= subject.at) else { return };
        let role = if topology.shape == Shape::PrimaryWithReplicas { "primary" } else { "leader" };
        let mut text =
            Phrase::by(topology.name(term.process), format!("became {role} at {}", instant(term.from)));
        if self.has_expired_without_leader(fault, term) {
            let gap = rounded_length(term.from.since(fault.from));
            let clause = Clause { at: term.from, text: text.then(&format!(", after {gap} without one")) };
            let brief = Phrase::words(format!("the lock service had no {role} for {gap}"));
            self.add(Event::LateLeader, Rank::Context, clause, term.process).brief = Some(brief);
            return;
        }
        let mut rank = Rank::Filler;
        if let Some(lease) = subject.lease
            && let Some(next) = lease.deadlines.iter().find(|deadline| deadline.set >= term.from)
            && (next.by, next.server) == (DeadlineBy::NewLeader, term.process)
        {
            text = text.then(&format!(", and restarted {} lease", possessive(topology.name(lease.worker))));
            rank = Rank::Context;
        }
        self.add(Event::NewLeader, rank, Clause { at: term.from, text }, term.process);
    }

    /// Returns true if the subject's lease ran out between the crash of a leader and the term of its successor.
    fn has_expired_without_leader(&self, fault: &Block, term: &LeaderTerm) -> bool {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let Some(change) = leader_change(facts, topology, fault) else { return false };
        let has_expired = |&(lease, fate): &(usize, LeaseFate)| {
            fate == LeaseFate::Expired && subject.lease == Some(&facts.leases[lease])
        };
        self.explainer.kind(fault).is_crash()
            && change.successor == Some((term.process, term.from))
            && change.leases.iter().any(has_expired)
    }
}

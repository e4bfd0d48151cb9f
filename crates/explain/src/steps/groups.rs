//! Gives each write that the verdict counts a step. The writes of one kind share a step.

use judge::assessment::Finding;
use judge::facts::{Write, WriteKind};
use judge::verdict::valid_rejections;

use super::{Rank, StepSubject, Steps};
use crate::explainer::Explainer;
use crate::outcome::Subject;

/// All writes of a run that are unusual in the same way.
pub struct WriteGroup {
    pub(crate) kind: GroupKind,
    /// Indices in the facts.
    pub writes: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum GroupKind {
    StaleAccepted,
    Repeated,
    Unlocked,
    Lost,
    Late,
    StaleRejected,
    ValidRejected,
}

impl<'a> Steps<'a> {
    pub(super) fn counted_writes(&mut self) {
        let Explainer { assessor, facts, topology, finding, .. } = self.explainer;
        let all = |is_counted: fn(&Write) -> bool| {
            facts.writes.iter().filter(move |write| write.kind != WriteKind::Requeue && is_counted(write))
        };
        self.add_group(GroupKind::Lost, facts.writes.iter().filter(|write| write.is_lost_ack()).collect());
        self.add_group(GroupKind::StaleAccepted, all(|write| write.stale && write.accepted).collect());
        self.add_group(GroupKind::Repeated, all(|write| write.duplicates > 0).collect());
        self.add_group(GroupKind::Unlocked, all(|write| write.unlocked && write.accepted).collect());
        self.add_group(GroupKind::Late, assessor.late_writes().collect());
        // Rejected writes change nothing, so they count only as the finding.
        if finding == Finding::StaleRejected {
            self.add_group(GroupKind::StaleRejected, all(|write| write.stale && !write.accepted).collect());
        } else if finding == Finding::ValidRejected {
            self.add_group(GroupKind::ValidRejected, valid_rejections(facts, topology).collect());
        }
    }

    fn add_group(&mut self, kind: GroupKind, members: Vec<&'a Write>) {
        let all = &self.explainer.facts.writes;
        let index_of = |write: &&Write| all.partition_point(|other| other.record < write.record);
        let mut writes: Vec<usize> = members.iter().map(index_of).collect();
        kernel::order::by_key(&mut writes, |index| *index);
        let has_step = |index: &usize| {
            let mut groups = self.all.iter().filter_map(|step| step.group.as_ref());
            groups.any(|group| group.writes.binary_search(index).is_ok())
        };
        let is_subject = |index: usize| {
            self.all.iter().any(|step| step.group.is_some() && step.subject == StepSubject::Write(index))
        };
        // The first duplicate is the damage, so it has a step of its own even if it is one of many stale writes.
        let first_duplicate =
            writes.first().filter(|index| kind == GroupKind::Repeated && !is_subject(**index));
        let Some(&first) = first_duplicate.or_else(|| writes.iter().find(|index| !has_step(index))) else {
            return;
        };
        let is_member =
            |subject| matches!(subject, StepSubject::Write(index) if writes.binary_search(&index).is_ok());
        let of_outcome =
            self.all.iter().position(|step| step.rank == Rank::Outcome && is_member(step.subject));
        let place = of_outcome.unwrap_or_else(|| {
            self.all.retain(|step| {
                step.is_link || step.group.is_some() || step.subject != StepSubject::Write(first)
            });
            self.add_counted(kind, &all[first])
        });
        let step = &mut self.all[place];
        (step.rank, step.group) = (Rank::Counted, Some(WriteGroup { kind, writes }));
    }

    /// Adds a step for a write, and returns its place.
    fn add_counted(&mut self, kind: GroupKind, write: &'a Write) -> usize {
        let (explainer, place) = (self.explainer, self.all.len());
        let event =
            if kind == GroupKind::Repeated { explainer.repetition(write) } else { self.unusual(write) };
        self.add_write(Rank::Outcome, event, write);
        // A second stale writer lost its lock in a way of its own.
        let other = Explainer { subject: Subject::of_write(explainer.activity, write), ..explainer };
        if write.stale
            && explainer.subject.worker != Some(write.worker)
            && let (Some(lease), Some(ending)) = (other.subject.lease, self.ending(other))
        {
            self.add_lease(Rank::Context, ending, lease);
        }
        place
    }
}

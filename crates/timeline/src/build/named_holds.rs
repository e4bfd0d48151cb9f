//! The holds that the steps talk about. The others are pale and have no labels.

use kernel::{ProcessId, SimTime};
use scenario::StepSubject;
use scenario::focus::MarkSubject;

use crate::model::{Detail, Scene};

/// The worker and the grant of each such hold. Empty if all holds count.
pub(crate) struct NamedHolds(Vec<(ProcessId, u64)>);

impl NamedHolds {
    pub(crate) fn of(scene: &Scene<'_>) -> Self {
        let mut holds = Vec::new();
        if scene.detail == Detail::All {
            return Self(holds);
        }
        let facts = scene.facts;
        let of_lease = |index: usize| facts.leases.get(index).map(|lease| (lease.worker, lease.grant));
        let of_write =
            |index: usize| facts.writes.get(index).and_then(|write| Some((write.worker, write.under?)));
        let held_by = |worker: ProcessId, at: SimTime| {
            let belief = facts.beliefs.iter().rfind(|belief| belief.worker == worker && belief.from <= at)?;
            belief.ended.is_none_or(|(ended, _)| at <= ended).then_some((worker, belief.grant))
        };
        for step in scene.steps() {
            match step.subject {
                StepSubject::Write(index) => holds.extend(of_write(index)),
                StepSubject::Lease(index) => {
                    holds.extend(of_lease(index));
                    // The step of a lease's end also names the next holder.
                    let next = facts.leases.iter().position(|lease| lease.granted >= step.at);
                    holds.extend(next.and_then(of_lease));
                }
                _ => holds.extend(held_by(step.process, step.at)),
            }
        }
        for mark in scene.marks() {
            holds.extend(match mark.subject {
                MarkSubject::Lease(index, _) => of_lease(index),
                MarkSubject::Write(index, _) => of_write(index),
                _ => held_by(mark.process, mark.at),
            });
        }
        Self(holds)
    }

    pub(crate) fn has(&self, worker: ProcessId, grant: u64) -> bool {
        self.0.is_empty() || self.0.contains(&(worker, grant))
    }
}

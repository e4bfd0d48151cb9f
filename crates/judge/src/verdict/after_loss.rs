//! Finds the workers that go on although they know that their lock is gone.

use kernel::{ProcessId, SimTime};

use super::holds::{Hold, holds};
use super::{absences, without};
use crate::facts::Facts;
use crate::world::topology::Topology;

/// A time in which a worker goes on with its program, after both its lease and its belief in it have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WorkAfterLoss {
    pub worker: ProcessId,
    pub from: SimTime,
    pub until: SimTime,
}

/// Returns all such times of a run that ends at `end`.
pub fn work_after_loss(facts: &Facts, topology: &Topology, end: SimTime) -> Vec<WorkAfterLoss> {
    let absences = absences(facts, topology, end);
    let mut all = Vec::new();
    for Hold { belief, until, .. } in holds(facts, topology, &absences) {
        let (Some((given_up, _)), until) = (belief.ended, until.unwrap_or(end)) else { continue };
        if given_up < until
            && let Some((lost, _)) = facts.lease_of(belief).and_then(|lease| lease.end(end))
            && lost < until
        {
            let worker = belief.worker;
            let inactive = absences.get(&worker).map_or(&[][..], |absent| &absent.inactive);
            for (from, until) in without(&[(given_up.max(lost), until)], inactive) {
                all.push(WorkAfterLoss { worker, from, until });
            }
        }
    }
    all
}

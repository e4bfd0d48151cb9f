//! Finds the time for which a service keeps a lock blocked after a lease.

use document::model::Feature;
use judge::assessment::Assessor;
use judge::facts::{Clocks, Lease, LockDelay};
use judge::verdict::Activity;

use super::{Part, Reason, is_stretched, service};

/// Returns the lock-delay after a lease, and each of its restarts.
pub fn lock_delays<'a>(run: &Assessor<'_>, lease: &Lease, clocks: &Clocks<'_>) -> Vec<Part<'a>> {
    let Activity { facts, topology, .. } = run.activity;
    let Some(LockDelay { from, next_grant, requested, .. }) = facts.lock_delay(lease, run.scenario, topology)
    else {
        return Vec::new();
    };
    // Each server measures the delay on its own clock, and the leader's counts.
    let end_on = |server, start| clocks.after(topology.host_of(server), start, requested).min(next_grant);
    // Chubby's log has the start and the end of a delay, but not how much of it has passed.
    let restarts = run.scenario.lock.has(Feature::RestartedLockDelay);
    let mut parts = Vec::new();
    let mut current =
        Part { from, until: end_on(lease.ended_by, from), reason: Reason::LockDelay(lease.worker) };
    for term in facts.leader_terms.iter().filter(|term| from < term.from && term.from < next_grant) {
        let is_running = term.from < current.until;
        if restarts && (is_running || service::outage(run, current.until).is_some()) {
            parts.push(Part { until: current.until.min(term.from), ..current });
            let reason = Reason::LockDelayRestarted(term.process);
            current = Part { from: term.from, until: end_on(term.process, term.from), reason };
        } else if is_running {
            current.until = end_on(term.process, from).max(term.from);
        }
    }
    if parts.is_empty() && is_stretched(requested, current.length()) {
        current.reason = Reason::LockDelayStretched(requested);
    }
    parts.push(current);
    parts
}

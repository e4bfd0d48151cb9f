//! What a user reads from a run: its failures, the loss of a lock, and the time of a takeover.

use document::model::{FaultKind, Wait};
use explore::{Failure, Outcome};
use kernel::ProcessId;
use scenario::facts::{Belief, Ending, FaultTarget, IncidentKind, Loss};
use scenario::{Availability, Run, Trial};

use super::draft::{Micros, micros};

pub(super) fn has(run: &Run, failure: Failure) -> bool {
    let availability = run.assessment.availability;
    match failure {
        Failure::Damage => run.assessment.is_unsafe,
        Failure::NoProgress => availability == Availability::NoProgress,
        // A schedule can miss a run without a long wait.
        Failure::Stuck if !run.topology.scheduled.is_empty() => {
            idle(run) > run.scenario.takeover_goal().as_micros()
        }
        Failure::Stuck => availability >= Availability::Stuck,
        // A worse availability hides a loss.
        Failure::Lost => {
            availability == Availability::Lost
                || run.facts.beliefs.iter().any(|belief| lost_at(run, belief).is_some())
        }
    }
}

/// Returns true if a run is unsafe, or has lost something that was acknowledged.
pub(super) fn has_harm(run: &Run) -> bool {
    run.assessment.is_unsafe || run.verdict.lost_acks > 0
}

/// Returns true if a user would accept this word for a run.
pub(super) fn fits(run: &Run, outcome: Outcome) -> bool {
    match outcome {
        Outcome::Harm => has_harm(run),
        Outcome::Stalled => !has_harm(run) && run.assessment.availability >= Availability::Stuck,
        Outcome::Safe => !has_harm(run) && run.assessment.availability != Availability::NoProgress,
        Outcome::Invalid => false,
        Outcome::Unknown => true,
    }
}

/// Returns the time at which a holder lost its lock while it had a use for it: it gave up, or the service
/// ended the grant or issued a second one.
pub(super) fn lost_at(run: &Run, belief: &Belief) -> Option<Micros> {
    if run.assessment.availability == Availability::Ok {
        return None;
    }
    let facts = &run.facts;
    let ended =
        facts.lease_of(belief).and_then(|lease| lease.ended).filter(|(_, how)| *how != Ending::Released);
    let next =
        belief.lease.and_then(|own| facts.leases[own + 1..].iter().find(|next| next.lock == belief.lock));
    let second = next.filter(|next| next.worker != belief.worker).map(|next| next.granted);
    let by_service = ended.map(|(at, _)| at).into_iter().chain(second).filter(|at| match belief.ended {
        Some((until, Loss::Released)) => *at < until,
        Some((until, _)) => *at <= until,
        None => true,
    });
    let is_loss = |why| !matches!(why, Loss::Released | Loss::Jeopardy | Loss::Abandoned | Loss::Crashed);
    let given_up = belief.ended.filter(|(_, why)| is_loss(*why)).map(|(at, _)| at);
    let at = micros(by_service.chain(given_up).min()?);
    left_at(run, belief).is_none_or(|left| at < left).then_some(at)
}

/// Returns the time at which a holder's program ended, or at which the holder was killed or terminated.
fn left_at(run: &Run, belief: &Belief) -> Option<Micros> {
    let ends = run
        .facts
        .incidents
        .iter()
        .filter(|end| end.process == belief.worker && end.what == IncidentKind::Finished);
    let crashes = run.facts.blocks.iter().filter(|block| {
        matches!(
            run.topology.faults[usize::from(block.fault.0)].kind,
            FaultKind::Crash | FaultKind::Terminate
        ) && matches!(&block.target, FaultTarget::Processes(all) if all.contains(&belief.worker))
    });
    let times = ends.map(|end| end.at).chain(crashes.map(|crash| crash.from));
    times.filter(|at| *at >= belief.from).min().map(micros)
}

/// Returns the time until which a worker held a lock and had a use for it.
pub(super) fn held_until(run: &Run, belief: &Belief) -> Micros {
    let ends = [belief.ended.map(|(at, _)| micros(at)), left_at(run, belief), lost_at(run, belief)];
    ends.into_iter().flatten().min().unwrap_or(micros(run.end()))
}

/// Returns the beliefs of the workers that hold a lock at an instant.
pub(super) fn holders(run: &Run, at: Micros) -> impl Iterator<Item = &Belief> {
    run.facts.beliefs.iter().filter(move |belief| micros(belief.from) <= at && at <= held_until(run, belief))
}

/// Returns the longest time in which nobody works under a wanted lock.
pub(super) fn idle(run: &Run) -> Micros {
    Trial::new(&run.scenario).judge().longest_idle.as_micros()
}

/// Returns the first worker that is killed or terminated, and the time of that.
pub(super) fn victim(run: &Run) -> Option<(ProcessId, Micros)> {
    run.facts.blocks.iter().find_map(|block| {
        let fault = &run.topology.faults[usize::from(block.fault.0)];
        let worker = fault.on.filter(|on| run.scenario.worker.iter().any(|one| one.name == run.name(*on)))?;
        matches!(fault.kind, FaultKind::Crash | FaultKind::Terminate).then_some((worker, micros(block.from)))
    })
}

/// Returns the time from the end of the [`victim`] until another worker works under its lock, or until the end
/// of the run if one still waits then.
///
/// A takeover needs a waiting worker, so the time counts from the first request of a worker that comes later. A
/// worker that skips a scheduled run waits for the next one. `None` if nobody waits,
/// or if another worker has the lock already.
pub(crate) fn takeover(run: &Run) -> Option<Micros> {
    let (victim, at) = victim(run)?;
    let waits = &run.facts.lock_waits;
    let lock = &waits.iter().find(|wait| wait.worker == victim)?.lock;
    if holders(run, at).any(|other| other.worker != victim && other.lock == *lock && micros(other.from) < at)
    {
        return None;
    }
    let next = run
        .facts
        .beliefs
        .iter()
        .find(|next| next.worker != victim && next.lock == *lock && micros(next.from) >= at);
    let until = micros(next.map_or(run.end(), |next| next.from));
    let skips_runs = |process| {
        let worker = run.scenario.worker.iter().find(|worker| worker.name == run.name(process));
        worker.is_some_and(|worker| worker.every.is_some() && run.scenario.wait(worker) == Wait::Skip)
    };
    let waiting = waits.iter().filter(|wait| {
        wait.worker != victim
            && wait.lock == *lock
            && (skips_runs(wait.worker) || wait.until.is_none_or(|end| micros(end) >= until))
    });
    let from = waiting.map(|wait| micros(wait.from)).min()?;
    Some(until.saturating_sub(from.max(at)))
}

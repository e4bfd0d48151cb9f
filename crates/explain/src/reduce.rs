//! Decides which candidates are causes, by simulating the scenario without them.

use std::cmp::Reverse;

use judge::assessment::Finding;

use super::candidates::{Candidate, Cause, Removal};
use super::comparison::Comparison;
use super::outcome::Outcome;
use super::trials::Trials;

/// Marks each candidate without which the outcome disappears. If these alone do not bring it about, because several
/// others each suffice, also marks enough of the others.
///
/// Returns `None` if the budget is spent. The undecided candidates then keep their estimates.
pub(super) fn decide(trials: &mut Trials<'_>, candidates: &mut [Candidate]) -> Option<()> {
    let own = trials.own.clone();
    let mut parts = vec![Part::None; candidates.len()];
    for (index, candidate) in candidates.iter().enumerate().filter(|(_, candidate)| candidate.is_fault()) {
        parts[index] = part_of(trials, candidate, index)?;
    }
    // Of candidates that each suffice, the last remains: the fault that has the greatest part in this run, then the one
    // that the trace suggests, and then the earliest.
    let mut order: Vec<usize> = (0..candidates.len()).collect();
    kernel::order::by_key(&mut order, |index| {
        (parts[*index], candidates[*index].is_cause, Reverse((candidates[*index].at, *index)))
    });

    // A fault that found no target could find one in another run, and stand in for the cause that this run lacks.
    let missed = trials.missed.clone();
    let (mut open, mut removed) = (Vec::new(), missed.clone());
    for index in order {
        if !matches!(candidates[index].removal, Removal::Fault(_)) {
            open.push(index);
            continue;
        }
        let alone = &trials.without(&[&missed[..], &[index]].concat())?.result;
        // If the worse run loses the lock too, the fault is one of several that each bring that about.
        let is_still_lost = own.finding() == Finding::Lost && trials.remains(alone);
        if own.is_worse_than(alone) {
            candidates[index].is_cause = true;
        } else if alone.is_worse_than(&own) && !is_still_lost {
            // The fault protects, so it stays in all further runs.
            let only_softens_damage = !own.finding().is_final() && !alone.finding().is_of_availability();
            candidates[index].is_cause =
                !only_softens_damage && !trials.remains(alone) && !trials.is_idle_as_long(alone);
        } else if has_no_effect(trials, &removed, index)? {
            // It goes first, so that it cannot stand in for a cause that is removed.
            candidates[index].is_cause = false;
            removed.push(index);
        } else {
            open.push(index);
        }
    }

    // The links are suspected if nothing else is. A fault that has turned out to be no cause no longer counts.
    if candidates.iter().all(|candidate| !candidate.is_cause) {
        for candidate in candidates.iter_mut().filter(|candidate| matches!(candidate.what, Cause::Network(_)))
        {
            candidate.is_cause = true;
        }
    }

    let mut optional = Vec::new();
    for index in open {
        let without = &trials.without(&[&removed[..], &[index]].concat())?.result;
        let candidate = &mut candidates[index];
        // A setting whose safe value only keeps everybody from working did not cause the damage.
        let is_unsuspected_setting = !candidate.is_cause && !candidate.is_fault();
        let only_blocks =
            own.finding().is_unsafe() && is_unsuspected_setting && without.ends_idle && !own.ends_idle;
        // A setting that accounts for a small part of a wait is a side effect.
        let is_side_effect = trials.explainer.outcome == Outcome::Stuck
            && !candidate.is_fault()
            && without.longest_idle > own.longest_idle.scaled(3, 4);
        if trials.remains(without) {
            optional.push(index);
        } else {
            candidate.is_cause = !only_blocks && !is_side_effect && !trials.is_idle_as_long(without);
        }
    }
    // A setting that suffices remains before any fault.
    kernel::order::by_key(&mut optional, |index| !candidates[*index].is_fault());
    keep_enough(trials, candidates, removed, &optional)
}

/// What a fault does while all others are present, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    None,
    ChangesEvents,
    /// Without it, the subject loses its lock later, or not at all.
    EndsLease,
}

fn part_of(trials: &mut Trials<'_>, candidate: &Candidate, index: usize) -> Option<Part> {
    let (explainer, without) = (trials.explainer, trials.without(&[index])?);
    let comparison = Comparison::of(&trials.own, &without.result, candidate.at, explainer.scenario);
    Some(if explainer.brings_loss(&comparison.changes) {
        Part::EndsLease
    } else if comparison.has_changes {
        Part::ChangesEvents
    } else {
        Part::None
    })
}

fn has_no_effect(trials: &mut Trials<'_>, removed: &[usize], index: usize) -> Option<bool> {
    let without = &trials.without(&[removed, &[index]].concat())?.result;
    Some(without.verdict == trials.own.verdict && trials.remains(without))
}

/// Of candidates that are each `optional`, marks as few as the outcome needs.
fn keep_enough(
    trials: &mut Trials<'_>,
    candidates: &mut [Candidate],
    mut removed: Vec<usize>,
    optional: &[usize],
) -> Option<()> {
    if optional.is_empty() {
        return Some(());
    }
    let without_all = trials.without(&[&removed, optional].concat())?;
    let needs_none = trials.remains(&without_all.result);
    for &index in optional {
        removed.push(index);
        let without = if needs_none { without_all.clone() } else { trials.without(&removed)? };
        let is_needed = !trials.remains(&without.result);
        candidates[index].is_cause = is_needed && !trials.is_idle_as_long(&without.result);
        if is_needed {
            removed.pop();
        }
    }
    Some(())
}

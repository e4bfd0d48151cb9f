//! Says what each fault did, by comparing the run with the same run without that fault.

mod change_text;
mod comparison;
mod course;
mod direct_effect;
mod no_effect;
mod skew;

use kernel::FaultId;

use self::comparison::{Comparison, subject};
pub(super) use self::course::Course;
pub use self::skew::skew_reason;
use super::Attribution;
use super::candidates::{Candidate, Removal};
use super::trials::Trials;
use crate::judge::assessment::Finding;
use crate::judge::facts::{Block, FaultTarget};
use crate::present::focus::FaultRole;
use crate::present::run::Run;

/// Gives each fault its role, after the causes among the candidates have been decided.
pub(super) fn assign(
    run: &Run,
    trials: &mut Trials<'_>,
    candidates: &[Candidate],
    attribution: &mut Attribution,
) {
    for (effect, planned) in attribution.faults.iter_mut().zip(&run.topology.faults) {
        let reason = match run.facts.blocks.iter().find(|block| block.fault == effect.fault) {
            None => "It does not begin in this run.",
            Some(Block { target: FaultTarget::NotFound, .. }) => "No process has that role then.",
            Some(_) => continue,
        };
        effect.role = FaultRole::None;
        effect.text = format!("{} {reason}", subject(planned).then(" changes nothing").sentence());
    }
    let (explainer, own) = (trials.explainer, trials.own.clone());
    let substitutes = substitutes(trials, candidates).unwrap_or_default();
    let mut settled = None;
    attribution.behind_loss.clear();
    for (index, candidate) in candidates.iter().enumerate().filter(|(_, candidate)| candidate.is_fault()) {
        let Some(without) = trials.without(&[index]) else { continue };
        let changes = own.course.changes_from(&without.course, &run.scenario);
        // With a substitute, the run without a cause shows nothing of what the cause did.
        let is_behind_loss =
            explainer.brings_loss(&changes) || (candidate.is_cause && trials.remains(&without));
        // A wrong clock has no role. It is a step if it hastened the loss.
        let mut is_step = is_behind_loss;
        if let Some(block) = explainer.block_of(candidate) {
            let own_settled = settled.get_or_insert_with(|| trials.settled_without(&[], &own)).clone();
            // A longer run says nothing about the fault unless the other one is longer too.
            let (settled, settled_without) = own_settled
                .zip(trials.settled_without(&[index], &without))
                .unwrap_or_else(|| (own.clone(), without.clone()));
            let comparison = Comparison {
                run,
                block,
                is_cause: candidate.is_cause,
                substitutes: &substitutes,
                changes: &changes,
                settled: own.or_news_of(&settled),
                settled_without: without.or_news_of(&settled_without),
                continued: [&settled.course, &settled_without.course],
                without: &without,
                trials,
            };
            is_step = comparison.is_step();
            attribution.prevention = attribution.prevention.take().or_else(|| comparison.prevention());
            attribution.faults[usize::from(block.fault.0)] = comparison.effect();
        }
        if candidate.is_cause && own.exceeds(&without) {
            attribution.aggravating.push(candidate.clone());
        } else if candidate.is_cause && without.findings.size(own.finding()) > 0 {
            attribution.dispensable.push(candidate.clone());
        }
        if is_step && !candidate.is_cause {
            attribution.influences.push(candidate.clone());
        }
        if is_behind_loss && (is_step || candidate.is_cause) {
            attribution.behind_loss.push(candidate.clone());
        }
    }
}

/// Returns the faults that are no causes, but would bring the outcome about in the place of one.
fn substitutes(trials: &mut Trials<'_>, candidates: &[Candidate]) -> Option<Vec<FaultId>> {
    let mut unnecessary = Vec::new();
    for (index, candidate) in candidates.iter().enumerate() {
        if let Removal::Fault(fault) = candidate.removal {
            let without = trials.without(&[index])?;
            if trials.remains(&without) {
                unnecessary.push((index, FaultId(fault as u16)));
            }
        }
    }
    let all: Vec<usize> = unnecessary.iter().map(|(index, _)| *index).collect();
    let cause = *all.iter().find(|index| candidates[**index].is_cause)?;
    if trials.own.finding() == Finding::Nothing {
        return None;
    }
    let without_all = trials.without(&all)?;
    if trials.remains(&without_all) {
        return None;
    }
    let mut substitutes = Vec::new();
    for (index, fault) in unnecessary.into_iter().filter(|(index, _)| !candidates[*index].is_cause) {
        let others: Vec<usize> = all.iter().copied().filter(|other| *other != index).collect();
        let alone = trials.without(&others)?;
        // Where the outcome needs several faults, as of a majority, it stands in for one of them.
        let without_both = trials.without(&[cause, index])?;
        if trials.remains(&alone) || !trials.remains(&without_both) {
            substitutes.push(fault);
        }
    }
    Some(substitutes)
}

//! Looks for a fault that does damage to a scenario whose own faults do none.

use document::model::Store;

use super::goal::Subject;
use super::other_faults::{STARTS, is_usual};
use super::variations::Range;
use crate::HolderFault;
use crate::kit::probe::{Depth, first_damage};
use crate::kit::runner::{Runner, Step};
use crate::kit::survey::Survey;
use crate::kit::timed_fault::span;

#[derive(Clone, Default, Debug)]
pub(crate) struct Exposure {
    /// The starts of a fault that does damage.
    pub(super) range: Option<Range>,
    /// True if a worker can apply its own write twice.
    pub(crate) repeats_write: bool,
    /// True if the budget ended before all faults were tried.
    pub(crate) is_cut_short: bool,
}

/// Runs the probes of the verdict, and then the other faults of `search`.
pub(super) fn exposure(runner: &mut Runner, subject: &Subject) -> Step<Exposure> {
    let mut exposure = Exposure::default();
    if let Some(survey) = Survey::ask(runner, &subject.document)? {
        let probes = survey.ask_probes(runner, &HolderFault::ALL)?;
        let mut failing = first_damage(runner, probes.iter(), Depth::QUICK)?;
        if failing.is_none() && subject.scenario.store.iter().any(Store::checks_nothing) {
            failing = first_damage(runner, probes.iter(), Depth::FULL)?;
        }
        let mut hit = None;
        if let Some((probe, (at, size))) = failing {
            // With the shortest fault, even a slightly longer lease would seem to help.
            hit = survey.hit(runner, &probe.entry, at, survey.lengths.long)?;
            if hit.is_none() {
                hit = survey.hit(runner, &probe.entry, at, span(size))?;
            }
        }
        if hit.is_none() {
            let damage = survey.damage(runner, &is_usual, STARTS)?;
            (hit, exposure.repeats_write) = (damage.flaw, damage.repeat.is_some());
        }
        exposure.range = hit.and_then(|hit| Range::of_added(subject, &hit));
    }
    Ok(Exposure { is_cut_short: runner.is_cut_short, ..exposure })
}

//! Simulates alternatives: the scenario without each fault, and with each protection switched.

use document::{Document, Protection};

use crate::judge::verdict::verdict_number::{Amount, VerdictNumber};
use crate::present::run::{Run, Simulation};
use crate::words::events::Headline;

/// A changed scenario and its outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterfactual {
    /// Change in words: "without A's pause", "with billing's fence off".
    pub what: String,
    /// Change as document edits: paths and values.
    pub edits: Vec<(String, String)>,
    /// Verdict of the changed scenario.
    pub headline: Headline,
    /// Numbers of the verdict that differ; `None` if the simulation stopped before its end.
    pub differs: Option<Vec<Difference>>,
    /// [`Run::orphans`] of the changed scenario, if it differs.
    pub orphans: Option<u64>,
}

/// A number of the verdict that differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Difference {
    pub number: VerdictNumber,
    /// Value in the original run.
    pub now: Amount,
    /// Value in the changed run.
    pub then: Amount,
}

/// Simulates every alternative, in document order, faults first. All of them together may take no
/// more steps than one simulation.
pub fn otherwise(document: &Document, baseline: &Run) -> Vec<Counterfactual> {
    let mut budget = Simulation::STEPS_MAX;
    let protections = document.protections(&baseline.scenario).into_iter().map(of_protection);
    let changes = faults(baseline).chain(protections);
    changes.filter_map(|(what, edits)| outcome(document, baseline, what, edits, &mut budget)).collect()
}

type Change = (String, Vec<(String, String)>);

fn outcome(
    document: &Document,
    baseline: &Run,
    what: String,
    edits: Vec<(String, String)>,
    budget: &mut u64,
) -> Option<Counterfactual> {
    let mut changed = document.clone();
    edits.iter().try_for_each(|(path, value)| changed.set(path, value)).ok()?;
    // Changes that make the document invalid are skipped.
    let mut simulation = Simulation::with_budget(&changed.scenario().ok()?, *budget);
    simulation.advance(u64::MAX);
    *budget = simulation.budget();
    let then = simulation.finish();
    let numbers = VerdictNumber::ALL.iter().map(|number| Difference {
        number: *number,
        now: number.of(&baseline.verdict),
        then: number.of(&then.verdict),
    });
    let differs = numbers.filter(|difference| difference.now != difference.then).collect();
    let differs = then.stopped_at.is_none().then_some(differs);
    let orphans = Some(then.orphans()).filter(|count| differs.is_some() && *count != baseline.orphans());
    Some(Counterfactual { what, edits, headline: then.headline, differs, orphans })
}

fn faults(run: &Run) -> impl Iterator<Item = Change> {
    run.topology.faults.iter().map(|fault| {
        let path = format!("fault.{}.enabled", fault.id);
        (format!("without {}", fault.noun()), vec![(path, "false".to_owned())])
    })
}

fn of_protection(protection: Protection) -> Change {
    let edits = protection.changes.into_iter().map(|change| (change.path, change.value));
    (format!("with {}", protection.phrase), edits.collect())
}

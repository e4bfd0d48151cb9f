//! Simulates alternatives: the scenario without each fault, and with each protection switched.

use document::{Document, FaultKey, Path, ValueChange};
use explain::words::events::Headline;
use explain::words::explanation::estimated_headline;
use judge::reruns::Reruns;
use judge::verdict::verdict_number::{Amount, VerdictNumber};

use crate::present::run::Run;

/// A changed scenario and its outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterfactual {
    /// Change in words: "without A's pause", "with billing's fence off".
    pub what: String,
    /// Change as document edits.
    pub edits: Vec<ValueChange>,
    /// Verdict of the changed scenario.
    pub headline: Headline,
    /// Numbers of the verdict that differ; `None` if the simulation stopped before its end.
    pub differs: Option<Vec<Difference>>,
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
    let mut reruns = Reruns::new();
    let protections = document
        .protections(&baseline.scenario)
        .into_iter()
        .map(|protection| (format!("with {}", protection.phrase), protection.changes));
    // The document may have been edited since the run.
    let applies = |(_, edits): &Change| edits.iter().all(|edit| document.has_owner(&Path::parse(&edit.path)));
    let changes = faults(baseline).chain(protections).filter(applies);
    changes.filter_map(|(what, edits)| outcome(document, baseline, what, edits, &mut reruns)).collect()
}

type Change = (String, Vec<ValueChange>);

fn outcome(
    document: &Document,
    baseline: &Run,
    what: String,
    edits: Vec<ValueChange>,
    reruns: &mut Reruns,
) -> Option<Counterfactual> {
    // Changes that make the document invalid are skipped.
    let trial = reruns.run_edited(document, edits.iter().map(|edit| (&edit.path, &edit.value)))?;
    let Some(then) = trial.result() else {
        return Some(Counterfactual { what, edits, headline: Headline::stopped(trial.now()), differs: None });
    };
    let assessor = then.assessor();
    let numbers = VerdictNumber::ALL.iter().map(|number| Difference {
        number: *number,
        now: number.of(&baseline.verdict),
        then: number.of(&assessor.verdict),
    });
    let differs = Some(numbers.filter(|difference| difference.now != difference.then).collect());
    Some(Counterfactual { what, edits, headline: estimated_headline(&assessor), differs })
}

fn faults(run: &Run) -> impl Iterator<Item = Change> {
    run.topology.faults.iter().map(|fault| {
        let path = Path::fault(&fault.id, FaultKey::ENABLED);
        (format!("without {}", fault.noun()), vec![ValueChange::new(path, "false")])
    })
}

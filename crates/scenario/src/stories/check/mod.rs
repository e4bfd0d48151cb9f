//! Checks documents: simulates each document and its variants, and compares the outcome with the
//! expectations and the lesson.

mod damage;
pub mod expect;
pub mod lint;

use document::model::{EventKind, Scenario};
use document::{Document, Problem, Problems};
use explain::words::events;
use judge::world::recording;
use judge::world::topology::PlannedFault;

use crate::present::run::{Run, simulate};
use crate::stories::check::expect::Outcome;
use crate::stories::lesson;

/// A document with one of its variants applied, or as written.
#[derive(Clone, Debug)]
pub struct Case {
    /// Name of the variant; `None` for the document as written.
    pub variant: Option<String>,
    /// The document with the variant applied.
    pub document: Document,
    pub scenario: Scenario,
    /// Keys that have no effect in this scenario.
    pub unused: Vec<Problem>,
}

/// Returns the document and each of its variants, in the document's order.
///
/// # Errors
///
/// Returns the problems of each case that cannot be simulated. If the document itself is invalid,
/// only its own problems are returned: the variants would repeat them.
pub fn cases(document: &Document) -> Result<Vec<Case>, Vec<(Option<String>, Problems)>> {
    let case = |document: Document, variant| {
        let scenario = valid(&document)?;
        let unused = document.unused(&scenario);
        Ok::<_, Problems>(Case { variant, document, scenario, unused })
    };
    let written = case(document.clone(), None).map_err(|problems| vec![(None, problems)])?;
    // A variant can lack processes and faults of the recording.
    recording::check(&written.scenario).map_err(|invalid| vec![(None, invalid.problem(document).into())])?;
    let (mut cases, mut unplayable) = (vec![written], Vec::new());
    for (variant, _) in document.variants() {
        let changed = document.with_variant(&variant);
        match changed.and_then(|changed| case(changed, Some(variant.clone()))) {
            Ok(case) => cases.push(case),
            Err(problems) => unplayable.push((Some(variant), problems)),
        }
    }
    if unplayable.is_empty() { Ok(cases) } else { Err(unplayable) }
}

/// Reads a document, and checks the ranges of its expectations.
pub(crate) fn valid(document: &Document) -> Result<Scenario, Problems> {
    let scenario = document.scenario()?;
    document.check_ranges(&scenario)?;
    Ok(scenario)
}

/// Flattens the problems of several variants into one list.
pub fn problems(unplayable: Vec<(Option<String>, Problems)>) -> Vec<(Option<String>, Problem)> {
    let of_one = |(variant, problems): (Option<String>, Problems)| {
        problems.0.into_iter().map(move |problem| (variant.clone(), problem))
    };
    unplayable.into_iter().flat_map(of_one).collect()
}

/// Returns the faults that did nothing. Returns none if the document expects a missed fault.
pub(crate) fn missed(run: &Run) -> Vec<(&PlannedFault, String)> {
    let mut events = run.scenario.expect.iter().filter_map(|expect| expect.event.as_ref());
    if events.any(|event| event.kind == Some(EventKind::FaultSkipped)) {
        return Vec::new();
    }
    events::missed(&run.facts, &run.topology).collect()
}

impl Case {
    /// Simulates the case and returns the result of each expectation, except those for a range of
    /// values. A fault that did nothing counts as a failure: without that fault, the expectations
    /// could hold for the wrong reason.
    pub fn check_expectations(&self) -> Vec<Outcome> {
        let run = simulate(&self.scenario);
        let mut outcomes = expect::check_expectations(&run);
        outcomes.extend(lesson::check_expectations(&run, self.variant.as_deref()));
        outcomes.extend(lesson::check_tasks(&run, &self.document, self.variant.as_deref()));
        let missed = missed(&run).into_iter();
        outcomes.extend(missed.map(|(fault, got)| Outcome {
            what: format!("fault {} takes effect", fault.id),
            got,
            ..Outcome::default()
        }));
        outcomes
    }
}

//! The changes that the tab Fixes has without a search for remedies: those for risky settings, the scenario without each fault,
//! and with each protection switched, where that has another outcome.

use document::lint::Finding;
use document::model::Scenario;
use document::{Document, Owner, Path, ValueChange};
use scenario::simulate;
use scenario::why::{Counterfactual, Difference, otherwise};

use super::task::OtherChange;
use crate::state::changes::change_phrases;
use crate::state::sentences::in_page_words;

pub(super) fn rows(document: &Document, scenario: &Scenario) -> Vec<OtherChange> {
    let mut alternatives: Vec<OtherChange> = otherwise(document, &simulate(scenario))
        .into_iter()
        .filter(|other| other.differs.as_ref().is_none_or(|numbers| !numbers.is_empty()))
        .map(|other| alternative(document, other))
        .collect();
    let mut rows = Vec::new();
    for finding in risks(document, scenario) {
        let edits: Vec<_> =
            finding.fix.iter().map(|change| (change.path.clone(), change.value.clone())).collect();
        let mut row = row(document, name_of(document, &finding.fix), &edits);
        if let Some(same) = alternatives.iter().position(|other| other.document == row.document) {
            row = alternatives.remove(same);
        }
        rows.push(OtherChange { risk: in_page_words(&finding.problem.message), ..row });
    }
    rows.extend(alternatives);
    rows
}

/// Names the fix for a risky setting.
fn name_of(document: &Document, fix: &[ValueChange]) -> String {
    let phrases = document.edited(fix).map(|fixed| change_phrases(document, &fixed)).unwrap_or_default();
    if phrases.is_empty() { "a risk without a ready fix".to_owned() } else { phrases.join(". ") }
}

/// Returns the findings of the linter, once for equal workers.
fn risks(document: &Document, scenario: &Scenario) -> Vec<Finding> {
    let is_of_copy = |finding: &Finding| {
        let path = Path::parse(&finding.problem.path);
        path.name_of(Owner::Worker).is_some_and(|worker| document.original_of(worker).is_some())
    };
    let mut risks: Vec<Finding> = Vec::new();
    for finding in document.lint(scenario) {
        if !is_of_copy(&finding) || risks.iter().all(|known| known.rule != finding.rule) {
            risks.push(finding);
        }
    }
    risks
}

fn alternative(document: &Document, other: Counterfactual) -> OtherChange {
    let tell = |differs: &Difference| {
        format!("{} {} → {}", differs.number.label(), differs.now.text(), differs.then.text())
    };
    let numbers = other.differs.iter().flatten().map(tell).collect::<Vec<_>>().join("; ");
    let effect = other.headline.sentence;
    OtherChange { effect, numbers, ..row(document, other.what, &other.edits) }
}

fn row(document: &Document, name: String, edits: &[(String, String)]) -> OtherChange {
    let mut changed = document.clone();
    let is_change = !edits.is_empty() && edits.iter().all(|(path, value)| changed.set(path, value).is_ok());
    OtherChange {
        name,
        document: if is_change { changed.to_toml() } else { String::new() },
        ..OtherChange::default()
    }
}

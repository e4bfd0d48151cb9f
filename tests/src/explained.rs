//! Explained runs and their text.

use std::fmt::Write as _;

use scenario::{Run, simulate};

use crate::cases;
use crate::documents::in_folder;

/// Returns the runs of all stories and variants, and of each incident as reported and fixed, with their names.
pub fn runs() -> Vec<(String, Run)> {
    let mut documents: Vec<_> = cases().into_iter().map(|case| (case.name(), case.document)).collect();
    for (name, reported) in in_folder("cases") {
        let fixed = reported.with_variant("fixed").unwrap();
        documents.extend([(name.clone(), reported), (format!("{name}/fixed"), fixed)]);
    }
    documents
        .into_iter()
        .map(|(name, document)| (name, simulate(&document.scenario().unwrap()).explained()))
        .collect()
}

/// Returns all sentences of a run's explanation.
pub fn text_of(run: &Run) -> String {
    let focus = &run.focus;
    let lines = [&focus.summary, &focus.cause].into_iter().chain(&focus.availability);
    let mut text: String = lines.filter(|line| !line.is_empty()).map(|line| line.clone() + "\n").collect();
    for (length, reason) in focus.wait_totals() {
        writeln!(text, "  {}: {reason}", document::text::rounded_length(length)).unwrap();
    }
    for (step, number) in focus.steps.iter().zip(1..) {
        writeln!(text, "  {number}. {}", step.text).unwrap();
    }
    for effect in &focus.faults {
        let mark = effect.difference.as_ref().map(|mark| format!(" [{}, {}]", mark.at, mark.text));
        writeln!(text, "  - {}{}", effect.text, mark.unwrap_or_default()).unwrap();
    }
    text
}

pub fn numbers(text: &str) -> Vec<u64> {
    text.split(' ').filter_map(|word| word.parse().ok()).collect()
}

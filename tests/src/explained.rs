//! Explained runs and their text.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use scenario::{Run, simulate};

use crate::{cases, parsed};

/// Returns the runs of all stories and variants, and of each incident as reported and fixed, with their names.
pub fn runs() -> Vec<(String, Run)> {
    let mut documents: Vec<_> = cases().into_iter().map(|case| (case.name(), case.document)).collect();
    let incidents = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("cases")).unwrap();
    let mut files: Vec<_> = incidents.map(|file| file.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "toml"));
    files.sort();
    for file in files {
        let name = file.file_stem().unwrap().display();
        let reported = parsed(&fs::read_to_string(&file).unwrap());
        let fixed = reported.with_variant("fixed").unwrap();
        documents.extend([(name.to_string(), reported), (format!("{name}/fixed"), fixed)]);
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

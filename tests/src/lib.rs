//! Shared code of the tests and benchmarks: the built-in scenarios with their variants, golden
//! files, bare Raft clusters, and what both the quick and the slow tests use.

pub mod benchmarks;
pub mod cluster;
#[cfg(not(target_arch = "wasm32"))]
pub mod documents;
#[cfg(not(target_arch = "wasm32"))]
pub mod explained;
#[cfg(not(target_arch = "wasm32"))]
pub mod folders;
#[cfg(not(target_arch = "wasm32"))]
pub mod golden;
#[cfg(not(target_arch = "wasm32"))]
pub mod layouts;
#[cfg(not(target_arch = "wasm32"))]
pub mod listings;
#[cfg(not(target_arch = "wasm32"))]
pub mod markup;
#[cfg(not(target_arch = "wasm32"))]
pub mod remedies;
pub mod summary;
#[cfg(not(target_arch = "wasm32"))]
pub mod sweeps;

use std::sync::LazyLock;

use document::Document;
use scenario::{Run, simulate, stories, story};

/// A built-in scenario, as written or with a variant.
#[derive(Clone, Debug)]
pub struct ScenarioCase {
    /// Name of the scenario.
    pub story: &'static str,
    /// Name of the variant.
    pub variant: Option<String>,
    /// Document with the variant applied.
    pub document: Document,
}

/// Returns all built-in scenarios and their variants.
pub fn cases() -> Vec<ScenarioCase> {
    static CASES: LazyLock<Vec<ScenarioCase>> = LazyLock::new(parsed_cases);
    CASES.clone()
}

fn parsed_cases() -> Vec<ScenarioCase> {
    let mut cases = Vec::new();
    for story in stories() {
        let document = parsed(story.text);
        let variants = document.variants();
        cases.push(ScenarioCase { story: story.name, variant: None, document });
        cases.extend(variants.into_iter().map(|(variant, _)| case(story.name, Some(&variant))));
    }
    cases
}

/// Returns a built-in scenario by name, optionally with a variant.
pub fn case(name: &str, variant: Option<&str>) -> ScenarioCase {
    let story = story(name).unwrap_or_else(|| panic!("unknown scenario `{name}`"));
    let mut document = parsed(story.text);
    if let Some(variant) = variant {
        document = document.with_variant(variant).unwrap_or_else(|problems| panic!("{problems}"));
    }
    ScenarioCase { story: story.name, variant: variant.map(str::to_owned), document }
}

/// Runs a built-in scenario with a variant and with edits, like `--set` or a drag on the page.
pub fn played(name: &str, variant: Option<&str>, edits: &[(&str, &str)]) -> Run {
    let mut case = case(name, variant);
    for (path, value) in edits {
        case.document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
    }
    case.run()
}

/// Returns the digests of all scenarios' traces, one per line.
pub fn digests() -> String {
    cases().iter().map(|case| format!("{} {}\n", case.run().digest(), case.name())).collect()
}

/// Runs a document given as text.
pub fn run_text(text: &str) -> Run {
    simulate(&parsed(text).scenario().unwrap_or_else(|problems| panic!("{problems}")))
}

fn parsed(text: &str) -> Document {
    Document::parse(text).unwrap_or_else(|problems| panic!("{problems}"))
}

impl ScenarioCase {
    /// Returns the name, such as `billing` or `billing/unfenced`.
    pub fn name(&self) -> String {
        match &self.variant {
            Some(variant) => format!("{}/{variant}", self.story),
            None => self.story.to_owned(),
        }
    }

    /// Runs the scenario.
    pub fn run(&self) -> Run {
        let scenario =
            self.document.scenario().unwrap_or_else(|problems| panic!("{}: {problems}", self.name()));
        simulate(&scenario)
    }
}

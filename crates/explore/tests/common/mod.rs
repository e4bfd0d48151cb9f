//! Documents and runs of the quick and the slow tests.

use document::Document;
use scenario::{Run, simulate};

/// Returns a job of 2 s whose lease is as long as the run.
pub(crate) fn nightly() -> Document {
    Document::parse(include_str!("../../../../tests/answers/pause-outlasts-run.toml")).unwrap()
}

pub(crate) fn without_store() -> Document {
    let text = r#"
        version = 1
        title = "No store"
        duration = "30s"
        lock = { kind = "redis", ttl = "30s" }
        worker = [
          { name = "A", on_lock_loss = "ignore", program = [{ acquire = "job" }, { repeat = 50, steps = [{ work = "1s" }] }, { release = "job" }] },
          { name = "B", extends = "A", start = "1s" },
        ]
        fault = [{ id = "gc", kind = "pause", on = "A", at = "1s", for = "60s" }]
    "#;
    Document::parse(text).unwrap()
}

pub(crate) fn story(name: &str, changes: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(scenario::story(name).unwrap().text).unwrap();
    changes.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

pub(crate) fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap())
}

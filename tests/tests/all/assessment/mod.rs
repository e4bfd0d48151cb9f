//! The assessment of a run, and what searches conclude from it.

mod answers;
mod causes;
mod judgement;
pub(crate) mod laws;
mod laws_of_causes;

use std::path::Path;

use document::Document;

/// Returns a document of `tests/answers` or a story, with changes.
pub(crate) fn document(name: &str, changes: &[(&str, &str)]) -> Document {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("answers/{name}.toml"));
    let text = scenario::story(name)
        .map_or_else(|| std::fs::read_to_string(file).unwrap(), |story| story.text.to_owned());
    let mut document = Document::parse(&text).unwrap();
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    document
}

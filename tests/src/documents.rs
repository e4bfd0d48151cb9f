//! Documents that tests start from.

use std::path::Path;

use document::Document;
use document::new_document::{LockChoice, STORES, System, Workload};

/// Returns a document of `tests/answers` or a story, with changes.
pub fn document(name: &str, changes: &[(&str, &str)]) -> Document {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("answers/{name}.toml"));
    let text = scenario::story(name)
        .map_or_else(|| std::fs::read_to_string(file).unwrap(), |story| story.text.to_owned());
    changed(Document::parse(&text).unwrap(), changes)
}

/// Returns the documents in a folder of `tests`, in order, each with the name of its file without the extension.
pub fn in_folder(folder: &str) -> Vec<(String, Document)> {
    let mut paths = crate::folders::entries(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).unwrap();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "toml"));
    paths.iter().map(|path| (path.file_stem().unwrap().display().to_string(), of_file(path))).collect()
}

/// Returns a document of `tests/all/explanation/agreement`, with changes.
pub fn of_explanation(name: &str, changes: &[(&str, &str)]) -> Document {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/all/explanation/agreement");
    changed(of_file(&folder.join(format!("{name}.toml"))), changes)
}

pub fn of_file(path: &Path) -> Document {
    crate::parsed(&std::fs::read_to_string(path).unwrap())
}

/// Returns the document of a text that has no version and no title, with changes.
pub fn untitled(text: &str, changes: &[(&str, &str)]) -> Document {
    changed(Document::parse(&format!("version = 1\ntitle = \"t\"\n{text}")).unwrap(), changes)
}

/// Returns three workers whose programs have no release, and end after the scenario. A takeover misses the default
/// `takeover_goal` of 10 s, but not that of a longer duration.
pub fn leaders_that_outlast_the_scenario() -> Document {
    let text = r#"
        duration = "20s"
        lock = { kind = "etcd", ttl = "12s" }
        store = [{ name = "data", kind = "fenced-row" }]
        fault = [{ id = "f", kind = "crash", on = "A", at = "18s" }]
        [[worker]]
        name = "A"
        program = [{ acquire = "job" }, { claim = "data" }, { items = 40, steps = [{ work = "1s" }, { write = "data" }] }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
        [[worker]]
        name = "C"
        extends = "A"
        start = "2s"
    "#;
    untitled(text, &[])
}

/// Returns the document of a client library's preset, with changes.
pub fn preset(name: &str, changes: &[(&str, &str)]) -> Document {
    changed(explore::preset(name).unwrap(), changes)
}

/// Returns a document of `fencepost new`, with changes. `store` is a part of the store's title.
pub fn new(workload: Workload, lock: &str, store: &str, changes: &[(&str, &str)]) -> Document {
    let mut system = System::new(workload);
    system.lock = LockChoice::named(lock).unwrap();
    system.store = STORES.iter().find(|known| known.title.contains(store)).unwrap();
    changed(system.document().unwrap(), changes)
}

pub fn changed(mut document: Document, changes: &[(&str, &str)]) -> Document {
    for (path, value) in changes {
        document.set(path, value).unwrap();
    }
    document
}

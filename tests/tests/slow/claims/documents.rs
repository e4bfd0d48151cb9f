//! The documents whose claims are attacked.

use std::fs;
use std::path::Path;

use document::Document;

use super::generated;

/// A document with a name such as `presets/redis`.
pub(super) type Named = (String, Document);

fn in_folder(source: &str, folder: &str) -> Vec<Named> {
    let entries = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).unwrap();
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "toml"));
    paths.sort();
    let name = |path: &Path| format!("{source}/{}", path.file_stem().unwrap().to_string_lossy());
    paths.iter().map(|path| (name(path), of_file(path))).collect()
}

pub(super) fn of_file(path: &Path) -> Document {
    Document::parse(&fs::read_to_string(path).unwrap()).unwrap()
}

/// Returns documents about which it is easy to claim too much.
pub(super) fn inputs() -> Vec<Named> {
    in_folder("inputs", "tests/slow/claims/inputs")
}

pub(super) fn cases() -> Vec<Named> {
    in_folder("cases", "cases")
}

pub(super) fn stories() -> Vec<Named> {
    let stories = scenario::stories().iter();
    stories.map(|story| (format!("stories/{}", story.name), Document::parse(story.text).unwrap())).collect()
}

pub(super) fn presets() -> Vec<Named> {
    explore::presets()
        .into_iter()
        .map(|name| (format!("presets/{name}"), explore::preset(name).unwrap()))
        .collect()
}

pub(super) fn generated_name(seed: u64) -> String {
    format!("generated/{seed}")
}

pub(super) fn generated(seeds: impl Iterator<Item = u64>) -> Vec<Named> {
    seeds.map(|seed| (generated_name(seed), generated::document(seed))).collect()
}

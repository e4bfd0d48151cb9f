//! Reads the files in `tests/released`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::root;

pub(crate) fn releases() -> [PathBuf; 10] {
    [
        "b2d82aa", "f2a0024", "a67416d", "0bcccf22", "f6b1ee8b", "7034d8b4", "f4262545", "0562c3a0",
        "3a7c049d", "331be150",
    ]
    .map(|commit| root().join("tests/released").join(commit))
}

pub(crate) fn read(release: &Path, file: &str) -> String {
    fs::read_to_string(release.join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// Returns the names of the fields that each command of a release printed.
pub(crate) fn released_fields(release: &Path) -> BTreeMap<String, Vec<String>> {
    serde_json::from_str(&read(release, "fields.json")).unwrap()
}

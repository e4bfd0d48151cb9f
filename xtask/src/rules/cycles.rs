//! Checks that the modules of a layer do not import each other in a cycle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::Result;

use super::Violation;
use super::layers::first_name;
use super::sources::{self, Source};

/// Source folders of crates, each with one of its layers.
const LAYERS: [(&str, &str); 2] = [("crates/explore/src", "kit"), ("crates/explore/src", "questions")];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for (source, layer) in LAYERS {
        let folder = format!("{source}/{layer}");
        let modules = in_cycles(&sources::below(root, &folder, &["rs"])?, &folder, layer);
        if !modules.is_empty() {
            let what = format!("import cycle among these modules: {}", modules.join(", "));
            violations.push(Violation { file: folder, line: None, what });
        }
    }
    Ok(violations)
}

/// Returns the modules that lie on a cycle, or between two.
fn in_cycles(sources: &[Source], folder: &str, layer: &str) -> Vec<String> {
    let mut imports: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for Source { path, text } in sources {
        let path = &path[folder.len()..];
        let module = first_name(&path[1..]);
        let relative = "super::".repeat(path.trim_end_matches("/mod.rs").matches('/').count().max(1));
        let lines = text.lines().take_while(|line| *line != "mod tests {");
        for line in lines.filter(|line| !line.trim_start().starts_with("//")) {
            for prefix in [&format!("crate::{layer}::"), &relative] {
                let used = line.split(prefix).skip(1).map(first_name);
                imports.entry(module).or_default().extend(used.filter(|used| *used != module));
            }
        }
    }
    let is_on_path = |module: &str, imports: &BTreeMap<&str, BTreeSet<&str>>| {
        imports[module].iter().any(|used| imports.contains_key(used))
            && imports.values().any(|used| used.contains(module))
    };
    while let Some(end) = imports.keys().copied().find(|module| !is_on_path(module, &imports)) {
        imports.remove(end);
    }
    imports.into_keys().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(files: &[(&str, &str)]) -> Vec<String> {
        let source =
            |(path, text): &(&str, &str)| Source { path: format!("kit/{path}"), text: (*text).to_owned() };
        in_cycles(&files.iter().map(source).collect::<Vec<_>>(), "kit", "kit")
    }

    #[test]
    fn a_cycle_is_found_through_absolute_and_relative_paths() {
        let files = [
            ("a.rs", "use super::b::B;"),
            ("b/inner.rs", "use crate::kit::c::C;"),
            ("c/inner.rs", "use super::super::a::A;\nuse crate::kit::leaf::Leaf;"),
            ("leaf.rs", "use std::fmt;"),
            ("user.rs", "use super::a::A;"),
        ];
        assert_eq!(found(&files), ["a", "b", "c"]);
        assert_eq!(found(&files[1..]), [""; 0]);
    }

    #[test]
    fn comments_tests_and_inner_modules_make_no_cycle() {
        let files = [
            ("a.rs", "use super::b::B;"),
            (
                "b/inner.rs",
                "use super::a::A;\n/// See [`crate::kit::a`].\nmod tests {\nuse crate::kit::a::A;",
            ),
        ];
        assert_eq!(found(&files), [""; 0]);
    }
}

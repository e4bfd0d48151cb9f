//! Checks that each layer of a crate's code uses only the layers below it.

use std::path::Path;

use anyhow::Result;

use super::Violation;
use super::sources::{self, Source};

/// Folders, each with its layers from the lowest to the highest. Spaces separate the modules of one layer.
const FOLDERS: [(&str, &[&str]); 9] = [
    ("web/src", &["ui", "state", "browser", "timeline", "charts", "panels", "app", "figure"]),
    (
        "crates/live/src",
        &["machine", "connection", "recording", "backend", "faults", "worker", "run", "command"],
    ),
    ("crates/format/src", &["base", "syntax", "read values", "advice check schema"]),
    ("crates/document/src", &["model product", "check", "document edit upgrade", "advice text schema"]),
    ("crates/explore/src", &["kit", "questions", "wording"]),
    ("crates/judge/src", &["world", "assessment cancel facts logs peers reruns trial verdict"]),
    (
        "crates/explain/src",
        &[
            "account candidates circumstance clock_use clocks comparison course deciding_clock explainer framing \
             leaders outage outcome outlook overlaps quotation readings reduce roles steps trials wait",
            "words",
        ],
    ),
    ("crates/scenario/src", &["present", "stories"]),
    (
        "crates/timeline/src",
        &["model", "placement", "lanes", "build", "pointer", "paint", "schedule", "now", "svg"],
    ),
];
/// Entry points and tests, which may use every layer.
const ABOVE_ALL: [&str; 6] = ["lib", "main", "bin", "component_tests", "tests", "fixture"];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for folder in FOLDERS {
        let sources = sources::below(root, folder.0, &["rs"])?;
        violations.extend(sources.iter().flat_map(|source| violations_in(source, folder)));
    }
    Ok(violations)
}

fn violations_in(source: &Source, (folder, layers): (&str, &[&str])) -> Vec<Violation> {
    let violation = |line, what| Violation { file: source.path.clone(), line, what };
    let module = first_name(&source.path[folder.len() + 1..]);
    let rank_of = |module: &str| layers.iter().position(|layer| layer.split(' ').any(|own| own == module));
    let Some(rank) = rank_of(module) else {
        let what = "module without a layer; move it, or add it to FOLDERS in xtask/src/rules/layers.rs";
        return Vec::from_iter((!ABOVE_ALL.contains(&module)).then(|| violation(None, what.to_owned())));
    };
    let mut violations = Vec::new();
    let depth = source.path[folder.len()..].trim_end_matches("/mod.rs").matches('/').count();
    let relative_root = "super::".repeat(depth);
    let lines = source.text.lines().enumerate().take_while(|(_, line)| *line != "mod tests {");
    for (index, line) in lines.filter(|(_, line)| !line.trim_start().starts_with("//")) {
        for used in line.replace(&relative_root, "crate::").split("crate::").skip(1).map(first_name) {
            let what = match rank_of(used) {
                // A group or a re-export would hide its layers from this check.
                None => "import from each layer by its name, in a line of its own".to_owned(),
                Some(higher) if higher > rank => format!("`{module}` must not use `{used}`"),
                Some(_) => continue,
            };
            violations.push(violation(Some(index + 1), what));
        }
    }
    violations
}

pub(super) fn first_name(path: &str) -> &str {
    path.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(path: &str, text: &str) -> Vec<String> {
        let source = Source { path: format!("web/src/{path}"), text: text.to_owned() };
        violations_in(&source, FOLDERS[0]).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_layer_uses_only_itself_and_those_below() {
        let text = "use crate::ui::menu;\nuse crate::state::tab;\nlet x = crate::panels::x();";
        assert_eq!(found("state/zoom.rs", text), ["web/src/state/zoom.rs:3: `state` must not use `panels`"]);
        assert_eq!(found("app.rs", text).len(), 0);
        assert_eq!(found("ui/menu.rs", "use crate::{app, ui};").len(), 1);
        assert_eq!(found("ui/menu.rs", "use crate::App;\n/// See [`App`](crate::App).").len(), 1);
    }

    #[test]
    fn a_relative_path_to_the_root_hides_nothing() {
        assert_eq!(found("ui/mod.rs", "use super::App;").len(), 1);
        assert_eq!(found("ui/menu.rs", "use super::super::state::tab;").len(), 1);
        assert_eq!(found("ui/menu/item.rs", "use super::super::timer;").len(), 0);
    }

    #[test]
    fn every_module_has_a_layer() {
        assert_eq!(found("helpers.rs", "").len(), 1);
        assert_eq!(found("lib.rs", "use crate::app;").len(), 0);
    }
}

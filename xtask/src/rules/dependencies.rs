//! Checks the allowed dependencies between the crates of the workspace. Tests, xtask and
//! dev-dependencies are exempt, because they are not shipped.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use toml::{Table, Value};

use super::Violation;

/// A crate, its folder, and the crates of the workspace on which it may depend.
struct Layer {
    name: &'static str,
    dir: &'static str,
    below: &'static [&'static str],
}

const LAYERS: [Layer; 22] = [
    Layer { name: "kernel", dir: "crates/kernel", below: &["derive"] },
    Layer { name: "raft", dir: "crates/raft", below: &["kernel"] },
    Layer { name: "locks", dir: "crates/locks", below: &["kernel", "format", "raft"] },
    Layer { name: "stores", dir: "crates/stores", below: &["kernel", "format"] },
    Layer { name: "actors", dir: "crates/actors", below: &["kernel", "raft", "locks", "stores"] },
    Layer { name: "derive", dir: "crates/derive", below: &[] },
    Layer { name: "format", dir: "crates/format", below: &["derive", "kernel"] },
    Layer {
        name: "document",
        dir: "crates/document",
        below: &["derive", "kernel", "format", "locks", "stores", "actors"],
    },
    Layer {
        name: "judge",
        dir: "crates/judge",
        below: &["kernel", "raft", "locks", "stores", "actors", "document"],
    },
    Layer {
        name: "explain",
        dir: "crates/explain",
        below: &["kernel", "locks", "stores", "actors", "document", "judge"],
    },
    Layer {
        name: "scenario",
        dir: "crates/scenario",
        below: &["kernel", "format", "raft", "locks", "stores", "actors", "document", "judge", "explain"],
    },
    Layer { name: "explore", dir: "crates/explore", below: &["kernel", "document", "scenario"] },
    Layer { name: "timeline", dir: "crates/timeline", below: &["kernel", "actors", "document", "scenario"] },
    Layer {
        name: "figure",
        dir: "crates/figure",
        below: &["kernel", "document", "scenario", "explore", "timeline"],
    },
    Layer {
        name: "editor",
        dir: "crates/editor",
        below: &["kernel", "document", "scenario", "explore", "timeline"],
    },
    Layer { name: "import", dir: "crates/import", below: &["kernel", "document", "scenario"] },
    Layer { name: "files", dir: "crates/files", below: &["document"] },
    Layer {
        name: "cli",
        dir: "crates/cli",
        below: &["kernel", "document", "scenario", "explore", "timeline", "figure", "import", "files"],
    },
    Layer { name: "servers", dir: "crates/servers", below: &[] },
    Layer {
        name: "live",
        dir: "crates/live",
        below: &[
            "kernel", "locks", "stores", "actors", "document", "scenario", "explore", "timeline", "servers",
            "files",
        ],
    },
    Layer {
        name: "headless",
        dir: "crates/headless",
        below: &["document", "scenario", "explore", "timeline", "figure", "import"],
    },
    Layer {
        name: "web",
        dir: "web",
        below: &["kernel", "document", "scenario", "explore", "timeline", "figure", "editor", "import"],
    },
];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for layer in &LAYERS {
        let file = format!("{}/Cargo.toml", layer.dir);
        // A layer can be planned and not exist yet.
        let Ok(text) = fs::read_to_string(root.join(&file)) else {
            continue;
        };
        violations.extend(violations_in(layer, &file, &text).with_context(|| format!("in {file}"))?);
    }
    violations.extend(unlisted_crates(root)?);
    Ok(violations)
}

fn violations_in(layer: &Layer, file: &str, text: &str) -> Result<Vec<Violation>> {
    let manifest: Table = text.parse()?;
    let ours = dependencies(&manifest).into_iter().filter_map(|name| our_crate(&name));
    Ok(ours
        .filter(|name| !layer.below.contains(name))
        .map(|name| Violation {
            file: file.to_owned(),
            line: None,
            what: format!("`{}` must not depend on `{name}`", layer.name),
        })
        .collect())
}

/// Returns the package names in `[dependencies]` and `[target.*.dependencies]`.
fn dependencies(manifest: &Table) -> Vec<String> {
    let of_targets = manifest
        .get("target")
        .and_then(Value::as_table)
        .into_iter()
        .flat_map(Table::values)
        .filter_map(Value::as_table);
    std::iter::once(manifest)
        .chain(of_targets)
        .filter_map(|table| table.get("dependencies")?.as_table())
        .flatten()
        .map(|(key, value)| match value.get("package").and_then(Value::as_str) {
            Some(package) => package.to_owned(),
            None => key.clone(),
        })
        .collect()
}

/// Returns the short name of a crate of the workspace: `kernel` for `fencepost-kernel` or `kernel`.
fn our_crate(name: &str) -> Option<&'static str> {
    let short = name.strip_prefix("fencepost-").unwrap_or(name);
    LAYERS.iter().map(|layer| layer.name).find(|known| *known == short)
}

/// Reports crates that are missing from [`LAYERS`], because nothing would check their dependencies.
fn unlisted_crates(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for path in crate::folder::entries(root.join("crates"))? {
        let name = path.file_name().unwrap_or_default().display();
        if !LAYERS.iter().any(|layer| layer.dir == format!("crates/{name}")) {
            violations.push(Violation {
                file: format!("crates/{name}"),
                line: None,
                what: "crate without a layer; add it to LAYERS in xtask/src/rules/dependencies.rs".into(),
            });
        }
    }
    Ok(violations)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(layer: &Layer, text: &str) -> Vec<String> {
        violations_in(layer, "Cargo.toml", text)
            .unwrap()
            .into_iter()
            .map(|violation| violation.what)
            .collect()
    }

    #[test]
    fn arrows_run_one_way() {
        let kernel = &LAYERS[0];
        assert_eq!(
            names(kernel, "[dependencies]\nlocks.workspace = true"),
            ["`kernel` must not depend on `locks`"]
        );
        assert_eq!(
            names(kernel, "[dependencies]\nx = { package = \"fencepost-raft\", path = \"../raft\" }").len(),
            1
        );
        assert_eq!(names(kernel, "[target.'cfg(unix)'.dependencies]\nstores.workspace = true").len(), 1);
        assert_eq!(
            names(kernel, "[dependencies]\nserde = \"1\"\n[dev-dependencies]\nlocks.workspace = true").len(),
            0
        );
    }

    #[test]
    fn what_is_below_may_be_used() {
        let raft = &LAYERS[1];
        assert_eq!(names(raft, "[dependencies]\nkernel.workspace = true").len(), 0);
    }
}

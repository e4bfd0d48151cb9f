//! Packages the published crates.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result};
use serde::Deserialize;

use crate::folder;
use crate::process::{Output, Program};
use crate::project::Project;

/// The output of `cargo metadata`.
#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    /// Registries that may have the crate; all by default, and none with `publish = false`.
    publish: Option<Vec<String>>,
}

/// Creates the archives of the published crates and returns their paths. Does not build the crates:
/// `cargo publish --dry-run --workspace` would, but takes minutes and needs the registry.
pub(crate) fn package(project: &Project) -> Result<Vec<PathBuf>> {
    let archives = project.target().join("package");
    // Removes the archives of earlier versions.
    folder::empty(&archives)?;
    Program::new("cargo")
        .args(["package", "--quiet", "--workspace", "--no-verify", "--offline", "--allow-dirty"])
        .args(unpublished(project)?.iter().flat_map(|name| ["--exclude", name]))
        .dir(&project.root)
        .env("CARGO_TARGET_DIR", project.target())
        .deadline_secs(600)
        .output(Output::Inherited)
        .succeed()
        .context("cannot package the crates")?;
    let mut files = Vec::new();
    for entry in fs::read_dir(&archives)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "crate") {
            files.push(path);
        }
    }
    Ok(files)
}

/// Returns the crates with `publish = false`, which `cargo package --workspace` would pack too.
fn unpublished(project: &Project) -> Result<Vec<String>> {
    let text = Program::new("cargo")
        .args(["metadata", "--quiet", "--no-deps", "--offline", "--format-version=1"])
        .dir(&project.root)
        .succeed()?;
    let metadata: Metadata =
        serde_json::from_str(&text).context("cannot read the output of `cargo metadata`")?;
    let is_unpublished = |package: &Package| package.publish.as_ref().is_some_and(Vec::is_empty);
    Ok(metadata.packages.into_iter().filter(is_unpublished).map(|package| package.name).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manifests_name_the_unpublished_crates() {
        let mut names = unpublished(&Project::here(false).unwrap()).unwrap();
        names.sort();
        assert_eq!(
            names,
            ["conformance", "editor", "headless", "tests", "web", "xtask"]
                .map(|name| format!("fencepost-{name}"))
        );
    }
}

//! Packages the published crates.

use std::path::PathBuf;

use anyhow::{Context as _, Result};
use serde::Deserialize;

use crate::folder;
use crate::process::Output;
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
    project
        .cargo(&["package", "--quiet", "--workspace", "--no-verify", "--offline", "--allow-dirty"])
        .args(unpublished(project)?.iter().flat_map(|name| ["--exclude", name]))
        .env("CARGO_TARGET_DIR", project.target())
        .output(Output::Inherited)
        .succeed()
        .context("cannot package the crates")?;
    let mut files = folder::entries(&archives)?;
    files.retain(|path| path.extension().is_some_and(|extension| extension == "crate"));
    Ok(files)
}

/// Returns the crates with `publish = false`, which `cargo package --workspace` would pack too.
fn unpublished(project: &Project) -> Result<Vec<String>> {
    let text =
        project.cargo(&["metadata", "--quiet", "--no-deps", "--offline", "--format-version=1"]).succeed()?;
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

//! Type-checks the programs of a release against the current libraries.

use std::fs;

use anyhow::{Context as _, Result};

use super::{LATEST, unpack};
use crate::process::{Output, Program};
use crate::project::Project;
use crate::workspace;

/// Releases whose programs must compile.
pub(crate) const COMMITS: [&str; 8] = [
    "a67416dfdac1404e8d41d64628040b95f0b037a7",
    "0bcccf22fbaae9699be3424080aeddba3f4a35ee",
    "f6b1ee8b848d551ba522a8760a90d58d8b459d9e",
    "7034d8b4a4c73b20386035dd4c414e34eb41fd66",
    "f4262545d7a0aacc4ea5f33208fa0056fef069c5",
    "0562c3a022d4dc51f3db12392f7b16588e190346",
    "3a7c049d57f7e140a94d2807996ffd1bdb1efb22",
    LATEST,
];
/// Folders of the release's programs, and of the files that they include.
const FOLDERS: [&str; 4] = ["crates/cli", "crates/headless", "web", "assets"];
const PACKAGES: [&str; 3] = ["fencepost-cli", "fencepost-headless", "fencepost-web"];

/// Replaces the programs in a copy of the workspace by those of the release, and checks them.
pub(crate) fn type_check(project: &Project, commit: &str) -> Result<()> {
    let home = project.target().join("released");
    let copy = workspace::copy(&project.root, &home.join("work"))?;
    for folder in FOLDERS {
        fs::remove_dir_all(copy.join(folder))?;
    }
    unpack(project, commit, &FOLDERS, &copy)?;
    Program::new("cargo")
        .args(["check", "--quiet"])
        .args(PACKAGES.iter().flat_map(|package| ["--package", package]))
        .dir(&copy)
        .env("CARGO_TARGET_DIR", home.join("target"))
        .deadline_secs(1800)
        .output(Output::Heartbeat)
        .succeed()
        .with_context(|| format!("a program of the release {commit} no longer compiles"))?;
    Ok(())
}

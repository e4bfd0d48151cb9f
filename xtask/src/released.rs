//! Type-checks the programs of a release against the current libraries.

use std::fs::{self, File};

use anyhow::{Context as _, Result};

use crate::process::{Output, Program};
use crate::project::Project;
use crate::workspace;

pub(crate) const COMMIT: &str = "a67416dfdac1404e8d41d64628040b95f0b037a7";
/// Folders of the release's programs, and of the files that they include.
const FOLDERS: [&str; 4] = ["crates/cli", "crates/headless", "web", "assets"];
const PACKAGES: [&str; 3] = ["fencepost-cli", "fencepost-headless", "fencepost-web"];

/// Returns false in a shallow clone or an archive of the sources.
pub(crate) fn is_in_history(project: &Project) -> bool {
    Program::new("git").args(["cat-file", "-e", COMMIT]).dir(&project.root).succeed().is_ok()
}

/// Replaces the programs in a copy of the workspace by those of the release, and checks them.
pub(crate) fn type_check(project: &Project) -> Result<()> {
    let home = project.target().join("released");
    let copy = workspace::copy(&project.root, &home.join("work"))?;
    for folder in FOLDERS {
        fs::remove_dir_all(copy.join(folder))?;
    }
    let archive = home.join("programs.tar");
    let git = Program::new("git").args(["archive", "--output"]).arg(&archive);
    git.arg(COMMIT).args(FOLDERS).dir(&project.root).succeed()?;
    tar::Archive::new(File::open(archive)?).unpack(&copy)?;
    Program::new("cargo")
        .args(["check", "--quiet"])
        .args(PACKAGES.iter().flat_map(|package| ["--package", package]))
        .dir(&copy)
        .env("CARGO_TARGET_DIR", home.join("target"))
        .deadline_secs(1800)
        .output(Output::Heartbeat)
        .succeed()
        .with_context(|| format!("a program of the release {COMMIT} no longer compiles"))?;
    Ok(())
}

//! Linters and type checkers for JavaScript, Python and shell scripts, from conda-forge.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result};

use super::toolbox::Installation;
use super::{Step, conda};
use crate::project::Project;

/// Pinned, because new versions bring new rules.
const PACKAGES: [&str; 5] =
    ["biome=2.4.10", "typescript=5.9.3", "ruff=0.16.9", "mypy=2.3.0", "shellcheck=0.11.0"];
/// File with the installed versions. Written last.
const MARKER: &str = "ready";

/// Variable with the folder of the programs. It is not on PATH, because it also has a Python and a Node.
pub(crate) const LINTERS_VARIABLE: &str = "FENCEPOST_LINTERS";

pub(super) fn find(project: &Project) -> Option<Installation> {
    let installed = fs::read_to_string(home(project).join(MARKER)).ok()?;
    (installed == PACKAGES.join(", "))
        .then(|| Installation::new(installed).with_env(LINTERS_VARIABLE, home(project).join("bin")))
}

pub(super) fn install(project: &Project, step: &Step) -> Result<Installation> {
    step.log("installing from conda-forge");
    let home = home(project);
    let _ = fs::remove_dir_all(&home); // Other versions, or the part that an interrupted run left.
    conda::install(&home, &PACKAGES)?;
    fs::write(home.join(MARKER), PACKAGES.join(", "))?;
    find(project).context("the installed linters are missing")
}

fn home(project: &Project) -> PathBuf {
    project.tools().join("linters")
}

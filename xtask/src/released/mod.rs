//! Checks that programs written for a release still compile. The releases come from git's history.

pub(crate) mod api;
pub(crate) mod programs;
mod public_items;

use std::fs::{self, File};
use std::path::Path;

use anyhow::Result;

use crate::process::Program;
use crate::project::Project;

/// Commit of the latest release.
pub(crate) const LATEST: &str = "331be150a45db6f086dd3b2efdf4b821ec15ac56";

/// Returns false in a shallow clone or an archive of the sources.
pub(crate) fn is_in_history(project: &Project, commit: &str) -> bool {
    Program::new("git").args(["cat-file", "-e", commit]).dir(&project.root).succeed().is_ok()
}

/// Writes these folders of a commit into an existing folder.
fn unpack(project: &Project, commit: &str, folders: &[&str], into: &Path) -> Result<()> {
    let file = into.with_extension("tar");
    let git = Program::new("git").args(["archive", "--output"]).arg(&file);
    git.arg(commit).args(folders).dir(&project.root).succeed()?;
    let mut archive = tar::Archive::new(File::open(&file)?);
    // With the time of the commit, cargo would take an earlier build of other sources as up to date.
    archive.set_preserve_mtime(false);
    archive.unpack(into)?;
    Ok(fs::remove_file(file)?)
}

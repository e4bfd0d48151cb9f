//! Packages of npm.

use std::ffi::OsStr;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::process::{Output, Program};

/// Creates a folder with these packages in `node_modules`. Takes npm and Node from the search path `path`.
pub(crate) fn install(folder: &Path, packages: &[&str], path: &OsStr) -> Result<()> {
    fs_err::create_dir_all(folder)?;
    Program::new(which::which_in("npm", Some(path), folder).context("npm not found; install Node.js")?)
        .args(["install", "--ignore-scripts", "--no-audit", "--no-fund", "--no-save", "--prefix"])
        .arg(folder)
        .args(packages)
        .env("PATH", path)
        .deadline_secs(300)
        .output(Output::Heartbeat)
        .succeed()
        .map(drop)
}

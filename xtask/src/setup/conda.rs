//! Packages of conda-forge, which need no administrator.

use std::path::Path;
use std::sync::Mutex;

use anyhow::{Result, bail};

use crate::process::{Output, Program};

/// Creates a folder with these packages.
pub(crate) fn install(folder: &Path, packages: &[&str]) -> Result<()> {
    let programs = ["micromamba", "mamba", "conda"];
    let Some(conda) = programs.into_iter().find_map(|name| which::which(name).ok()) else {
        bail!("micromamba not found; install it from https://mamba.readthedocs.io");
    };
    // All installations share the cache of packages.
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let _turn = ONE_AT_A_TIME.lock();
    Program::new(conda)
        .args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"])
        .arg(folder)
        .args(packages)
        .deadline_secs(600)
        .output(Output::Heartbeat)
        .succeed()
        .map(drop)
}

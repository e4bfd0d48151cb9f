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

/// Creates a folder with the package for Linux on x86-64 that has this SHA-256 checksum.
pub(super) fn install_pinned(folder: &Path, name: &str, version: &str, checksum: &str) -> Result<()> {
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        bail!("its checksum is pinned only for Linux on x86-64");
    }
    install(folder, &[&format!("{name}=={version}[sha256={checksum}]")])
}

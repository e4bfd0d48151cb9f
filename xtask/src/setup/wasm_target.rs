//! Rust compiler with the WebAssembly target: from rustup, or else from Debian.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use super::debian_rust;
use super::toolbox::Installation;
use crate::process::{Output, Program};
use crate::project::Project;
use crate::{folder, log};

pub(crate) const TRIPLE: &str = "wasm32-unknown-unknown";

pub(super) fn find(project: &Project) -> Option<Installation> {
    standard_library().map(Installation::At).or_else(|| debian_rust::find(project))
}

pub(super) fn install(project: &Project) -> Result<()> {
    add_with_rustup().or_else(|error| {
        log::line(format!("      rustup failed: {error:#}"));
        debian_rust::install(project).with_context(|| {
            format!("`rustup target add {TRIPLE}` failed, and so did the installation of Debian's compiler")
        })
    })
}

/// Adds the target with rustup. The deadline is short, because the server can be slow or silently
/// unreachable.
fn add_with_rustup() -> Result<()> {
    Program::new("rustup")
        .args(["target", "add", TRIPLE])
        .deadline_secs(90)
        .output(Output::Heartbeat)
        .succeed()?;
    standard_library().map(drop).context("rustup added the target, but the compiler does not find it")
}

/// Returns the folder of the compiler's standard library for the target, which a build needs.
fn standard_library() -> Option<PathBuf> {
    let printed = Program::new("rustc").args(["--print", "target-libdir", "--target", TRIPLE]).succeed();
    let library = PathBuf::from(printed.ok()?.trim());
    contains_std(&library).then_some(library)
}

pub(super) fn contains_std(library: &Path) -> bool {
    folder::entries(library).unwrap_or_default().iter().any(|file| {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("libstd-") && name.ends_with(".rlib")
    })
}

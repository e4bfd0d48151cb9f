//! The compiler's WebAssembly target, from rustup.

use std::path::PathBuf;

use anyhow::{Context as _, Result};

use super::toolbox::Installation;
use crate::folder;
use crate::process::{Output, Program};

pub(crate) const TRIPLE: &str = "wasm32-unknown-unknown";

/// Returns the folder of the compiler's standard library for the target, which a build needs.
pub(super) fn find() -> Option<Installation> {
    let printed = Program::new("rustc").args(["--print", "target-libdir", "--target", TRIPLE]).succeed();
    let library = PathBuf::from(printed.ok()?.trim());
    let has_std = folder::entries(&library).ok()?.iter().any(|file| {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("libstd-") && name.ends_with(".rlib")
    });
    has_std.then_some(Installation::At(library))
}

pub(super) fn install() -> Result<()> {
    let rustup = Program::new("rustup").args(["target", "add", TRIPLE]);
    rustup
        .deadline_secs(600)
        .output(Output::Heartbeat)
        .succeed()
        .context("cannot add the WebAssembly target")?;
    Ok(())
}

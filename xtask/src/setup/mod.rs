//! Finds or installs the tools that are needed in addition to a Rust toolchain. `tool.rs` lists them with their sources.

pub(crate) mod cache;
mod cargo_tool;
pub(crate) mod conda;
pub(crate) mod debian;
mod installer;
pub(crate) mod npm;
mod system;
mod tool;
mod toolbox;
mod trunk_archive;
mod wasm_target;

use anyhow::Result;

use crate::project::Project;

pub(crate) use installer::Installer;
pub(crate) use tool::Tool;
pub(crate) use toolbox::Toolbox;
pub(crate) use wasm_target::TRIPLE;

/// Finds or installs the tools. Fails if one of them is missing.
pub(crate) fn ensure(project: &Project, needs: &[Tool]) -> Result<Toolbox> {
    Installer::beside(project, needs, |installer| installer.wait_for(needs))
}

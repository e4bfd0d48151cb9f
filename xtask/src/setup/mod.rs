//! Installs the tools that are needed in addition to a Rust toolchain. Uses an existing
//! installation if there is one. Otherwise tries the tool's usual installer, then a method that
//! needs only package registries.

mod application;
mod apt;
mod axe;
mod cargo_tool;
mod chromium;
pub(crate) mod conda;
pub(crate) mod debian;
mod debian_rust;
mod eleventy;
mod firefox;
mod installer;
mod linters;
mod need;
mod npm;
mod prebuilt;
mod rust_tools;
mod toolbox;
mod wasm_opt;
mod wasm_target;
mod webkit;

use anyhow::Result;

use crate::log;
use crate::project::Project;

pub(crate) use axe::AXE_VARIABLE;
pub(crate) use chromium::{CHROMEDRIVER_VARIABLE, CHROMIUM_VARIABLE};
pub(crate) use eleventy::ELEVENTY_VARIABLE;
pub(crate) use firefox::FIREFOX_VARIABLE;
pub(crate) use installer::Installer;
pub(crate) use linters::LINTERS_VARIABLE;
pub(crate) use need::Tool;
pub(crate) use toolbox::Toolbox;

/// Finds or installs the tools. Fails if one of them is missing.
pub(crate) fn ensure(project: &Project, needs: &[Tool]) -> Result<Toolbox> {
    Installer::beside(project, needs, |installer| installer.wait_for(needs))
}

/// Installation of one tool, for status lines.
struct Step {
    need: Tool,
    n: usize,
    of: usize,
}

impl Step {
    fn log(&self, text: &str) {
        let Self { need, n, of } = self;
        log::line(format!("[{n}/{of}] {}: {text}", need.name()));
    }
}

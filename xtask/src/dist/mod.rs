//! Builds the npm package: the simulation without a page, and figures for other pages, as
//! WebAssembly with types. `npm/` contains the handwritten files; the rest is generated here.

mod figure;
mod package;
mod size;
mod stories;
mod trial;
mod wasm;

use anyhow::Result;

use crate::log;
use crate::project::Project;
use crate::setup::Toolbox;
pub(crate) use figure::build as figure;
pub(crate) use package::packed;
pub(crate) use trial::test;
use wasm::Wasm;

const HEADLESS: Wasm = Wasm {
    package: "fencepost-headless",
    profile: "headless",
    program: "fencepost-headless",
    name: "headless",
};

/// Compiles the programs of the package and the page.
pub(crate) fn compile_with_page(project: &Project, toolbox: &Toolbox) -> Result<()> {
    let Wasm { profile, package, program, .. } = figure::PROGRAM;
    // Cargo links both programs of the package at the same time.
    toolbox.compile(project, profile, package, &[program, "fencepost-web"])?;
    toolbox.compile(project, HEADLESS.profile, HEADLESS.package, &[HEADLESS.program])
}

/// Builds the package in `target/npm/fencepost/` and its archive in `target/npm/`.
pub(crate) fn build(project: &Project, toolbox: &Toolbox) -> Result<()> {
    let folder = project.package();
    crate::folder::empty(&folder)?;
    log::line("Building the npm package (about seven minutes the first time)");
    HEADLESS.build(project, toolbox, &folder)?;
    figure(project, toolbox, &folder)?;
    figure::inline(&folder)?;
    package::fill(project, &folder)?;
    package::pack(project, &folder)?;
    size::report(&folder)?;
    log::line(format!("Packed: {}", packed(project).display()));
    Ok(())
}

//! Builds the npm package: the simulation without a page, and figures for other pages, as
//! WebAssembly with types. `npm/` contains the handwritten files; the rest is generated here.

mod figure;
mod package;
mod size;
mod stories;
mod trial;
mod wasm;

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::log::{self, Stopwatch};
use crate::project::Project;
use crate::setup::Toolbox;
use wasm::Wasm;

const HEADLESS: Wasm = Wasm {
    package: "fencepost-headless",
    profile: "headless",
    program: "fencepost-headless",
    name: "headless",
};

/// Compiles the programs of the package and the page.
pub(crate) fn compile_with_page(project: &Project, toolbox: &Toolbox) -> Result<()> {
    figure::PROGRAM.compile(project, toolbox, &["fencepost-web"])?;
    HEADLESS.compile(project, toolbox, &[])
}

/// Builds the package in `target/npm/fencepost/` and its archive in `target/npm/`.
pub(crate) fn build(project: &Project, toolbox: &Toolbox) -> Result<()> {
    let folder = package::empty(project)?;
    log::line("Building the npm package (about seven minutes the first time)");
    let watch = Stopwatch::start();
    HEADLESS.compile(project, toolbox, &[])?;
    HEADLESS.finish(project, toolbox, &folder)?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    figure(project, toolbox, &folder)?;
    figure::inline(&folder)?;
    package::fill(project, &folder)?;
    let packed = package::pack(project, &folder)?;
    size::report(&folder)?;
    log::line(format!("Packed: {}", packed.display()));
    Ok(())
}

/// Installs the archive in a new project, and compares it there with the command line at `command`.
pub(crate) fn test(project: &Project, command: &Path) -> Result<()> {
    trial::run(project, &packed(project), command)
}

/// Returns the path of the archive that [`build`] creates.
pub(crate) fn packed(project: &Project) -> PathBuf {
    package::archive(project)
}

/// Builds the files that a page with figures requests into a folder.
pub(crate) fn figure(project: &Project, toolbox: &Toolbox, into: &Path) -> Result<()> {
    log::line("Building the embeddable figure");
    let watch = Stopwatch::start();
    figure::build(project, toolbox, into)?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    Ok(())
}

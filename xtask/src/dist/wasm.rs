//! Builds a WebAssembly module with cargo, wasm-bindgen and wasm-opt.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::{Tool, Toolbox};

const TRIPLE: &str = "wasm32-unknown-unknown";

/// WebAssembly features that the compiler uses. The page has the same list (`index.html`).
const FEATURES: [&str; 7] = [
    "--enable-bulk-memory",
    "--enable-mutable-globals",
    "--enable-multivalue",
    "--enable-nontrapping-float-to-int",
    "--enable-reference-types",
    "--enable-sign-ext",
    "--enable-simd",
];

/// Settings for a small download; the page has the same ones (`index.html`). Inlining and the skipped passes make a module
/// smaller, but larger when compressed, because its code repeats less. In the order of their names, the instances of a
/// generic function are neighbours. The first kilobyte of memory is the far end of the stack, so constant offsets can be
/// folded into loads and stores.
const SMALL: [&str; 14] = [
    "--low-memory-unused",
    "--always-inline-max-function-size",
    "0",
    "--flexible-inline-max-function-size",
    "0",
    "--one-caller-inline-max-function-size",
    "0",
    "--skip-pass=merge-similar-functions",
    "--skip-pass=code-folding",
    "--skip-pass=local-cse",
    "--skip-pass=code-pushing",
    "--reorder-functions-by-name",
    "--strip-debug",
    "--strip-producers",
];

/// A WebAssembly module of the npm package.
pub(crate) struct Wasm {
    /// Arguments for cargo that select the crate and its target.
    pub(crate) of: &'static [&'static str],
    /// Name of the cargo profile and of its folder.
    pub(crate) profile: &'static str,
    /// File name that cargo gives the module.
    pub(crate) built: &'static str,
    /// Name of the files: `NAME.js` and `NAME_bg.wasm`.
    pub(crate) name: &'static str,
    /// Arguments for wasm-bindgen.
    pub(crate) bindgen: &'static [&'static str],
    /// Arguments for wasm-opt.
    pub(crate) opt: &'static [&'static str],
}

impl Wasm {
    /// Builds the module into a folder.
    pub(crate) fn build(&self, project: &Project, toolbox: &Toolbox, folder: &Path) -> Result<()> {
        toolbox
            .program(project, "cargo")
            .args(["build", "--target", TRIPLE, "--profile", self.profile])
            .args(self.of)
            .deadline_secs(3600)
            .output(Output::Heartbeat)
            .succeed()
            .with_context(|| format!("cannot build {}", self.built))?;
        let built = project.wasm_target().join(TRIPLE).join(self.profile).join(self.built);
        run(toolbox
            .program(project, "wasm-bindgen")
            .args(["--target", "web", "--no-typescript", "--out-name", self.name])
            .args(self.bindgen)
            .arg("--out-dir")
            .arg(folder)
            .arg(built))?;
        if !toolbox.has(Tool::WasmOpt) {
            log::line("      wasm-opt not found: the module works, but is larger");
            return Ok(());
        }
        let wasm = folder.join(format!("{}_bg.wasm", self.name));
        let opt = toolbox.program(project, "wasm-opt").args(FEATURES).args(self.opt).args(SMALL);
        run(opt.arg(&wasm).arg("-o").arg(&wasm))
    }
}

fn run(program: Program) -> Result<()> {
    program.deadline_secs(600).output(Output::Heartbeat).succeed()?;
    Ok(())
}

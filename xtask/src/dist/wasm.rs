//! Builds a WebAssembly module with cargo, wasm-bindgen and wasm-opt.

use std::path::Path;

use anyhow::Result;

use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::{TRIPLE, Tool, Toolbox};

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
    pub(crate) package: &'static str,
    /// Name of Cargo's profile and of its folder.
    pub(crate) profile: &'static str,
    /// Name of the program in its manifest.
    pub(crate) program: &'static str,
    /// Name of the files: `NAME.js` and `NAME_bg.wasm`.
    pub(crate) name: &'static str,
}

impl Wasm {
    /// Compiles the module, and writes it into a folder, optimized and with its script.
    pub(crate) fn build(&self, project: &Project, toolbox: &Toolbox, folder: &Path) -> Result<()> {
        toolbox.compile(project, self.profile, self.package, &[self.program])?;
        let built =
            project.wasm_target().join(TRIPLE).join(self.profile).join(format!("{}.wasm", self.program));
        let run = |program: Program| program.deadline_secs(600).output(Output::Heartbeat).succeed().map(drop);
        run(toolbox
            .program(project, "wasm-bindgen")
            .args(["--target", "web", "--no-typescript", "--out-name", self.name])
            // The scripts of the package pass the path of the module.
            .arg("--omit-default-module-path")
            .arg("--out-dir")
            .arg(folder)
            .arg(built))?;
        if !toolbox.has(Tool::WasmOpt) {
            log::line("      wasm-opt not found: the module works, but is larger");
            return Ok(());
        }
        let wasm = folder.join(format!("{}_bg.wasm", self.name));
        let opt = toolbox.program(project, "wasm-opt").args(FEATURES).arg("-Os").args(SMALL);
        run(opt.arg(&wasm).arg("-o").arg(&wasm))
    }
}

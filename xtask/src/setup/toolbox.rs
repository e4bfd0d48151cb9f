//! The installed tools, and the search path with which programs find them.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use super::{TRIPLE, Tool};
use crate::process::{self, Output, Program};
use crate::project::Project;

/// The place of an installed tool.
#[derive(Clone)]
pub(super) enum Installation {
    /// A folder of programs to prepend to `PATH`.
    ForPath(PathBuf),
    /// A file or a folder that needs no change of `PATH`.
    At(PathBuf),
}

impl Installation {
    pub(super) fn path(&self) -> &Path {
        let (Self::ForPath(path) | Self::At(path)) = self;
        path
    }
}

/// Installed tools with the environment for builds and tests of the page.
pub(crate) struct Toolbox {
    found: BTreeMap<Tool, Installation>,
    search_path: OsString,
}

impl Toolbox {
    pub(super) fn new(found: BTreeMap<Tool, Installation>) -> Result<Self> {
        // Later tools come first: wasm-pack takes the test runner from the folder of the first wasm-bindgen.
        let folders = found.values().rev().filter(|tool| matches!(tool, Installation::ForPath(_)));
        let search_path = process::path_with(folders.map(|tool| tool.path().to_owned()))?;
        Ok(Self { found, search_path })
    }

    /// Returns the search path with another folder at its front.
    pub(crate) fn search_path_with(&self, folder: &Path) -> Result<OsString> {
        Ok(std::env::join_paths(
            [folder.to_owned()].into_iter().chain(std::env::split_paths(&self.search_path)),
        )?)
    }

    pub(crate) fn has(&self, tool: Tool) -> bool {
        self.found.contains_key(&tool)
    }

    /// Returns the program of a browser, the script of an npm package, or the folder of conda's packages.
    pub(crate) fn location(&self, tool: Tool) -> Result<&Path> {
        self.found.get(&tool).map(Installation::path).with_context(|| format!("{tool:?} was not found"))
    }

    /// Returns the path of a program in the toolbox or on the system.
    pub(crate) fn path(&self, project: &Project, name: &str) -> Option<PathBuf> {
        which::which_in(name, Some(&self.search_path), &project.root).ok()
    }

    /// Returns a program with the toolbox's environment.
    pub(crate) fn program(&self, project: &Project, name: &str) -> Program {
        // Resolved here, because the system would search this process's PATH, not that of the toolbox.
        Program::new(self.path(project, name).unwrap_or_else(|| name.into()))
            .dir(&project.root)
            .env("PATH", &self.search_path)
            .env("CARGO_TARGET_DIR", project.wasm_target())
    }

    /// Compiles programs of a package to WebAssembly.
    pub(crate) fn compile(
        &self,
        project: &Project,
        profile: &str,
        package: &str,
        programs: &[&str],
    ) -> Result<()> {
        self.program(project, "cargo")
            .args(["build", "--target", TRIPLE, "--profile", profile, "--package", package])
            .args(programs.iter().flat_map(|program| ["--bin", program]))
            .deadline_secs(3600)
            .output(Output::Heartbeat)
            .succeed()
            .context("cannot compile the WebAssembly")?;
        Ok(())
    }

    /// Returns a line for each tool with its place.
    pub(crate) fn lines(&self) -> Vec<String> {
        self.found.iter().map(|(tool, found)| format!("{tool:?}: {}", found.path().display())).collect()
    }
}

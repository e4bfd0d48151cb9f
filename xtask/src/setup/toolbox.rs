//! The installed tools, and the environment variables with which programs find them.

use std::collections::BTreeMap;
use std::env;
use std::ffi::OsString;
use std::path::PathBuf;

use super::Tool;
use crate::process::Program;
use crate::project::Project;

/// An installed tool.
#[derive(Clone)]
pub(crate) struct Installation {
    /// Source of the tool, for the user.
    pub(super) source: String,
    /// Folder to prepend to `PATH`.
    pub(super) path: Option<PathBuf>,
    pub(super) env: Vec<(&'static str, OsString)>,
}

impl Installation {
    pub(super) fn new(source: impl Into<String>) -> Self {
        Self { source: source.into(), path: None, env: Vec::new() }
    }

    pub(super) fn on_path(mut self, dir: PathBuf) -> Self {
        self.path = Some(dir);
        self
    }

    pub(super) fn with_env(mut self, name: &'static str, value: impl Into<OsString>) -> Self {
        self.env.push((name, value.into()));
        self
    }
}

/// Installed tools with the environment for builds and tests of the page.
pub(crate) struct Toolbox {
    found: BTreeMap<Tool, Installation>,
    vars: Vec<(OsString, Option<OsString>)>,
}

impl Toolbox {
    pub(super) fn new(project: &Project, found: BTreeMap<Tool, Installation>) -> Self {
        // Later tools come first: wasm-pack takes the test runner from the folder of the first wasm-bindgen.
        let dirs = found.values().rev().filter_map(|tool| tool.path.clone());
        let old = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths(dirs.chain(env::split_paths(&old))).unwrap_or(old);
        let mut vars = vec![
            ("PATH".into(), Some(path)),
            ("CARGO_TARGET_DIR".into(), Some(project.wasm_target().into())),
        ];
        for tool in found.values() {
            for (name, value) in &tool.env {
                vars.push(((*name).into(), Some(value.clone())));
            }
        }
        Self { found, vars }
    }

    pub(crate) fn has(&self, need: Tool) -> bool {
        self.found.contains_key(&need)
    }

    /// Returns an environment variable of the toolbox.
    pub(crate) fn var(&self, name: &str) -> Option<&OsString> {
        let (_, value) = self.vars.iter().rev().find(|(known, _)| known == name)?;
        value.as_ref()
    }

    /// Returns the path of a program in the toolbox or on the system.
    pub(crate) fn path(&self, project: &Project, name: &str) -> Option<PathBuf> {
        which::which_in(name, self.var("PATH"), &project.root).ok()
    }

    /// Returns a program with the toolbox's environment.
    pub(crate) fn program(&self, project: &Project, name: &str) -> Program {
        // Resolved here, because the system would search this process's PATH, not that of the
        // toolbox.
        let found = self.path(project, name).unwrap_or_else(|| name.into());
        Program::new(found).dir(&project.root).envs(self.vars.iter().cloned())
    }

    /// Returns a line for each tool with its source.
    pub(crate) fn lines(&self) -> Vec<String> {
        self.found.iter().map(|(need, tool)| format!("{}: {}", need.name(), tool.source)).collect()
    }
}

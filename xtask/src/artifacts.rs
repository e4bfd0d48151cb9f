//! Builds native programs with cargo, and learns their paths from its JSON messages.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;

use crate::process::{Output, Priority, Program};
use crate::project::Project;

/// A program or test program that cargo has built.
#[derive(Deserialize)]
pub(crate) struct Artifact {
    package_id: String,
    manifest_path: PathBuf,
    pub(crate) executable: PathBuf,
    profile: Profile,
    target: Target,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

impl Artifact {
    pub(crate) fn is_test(&self) -> bool {
        self.profile.test
    }

    pub(crate) fn is_of(&self, package: &str) -> bool {
        self.package_id.contains(&format!("#{package}@"))
    }

    /// Returns the names of the package's folder and of the target, such as `cli/all`.
    pub(crate) fn name(&self) -> String {
        let folder = self.manifest_path.parent().and_then(Path::file_name).unwrap_or_default();
        format!("{}/{}", folder.display(), self.target.name)
    }

    /// Returns the command that runs the program in its package's folder, as cargo does.
    pub(crate) fn command(&self, priority: Priority) -> Result<Program> {
        let folder = self.manifest_path.parent().context("the package has no folder")?;
        Ok(Program::with_priority(&self.executable, priority).dir(folder))
    }
}

/// Runs a command of cargo, and returns the programs that it has built or found up to date.
pub(crate) fn build(cargo: Program) -> Result<Vec<Artifact>> {
    let cargo = cargo.arg("--message-format=json-render-diagnostics");
    let ended = cargo.deadline_secs(1800).output(Output::Heartbeat).run()?;
    let (messages, diagnostics): (Vec<&str>, Vec<&str>) =
        ended.text.lines().partition(|line| line.starts_with('{'));
    ensure!(ended.success(), "the build failed:\n{}", diagnostics.join("\n"));
    Ok(messages.into_iter().filter_map(|line| serde_json::from_str(line).ok()).collect())
}

/// Builds the command `fencepost`, and returns its path.
pub(crate) fn command_line(project: &Project) -> Result<PathBuf> {
    // With `--package`, cargo would not reuse the libraries of the tests.
    command_line_in(build(project.cargo(&["build", "--bin=fencepost"]))?)
}

/// Returns the path of the command `fencepost` among built programs.
pub(crate) fn command_line_in(built: Vec<Artifact>) -> Result<PathBuf> {
    let program = built.into_iter().find(|artifact| artifact.is_of("fencepost-cli") && !artifact.is_test());
    Ok(program.context("cargo did not build the command line")?.executable)
}

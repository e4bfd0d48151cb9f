//! Tests the installed package with Node's test runner.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use super::package::{npm, packed};
use crate::folder;
use crate::process::{Output, Program};
use crate::project::Project;

/// Installs the archive in a new project, and runs `npm/test` there, which compares it with the command line at `command`.
pub(crate) fn test(project: &Project, command: &Path) -> Result<()> {
    let node = which::which("node").context("node not found; install Node.js")?;
    let folder = project.npm().join("trial");
    folder::empty(&folder)?;
    fs::write(folder.join("package.json"), "{ \"type\": \"module\", \"private\": true }\n")?;
    npm(&folder)?.args(["install", "--offline", "--no-audit", "--no-fund"]).arg(packed(project)).succeed()?;
    for path in folder::entries(project.root.join("npm/test"))? {
        folder::add(&path, &folder)?;
    }
    Program::new(node)
        .args(["--test", "--test-reporter=spec"])
        // By default, Node leaves one core unused.
        .arg(format!("--test-concurrency={}", std::thread::available_parallelism()?))
        .dir(&folder)
        .env("FENCEPOST_ROOT", &project.root)
        .env("FENCEPOST_COMMAND", command)
        .deadline_secs(1800)
        .output(Output::Inherited)
        .succeed()
        .context("the tests of the npm package failed")?;
    Ok(())
}

//! Tests the installed package with Node's test runner.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use super::package::npm;
use crate::folder;
use crate::process::{Output, Program};
use crate::project::Project;

/// Installs the archive in a new project and runs `npm/test` there.
pub(super) fn run(project: &Project, packed: &Path, command: &Path) -> Result<()> {
    let node = which::which("node").context("node not found; install Node.js")?;
    let folder = project.npm().join("trial");
    folder::empty(&folder)?;
    fs::write(folder.join("package.json"), "{ \"type\": \"module\", \"private\": true }\n")?;
    npm(&folder)?.args(["install", "--offline", "--no-audit", "--no-fund"]).arg(packed).succeed()?;
    for path in crate::folder::entries(project.root.join("npm/test"))? {
        let name = path.file_name().context("the path has no file name")?;
        fs::copy(&path, folder.join(name))?;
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

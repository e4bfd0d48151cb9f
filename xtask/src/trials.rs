//! Tests the npm package in new projects of other tools (`npm/trials`): installs the latest version of each tool, builds
//! each project, starts its development server, and opens both results in Chromium.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::folder;
use crate::process::{self, Output, Program};
use crate::project::Project;
use crate::setup::conda;

const TRIALS: &str = "npm/trials";
/// The latest tools can need a newer Node or Python than the system has.
const RUNTIMES: [&str; 2] = ["nodejs", "python"];

/// Runs the trials.
pub(crate) fn run(project: &Project, packed: &Path) -> Result<()> {
    let folder = project.root.join("target/trials");
    // Package managers would keep the versions that an earlier run installed.
    folder::empty(&folder)?;
    folder::copy(&project.root.join(TRIALS), &folder)?;
    conda::install(&folder.join("runtimes"), &RUNTIMES)?;
    let programs = folder.join("runtimes/bin");
    let path = process::path_with([programs.clone()])?;
    let node = || {
        Program::new(programs.join("node"))
            .dir(&folder)
            .env("PATH", &path)
            .env("FENCEPOST_ARCHIVE", packed)
            .deadline_secs(1800)
            .output(Output::Inherited)
    };
    node().arg("install.js").succeed().context("cannot install the tools")?;
    node()
        .args(["--test", "--test-reporter=spec", "--test-concurrency=1"])
        .args(["drawn.test.js", "trials.test.js", "recipes.test.js"])
        .succeed()
        .context("a trial of the npm package failed")?;
    Ok(())
}

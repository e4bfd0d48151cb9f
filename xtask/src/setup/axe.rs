//! axe-core, an accessibility checker that the browser tests run in the page.

use anyhow::{Context as _, Result};

use super::Step;
use super::npm::Package;
use super::toolbox::Installation;
use crate::project::Project;

const AXE: Package = Package { name: "axe-core", version: "4.14.2" };

/// Variable with the path of the script, for the tests.
pub(crate) const AXE_VARIABLE: &str = "FENCEPOST_AXE";

pub(super) fn find(project: &Project) -> Option<Installation> {
    let script = AXE.modules(project).join("axe-core/axe.min.js");
    script.is_file().then(|| Installation::new(AXE.source()).with_env(AXE_VARIABLE, script))
}

pub(super) fn install(project: &Project, step: &Step) -> Result<Installation> {
    AXE.install(project, step)?;
    find(project).context("npm installed axe-core, but its script is missing")
}

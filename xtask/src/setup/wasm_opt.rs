//! wasm-opt, which makes the page about a third smaller.

use anyhow::{Context as _, Result};

use super::Step;
use super::npm::Package;
use super::toolbox::Installation;
use crate::process::Program;
use crate::project::Project;

/// Pinned, because the output depends on the version.
const BINARYEN: Package = Package { name: "binaryen", version: "132.0.0" };

pub(super) fn find(project: &Project) -> Option<Installation> {
    let dir = BINARYEN.modules(project).join(".bin");
    // On Windows, the program is `wasm-opt.cmd`, and the file without an extension is a shell script.
    let program = which::which_in("wasm-opt", Some(&dir), &project.root).ok()?;
    // The program needs Node, so check that it starts.
    Program::new(program).arg("--version").run().ok().filter(crate::process::ProgramResult::success)?;
    Some(Installation::new(BINARYEN.source()).on_path(dir))
}

pub(super) fn install(project: &Project, step: &Step) -> Result<Installation> {
    BINARYEN.install(project, step)?;
    find(project).context("npm installed wasm-opt, but it does not start")
}

#[cfg(test)]
mod tests {
    #[test]
    fn trunk_uses_the_same_version() {
        let major = super::BINARYEN.version.split('.').next().unwrap();
        assert!(include_str!("../../../Trunk.toml").contains(&format!("wasm_opt = \"version_{major}\"")));
    }
}

//! Installs tools in the background, so that work waits only for the tools that it needs.

use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::thread;

use anyhow::{Result, ensure};
use clap::ValueEnum as _;

use super::toolbox::Installation;
use super::{Tool, Toolbox};
use crate::log::{self, Stopwatch};
use crate::project::Project;

/// The tools that were found, and those that are being installed.
pub(crate) struct Installer<'a> {
    project: &'a Project,
    found: BTreeMap<Tool, Installation>,
    missing: BTreeMap<Tool, OnceLock<Result<Installation>>>,
}

impl<'a> Installer<'a> {
    /// Installs the tools that are missing while `work` runs. Returns when both have ended.
    pub(crate) fn beside<T>(project: &'a Project, needs: &[Tool], work: impl FnOnce(&Self) -> T) -> T {
        let found: BTreeMap<_, _> =
            Tool::value_variants().iter().filter_map(|&tool| Some((tool, tool.find(project)?))).collect();
        let missing = needs.iter().filter(|tool| tool.is_available() && !found.contains_key(tool));
        let missing: BTreeMap<_, _> = missing.map(|&tool| (tool, OnceLock::new())).collect();
        if !missing.is_empty() {
            log::line(format!(
                "Installing {:?}. Tools are stored in {}.",
                missing.keys(),
                project.tools().display()
            ));
        }
        let installer = &Self { project, found, missing };
        thread::scope(|scope| {
            for &tool in installer.missing.keys() {
                scope.spawn(move || installer.install(tool));
            }
            work(installer)
        })
    }

    /// Waits for these tools. The toolbox also contains the other tools that were found.
    ///
    /// # Errors
    /// If one of them cannot be installed, and is not optional.
    pub(crate) fn wait_for(&self, needs: &[Tool]) -> Result<Toolbox> {
        let (mut tools, mut failures) = (self.found.clone(), Vec::new());
        for &tool in needs.iter().filter(|tool| self.missing.contains_key(tool)) {
            match self.install(tool) {
                Ok(installation) => {
                    tools.insert(tool, installation.clone());
                }
                Err(_) if tool.is_optional() => log::line(format!("      continuing without {tool:?}")),
                Err(error) => failures.push(format!("cannot install {tool:?}: {error:#}")),
            }
        }
        ensure!(failures.is_empty(), "{}", failures.join("\n"));
        Toolbox::new(tools)
    }

    /// Installs a missing tool, or waits for the thread that has begun to.
    fn install(&self, tool: Tool) -> &Result<Installation> {
        self.missing[&tool].get_or_init(|| {
            let watch = Stopwatch::start();
            let outcome = tool.install(self.project);
            let took = log::duration(watch.elapsed());
            match &outcome {
                Ok(_) => log::line(format!("      {tool:?} is ready after {took}")),
                Err(error) => log::line(format!("      {tool:?} FAILED after {took}: {error:#}")),
            }
            outcome
        })
    }
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;

    use super::*;

    #[test]
    fn work_depends_only_on_its_own_tools() {
        let missing = BTreeMap::from([
            (Tool::Axe, OnceLock::new()),
            (Tool::Trunk, Ok(Installation::At("trunk".into())).into()),
            (Tool::WasmOpt, Err(anyhow!("no Node")).into()),
            (Tool::MdBook, Err(anyhow!("no space")).into()),
        ]);
        let installer =
            Installer { project: &Project::here(false).unwrap(), found: BTreeMap::new(), missing };

        let toolbox = installer.wait_for(&[Tool::Trunk, Tool::WasmOpt]).unwrap();
        assert!(toolbox.has(Tool::Trunk) && !toolbox.has(Tool::WasmOpt));
        assert!(installer.missing[&Tool::Axe].get().is_none());

        let error = installer.wait_for(&[Tool::Trunk, Tool::MdBook]).err().unwrap();
        assert!(error.to_string().contains("no space"), "{error}");
    }
}

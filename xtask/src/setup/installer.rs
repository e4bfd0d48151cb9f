//! Installs tools in the background, so that work waits only for the tools that it needs.

use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::thread;

use anyhow::{Result, ensure};

use super::toolbox::Installation;
use super::{Step, Tool, Toolbox};
use crate::log::{self, Stopwatch};
use crate::project::Project;

/// The tools that were found, and those that are being installed.
pub(crate) struct Installer<'a> {
    project: &'a Project,
    found: BTreeMap<Tool, Installation>,
    missing: Vec<Missing>,
}

/// A tool that has to be installed.
struct Missing {
    step: Step,
    outcome: OnceLock<Result<Installation>>,
}

impl<'a> Installer<'a> {
    /// Installs the tools that are missing while `work` runs. Returns when both have ended.
    pub(crate) fn beside<T>(project: &'a Project, needs: &[Tool], work: impl FnOnce(&Self) -> T) -> T {
        let installer = Self::new(project, needs);
        installer.announce();
        // Downloads run in parallel with builds. Within each group, tools are installed one by one.
        let (downloads, builds): (Vec<_>, Vec<_>) =
            installer.missing.iter().partition(|tool| tool.step.need.is_download());
        thread::scope(|scope| {
            for group in [downloads, builds] {
                scope.spawn(move || {
                    for tool in group {
                        tool.install(project);
                    }
                });
            }
            work(&installer)
        })
    }

    fn new(project: &'a Project, needs: &[Tool]) -> Self {
        let found: BTreeMap<_, _> =
            Tool::ALL.into_iter().filter_map(|tool| Some((tool, tool.find(project)?))).collect();
        let is_missing = |tool: &Tool| needs.contains(tool) && !found.contains_key(tool);
        let tools: Vec<Tool> = Tool::ALL.into_iter().filter(is_missing).collect();
        let steps = tools.iter().zip(1..).map(|(&need, n)| Step { need, n, of: tools.len() });
        let missing = steps.map(|step| Missing { step, outcome: OnceLock::new() }).collect();
        Self { project, found, missing }
    }

    fn announce(&self) {
        if self.missing.is_empty() {
            return;
        }
        let tools = || self.missing.iter().map(|tool| tool.step.need);
        log::line(format!(
            "Installing {}: at most {} min on two idle cores. Tools are stored in {}.",
            tools().map(Tool::name).collect::<Vec<_>>().join(", "),
            tools().map(Tool::max_seconds).sum::<u64>().div_ceil(60),
            self.project.tools().display(),
        ));
    }

    /// Waits for these tools. The toolbox also contains the other tools that were found.
    ///
    /// # Errors
    /// If one of them cannot be installed, and is not optional.
    pub(crate) fn wait_for(&self, needs: &[Tool]) -> Result<Toolbox> {
        let (mut tools, mut failures) = (self.found.clone(), Vec::new());
        for tool in self.missing.iter().filter(|tool| needs.contains(&tool.step.need)) {
            let need = tool.step.need;
            match tool.install(self.project) {
                Ok(installation) => {
                    tools.insert(need, installation.clone());
                }
                Err(_) if need.is_optional() => {
                    log::line(format!("      continuing without {}", need.name()))
                }
                Err(error) => failures.push(format!("cannot install {}: {error:#}", need.name())),
            }
        }
        ensure!(failures.is_empty(), "{}", failures.join("\n"));
        Ok(Toolbox::new(self.project, tools))
    }
}

impl Missing {
    /// Installs the tool, or waits for the thread that has begun to.
    fn install(&self, project: &Project) -> &Result<Installation> {
        self.outcome.get_or_init(|| {
            let watch = Stopwatch::start();
            let outcome = self.step.need.install(project, &self.step);
            let took = log::duration(watch.elapsed());
            match &outcome {
                Ok(found) => self.step.log(&format!("ready after {took}: {}", found.source)),
                Err(error) => self.step.log(&format!("FAILED after {took}: {error:#}")),
            }
            outcome
        })
    }
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;

    use super::*;

    fn missing(need: Tool, outcome: OnceLock<Result<Installation>>) -> Missing {
        Missing { step: Step { need, n: 1, of: 1 }, outcome }
    }

    #[test]
    fn work_depends_only_on_its_own_tools() {
        let missing = vec![
            missing(Tool::Axe, OnceLock::new()),
            missing(Tool::Trunk, Ok(Installation::new("a test")).into()),
            missing(Tool::WasmOpt, Err(anyhow!("no Node")).into()),
            missing(Tool::MdBook, Err(anyhow!("no space")).into()),
        ];
        let installer =
            Installer { project: &Project::here(false).unwrap(), found: BTreeMap::new(), missing };

        let toolbox = installer.wait_for(&[Tool::Trunk, Tool::WasmOpt]).unwrap();
        assert!(toolbox.has(Tool::Trunk) && !toolbox.has(Tool::WasmOpt));
        assert!(installer.missing[0].outcome.get().is_none());

        let error = installer.wait_for(&[Tool::Trunk, Tool::MdBook]).err().unwrap();
        assert!(error.to_string().contains("no space"), "{error}");
    }
}

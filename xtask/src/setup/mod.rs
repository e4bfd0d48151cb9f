//! Installs the tools that are needed in addition to a Rust toolchain. Uses an existing
//! installation if there is one. Otherwise tries the tool's usual installer, then a method that
//! needs only package registries.

mod application;
mod apt;
mod axe;
mod cargo_tool;
mod chromium;
pub(crate) mod conda;
pub(crate) mod debian;
mod debian_rust;
mod eleventy;
mod firefox;
mod linters;
mod need;
mod npm;
mod prebuilt;
mod rust_tools;
mod toolbox;
mod wasm_opt;
mod wasm_target;
mod webkit;

use std::collections::BTreeMap;

use anyhow::{Result, bail};

use crate::log::{self, Stopwatch};
use crate::project::Project;

pub(crate) use axe::AXE_VARIABLE;
pub(crate) use chromium::{CHROMEDRIVER_VARIABLE, CHROMIUM_VARIABLE};
pub(crate) use eleventy::ELEVENTY_VARIABLE;
pub(crate) use firefox::FIREFOX_VARIABLE;
pub(crate) use linters::LINTERS_VARIABLE;
pub(crate) use need::Tool;
use toolbox::Installation;
pub(crate) use toolbox::Toolbox;

/// Result of the setup.
pub(crate) struct Setup {
    pub(crate) toolbox: Toolbox,
    /// Errors of the tools that could not be installed.
    pub(crate) failed: BTreeMap<Tool, String>,
}

/// Finds or installs the tools. Fails if one of them is missing.
pub(crate) fn ensure(project: &Project, needs: &[Tool]) -> Result<Toolbox> {
    let setup = prepare(project, needs);
    match setup.failed.values().next() {
        None => Ok(setup.toolbox),
        Some(_) => bail!(
            "the setup failed:\n{}",
            setup
                .failed
                .iter()
                .map(|(need, why)| format!("- {}: {why}", need.name()))
                .collect::<Vec<_>>()
                .join("\n")
        ),
    }
}

/// Finds or installs the tools as far as possible. The toolbox also contains other tools that were
/// found.
pub(crate) fn prepare(project: &Project, needs: &[Tool]) -> Setup {
    let mut found: BTreeMap<Tool, Installation> = BTreeMap::new();
    let mut missing = Vec::new();
    for need in Tool::ALL {
        match need.find(project) {
            Some(tool) => {
                found.insert(need, tool);
            }
            None if needs.contains(&need) => missing.push(need),
            None => {}
        }
    }

    let mut failed = BTreeMap::new();
    for (need, outcome) in install_all(project, &missing) {
        match outcome {
            Ok(tool) => {
                found.insert(need, tool);
            }
            Err(error) if need.is_optional() => {
                log::line(format!("      continuing without {}: {error:#}", need.name()));
            }
            Err(error) => {
                failed.insert(need, format!("{error:#}"));
            }
        }
    }
    Setup { toolbox: Toolbox::new(project, found), failed }
}

/// Installation of one tool, for status lines.
struct Step {
    need: Tool,
    n: usize,
    of: usize,
}

impl Step {
    fn log(&self, text: &str) {
        let Self { need, n, of } = self;
        log::line(format!("[{n}/{of}] {}: {text}", need.name()));
    }
}

fn install_all(project: &Project, missing: &[Tool]) -> Vec<(Tool, Result<Installation>)> {
    if missing.is_empty() {
        return Vec::new();
    }
    let names: Vec<_> = missing.iter().map(|need| need.name()).collect();
    log::line(format!(
        "Installing {}: at most {} min on two cores. Tools are stored in {}.",
        names.join(", "),
        missing.iter().map(|need| need.max_seconds()).sum::<u64>().div_ceil(60),
        project.tools().display(),
    ));
    // Downloads run in parallel with builds. Within each group, tools are installed one by one.
    let (downloads, compiles): (Vec<_>, Vec<_>) = missing
        .iter()
        .enumerate()
        .map(|(i, need)| Step { need: *need, n: i + 1, of: missing.len() })
        .partition(|step| step.need.is_download());
    std::thread::scope(|scope| {
        let other = scope.spawn(|| install_in_sequence(project, &downloads));
        let mut outcomes = install_in_sequence(project, &compiles);
        if let Ok(others) = other.join() {
            outcomes.extend(others);
        }
        outcomes
    })
}

fn install_in_sequence(project: &Project, steps: &[Step]) -> Vec<(Tool, Result<Installation>)> {
    steps
        .iter()
        .map(|step| {
            let watch = Stopwatch::start();
            let outcome = step.need.install(project, step);
            let took = log::duration(watch.elapsed());
            match &outcome {
                Ok(found) => step.log(&format!("ready after {took}: {}", found.source)),
                Err(error) => step.log(&format!("FAILED after {took}: {error:#}")),
            }
            (step.need, outcome)
        })
        .collect()
}

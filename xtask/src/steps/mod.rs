//! `cargo xtask test`: all checks as named steps. A failed step does not stop the others.

mod hook;
mod list;
mod native;
mod real_servers;
mod sampling;
mod selection;
mod summary;
mod test_programs;
mod wasm;

use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use anyhow::Result;

use crate::log::{self, Stopwatch};
use crate::project::Project;
use crate::setup::{Installer, Tool, Toolbox};
use sampling::Sampling;
pub(crate) use selection::Selection;
use summary::{Outcome, Row};

/// Group of steps, by how often they run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tier {
    /// Shows that the product works. Needs only Rust, and runs when no step is named.
    Quick,
    /// Runs for every change, after the quick steps.
    Standard,
    /// Runs on a schedule and before a release.
    Deep,
}

/// A named part of `cargo xtask test`.
struct Step {
    name: &'static str,
    tier: Tier,
    needs: &'static [Tool],
    /// Steps that must pass first.
    after: &'static [&'static str],
    /// True if the step runs beside those without this mark. Marked steps run one after the other, because they would
    /// wait for Cargo's lock. Steps with a browser wait for their end, because they need the machine for themselves.
    parallel: bool,
    run: fn(&Context<'_>) -> Result<()>,
}

impl Step {
    const fn new(tier: Tier, name: &'static str, run: fn(&Context<'_>) -> Result<()>) -> Self {
        Self { name, tier, needs: &[], after: &[], parallel: false, run }
    }
    const fn needs(self, needs: &'static [Tool]) -> Self {
        Self { needs, ..self }
    }
    const fn after(self, after: &'static [&'static str]) -> Self {
        Self { after, ..self }
    }
    const fn parallel(self) -> Self {
        Self { parallel: true, ..self }
    }

    fn needs_browser(&self) -> bool {
        [Tool::Chromium, Tool::Firefox, Tool::WebKit].iter().any(|browser| self.needs.contains(browser))
    }

    /// Waits for the step's tools, runs it, and prints its error.
    fn run_and_report(&self, project: &Project, installer: &Installer<'_>, sampling: &Sampling) -> Row {
        let toolbox = installer.wait_for(self.needs);
        let watch = Stopwatch::start();
        let result =
            toolbox.and_then(|toolbox| (self.run)(&Context { project, toolbox: &toolbox, sampling }));
        let outcome = match result {
            Ok(()) => Outcome::Passed,
            Err(error) => {
                log::line(format!("--- {} FAILED: {error:#}", self.name));
                Outcome::Failed(format!("{error:#}"))
            }
        };
        let took = watch.elapsed();
        hook::after_step(project, took);
        Row { step: self.name, outcome, took }
    }
}

/// Input of all steps.
struct Context<'a> {
    project: &'a Project,
    toolbox: &'a Toolbox,
    sampling: &'a Sampling,
}

/// Runs the selected steps. Returns true if none failed.
///
/// # Errors
/// If a name is unknown.
pub(crate) fn run(project: &Project, selection: &Selection) -> Result<bool> {
    let steps = selection.steps()?;
    let whole = Stopwatch::start();
    let needs: Vec<Tool> =
        steps.iter().filter(|step| !selection.skips(step)).flat_map(|step| step.needs).copied().collect();
    let rows = Installer::beside(project, &needs, |installer| {
        run_all(&steps, selection, &|step| step.run_and_report(project, installer, &selection.sampling))
    });
    summary::print(&rows, &selection.skip, whole.elapsed());
    Ok(!rows.iter().any(|row| matches!(row.outcome, Outcome::Failed(_))))
}

/// Runs each step when it is its turn, and returns the results in the order of the steps.
fn run_all(steps: &[&Step], selection: &Selection, run: &(dyn Fn(&Step) -> Row + Sync)) -> Vec<Row> {
    let stopped = |step: &Step, rows: &[Row]| {
        if selection.skips(step) || !step.needs.iter().all(|tool| tool.is_available()) {
            return Some(Outcome::Skipped);
        }
        let before = step.after.iter().find(|name| summary::failed(rows, name))?;
        let why = format!("needs step `{before}`, which failed");
        log::line(format!("--- {} FAILED: {why}", step.name));
        Some(Outcome::Failed(why))
    };

    let mut rows: Vec<Row> = Vec::new();
    let first_browser = steps.iter().position(|step| step.needs_browser()).unwrap_or(steps.len());
    for steps in <[_; 2]>::from(steps.split_at(first_browser)) {
        thread::scope(|scope| {
            let (queue, queued) = mpsc::channel();
            let parallel =
                scope.spawn(move || Vec::from_iter(queued.iter().map(|step| run_parallel(step, run))));
            for &step in steps {
                if let Some(outcome) = stopped(step, &rows) {
                    rows.push(Row { step: step.name, outcome, took: Duration::ZERO });
                } else if step.parallel {
                    queue.send(step).expect("the thread runs until the queue closes");
                } else {
                    log::line(format!("\n=== {} ===", step.name));
                    rows.push(run(step));
                }
            }
            drop(queue);
            rows.extend(parallel.join().expect("the panics of steps are caught"));
        });
    }
    rows.sort_by_key(|row| steps.iter().position(|step| step.name == row.step));
    rows
}

fn run_parallel(step: &Step, run: &dyn Fn(&Step) -> Row) -> Row {
    log::set_prefix(step.name);
    log::line("=== in parallel with other steps ===");
    panic::catch_unwind(AssertUnwindSafe(|| run(step))).unwrap_or_else(|_| Row {
        step: step.name,
        outcome: Outcome::Failed("panicked".into()),
        took: Duration::ZERO,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_beside_others_that_panics_has_failed() {
        let row = run_parallel(&list::STEPS[0], &|_| panic!("this is a test"));
        assert!(matches!(row.outcome, Outcome::Failed(_)));
    }
}

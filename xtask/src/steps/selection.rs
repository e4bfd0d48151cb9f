//! Selects the steps of a run from the arguments.

use anyhow::{Result, bail};

use super::list::STEPS;
use super::{Sampling, Step, Tier};

/// Arguments of `cargo xtask test`.
#[derive(clap::Args)]
pub(crate) struct Selection {
    /// Run all steps; has no effect if steps are named
    #[arg(long)]
    all: bool,
    /// Step or group to skip; can be repeated. Implies --all if it is not in `quick`
    #[arg(long, value_name = "STEP")]
    pub(super) skip: Vec<String>,
    /// Steps to run, or the groups `quick` (needs only Rust), `standard` (the other steps of CI), `deep`
    /// (slow steps, which CI leaves out) and `browser` [default: quick]
    #[arg(value_name = "STEP")]
    steps: Vec<String>,
    #[command(flatten)]
    pub(super) sampling: Sampling,
}

impl Selection {
    /// Returns the wanted steps and those that must pass first, in order. Includes skipped steps.
    pub(super) fn steps(&self) -> Result<Vec<&'static Step>> {
        let mut names = self.steps.iter().chain(&self.skip);
        if let Some(unknown) = names.find(|name| !STEPS.iter().any(|step| is_named(name, step))) {
            let known: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
            bail!(
                "unknown step `{unknown}`; use one of: quick, standard, deep, browser, {}",
                known.join(", ")
            );
        }
        let all = self.all || STEPS.iter().any(|step| step.tier != Tier::Quick && self.skips(step));
        let is_wanted = |step: &Step| match self.steps.as_slice() {
            [] => all || step.tier == Tier::Quick,
            names => names.iter().any(|name| is_named(name, step)),
        };
        // A step is always after its prerequisites in the list.
        let mut chosen: Vec<&Step> = Vec::new();
        for step in STEPS.iter().rev() {
            if is_wanted(step) || chosen.iter().any(|later| later.after.contains(&step.name)) {
                chosen.insert(0, step);
            }
        }
        Ok(chosen)
    }

    /// Returns true if `--skip` names the step, or one that must pass first.
    pub(super) fn skips(&self, step: &Step) -> bool {
        self.skip.iter().any(|name| is_named(name, step))
            || STEPS.iter().any(|before| step.after.contains(&before.name) && self.skips(before))
    }
}

/// Returns true if `name` is the step's name or one of its groups.
fn is_named(name: &str, step: &Step) -> bool {
    match name {
        "quick" => step.tier == Tier::Quick,
        "standard" => step.tier == Tier::Standard,
        "deep" => step.tier == Tier::Deep,
        "browser" => step.needs_browser(),
        _ => step.name == name,
    }
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, Command, FromArgMatches as _};

    use super::*;

    fn parse(line: &str) -> Selection {
        let command = Selection::augment_args(Command::new("test").no_binary_name(true));
        Selection::from_arg_matches(&command.get_matches_from(line.split_whitespace())).unwrap()
    }

    fn chosen(line: &str) -> Vec<&'static str> {
        let selection = parse(line);
        selection
            .steps()
            .unwrap()
            .iter()
            .filter(|step| !selection.skips(step))
            .map(|step| step.name)
            .collect()
    }

    #[test]
    fn the_default_steps_need_no_tool() {
        assert_eq!(chosen(""), ["fmt", "rules", "build", "doctest", "stories", "native"]);
        assert!(parse("").steps().unwrap().iter().all(|step| step.needs.is_empty()));
    }

    #[test]
    fn the_tiers_run_every_step_once() {
        assert_eq!([chosen(""), chosen("standard deep")].concat(), chosen("--all"));
        assert_eq!(chosen("--all").len(), STEPS.len());
    }

    #[test]
    fn deep_runs_all_that_ci_leaves_out_and_only_the_builds_of_ci() {
        let of_ci = [chosen(""), chosen("standard")].concat();
        let (shared, own): (Vec<_>, Vec<_>) =
            chosen("deep").into_iter().partition(|step| of_ci.contains(step));
        assert_eq!(shared, ["wasm-build", "page", "dist", "book"]);
        assert_eq!([of_ci, own].concat(), chosen("--all"));
    }

    #[test]
    fn the_scheduled_workflow_has_a_job_for_each_deep_step() {
        let workflow = include_str!("../../../.github/workflows/deep.yml");
        let deep: Vec<_> =
            STEPS.iter().filter(|step| step.tier == Tier::Deep).map(|step| step.name).collect();
        assert!(workflow.contains(&format!("step: [{}]", deep.join(", "))), "{deep:?}");
    }

    #[test]
    fn a_step_brings_those_before_it() {
        assert_eq!(chosen("e2e"), ["wasm-build", "page", "dist", "book", "e2e"]);
        assert_eq!(chosen("--all rules fmt"), ["fmt", "rules"]);
        assert!(parse("no-such-step").steps().is_err());
        assert!(parse("--skip no-such-step").steps().is_err());
    }

    #[test]
    fn a_step_is_skipped_with_those_that_need_it() {
        assert_eq!(chosen("e2e --skip dist"), ["wasm-build", "page"]);
        assert_eq!(chosen("--skip native"), ["fmt", "rules", "build", "doctest", "stories"]);
    }

    #[test]
    fn browser_means_every_step_that_needs_one() {
        let others = chosen("--skip browser");
        let of_browser: Vec<_> = chosen("--all").into_iter().filter(|step| !others.contains(step)).collect();
        assert_eq!(
            of_browser,
            ["wasm-chrome", "e2e", "wasm-firefox", "page-sweeps", "long", "firefox", "webkit", "embeds"]
        );
    }
}

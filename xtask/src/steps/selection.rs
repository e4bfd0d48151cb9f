//! Selects the steps of a run from the arguments.

use anyhow::{Result, bail};

use super::Step;
use super::list::STEPS;

/// Arguments of `cargo xtask test`.
#[derive(clap::Args)]
pub(crate) struct Selection {
    /// Run all checks of CI; has no effect if steps are named
    #[arg(long)]
    all: bool,
    /// Step or group to skip; can be repeated. Implies --all if it is not in `quick`
    #[arg(long, value_name = "STEP")]
    pub(super) skip: Vec<String>,
    /// Steps to run, or the groups `quick` (needs only Rust), `rest` (all others) and `browser`
    /// [default: quick]
    #[arg(value_name = "STEP")]
    steps: Vec<String>,
}

impl Selection {
    /// Returns the wanted steps and those that must pass first, in order. Includes skipped steps.
    pub(super) fn steps(&self) -> Result<Vec<&'static Step>> {
        let mut names = self.steps.iter().chain(&self.skip);
        if let Some(unknown) = names.find(|name| !STEPS.iter().any(|step| is_named(name, step))) {
            let known: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
            bail!("unknown step `{unknown}`; use one of: quick, rest, browser, {}", known.join(", "));
        }
        let all = self.all || STEPS.iter().any(|step| !step.is_quick && self.skips(step));
        let is_wanted = |step: &Step| match self.steps.as_slice() {
            [] => all || step.is_quick,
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
        "quick" => step.is_quick,
        "rest" => !step.is_quick,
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
        assert_eq!(chosen(""), ["fmt", "rules", "native", "doctest", "stories"]);
        assert!(parse("").steps().unwrap().iter().all(|step| step.needs.is_empty()));
    }

    #[test]
    fn the_two_commands_of_ci_run_every_step_once() {
        assert_eq!([chosen(""), chosen("rest")].concat(), chosen("--all"));
        assert_eq!(chosen("--all").len(), STEPS.len());
    }

    #[test]
    fn a_step_brings_those_before_it() {
        assert_eq!(chosen("e2e"), ["dist", "book", "page", "e2e"]);
        assert_eq!(chosen("--all rules fmt"), ["fmt", "rules"]);
        assert!(parse("no-such-step").steps().is_err());
        assert!(parse("--skip no-such-step").steps().is_err());
    }

    #[test]
    fn a_step_is_skipped_with_those_that_need_it() {
        assert_eq!(chosen("e2e --skip dist"), ["page"]);
        assert_eq!(chosen("--skip native"), ["fmt", "rules", "doctest", "stories"]);
    }

    #[test]
    fn browser_means_every_step_that_needs_one() {
        let others = chosen("--skip browser");
        let of_browser: Vec<_> = chosen("--all").into_iter().filter(|step| !others.contains(step)).collect();
        assert_eq!(of_browser, ["wasm-chrome", "components", "wasm-firefox", "e2e", "firefox", "embeds"]);
    }
}

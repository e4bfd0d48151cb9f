//! Steps that need neither WebAssembly nor a browser.

use std::fs;
use std::path::PathBuf;

use anyhow::{Result, bail};

use super::{CannotRun, Context, test_programs};
use crate::artifacts::Artifact;
use crate::process::{Output, Program};
use crate::{artifacts, crates, mutants, released, rules, scripts, test_report};

/// Stops a step that hangs. No step normally takes this long.
pub(super) const DEADLINE_SECS: u64 = 2400;

/// Default shares of the work of two steps. `docs/performance.md` has their times.
const CLAIMS_PERCENT: u8 = 10;
const LAWS_PERCENT: u8 = 60;

/// Selects the packages that work on every system, except `web`, whose tests run as WebAssembly. Steps share
/// this selection, because another one would change the features of dependencies, and cargo would compile
/// everything again.
pub(super) const PORTABLE: [&str; 4] =
    ["--workspace", "--exclude=fencepost-web", "--exclude=fencepost-conformance", "--exclude=fencepost-live"];

/// Also selects `live` and the client for browsers. They have many dependencies in common, and still reuse the
/// libraries of [`PORTABLE`].
pub(super) const WITH_NETWORK: [&str; 4] = [
    "--workspace",
    "--exclude=fencepost-web",
    "--exclude=fencepost-conformance",
    "--features=fencepost-tests/browser",
];

pub(super) fn fmt(context: &Context<'_>) -> Result<()> {
    cargo(context, &["fmt", "--all", "--check"])
}

pub(super) fn rules(context: &Context<'_>) -> Result<()> {
    if rules::check(&context.project.root)? {
        return Ok(());
    }
    bail!("a project rule is violated")
}

pub(super) fn clippy(context: &Context<'_>) -> Result<()> {
    cargo(
        context,
        &["clippy", "--quiet", "--workspace", "--all-targets", "--all-features", "--", "-D", "warnings"],
    )
}

pub(super) fn scripts(context: &Context<'_>) -> Result<()> {
    scripts::check(context.project, context.toolbox)
}

pub(super) fn tests(context: &Context<'_>) -> Result<()> {
    let mut built =
        artifacts::build(cargo_program(context, &["test", "--no-run", "--tests"]).args(PORTABLE))?;
    built.retain(Artifact::is_test);
    test_programs::run(context.project, built)
}

/// Runs the tests of `fencepost live` that need no server.
pub(super) fn live(context: &Context<'_>) -> Result<()> {
    let cargo = cargo_program(context, &["test", "--no-run", "--lib", "--test", "without_servers"]);
    let mut built = artifacts::build(cargo.args(WITH_NETWORK))?;
    built.retain(|program| program.is_test() && program.is_of("fencepost-live"));
    test_programs::run(context.project, built)
}

pub(super) fn doctests(context: &Context<'_>) -> Result<()> {
    test_report::run(cargo_program(context, &["test", "--quiet", "--doc", "--no-fail-fast"]).args(PORTABLE))
}

/// Checks the expectations of all built-in scenarios and incidents, and of their variants.
pub(super) fn stories(context: &Context<'_>) -> Result<()> {
    Program::new(command_line(context)?)
        .args(["check", "crates/scenario/stories", "tests/cases", "--junit"])
        .arg(context.project.target().join("junit.xml"))
        .dir(&context.project.root)
        .deadline_secs(DEADLINE_SECS)
        .output(Output::Inherited)
        .succeed()?;
    Ok(())
}

/// Builds the command line as the step `native` does, and returns its path.
pub(super) fn command_line(context: &Context<'_>) -> Result<PathBuf> {
    fs::create_dir_all(context.project.target())?;
    // With other targets, cargo would compile the libraries again.
    artifacts::command_line_of(context.project, &[&["test", "--no-run", "--tests"][..], &PORTABLE].concat())
}

/// Runs the tests of the command line that need Python or a font.
pub(super) fn system(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "the_dask_example_examines_everything")?;
    ignored_test(context, "a_png_is_the_picture_in_pixels")
}

/// Computes the table in `docs/every-run.md`.
pub(super) fn odds(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "every_row_of_the_odds_table_is_computed")
}

/// Computes the tables in `docs/defaults.md`.
pub(super) fn defaults(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "the_page_has_the_figures_of_all_presets")
}

/// Compares the proven tolerances of all presets with random runs.
pub(super) fn proven(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "random_runs_are_not_worse_than_proven_figures_of_any_preset")
}

/// Attacks claims with plain runs; `native` attacks a small, fixed sample. Each test uses all cores.
pub(super) fn claims(context: &Context<'_>) -> Result<()> {
    let tests = integration_tests(context).deadline_secs(4 * DEADLINE_SECS);
    context.sampling.run("claims", tests.args(["--ignored", "--test-threads=1", "claims::"]), CLAIMS_PERCENT)
}

/// Checks the properties of verdicts and remedies; `native` checks a small, fixed sample.
pub(super) fn laws(context: &Context<'_>) -> Result<()> {
    let filters = ["--include-ignored", "::laws", "remedies::incidents", "any_world_is_sane"];
    context.sampling.run("laws", integration_tests(context).args(filters), LAWS_PERCENT)
}

fn ignored_test(context: &Context<'_>, name: &str) -> Result<()> {
    test_report::run(integration_tests(context).args(["--ignored", name]))
}

/// Returns the command for the test programs `all`, to which the caller adds their arguments.
fn integration_tests(context: &Context<'_>) -> Program {
    cargo_program(context, &["test", "--quiet", "--test", "all"]).args(PORTABLE).arg("--")
}

pub(super) fn api(context: &Context<'_>) -> Result<()> {
    skip_without(context, released::LATEST)?;
    released::api::compare(context.project, context.toolbox)
}

pub(super) fn released(context: &Context<'_>) -> Result<()> {
    for commit in released::programs::COMMITS {
        skip_without(context, commit)?;
        released::programs::type_check(context.project, commit)?;
    }
    Ok(())
}

fn skip_without(context: &Context<'_>, commit: &str) -> Result<()> {
    if !released::is_in_history(context.project, commit) {
        bail!(CannotRun(format!("git's history lacks the commit {commit}")));
    }
    Ok(())
}

pub(super) fn docs(context: &Context<'_>) -> Result<()> {
    cargo_program(context, &["doc", "--quiet", "--workspace", "--no-deps"])
        .env("RUSTDOCFLAGS", "-D warnings")
        .succeed()?;
    Ok(())
}

pub(super) fn package(context: &Context<'_>) -> Result<()> {
    crates::package(context.project)?;
    Ok(())
}

pub(super) fn mutants(context: &Context<'_>) -> Result<()> {
    if mutants::run(context.project, &[])? {
        return Ok(());
    }
    bail!("a mutant was not caught")
}

fn cargo(context: &Context<'_>, args: &[&str]) -> Result<()> {
    cargo_program(context, args).succeed()?;
    Ok(())
}

pub(super) fn cargo_program(context: &Context<'_>, args: &[&str]) -> Program {
    Program::new("cargo")
        .args(args)
        .dir(&context.project.root)
        .deadline_secs(DEADLINE_SECS)
        .output(Output::Inherited)
}

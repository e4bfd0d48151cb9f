//! Steps that need neither WebAssembly nor a browser.

use anyhow::{Result, bail, ensure};

use super::sampling::WHOLE_SWEEPS;
use super::{Context, test_programs};
use crate::artifacts::Artifact;
use crate::process::{Output, Priority, Program};
use crate::{artifacts, crates, log, mutants, rules, scripts, test_report};

/// Stops a step that hangs. No step normally takes this long.
pub(super) const DEADLINE_SECS: u64 = 3600;
/// The same for `claims` and `laws`. With all of their work, they take hours on a busy machine.
const SAMPLING_DEADLINE_SECS: u64 = 4 * 60 * 60;

/// Default shares of the work of two steps. `docs/evidence/performance.md` has their times.
const CLAIMS_PERCENT: u8 = 10;
const LAWS_PERCENT: u8 = 60;

/// Option of the quick steps, which leaves out the command line's renderer for PNG. Like a plain `cargo test`, they
/// select the workspace's default members. With other packages, dependencies could get other features, and cargo would
/// compile the libraries again.
const QUICK: &str = "--no-default-features";

/// Selects the test programs in the folders `tests/slow`.
const SLOW: [&str; 3] = ["--features=fencepost-tests/jsonschema", "--test=slow", "--test=broken"];

/// Also selects `live` and the client for browsers. They have many dependencies in common, and still reuse the
/// libraries of the quick steps.
pub(super) const WITH_NETWORK: [&str; 6] = [
    "--workspace",
    "--exclude=fencepost-web",
    "--exclude=fencepost-conformance",
    "--exclude=fencepost-headless",
    "--exclude=fencepost-xtask",
    "--features=fencepost-tests/browser",
];

pub(super) fn fmt(context: &Context<'_>) -> Result<()> {
    cargo_program(context, &["fmt", "--all", "--check"]).succeed().map(drop)
}

pub(super) fn rules(context: &Context<'_>) -> Result<()> {
    ensure!(rules::check(&context.project.root)?, "a project rule is violated");
    Ok(())
}

pub(super) fn clippy(context: &Context<'_>) -> Result<()> {
    // `--all-targets` leaves out the programs with `test = false`.
    for targets in [&["--all-targets"][..], &SLOW] {
        let clippy = cargo_program(context, &["clippy", "--quiet", "--workspace", "--all-features"]);
        clippy.args(targets).args(["--", "-D", "warnings"]).succeed()?;
    }
    Ok(())
}

pub(super) fn scripts(context: &Context<'_>) -> Result<()> {
    scripts::check(context.project, context.toolbox)
}

pub(super) fn build(context: &Context<'_>) -> Result<()> {
    log::line("Building the libraries and their tests (on two cores: about 5 minutes the first time)");
    build_quick_tests(context)?;
    Ok(())
}

pub(super) fn quick_tests(context: &Context<'_>) -> Result<()> {
    test_programs::run(context.project, build_quick_tests(context)?, Priority::Normal)
}

pub(super) fn slow_tests(context: &Context<'_>) -> Result<()> {
    // The unit tests of the command line run again, now with those of the renderer for PNG.
    let built = build_tests(context, &[&SLOW[..], &["--bin=fencepost"]].concat())?;
    // Their many threads would hold up the builds of WebAssembly, which then end last, on a single core.
    test_programs::run(context.project, built, Priority::Low)
}

/// Runs the tests of this program, with the dependencies that it was built with.
pub(super) fn xtask_tests(context: &Context<'_>) -> Result<()> {
    test_programs::run(
        context.project,
        build_tests(context, &["--package=fencepost-xtask", "--profile=xtask"])?,
        Priority::Normal,
    )
}

/// Runs the tests of `fencepost live` that need no server.
pub(super) fn live(context: &Context<'_>) -> Result<()> {
    let mut built =
        build_tests(context, &[&["--lib", "--test=without_servers"][..], &WITH_NETWORK].concat())?;
    built.retain(|program| program.is_of("fencepost-live") || program.is_of("fencepost-servers"));
    test_programs::run(context.project, built, Priority::Normal)
}

fn build_quick_tests(context: &Context<'_>) -> Result<Vec<Artifact>> {
    build_tests(context, &["--tests", QUICK])
}

/// Builds test programs, and the programs that they start.
fn build_tests(context: &Context<'_>, selection: &[&str]) -> Result<Vec<Artifact>> {
    artifacts::build(cargo_program(context, &["test", "--no-run"]).args(selection))
}

pub(super) fn doctests(context: &Context<'_>) -> Result<()> {
    let cargo = cargo_program(context, &["test", "--doc", "--no-fail-fast", QUICK]);
    ensure!(test_report::run_quietly("examples", cargo)? > 0, "no test ran");
    Ok(())
}

/// Checks the expectations of all built-in scenarios and incidents, and of their variants.
pub(super) fn stories(context: &Context<'_>) -> Result<()> {
    let checked = Program::new(artifacts::command_line_in(build_quick_tests(context)?)?)
        .args(["check", "crates/scenario/stories", "tests/cases", "tests/scenarios", "--junit"])
        .arg(context.project.target().join("junit.xml"))
        .dir(&context.project.root)
        .deadline_secs(DEADLINE_SECS)
        .output(Output::Heartbeat)
        .run()?;
    let summary = checked.text.lines().last().unwrap_or_default();
    if !checked.success() {
        log::line(&checked.text);
        bail!("{summary}");
    }
    log::line(summary);
    Ok(())
}

/// Runs the tests of the command line that need Python or a font.
pub(super) fn system(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "the_dask_example_examines_everything")?;
    ignored_test(context, "a_png_is_the_picture_in_pixels")
}

/// Runs the slow tests with the whole of each sweep.
pub(super) fn sweeps(context: &Context<'_>) -> Result<()> {
    test_report::run(integration_tests(context, &SLOW).env(WHOLE_SWEEPS, "1"))
}

/// Computes the tables in `docs/evidence/defaults.md`.
pub(super) fn defaults(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "the_page_has_the_figures_of_all_presets")
}

/// Compares the proven tolerances of all presets with random runs.
pub(super) fn proven(context: &Context<'_>) -> Result<()> {
    ignored_test(context, "random_runs_are_not_worse_than_proven_figures_of_any_preset")
}

/// Attacks claims with plain runs; `slow` attacks a small, fixed sample. Each test uses all cores.
pub(super) fn claims(context: &Context<'_>) -> Result<()> {
    let tests = integration_tests(context, &SLOW).deadline_secs(SAMPLING_DEADLINE_SECS);
    context.sampling.run("claims", tests.args(["--ignored", "--test-threads=1", "claims::"]), CLAIMS_PERCENT)
}

/// Checks the properties of verdicts and remedies; `slow` checks a small, fixed sample.
pub(super) fn laws(context: &Context<'_>) -> Result<()> {
    let filters = [
        "--include-ignored",
        "::laws",
        "explanation::",
        "remedies::incidents",
        "any_world_is_sane",
        "values_in_proven_intervals",
        "repair_cards::",
        "bands::",
    ];
    // The laws of `import` are among its quick tests.
    let tests = integration_tests(context, &[&SLOW[..], &["--test=all"]].concat())
        .deadline_secs(SAMPLING_DEADLINE_SECS);
    context.sampling.run("laws", tests.args(filters), LAWS_PERCENT)
}

fn ignored_test(context: &Context<'_>, name: &str) -> Result<()> {
    test_report::run(integration_tests(context, &SLOW).args(["--ignored", name]))
}

/// Returns the command for the selected test programs, to which the caller adds their arguments.
fn integration_tests(context: &Context<'_>, selection: &[&str]) -> Program {
    cargo_program(context, &["test", "--quiet"]).args(selection).arg("--")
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
    mutants::run(context.project, &[])
}

pub(super) fn cargo_program(context: &Context<'_>, args: &[&str]) -> Program {
    context.project.cargo(args).output(Output::Inherited)
}

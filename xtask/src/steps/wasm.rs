//! Steps that build or test WebAssembly and the page.

use anyhow::{Context as _, Result};

use super::sampling::WHOLE_SWEEPS;
use super::{Context, native};
use crate::process::Program;
use crate::setup::Tool;
use crate::{artifacts, book, dist, download_size, log, page, test_report, trials};

/// Options with which wasm-pack reuses the libraries of the step `wasm-build`, and so tests the code that ships. Without
/// `web`, dependencies would have other features. Without the default features, the tests are linked only once.
const AS_THE_PAGE: [&str; 6] = [
    "--profile=web",
    "--package=fencepost-tests",
    "--package=fencepost-web",
    "--no-default-features",
    "--lib",
    "--test=wasm",
];

pub(super) fn in_node(context: &Context<'_>) -> Result<()> {
    which::which("node").context("node not found; install Node.js")?;
    test_report::run(wasm_pack(context, &["--node", "tests"]).args(AS_THE_PAGE).args([
        "--",
        "--skip",
        "component_tests::",
    ]))
}

/// Runs the programs of [`in_node`] again, with the tests of components, which need a browser.
pub(super) fn in_chrome(context: &Context<'_>) -> Result<()> {
    let tests = wasm_pack(context, &["--headless", "--chrome", "tests"]).args(AS_THE_PAGE);
    test_report::run(tests.env("WASM_BINDGEN_USE_BROWSER", "1"))
}

/// Runs the command of the README as it stands, with a build of its own.
pub(super) fn in_firefox(context: &Context<'_>) -> Result<()> {
    test_report::run(wasm_pack(context, &["--headless", "--firefox", "tests"]))
}

fn wasm_pack(context: &Context<'_>, args: &[&str]) -> Program {
    context.toolbox.program(context.project, "wasm-pack").arg("test").args(args).deadline_secs(1800)
}

/// Compiles the page, the figure and the headless module. Their own steps then only optimize and pack them.
pub(super) fn build(context: &Context<'_>) -> Result<()> {
    dist::compile_with_page(context.project, context.toolbox)
}

/// Builds the npm package, and tests it as installed.
pub(super) fn dist(context: &Context<'_>) -> Result<()> {
    dist::build(context.project, context.toolbox)?;
    dist::test(context.project, &artifacts::command_line(context.project)?)
}

pub(super) fn page(context: &Context<'_>) -> Result<()> {
    page::build(context.project, context.toolbox)?;
    download_size::report(&context.project.dist())
}

/// Builds the book, and the examples of embedded figures.
pub(super) fn book(context: &Context<'_>) -> Result<()> {
    let package = context.project.package();
    let command = artifacts::command_line(context.project)?;
    book::build(context.project, context.toolbox, &package, &command, None)?;
    book::examples(context.project, context.toolbox, &package, &command)
}

/// Tests the npm package in projects of other tools.
pub(super) fn trials(context: &Context<'_>) -> Result<()> {
    trials::run(context.project, &dist::packed(context.project))
}

/// Tests the built page and the figures in Chromium.
pub(super) fn e2e(context: &Context<'_>) -> Result<()> {
    test_report::run(chromium_tests(context)?)
}

/// Tests of the page of which `e2e` runs only a part.
const PAGE_SWEEPS: [&str; 4] =
    ["still::", "one_screen::every_story", "lesson::every_task", "two_tabs::random"];

pub(super) fn page_sweeps(context: &Context<'_>) -> Result<()> {
    test_report::run(chromium_tests(context)?.args(PAGE_SWEEPS).env(WHOLE_SWEEPS, "1"))
}

/// Checks that the page's memory stays bounded during 10,000 edits.
pub(super) fn long(context: &Context<'_>) -> Result<()> {
    test_report::run(chromium_tests(context)?.args(["--ignored", "the_memory_of_ten_thousand_edits"]))
}

fn chromium_tests(context: &Context<'_>) -> Result<Program> {
    Ok(page_tests(context)?.env("FENCEPOST_CHROMIUM", context.toolbox.location(Tool::Chromium)?))
}

/// Tests that are skipped in Firefox, where the tests take more than twice as long as in Chromium.
/// The skipped ones depend more on the simulation than on the browser, and the step `wasm-firefox`
/// runs every scenario. `FENCEPOST_BROWSER=firefox` runs them too.
const NOT_IN_FIREFOX: [&str; 4] = ["stories::", "frames::", "lesson::", "one_screen::every_story"];

/// Tests the built page in Firefox: drags, touch and keys, the palette, undo, links, exports,
/// figures, themes and accessibility.
pub(super) fn e2e_firefox(context: &Context<'_>) -> Result<()> {
    let driver = context.toolbox.path(context.project, "geckodriver").context("geckodriver was not found")?;
    log::line(format!("Skipped in Firefox to save time: {}", NOT_IN_FIREFOX.join(", ")));
    let skip = NOT_IN_FIREFOX.iter().flat_map(|tests| ["--skip", tests]);
    let tests = page_tests(context)?
        .args(skip)
        .env(WHOLE_SWEEPS, "1")
        .env("FENCEPOST_BROWSER", "firefox")
        .env("FENCEPOST_GECKODRIVER", driver)
        .env("FENCEPOST_FIREFOX", context.toolbox.location(Tool::Firefox)?);
    test_report::run(tests)
}

/// Tests that run in WebKit. They need only the standard commands of WebDriver.
const IN_WEBKIT: [&str; 6] = [
    "digests::",
    "stories::the_picker",
    "dragging::",
    "fence::",
    "fixes::",
    "workers::a_search_has_the_same_result",
];

/// Tests the built page in WebKitGTK, and compares the traces of the npm package there with the native ones.
pub(super) fn e2e_webkit(context: &Context<'_>) -> Result<()> {
    log::line("Skipped in WebKit: the check for errors in the console, which its driver cannot read");
    // Without `-noreset`, the display restarts when a browser closes, and the next one can fail to connect.
    let cargo = Program::new("xvfb-run").args([
        "--auto-servernum",
        "--server-args=-screen 0 1600x1200x24 -noreset",
        "cargo",
    ]);
    // Windows on one display would take the focus from each other.
    let tests =
        page_tests_with(context, cargo)?.args(["--test-threads=1", "--include-ignored"]).args(IN_WEBKIT);
    test_report::run(tests.env("FENCEPOST_BROWSER", "webkit"))
}

fn page_tests(context: &Context<'_>) -> Result<Program> {
    // A browser is reused only if a test waits for it (`tests/tests/page/pool.rs`).
    let threads = 2 * std::thread::available_parallelism()?.get();
    Ok(page_tests_with(context, Program::new("cargo"))?.arg(format!("--test-threads={threads}")))
}

fn page_tests_with(context: &Context<'_>, cargo: Program) -> Result<Program> {
    Ok(cargo
        .args(["test", "--test", "page"])
        .args(native::WITH_NETWORK)
        .arg("--")
        .dir(&context.project.root)
        .deadline_secs(native::DEADLINE_SECS)
        .env("FENCEPOST_DIST", context.project.dist())
        .env("FENCEPOST_EXAMPLES", context.project.examples())
        .env("FENCEPOST_BOOK", context.project.book())
        .env("FENCEPOST_AXE", context.toolbox.location(Tool::Axe)?))
}

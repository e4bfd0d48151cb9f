//! `cargo xtask bench`: runs the benchmarks natively and as WebAssembly in Node, and measures the
//! page's frames in Chromium.

mod lines;
mod table;

use std::path::Path;

use anyhow::{Result, ensure};

use crate::log;
use crate::page;
use crate::process::Output;
use crate::project::Project;
use crate::setup::{self, Tool};
use lines::Values;

const DEADLINE_SECS: u64 = 3600;

pub(crate) fn run(project: &Project) -> Result<()> {
    let native = native(project)?;
    let wasm = wasm(project)?;
    log::line("");
    table::lines(&native, &wasm).iter().for_each(log::line);
    log::line("");
    let frames = frames(project, None)?;
    log::line(
        "\nThe page in Chromium. Target for each frame: at most 8 ms for run, layout and drawing (95th percentile)",
    );
    frames.iter().for_each(log::line);
    if let Some(load) = load() {
        log::line(format!("\nAll times are CPU time. Load average at the end: {load}."));
    }
    Ok(())
}

/// Compares a move of a drag with one on the page in another folder.
pub(crate) fn compare_drag(project: &Project, other: &Path) -> Result<()> {
    ensure!(other.join("index.html").is_file(), "{} has no built page", other.display());
    frames(project, Some(&other.canonicalize()?))?.iter().for_each(log::line);
    Ok(())
}

/// Runs the criterion benchmarks of the tests crate.
fn native(project: &Project) -> Result<Values> {
    log::line("Native benchmarks (criterion): about 25 minutes after the build");
    let text = project
        .cargo(&["bench", "--package", "fencepost-tests", "--bench", "plays", "--bench", "memory"])
        .args(["--bench", "fixes", "--features", "bench"])
        .succeed()?;
    Ok(lines::read(&text))
}

/// Runs the same benchmarks as WebAssembly with the page's profile. The tests crate itself is built
/// with opt-level 3, because generic code is compiled there.
fn wasm(project: &Project) -> Result<Values> {
    log::line("WebAssembly benchmarks in Node: 2 to 5 minutes after the build");
    let toolbox = setup::ensure(project, &[Tool::WasmTarget, Tool::WasmTestRunner])?;
    let text = toolbox
        .program(project, "cargo")
        .args(["bench", "--package", "fencepost-tests", "--bench", "wasm"])
        .args(["--target", "wasm32-unknown-unknown", "--profile", "web"])
        .args(["--config", "profile.web.package.fencepost-tests.opt-level=3"])
        .env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", "wasm-bindgen-test-runner")
        .env("WASM_BINDGEN_TEST_ONLY_NODE", "1")
        .env("WASM_BINDGEN_BENCH_RESULT", project.root.join("target/wasm-bench.json"))
        .deadline_secs(DEADLINE_SECS)
        .output(Output::Heartbeat)
        .succeed()?;
    Ok(lines::read(&text))
}

/// Measures the built page. With an `other` page, measures only a move on both.
fn frames(project: &Project, other: Option<&Path>) -> Result<Vec<String>> {
    let needs = [Tool::PAGE.as_slice(), &[Tool::Chromium]].concat();
    let toolbox = setup::ensure(project, &needs)?;
    page::build(project, &toolbox)?;
    log::line("The page in Chromium: up to 12 minutes after the build");
    let tests = project
        .cargo(&["test", "--package", "fencepost-tests", "--features", "browser", "--test", "page"])
        .args(["--", "--include-ignored", "--nocapture", "--test-threads=1"]);
    let tests = match other {
        Some(other) => tests.arg("a_move_is_measured").env("FENCEPOST_OTHER_DIST", other),
        None => tests.arg("measured"),
    };
    let text = tests.env("FENCEPOST_DIST", project.dist()).succeed()?;
    Ok(text
        .lines()
        .filter_map(|line| line.split_once("measured: "))
        .map(|(_, line)| line.to_owned())
        .collect())
}

/// Returns the load averages, if the system provides them.
fn load() -> Option<String> {
    let text = std::fs::read_to_string("/proc/loadavg").ok()?;
    Some(text.split_whitespace().take(3).collect::<Vec<_>>().join(", "))
}

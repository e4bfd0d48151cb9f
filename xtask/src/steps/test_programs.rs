//! Runs test programs side by side.
//!
//! The tests of a program share one process, so they can share expensive results. `cargo test` would run the
//! programs one after the other, and leave cores idle at the end of each.

use std::cmp::Reverse;
use std::env;
use std::ffi::{OsStr, OsString};

use anyhow::{Result, ensure};
use rayon::ThreadPoolBuilder;
use rayon::prelude::*;

use super::native::DEADLINE_SECS;
use crate::artifacts::Artifact;
use crate::process::{Priority, Program};
use crate::project::Project;
use crate::test_report;

/// Number of programs that run at the same time. Each has a thread for every core.
const AT_ONCE: usize = 2;

/// Variable with the folders of dynamic libraries.
const LIBRARY_PATH: &str = if cfg!(windows) {
    "PATH"
} else if cfg!(target_os = "macos") {
    "DYLD_FALLBACK_LIBRARY_PATH"
} else {
    "LD_LIBRARY_PATH"
};

/// Runs the test programs among these. Fails if a test fails, or if none runs.
pub(super) fn run(project: &Project, mut programs: Vec<Artifact>, priority: Priority) -> Result<()> {
    let libraries = library_path(project)?;
    programs.retain(Artifact::is_test);
    // The largest programs take the longest, so they start first.
    programs.sort_by_key(|program| Reverse(program.executable.metadata().map_or(0, |file| file.len())));
    let run =
        |(program, number)| run_one(program, &format!("{number}/{}", programs.len()), &libraries, priority);
    let pool = ThreadPoolBuilder::new().num_threads(AT_ONCE).build()?;
    let results: Vec<_> = pool.install(|| programs.iter().zip(1..).par_bridge().map(run).collect());

    let (mut passed, mut failed) = (0, Vec::new());
    for result in results {
        match result {
            Ok(count) => passed += count,
            Err(error) => failed.push(format!("{error:#}")),
        }
    }
    ensure!(failed.is_empty(), "{}", failed.join("; "));
    ensure!(passed > 0, "no test ran");
    Ok(())
}

/// Returns the search path with the compiler's standard library, which the tests of a macro load when they start.
fn library_path(project: &Project) -> Result<OsString> {
    let standard = Program::new("rustc").args(["--print", "target-libdir"]).dir(&project.root).succeed()?;
    let others =
        env::var_os(LIBRARY_PATH).into_iter().flat_map(|path| env::split_paths(&path).collect::<Vec<_>>());
    Ok(env::join_paths(others.chain([standard.trim().into()]))?)
}

/// Returns the number of passed tests. `place` is the program's number among all, such as `3/20`.
fn run_one(program: &Artifact, place: &str, libraries: &OsStr, priority: Priority) -> Result<usize> {
    let tests = program.command(priority)?.env(LIBRARY_PATH, libraries).deadline_secs(DEADLINE_SECS);
    test_report::run_quietly(&format!("[{place}] {}", program.name()), tests)
}

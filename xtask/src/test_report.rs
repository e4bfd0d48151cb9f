//! Runs test programs and counts their tests, because a run without any test succeeds too.

use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context as _, Result, ensure};

use crate::log::{self, Stopwatch};
use crate::process::{Output, Program};

/// Number of tests in all test programs that have passed.
static TOTAL: AtomicUsize = AtomicUsize::new(0);

/// Runs tests and prints their output. Fails if a test fails, or if none runs.
pub(crate) fn run(tests: Program) -> Result<()> {
    let count = passed(&tests.output(Output::CapturedAndPrinted).succeed()?);
    ensure!(count > 0, "no test ran");
    TOTAL.fetch_add(count, Ordering::Relaxed);
    Ok(())
}

/// Runs tests and returns their number. Prints only the output of those that fail.
pub(crate) fn run_quietly(name: &str, tests: Program) -> Result<usize> {
    let watch = Stopwatch::start();
    let ended = tests.label(name).output(Output::Heartbeat).run().with_context(|| name.to_owned())?;
    if !ended.success() {
        log::line(findings(&ended.text));
    }
    ensure!(ended.status.is_some(), "{name} timed out");
    ensure!(ended.success(), "{name} failed");
    let count = passed(&ended.text);
    TOTAL.fetch_add(count, Ordering::Relaxed);
    log::line(format!("{name}: {count} passed in {}", log::duration(watch.elapsed())));
    Ok(count)
}

/// Returns an output from the reports of its failed tests on, or all of it if there are none, as after a crash.
fn findings(text: &str) -> &str {
    text.find("\nfailures:\n").map_or(text, |start| &text[start..])
}

/// Returns the number of tests that have passed in [`run`] and [`run_quietly`].
pub(crate) fn total() -> usize {
    TOTAL.load(Ordering::Relaxed)
}

/// Returns the number of passed tests in all summaries of an output.
pub(crate) fn passed(text: &str) -> usize {
    text.lines()
        .filter_map(|line| line.trim().strip_prefix("test result: ok. "))
        .filter_map(|rest| rest.split_whitespace().next()?.parse::<usize>().ok())
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn findings_leave_out_the_tests_that_passed() {
        let report = "\nfailures:\n\n---- b stdout ----\nseed 7\n\nfailures:\n    b\n";
        assert_eq!(findings(&format!("test a ... ok\ntest b ... FAILED\n{report}")), report);
        assert_eq!(findings("error: could not compile"), "error: could not compile");
    }

    #[test]
    fn tests_that_ran_are_counted() {
        let text = "running 2 tests\ntest result: ok. 2 passed; 0 failed; 0 ignored\n\
                    test result: ok. 0 passed; 0 failed\ntest result: ok. 1 passed; 0 failed\n";
        assert_eq!(passed(text), 3);
        assert_eq!(passed("this test suite is only configured to run in a browser"), 0);
    }
}

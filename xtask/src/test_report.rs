//! Parses the summaries of test programs, because a run without any test succeeds too.

use anyhow::{Result, ensure};

use crate::process::{Output, Program};

/// Runs tests and prints their output. Fails if a test fails, or if none runs.
pub(crate) fn run(tests: Program) -> Result<()> {
    let text = tests.output(Output::CapturedAndPrinted).succeed()?;
    ensure!(passed(&text) > 0, "no test ran");
    Ok(())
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
    fn tests_that_ran_are_counted() {
        let text = "running 2 tests\ntest result: ok. 2 passed; 0 failed; 0 ignored\n\
                    test result: ok. 0 passed; 0 failed\ntest result: ok. 1 passed; 0 failed\n";
        assert_eq!(passed(text), 3);
        assert_eq!(passed("this test suite is only configured to run in a browser"), 0);
    }
}

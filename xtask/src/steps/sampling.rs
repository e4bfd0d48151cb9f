//! Seed and amount of work of the steps `claims` and `laws`. `tests/tests/slow/sampling.rs` receives them.

use std::time::UNIX_EPOCH;

use anyhow::{Context as _, Result, ensure};

use crate::process::Program;
use crate::{log, test_report};

/// Variable without which a long sweep runs only the part for CI (`tests/src/sweeps.rs`).
pub(super) const WHOLE_SWEEPS: &str = "FENCEPOST_WHOLE_SWEEPS";

const SECS_PER_DAY: u64 = 24 * 60 * 60;

/// Options of `cargo xtask test`.
#[derive(clap::Args, Default)]
pub(super) struct Sampling {
    /// Seed of the steps `claims` and `laws` [default: the number of days since 1970]
    #[arg(long)]
    seed: Option<u32>,
    /// Share of their work that `claims` and `laws` do; 100 is all [default: a share that suits a nightly run]
    #[arg(long, value_name = "PERCENT", value_parser = clap::value_parser!(u8).range(1..=100))]
    share: Option<u8>,
}

impl Sampling {
    /// Runs the tests of a step, and prints the command that repeats them.
    pub(super) fn run(&self, step: &str, tests: Program, default_percent: u8) -> Result<()> {
        let seed = match self.seed {
            Some(seed) => u64::from(seed),
            None => UNIX_EPOCH.elapsed()?.as_secs() / SECS_PER_DAY,
        };
        let share = self.share.unwrap_or(default_percent);
        let repeat = format!("repeat with `cargo xtask test {step} --seed {seed} --share {share}`");
        log::line(format!("Seed {seed}, {share} % of the work; {repeat}"));
        let tests = tests
            .env("FENCEPOST_SEED", seed.to_string())
            .env("FENCEPOST_SHARE", share.to_string())
            .env(WHOLE_SWEEPS, "1");
        // A finding names its seed. Backtraces would bury it.
        let passed = test_report::run_quietly(step, tests.env("RUST_BACKTRACE", "0")).context(repeat)?;
        ensure!(passed > 0, "no test ran");
        Ok(())
    }
}

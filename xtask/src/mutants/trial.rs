//! Builds the test programs, and runs them with a mutant.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::fs;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use rayon::prelude::*;

use super::combined_build::{self, CombinedBuild};
use super::list::{Mutant, Test};
use crate::artifacts::{self, Artifact};
use crate::log;
use crate::process::{Priority, Program, ProgramResult};
use crate::test_report;

/// Limits the time of a test, because a mutant can cause an endless loop.
const TEST_DEADLINE_SECS: u64 = 300;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Caught,
    Survived,
    /// The trial proves nothing: the mutant does not compile, or its tests did not finish.
    Broken(String),
}

impl Verdict {
    /// Judges the run of a test program. Only a failed test catches a mutant, because an overloaded machine
    /// causes timeouts and kills programs, too.
    fn of(ended: &ProgramResult) -> Self {
        let has_failed = ended.text.lines().any(|line| line.starts_with("test ") && line.contains(" FAILED"));
        match ended.status {
            _ if has_failed => Self::Caught,
            Some(status) if status.success() => Self::Survived,
            Some(status) => Self::Broken(format!("no test failed, but the program ended with {status}")),
            None => Self::Broken("the test timed out".into()),
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Caught => f.write_str("caught"),
            Self::Survived => f.write_str("SURVIVED"),
            Self::Broken(why) => write!(f, "INVALID: {why}"),
        }
    }
}

/// Test programs, by the option of cargo that selects them.
type Programs = BTreeMap<String, Vec<Artifact>>;

/// Workspace in which mutants are tested.
pub(super) struct Trials {
    workspace: PathBuf,
    target: PathBuf,
    combined_build: CombinedBuild,
    shared: Programs,
}

impl Trials {
    pub(super) fn new(workspace: PathBuf, target: PathBuf, mutants: &[Mutant]) -> Result<Self> {
        let combined_build = CombinedBuild::read(&workspace, mutants)?;
        Ok(Self { workspace, target, combined_build, shared: Programs::new() })
    }

    /// Creates the shared build, and runs each test without mutants. A test that fails anyway, or a
    /// filter that matches no test, would prove nothing.
    pub(super) fn prepare(&mut self, mutants: &[Mutant]) -> Result<()> {
        let tests: BTreeSet<&Test> = mutants.iter().map(|mutant| &mutant.test).collect();
        let tests = Vec::from_iter(tests);
        self.combined_build.write(&self.workspace)?;
        self.shared = self.build(&tests).or_else(|error| {
            log::line(format!(
                "{error:#}\nThe shared build failed: building each mutant separately, which takes long."
            ));
            self.combined_build.split(&self.workspace)?;
            self.build(&tests)
        })?;
        tests.par_iter().try_for_each(|test| {
            let line = format!("-p {} {} -- {}", test.package, test.target, test.filters.join(" "));
            let mut passed = 0;
            for program in commands(&self.shared, test)? {
                let text = program
                    .succeed()
                    .with_context(|| format!("`cargo test {line}` fails without any mutant"))?;
                passed += test_report::passed(&text);
            }
            ensure!(passed > 0, "`cargo test {line}` runs no tests");
            Ok(())
        })
    }

    /// Returns true if a mutant is in the shared build.
    pub(super) fn is_built(&self, number: usize) -> bool {
        self.combined_build.has(number)
    }

    /// Tests a mutant. One that is not in the shared build replaces that build, so it must run alone.
    pub(super) fn run_mutant(&self, number: usize, mutant: &Mutant) -> Result<Verdict> {
        if self.combined_build.has(number) {
            return verdict(&self.shared, &mutant.test, number);
        }
        let file = self.workspace.join(&mutant.file);
        let (original, between_trials) = self.combined_build.texts(&mutant.file);
        let mutated = mutant.apply(original).with_context(|| format!("in {}", mutant.file))?;
        fs::write(&file, mutated)?;
        let verdict =
            self.build(&[&mutant.test]).and_then(|programs| verdict(&programs, &mutant.test, number));
        fs::write(&file, between_trials)?;
        verdict
    }

    /// Builds the programs of the tests, with one call of cargo for each target.
    fn build(&self, tests: &[&Test]) -> Result<Programs> {
        let mut packages: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for test in tests {
            let Test { package, target, .. } = test;
            packages.entry(target.clone()).or_default().insert(format!("--package={package}"));
        }
        let build = |(target, packages): (String, BTreeSet<String>)| {
            let cargo = Program::new("cargo").args(["test", "--no-run", &target]).args(packages);
            let mut built =
                artifacts::build(cargo.dir(&self.workspace).env("CARGO_TARGET_DIR", &self.target))?;
            built.retain(Artifact::is_test);
            Ok((target, built))
        };
        packages.into_iter().map(build).collect()
    }
}

fn verdict(programs: &Programs, test: &Test, number: usize) -> Result<Verdict> {
    for program in commands(programs, test)? {
        let verdict = Verdict::of(&program.env(combined_build::MUTANT_VARIABLE, number.to_string()).run()?);
        if verdict != Verdict::Survived {
            return Ok(verdict);
        }
    }
    Ok(Verdict::Survived)
}

/// Returns the commands that `cargo test` would run for these arguments.
fn commands(programs: &Programs, test: &Test) -> Result<Vec<Program>> {
    let Test { package, target, filters } = test;
    let command = |artifact: &Artifact| {
        let program = artifact.command(Priority::Normal)?.args(filters);
        // Backtraces take longer than most of these tests.
        Ok(program.env("RUST_BACKTRACE", "0").deadline_secs(TEST_DEADLINE_SECS))
    };
    programs[target].iter().filter(|artifact| artifact.is_of(package)).map(command).collect()
}

#[cfg(test)]
mod tests {
    use std::process::ExitStatus;

    use super::*;

    #[test]
    fn only_a_failed_test_catches_a_mutant() {
        let of = |status, text: &str| Verdict::of(&ProgramResult { status, text: text.into() });
        assert_eq!(of(None, "test a ... ok\n"), Verdict::Broken("the test timed out".into()));
        assert_eq!(of(None, "test a ... FAILED\n"), Verdict::Caught);
        assert_eq!(of(Some(ExitStatus::default()), "test a ... ok\n"), Verdict::Survived);
    }
}

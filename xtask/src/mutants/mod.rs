//! Mutation tests of the protocols: each mutant breaks one rule in a copy of the workspace. A
//! mutant is caught if the test of the rule fails; a surviving mutant shows that no test covers the
//! rule.

mod combined_build;
mod functions;
mod list;
mod trial;

use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};
use rayon::prelude::*;

use crate::folder;
use crate::log::{self, Stopwatch};
use crate::project::Project;
use list::Mutant;
use trial::{Trials, Verdict};

/// Returns the mutants that do not apply, each with its file and the reason. They need an update
/// when a function is renamed or an expression changes.
pub(crate) fn outdated(root: &Path) -> Result<Vec<(String, String)>> {
    let mut outdated = Vec::new();
    for mutant in list::read(&root.join("tests/mutants"))? {
        let source = fs::read_to_string(root.join(&mutant.file)).map_err(anyhow::Error::from);
        if let Err(error) = source.and_then(|source| mutant.apply(&source)) {
            outdated.push((mutant.file, format!("the mutant `{}` does not apply: {error:#}", mutant.name)));
        }
    }
    Ok(outdated)
}

/// Tests the mutants whose names contain one of `wanted` (all if `wanted` is empty). Fails if one is not caught.
pub(crate) fn run(project: &Project, wanted: &[String]) -> Result<()> {
    let mutants: Vec<Mutant> = list::read(&project.root.join("tests/mutants"))?
        .into_iter()
        .filter(|mutant| wanted.is_empty() || wanted.iter().any(|name| mutant.name.contains(name.as_str())))
        .collect();
    ensure!(!mutants.is_empty(), "no mutant in tests/mutants has such a name");

    let home = project.root.join("target/mutants");
    let copy = home.join("work");
    folder::empty(&copy)?;
    folder::copy_some(&project.root, &folder::repository_files(&project.root)?, &copy)?;
    let mut trials = Trials::new(copy, home.join("target"), &mutants)?;
    log::line(format!("{} mutants; running their tests without mutants first", mutants.len()));
    trials.prepare(&mutants)?;

    // Mutants that need their own build are last, because they would force the others to be
    // rebuilt.
    let (built, alone): (Vec<_>, Vec<_>) =
        mutants.iter().enumerate().partition(|(number, _)| trials.is_built(*number));
    let is_caught = |&(number, mutant): &(usize, &Mutant)| {
        let watch = Stopwatch::start();
        let verdict =
            trials.run_mutant(number, mutant).unwrap_or_else(|error| Verdict::Broken(format!("{error:#}")));
        log::line(format!("mutant {} {verdict} ({})", mutant.name, log::duration(watch.elapsed())));
        if verdict == Verdict::Survived {
            log::line(format!("      no test covers this rule: {}", mutant.why));
        }
        verdict == Verdict::Caught
    };
    let caught =
        built.into_par_iter().filter(is_caught).count() + alone.into_iter().filter(is_caught).count();
    log::line(format!("{caught} of {} mutants caught", mutants.len()));
    ensure!(caught == mutants.len(), "a mutant was not caught");
    Ok(())
}

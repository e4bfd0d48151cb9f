//! `fencepost check`: runs scenarios with all their variants, and checks their expectations and
//! lessons.
//!
//! An invalid document is reported as a result, and the remaining documents are checked.

use std::fmt::Write as _;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use anyhow::{Result, anyhow};
use document::model::Expect;
use document::{Owner, Problem};
use explore::check_expectations;
use files::{OutputFile, Protected};
use scenario::check::{Case, cases};
use scenario::link::Link;
use scenario::{Tone, expect};

use crate::CommandOutcome;
use crate::args::CheckArgs;
use crate::junit;
use crate::output::{Styled, print};
use crate::scenarios::{Candidate, Content, all, file_of, problems_error};
use crate::wrap::item;

/// Result of a document, as written or with a variant.
pub(crate) struct CheckedCase {
    pub(crate) document: String,
    pub(crate) variant: Option<String>,
    /// The case with the results of its expectations.
    pub(crate) result: Result<(Case, Vec<expect::Outcome>), NotRun>,
}

/// Reason for which a document did not run.
pub(crate) enum NotRun {
    /// The file is not a scenario.
    NotAScenario,
    /// The document is invalid. One error per line.
    Invalid(String),
}

/// Status of a result.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CheckStatus {
    /// All expectations are met.
    Passed,
    /// An expectation failed.
    Failed,
    /// The document has no expectations, and its run can neither show nor rule out damage.
    Unknown,
    /// The document is invalid.
    Invalid,
    /// The file is not a scenario.
    Skipped,
}

impl CheckedCase {
    pub(crate) fn status(&self) -> CheckStatus {
        match &self.result {
            Err(NotRun::NotAScenario) => CheckStatus::Skipped,
            Err(NotRun::Invalid(_)) => CheckStatus::Invalid,
            Ok((_, outcomes)) if outcomes.iter().all(|outcome| outcome.ok) => CheckStatus::Passed,
            Ok(_) if self.failures().all(|failure| failure.is_unknown) => CheckStatus::Unknown,
            Ok(_) => CheckStatus::Failed,
        }
    }

    pub(crate) fn outcomes(&self) -> &[expect::Outcome] {
        self.result.as_ref().map_or(&[], |(_, outcomes)| outcomes)
    }

    /// Returns notes about keys without effect, expectations that are not proven, and a run that ends early.
    pub(crate) fn notes(&self) -> Vec<String> {
        let Ok((case, outcomes)) = &self.result else { return Vec::new() };
        let sampled = outcomes.iter().filter(|outcome| outcome.is_sampled);
        let sampled = sampled.map(|outcome| format!("{}: sampled, not proven for each value", outcome.what));
        let has_own = case.scenario.expect.iter().any(|expect| {
            expect.for_every.is_none() && Expect { tolerances: None, ..expect.clone() } != Expect::default()
        });
        let assessment = has_own.then(|| scenario::Trial::new(&case.scenario).judge().assessment);
        let open =
            assessment.filter(|assessment| !assessment.is_unsafe).and_then(|assessment| assessment.unsettled);
        let open = open
            .map(|why| format!("the run ends before it has settled: {}", scenario::unsettled_reason(why)));
        case.unused.iter().map(Problem::to_string).chain(sampled).chain(open).collect()
    }

    /// Returns a link to the run that contradicts an expectation.
    pub(crate) fn link(&self, failure: &expect::Outcome) -> Option<String> {
        if failure.link.is_some() {
            return failure.link.clone();
        }
        let ((case, _), change) = (self.result.as_ref().ok()?, failure.counterexample.as_ref()?);
        let mut changed = case.document.clone();
        changed.set(&change.path, &change.value).ok()?;
        let link = Link::to_run(&changed, case.variant.as_deref(), change.target().name_of(Owner::Fault));
        Some(format!("#{}", link.fragment()))
    }

    /// Returns the failed expectations.
    pub(crate) fn failures(&self) -> impl Iterator<Item = &expect::Outcome> {
        self.outcomes().iter().filter(|outcome| !outcome.ok)
    }

    fn expects_nothing(&self) -> bool {
        self.result
            .as_ref()
            .is_ok_and(|(case, _)| case.scenario.expect.is_empty() && case.scenario.step.is_empty())
    }

    fn name(&self) -> String {
        full_name(&self.document, self.variant.as_deref())
    }
}

pub(crate) fn check(args: &CheckArgs) -> Result<CommandOutcome> {
    let planned = planned(&args.scenarios)?;
    let junit = args.junit.as_deref().map(|path| junit_file(path, &planned, args.force)).transpose()?;
    let mut checked_cases = Vec::new();
    for PlannedCase { document, variant, case } in planned {
        let result = case.and_then(|case| {
            let outcomes = catch_panic(|| check_expectations(&case))?;
            Ok((case, outcomes))
        });
        let checked = CheckedCase { document, variant, result };
        line(&checked).print()?;
        checked_cases.push(checked);
    }
    print(&summary(&checked_cases))?;
    if let Some(file) = junit {
        file.write(junit::xml(&checked_cases)?.as_bytes())?;
    }
    let any = |status: CheckStatus| checked_cases.iter().any(|checked| checked.status() == status);
    Ok(if any(CheckStatus::Invalid) {
        CommandOutcome::Invalid
    } else if any(CheckStatus::Failed) {
        CommandOutcome::Failed
    } else if any(CheckStatus::Unknown) {
        CommandOutcome::Unknown
    } else {
        CommandOutcome::Done
    })
}

/// Prepares the file for the results. Called first, so that a bad path fails before any scenario
/// runs.
fn junit_file(path: &Path, planned: &[PlannedCase], force: bool) -> Result<OutputFile> {
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(|error| anyhow!("cannot create {}: {error}", parent.display()))?;
    }
    let inputs = planned.iter().filter_map(|case| file_of(&case.document)).collect();
    OutputFile::new(path, &Protected::unless(force, inputs))
}

/// A scenario to run, or the reason for which it can't run.
struct PlannedCase {
    document: String,
    variant: Option<String>,
    case: Result<Case, NotRun>,
}

/// Finds all documents with their variants.
///
/// # Errors
/// If an argument names no document. The error lists all such arguments.
fn planned(words: &[String]) -> Result<Vec<PlannedCase>> {
    let (mut planned, mut complaints) = (Vec::new(), Vec::new());
    for word in words {
        match all(word) {
            Ok(candidates) => planned.extend(candidates.into_iter().flat_map(plays)),
            Err(problems_error) => complaints.push(format!("{problems_error:#}")),
        }
    }
    if complaints.is_empty() { Ok(planned) } else { Err(anyhow!("{}", complaints.join("\n"))) }
}

/// Returns the document and each of its variants; or only the invalid ones, if there are any.
fn plays(candidate: Candidate) -> Vec<PlannedCase> {
    let Candidate { name, content } = candidate;
    let planned = |variant, case| PlannedCase { document: name.clone(), variant, case };
    let document = match content {
        Content::Scenario(document) => document,
        Content::NotAScenario => return vec![planned(None, Err(NotRun::NotAScenario))],
        Content::Unreadable(error) => return vec![planned(None, Err(NotRun::Invalid(format!("{error:#}"))))],
    };
    match catch_panic(|| cases(&document)) {
        Ok(Ok(cases)) => cases.into_iter().map(|case| planned(case.variant.clone(), Ok(case))).collect(),
        Ok(Err(unplayable)) => {
            let wrong = unplayable.into_iter().map(|(variant, problems)| {
                let message = problems_error(&full_name(&name, variant.as_deref()), &problems);
                planned(variant, Err(NotRun::Invalid(format!("{message:#}"))))
            });
            wrong.collect()
        }
        Err(panic) => vec![planned(None, Err(panic))],
    }
}

/// Converts a panic to a result, so that one document can't prevent the results of others.
fn catch_panic<T>(run: impl FnOnce() -> T) -> Result<T, NotRun> {
    catch_unwind(AssertUnwindSafe(run)).map_err(|panic| {
        let text = panic.downcast_ref::<&str>().copied();
        let text = text.or_else(|| panic.downcast_ref::<String>().map(String::as_str)).unwrap_or_default();
        NotRun::Invalid(format!("internal error in fencepost, please report it: {text}"))
    })
}

/// Returns the name of a document with that of its variant.
fn full_name(document: &str, variant: Option<&str>) -> String {
    match variant {
        Some(variant) => format!("{document} [{variant}]"),
        None => document.to_owned(),
    }
}

fn line(checked: &CheckedCase) -> Styled {
    let count = checked.outcomes().len();
    let (tone, label, result) = match checked.status() {
        CheckStatus::Passed if checked.expects_nothing() => {
            (Tone::Good, "ok", "no expectations, and no damage".to_owned())
        }
        CheckStatus::Passed if count == 1 => (Tone::Good, "ok", "1 expectation met".to_owned()),
        CheckStatus::Passed => (Tone::Good, "ok", format!("all {count} expectations met")),
        CheckStatus::Failed => {
            (Tone::Bad, "FAILED", format!("{} of {count} expectations failed", checked.failures().count()))
        }
        CheckStatus::Unknown => {
            (Tone::Fault, "UNKNOWN", "cannot rule out damage; add an [[expect]]".to_owned())
        }
        CheckStatus::Invalid => (Tone::Bad, "INVALID", "cannot run".to_owned()),
        CheckStatus::Skipped => (Tone::Plain, "skipped", "not a scenario".to_owned()),
    };
    let mut out = Styled::default();
    out.paint(tone, &format!("{label:8}"));
    out.push(&format!("{}: {result}\n", checked.name()));
    if let Err(NotRun::Invalid(problems)) = &checked.result {
        for problem in problems.lines() {
            out.push(&item("        ", problem));
        }
    }
    for note in checked.notes() {
        out.push(&item("        note: ", &note));
    }
    for failure in checked.failures() {
        out.push(&item("        expected ", &failure.what));
        out.push(&item("        got      ", &failure.got));
        if let Some(link) = checked.link(failure) {
            out.push(&format!("        open     {link}\n"));
        }
    }
    out
}

fn summary(all: &[CheckedCase]) -> String {
    let count = |status: CheckStatus| all.iter().filter(|checked| checked.status() == status).count();
    let played = all.iter().filter(|checked| checked.result.is_ok()).count();
    let mut out =
        format!("{played} run: {} ok, {} failed", count(CheckStatus::Passed), count(CheckStatus::Failed));
    for (status, words) in [
        (CheckStatus::Unknown, "unknown"),
        (CheckStatus::Invalid, "invalid"),
        (CheckStatus::Skipped, "skipped"),
    ] {
        if count(status) > 0 {
            let _ = write!(out, ", {} {words}", count(status));
        }
    }
    out + "\n"
}

#[cfg(test)]
mod tests {
    use super::{NotRun, catch_panic};

    #[test]
    fn a_panic_is_a_result() {
        assert!(catch_panic(|| 7).is_ok_and(|seven| seven == 7));
        for panic in [|| panic!("plain"), || panic!("with {}", "words")] {
            let Err(NotRun::Invalid(told)) = catch_panic::<()>(panic) else { panic!("not caught") };
            assert!(told.ends_with("report it: plain") || told.ends_with("report it: with words"), "{told}");
        }
    }
}

//! JUnit XML of a check: a suite for each document, with a test case for the document as written
//! and for each of its variants.

use anyhow::Result;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use crate::check::{CheckedCase, NotRun};

pub(crate) fn xml(all: &[CheckedCase]) -> Result<String> {
    let mut report = Report::new("fencepost check");
    for suite in all.chunk_by(|one, next| one.document == next.document) {
        report.add_test_suite(self::suite(suite));
    }
    // XML does not allow these two characters. `quick_junit` removes the others.
    Ok(report.to_string()?.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}"))
}

fn suite(cases: &[CheckedCase]) -> TestSuite {
    let name = cases.first().map_or("", |checked| checked.document.as_str());
    let mut suite = TestSuite::new(name);
    for checked in cases {
        let mut case = TestCase::new(checked.variant.as_deref().unwrap_or("as written"), status(checked));
        case.set_classname(name);
        case.set_assertions(checked.outcomes().len());
        let notes = checked.notes();
        if !notes.is_empty() {
            case.set_system_out(notes.join("\n"));
        }
        suite.add_test_case(case);
    }
    suite
}

fn status(checked: &CheckedCase) -> TestCaseStatus {
    match &checked.result {
        Err(NotRun::NotAScenario) => skipped("not a scenario"),
        Err(NotRun::Invalid(problems)) => {
            unsuccessful(NonSuccessKind::Error, problems.lines().map(String::from).collect())
        }
        Ok((_, outcomes)) if outcomes.iter().all(|outcome| outcome.ok) => TestCaseStatus::success(),
        Ok(_) => {
            let failures = checked.failures();
            let failures_text = failures.map(|failure| {
                let link = checked.link(failure).map_or_else(String::new, |link| format!("; open {link}"));
                format!("expected {}, got {}{link}", failure.what, failure.got)
            });
            unsuccessful(NonSuccessKind::Failure, failures_text.collect())
        }
    }
}

fn skipped(why: &str) -> TestCaseStatus {
    let mut status = TestCaseStatus::skipped();
    status.set_message(why);
    status
}

fn unsuccessful(kind: NonSuccessKind, lines: Vec<String>) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    status.set_message(lines.first().map_or("", String::as_str));
    status.set_description(lines.join("\n"));
    status
}

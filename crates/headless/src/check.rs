//! Checks the expectations of a document and its variants.

use document::Document;
use scenario::check::{self, Case};
use scenario::expect::Outcome;
use serde_json::{Value, json};

use crate::problems::VariantProblems;

/// Returns a document and its variants, ready to run; or all their problems.
pub(crate) fn cases(document: &str) -> Result<Vec<Case>, VariantProblems> {
    let document = Document::parse(document)?;
    check::cases(&document).map_err(|problems| VariantProblems(check::problems(problems)))
}

/// Runs a document and its variants. Returns `passed`, and in `runs` for each run its `variant`,
/// `passed` and `expectations`.
pub(crate) fn check(document: &str) -> Result<Value, VariantProblems> {
    let (mut all_passed, mut runs) = (true, Vec::new());
    for case in cases(document)? {
        let outcomes = explore::check_expectations(&case);
        let passed = outcomes.iter().all(|outcome| outcome.ok);
        all_passed &= passed;
        let expectations: Value = outcomes.iter().map(expectation).collect();
        runs.push(json!({ "variant": case.variant, "passed": passed, "expectations": expectations }));
    }
    Ok(json!({ "passed": all_passed, "runs": runs }))
}

fn expectation(outcome: &Outcome) -> Value {
    let got = (!outcome.ok).then_some(&outcome.got);
    let counterexample = outcome.counterexample.as_ref().map(|change| json!({ &*change.path: change.value }));
    json!({
        "what": outcome.what,
        "passed": outcome.ok,
        "sampled": outcome.is_sampled,
        "unknown": outcome.is_unknown,
        "got": got,
        "counterexample": counterexample,
    })
}

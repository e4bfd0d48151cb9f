//! Judges documents with all their variants.

use document::lint::{Finding, Rule};
use document::{Document, FaultKey, Owner, Path, Problem, Problems, ValueChange};
use judge::reruns::Reruns;
use serde_json::{Map, Value, json};

use crate::present::run::simulate;
use crate::stories::check::{missed, valid};

/// A finding, and the variant that it concerns: `None` for the document as written.
pub type VariantFinding = (Option<String>, Finding);

/// Judges a document and its variants. Runs each of them once to find the faults that do nothing.
/// Findings that a variant shares with the document as written are reported once.
///
/// Problems of an invalid document do not hide other findings: the invalid values are left out, as long
/// as the rest is a scenario.
pub fn lint(document: &Document) -> Vec<VariantFinding> {
    let mut findings: Vec<VariantFinding> = Vec::new();
    let variants = document.variants().into_iter().map(|(variant, _)| variant);
    for variant in std::iter::once(None).chain(variants.map(Some)) {
        let changed = match &variant {
            Some(name) => document.with_variant(name),
            None => Ok(document.clone()),
        };
        let found = match changed {
            Ok(document) => lint_one(&document),
            Err(problems) => invalid(problems),
        };
        let is_new = |finding: &Finding| !findings.iter().any(|(_, known)| known == finding);
        let found: Vec<_> = found.into_iter().filter(is_new).collect();
        findings.extend(found.into_iter().map(|finding| (variant.clone(), finding)));
    }
    if let Ok(Err(line)) = document.scenario().map(|scenario| judge::world::recording::check(&scenario)) {
        findings.extend(invalid(line.problem(document).into()).into_iter().map(|finding| (None, finding)));
    }
    findings
}

/// Converts the problems of a document that cannot run.
pub fn invalid(problems: Problems) -> Vec<Finding> {
    let finding = |problem| Finding { rule: Rule::Invalid, problem, fix: Vec::new() };
    problems.0.into_iter().map(finding).collect()
}

/// Judges a document without its variants.
pub fn lint_one(document: &Document) -> Vec<Finding> {
    match valid(document) {
        Ok(scenario) => {
            let run = simulate(&scenario);
            let idle = |(id, message): (&str, String)| {
                let path = Path::fault(id, FaultKey::ENABLED);
                let hint = "change when it starts, or set `enabled = false`".to_owned();
                let problem = document.problem_at(&Path::table(Owner::Fault, id), message, Some(hint));
                Finding { rule: Rule::IdleFault, problem, fix: vec![ValueChange::new(path, "false")] }
            };
            let idle = missed(&run).into_iter().map(|(fault, message)| idle((&fault.id, message)));
            let mut findings = document.lint(&scenario);
            if !run.assessment.is_unsafe && run.stopped_at.is_none() {
                withdraw_harmful_fixes(document, &mut findings);
            }
            findings.into_iter().chain(idle).collect()
        }
        Err(problems) => {
            let mut rest = document.clone();
            let removed = problems.0.iter().filter(|problem| rest.remove(&problem.path).is_ok()).count();
            let others = valid(&rest).ok().filter(|_| removed > 0).map(|scenario| rest.lint(&scenario));
            invalid(problems).into_iter().chain(others.into_iter().flatten()).collect()
        }
    }
}

/// Removes each fix that damages the run. All of them together take the steps of one simulation at most.
fn withdraw_harmful_fixes(document: &Document, findings: &mut [Finding]) {
    let mut reruns = Reruns::new();
    for finding in findings.iter_mut().filter(|finding| !finding.fix.is_empty()) {
        let edits = finding.fix.iter().map(|change| (&change.path, &change.value));
        let fixed = reruns.run_edited(document, edits).and_then(|trial| trial.result());
        if fixed.is_some_and(|fixed| fixed.is_unsafe()) {
            finding.fix.clear();
            finding.problem.hint =
                Some("the usual fix alone violates safety in this scenario; see `fencepost fix`".to_owned());
        }
    }
}

/// Returns findings as a JSON array.
pub fn findings_json(findings: &[VariantFinding]) -> Value {
    findings.iter().map(|(variant, finding)| finding_json(variant.as_deref(), finding)).collect()
}

fn finding_json(variant: Option<&str>, finding: &Finding) -> Value {
    let Finding { rule, problem, fix } = finding;
    let Problem { path, line, message, hint } = problem;
    let fix: Map<String, Value> =
        fix.iter().map(|change| (change.path.clone(), change.value.as_str().into())).collect();
    json!({
        "rule": rule.name(),
        "level": rule.level().name(),
        "variant": variant,
        "path": Some(path).filter(|path| !path.is_empty()),
        "line": line,
        "text": message,
        "hint": hint,
        "fix": Some(fix).filter(|fix| !fix.is_empty()),
    })
}

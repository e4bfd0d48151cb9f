//! A fault that does nothing is reported by the run, by `check` and by `lint`.

use document::lint::Rule;
use document::{Document, Problem};
use scenario::check::cases;
use scenario::lint::lint;
use scenario::{report, simulate};

const TEXT: &str = r#"version = 1
title = "A pause"
duration = "20s"
lock = { kind = "etcd" }
store = [{ name = "disk", kind = "fenced-row" }]
worker = [{ name = "A", program = [{ acquire = "job" }, { claim = "disk" }, { repeat = 3, steps = [{ write = "disk" }] }, { release = "job" }] }]
[[expect]]
verdict = { stale_accepted = 0 }

[[fault]]
id = "gc"
kind = "pause"
on = "A"
for = "1s"
"#;

/// Returns the faults that `lint` reports because they do nothing.
fn idle(document: &Document) -> Vec<Problem> {
    let findings = lint(document).into_iter().map(|(_, finding)| finding);
    findings.filter(|finding| finding.rule == Rule::IdleFault).map(|finding| finding.problem).collect()
}

fn document(rest: &str) -> Document {
    Document::parse(&format!("{TEXT}{rest}")).unwrap_or_else(|problems| panic!("{problems}"))
}

/// Checks that a fault with these lines is reported everywhere with this message.
fn check(rest: &str, message: &str) {
    let document = document(rest);
    let run = simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")));
    for text in [report::table(&run), report::markdown(&run, &[]), report::json(&run, &[], false).to_string()]
    {
        assert!(text.contains(message), "{message} is not in\n{text}");
    }
    let outcomes = cases(&document).expect("the document is valid")[0].check_expectations();
    let failed: Vec<_> = outcomes.iter().filter(|outcome| !outcome.ok).collect();
    assert_eq!(failed.len(), 1, "{outcomes:?}");
    assert_eq!((failed[0].what.as_str(), failed[0].got.as_str()), ("fault gc takes effect", message));
    let told: Vec<String> = idle(&document).into_iter().map(|problem| problem.to_string()).collect();
    let hint = "change when it starts, or set `enabled = false`";
    assert_eq!(told, [format!("line 10, fault.gc: {message}; {hint}")]);
}

#[test]
fn a_fault_that_does_nothing_is_reported() {
    check(
        "at = { after = \"A writes\", nth = 7 }",
        "A's pause never started: it waits until A writes for the 7th time",
    );
    check(
        "at = { after = \"A writes\", plus = \"1m\" }",
        "A's pause never started: it waits until 60 s after A writes",
    );
    let nobody = document("at = \"19s\"").text().replace("on = \"A\"", "on = \"holder\"");
    let nobody = Document::parse(&nobody).expect("valid TOML");
    assert_eq!(idle(&nobody)[0].message, "the holder's pause has no effect: no process has this role");
}

#[test]
fn other_faults_are_no_problem() {
    let expected = "at = { after = \"A writes\", nth = 7 }\n[[expect]]\nevent = { kind = \"fault-skipped\" }";
    let off = "at = { after = \"A writes\", nth = 7 }\nenabled = false";
    for rest in ["at = { after = \"A writes\", nth = 3 }", "at = \"20s\"", expected, off] {
        let document = document(rest);
        assert_eq!(idle(&document), [], "{rest}");
        let outcomes = cases(&document).expect("the document is valid")[0].check_expectations();
        assert!(outcomes.iter().all(|outcome| outcome.ok), "{rest}: {outcomes:?}");
    }
}

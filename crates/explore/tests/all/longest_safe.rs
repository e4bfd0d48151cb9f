//! The longest safe length of a fault, in built-in stories.

use document::{Document, Dur};
use explore::{LongestSafe, LongestSafeSearch, Outcome};
use kernel::Span;

fn story(name: &str, changes: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(scenario::story(name).unwrap().text).unwrap();
    changes.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

fn outcome(document: &Document, changes: &[(&str, String)]) -> Outcome {
    let mut document = document.clone();
    changes.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    Outcome::of(&scenario::simulate(&document.scenario().unwrap()).verdict)
}

#[test]
fn a_pause_is_safe_up_to_a_length_and_harmful_one_millisecond_above() {
    let document = story("redis", &[]);
    let mut search = LongestSafeSearch::new(&document, "a-pause").unwrap();
    while !search.advance(50) {}
    let safe = search.result();
    assert!(safe.runs < 1_000, "{} runs", safe.runs);
    let (longest, shorter) = safe.examined.split_last().unwrap();
    assert_eq!(longest.proven, 1.0);
    assert!(shorter.len() == 5 && shorter.iter().all(|length| length.proven > 0.5), "{safe:?}");

    let harmful = safe.harmful.unwrap();
    assert_eq!(safe.length().unwrap() + Span::from_millis(1), harmful.length);
    let pause = |at: u64, span: Span| {
        let [at, span] = [Span::from_micros(at), span].map(|span| Dur(span).to_string());
        outcome(&document, &[("fault.a-pause.at", at), ("fault.a-pause.for", span)])
    };
    assert_eq!(pause(harmful.at.as_micros(), harmful.length), Outcome::Harm);
    let starts = (0..40_000_000).step_by(333_667);
    assert!(starts.clone().all(|at| pause(at, safe.length().unwrap()) != Outcome::Harm));
}

#[test]
fn a_fence_makes_every_length_safe() {
    let fence = [("store.billing.kind", "fenced-row"), ("lock.token", "counter")];
    let safe = LongestSafe::of(&story("redis", &fence), "a-pause").unwrap();
    assert_eq!(safe.harmful, None);
    assert_eq!(
        safe.to_string(),
        "Safe for pauses up to 20 s, whenever they start in the first 40 s. Shorter ones were sampled. \
         Longer ones were not examined."
    );
}

#[test]
fn a_fault_without_an_answer_has_a_reason() {
    let problem = |name, changes, fault| {
        let problems = LongestSafeSearch::new(&story(name, changes), fault).unwrap_err();
        problems.to_string()
    };
    for (fault, reason) in [
        ("b-dies", "lasts until the end"),
        ("b-clock", "happens at an instant"),
        ("a-paws", "did you mean `a-pause`?"),
    ] {
        let said = problem("billing", &[], fault);
        assert!(said.contains(reason), "{said}");
    }
    let anchored = [("fault.a-pause.at", "{ after = \"A checks\" }")];
    assert!(problem("redis", &anchored, "a-pause").contains("starts after an event"));
    let crash = [("fault.n1-crash.enabled", "true")];
    assert!(problem("redis", &crash, "a-pause").contains("violates safety without this fault"));
}

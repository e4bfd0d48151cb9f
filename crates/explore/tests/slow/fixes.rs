//! Changes of built-in scenarios after which a pause does no harm.

use document::remedies::RemedyKind;
use document::{Document, Dur};
use explore::{Failure, Fix, FixSearch, Fixes, Outcome, Purpose};
use kernel::Span;

fn story(name: &str) -> Document {
    Document::parse(scenario::story(name).unwrap().text).unwrap()
}

fn fixes(document: &Document, vary: &str, runs: u64) -> Fixes {
    let mut search = FixSearch::new(document, &vary.parse().unwrap()).unwrap();
    let mut progress = 0.0;
    while !search.advance(runs) {
        assert!(search.progress() >= progress, "the progress went back from {progress}");
        progress = search.progress();
    }
    search.result()
}

fn names(fixes: &Fixes) -> Vec<String> {
    fixes.fixes.iter().map(Fix::name).collect()
}

/// Counts the harmful ones among pauses with many starts and a few lengths.
fn harmful_pauses(document: &Document, fault: &str, lengths: &[Span]) -> usize {
    let harmful = |(at, length): (u64, Span)| {
        let mut document = document.clone();
        document.set(&format!("fault.{fault}.at"), &Dur(Span::from_millis(at)).to_string()).unwrap();
        document.set(&format!("fault.{fault}.for"), &Dur(length).to_string()).unwrap();
        Outcome::of(&scenario::simulate(&document.scenario().unwrap()).verdict) == Outcome::Harm
    };
    let starts = (1..20_000).step_by(197);
    starts.flat_map(|at| lengths.iter().map(move |length| (at, *length))).filter(|one| harmful(*one)).count()
}

#[test]
fn redis_needs_a_fence_and_tokens_and_a_longer_lease_only_moves_the_limit() {
    let document = story("redis");
    let lengths = [8, 15, 20].map(Span::from_secs);
    assert!(harmful_pauses(&document, "a-pause", &lengths) > 5);

    let fixes = fixes(&document, "fault.a-pause.at=0s..40s", 7);
    let protections: Vec<&Fix> = fixes.with_purpose(Purpose::Protect).collect();
    assert_eq!(
        [0, 1, 2, 3].map(|place| protections[place].name()),
        [
            "A unique key for each item at billing",
            "A fence at billing, and etcd as the lock service, which issues tokens",
            // A pause can leave the job undone.
            "A version check at billing",
            "A fence at billing, and a counter that serves as the token",
        ]
    );
    let (etcd, counter) = (protections[1], protections[3]);
    let lease = fixes.fixes.iter().find(|fix| fix.name() == "A lease of 20 s").unwrap();
    let breaks_on_restart = |fix| fixes.breaks_of(fix).contains("all servers restart");
    assert!(breaks_on_restart(counter) && !breaks_on_restart(etcd));
    for fix in [counter, etcd] {
        assert_eq!((fix.harm, fix.proven, fix.limit), (0.0, true, None), "{}", fix.name());
        let mut fixed = document.clone();
        fix.apply(&mut fixed).unwrap();
        assert_eq!(harmful_pauses(&fixed, "a-pause", &lengths), 0, "{}", fix.name());
    }

    assert!(lease.harm > 0.0 && lease.harm < fixes.before, "{lease:?}");
    assert_eq!([fixes.cost.takeover_text(), lease.cost.takeover_text()], ["11 s", "21 s"]);
    let limit = lease.limit.unwrap();
    assert_eq!(limit, Span::from_millis(17_550));
    let mut longer = document;
    lease.apply(&mut longer).unwrap();
    assert_eq!(harmful_pauses(&longer, "a-pause", &[limit, Span::from_secs(15)]), 0);
}

#[test]
fn the_answer_does_not_depend_on_the_order_of_the_parts() {
    let document = story("kleppmann-gc-pause");
    let start =
        || FixSearch::new(&document, &"fault.gc.at=0s..5s".parse().unwrap()).unwrap().with_budget(5_000_000);
    let (mut search, mut in_order) = (start(), start());
    assert!(in_order.advance(u64::MAX));
    let all = in_order.result();
    assert_eq!(
        names(&all)[..2],
        ["A lease of 20 s", "A fence at storage, and workers that claim the store before they work"]
    );

    while let Some(last) = search.parts().pop() {
        last.advance(1);
    }
    assert_eq!(all, search.result());
}

/// A check before each write misses a pause that begins just after it.
#[test]
fn protections_that_prevent_most_of_the_harm_say_how_much_remains() {
    let fixes = fixes(&story("external-api"), "fault.a-pause.at=0s..10s", 100);
    let keys = fixes.with_purpose(Purpose::Protect).next().unwrap();
    assert_eq!(keys.name(), "Idempotency keys at billing");
    assert_eq!(keys.harm, 0.0);
    let check =
        fixes.fixes.iter().find(|fix| fix.name() == "A check of the lease before each write").unwrap();
    assert!(check.harm > 0.0 && check.harm < 0.6 * fixes.before, "{check:?}, {} before", fixes.before);
}

#[test]
fn a_scenario_without_harm_gets_remedies_for_its_lost_lock() {
    let mut document = story("session-checked");
    // With the story's goal, a lease that outlasts the pause would leave the lock stuck more often.
    document.set("takeover_goal", "60s").unwrap();
    let fixes = fixes(&document, "fault.a-pause.at=0s..5s", 100);
    assert_eq!((fixes.before, fixes.failures[0].failure), (0.0, Failure::Lost));
    assert!(names(&fixes)[0].starts_with("A lease of "), "{:?}", names(&fixes));
}

#[test]
fn an_interrupted_search_claims_only_what_it_has_found() {
    let mut search = FixSearch::of(&story("redis")).unwrap().with_budget(1_000_000);
    let (mut runs, mut found) = (0, 0);
    assert_eq!(search.result().runs, 0);
    while !search.result().is_over {
        let fixes = search.result();
        assert!(fixes.runs <= runs + 1, "{} after {runs}, at {}", fixes.runs, search.progress());
        assert!(fixes.summary().ends_with("The search has not finished."));
        assert!(!fixes.needs_no_fix() && !fixes.summary().contains("No remedy"));
        assert!(fixes.fixes.iter().all(|fix| !fix.proven && !fixes.is_complete(fix)));
        (runs, found) = (fixes.runs, fixes.fixes.len());
        search.advance(1);
    }
    assert!(found > 0);
}

/// Only a repeated write breaks the longer lease and the fence, but the lease also leaves the store unchecked.
#[test]
fn the_limit_of_a_fence_does_not_refer_to_a_fix_without_one() {
    let text = r#"
        version = 1
        title = "A pause outlasts the lease"
        duration = "1h"
        lock = { kind = "postgres-row", ttl = "10m" }
        store = [{ name = "mail", kind = "unfenced" }]
        fault = [{ id = "f", kind = "pause", on = "A", at = "1m", for = "13m" }]
        worker = [
          { name = "A", client = "shedlock", program = [{ acquire = "job" }, { read = "mail" }, { items = 1, steps = [{ work = "8m" }, { write = "mail" }] }, { release = "job" }] },
          { name = "B", extends = "A", start = "12m" },
        ]
    "#;
    let mut search = FixSearch::of(&Document::parse(text).unwrap()).unwrap();
    while !search.advance(u64::MAX) {}
    let found = search.result();
    let of_kind = |kind| found.fixes.iter().find(|fix| fix.remedies[0].kind == kind).unwrap();
    let (lease, fence) = (of_kind(RemedyKind::LongerLease), of_kind(RemedyKind::Fence));
    assert!(lease.has_unchecked_store && !fence.has_unchecked_store);
    let limit_in = |fixes: &[&Fix]| {
        let mut list = found.clone();
        list.fixes = fixes.iter().copied().cloned().collect();
        list.lines_of(fence).limit
    };
    assert_eq!(limit_in(&[lease, fence]), limit_in(&[fence]));
}

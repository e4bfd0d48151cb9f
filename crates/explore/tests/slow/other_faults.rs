//! The search behind the banner's question whether another fault breaks a scenario.

use document::Document;
use document::model::{Fault, FaultKind};
use explore::{OtherFaultSearch, Safety};
use kernel::Span;

use crate::common::{run, story, without_store};

const FIRST: &str = "kleppmann-gc-pause";
const FENCE: (&str, &str) = ("store.storage.kind", "fenced-row");

/// Returns the finished search, and the number of its runs.
fn finish(mut search: OtherFaultSearch) -> (OtherFaultSearch, u64) {
    let mut runs = 0;
    while !search.advance(1) {
        assert!(!search.has_found_none());
        runs += 1;
    }
    (search, runs)
}

/// Returns the search, and the faults of the run that it has found.
fn broken(document: &Document) -> (OtherFaultSearch, Vec<Fault>) {
    assert!(!run(document).assessment.is_unsafe);
    let (search, _) = finish(OtherFaultSearch::new(document).unwrap());
    let shown = run(&search.found().expect("a fault breaks it").document);
    assert!(shown.assessment.violates_safety(&shown.verdict) && !search.has_found_none());
    (search, shown.scenario.fault.into_iter().filter(Fault::enabled).collect())
}

#[test]
fn the_shortest_round_pause_breaks_a_store_without_a_fence() {
    let (search, faults) = broken(&story(FIRST, &[("fault.gc.at", "4s")]));
    let [pause] = &faults[..] else { panic!("{faults:?}") };
    assert_eq!((pause.kind(), pause.span().map(Span::from)), (FaultKind::Pause, Some(Span::from_secs(11))));
    assert_eq!(search.found().unwrap().fault(), Some(pause.id()));
}

#[test]
fn a_failover_breaks_a_fence_that_withstands_pauses() {
    let (search, faults) = broken(&story("redis", &[]).with_variant("counter").unwrap());
    assert!(matches!(search.safety(), Safety::Protected(_)));
    assert_eq!(faults.iter().map(Fault::kind).collect::<Vec<_>>(), [FaultKind::Failover]);
}

#[test]
fn a_scenario_without_a_store_is_searched_too() {
    let mut document = without_store();
    document.remove_fault("gc").unwrap();
    let (search, _) = broken(&document);
    assert_eq!(search.safety(), &Safety::Unknown);
}

/// No single fault of the search breaks `billing`, but a slow store makes the holder repeat its write.
#[test]
fn the_own_faults_are_tried_in_a_longer_run_and_at_other_starts() {
    let with_slow_store = |at: &str, length: &str| {
        let faults =
            format!(r#"[{{ id = "slow", kind = "pause", on = "billing", at = "{at}", for = "{length}" }}]"#);
        story("billing", &[("fault", &faults), ("duration", "12s"), ("step", "[]")])
    };
    let (search, _) = broken(&with_slow_store("1.5s", "1.5s"));
    assert_eq!(search.found().unwrap().fault(), Some("slow"));

    let outlasting = with_slow_store("10s", "5s");
    let (longer, _) = finish(OtherFaultSearch::new(&outlasting).unwrap().resuming(&search.save()));
    let shown = run(&longer.found().unwrap().document);
    assert!(shown.assessment.is_unsafe && !run(&outlasting).assessment.is_unsafe);
    assert_eq!(shown.scenario.fault, outlasting.scenario().unwrap().fault);
}

#[test]
fn saved_work_is_not_done_again_and_gives_the_same_answer() {
    let document = story("billing", &[("fault", "[]"), ("duration", "12s"), ("step", "[]")]);
    let (first, runs) = finish(OtherFaultSearch::new(&document).unwrap());
    let (second, further_runs) = finish(OtherFaultSearch::new(&document).unwrap().resuming(&first.save()));
    assert!(first.has_found_none() && second.has_found_none());
    assert_eq!(first.details(), second.details());
    assert!(runs > 900 && further_runs < 5, "{runs}, then {further_runs}");
}

#[test]
fn a_program_that_gets_no_work_done_is_not_called_unbroken() {
    let document = story(FIRST, &[FENCE, ("lock", r#"{ kind = "redis", ttl = "10s" }"#)]);
    assert!(run(&document).facts.writes.iter().all(|write| !write.accepted));
    let (search, _) = finish(OtherFaultSearch::new(&document).unwrap());
    assert!(!search.has_found_none());
}

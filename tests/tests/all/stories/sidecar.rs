//! Crashes of a sidecar: after its restart, pending requests of its worker are sent again.

use scenario::facts::IncidentKind;

use super::run::{ScenarioRun, ms};

/// Runs the sidecar scenario without the pause of A. A starts at `start`; its sidecar is down
/// between `from` and `to` (in milliseconds).
fn without_its_sidecar(start: &str, from: u64, to: u64) -> ScenarioRun {
    let down = format!(
        "{{ id = \"agent-hangs\", kind = \"crash\", on = \"A-agent\", at = \"{from}ms\", for = \"{}ms\" }}",
        to - from
    );
    let edits = [("fault.a-hangs.enabled", "false"), ("worker.A.start", start), ("fault.agent-hangs", &down)];
    ScenarioRun(fencepost_tests::played("sidecar", None, &edits))
}

fn finished(run: &ScenarioRun, worker: &str) -> Option<u64> {
    let worker = run.process(worker);
    let mut incidents = run.0.facts.incidents.iter();
    incidents
        .find(|incident| incident.process == worker && incident.what == IncidentKind::Finished)
        .map(|it| ms(it.at))
}

#[test]
fn a_worker_that_waits_for_its_lock_is_asked_for_again_by_the_sidecar_that_comes_up() {
    // B holds the lock from 0.5 s for about 10 s. A requests it before or during the crash of its
    // sidecar.
    for (start, from, to) in [("1s", 3_000, 5_000), ("3s", 2_000, 5_000), ("1s", 3_000, 20_000)] {
        let run = without_its_sidecar(start, from, to);
        let (b, a) = (finished(&run, "B").expect("B finished"), finished(&run, "A"));
        assert!(a.is_some_and(|a| a > b), "down from {from} to {to}: {a:?}");
        assert!(ms(run.belief("A").from) >= b.max(to), "down from {from} to {to}");
    }
}

/// The crash ends the sidecar's session and lets the lease expire, so there is nothing left to
/// release.
#[test]
fn a_worker_that_gives_its_lock_back_while_its_sidecar_is_down_is_answered_when_that_comes_up() {
    let run = without_its_sidecar("0s", 9_500, 14_000);
    let a = finished(&run, "A").expect("the release was answered");
    assert!((14_000..14_100).contains(&a), "{a}");
}

/// A holder loses its lock when its sidecar restarts, and restarts its program or stops.
#[test]
fn a_worker_that_holds_has_lost_its_lock_when_its_sidecar_comes_up() {
    let run = without_its_sidecar("0s", 3_000, 4_000);
    let (ended, _) = run.belief("A").ended.expect("A lost its lock");
    assert_eq!(ms(ended), 4_000, "A does not know before that its sidecar had crashed");
    assert_eq!(finished(&run, "A"), None);
    assert!(finished(&run, "B").is_some());
}

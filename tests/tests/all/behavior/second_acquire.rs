//! A worker acquires a lock that it holds. `tests/golden/second-acquire.txt` has the wording.

use document::lint::Rule;
use document::model::{Availability, Client};
use document::product::{Preset, SecondAcquire};
use fencepost_tests::golden;
use kernel::{SimTime, Span};
use scenario::facts::{IncidentKind, Loss};
use scenario::{Run, report};

use super::{document, holders, run};
use crate::manual::product_tables::kinds_and_presets;

/// A acquires twice and releases once, and then goes on without a use for the lock.
const TWICE: &str = r#"
duration = "5m"
store = [{ name = "data", kind = "unfenced" }]
[[worker]]
name = "A"
program = [{ acquire = "job" }, { acquire = "job" }, { work = "2s" }, { write = "data", effects = 0 }, { release = "job" }, { work = "1h" }]
[[worker]]
name = "B"
start = "1m"
program = [{ acquire = "job" }, { work = "2s" }, { write = "data", effects = 0 }, { release = "job" }]
"#;
const NESTED: (&str, &str) = (
    "worker.A.program",
    r#"[{ acquire = "job" }, { acquire = "job" }, { release = "job" }, { work = "90s" },
        { write = "data", effects = 0 }, { release = "job" }]"#,
);

fn twice(lock: &str, changes: &[(&str, &str)]) -> Run {
    run(&format!("lock = {{ {lock} }}{TWICE}"), changes)
}

/// Returns what the second acquire of A did.
fn observed(run: &Run) -> Option<SecondAcquire> {
    let mut own = run.facts.incidents.iter().filter(|incident| run.name(incident.process) == "A");
    own.find_map(|incident| match incident.what {
        IncidentKind::AcquiredAgain { count: 1, .. } => Some(SecondAcquire::Returns),
        IncidentKind::AcquiredAgain { .. } => Some(SecondAcquire::Counts),
        IncidentKind::AwaitsOwnLock { .. } => Some(SecondAcquire::Waits),
        IncidentKind::Stopped { .. } => Some(SecondAcquire::Fails),
        _ => None,
    })
}

#[test]
fn each_kind_and_each_preset_does_what_its_file_says() {
    for (kind, preset) in kinds_and_presets() {
        let of_both =
            |preset: Preset| ["worker.A.client", "worker.B.client"].map(|path| (path, preset.name()));
        let client = Vec::from_iter(preset.into_iter().flat_map(of_both));
        let run = twice(&format!("kind = '{kind}'"), &client);
        let stated = Client::of(&run.scenario, &run.scenario.worker[0]).second_acquire();
        assert_eq!(observed(&run), Some(stated), "{kind}, {preset:?}");
        let first = &run.facts.beliefs[0];
        let writes_under_first_grant = run
            .facts
            .writes
            .iter()
            .any(|write| (write.worker, write.under) == (first.worker, Some(first.grant)));
        let is_released = matches!(first.ended, Some((_, Loss::Released)));
        let expected = match stated {
            SecondAcquire::Counts => (true, false),
            SecondAcquire::Returns => (true, true),
            SecondAcquire::Waits => (false, false),
            SecondAcquire::Fails => (false, true),
        };
        assert_eq!((writes_under_first_grant, is_released), expected, "{kind}, {preset:?}");
    }
}

#[test]
fn a_lock_that_counts_is_stuck_after_one_release_and_free_after_two() {
    let counting = [
        ("kind = 'postgres-advisory'", None),
        ("kind = 'hazelcast'", None),
        ("kind = 'redis'", Some("redisson4")),
        ("kind = 'zookeeper'", Some("curator")),
    ];
    for (lock, preset) in counting {
        let mut changes = Vec::from_iter(preset.map(|preset| ("worker.A.client", preset)));
        let stuck = twice(lock, &changes);
        assert_eq!(holders(&stuck), [("A", 0)], "{lock}");
        assert!(stuck.assessment.availability >= Availability::Stuck, "{lock}");
        assert_eq!(stuck.verdict.longest_takeover.as_micros() / 1_000_000, 240, "{lock}");

        changes.push(NESTED);
        let nested = twice(lock, &changes);
        assert_eq!(holders(&nested), [("A", 0), ("B", 90)], "{lock}");
        assert_eq!(
            (nested.assessment.availability, nested.facts.leftover_holds.len()),
            (Availability::Ok, 0),
            "{lock}"
        );
    }
}

#[test]
fn the_inner_release_frees_a_lock_that_does_not_count() {
    let locks = ["kind = 'etcd'", "kind = 'postgres-advisory', scope = 'transaction'"];
    for lock in locks {
        assert_eq!(holders(&twice(lock, &[NESTED])), [("A", 0), ("B", 60)], "{lock}");
    }
}

#[test]
fn lint_knows_which_release_frees_the_lock() {
    let releases_early = |lock| {
        let document = document(&format!("lock = {{ {lock} }}{TWICE}"), &[NESTED]);
        let scenario = document.scenario().unwrap();
        assert_eq!(Client::of(&scenario, &scenario.worker[0]).work_under_lock(), Span::from_secs(90));
        document.lint(&scenario).iter().any(|finding| finding.rule == Rule::EarlyRelease)
    };
    assert_eq!(["kind = 'etcd'", "kind = 'postgres-advisory'"].map(releases_early), [true, false]);
}

#[test]
fn a_worker_waits_for_itself_as_long_as_its_lease_lasts() {
    const REDIS: &str = "kind = 'redis', ttl = '40s'";
    let renewed = twice(REDIS, &[]);
    assert_eq!((holders(&renewed), renewed.assessment.availability), (vec![("A", 0)], Availability::Stuck));

    let unrenewed = twice(REDIS, &[("worker.A.client", "redis-py")]);
    assert_eq!(holders(&unrenewed), [("A", 0), ("A", 40), ("B", 60)]);
    assert_eq!(unrenewed.verdict.longest_takeover.as_micros() / 1_000_000, 40);

    let unlock = ("fault", "[{ id = 'f', kind = 'force-unlock', at = '5s' }]");
    let freed = twice(REDIS, &[unlock, ("worker.A.on_lock_loss", "ignore")]);
    assert_eq!(Vec::from_iter(holders(&freed).into_iter().map(|(name, _)| name)), ["A", "A", "B"]);
    assert!(freed.facts.writes[0].at < SimTime::from_secs(60));

    // While A waits for the next grant, it does not work beside B.
    let overtaken = twice(
        REDIS,
        &[
            unlock,
            ("worker.A.on_lock_loss", "ignore"),
            ("worker.B.start", "1s"),
            ("worker.B.program", "[{ acquire = 'job' }, { work = '1m' }, { release = 'job' }]"),
        ],
    );
    assert_eq!(Vec::from_iter(holders(&overtaken).into_iter().map(|(name, _)| name)), ["A", "B", "A"]);
    assert!(overtaken.verdict.concurrent_work < Span::from_secs(20));
}

#[test]
fn a_restarted_program_counts_from_one_again() {
    let program = "[{ acquire = 'job' }, { acquire = 'other' }, { work = '20s' }, { release = 'other' }, { release = 'job' }]";
    let changes = [
        ("store.data.lock", "job"),
        ("worker.A.program", program),
        ("worker.A.on_lock_loss", "restart"),
        ("fault", "[{ id = 'f', kind = 'force-unlock', lock = 'other', at = '5s' }]"),
    ];
    let run = twice("kind = 'redis', ttl = '10s'", &changes);
    let of_second_acquire = |what: &IncidentKind| matches!(what, IncidentKind::AwaitsOwnLock { .. });
    assert!(run.facts.incidents.iter().any(|one| matches!(one.what, IncidentKind::Restarts { .. })));
    assert!(!run.facts.incidents.iter().any(|one| of_second_acquire(&one.what)));
    assert_eq!(holders(&run).last(), Some(&("B", 60)));
}

#[test]
fn the_verdict_names_the_second_acquire() {
    let alone = ("worker.B.program", "[{ work = '1s' }]");
    let runs = [
        twice("kind = 'postgres-advisory'", &[]),
        twice("kind = 'redis'", &[]),
        twice("kind = 'redis', ttl = '40s'", &[("worker.A.client", "redis-py")]),
        twice("kind = 'consul'", &[alone]),
        twice("kind = 'consul'", &[]),
        twice("kind = 'etcd'", &[NESTED]),
        twice("kind = 'etcd'", &[NESTED, ("worker.B.start", "89s")]),
        twice("kind = 'redis', ttl = '2m'", &[("worker.A.client", "redis-py")]),
    ];
    let texts = runs.map(|run| report::summary(&run.explained(), "").trim_end().to_owned() + "\n");
    golden::check("second-acquire.txt", &texts.join("\n")).unwrap();
}

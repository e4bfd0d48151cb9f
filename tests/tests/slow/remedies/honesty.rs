//! Remedies that must or must not be offered, and limits that must be the smallest.

use document::lint::Rule;
use document::model::Lock;
use document::remedies::RemedyKind as Kind;
use document::{Document, Dur};
use explore::Purpose::{Prevent, Protect};
use explore::{Basis, FailedRun, Fix, FixSearch, Fixes, LongestSafe, Origin, Varied};
use fencepost_tests::remedies::kinds_for;
use kernel::Span;

use super::{changed, document, finished, listed, settled};

const PAUSE: &str = r#"[{ id = "f", kind = "pause", on = "A", at = "2.5s", for = "17s" }]"#;
const CUT: &str = r#"[{ id = "f", kind = "partition", from = "A", to = "lock", at = "7s" }]"#;

/// Returns two workers that write 30 items to an unfenced store, under a lease of 8 s.
fn ledger(changes: &[(&str, &str)]) -> Document {
    let text = r#"
        version  = 1
        title    = "Ledger"
        duration = "60s"
        lock     = { kind = "lab", ttl = "8s" }
        store    = [{ name = "ledger", kind = "unfenced" }]

        [[worker]]
        name    = "A"
        program = [
          { acquire = "m" },
          { claim = "ledger" },
          { items = 30, steps = [{ work = "1s" }, { write = "ledger" }] },
          { release = "m" },
        ]

        [[worker]]
        name    = "B"
        extends = "A"
        start   = "1s"
    "#;
    let mut document = Document::parse(text).unwrap();
    changes.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

fn examined(document: &Document) -> Fixes {
    finished(FixSearch::of(document).unwrap())
}

fn first_kinds(fixes: &Fixes) -> Vec<Kind> {
    fixes.fixes.iter().map(|fix| fix.remedies[0].kind).collect()
}

fn of_kind(fixes: &Fixes, kind: Kind) -> &Fix {
    fixes
        .fixes
        .iter()
        .find(|fix| fix.remedies[0].kind == kind)
        .unwrap_or_else(|| panic!("no {kind:?} in {:?}", first_kinds(fixes)))
}

/// Returns the length of the last fault of a run.
fn length(fixed: &Document, run: &FailedRun) -> Span {
    changed(fixed, &run.changes).scenario().unwrap().fault.last().unwrap().span().unwrap().0
}

#[test]
fn a_pause_whose_length_was_not_narrowed_down_defeats_a_fix_without_a_number() {
    let document = ledger(&[("fault", PAUSE)]);
    let fixes = examined(&document);
    let check = of_kind(&fixes, Kind::CheckBeforeWrite);
    let (fixed, pause) = (changed(&document, &check.changes), &check.still_breaks[0]);
    assert!(settled(&changed(&fixed, &pause.changes)).assessment.is_unsafe);
    assert_eq!(pause.claim.basis, Basis::Example);
    assert!(!pause.condition().contains(|char: char| char.is_ascii_digit()), "{}", pause.condition());
}

#[test]
fn a_longer_lease_breaks_at_the_shortest_pause_of_any_start() {
    let document = ledger(&[("fault", PAUSE)]);
    let fixes = examined(&document);
    let lease = of_kind(&fixes, Kind::LongerLease);
    let (mut fixed, pause) = (changed(&document, &lease.changes), &lease.still_breaks[0]);
    assert!(matches!(pause.claim.scope.varied, Varied::OwnFault { .. }));
    assert!(settled(&changed(&fixed, &pause.changes)).assessment.is_unsafe);
    let shorter = length(&fixed, pause).saturating_sub(Span::from_millis(10));
    fixed.set("fault.f.for", &Dur(shorter).to_string()).unwrap();
    for start in (0..30_000).step_by(370) {
        fixed.set("fault.f.at", &format!("{start}ms")).unwrap();
        assert!(!settled(&fixed).assessment.is_unsafe, "{shorter:?} at {start} ms");
    }
}

#[test]
fn a_failure_that_a_remedy_creates_is_a_new_risk() {
    let document = ledger(&[
        ("store", "[]"),
        ("takeover_goal", "20s"),
        ("lock", r#"{ kind = "kubernetes", ttl = "36s", renew_deadline = "30s", retry = "2s" }"#),
        ("worker.A.client", "controller-runtime"),
        ("worker.A.program", r#"[{ acquire = "m" }, { work = "2h" }]"#),
        ("fault", r#"[{ id = "f", kind = "terminate", on = "A", at = "13s" }]"#),
    ]);
    let fixes = examined(&document);
    let release = of_kind(&fixes, Kind::ReleaseOnExit);
    let risk = release.still_breaks.iter().find(|run| run.origin == Origin::New).unwrap();
    let fixed = changed(&document, &release.changes);
    let unsafe_with = |document: &Document| settled(&changed(document, &risk.changes)).assessment.is_unsafe;
    assert_eq!([&document, &fixed].map(unsafe_with), [false, true]);
    assert_eq!(release.lint_error, Some(Rule::LateStop));
    assert!(!fixes.is_complete(release));
}

#[test]
fn a_slow_store_defeats_a_fence_only_by_a_repeated_write() {
    let fixes = examined(&ledger(&[("fault", PAUSE), ("lock.kind", "etcd")]));
    let origins: Vec<_> = of_kind(&fixes, Kind::Fence).still_breaks.iter().map(|run| run.origin).collect();
    assert!(
        !origins.is_empty() && origins.iter().all(|origin| *origin == Origin::RepeatedWrite),
        "{origins:?}"
    );
    assert!(fixes.repeated_writes().is_some());
}

#[test]
fn no_remedy_works_by_blocking_the_successor() {
    let fixes = listed(&ledger(&[
        ("lock", r#"{ kind = "redis-replicated", nodes = ["p", "r"], ttl = "18s", down_after = "3s" }"#),
        ("worker.A.renew", r#"{ timeout = "2s", max_failures = 1, give_up = "never" }"#),
        ("fault", r#"[{ id = "f", kind = "crash", on = "p", at = "5s", mode = "silent" }]"#),
    ]));
    assert_eq!(kinds_for(Prevent, &fixes)[0], Kind::KeepRenewing);
    assert_eq!(kinds_for(Protect, &fixes)[..2], [Kind::Versions, Kind::UniqueKey]);
    assert!(!first_kinds(&fixes).contains(&Kind::WaitForReplicas));
}

#[test]
fn a_remedy_with_wait_outlasts_the_lag_and_the_request_outlasts_the_wait() {
    for kind in [Kind::WaitForReplica, Kind::WaitForReplicas] {
        for (lag, wait_timeout, expected_ms) in
            [("3s", "1s", 3_500), ("200ms", "1s", 1_000), ("1s", "5s", 5_000)]
        {
            let lock = r#"{ kind = "redis-replicated", nodes = ["p", "q", "r"], ttl = "30s" }"#;
            let mut document =
                ledger(&[("lock", lock), ("lock.lag", lag), ("lock.wait_timeout", wait_timeout)]);
            let remedy = document.remedy(&document.scenario().unwrap(), kind, None).unwrap();
            remedy.apply(&mut document).unwrap();

            let (scenario, case) = (document.scenario().unwrap(), format!("{kind:?}, {lag}, {wait_timeout}"));
            let Lock::RedisReplicated(redis) = &scenario.lock else { panic!("{case}") };
            assert_eq!(redis.wait_timeout.0, Span::from_millis(expected_ms), "{case}");
            for worker in &scenario.worker {
                assert_eq!(
                    worker.renew.as_ref().unwrap().timeout,
                    Some(Dur(Span::from_millis(expected_ms + 500))),
                    "{case}"
                );
            }
            assert_eq!(scenario::simulate(&scenario).facts.beliefs.len(), 2, "{case}");
        }
    }
}

#[test]
fn no_lease_is_offered_against_a_partition_without_an_end() {
    assert_eq!(kinds_for(Prevent, &listed(&ledger(&[("fault", CUT)]))), []);
    let fixes = listed(&ledger(&[("fault", CUT), ("worker.A.renew.give_up", "never")]));
    // The version check can leave the job undone.
    assert_eq!(kinds_for(Protect, &fixes)[..3], [Kind::UniqueKey, Kind::Fence, Kind::Versions]);
    let kinds = kinds_for(Prevent, &fixes);
    assert_eq!(kinds[..2], [Kind::StopOnLoss, Kind::CheckBeforeWrite]);
    assert!(!kinds.contains(&Kind::LongerLease), "{kinds:?}");
}

#[test]
fn a_remedy_for_a_lost_lock_keeps_it() {
    let fixes = listed(&document("k8s-api-restart", &[]));
    assert!(
        !fixes.fixes.is_empty() && fixes.fixes.iter().all(|fix| fix.removes),
        "{:?}",
        first_kinds(&fixes)
    );
}

#[test]
fn a_setting_that_causes_the_failure_is_changed() {
    let late = r#"[{ acquire = "m" }, { claim = "ledger" }, { check = "stop-time" }, { work = "2s" }, { write = "ledger" }]"#;
    let anchor = ledger(&[
        ("lock", r#"{ kind = "redlock", ttl = "6s" }"#),
        ("worker.A.program", r#"[{ acquire = "m" }, { work = "9s" }, { release = "m" }]"#),
        ("worker.B.program", late),
        ("worker.B.renew", r#"{ anchor = "first-attempt", give_up = "never" }"#),
    ]);
    let shutdown = ledger(&[
        ("worker.B.shutdown", r#"[{ work = "2s" }, { write = "ledger" }]"#),
        ("fault", r#"[{ id = "f", kind = "terminate", on = "B", at = "17s" }]"#),
    ]);
    let fence = ledger(&[
        ("store.ledger", r#"{ name = "ledger", kind = "reservation", fence_ttl = "4s" }"#),
        ("fault", PAUSE),
        ("fault.f.for", "57s"),
    ]);
    let place = |document, kind| first_kinds(&listed(document)).iter().position(|one| *one == kind);
    let places = [
        place(&anchor, Kind::CountFromRequest),
        place(&shutdown, Kind::SkipShutdownWrites),
        place(&fence, Kind::KeepFence),
    ];
    assert_eq!(places, [Some(1), Some(0), Some(0)]);
}

#[test]
fn a_check_at_the_store_is_among_the_first_three() {
    let fixes = listed(&ledger(&[
        ("duration", "120s"),
        ("lock", r#"{ kind = "postgres-row", ttl = "50s" }"#),
        ("worker.A.renew", r#"{ every = "35s", timeout = "40s", blocking = true, give_up = "first-error" }"#),
        (
            "worker.A.program",
            r#"[{ acquire = "m" }, { read = "ledger" }, { work = "64s" }, { write = "ledger" }]"#,
        ),
        (
            "worker.B.program",
            r#"[{ acquire = "m" }, { read = "ledger" }, { work = "3s" }, { write = "ledger" }]"#,
        ),
        (
            "fault",
            r#"[{ id = "f", kind = "partition", from = "A", to = "lock", messages = "renewals", at = "30s" }]"#,
        ),
    ]));
    assert!(first_kinds(&fixes)[..3].iter().any(|kind| kind.topic() == "store"), "{:?}", first_kinds(&fixes));
}

#[test]
fn the_rate_of_renewals_is_that_of_one_holder() {
    let search = FixSearch::of(&ledger(&[
        ("lock.ttl", "30s"),
        ("worker.A.renew.every", "2s"),
        ("worker.B.renew.every", "10s"),
    ]));
    assert_eq!(finished(search.unwrap()).cost.renewals_text(), "1,800");
}

#[test]
fn a_program_that_never_reads_is_named_first() {
    let program = r#"[{ acquire = "m" }, { items = 30, steps = [{ work = "1s" }, { write = "ledger" }] }, { release = "m" }]"#;
    let fixes = listed(&ledger(&[("worker.A.program", program)]));
    assert!(
        fixes
            .flaw()
            .as_ref()
            .is_some_and(|flaw| fixes.headline().starts_with(flaw) && fixes.summary().starts_with(flaw))
    );
    assert_eq!(first_kinds(&fixes)[0], Kind::ReadProgress);
    assert_eq!(listed(&ledger(&[("fault", PAUSE)])).flaw(), None);
}

#[test]
fn the_longest_safe_pause_includes_one_between_check_and_write() {
    let steps = r#"[{ work = "1s" }, { check = "stop-time" }, { write = "ledger" }]"#;
    let document =
        ledger(&[("fault", PAUSE), ("worker.A.program.2.items", "6"), ("worker.A.program.2.steps", steps)]);
    let safe = LongestSafe::of(&document, "f").unwrap();
    assert!((Span::from_secs(5)..Span::from_secs(6)).contains(&safe.length().unwrap()), "{safe:?}");
    assert!(safe.other_point.is_some_and(|other| other.is_before_send && other.sets_limit));
}

#[test]
fn no_lease_is_offered_to_a_holder_that_has_stopped_renewing() {
    let program = r#"[{ acquire = "m" }, { items = 60, steps = [{ work = "1s" }, { write = "ledger" }] }]"#;
    let fixes = listed(&ledger(&[
        ("duration", "90s"),
        ("lock", r#"{ kind = "kubernetes" }"#),
        ("worker.A.on_lock_loss", "ignore"),
        ("worker.A.program", program),
        ("fault", r#"[{ id = "f", kind = "partition", from = "A", to = "lock", at = "10s", for = "25s" }]"#),
    ]));
    let kinds = |fix: &Fix| fix.remedies.iter().map(|remedy| remedy.kind).collect::<Vec<_>>();
    assert_eq!(kinds(&fixes.fixes[1]), [Kind::Fence, Kind::ClaimAtStart]);
    assert_eq!(kinds(&fixes.fixes[0]), [Kind::StopOnLoss, Kind::ReadProgress]);
    assert!(fixes.fixes.iter().all(|fix| !kinds(fix).contains(&Kind::LongerLease)));
}

/// The second worker tries only once, so no pause defeats the longer lease.
#[test]
fn a_remedy_that_no_run_defeats_still_names_a_store_that_checks_nothing() {
    let text = include_str!("../../../cases/shedlock-pause-before-update.toml");
    let fixes = examined(&Document::parse(text).unwrap());
    let lease = of_kind(&fixes, Kind::LongerLease);
    assert!(lease.still_breaks.iter().all(|run| run.origin == Origin::RepeatedWrite));
    assert!(lease.has_unchecked_store && !fixes.is_complete(lease));
    let mut with_check = lease.clone();
    with_check.has_unchecked_store = false;
    assert_ne!(fixes.breaks_of(lease), fixes.breaks_of(&with_check));
    assert_ne!(fixes.lines_of(lease).limit, fixes.lines_of(&with_check).limit);
    for fix in &fixes.fixes {
        let changes_store = fix.changes.iter().any(|change| change.path == "store.report.kind");
        assert_eq!(fix.has_unchecked_store, !changes_store, "{}", fix.name());
    }
}

#[test]
fn a_repeated_write_does_not_hide_that_a_failover_repeats_a_token() {
    let lock = r#"{ kind = "redis-replicated", nodes = ["n1", "n2", "n3"], ttl = "30s", lag = "1s", down_after = "3s", persistence = "always", token = "counter" }"#;
    let fixes = examined(&ledger(&[("lock", lock), ("fault", PAUSE), ("fault.f.for", "40s")]));
    let adds_only_fence = |fix: &&Fix| {
        fix.changes.iter().any(|change| change.value.contains("fenced-row")) && fix.remedies.len() == 1
    };
    let fence = fixes.fixes.iter().find(adds_only_fence).unwrap();
    assert!(
        fence.still_breaks.iter().any(|run| run.judged.verdict.token_regressions > 0),
        "{:#?}",
        fence.still_breaks
    );
}

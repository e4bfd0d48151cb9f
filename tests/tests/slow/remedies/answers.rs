//! Documents with a known remedy.

use document::Document;
use document::model::FaultKind;
use document::remedies::{RemedyKind, Sort};
use explore::{Failure, Fix, FixSearch, Fixes, Origin};
use kernel::Span;

use super::{changed, document, finished, listed, options, settled, sheet_takeover};

fn of_kind(fixes: &Fixes, kind: RemedyKind) -> &Fix {
    fixes
        .fixes
        .iter()
        .find(|fix| fix.remedies[0].kind == kind)
        .unwrap_or_else(|| panic!("no {kind:?} in {fixes:#?}"))
}

#[test]
fn the_known_remedy_is_offered() {
    use Failure::{Damage, Lost, NoProgress, Stuck};
    const RENEW: &str = "worker.A.renew.automatic=true";
    let known: [(&str, Failure, &[&str]); 16] = [
        ("fix-nothing-to-fix", Damage, &["lock.claim=atomic"]),
        ("fix-ignores-client-preset", Damage, &["worker.A.renew.give_up=stop-time"]),
        ("fix-ignores-lint", Damage, &["lock.quorum=3"]),
        ("headline-silent-on-outage", Stuck, &["worker.A.on_lost_claim=release"]),
        ("fix-omits-idempotency", Damage, &["store.data.idempotency={ retention = \"24h\" }"]),
        ("pause-outlasts-run", Damage, &["store.db.kind=fenced-row", "lock.ttl=90s"]),
        // The value of `tune` for an outage of 14 s.
        ("k8s-api-restart", Lost, &["lock.renew_deadline=20s"]),
        // A request may take half of RenewDeadline, which is then longer than the delay of 6 s.
        ("k8s-slow-api", Lost, &["worker.A.renew.timeout=10s", "lock.renew_deadline=15s"]),
        ("kafka-advice-livelock", NoProgress, &["lock.ttl=60s"]),
        ("kafka-max-poll", Damage, &["lock.ttl=60s"]),
        ("laravel-24h", Stuck, &["lock.ttl=45s"]),
        ("mysql-wait-timeout", Damage, &[RENEW]),
        // The values of `tune` for an outage of 12 s.
        ("patroni-consul", Lost, &["worker.A.renew.give_up={ after = \"25s\" }", "lock.ttl=40s"]),
        ("servicebus-renew-cap", Damage, &[RENEW, "lock.ttl=20m"]),
        ("symfony-ttl", Damage, &[RENEW, "lock.ttl=30m"]),
        ("terraform-orphan", NoProgress, &["lock.ttl=45m"]),
    ];
    for (name, failure, wanted) in known {
        let fixes = listed(&document(name, &[]));
        assert_eq!(fixes.failures[0].failure, failure, "{name}");
        let removing = fixes.fixes.iter().filter(|fix| fix.removes);
        let offered: Vec<_> = removing.flat_map(|fix| options(&fix.changes)).collect();
        assert!(wanted.iter().all(|option| offered.iter().any(|one| one == option)), "{name}: {offered:?}");
        for fix in &fixes.fixes {
            assert!(!NoProgress.is_in(fix.after.assessment), "{name}: {} stalls", fix.name());
            assert!(
                failure != NoProgress || fix.after.items_done > 0,
                "{name}: {} writes nothing",
                fix.name()
            );
        }
    }
}

#[test]
fn a_lock_without_a_lease_gets_an_answer_within_the_budget() {
    let search = FixSearch::new(&document("fix-hangs", &[]), &"fault.f.at=0s..30s".parse().unwrap());
    let fixes = finished(search.unwrap().with_budget(3_000_000));
    assert!(fixes.fixes[0].removes && fixes.steps < 3_300_000, "{fixes:#?}");
}

/// The fault can begin just before a renewal, which is due after a third of the lease.
#[test]
fn a_lease_that_outlasts_the_run_has_its_true_limit() {
    let document = document("fix-lease-hidden-by-end-of-run", &[]);
    let fixes = finished(FixSearch::of(&document).unwrap());
    let lease = of_kind(&fixes, RemedyKind::LongerLease);
    assert_eq!(options(&lease.changes), ["lock.ttl=45s"]);
    assert!((Span::from_secs(28)..Span::from_secs(32)).contains(&lease.limit.unwrap()), "{lease:?}");
    assert!(!fixes.is_complete(lease));
}

#[test]
fn the_time_to_a_takeover_is_that_of_a_crash() {
    let cost = listed(&document("fix-takeover-time", &[])).cost;
    let mut crash = document("fix-takeover-time", &[("fault.f.kind", "crash"), ("fault.f.at", "1ms")]);
    crash.remove("fault.f.for").unwrap();
    assert_eq!(Some(cost.takeover), sheet_takeover(&crash));
    assert!(cost.takeover >= settled(&crash).longest_idle);
}

/// The candidate polls so rarely that one crash shows the same takeover with both leases.
#[test]
fn a_longer_lease_costs_the_longer_takeover_of_its_sheet() {
    let text = r#"
        version = 1
        title = "A stalled disk"
        duration = "200s"
        lock = { kind = "kubernetes", ttl = "40s", renew_deadline = "20s", retry = "12s" }
        fault = [{ id = "f", kind = "disk-stall", on = "n1", at = "23s", for = "24s" }]
        [[worker]]
        name = "A"
        on_lock_loss = "restart"
        renew = { timeout = "6s" }
        program = [{ acquire = "m" }, { work = "2h" }]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s"
    "#;
    let fixes = listed(&Document::parse(text).unwrap());
    let longer = of_kind(&fixes, RemedyKind::LongerDeadline);
    assert_eq!([fixes.cost.takeover, longer.cost.takeover], [92_810, 112_810].map(Span::from_millis));
    assert!(fixes.cost_of(longer).contains("112.81 s"));
}

#[test]
fn a_preset_and_its_keys_get_the_same_remedies() {
    let preset = document("fix-ignores-client-preset", &[]);
    let keys =
        r#"{ timeout = "3s", retry = "1.5s", give_up = "never", max_failures = 4, on_loss = "retry" }"#;
    let mut written = document(
        "fix-ignores-client-preset",
        &[("worker.A.renew", keys), ("worker.A.release_on_terminate", "false")],
    );
    written.remove("worker.A.client").unwrap();
    assert_eq!(preset.scenario().unwrap().worker[0].renew, written.scenario().unwrap().worker[0].renew);
    // Another lock replaces the library, too.
    let [preset, mut written] = [preset, written].map(|document| {
        let fixes = listed(&document).fixes.into_iter().filter(|fix| fix.sort() != Sort::OtherLock);
        let first: Vec<_> = fixes.take(3).map(|fix| (fix.name(), fix.changes)).collect();
        (first, document.protections(&document.scenario().unwrap()))
    });
    // Redisson has no setting for a margin.
    let margins = written.1.extract_if(.., |protection| protection.changes[0].path == "worker.A.margin");
    assert_eq!(margins.count(), 1);
    assert_eq!(preset, written);
}

#[test]
fn a_setting_has_the_name_of_its_library() {
    for (name, kind, sort, setting) in [
        (
            "k8s-api-restart",
            RemedyKind::LongerDeadline,
            Sort::Setting,
            Some("RenewDeadline, with LeaseDuration"),
        ),
        ("patroni-consul", RemedyKind::LongerDeadline, Sort::Setting, Some("retry_timeout, with ttl")),
        ("fix-ignores-client-preset", RemedyKind::KeepRenewing, Sort::Upgrade, Some("Redisson 3.44.0")),
        ("fix-ignores-client-preset", RemedyKind::StopOnLoss, Sort::CodeChange, None),
        ("fix-ignores-client-preset", RemedyKind::Etcd, Sort::OtherLock, None),
    ] {
        let document = document(name, &[]);
        let remedy = document.remedy(&document.scenario().unwrap(), kind, None).unwrap();
        assert_eq!((remedy.sort, remedy.setting), (sort, setting));
    }
}

#[test]
fn a_run_that_was_cut_short_is_unknown() {
    let search =
        FixSearch::new(&document("stopped-run-is-safe", &[]), &"fault.gc.at=7h..7h2s".parse().unwrap());
    let fixes = finished(search.unwrap());
    assert_eq!(fixes.summary(), "The outcome as written is unknown: the simulation has too many events.");
}

#[test]
fn causes_other_than_a_paused_holder_are_repaired() {
    let slow_store = [("fault.a-pause.on", "billing"), ("fault.a-pause.for", "2.5s")];
    for (document, wanted) in [
        (document("postgres-row", &[]), "lock.release=keep"),
        (document("redis", &[]).with_variant("fenced").unwrap(), "lock.token=counter"),
        (document("billing", &slow_store), "worker.A.on_store_timeout=read-first"),
    ] {
        let offered: Vec<_> =
            listed(&document).fixes.iter().take(3).map(|fix| options(&fix.changes)).collect();
        assert!(offered.iter().any(|options| *options == [wanted]), "{wanted}: {offered:?}");
    }
}

#[test]
fn a_missing_or_misplaced_step_is_repaired() {
    let work = r#"{ items = 3, steps = [{ work = "1s" }, { write = "data" }] }"#;
    let [acquire, read, release] =
        [r#"{ acquire = "job" }"#, r#"{ read = "data" }"#, r#"{ release = "job" }"#];
    for (steps, kind) in [
        (vec![acquire, read, work], RemedyKind::ReleaseAfterWork),
        (vec![acquire, read, release, work], RemedyKind::ReleaseLast),
        (
            vec![acquire, read, &work.replace("{ write", &format!("{release}, {{ write"))],
            RemedyKind::ReleaseLast,
        ),
        (vec![read, acquire, work, release], RemedyKind::AcquireFirst),
        (vec![acquire, work, release], RemedyKind::ReadProgress),
    ] {
        let program = format!("[{}]", steps.join(", "));
        let changes = [("fault", "[]"), ("store.data.kind", "unfenced"), ("worker.A.program", &program)];
        let document = document("headline-silent-on-outage", &changes);
        let fix = &listed(&document).fixes[0];
        assert_eq!(fix.remedies[0].kind, kind);
        let repaired = changed(&document, &fix.changes).get("worker.A.program").unwrap();
        assert_eq!(repaired, format!("[{acquire}, {read}, {work}, {release}]"));
    }
}

#[test]
fn a_leader_that_stops_is_told_to_acquire_the_lock_again() {
    let fixes = listed(&document("k8s-api-restart", &[("worker.A.on_lock_loss", "stop")]));
    assert_eq!(
        options(&of_kind(&fixes, RemedyKind::AcquireAgain).changes),
        ["worker.A.on_lock_loss=restart"]
    );
}

#[test]
fn a_job_without_a_store_is_not_repaired_by_abandoning_it() {
    let changes =
        [("fault", "[]"), ("duration", "2m"), ("lock.ttl", "30s"), ("worker.A.program.1.work", "1h")];
    let fixes = listed(&document("laravel-24h", &changes));
    let kinds: Vec<_> = fixes.fixes.iter().map(|fix| fix.remedies[0].kind).collect();
    assert_eq!(kinds, [RemedyKind::LongerLease, RemedyKind::Renew, RemedyKind::Renew]);
    assert!(fixes.fixes.iter().all(|fix| fix.after.losses == 0), "{fixes:#?}");
}

#[test]
fn a_change_that_leaves_two_workers_at_work_is_no_first_choice() {
    let fixes = listed(&document("fast-clock", &[]));
    assert!(fixes.fixes.iter().take(3).all(|fix| !fix.is_luck), "{fixes:#?}");
    assert!(fixes.fixes.is_sorted_by_key(|fix| fix.is_luck), "{fixes:#?}");
    let first: Vec<_> =
        fixes.with_purpose(explore::Purpose::Prevent).take(3).flat_map(|fix| options(&fix.changes)).collect();
    // With an allowance of 20 s, B still takes the valid lease, and no write happens to collide.
    assert_eq!(first, ["host.B.wall_offset=0s", "lock.ttl=90s", "lock.clock_margin=30s"]);
}

#[test]
fn a_renewal_right_after_the_grant_does_not_set_the_rate() {
    let text = include_str!("../../../cases/curator-206-not-interrupted.toml");
    let fixes = finished(FixSearch::of(&Document::parse(text).unwrap()).unwrap());
    let longer = fixes.fixes.iter().find(|fix| options(&fix.changes).contains(&"lock.ttl=30s".to_owned()));
    assert!((0.09..0.2).contains(&longer.unwrap().cost.renewals_per_held_second), "{longer:#?}");
}

#[test]
fn a_pause_defeats_renewals() {
    let document = document("servicebus-renew-cap", &[]);
    let fixes = finished(FixSearch::of(&document).unwrap());
    let renew = of_kind(&fixes, RemedyKind::Renew);
    let broken = changed(&changed(&document, &renew.changes), &renew.still_breaks[0].changes);
    assert_eq!(broken.scenario().unwrap().fault.last().unwrap().kind(), FaultKind::Pause);
    assert!(settled(&broken).assessment.is_unsafe);
    assert_eq!(renew.cost.renewals_text(), "36", "three renewals in each lease of 5 min");
}

#[test]
fn a_lease_that_only_moves_the_harmful_lengths_is_not_complete() {
    let document = fencepost_tests::case("sql", Some("two-steps")).document;
    let fixes = finished(FixSearch::of(&document).unwrap());
    let lease = of_kind(&fixes, RemedyKind::LongerLease);
    assert_eq!(options(&lease.changes), ["lock.ttl=15s"]);
    let broken = changed(&changed(&document, &lease.changes), &lease.still_breaks[0].changes);
    let scenario = broken.scenario().unwrap();
    let pause = scenario.fault.iter().find(|fault| fault.enabled()).unwrap();
    assert_eq!(pause.kind(), FaultKind::Pause);
    assert!(pause.span().unwrap().0 < Span::from_secs(15), "{pause:?}");
    assert!(settled(&broken).assessment.is_unsafe);
    assert_eq!(pause.span().unwrap().0, Span::from_millis(12_551));
    assert_eq!(lease.limit, Some(Span::from_millis(12_550)));
    assert!(!fixes.is_complete(lease));
}

#[test]
fn a_lease_that_trades_a_lost_lock_for_a_stuck_one_is_not_offered() {
    let fixes = finished(FixSearch::of(&document("renewal-during-election", &[])).unwrap());
    assert!(fixes.fixes.iter().all(|fix| fix.remedies[0].kind != RemedyKind::LongerLease), "{fixes:#?}");
    assert!(
        fixes.fixes[0].removes && fixes.tried_phrases().iter().any(|tried| tried.starts_with("a lease of"))
    );
}

#[test]
fn a_job_that_outlasts_the_takeover_goal_needs_renewals_and_a_short_lease() {
    let changes = [("duration", "1h"), ("worker.A.program.1.work", "90s"), ("fault.f.at", "30s")];
    let fix = &listed(&document("laravel-24h", &changes)).fixes[0];
    let kinds: Vec<_> = fix.remedies.iter().map(|remedy| remedy.kind).collect();
    assert_eq!((kinds, fix.removes), (vec![RemedyKind::Renew, RemedyKind::ShorterLease], true));
}

#[test]
fn a_sweeper_keeps_its_heartbeats_if_the_lease_is_too_long_to_wait_for() {
    // The search takes time in proportion to the lease, and two hours are already six times the run.
    let fixes = listed(&document("late-heartbeat", &[("store.db.host", "db"), ("lock.ttl", "2h")]));
    let kinds = fixes.fixes.iter().map(|fix| fix.remedies[0].kind);
    let of_sweeper: Vec<_> = kinds.filter(|kind| kind.topic() != "store").collect();
    assert_eq!(of_sweeper, [RemedyKind::TrustLease, RemedyKind::HeartbeatSooner, RemedyKind::SweeperRecheck]);
}

#[test]
fn keepalives_make_a_long_partition_harmful() {
    let crash = r#"[{ id = "f", kind = "crash", mode = "silent", on = "A", at = "30s" }]"#;
    let document = document("mysql-wait-timeout", &[("fault", crash)]);
    let fixes = finished(FixSearch::of(&document).unwrap());
    assert_eq!(fixes.cost.takeover_text(), "2 h 11 min");
    let limits = &of_kind(&fixes, RemedyKind::Keepalives).still_breaks;
    let risk = limits.iter().find(|run| run.origin == Origin::New).unwrap();
    let faults = changed(&document, &risk.changes).scenario().unwrap().fault;
    assert_eq!((risk.failure, faults.last().unwrap().kind()), (Failure::Damage, FaultKind::Partition));
}

#[test]
fn only_a_check_at_the_store_is_a_complete_fix_for_damage() {
    let fixes = finished(FixSearch::of(&document("kleppmann-gc-pause", &[])).unwrap());
    let is_complete = |kind| fixes.is_complete(of_kind(&fixes, kind));
    assert_eq!([RemedyKind::Fence, RemedyKind::CheckBeforeWrite].map(is_complete), [true, false]);
    let lease = of_kind(&fixes, RemedyKind::LongerLease);
    assert_eq!(lease.still_breaks[0].condition(), "W1's pause lasts 20.001 s");
}

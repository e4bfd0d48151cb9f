//! Data sheets of presets and stories, and expectations about them.

use document::Document;
use explore::{Effort, Extent, Figure, LeftOut, Limit, ToleranceSearch};
use fencepost_tests::sweeps;
use kernel::Span;
use scenario::check::cases;

use super::{preset, seconds, sheet};

#[test]
fn every_preset_has_first_figures() {
    for name in sweeps::part_of(explore::presets()) {
        let figures = [Figure::OutageRefused, Figure::Job, Figure::TakeoverCrash, Figure::RiskPause];
        let sheet =
            ToleranceSearch::of_figures(&preset(name, &[]), &figures, Effort::Quick).unwrap().finish();
        let is_open = |limit| matches!(limit, Limit::Pending | Limit::Unknown);
        assert!(
            !sheet.figures.iter().any(|tolerance| is_open(tolerance.limit)),
            "{name}: {:?}",
            sheet.json()
        );
    }
}

/// library-go derives takeovers of 163 s and 330 s, because it leaves out the jitter of a candidate.
#[test]
fn the_settings_of_openshift_have_the_figures_of_the_arithmetic() {
    for (ttl, deadline, retry, outage) in [(137.0, 107.0, 26.0, 104.0), (270.0, 240.0, 60.0, 180.0)] {
        let [a, b, c] = [ttl, deadline, retry].map(|time| format!("{time}s"));
        let document =
            preset("kubernetes", &[("lock.ttl", &a), ("lock.renew_deadline", &b), ("lock.retry", &c)]);
        let sheet = sheet(&document, &[Figure::OutageRefused, Figure::TakeoverCrash]);
        assert!((seconds(&sheet, Figure::OutageRefused) - outage).abs() < 0.02);
        assert!((seconds(&sheet, Figure::TakeoverCrash) - (ttl + 4.4 * retry)).abs() < 0.02);
    }
}

#[test]
fn valid_settings_of_client_go_can_let_two_leaders_act() {
    let document = preset("controller-runtime", &[("lock.renew_deadline", "14s"), ("lock.retry", "4s")]);
    let sheet = sheet(&document, &[Figure::Overlap, Figure::OutageRefused]);
    assert_eq!(sheet.time(Figure::Overlap), Some(Span::from_secs(4 + 14 - 15)));
    let [outage, overlap] = &sheet.figures[..] else { panic!("expected two figures") };
    assert!(overlap.proven && overlap.shown > Some(Extent::Time(Span::from_millis(2_900))));
    assert!(!outage.proven, "the candidate can take over before the leader gives up");
}

#[test]
fn jitter_makes_an_outage_sampled() {
    let sheet = sheet(&preset("kubernetes", &[("network.jitter", "5ms")]), &[Figure::OutageRefused]);
    assert!(!sheet.figures[0].proven);
}

/// The release takes 40 ms, and the next poll follows within 200 ms.
#[test]
fn a_slow_link_of_the_holder_does_not_count_for_the_requests_of_the_candidate() {
    let link = ("network.link", "[{ from = 'A', to = 'lock', delay = '40ms' }]");
    let sheet = sheet(&preset("redis", &[link]), &[Figure::TakeoverStop]);
    assert!((seconds(&sheet, Figure::TakeoverStop) - 0.24).abs() < 0.005, "{:?}", sheet.json());
}

/// The check-in that was held back has the time at which it was sent, so it extends the lease to 15 s after that.
#[test]
fn a_candidate_can_overtake_a_renewal_that_an_outage_has_held_back() {
    for (margin, outage) in [("7.5s", 15.0), ("4s", 11.5)] {
        let sheet = sheet(&preset("quartz", &[("lock.clock_margin", margin)]), &[Figure::OutageSilent]);
        assert!((seconds(&sheet, Figure::OutageSilent) - outage).abs() < 0.02, "{:?}", sheet.json());
    }
}

#[test]
fn a_fence_removes_the_risk_of_a_pause() {
    let billing = Document::parse(scenario::story("billing").unwrap().text).unwrap();
    let risk = |document: &Document| sheet(document, &[Figure::RiskPause]);
    assert!(matches!(risk(&billing).figures[0].limit, Limit::Beyond(_)));
    // The lease of 10 s is renewed every 3 s.
    assert!(
        (7.0..8.0).contains(&seconds(&risk(&billing.with_variant("unfenced").unwrap()), Figure::RiskPause))
    );
}

#[test]
fn a_client_that_never_renews_has_a_longest_job() {
    let sheet = sheet(&preset("shedlock", &[("lock.ttl", "10m")]), &[Figure::OutageRefused, Figure::Job]);
    assert_eq!(sheet.figures[0].limit, Limit::NotApplicable);
    assert_eq!(sheet.time(Figure::Job), Some(Span::from_millis(599_990)));
}

#[test]
fn a_limit_on_renewals_shortens_only_the_job() {
    let document = preset("kafka-consumer", &[("worker.A.renew.max_duration", "1m")]);
    let sheet = sheet(&document, &[Figure::Pause, Figure::Job]);
    assert!(seconds(&sheet, Figure::Pause) > 41.0);
    assert!((59.9..60.0).contains(&seconds(&sheet, Figure::Job)));
}

#[test]
fn a_search_in_slices_gives_the_same_sheet() {
    let (document, figures) = (preset("redis", &[]), [Figure::OutageSilent, Figure::TakeoverStop]);
    let mut search = ToleranceSearch::of_figures(&document, &figures, Effort::Full).unwrap();
    let mut outages = Vec::new();
    while !search.advance(37) {
        outages.extend(search.result().time(Figure::OutageSilent));
    }
    assert_eq!(search.result(), sheet(&document, &figures));
    assert!(outages.len() > 2 && outages.is_sorted_by(|one: &Span, next| one >= next));
}

#[test]
fn a_required_tolerance_is_never_passed_unchecked() {
    let required =
        r#"[{ tolerances = { outage = "8s", takeover_crash = "24s", overlap = "0s", risk_pause = "12s" } }]"#;
    let failed = |sets: &[(&str, &str)]| {
        let case = cases(&preset("kubernetes", &[&[("expect", required)], sets].concat())).unwrap().remove(0);
        assert!(case.check_expectations().iter().all(|outcome| !outcome.ok), "one run shows no tolerance");
        let outcomes = explore::check_expectations(&case);
        assert_eq!(outcomes.len(), 5);
        outcomes.into_iter().filter(|outcome| !outcome.ok).map(|outcome| outcome.what).collect::<Vec<_>>()
    };
    assert_eq!(failed(&[]), [""; 0]);
    assert_eq!(
        failed(&[("lock.renew_deadline", "8.5s"), ("lock.ttl", "16s")]),
        ["takeover_crash = 24 s or less"]
    );
    assert_eq!(
        failed(&[("lock.renew_deadline", "7s")]),
        ["outage_refused = 8 s or more", "outage_silent = 8 s or more"]
    );
    assert_eq!(failed(&[("lock.kind", "none"), ("expect", required)]).len(), 5);
}

#[test]
fn tolerances_are_refused_where_nothing_would_check_them() {
    for (path, value, message) in [
        ("expect", "[{ tolerances = {} }]", "expected a tolerance"),
        (
            "expect",
            r#"[{ tolerances = { pause = "1s" }, for_every = { "lock.ttl" = "15s..20s" } }]"#,
            "can hold for a range of values",
        ),
    ] {
        let problems = preset("kubernetes", &[(path, value)]).scenario().unwrap_err().to_string();
        assert!(problems.contains(message), "{problems}");
    }
}

#[test]
fn a_longer_lease_leaves_the_fixed_defaults_of_a_product() {
    let settings = |name| sheet(&preset(name, &[("lock.ttl", "60s")]), &[]).settings_text();
    for name in ["controller-runtime", "kube-scheduler", "kube-controller-manager"] {
        assert_eq!(settings(name), "LeaseDuration 60 s, RenewDeadline 10 s, RetryPeriod 2 s");
    }
    assert_eq!(settings("amazon-lock-client"), "leaseDuration 60 s, heartbeatPeriod 5 s");
    assert_eq!(settings("patroni"), "ttl 60 s, loop_wait 10 s, retry_timeout 10 s");
    assert_eq!(settings("kubernetes"), "LeaseDuration 60 s, RenewDeadline 40 s, RetryPeriod 2 s");
    let sheet = sheet(&preset("controller-runtime", &[("lock.ttl", "60s")]), &[Figure::OutageRefused]);
    assert_eq!(sheet.time(Figure::OutageRefused), Some(Span::from_secs(8)));
}

#[test]
fn a_wrong_clock_is_part_of_the_sheet() {
    for (host, sets) in [("B", &[][..]), ("rack", &[("worker.B.host", "rack")])] {
        let hosts = format!(r#"[{{ name = "{host}", wall_offset = "8s" }}]"#);
        let sets = [&[("lock.timestamps", "client"), ("host", &hosts)], sets].concat();
        let sheet = sheet(&preset("postgres-row", &sets), &[Figure::Overlap]);
        assert!(seconds(&sheet, Figure::Overlap) > 1.0 && !sheet.figures[0].proven);
        assert_eq!(sheet.notes()[0], "Both workers hold the lock at once, even without a fault.");
    }
    let fast = preset("kubernetes", &[("host", r#"[{ name = "B", drift_ppm = "100 %" }]"#)]);
    let sheet = sheet(&fast, &[Figure::TakeoverCrash, Figure::Overlap]);
    assert!(seconds(&sheet, Figure::Overlap) > 3.0);
    assert!(sheet.figures[0].shortest > Some(Span::from_secs(5)), "B never starts before A");
}

#[test]
fn a_link_of_a_host_applies_to_its_worker() {
    let link = r#"[{ from = "rack", to = "lock", delay = "400ms" }]"#;
    let document = preset("redis", &[("worker.A.host", "rack"), ("network.link", link)]);
    assert!(seconds(&sheet(&document, &[Figure::Latency]), Figure::Latency) < 0.21);
}

#[test]
fn no_figure_is_proven_that_a_part_of_the_document_can_break() {
    use Figure::{OutageRefused, Overlap, TakeoverCrash, TakeoverStop};
    let all = &[OutageRefused, TakeoverCrash, Overlap][..];
    let shutdown = [("worker.A.shutdown", r#"[{ work = "20s" }]"#), ("worker.A.on_lock_loss", "shut-down")];
    for (sets, figures) in [
        (&[("network.loss", "20%")][..], all),
        (&[("network.link", r#"[{ from = "A", to = "lock", loss = "1%" }]"#)], all),
        (&[("network.duplicate", "1%")], all),
        (&[("host", r#"[{ name = "A", wall_offset = "-8s" }]"#)], all),
        (&[("worker.B.every", "10m")], &[TakeoverCrash]),
        (&[("worker.B.margin", "5s")], &[OutageRefused]),
        (&[("worker.B.identity", "b")], &[TakeoverCrash]),
        (&shutdown, &[TakeoverStop, Overlap]),
    ] {
        let sheet = sheet(&preset("kubernetes", sets), figures);
        assert!(sheet.figures.iter().all(|tolerance| !tolerance.proven), "{sets:?}");
        let is_lossy = sets[0].1.contains('%') && sets[0].0 != "network.duplicate";
        assert_eq!(sheet.claims()[0].left_out.contains(&LeftOut::PacketLoss), is_lossy, "{sets:?}");
    }
}

#[test]
fn the_notes_name_settings_that_the_product_changes() {
    for (name, ttl, note) in [
        ("patroni", "20s", "ttl 20 s, loop_wait 1 s and retry_timeout 9 s"),
        ("curator", "60s", "grants a lease of 40 s, not 60 s"),
        ("kubernetes", "60s", "two thirds of the lease"),
    ] {
        let notes = sheet(&preset(name, &[("lock.ttl", ttl)]), &[]).notes();
        assert!(notes[0].contains(note), "{notes:?}");
    }
}

#[test]
fn every_story_has_a_takeover_or_a_reason() {
    for story in scenario::stories() {
        let document = Document::parse(story.text).unwrap();
        let figures = [Figure::TakeoverCrash, Figure::RiskPause];
        let Ok(search) = ToleranceSearch::of_figures(&document, &figures, Effort::Quick) else { continue };
        let sheet = search.finish();
        assert!(sheet.figures.iter().all(|tolerance| tolerance.limit != Limit::Unknown), "{}", story.name);
    }
}

#[test]
fn a_takeover_waits_for_the_schedule() {
    let takeover = |sets: &[(&str, &str)]| {
        seconds(&sheet(&preset("shedlock", sets), &[Figure::TakeoverCrash]), Figure::TakeoverCrash).round()
    };
    let (both, late) = (("worker.A.every", "10m"), ("worker.B.start", "2s"));
    assert!((takeover(&[both, late]) - 602.0).abs() < 0.5);
    assert!((takeover(&[both, late, ("lock.ttl", "11m")]) - 1_202.0).abs() < 0.5);
    // The holder can begin at any time, so a run can come just before its lease of 60 s ends.
    assert!((takeover(&[("worker.B.every", "10m")]) - 660.0).abs() < 0.5);
}

#[test]
fn a_pause_can_outlast_an_idle_timeout() {
    let sheet = sheet(&preset("mysql-get-lock", &[]), &[Figure::RiskPause]);
    assert!((28_798.0..=28_801.0).contains(&seconds(&sheet, Figure::RiskPause)));
}

#[test]
fn a_takeover_waits_for_the_heartbeat_to_expire_and_for_a_whole_interval_of_the_reaper() {
    for (interval, expected) in [("10m", 660.0), ("30s", 90.0)] {
        let document = preset("sidekiq-unique-jobs", &[("lock.reaper_interval", interval)]);
        let takeover = seconds(&sheet(&document, &[Figure::TakeoverCrash]), Figure::TakeoverCrash);
        assert!((expected..expected + 1.1).contains(&takeover), "{interval}: {takeover}");
    }
}

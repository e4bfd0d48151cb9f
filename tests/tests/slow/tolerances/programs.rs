//! Figures that depend on the programs of a document, and the caveats of figures.

use document::Document;
use explore::{Basis, Figure, LeftOut, Limit, ToleranceSearch, Tolerances};
use kernel::Span;

use super::{preset, seconds, sheet};

#[test]
fn a_pause_is_survived_at_every_point() {
    // A request that is held back until its timeout is repeated only after RetryPeriod, of 2 s.
    let sheet = sheet(&preset("controller-runtime", &[]), &[Figure::Pause]);
    assert_eq!((sheet.time(Figure::Pause), sheet.figures[0].proven), (Some(Span::from_millis(7_990)), true));
}

#[test]
fn a_check_of_the_stop_time_shortens_the_pause() {
    let program =
        r#"[{ acquire = "l" }, { repeat = 100, steps = [{ work = "1s" }, { check = "stop-time" }] }]"#;
    let pause = |sets: &[(&str, &str)]| {
        let sets = [&[("worker.A.margin", "10s"), ("worker.A.renew.give_up", "deadline")], sets].concat();
        let sheet = sheet(&preset("redis", &sets), &[Figure::Pause]);
        (seconds(&sheet, Figure::Pause).round() as u64, sheet.figures[0].proven)
    };
    assert_eq!((pause(&[]), pause(&[("worker.A.program", program)])), ((19, true), (10, false)));
}

#[test]
fn a_crash_within_a_claim_of_two_requests_leaves_the_lock_taken() {
    let sheet = sheet(&preset("redis", &[("lock.claim", "set-then-expire")]), &[Figure::TakeoverCrash]);
    assert!(matches!(sheet.figures[0].limit, Limit::Beyond(_)) && !sheet.figures[0].proven);
}

#[test]
fn an_allowance_for_clock_offsets_delays_the_takeover_and_the_risk() {
    let document = preset("dynamodb-item", &[("lock.ttl", "9s"), ("lock.clock_margin", "60s")]);
    let sheet = sheet(&document, &[Figure::TakeoverCrash, Figure::RiskPause]);
    assert!((69.0..71.0).contains(&seconds(&sheet, Figure::TakeoverCrash)));
    assert!((60.0..71.0).contains(&seconds(&sheet, Figure::RiskPause)));
}

#[test]
fn an_outage_says_what_a_restart_does() {
    for (persistence, loses_lock) in [("none", true), ("always", false)] {
        let sheet = sheet(&preset("redis", &[("lock.persistence", persistence)]), &[Figure::OutageRefused]);
        assert!(sheet.claims()[0].left_out.contains(&LeftOut::Restart { loses_lock }), "{persistence}");
    }
}

#[test]
fn a_shutdown_delays_the_takeover_and_takes_from_the_margin() {
    let sets = [
        ("worker.A.shutdown", r#"[{ work = "2s" }]"#),
        ("worker.A.on_lock_loss", "shut-down"),
        ("worker.A.release_on_terminate", "true"),
    ];
    let sheet = sheet(&preset("client-go", &sets), &[Figure::TakeoverStop, Figure::Overlap]);
    assert_eq!(sheet.time(Figure::TakeoverStop), Some(Span::from_millis(6_410)));
    assert_eq!(sheet.margin.unwrap().time, Span::from_secs(1));
}

const JOB: &str = r#"[{ acquire = "l" }, { work = "10s" }, { write = "data" }, { release = "l" }]"#;

#[test]
fn a_scheduled_job_is_at_risk_from_its_own_length() {
    let sets = [("lock.ttl", "10m"), ("duration", "3h"), ("worker.A.every", "1h"), ("worker.A.program", JOB)];
    let sheet = sheet(&preset("shedlock", &sets), &[Figure::RiskPause, Figure::RiskClockJump]);
    for figure in [Figure::RiskPause, Figure::RiskClockJump] {
        assert!((9.0..11.0).contains(&seconds(&sheet, figure)), "{figure:?}");
    }
}

#[test]
fn shifted_schedules_need_no_fault() {
    let runs = [("worker.A.every", "1m"), ("worker.A.wait", "skip"), ("worker.B.start", "23s")];
    let sheet =
        sheet(&preset("redis", &[&runs[..], &[("worker.A.program", JOB)]].concat()), &[Figure::RiskPause]);
    assert_eq!(sheet.time(Figure::RiskPause), Some(Span::ZERO));
    // One request in a minute.
    assert!((16..=17).contains(&sheet.requests.unwrap().candidate));
}

#[test]
fn latency_lasts_until_the_client_gives_up() {
    let sheet = sheet(&preset("consul-lock", &[]), &[Figure::Latency]);
    assert_eq!(sheet.time(Figure::Latency), Some(Span::from_millis(996)));
    let claim = &sheet.claims()[0];
    assert!(claim.scope.duration > Some(Span::from_secs(120)));
    assert_eq!(claim.left_out, [LeftOut::Assumed("renew.timeout".to_owned())]);
    assert_eq!(claim.basis, Basis::Sampled(sheet.runs));
}

#[test]
fn parts_in_any_order_give_the_same_sheet() {
    let document = preset("postgres-row", &[]);
    let mut search = ToleranceSearch::new(&document).unwrap();
    while let Some(last) = search.parts().pop() {
        assert!(last.advance(u64::MAX));
    }
    assert_eq!(search.result(), Tolerances::of(&document).unwrap());
}

/// After a pause of nearly a lease, the client sends a new KeepAlive. After a shorter one it sends the old one, and waits for too long.
#[test]
fn a_pause_can_cost_a_session_that_a_longer_one_keeps() {
    for (ttl, grace, failing) in [("4s", "2s", 3.0), ("6s", "3s", 4.5)] {
        let text = format!(
            r#"
            duration = "30s"
            lock = {{ kind = "chubby", ttl = "{ttl}", grace = "{grace}" }}
            network = {{ jitter = "10ms", delay = "260us" }}
            worker = [
              {{ name = "A", program = [{{ acquire = "m" }}, {{ repeat = 15, steps = [{{ work = "1s" }}, {{ check = "stop-time" }}] }}] }},
              {{ name = "B", extends = "A", start = "1s" }},
            ]"#
        );
        let sheet = sheet(&fencepost_tests::documents::untitled(&text, &[]), &[Figure::Pause]);
        let survived = seconds(&sheet, Figure::Pause);
        assert!((failing - 0.2..failing).contains(&survived), "{ttl}: {survived}");
    }
}

#[test]
fn a_pause_in_the_middle_of_a_write_is_a_risk() {
    let story = Document::parse(scenario::story("dynamodb").unwrap().text).unwrap();
    assert!(seconds(&sheet(&story, &[Figure::RiskPause]), Figure::RiskPause) < 10.0);
}

#[test]
fn a_limit_on_renewals_is_no_risk_from_a_fault() {
    let sheet = sheet(&preset("kafka-consumer", &[]), &[Figure::RiskPause]);
    let risk = seconds(&sheet, Figure::RiskPause);
    assert!((40.0..45.0).contains(&risk), "{risk}");
}

#[test]
fn starts_that_do_damage_without_a_fault_are_named() {
    let notes =
        |claim| sheet(&preset("postgres-row", &[("lock.claim", claim)]), &[Figure::RiskDrift]).notes().len();
    assert_eq!(notes("check-then-write"), notes("atomic") + 1);
}

#[test]
fn a_short_outage_lets_a_waiting_worker_delete_the_lock() {
    let survived = |release| {
        let sets = [("lock.release", release), ("lock.ttl", "10s"), ("worker.A.renew.every", "1s")];
        seconds(&sheet(&preset("redis", &sets), &[Figure::OutageRefused]), Figure::OutageRefused).round()
            as u64
    };
    assert_eq!(["delete", "atomic"].map(survived), [0, 9]);
}

#[test]
fn a_risk_holds_only_for_the_workers_of_its_job() {
    let sheet = sheet(&preset("redis", &[]), &[Figure::RiskPause, Figure::RiskClockJump, Figure::RiskDrift]);
    assert_eq!(sheet.claims().iter().filter(|claim| claim.scope.keeps_workers).count(), 3);
}

#[test]
fn a_stop_can_come_during_the_first_attempt_of_the_candidate() {
    const STOP: u64 = 3_000;
    for (kind, delay) in [("consul", 10), ("consul", 3), ("etcd", 10), ("zookeeper", 7)] {
        let document = |seed: u64, start: u64| {
            let text = format!(
                r#"version = 1
                title = "A stop"
                duration = "10s"
                seed = {seed}
                lock.kind = "{kind}"
                network.delay = "{delay}ms"
                fault = [{{ id = "stop", kind = "terminate", on = "A", at = "{STOP}ms" }}]
                worker = [
                  {{ name = "A", program = [{{ acquire = "m" }}, {{ work = "4s" }}, {{ release = "m" }}] }},
                  {{ name = "B", extends = "A", start = "{start}ms" }},
                ]"#
            );
            Document::parse(&text).unwrap()
        };
        let limit = sheet(&document(1, 1_000), &[Figure::TakeoverStop]).time(Figure::TakeoverStop).unwrap();
        for seed in 1..=4 {
            for lead in 0..12 * delay {
                let run = scenario::simulate(&document(seed, STOP - lead).scenario().unwrap());
                let takeover = run.facts.beliefs[1].from.since(kernel::SimTime::from_millis(STOP));
                assert!(takeover <= limit, "{kind}, seed {seed}, {lead} ms: {takeover:?} > {limit:?}");
            }
        }
    }
}

/// A holder that checks its stop time at this interval, and a partition from the lock service with these keys.
fn with_rare_checks(kind: &str, check_every: &str, partition: &str) -> Document {
    let text = format!(
        r#"version = 1
        duration = "90s"
        lock = {{ kind = "{kind}", ttl = "3s" }}
        fault = [{{ id = "cut", kind = "partition", from = "A", to = "lock", {partition} }}]
        [[worker]]
        name = "A"
        margin = "800ms"
        renew = {{ every = "750ms", check_every = "{check_every}" }}
        program = [{{ acquire = "m" }}, {{ work = "200s" }}]
        [[worker]]
        name = "B"
        extends = "A"
        start = "1s""#
    );
    Document::parse(&text).unwrap()
}

#[test]
fn rare_checks_of_the_stop_time_are_met_at_their_worst_renewal() {
    for (kind, every) in [("dynamodb-lock-client", "5s"), ("redis", "7s"), ("etcd", "4s"), ("redis", "30s")] {
        let figures = [Figure::Overlap, Figure::OutageSilent];
        let sheet = sheet(&with_rare_checks(kind, every, r#"at = "1s""#), &figures);
        let [overlap, outage] = figures.map(|figure| sheet.time(figure).unwrap());
        for at in (1_000..35_000).step_by(370) {
            let run = |keys: &str| {
                let document = with_rare_checks(kind, every, &format!(r#"at = "{at}ms"{keys}"#));
                scenario::simulate(&document.scenario().unwrap())
            };
            let seen = run("").verdict.concurrent_work;
            assert!(seen <= overlap.scaled(11, 10), "{kind}, {every}, {at} ms: {seen:?} > {overlap:?}");
            if outage > Span::ZERO {
                let survived = run(&format!(r#", for = "{}""#, document::Dur(outage.scaled(9, 10))));
                assert_eq!(survived.facts.beliefs[0].ended, None, "{kind}, {every}, {at} ms, {outage:?}");
            }
        }
    }
}

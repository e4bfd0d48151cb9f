//! The scenarios of the other lock services, checked independently of their own expectations: the
//! times of the billing scenario with D instead of B, and the guarantees that each service lacks.

use scenario::facts::{Ending, FaultTarget, Loss};

use super::run::{ScenarioRun, deadline_set, ms, one, span_ms, stop_for_request_at};

fn granted(run: &ScenarioRun, worker: &str) -> (u64, Option<u64>) {
    let lease = run.lease(worker);
    (ms(lease.granted), lease.token)
}

/// Returns the time at which a worker gave up or lost its lock, and the reason.
fn stopped(run: &ScenarioRun, worker: &str) -> Option<(u64, Loss)> {
    run.belief(worker).ended.map(|(at, why)| (ms(at), why))
}

#[test]
fn with_an_item_and_a_clock_3_s_fast_d_claims_at_10_5_while_a_may_act_until_11() {
    let run = ScenarioRun::of("dynamodb-item", None);
    let (lease, belief) = (run.lease("A"), run.belief("A"));
    assert_eq!((ms(lease.granted), lease.token), (0, Some(1)));
    assert_eq!(ms(lease.deadlines[0].until), 10_000);
    assert_eq!(ms(deadline_set(lease, 3_000).until), 13_000);
    assert_eq!(ms(stop_for_request_at(belief, 3_000).at), 11_000, "A must stop writing");
    assert_eq!(granted(&run, "D"), (10_500, Some(2)));
    assert_eq!(lease.ended.map(|(at, how)| (ms(at), how)), Some((10_500, Ending::Replaced)));
    let late = run.chunk("A", 2);
    assert_eq!((ms(late.at), late.token, late.stale, late.accepted), (19_050, Some(1), true, false));
}

#[test]
fn the_overlap_of_half_a_second_needs_no_pause() {
    let run = ScenarioRun::of("dynamodb-item", Some("no-pause"));
    assert_eq!(granted(&run, "D").0, 10_500);
    assert_eq!(stopped(&run, "A"), Some((11_000, Loss::StopTime)));
    assert_eq!(span_ms(run.verdict().overlap), 500);
}

#[test]
fn a_margin_above_the_offset_or_the_observed_version_let_d_in_at_13_5() {
    for (variant, token) in [("margin", Some(2)), ("observed", None)] {
        let run = ScenarioRun::of("dynamodb-item", Some(variant));
        assert_eq!(granted(&run, "D"), (13_500, token), "{variant}");
        assert_eq!(stopped(&run, "A"), Some((11_000, Loss::StopTime)), "{variant}");
        assert_eq!(span_ms(run.verdict().overlap), 0, "{variant}");
    }
}

/// The margin must exceed the clock offset of 3 s; otherwise D claims the lock too early.
#[test]
fn a_margin_counts_off_the_offset() {
    let margins = [("0s", 10_500), ("1s", 11_500), ("2s", 12_500), ("3s", 13_500), ("4s", 14_500)];
    for (margin, claims) in margins {
        let edits = [("lock.clock_margin", margin)];
        let run = ScenarioRun(fencepost_tests::played("dynamodb-item", None, &edits));
        assert_eq!(granted(&run, "D").0, claims, "{margin}");
    }
}

#[test]
fn epochs_are_1_2_kept_by_a_release_3_and_1_again_after_a_ttl_deletion() {
    for (variant, last) in [(None, 4), (Some("ttl-deletion"), 1)] {
        let run = ScenarioRun::of("dynamodb-item", variant);
        let epochs: Vec<_> = ["A", "D", "E", "F"].map(|worker| granted(&run, worker).1).into();
        assert_eq!(epochs, [Some(1), Some(2), Some(3), Some(last)]);
        let released = run.lease("D").ended.map(|(at, how)| (ms(at), how));
        assert_eq!(released, Some((17_000, Ending::Released)));
        assert_eq!(run.verdict().token_regressions, u64::from(variant.is_some()));
    }
}

#[test]
fn with_kubernetes_defaults_a_dead_leader_is_replaced_in_about_15_s() {
    for seed in 1..=20 {
        let seed = seed.to_string();
        let run = ScenarioRun(fencepost_tests::played("kubernetes", None, &[("seed", &seed)]));
        let leases = &run.0.facts.leases;
        // The record last changed at 8.003 s. Candidates check it every 2 to 4.4 s, and take over
        // at the first check after they have seen no change for 15 s.
        let second = ms(leases[1].granted);
        assert!((23_003..8_003 + 4_406 + 15_000 + 4_406).contains(&second), "seed {seed}: {second}");
        assert!(leases.len() == 2 && leases[1].token == Some(1), "only one candidate takes over");
    }
}

#[test]
fn without_a_token_an_unfenced_store_charges_twice_and_a_fenced_one_refuses_everybody() {
    let run = ScenarioRun::of("redis", None);
    assert_eq!((run.chunk("A", 2).accepted, run.chunk("A", 2).stale), (true, true));
    assert_eq!(run.verdict().duplicates, 5_000);
    let run = ScenarioRun::of("redis", Some("fenced"));
    assert!(run.0.facts.writes.len() == 2 && run.0.facts.writes.iter().all(|write| !write.accepted));
    assert_eq!(run.verdict().valid_rejected, 2);
    let run = ScenarioRun::of("redis", Some("counter"));
    assert_eq!((run.chunk("A", 2).accepted, run.chunk("A", 2).token), (false, Some(7)));
}

/// A service that loses or deletes its counter issues a token twice, and the fence accepts both
/// holders.
#[test]
fn a_repeated_token_is_one_that_the_store_cannot_tell() {
    for (story, variant, workers) in [
        ("redis", Some("crash"), ["A", "B"]),
        ("lab", Some("restart"), ["A", "B"]),
        ("postgres-row", None, ["A", "C"]),
    ] {
        let run = ScenarioRun::of(story, variant);
        let [one, other] = workers.map(|worker| granted(&run, worker).1);
        assert!(one.is_some() && one == other, "{story}: {one:?}, {other:?}");
        let verdict = run.verdict();
        assert_eq!((verdict.token_regressions, verdict.stale_rejected), (1, 0), "{story}");
        assert!(verdict.stale_accepted == 1 && verdict.duplicates == 5_000, "{story}");
    }
    for (story, variant) in [("redis", "always"), ("postgres-row", "keep")] {
        let run = ScenarioRun::of(story, Some(variant));
        assert_eq!((run.verdict().token_regressions, run.verdict().stale_accepted), (0, 0), "{story}");
    }
}

#[test]
fn redlock_holds_twice_by_stepped_clocks_or_a_restart_and_not_by_fewer_or_a_late_one() {
    let overlaps = [
        (None, true),
        (Some("minority"), false),
        (Some("restart"), true),
        (Some("restart-with-persistence"), false),
        (Some("delayed-restart"), false),
    ];
    for (variant, two) in overlaps {
        let run = ScenarioRun::of("redlock", variant);
        assert_eq!(run.verdict().overlap > kernel::Span::ZERO, two, "{variant:?}");
        assert_eq!(run.verdict().stale_accepted > 0, two, "{variant:?}");
    }
}

#[test]
fn a_heartbeat_whose_answer_is_lost_loses_the_lock_to_nobody() {
    let run = ScenarioRun::of("dynamodb-lock-client", None);
    assert_eq!(stopped(&run, "A"), Some((11_504, Loss::LeaseGone)));
    let next = one(run.0.facts.leases.iter().filter(|lease| lease.worker == run.process("B")));
    // B received A's last version, written at 10.003 s, at 10.520 s.
    assert!(ms(next.granted) > 30_003 && ms(next.granted) < 32_000);
}

/// Writes during jeopardy wait until the session is safe again.
#[test]
fn a_chubbys_holder_writes_nothing_in_jeopardy() {
    let run = ScenarioRun::of("chubby", Some("jeopardy"));
    let (store, a) = (run.process("billing"), run.process("A"));
    let beliefs: Vec<_> = run.0.facts.beliefs.iter().filter(|belief| belief.worker == a).collect();
    let [first, again] = beliefs[..] else { panic!("{beliefs:?}") };
    let Some((since, Loss::Jeopardy)) = first.ended else { panic!("{first:?}") };
    assert_eq!((first.grant, first.token), (again.grant, again.token), "the grant is unchanged");
    assert!(again.from.since(since) > kernel::Span::from_secs(5), "{since} to {}", again.from);
    let sent: Vec<_> =
        run.0.facts.writes.iter().filter(|write| write.worker == a && write.store == store).collect();
    assert!(sent.iter().all(|write| write.sent <= since || write.sent >= again.from), "{sent:?}");
    assert!(
        sent.iter().any(|write| write.sent == again.from),
        "the delayed write is sent immediately: {sent:?}"
    );
}

/// The client library stops only holders that check their lock. After a pause, a holder whose next
/// step is a write does not check.
#[test]
fn a_chubbys_holder_that_looks_at_no_clock_writes_when_its_session_is_over() {
    for (check, stale) in [("", 1), ("{ check = \"stop-time\" },", 0)] {
        let program = format!(
            "[{{ acquire = \"job\" }}, {{ claim = \"billing\" }}, {{ items = 4, steps = [{{ work = \"8s\" }}, {check} {{ write = \"billing\" }}] }}]"
        );
        let edits = [
            ("worker.A.program", program.as_str()),
            ("fault.late.enabled", "false"),
            // The step planned for 16 s runs at 35 s. A's local lease expired at 20.8 s, its
            // session at 30 s.
            (
                "fault.a-dies",
                "{ id = \"a-dies\", kind = \"pause\", on = \"A\", at = \"9.5s\", for = \"25.5s\" }",
            ),
        ];
        let run = ScenarioRun(fencepost_tests::played("chubby", Some("no-delay"), &edits));
        assert_eq!(run.verdict().stale_accepted, stale, "{check}");
    }
}

/// A worker in jeopardy does not count as a holder, so a fault on the role `holder` hits no
/// process.
#[test]
fn a_chubbys_holder_in_jeopardy_is_no_holder() {
    let pause = "{ id = \"late\", kind = \"pause\", on = \"holder\", at = \"AT\", for = \"1ms\" }";
    let run = ScenarioRun::of("chubby", Some("jeopardy"));
    let since = ms(run.0.facts.beliefs[0].ended.expect("A is in jeopardy").0);
    for (at, target) in
        [(since - 100, FaultTarget::Processes(vec![run.process("A")])), (since + 100, FaultTarget::NotFound)]
    {
        let edits = [("fault.late", &*pause.replace("AT", &format!("{at}ms")))];
        let run = ScenarioRun(fencepost_tests::played("chubby", Some("jeopardy"), &edits));
        assert_eq!(run.block("late").target, target, "at {at}");
    }
}

/// Without the grace period, the client gives up a session that the new master still knows.
#[test]
fn without_a_grace_period_a_chubbys_holder_loses_what_it_would_have_kept() {
    let run = ScenarioRun::of("chubby", Some("no-grace"));
    let a = run.process("A");
    let belief = one(run.0.facts.beliefs.iter().filter(|belief| belief.worker == a));
    let Some((since, Loss::Expired)) = belief.ended else { panic!("{belief:?}") };
    let lease = one(run.0.facts.leases.iter().filter(|lease| lease.worker == a));
    let ended = lease.ended.map(|(at, _)| at);
    assert!(ended.is_some_and(|at| at.since(since) > kernel::Span::from_secs(12)), "{lease:?}");
}

/// Consul's `RenewPeriodic` renews after half the TTL, and retries a second after a failure.
#[test]
fn consuls_client_tries_a_failed_renewal_again_after_a_second() {
    let text = r#"
        version = 1
        title = "A's session cannot be renewed for a while"
        duration = "20s"
        lock = { kind = "consul" }
        worker = [{ name = "A", program = [{ acquire = "job" }, { work = "15s" }, { release = "job" }] }]
        fault = [{ id = "down", kind = "partition", from = "A", to = "lock", mode = "refused", at = "7s", for = "3s" }]
    "#;
    let run = fencepost_tests::run_text(text);
    // The renewals at 7.5 s, 8.5 s and 9.5 s fail.
    let renewed =
        run.events.iter().find(|event| event.text.starts_with("A renews")).map(|event| ms(event.at));
    assert!(matches!(renewed, Some(10_500..10_530)), "{renewed:?}");
}

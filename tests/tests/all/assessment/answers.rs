//! Right answers for small documents.

use document::Document;
use explore::{Outcome, Safety, SafetySearch, Strip, check_expectations, conclude, with_safety};
use fencepost_tests::documents::document;
use kernel::Span;
use scenario::{Assessment, Availability, Data, Run, Tone, Trial, Unsettled, simulate};

fn run(name: &str, changes: &[(&str, &str)]) -> Run {
    let document = document(name, changes);
    let mut run = simulate(&document.scenario().unwrap());
    conclude(&document, &mut run);
    run
}

fn safety(name: &str, changes: &[(&str, &str)], budget: u64) -> Safety {
    let mut search = SafetySearch::new(&document(name, changes), budget).unwrap();
    while !search.advance(u64::MAX) {}
    search.result()
}

/// Returns the actual values of the expectations that fail.
fn failures(document: &Document) -> Vec<String> {
    let cases = scenario::check::cases(document).unwrap();
    check_expectations(&cases[0])
        .into_iter()
        .filter(|outcome| !outcome.ok)
        .map(|outcome| outcome.got)
        .collect()
}

#[test]
fn a_lost_or_stuck_lock_comes_first_if_there_is_no_damage() {
    for (name, availability, sentence) in [
        ("k8s-api-restart", Availability::Lost, "A gave up leadership at 32 s"),
        ("patroni-consul", Availability::Lost, "A gave up the lock at 30 s"),
        ("headline-silent-on-outage", Availability::Stuck, "Nobody worked for 50 s"),
        (
            "laravel-24h",
            Availability::Stuck,
            "23 h 59 min of the run: A had crashed, but its lease of 24 h still ran.",
        ),
        ("kafka-advice-livelock", Availability::NoProgress, "20 times in a row, and no item was written."),
        (
            "terraform-orphan",
            Availability::NoProgress,
            "2 h of the run: A had crashed, but its lease of 168 h still ran.",
        ),
    ] {
        let Run { assessment, headline, .. } = run(name, &[]);
        assert_eq!((assessment.availability, headline.tone), (availability, Tone::Fault), "{name}");
        assert!(headline.sentence.contains(sentence), "{name}: {}", headline.sentence);
    }
}

#[test]
fn a_long_hold_without_any_write_is_named() {
    let names_hold = |duration| {
        let Run { assessment, headline, .. } = run("job-outlasts-run", &[("duration", duration)]);
        assert_eq!(assessment.availability, Availability::Ok);
        headline.availability.contains("after A got the lock")
    };
    assert!(names_hold("10m"));
    assert!(!names_hold("70m"), "A has written, and B's hold has only begun");
}

#[test]
fn a_job_is_done_once_its_holder_has_written_and_released() {
    let unfinished = |fault: &str, changes: &[(&str, &str)]| {
        let fault = format!("[{{ id = 'f', {fault} }}]");
        let changes = [&[("fault", fault.as_str()), ("duration", "200s")], changes].concat();
        let run = run("skip-locked", &changes);
        assert_eq!(Trial::new(&run.scenario).verdict(), run.verdict, "{fault}");
        assert_eq!(
            run.assessment.availability == Availability::NoProgress,
            run.verdict.unfinished > 0,
            "{fault}"
        );
        run.verdict.unfinished
    };
    // A sends its acknowledgement at 10.006 s, and would get the answer at 10.008 s.
    for kind in ["terminate", "crash"] {
        for at in ["10.006s", "10.007s"] {
            assert_eq!(
                unfinished(&format!("kind = '{kind}', on = 'A', at = '{at}'"), &[]),
                0,
                "{kind} at {at}"
            );
        }
    }
    // A's repeated claims arrive after B has done the job.
    let delay = "kind = 'delay', from = 'A', to = 'others', extra = '50s', at = '3ms', for = '50s'";
    assert_eq!(unfinished(delay, &[("store.results.kind", "versioned-row")]), 0);

    let in_the_work = "kind = 'terminate', on = 'A', at = '5s'";
    let acknowledges_first = "[{ acquire = 'job' }, { claim = 'results' }, { release = 'job' }, { work = '10s' }, { write = 'results' }]";
    assert_eq!(unfinished(in_the_work, &[("worker.A.program", acknowledges_first)]), 1);
    let writes_twice = "[{ acquire = 'job' }, { claim = 'results' }, { write = 'results' }, { work = '10s' },
        { write = 'results' }, { release = 'job' }]";
    let acknowledges_at_shutdown =
        [("worker.A.program", writes_twice), ("worker.A.shutdown", "[{ release = 'job' }]")];
    assert_eq!(unfinished(in_the_work, &acknowledges_at_shutdown), 1);

    let writes_after_release =
        "[{ acquire = 'job' }, { claim = 'results' }, { write = 'results' }, { release = 'job' },
        { work = '10s' }, { write = 'results' }, { work = '10s' }]";
    // The release is on its way at 6.5 ms.
    for (at, expected) in [("6500us", 1), ("5s", 1), ("15s", 0)] {
        for kind in ["terminate", "crash"] {
            let fault = format!("kind = '{kind}', on = 'A', at = '{at}'");
            assert_eq!(
                unfinished(&fault, &[("worker.A.program", writes_after_release)]),
                expected,
                "{fault}"
            );
        }
    }

    let holds_three_times =
        "[{ repeat = 3, steps = [{ acquire = 'job' }, { claim = 'results' }, { write = 'results' },
        { release = 'job' }, { work = '10s' }] }]";
    assert_eq!(unfinished(in_the_work, &[("worker.A.program", holds_three_times)]), 1);
}

#[test]
fn a_message_is_given_back_only_if_its_holder_stops_before_it_acknowledges() {
    for (at, is_acknowledged) in [("10.0055s", false), ("10.006s", true)] {
        let fault = format!("[{{ id = 'f', kind = 'terminate', on = 'A', at = '{at}' }}]");
        let run = run("skip-locked", &[("fault", &fault)]);
        assert_eq!(run.facts.leases.len() == 1, is_acknowledged, "{at}");
        let says_so = run.events.iter().any(|event| event.text.contains("A acknowledges"));
        assert_eq!(says_so, is_acknowledged, "{at}");
    }
}

#[test]
fn a_crash_at_the_last_instant_is_no_lost_lock() {
    let run = run("k8s-api-restart", &[("fault.f.on", "A"), ("fault.f.at", "120s")]);
    assert_eq!(run.assessment.availability, Availability::Ok);
}

#[test]
fn a_lock_that_gets_stuck_after_the_end_is_announced() {
    let run = run("laravel-24h", &[("duration", "70s")]);
    assert_eq!((run.assessment.availability, run.headline.tone), (Availability::Ok, Tone::Fault));
    assert!(run.headline.outlook.ends_with("nobody works for 24 h."), "{:?}", run.headline);
}

#[test]
fn concurrent_work_after_the_end_fails_an_expectation_for_every_value() {
    let expect = r#"[{ for_every = { "worker.B.start" = "1s..2s" }, verdict = { concurrent_work = "0s" } }]"#;
    let changes = [
        ("lock.ttl", "4s"),
        ("duration", "3s"),
        ("worker.B.start", "1s"),
        ("worker.A.wait.poll", "100ms"),
        ("fault.f.enabled", "false"),
        ("expect", expect),
    ];
    assert!(failures(&document("laravel-24h", &changes))[0].starts_with("concurrent_work = "));
}

#[test]
fn a_row_lock_can_be_stuck() {
    let run = run("row-lock", &[("takeover_goal", "5s")]);
    assert_eq!(run.assessment.availability, Availability::Stuck, "{:?}", run.headline);
}

#[test]
fn the_takeover_goal_decides_what_is_stuck() {
    let with = |goal| run("kubernetes", &[("takeover_goal", goal)]);
    assert_eq!(with("14s").assessment.availability, Availability::Stuck);
    assert_eq!(with("15s").assessment.availability, Availability::Ok);
    assert_eq!(with("15s").headline.availability, "C took over 14.94 s after A's crash.");
}

#[test]
fn numbers_do_not_depend_on_what_a_worker_is_told() {
    for on_loss in ["retry", "report"] {
        assert_eq!(
            run("spurious-loss-not-counted", &[("worker.A.renew.on_loss", on_loss)]).verdict.spurious_losses,
            1
        );
    }
    let verdict = run("work-after-loss-not-measured", &[]).verdict;
    assert_eq!((verdict.overlap, verdict.concurrent_work), (Span::ZERO, Span::from_secs(6)));
    assert_eq!(run("kafka-advice-livelock", &[]).verdict.unfinished, 1);
}

#[test]
fn two_workers_at_once_come_first_without_a_store() {
    let changes =
        [("lock.ttl", "1s"), ("worker.B.start", "3s"), ("fault.f.enabled", "false"), ("network.delay", "0s")];
    let Run { assessment, headline, .. } = run("laravel-24h", &changes);
    assert_eq!((assessment.data, headline.tone), (Data::NotModelled, Tone::Bad));
    assert!(headline.sentence.starts_with("Two workers worked under the same lock for 2 s."), "{headline:?}");
}

#[test]
fn an_effect_that_an_idempotency_key_absorbs_is_no_damage() {
    let run = run("fix-omits-idempotency", &[("store.data.idempotency", "{retention=\"24h\"}")]);
    assert_eq!((run.verdict.corrupting, run.assessment.data), (0, Data::Intact));
}

#[test]
fn a_stale_write_that_overwrote_nothing_is_not_red() {
    let mut document = fencepost_tests::case("kleppmann-gc-pause", Some("fenced")).document;
    document.set("fault.gc.for", "10s").unwrap();
    let headline = simulate(&document.scenario().unwrap()).headline;
    assert_eq!(headline.tone, Tone::Fault);
    assert!(headline.sentence.starts_with("1 stale write accepted, which overwrote nothing"), "{headline:?}");
}

#[test]
fn a_run_that_ends_too_early_is_open() {
    for (name, duration, why) in [
        ("pause-outlasts-run", "30s", Unsettled::FaultLasts),
        ("fix-ignores-client-preset", "5s", Unsettled::LeaseRunsOut),
        ("servicebus-renew-cap", "1m", Unsettled::LeaseRunsOut),
        ("servicebus-renew-cap", "6m", Unsettled::StaleHolder),
    ] {
        let Run { assessment, headline, .. } = run(name, &[("duration", duration)]);
        assert_eq!((assessment.data, assessment.unsettled), (Data::Open, Some(why)), "{name}");
        assert!(headline.outlook.ends_with("the run does damage."), "{name}: {headline:?}");
    }
}

#[test]
fn a_run_that_spends_its_budget_is_unknown() {
    let expect = r#"[{ for_every = { "fault.gc.at" = "7h..7h2s" }, verdict = { duplicates = 0 } }]"#;
    let document = document("stopped-run-is-safe", &[("expect", expect)]);
    let strip = Strip::of(&document, &"worker.B.start=7h..7h2s".parse().unwrap()).unwrap();
    assert_eq!((strip.share(Outcome::Unknown), strip.proven()), (1.0, 0.0));
    assert_eq!(
        strip.sentence(&document.scenario().unwrap()),
        "The outcome is unknown for all values tried: the simulation has too many events."
    );
    assert!(failures(&document).last().unwrap().starts_with("an unknown outcome"));
}

#[test]
fn expectations_name_the_assessment() {
    let of =
        |expect: &str| failures(&document("pause-outlasts-run", &[("expect", &format!("[{{ {expect} }}]"))]));
    assert_eq!(of(r#"assessment = { data = "open", availability = ["lost", "stuck"] }"#), [""; 0]);
    assert_eq!(
        of(r#"assessment = { data = "intact", availability = "ok" }"#),
        ["data = open", "availability = stuck"]
    );
    let every = r#"for_every = { "fault.gc.at" = "0s..30s" }"#;
    let failed = of(&format!(r#"{every}, assessment = {{ data = "intact" }}"#));
    assert!(
        failed[0].starts_with("data = damaged with fault.gc.at = ") && failed[0].contains(" and duration = "),
        "{failed:?}"
    );
    assert!(of(&format!("{every}, verdict = {{ duplicates = 0 }}"))[0].starts_with("duplicates = 1"));
    let typo = document("redis", &[("expect", r#"[{ assessment = { data = "intakt" } }]"#)]);
    assert!(typo.scenario().unwrap_err().to_string().ends_with("did you mean `intact`?"));
}

#[test]
fn a_lucky_run_is_amber_and_names_the_shortest_pause() {
    let headline = run("redis", &[("fault.a-pause.for", "1s")]).headline;
    assert_eq!(headline.tone, Tone::Fault);
    assert!(headline.outlook.starts_with("A pause of 7.551 s would do damage"), "{}", headline.outlook);
}

#[test]
fn only_a_finished_search_makes_a_run_green() {
    let run = run("lab", &[]);
    let tone = |budget| with_safety(&run, run.headline.clone(), &safety("lab", &[], budget)).tone;
    assert_eq!([run.headline.tone, tone(1_000), tone(u64::MAX)], [Tone::Plain, Tone::Plain, Tone::Good]);
}

/// These stores reject the stale write of their story, or of most pauses.
#[test]
fn stores_with_short_unprotected_times_are_not_green() {
    for story in ["kafka", "postgres-row"] {
        assert!(matches!(safety(story, &[], 50_000_000), Safety::Exposed { .. }), "{story}");
    }
}

/// A pause can make these stores accept the old holder's write in place of its successor's.
#[test]
fn no_pause_damages_a_compare_and_set() {
    for story in ["versioned-row", "s3-manifest", "stream", "journal"] {
        let found = safety(story, &[], 50_000_000);
        assert!(matches!(found, Safety::Protected(_)), "{story}: {found:?}");
    }
}

const STORE: (&str, &str) = ("store", r#"[{ name = "db", kind = "unfenced" }]"#);

fn settled(name: &str, changes: &[(&str, &str)]) -> Assessment {
    Trial::new(&document(name, changes).scenario().unwrap()).settle().assessment
}

#[test]
fn a_search_waits_for_the_first_request_for_a_lock() {
    for work in ["40s", "20m"] {
        assert!(settled("late-request", &[("worker.A.program.0.work", work)]).is_unsafe, "{work}");
    }
    let program = r#"[{ until = "40s" }, { acquire = "job" }, { write = "db" }, { release = "job" }]"#;
    let assessment = run("late-request", &[STORE, ("worker.A.program", program)]).assessment;
    assert_eq!((assessment.data, assessment.unsettled), (Data::Open, Some(Unsettled::LockNotRequested)));
}

#[test]
fn a_search_sees_the_holders_that_come_after_a_sound_one() {
    let workers = r#"[
        { name = "A", program = [{ acquire = "job" }, { work = "50s" }, { release = "job" }] },
        { name = "B", extends = "A", start = "1s", renew = { automatic = false, give_up = "never" } },
        { name = "C", extends = "B", start = "2s" },
    ]"#;
    assert!(settled("late-request", &[("worker", workers)]).is_unsafe);
}

#[test]
fn a_search_sees_a_loss_after_the_last_write() {
    let workers = r#"[{ name = "A", renew.automatic = false, program = [
        { acquire = "job" }, { write = "db" }, { work = "30s" }, { release = "job" },
    ] }]"#;
    let assessment = settled("late-request", &[STORE, ("worker", workers), ("duration", "8s")]);
    assert_eq!(assessment.availability, Availability::Lost);
}

#[test]
fn a_search_waits_for_the_event_that_starts_a_fault() {
    let fault = r#"[{ id = "p", kind = "pause", on = "A", at = { after = "A checks" }, for = "60s" }]"#;
    let steps = r#"[{ work = "6m" }, { check = "stop-time" }, { write = "db" }]"#;
    let changes = [
        ("host", "[]"),
        ("duration", "30s"),
        ("fault", fault),
        ("worker.A.program.2.items", "1"),
        ("worker.A.program.2.steps", steps),
        ("worker.A.renew.give_up", "never"),
    ];
    assert_ne!(settled("fast-clock", &changes).availability, Availability::Ok);
}

#[test]
fn a_lock_that_is_renewed_only_after_the_pause_is_not_said_to_be_renewed() {
    let changes =
        [("fault.a-pause.for", "45s"), ("lock.ttl", "90s"), ("duration", "100s"), ("takeover_goal", "10s")];
    let text = run("lab", &changes).headline.availability;
    assert!(text.contains("A was paused, but its lease still ran."), "{text}");
}

use scenario::{Availability, Data, Trial, Unsettled};

use super::{assert_event, document, error, holders, run};

/// The clock of B is 5 s behind, and the task takes 2 s.
const SHORT_TASK: &str = r#"
duration = "180s"
host = [{ name = "B", wall_offset = "-5s" }]
lock = { kind = "postgres-row", ttl = "50s" }
store = [{ name = "mail", kind = "unfenced" }]
worker = [
  { name = "A", client = "shedlock", every = "1m", program = [{ acquire = "job" }, { work = "2s" }, { write = "mail" }, { release = "job" }] },
  { name = "B", extends = "A" },
]
"#;

#[test]
fn a_short_task_runs_on_each_worker_unless_the_lock_is_kept() {
    let twice = run(SHORT_TASK, &[]);
    assert_eq!(holders(&twice)[..4], [("A", 0), ("B", 5), ("A", 60), ("B", 65)]);
    assert_eq!(twice.verdict.duplicates, 3);
    let fixes = fencepost_tests::remedies::listed(&document(SHORT_TASK, &[])).fixes;
    assert!(fixes.iter().take(3).any(|fix| fix.removes && fix.remedies[0].setting == Some("lockAtLeastFor")));

    let kept = run(SHORT_TASK, &[("worker.A.hold_at_least", "45s"), ("takeover_goal", "10s")]);
    assert_eq!(holders(&kept), [("A", 0), ("A", 60), ("A", 120)]);
    assert_eq!((kept.verdict.duplicates, kept.assessment.availability), (0, Availability::Ok));
    assert_event(&kept, "A has finished, and keeps the lock for its minimum time: until 45");
    assert_event(&kept, "B skips 3 runs in a row: the lock is taken");
}

#[test]
fn a_sound_schedule_settles_although_it_never_ends() {
    let scenario =
        document(SHORT_TASK, &[("worker.A.hold_at_least", "45s"), ("duration", "121s")]).scenario().unwrap();
    let judged = Trial::new(&scenario).settle();
    assert_eq!((judged.assessment.data, judged.assessment.unsettled), (Data::Intact, None));
}

#[test]
fn a_terminated_worker_does_not_start_again() {
    let stop = r#"[{ id = "f", kind = "terminate", on = "A", at = "30s" }]"#;
    assert_eq!(holders(&run(SHORT_TASK, &[("fault", stop)])), [("A", 0), ("B", 5), ("B", 65), ("B", 125)]);
}

#[test]
fn one_worker_that_outlasts_lease_and_period_is_not_called_safe() {
    let text = r#"
        duration = "10m"
        lock = { kind = "redis", ttl = "30s" }
        store = [{ name = "mail", kind = "unfenced" }]
        worker = [{ name = "A", client = "symfony-lock", every = "1m", program = [{ acquire = "job" }, { work = "90s" }, { write = "mail" }, { release = "job" }] }]
    "#;
    let run = run(text, &[("duration", "100s")]);
    assert_eq!((run.assessment.data, run.assessment.unsettled), (Data::Open, Some(Unsettled::StartLeftOut)));
    assert_event(&super::run(text, &[]), "A starts on schedule, after leaving out 1 start");
}

#[test]
fn shedlock_has_no_token_for_a_fence() {
    let fenced = document(SHORT_TASK, &[("store.mail.kind", "fenced-row")]);
    let findings = fenced.lint(&fenced.scenario().unwrap());
    assert!(
        findings.iter().any(|finding| finding.problem.message.ends_with("`shedlock` gives the work none."))
    );
    assert!(
        run(SHORT_TASK, &[("store.mail.kind", "fenced-row")])
            .facts
            .writes
            .iter()
            .all(|write| !write.accepted)
    );

    let paused = document(
        SHORT_TASK,
        &[
            ("worker.A.hold_at_least", "10s"),
            ("fault", r#"[{ id = "f", kind = "pause", on = "A", at = "1s", for = "100s" }]"#),
        ],
    );
    let fixes = fencepost_tests::remedies::listed(&paused).fixes;
    assert!(!fixes.is_empty());
    for change in fixes.iter().flat_map(|fix| &fix.changes) {
        assert!(change.value != "fenced-row" && !change.path.ends_with("token"), "{change:?}");
    }
}

#[test]
fn impossible_schedules_are_refused() {
    assert!(error(SHORT_TASK, &[("worker.A.every", "10ms")]).contains("the minimum is 1s"));
    assert!(error(SHORT_TASK, &[("worker.A.hold_at_least", "51s")]).contains("too long for a lease of 50s"));
    let program = r#"[{ acquire = "job" }, { finish = "mail" }]"#;
    assert!(error(SHORT_TASK, &[("worker.A.program", program)]).contains("cannot have `finish` or `take`"));
}

#[test]
fn a_second_run_in_a_period_that_reads_what_is_done_writes_nothing() {
    let reads = r#"[{ acquire = "job" }, { read = "mail" }, { work = "2s" }, { write = "mail" }, { release = "job" }]"#;
    let run = run(SHORT_TASK, &[("worker.A.program", reads)]);
    assert_eq!((holders(&run).len(), run.facts.writes.len()), (6, 3));
}

#[test]
fn runs_that_always_overlap_get_a_verdict() {
    let long = run(SHORT_TASK, &[("worker.A.program.1.work", "90s"), ("duration", "20m")]);
    assert!(long.verdict.stale_accepted > 0);
    assert_eq!(long.assessment.unsettled, None);
}

#[test]
fn shedlock_compares_the_clocks_of_the_workers_unless_told_otherwise() {
    let ahead = [("host.B.wall_offset", "55s"), ("worker.A.program.1.work", "20s")];
    assert!(run(SHORT_TASK, &ahead).verdict.concurrent_work > kernel::Span::ZERO);
    let with_db_time = run(SHORT_TASK, &[ahead[0], ahead[1], ("lock.timestamps", "server")]);
    assert_eq!(with_db_time.verdict.concurrent_work, kernel::Span::ZERO);
}

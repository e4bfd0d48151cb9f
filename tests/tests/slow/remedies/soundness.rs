//! Only a whole check at the store makes an incident harmless, and each remedy comes with its limit.

use document::Document;
use document::model::FaultKind;
use document::remedies::{RemedyKind as Kind, Sort};
use explore::Purpose::{Prevent, Protect};
use explore::{Fix, LockTable};
use fencepost_tests::documents::untitled;
use fencepost_tests::remedies::{best_protection, kinds_for};
use fencepost_tests::sweeps;

use super::purposes::{JOB, PAUSE};
use super::{changed, listed, options, settled};

fn kinds(fix: &Fix) -> Vec<Kind> {
    fix.remedies.iter().map(|remedy| remedy.kind).collect()
}

fn conclusion(document: &Document) -> String {
    let table = LockTable::new(document, &["own"], None).unwrap();
    table.report(&table.column_cells()).headline_and_details().0
}

/// Returns the pauses of up to an hour that damage a document whose workers never send a write again.
fn harmful_pauses(document: &Document) -> Vec<String> {
    let mut calm = explore::SafetySearch::subject(document);
    let scenario = calm.scenario().unwrap();
    for worker in scenario.worker.iter().filter(|worker| !worker.jobs().is_empty()) {
        calm.set(&format!("worker.{}.store_timeout", worker.name), "10000h").unwrap();
    }
    let (duration_ms, lease_ms) =
        (scenario.duration.as_micros() / 1_000, scenario.longest_lease().as_micros() / 1_000);
    let mut harmful = Vec::new();
    for nth in 0..24 {
        let worker = &scenario.worker[usize::from(nth % 4 == 3) % scenario.worker.len()].name;
        let point = if nth % 3 == 0 { "before-send" } else { "before-input" };
        let at = 1 + duration_ms * nth * nth / 1_000;
        let length =
            if nth == 6 { 3_600_000 } else { (lease_ms * (4 + nth % 7) / 4).clamp(1_000, 3_600_000) };
        let pause = format!(
            "[{{ id = 'p', kind = 'pause', on = '{worker}', at = '{at}ms', for = '{length}ms', point = '{point}' }}]"
        );
        calm.set("fault", &pause).unwrap();
        if settled(&calm).assessment.is_unsafe {
            harmful.push(pause);
        }
    }
    harmful
}

mod laws {
    use super::*;

    #[test]
    fn no_pause_of_a_worker_defeats_a_protection() {
        let (mut checked, mut wrong) = (0, Vec::new());
        let mut documents = crate::remedies::laws::sample(sweeps::count_of(20));
        documents.push(("a job".to_owned(), untitled(JOB, &[PAUSE])));
        for (name, document) in documents {
            let search =
                explore::FixSearch::of(&document).unwrap().with_budget(explore::FixSearch::STEPS_MAX / 4);
            for fix in crate::remedies::finished(search).with_purpose(Protect) {
                checked += 1;
                let pauses = harmful_pauses(&changed(&document, &fix.changes));
                wrong.extend(pauses.first().map(|pause| format!("{name}: {}: {pause}", fix.name())));
            }
        }
        assert!(wrong.is_empty() && checked > 0, "{wrong:#?}");
    }
}

#[test]
fn a_check_of_the_lease_is_no_protection_and_names_its_pause() {
    let document = untitled(JOB, &[PAUSE]);
    let found = listed(&document);
    // The version check can leave the job undone.
    assert_eq!(kinds_for(Protect, &found), [Kind::UniqueKey, Kind::Fence, Kind::Versions, Kind::Fence]);
    let fences: Vec<_> = found
        .with_purpose(Protect)
        .filter(|fix| kinds(fix)[0] == Kind::Fence)
        .map(|fix| kinds(fix).contains(&Kind::Etcd))
        .collect();
    assert_eq!(fences, [true, false], "a restart sets the counter back");
    assert_eq!(found.recommended(Protect).count(), 3);
    let check = found.with_purpose(Prevent).find(|fix| kinds(fix) == [Kind::CheckBeforeWrite]).unwrap();
    let fixed = changed(&document, &check.changes);
    assert!(!harmful_pauses(&fixed).is_empty());
    assert!(settled(&changed(&fixed, &check.still_breaks[0].changes)).assessment.is_unsafe);
}

#[test]
fn a_protection_has_all_the_steps_that_it_needs() {
    let blind =
        "[{ acquire = 'job' }, { repeat = 99, steps = [{ work = '2s' }, { write = 'db', effects = 0 }] }]";
    let row = ("lock.kind", "postgres-row");
    let found = listed(&untitled(JOB, &[PAUSE, row, ("worker.A.program", blind)]));
    assert_eq!(kinds(best_protection(&found)), [Kind::Fence, Kind::ClaimAtStart]);

    let gaps = ("store", "[{ name = 'db', kind = 'fenced-row', fence_ttl = '1s', check_gap = '50ms' }]");
    let found = listed(&untitled(JOB, &[PAUSE, row, gaps, ("fault.f.for", "30s")]));
    assert_eq!(kinds(best_protection(&found)), [Kind::ClaimFirst, Kind::AtomicWrite, Kind::KeepFence]);

    let keys = ("store", "[{ name = 'db', kind = 'external-api', idempotency = { retention = '1s' } }]");
    let found = listed(&untitled(JOB, &[PAUSE, keys, ("fault.f.for", "30s")]));
    assert_eq!(options(&best_protection(&found).changes), ["store.db.idempotency.retention=24h"]);
    assert!(found.lines_of(best_protection(&found)).limit.contains("24 h"));
}

#[test]
fn one_clock_comes_before_a_lease_whose_first_limit_is_a_larger_jump() {
    let jump = ("fault", "[{ id = 'f', kind = 'clock-jump', on = 'B', at = '2.2s', by = '14s' }]");
    let document =
        untitled(JOB, &[jump, ("lock", "{ kind = 'postgres-row', ttl = '12s', timestamps = 'client' }")]);
    let found = listed(&document);
    assert_eq!(kinds_for(Prevent, &found)[0], Kind::OneClock);
    let lease = found.fixes.iter().find(|fix| kinds(fix) == [Kind::LongerLease]).unwrap();
    let faults = changed(&document, &lease.still_breaks[0].changes).scenario().unwrap().fault;
    assert_eq!(faults.last().unwrap().kind(), FaultKind::ClockJump);
}

#[test]
fn a_setting_is_found_although_the_runs_are_long() {
    let changes = [
        ("lock", "{ kind = 'postgres-advisory' }"),
        ("duration", "3h"),
        ("worker.A.every", "90s"),
        ("worker.A.wait", "skip"),
        ("fault", "[{ id = 'f', kind = 'power-off', on = 'A', at = '3s' }]"),
    ];
    let first = &listed(&untitled(JOB, &changes)).fixes[0];
    assert_eq!((kinds(first), first.sort()), (vec![Kind::Keepalives], Sort::Setting));
}

#[test]
fn a_safe_answer_names_the_fault_after_which_a_write_is_repeated() {
    let store = "[{ name = 'db', kind = 'external-api', response_delay = '200ms', \
                 idempotency = { retention = '24h', in_progress_timeout = '10s' } }]";
    let document = untitled(JOB, &[("lock.kind", "postgres-row"), ("store", store)]);
    for answer in [listed(&document).headline(), conclusion(&document)] {
        assert!(answer.contains("if db is "), "{answer}");
    }
}

#[test]
fn a_lost_grant_that_the_store_absorbs_gets_no_further_check() {
    let document = untitled(JOB, &[("store.db.kind", "versioned-row")]);
    assert_eq!(listed(&document).fixes, []);
    let answer = conclusion(&document);
    assert!(!answer.contains("not enough"), "{answer}");
}

/// Two workers with these keys, of which the second starts a second later.
fn two_workers(top: &str, worker: &str) -> Document {
    let second = r#"{ name = "B", extends = "A", start = "1s" }"#;
    Document::parse(&format!("version = 1\n{top}\nworker = [{{ name = 'A', {worker} }}, {second}]")).unwrap()
}

#[test]
fn updates_without_a_lock_get_a_version_check_that_drops_none() {
    for store in ["balance", "bucket"] {
        let document = two_workers(
            &format!(
                "duration = '40s'\nlock.kind = 'none'\nstore = [{{ name = '{store}', kind = 'unfenced' }}]"
            ),
            &format!(
                "program = [{{ acquire = 'm' }}, {{ read = '{store}' }}, {{ work = '5s' }}, {{ write = '{store}' }}, {{ release = 'm' }}]"
            ),
        );
        let found = listed(&document);
        let first = found.recommended(Protect).next().unwrap();
        let run = settled(&changed(&document, &first.changes));
        assert_eq!((kinds(first)[0], run.items_done, run.assessment.is_unsafe), (Kind::Versions, 2, false));
    }
}

#[test]
fn a_short_job_keeps_its_lock_with_a_reserve_for_later_starts() {
    let document = two_workers(
        "duration = '119s'\nlock = { kind = 'postgres-row', ttl = '60s' }\nstore = [{ name = 'api', kind = 'external-api' }]",
        "client = 'shedlock', every = '60s', program = [{ acquire = 'm' }, { work = '200ms' }, { write = 'api' }, { release = 'm' }]",
    );
    let found = listed(&document);
    let first = found.recommended(Prevent).next().unwrap();
    let mut later = changed(&document, &first.changes);
    later.set("worker.B.start", "1.4s").unwrap();
    assert_eq!((kinds(first), settled(&later).verdict.duplicates), (vec![Kind::HoldLonger], 0));
    assert!(found.lines_of(first).limit.contains(Kind::HoldLonger.risk().unwrap()));
}

#[test]
fn a_check_of_the_lease_names_a_pause_although_the_runs_are_long() {
    let document = two_workers(
        "duration = '120s'\nlock = { kind = 'zookeeper', ttl = '30s' }\nstore = [{ name = 'db', kind = 'unfenced' }]
        fault = [{ id = 'gc', kind = 'pause', on = 'A', at = '8s', for = '50s' }]",
        "client = 'curator-latch', store_timeout = '10000h', program = [{ acquire = 'm' }, { read = 'db' },
            { repeat = 100, steps = [{ work = '6s' }, { write = 'db', effects = 0 }] }]",
    );
    let found = listed(&document);
    let check = found.fixes.iter().find(|fix| kinds(fix) == [Kind::CheckBeforeWrite]).unwrap();
    let broken = changed(&changed(&document, &check.changes), &check.still_breaks[0].changes);
    let faults = broken.scenario().unwrap().fault;
    let enabled: Vec<_> = faults.iter().filter(|fault| fault.enabled()).map(|fault| fault.kind()).collect();
    assert_eq!((enabled, settled(&broken).assessment.is_unsafe), (vec![FaultKind::Pause], true));
}

#[test]
fn a_message_that_a_crash_loses_gets_a_late_acknowledgement_and_a_key() {
    for (store, key) in [("unfenced", Kind::UniqueKey), ("external-api", Kind::IdempotencyKeys)] {
        let document = two_workers(
            &format!(
                "duration = '90s'\nlock.kind = 'message-queue'\nstore = [{{ name = 'db', kind = '{store}' }}]
                fault = [{{ id = 'off', kind = 'power-off', on = 'A', at = '4s' }}]"
            ),
            "client = 'sqs-consumer', program = [{ acquire = 'm' }, { release = 'm' }, { work = '10s' }, { write = 'db' }]",
        );
        assert_eq!(listed(&document).fixes.first().map(kinds), Some(vec![Kind::ReleaseLast, key]));
    }
}

#[test]
fn a_forced_unlock_gets_remedies_with_their_limits_and_no_unused_counter() {
    let document = two_workers(
        "duration = '60s'\nlock = { kind = 'redis', ttl = '30s' }\nstore = [{ name = 'api', kind = 'external-api' }]
        fault = [{ id = 'unlock', kind = 'force-unlock', at = '2s' }]",
        "program = [{ acquire = 'm' }, { read = 'api' }, { items = 3, steps = [{ work = '3s' }, { write = 'api' }] }, { release = 'm' }]",
    );
    let found = listed(&document);
    let wait = found.fixes.iter().find(|fix| kinds(fix) == [Kind::WaitForHolder]).unwrap();
    assert_eq!((wait.cost.takeover, wait.still_breaks.is_empty()), (found.cost.takeover, false));
    assert!(found.fixes.iter().all(|fix| !kinds(fix).contains(&Kind::Counter)));
}

#[test]
fn a_session_timeout_that_the_servers_would_not_grant_names_their_setting() {
    let document = two_workers(
        "duration = '60s'\nlock = { kind = 'zookeeper', ttl = '15s' }",
        "client = 'curator-latch', program = [{ acquire = 'm' }, { work = '5s' }, { release = 'm' }]",
    );
    let scenario = document.scenario().unwrap();
    for (kind, seconds, needs_tick) in
        [(Kind::LongerLease, 30, false), (Kind::LongerLease, 60, true), (Kind::ShorterLease, 3, true)]
    {
        let remedy = document.remedy(&scenario, kind, Some(kernel::Span::from_secs(seconds))).unwrap();
        let changes_tick = remedy.changes.iter().any(|change| change.path == "lock.tick");
        assert_eq!(
            (changes_tick, remedy.action.contains("tickTime")),
            (needs_tick, needs_tick),
            "{seconds} s"
        );
    }
}

//! Behavior of libraries and of TCP for which documents have no key.

use scenario::Data;

use super::{holders, run};

const AMAZON: &str = r#"
duration = "300s"
lock = { kind = "dynamodb-lock-client", ttl = "20s" }
store = [{ name = "data", kind = "unfenced" }]
fault = [{ id = "f", kind = "pause", on = "A", at = "7s", for = "25s" }]

[[worker]]
name = "A"
client = "amazon-lock-client"
program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "90s" }, { write = "data" }] }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "40s"
"#;

const CELERY: &str = r#"
duration = "2h"
lock = { kind = "message-queue", ttl = "1h" }
store = [{ name = "mail", kind = "external-api" }]
fault = [{ id = "f", kind = "terminate", on = "A", at = "4s" }]

[[worker]]
name = "A"
client = "celery"
program = [{ acquire = "message" }, { work = "10s" }, { write = "mail" }, { release = "message" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;

/// Returns the worker and the whole second of each write.
fn writes(run: &scenario::Run) -> Vec<(&str, u64)> {
    run.facts.writes.iter().map(|write| (run.name(write.worker), write.at.as_micros() / 1_000_000)).collect()
}

#[test]
fn amazons_client_does_not_renew_an_expired_lease() {
    let refusal = r#"[{ id = "f", kind = "partition", from = "A", to = "lock", mode = "refused", at = "7s", for = "25s" }]"#;
    let in_sidecar = [("worker.A.sidecar", "agent"), ("worker.B.sidecar", "other"), ("fault.f.on", "agent")];
    for changes in [&[][..], &[("fault", refusal)], &in_sidecar] {
        let run = run(AMAZON, changes);
        assert_eq!(holders(&run), [("A", 0), ("B", 60)], "{changes:?}");
        assert_eq!(run.verdict.duplicates, 1, "{changes:?}");
    }
}

#[test]
fn amazons_client_renews_until_its_lease_ends() {
    // The last heartbeat before the pause leaves at 5 s.
    assert_eq!(run(AMAZON, &[("fault.f.for", "17.9s")]).assessment.data, Data::Intact);
    assert_eq!(run(AMAZON, &[("fault.f.for", "18.1s")]).assessment.data, Data::Damaged);
}

#[test]
fn amazons_client_waits_for_the_answer_to_a_heartbeat() {
    let pause = [("fault.f.at", "15.002s"), ("fault.f.point", "before-send"), ("fault.f.for", "1.5s")];
    assert_eq!(holders(&run(AMAZON, &pause)), [("A", 0), ("B", 90)]);
}

#[test]
fn celery_finishes_its_task_after_sigterm() {
    assert_eq!(writes(&run(CELERY, &[])), [("A", 10)]);
    let acknowledges_first =
        r#"[{ acquire = "message" }, { release = "message" }, { work = "10s" }, { write = "mail" }]"#;
    assert_eq!(writes(&run(CELERY, &[("worker.A.program", acknowledges_first)])), [("A", 10)]);
}

#[test]
fn celery_takes_no_task_after_sigterm() {
    let waiting = run(CELERY, &[("fault.f.on", "B"), ("worker.A.program.1.work", "90m")]);
    assert!(holders(&waiting).iter().all(|(worker, _)| *worker == "A"));
    // A would otherwise receive its own task again.
    let long = run(CELERY, &[("worker.A.program.1.work", "90m")]);
    let workers: Vec<&str> = holders(&long).into_iter().map(|(worker, _)| worker).collect();
    assert_eq!(workers, ["A", "B"]);
}

#[test]
fn a_kill_after_the_grace_period_strands_celerys_task() {
    let faults = r#"[{ id = "f", kind = "terminate", on = "A", at = "4s" }, { id = "kill", kind = "crash", on = "A", at = "8s" }]"#;
    let run = run(CELERY, &[("fault", faults)]);
    assert!(matches!(writes(&run)[..], [("B", at)] if at > 3_600));
}

#[test]
fn a_worker_with_its_own_handler_stops_at_once() {
    let run = run(CELERY, &[("worker.A.release_on_terminate", "true")]);
    assert!(matches!(writes(&run)[..], [("B", at)] if at < 20));
}

#[test]
fn the_release_of_an_advisory_lock_arrives_after_a_short_partition() {
    let text = r#"
        duration = "3h"
        lock = { kind = "postgres-advisory" }
        fault = [{ id = "f", kind = "partition", from = "A", to = "lock", at = "8s", for = "50s" }]
        worker = [
          { name = "A", program = [{ acquire = "job" }, { work = "15s" }, { release = "job" }] },
          { name = "B", extends = "A", start = "1s" },
        ]"#;
    for client in [&[][..], &[("worker.A.client", "mysql-get-lock")]] {
        assert_eq!(holders(&run(text, client)), [("A", 0), ("B", 58)]);
    }
    // TCP has given up by then, so only keepalive frees the lock.
    assert!(holders(&run(text, &[("fault.f.for", "20m")]))[1].1 >= 7_200);
}

#[test]
fn a_retransmitted_release_needs_its_host_and_a_way() {
    let takeover = |lock: &str, other_fault: &str| {
        let text = format!(
            r#"
            duration = "3h"
            lock = {{ kind = "postgres-advisory" {lock} }}
            fault = [{{ id = "f", kind = "partition", from = "A", to = "lock", at = "8s", for = "300s" }}, {other_fault}]
            worker = [
              {{ name = "A", program = [{{ acquire = "job" }}, {{ work = "15s" }}, {{ release = "job" }}] }},
              {{ name = "B", extends = "A", start = "1s" }},
            ]"#
        );
        let run = run(&text, &[]);
        holders(&run).into_iter().find(|(worker, _)| *worker == "B").unwrap().1
    };
    assert_eq!(takeover("", ""), 308);
    assert!(takeover("", r#"{ id = "g", kind = "power-off", on = "A", at = "30s" }"#) >= 7_200);
    let again = |length| {
        format!(
            r#"{{ id = "g", kind = "partition", from = "A", to = "lock", at = "100s", for = "{length}" }}"#
        )
    };
    assert_eq!(takeover("", &again("300s")), 400);
    assert!(takeover("", &again("2h")) >= 7_200);
    // Keepalive comes first.
    assert_eq!(
        takeover(r#", keepalives_idle = "30s", keepalives_interval = "10s", keepalives_count = 3"#, ""),
        60
    );
}

#[test]
fn lint_accepts_the_renewals_of_amazons_client() {
    let document = super::document(AMAZON, &[]);
    let findings = document.lint(&document.scenario().unwrap());
    assert!(findings.iter().all(|finding| finding.rule != document::lint::Rule::RareRenewals));
}

const LONG_JOB: &str = r#"
duration = "400s"
store = [{ name = "data", kind = "unfenced" }]

[[worker]]
name = "A"
program = [{ acquire = "job" }, { read = "data" }, { items = 20, steps = [{ work = "10s" }, { write = "data" }] }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "70s"
"#;

fn long_job(client: &str, lock: &str, fault: &str) -> scenario::Run {
    let fault = format!("[{{ id = 'f', at = '5s', {fault} }}]");
    let changes = [
        ("lock", lock),
        ("worker.A.client", client),
        ("worker.A.renew.automatic", "true"),
        ("fault", &fault),
    ];
    run(LONG_JOB, &changes)
}

#[test]
fn curator_abandons_its_session_in_a_long_outage() {
    let lock = "{ kind = 'zookeeper', ttl = '40s', nodes = ['n1'] }";
    for (fault, data) in [
        ("kind = 'crash', on = 'n1', for = '60s'", Data::Damaged),
        ("kind = 'crash', on = 'n1', for = '17s'", Data::Intact),
    ] {
        assert_eq!(long_job("curator", lock, fault).assessment.data, data, "{fault}");
    }
}

#[test]
fn etcds_client_leaves_a_member_that_refuses_but_not_a_silent_one() {
    let lock = "{ kind = 'etcd', ttl = '30s', leader = 'n2' }";
    for (fault, loses_lock) in [
        ("kind = 'pause', on = 'n1', for = '45s'", true),
        ("kind = 'partition', from = 'A', to = 'n1', for = '45s'", true),
        ("kind = 'crash', on = 'n1', for = '45s'", false),
        ("kind = 'pause', on = 'n3', for = '45s'", false),
    ] {
        let run = long_job("etcd-mutex", lock, fault);
        assert_eq!(holders(&run)[1] == ("B", 70), loses_lock, "{fault}");
    }
}

#[test]
fn shedlock_stops_renewing_when_its_wall_clock_has_passed_the_lease() {
    for lock in
        ["{ kind = 'postgres-row', ttl = '60s', timestamps = 'server' }", "{ kind = 'redis', ttl = '60s' }"]
    {
        for (by, duplicates) in [("40s", 14), ("20s", 0), ("-40s", 0)] {
            let run = long_job("shedlock", lock, &format!("kind = 'clock-jump', on = 'A', by = '{by}'"));
            assert_eq!(run.verdict.duplicates, duplicates, "{lock}, {by}");
        }
    }
}

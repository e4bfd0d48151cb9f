use scenario::Availability;

use super::{assert_event, document, first_fix, holders, run};

const LATCH: &str = r#"
duration = "200s"
lock = { kind = "zookeeper", ttl = "40s", leader = "n2" }
worker = [
  { name = "A", client = "curator-latch", program = [{ acquire = "leader" }, { work = "1h" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [{ id = "f", kind = "disconnect", from = "A", to = "lock", at = "20s" }]
"#;

#[test]
fn a_latch_stops_leading_when_its_connection_is_closed_and_keeps_its_node() {
    let failover = ("fault", r#"[{ id = "f", kind = "failover", at = "20s", for = "30s" }]"#);
    for changes in [&[][..], &[failover]] {
        let latch = run(LATCH, changes);
        assert!(matches!(holders(&latch)[..], [("A", 0), ("A", 20..=25)]), "{:?}", holders(&latch));
        assert_eq!(latch.facts.leases.len(), 1);
        assert_event(&latch, "A gives up the lock: its connection is closed");
        assert_event(&latch, "A has the lock again: its old grant is still valid");
    }
    assert_eq!(holders(&run(LATCH, &[failover, ("worker.A.client", "curator")])), [("A", 0)]);
}

#[test]
fn a_node_whose_creation_was_repeated_blocks_everybody_while_its_session_lives() {
    let lost_answer = r#"[{ id = "f", kind = "partition", from = "lock", to = "A", both_ways = false, at = { after = "anyone grants" }, for = "500ms" }]"#;
    let orphan =
        [("fault", lost_answer), ("worker.A.client", "curator"), ("worker.A.on_lost_claim", "retry")];
    let stuck = run(LATCH, &orphan);
    assert_eq!((holders(&stuck).len(), stuck.assessment.availability), (0, Availability::Stuck));
    assert!(
        stuck
            .headline
            .availability
            .contains("A had not learned of its grant, but the client kept renewing its lease"),
        "{}",
        stuck.headline.availability
    );
    assert_eq!(first_fix(&document(LATCH, &orphan)).changes[0].value, "release");
    assert_eq!(holders(&run(LATCH, &orphan[..2])).len(), 1);
}

const IDLE: &str = r#"
duration = "1h"
lock = { kind = "postgres-advisory", idle_timeout = "10m" }
worker = [
  { name = "A", client = "mysql-get-lock", program = [{ acquire = "cron" }, { work = "25m" }, { release = "cron" }] },
  { name = "B", extends = "A", start = "1s" },
  { name = "C", extends = "A", start = "2s" },
]
"#;

#[test]
fn a_refused_connection_ends_a_hold_unless_the_client_ignores_losses() {
    let text = r#"
duration = "40s"
lock = { kind = "postgres-advisory" }
worker = [{ name = "A", renew = "10s", program = [{ acquire = "cron" }, { work = "1h" }] }]
fault = [{ id = "f", kind = "crash", on = "n1", at = "5s", for = "20s" }]
"#;
    for (on_loss, is_ended) in [("report", true), ("retry", false)] {
        let run = run(text, &[("worker.A.renew.on_loss", on_loss)]);
        assert_eq!(run.facts.beliefs[0].ended.is_some(), is_ended, "{on_loss}");
    }
}

#[test]
fn the_idle_timeout_closes_holders_and_spares_waiters_and_used_connections() {
    assert_eq!(holders(&run(IDLE, &[])), [("A", 0), ("B", 600), ("C", 1_200)]);
    assert_eq!(
        holders(&run(IDLE, &[("worker.A.renew.automatic", "true")])),
        [("A", 0), ("B", 1_500), ("C", 3_000)]
    );
}

#[test]
fn a_lease_that_counts_from_the_first_attempt_is_shorter_by_the_wait() {
    let text = r#"
        duration = "30s"
        lock = { kind = "lab", ttl = "10s" }
        worker = [
          { name = "A", program = [{ acquire = "job" }, { work = "4500ms" }, { release = "job" }] },
          { name = "B", start = "1s", renew = { automatic = false, anchor = "first-attempt" }, program = [{ acquire = "job" }, { work = "8s" }, { release = "job" }] },
        ]
    "#;
    let early = run(text, &[]);
    assert_eq!(holders(&early), [("A", 0), ("B", 5)]);
    assert_event(&early, "B gives up the lock: its stop time (11 s) has passed");
    assert_eq!(run(text, &[("worker.B.renew.anchor", "sent")]).assessment.availability, Availability::Ok);
}

#[test]
fn a_session_survives_a_short_restart_of_all_servers() {
    let text = r#"
        duration = "20s"
        lock = { kind = "zookeeper", ttl = "6s", tick = "2s" }
        network = { delay = "1ms" }
        worker = [
          { name = "A", program = [{ acquire = "job" }, { work = "1h" }] },
          { name = "B", extends = "A", start = "100ms" },
        ]
    "#;
    // Some of these elections end just before A's ping at 10 s, which a server gets before it has replayed its log.
    for at in 9_000..10_000 {
        let crash = |node| {
            format!(r#"{{ id = "{node}", kind = "crash", on = "{node}", at = "{at}ms", for = "100ms" }}"#)
        };
        let run = run(text, &[("fault", &format!("[{}]", ["n1", "n2", "n3"].map(crash).join(", ")))]);
        assert_eq!((holders(&run), run.assessment.availability), (vec![("A", 0)], Availability::Ok), "{at}");
    }
}

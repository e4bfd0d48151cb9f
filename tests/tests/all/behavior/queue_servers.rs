//! The server under a queue: its disk, its replicas, and the clocks that end a delivery.

use super::{error, faults, holders, run};

const QUEUE: &str = r#"
duration = "60s"
lock = { kind = "message-queue", ttl = "30s", check_every = "1s" }
store = [{ name = "db", kind = "unfenced" }]

[[worker]]
name = "A"
client = "CLIENT"
program = [{ acquire = "job" }, { work = "15s" }, { write = "db" }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;
const REPLICATED: [(&str, &str); 3] =
    [("lock.nodes", "['n1', 'n2']"), ("lock.down_after", "2s"), ("lock.persistence", "always")];

fn duplicates(client: &str, changes: &[(&str, &str)], fault: &str) -> u64 {
    let fault = faults(&[fault]);
    run(&QUEUE.replace("CLIENT", client), &[changes, &[("fault", &fault)]].concat()).verdict.duplicates
}

#[test]
fn a_restart_of_redis_delivers_a_running_job_again_unless_each_change_is_on_disk() {
    let restart = "kind = 'crash', on = 'n1', at = '2s', for = '1s'";
    for client in ["bullmq", "celery"] {
        assert_eq!(duplicates(client, &[], restart), 1, "{client}");
        assert_eq!(duplicates(client, &[("lock.persistence", "always")], restart), 0, "{client}");
    }
    assert_eq!(duplicates("sqs-consumer", &[], restart), 0);
}

#[test]
fn a_replica_lacks_only_the_deliveries_within_its_lag() {
    for client in ["bullmq", "celery"] {
        let after = |at: &str| duplicates(client, &REPLICATED, &format!("kind = 'failover', at = '{at}'"));
        assert_eq!((after("50ms"), after("500ms")), (1, 0), "{client}");
    }
}

#[test]
fn each_product_has_its_own_clock_for_the_end_of_a_delivery() {
    for (client, deciding) in [("bullmq", Some("n1")), ("celery", Some("B")), ("sqs-consumer", None)] {
        for host in ["n1", "B"] {
            let jump = format!("kind = 'clock-jump', on = '{host}', at = '2s', by = '1m'");
            assert_eq!(duplicates(client, &[], &jump), u64::from(deciding == Some(host)), "{client}, {host}");
        }
    }
}

#[test]
fn a_consumer_whose_clock_is_behind_has_a_shorter_delivery() {
    let behind = ("host", "[{ name = 'A', wall_offset = '-25s' }]");
    let run = run(&QUEUE.replace("CLIENT", "celery"), &[behind]);
    assert!(matches!(holders(&run)[..2], [("A", 0), ("B", 5 | 6)]), "{:?}", holders(&run));
}

#[test]
fn renewals_follow_the_wall_clock_of_the_consumer() {
    let long_job = [
        ("duration", "200s"),
        (
            "worker.A.program",
            "[{ acquire = 'job' }, { work = '60s' }, { write = 'db' }, { release = 'job' }]",
        ),
    ];
    let monotonic = [long_job[0], long_job[1], ("worker.A.renew.schedule", "monotonic")];
    // Kafka's consumer leaves its group when its clock has passed max.poll.interval.ms.
    for (client, by, expected) in [
        ("bullmq", "-1m", 1),
        ("bullmq", "10m", 0),
        ("kafka-consumer", "-1m", 1),
        ("kafka-consumer", "10m", 1),
    ] {
        let jump = format!("kind = 'clock-jump', on = 'A', at = '2s', by = '{by}'");
        assert_eq!(duplicates(client, &long_job, &jump), expected, "{client}, {by}");
        assert_eq!(duplicates(client, &monotonic, &jump), 0, "{client}, {by}");
    }
}

#[test]
fn keys_without_an_effect_are_refused() {
    let text = QUEUE.replace("CLIENT", "celery");
    for (key, value) in [("lock.lag", "1s"), ("lock.down_after", "1s"), ("lock.clock", "wall")] {
        assert!(error(&text, &[(key, value)]).contains(key), "{key}");
    }
}

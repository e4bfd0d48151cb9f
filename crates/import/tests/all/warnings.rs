//! Each warning or error about the lock that is no event is quoted.

use import::{Import, LineUse, Reader};

const SUSPENDED: &str = "2026-05-06 08:00:10.000 INFO ConnectionStateManager - State change: SUSPENDED";
const LOST: &str = "I0506 08:00:10.000000 1 leaderelection.go:1] failed to renew lease a/b: timed out";
const DEMOTES: &str = "2026-05-06 08:00:10,000 INFO: Demoting self (offline)";

fn import(lines: &[&str]) -> Import {
    let mut reader = Reader::quoting();
    reader.feed(lines.join("\n").as_bytes()).unwrap();
    reader.finish().unwrap()
}

fn unread(import: &Import) -> Vec<String> {
    let lines = import.inputs[0].lines.iter().filter(|line| line.used == LineUse::NotUnderstood);
    lines.map(|line| line.text.clone().unwrap()).collect()
}

#[test]
fn warnings_of_any_logger_are_quoted_in_an_import_of_any_product() {
    for warning in [
        "2026-05-06 08:00:11.000 WARN c.e.Planner - Connection is SUSPENDED, the planner goes on",
        "2026-05-06 08:00:11.000 INFO c.e.Planner - Connection is SUSPENDED, shutting down",
        "2026-05-06 08:00:11.000 ERROR c.e.DistributedLockHelper - wrote although it was not ours",
        "2026-05-06 08:00:11.000 ERROR c.e.Planner - leadership lost, but the batch continues",
        "2026-05-06 08:00:11.000 FATAL c.e.Planner - Aborting this node",
        "2026-05-06 08:00:11,000 WARNING kazoo.client: Connection refused",
        "2026-05-06 08:00:11,000 CRITICAL: watchdog was not fed",
        "W0506 08:00:11.000000 1 main.go:9] two replicas hold the lease",
        "2026-05-06T08:00:11Z\twarn\tjobs\tfencing check skipped",
        "2026/05/06 08:00:11 [error] the mutex has another owner",
        r#"{"level":"warn","ts":"2026-05-06T08:00:11Z","msg":"session is in doubt"}"#,
        "time=2026-05-06T08:00:11Z level=error msg=\"won the election twice\"",
        "SEVERE: the lock is gone",
        "panic: not the leader",
    ] {
        for event in [SUSPENDED, LOST, DEMOTES] {
            for lines in [&[event, warning][..], &[event, warning, event]] {
                let import = import(lines);
                assert_eq!(unread(&import), [warning], "{event}");
                assert_eq!(import.to_json()["inputs"][0]["lines"][1]["use"], "not-understood");
            }
        }
    }
}

#[test]
fn other_lines_are_not_quoted() {
    for line in [
        "2026-05-06 08:00:11.000 WARN c.e.Shop - the block of this release was selected",
        "2026-05-06 08:00:11.000 INFO c.e.Shop - the session has no error",
        "2026-05-06 08:00:11.000 UTC [7] FATAL:  terminating connection due to administrator command",
        "E0506 08:00:11.000000 1 controller.go:9] failed to ensure lease kube-node-lease/n1",
    ] {
        assert_eq!(unread(&import(&[LOST, line])), [""; 0]);
    }
    assert_eq!(unread(&import(&["2026-05-06 08:00:00 WARN c.e.Cache - shutting down", LOST])), [""; 0]);
}

#[test]
fn a_warning_is_either_the_cause_of_a_failed_request_or_not_understood() {
    let failed = "2026-05-06 08:00:10,000 ERROR: Error communicating with DCS";
    let cause = "2026-05-06 08:00:09,000 WARNING kazoo.client: Connection refused";
    assert_eq!(unread(&import(&[cause, failed, DEMOTES])), [""; 0]);
    assert_eq!(unread(&import(&[cause, DEMOTES])), [cause]);
    let without_context = "2026-05-06 08:00:09,000 WARNING: Connection dropped: socket connection broken";
    assert_eq!(unread(&import(&[without_context, DEMOTES])), [without_context]);
}

#[test]
fn a_flood_of_warnings_is_counted_and_does_not_hide_those_at_the_incident() {
    let letters =
        |nth: u32| nth.to_string().bytes().map(|digit| char::from(digit - b'0' + b'a')).collect::<String>();
    let flood = |from: u32| {
        (from..from + 1_000)
            .map(|nth| format!("08:00:00 WARN lock {} is slow", letters(nth)))
            .collect::<Vec<_>>()
            .join("\n")
    };
    let (before, after) = ("08:00:09 WARN the lease was stolen", "08:00:11 ERROR wrote without the lock");
    let import = import(&[&flood(0), before, LOST, after, &flood(1_000)]);
    let (texts, input) = (unread(&import), &import.inputs[0]);
    assert!([before, after].iter().all(|line| texts.iter().any(|text| text == line)), "{texts:?}");
    assert_eq!((texts.len(), input.unlisted, input.unread, input.first_unread), (40, 1_962, 2_002, Some(1)));
}

#[test]
fn the_quote_has_the_message_behind_long_fields() {
    let line = format!(
        r#"{{"labels":"{}","level":"error","msg":"lock stolen, password=hunter2"}}"#,
        "x".repeat(900)
    );
    assert_eq!(unread(&import(&[LOST, &line])), [r#""msg":"lock stolen, …"}"#]);
}

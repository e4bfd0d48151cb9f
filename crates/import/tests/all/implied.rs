//! A line can imply more than its event: a deadline, an earlier demotion, a stall, or the session timeout.

use document::Document;
use import::{Import, Kind, LineUse};

use crate::{holders, is_assumed, one, read, timed, value};

const OWNER: &str = "INFO: Lock owner: db2; I am db2";
const SUSPENDED: &str = "State change: SUSPENDED";
const EXPIRED: &str = "Unable to reconnect to ZooKeeper service, session 0x7f has expired";

fn silent(millis: u32) -> String {
    format!("Client session timed out, have not heard from server in {millis}ms for sessionid 0x7f")
}

fn closing(millis: u32) -> String {
    silent(millis) + ", closing socket connection and attempting reconnect"
}

fn asks(millis: u32) -> String {
    format!("Initiating client connection, connectString=z:2181 sessionTimeout={millis} watcher=W@5e")
}

fn count(import: &Import, kind: Kind) -> usize {
    import.observed.iter().filter(|event| event.kind == kind).count()
}

fn listed(import: &Import, used: LineUse) -> Vec<u64> {
    import.inputs[0].lines.iter().filter(|line| line.used == used).map(|line| line.number).collect()
}

fn logged(import: &Import) -> Option<String> {
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    scenario.assumed_fault("outage").unwrap().logged.clone()
}

#[test]
fn an_attempt_without_an_answer_is_the_cause_unless_a_request_names_one() {
    let lost = "failed to renew lease ci/runner: failed to tryAcquireOrRenew context deadline exceeded";
    let refused = "error retrieving resource lock ci/runner: connection refused";
    for lines in [&[(30.0, lost)][..], &[(30.0, "leaderelection lost"), (30.0, lost)]] {
        let import = timed(lines);
        assert!(logged(&import).unwrap().contains("deadline"));
        assert_eq!((&*value(&import, "fault.outage.mode"), import.reproduced), ("silent", Some(true)));
    }
    for lines in [[(28.0, refused), (30.0, lost)], [(30.0, lost), (30.1, refused)]] {
        assert_eq!(logged(&timed(&lines)).as_deref(), Some("refused connections"));
    }
}

#[test]
fn a_deadline_alone_is_named_but_is_no_cause() {
    for lost in [
        "failed to renew lease ci/runner: timed out waiting for the condition",
        "failed to renew lease ci/runner: context deadline exceeded",
        r#""Failed to renew lease" err="context deadline exceeded" lock="ci/runner""#,
    ] {
        let import = timed(&[(30.0, lost)]);
        assert!(
            import.sentences[0].contains("deadline")
                && import.inputs[0].lines[0].reading.contains("deadline")
        );
        assert_eq!(logged(&import), None);
    }
}

#[test]
fn the_end_of_a_demotion_counts_only_without_its_start() {
    for end in [
        "INFO: updated leader lock during starting after demotion",
        "INFO: starting after demotion in progress",
        "INFO: updated leader lock during switchover: demote",
        "INFO: manual failover: demote in progress",
    ] {
        let lines =
            [(1.0, "INFO: Demoting self (offline)"), (4.0, OWNER), (4.1, end), (6.0, OWNER), (6.1, end)];
        assert_eq!(count(&timed(&lines), Kind::Demoted), 0);
        let import = timed(&lines[1..]);
        assert_eq!(listed(&import, LineUse::Missing), [2]);
        let lacking = import.contradiction.unwrap();
        assert_eq!((lacking.kind, &*lacking.party), (Kind::Demoted, "db2"));
        assert_eq!(count(&timed(&[(0.0, end)]), Kind::Demoted), 1);
    }
    assert_eq!(timed(&[(0.0, OWNER), (0.1, "INFO: updated leader lock during restart")]).reproduced, None);
    assert_eq!(count(&timed(&[(0.0, "INFO: Demoting primary during restart")]), Kind::GaveUp), 1);
}

#[test]
fn the_end_of_a_demotion_makes_the_failed_request_before_it_the_loss() {
    const END: &str = "INFO: updated leader lock during starting after demotion";
    const RENEWED: &str = "INFO: no action. I am (db2), the leader with the lock";
    for failure in ["ERROR: failed to update leader lock", "ERROR: Error communicating with DCS"] {
        let import = timed(&[
            (0.0, OWNER),
            (0.1, RENEWED),
            (10.0, OWNER),
            (20.0, failure),
            (31.9, OWNER),
            (32.0, END),
        ]);
        let time_of = |kind| import.observed.iter().find(|event| event.kind == kind).map(|event| &event.at);
        assert_eq!((count(&import, Kind::GaveUp), count(&import, Kind::Demoted)), (1, 0), "{failure}");
        assert_eq!(time_of(Kind::GaveUp), time_of(Kind::RequestFailed), "{failure}");

        for unconnected in
            [&[(0.0, failure), (10.0, RENEWED), (20.0, END)][..], &[(0.0, failure), (400.0, END)]]
        {
            assert_eq!(count(&timed(unconnected), Kind::Demoted), 1, "{failure}");
        }
    }
}

#[test]
fn a_replaced_lease_is_no_outage() {
    let refused = "E leaderelection.go:429] Failed to update lock optimistically: Operation cannot be fulfilled on \
        leases.coordination.k8s.io \"cart\": StorageError: invalid object, Code: 4, AdditionalErrorMsg: Precondition failed: \
        UID in precondition: 1111, UID in object meta: ";
    for new_uid in ["2222", ""] {
        let import = timed(&[(0.0, &format!("{refused}{new_uid}, falling back to slow path"))]);
        assert_eq!(import.observed[0].cause, Some(import::Cause::Conflict));
        assert!(!import.document.contains("[[fault]]"), "{}", import.document);
    }
}

#[test]
fn the_time_between_two_lines_about_one_timeout_is_a_stall() {
    let newer = silent(8_003).replace("sessionid", "session id");
    let closes = "Session 0x7f for server z:2181, Closing socket connection. Attempting reconnect except it is a SessionExpiredException.";
    let with_exception = format!("{closes}\nClientCnxn$SessionTimeoutException: {newer}");
    for (first, second) in [(&*silent(8_003), &*closing(8_003)), (&newer, closes), (&newer, &with_exception)]
    {
        for (stall, pause) in [(7.0, "14.903s"), (50.0, "57.903s")] {
            let end = 20.0 + stall;
            let monitor =
                format!("Detected pause in JVM or host machine: pause of approximately {stall}000ms");
            for last in [(end + 0.1, SUSPENDED), (end + 1.2, EXPIRED), (end, &monitor)] {
                let import = timed(&[(20.0, first), (end, second), last]);
                assert_eq!(
                    (count(&import, Kind::RequestFailed), import.reproduced),
                    (1, Some(true)),
                    "{}",
                    import.document
                );
                assert_eq!([&*value(&import, "lock.ttl"), &holders(&import)[1]], ["12s", "B"]);
                assert_eq!(listed(&import, LineUse::Used)[..2], [1, 2]);
            }
            assert_eq!(value(&timed(&[(20.0, first), (end, second)]), "fault.pause.for"), pause);
        }
    }
}

#[test]
fn two_failures_are_no_stall() {
    for (first, second) in [
        (silent(8_003), silent(8_003)),
        (closing(8_003), closing(8_003)),
        (silent(8_003), closing(8_001)),
        (silent(8_003), "Session 0x7f for server z, unexpected error, closing socket connection".to_owned()),
        (silent(8_003), closing(8_003).replace("0x7f", "0x80")),
    ] {
        let import = timed(&[(20.0, &first), (29.0, &second)]);
        assert_eq!(
            (count(&import, Kind::RequestFailed), &*value(&import, "fault.outage.kind")),
            (2, "partition")
        );
    }
}

#[test]
fn a_requested_session_timeout_is_assumed_to_be_granted() {
    let of_c = "ZOO_INFO@zookeeper_init@1: Initiating client connection, host=z:2181 sessionTimeout=9000 watcher=0x55 sessionId=0 context=0x7a";
    let (request, timeout) = (asks(9_000), silent(23_456));
    for (lines, number) in [
        (&[(0.0, &*request), (90.0, &*timeout)][..], 1),
        (&[(0.0, of_c), (90.0, &timeout)], 1),
        (&[(0.0, &request), (90.0, &timeout.replace("sessionid", "session id"))], 1),
        (&[(90.0, &timeout), (0.0, &request)], 2),
        (&[(90.0, &timeout), (90.4, EXPIRED), (90.5, &request)], 3),
        (&[(0.0, &asks(30_000)), (9.0, &request), (90.0, &timeout), (95.0, &asks(20_000))], 2),
        (
            &[
                (0.0, &request),
                (90.0, "Detected pause in JVM or host machine: pause of approximately 12500ms"),
            ],
            1,
        ),
    ] {
        let import = timed(lines);
        assert_eq!(
            (&*value(&import, "lock.ttl"), import.reproduced),
            ("9s", Some(true)),
            "{}",
            import.document
        );
        assert!(is_assumed(&import, "lock.ttl") && listed(&import, LineUse::Used).contains(&number));
        assert_eq!(holders(&import)[1], "B");
    }
    assert_eq!(value(&one(&format!("08:00:00 {request}")), "lock.ttl"), "9s");
}

#[test]
fn other_lines_can_show_what_the_server_granted() {
    let granted = "Session establishment complete on server z, sessionid = 0x7f, negotiated timeout = 20000";
    let import = timed(&[(0.0, &asks(9_000)), (0.1, granted), (90.0, &silent(23_456))]);
    assert_eq!((&*value(&import, "lock.ttl"), is_assumed(&import, "lock.ttl")), ("20s", false));
    for (requested, silence, ttl) in
        [(60_000, 26_668, "40s"), (60_000, 53_335, "40s"), (90_000, 60_001, "90s")]
    {
        let timeout = silent(silence).replace("sessionid", "session id");
        assert_eq!(value(&timed(&[(0.0, &asks(requested)), (90.0, &timeout)]), "lock.ttl"), ttl);
    }
    assert_eq!(value(&timed(&[(0.0, &asks(1_000)), (90.0, &silent(2_668))]), "lock.ttl"), "4s");
}

#[test]
fn the_request_of_another_process_does_not_count() {
    let (own, other) = (format!("08:02:00 {}", silent(20_002)), format!("08:00:00 {}", asks(9_000)));
    assert_eq!(value(&read(&[("a.log", &own), ("b.log", &other)]), "lock.ttl"), "30s");
}

//! A long wait and a failed release are in the run, and each fact that the run does not share is named with its values.

use document::{Document, Dur};
use import::{Fact, FactValue, Import, LineUse};
use scenario::Run;
use scenario::facts::Ending;

use crate::{holders, millis, timed, value};

const LEADS: &str = "INFO: no action. I am (pg1), the leader with the lock";
const OWNER: &str = "INFO: Lock owner: pg1; I am pg1";
const SLOW: &str = "WARNING: Retry got exception: 'etcdserver: request timed out'";
const FAILED: &str = "ERROR: Error communicating with DCS";
const FAILSAFE: &str = "INFO: continue to run as a leader because failsafe mode is enabled";
const DEMOTES: &str = "INFO: Demoting self (offline)";
const ACQUIRED: &str = "successfully acquired lease kube-system/kube-scheduler";
const RENEWED: &str = "successfully renewed lease kube-system/kube-scheduler";
const TIMED_OUT: &str = "error retrieving resource lock kube-system/kube-scheduler: i/o timeout";
const REFUSED: &str = "error retrieving resource lock kube-system/kube-scheduler: connection refused";
const LOST: &str = "failed to renew lease kube-system/kube-scheduler: timed out waiting for the condition";
const STOPS: &str = "Requested to terminate, exiting";
const CLOSED: &str =
    "Unable to read additional data from server sessionid 0x2b, likely server has closed socket";
const SUSPENDED: &str = "State change: SUSPENDED";
const RECONNECTED: &str = "State change: RECONNECTED";

fn run(import: &Import) -> Run {
    scenario::simulate(&Document::parse(&import.document).unwrap().scenario().unwrap())
}

fn seconds(duration: &str) -> f64 {
    duration.parse::<Dur>().unwrap().as_micros() as f64 / 1e6
}

/// Returns the least length that the import gives the outage, in seconds.
fn least_outage(import: &Import) -> f64 {
    let length = import.assumed.iter().find(|assumed| assumed.key == "fault.outage.for").unwrap();
    seconds(length.from.as_ref().unwrap())
}

/// Returns the earliest start that the import gives the outage.
fn earliest_start(import: &Import) -> Option<&str> {
    import.assumed.iter().find(|assumed| assumed.key == "fault.outage.at").unwrap().from.as_deref()
}

fn differences(import: &Import) -> Vec<(u64, Fact)> {
    import.differences.iter().map(|difference| (difference.event.line, difference.fact)).collect()
}

fn is_released(import: &Import) -> bool {
    matches!(run(import).facts.leases[0].ended, Some((_, Ending::Released)))
}

#[test]
fn a_failed_cycle_in_failsafe_mode_gives_the_outage_and_retry_timeout() {
    for lasted in [14.0, 30.0, 45.0, 90.0] {
        let end = 20.3 + lasted;
        let import = timed(&[
            (0.1, LEADS),
            (10.1, LEADS),
            (20.0, OWNER),
            (end, SLOW),
            (end, FAILED),
            (end + 0.1, FAILSAFE),
        ]);
        assert!(least_outage(&import) >= lasted, "{}", import.document);
        assert!(millis(&value(&import, "fault.outage.at")) <= millis("08:00:20"));
        assert_eq!(earliest_start(&import), Some("08:00:10.100"));
        assert_eq!(seconds(&value(&import, "worker.pg1.renew.give_up.after")), 10.0 + lasted);
        assert!(import.inputs[0].lines.iter().any(|line| line.number == 2), "the last renewal is listed");
        assert_eq!(differences(&import), [(6, Fact::Loss)]);
    }
}

#[test]
fn failed_cycles_are_one_outage_however_long_they_are() {
    let mut lines = vec![(0.0, LEADS)];
    for end in [60.0, 110.0, 160.0] {
        lines.extend([(end, FAILED), (end + 0.1, FAILSAFE)]);
    }
    let import = timed(&lines);
    assert!(least_outage(&import) >= 150.0, "{}", import.document);
    assert_eq!(value(&import, "worker.pg1.renew.give_up.after"), "60s");
}

#[test]
fn a_wait_is_in_the_outage_whether_or_not_the_settings_allow_it() {
    let read = "ERROR: Request to server http://e failed: Read timed out. (read timeout=29.9991)";
    let used_up =
        "Failed to update lock: Put https://k/?timeout=30s: (Client.Timeout exceeded while awaiting headers)";
    let (short, of_go) = ("\nretry_timeout: 10\nloop_wait: 10", "\n--leader-elect-renew-deadline=10s");
    for (lines, is_reproduced) in [
        (&[(10.0, OWNER), (40.0, SLOW), (41.0, LEADS)][..], true),
        (&[(10.0, OWNER), (55.0, SLOW), (56.0, LEADS)], true),
        (&[(40.0, read)], true),
        (&[(40.0, read), (40.0, DEMOTES)], true),
        (&[(10.0, FAILED), (25.0, SLOW), (40.0, SLOW), (40.0, DEMOTES)], true),
        (&[(0.0, LEADS), (40.0, DEMOTES)], true),
        (&[(0.0, "INFO: promoted self to leader"), (40.0, FAILED)], true),
        (&[(40.0, used_up), (41.0, RENEWED)], true),
        (&[(0.0, LEADS), (70.0, FAILED)], false),
        (&[(0.0, RENEWED), (40.0, TIMED_OUT)], false),
        (&[(10.0, OWNER), (40.0, SLOW), (41.0, &format!("{LEADS}{short}"))], false),
        (&[(10.0, OWNER), (40.0, SLOW), (40.0, &format!("{DEMOTES}{short}"))], false),
        (&[(0.0, RENEWED), (32.0, TIMED_OUT), (32.0, &format!("{LOST}{of_go}"))], false),
    ] {
        let import = timed(lines);
        assert!(least_outage(&import) >= 29.9, "{lines:?}: {}", import.document);
        assert_eq!(import.reproduced, Some(is_reproduced), "{lines:?}: {:?}", import.sentences);
    }
}

#[test]
fn a_session_is_without_a_connection_until_it_connects_again() {
    let opened = "Session establishment complete, sessionid=0x2b, negotiated timeout=12000";
    for first in [CLOSED, SUSPENDED] {
        for (before, lasted, is_kept) in
            [("", 20.0, true), ("", 70.0, true), (opened, 9.0, true), (opened, 70.0, false)]
        {
            let import = timed(&[(0.0, before), (60.0, first), (60.0 + lasted, RECONNECTED)]);
            assert!(seconds(&value(&import, "fault.outage.for")) > lasted - 1.0, "{}", import.document);
            assert_eq!(
                (holders(&import) == ["A"], import.reproduced),
                (is_kept, Some(is_kept)),
                "{}",
                import.document
            );
        }
    }
}

#[test]
fn a_shorter_silence_in_the_run_has_both_lengths() {
    let import = timed(&[
        (0.0, "Session establishment complete, sessionid=0x2b, negotiated timeout=12000"),
        (60.0, "have not heard from server in 29000ms for sessionid 0x2b"),
        (60.0, "Detected pause in JVM or host machine: pause of approximately 14000ms"),
    ]);
    let difference = &import.differences[0];
    assert_eq!((difference.fact, &difference.logged), (Fact::Silence, &FactValue::Millis(29_000)));
    assert!(matches!(difference.simulated, FactValue::Millis(14_000..=18_000)), "{difference:?}");
}

#[test]
fn a_release_that_has_failed_after_a_loss_frees_nothing() {
    for lost in [LOST, &LOST.replace("kube-system/kube-scheduler", "mail/relay")] {
        for error in [
            "resource name may not be empty",
            "context deadline exceeded",
            "connection refused",
            "Unauthorized",
        ] {
            let release = format!("leaderelection.go:1] Failed to release lock: {error}");
            for lines in [
                &[(30.0, lost), (30.0, &release)][..],
                &[(30.0, lost), (30.6, &release)],
                &[(30.0, &release), (30.0, "leaderelection lost")],
            ] {
                let import = timed(lines);
                assert!(!is_released(&import), "{}", import.document);
                assert_eq!(import.reproduced, Some(true), "{:?}", import.sentences);
                let facts = run(&import).facts;
                assert!(facts.leases[1].granted >= facts.leases[0].deadlines.last().unwrap().until);
            }
        }
    }
}

#[test]
fn a_release_that_has_failed_in_a_stop_frees_nothing() {
    let database = "LOG:  received fast shutdown request";
    let refused = "ERROR: Request to server http://e failed: Connection refused";
    for lines in [
        [(0.0, ACQUIRED), (30.0, STOPS), (30.1, REFUSED)],
        [(0.0, LEADS), (5.0, database), (6.0, refused)],
        [(0.0, LEADS), (5.0, database), (9.0, "ERROR: PostgreSQL shutdown failed, leader key not removed.")],
    ] {
        assert!(is_released(&timed(&lines[..2])));
        let import = timed(&lines);
        assert!(!is_released(&import), "{}", import.document);
        assert_eq!(import.reproduced, Some(true), "{:?}", import.sentences);
    }
}

#[test]
fn a_release_can_fail_at_its_read_or_be_the_only_sign_of_a_holder() {
    let rejected =
        "Failed to release lock: leases.coordination.k8s.io \"kube-scheduler\": the object has been modified";
    for lines in [[(30.0, LOST), (30.1, TIMED_OUT)], [(30.0, STOPS), (30.1, rejected)]] {
        let import = timed(&lines);
        assert!(!is_released(&import) && holders(&import).len() > 1, "{}", import.document);
        assert_eq!(import.reproduced, Some(true), "{:?}", import.sentences);
    }
}

#[test]
fn a_loss_at_another_time_has_both_times() {
    let import = timed(&[
        (0.0, RENEWED),
        (27.0, TIMED_OUT),
        (27.0, &format!("{LOST}\n--leader-elect-renew-deadline=10s")),
    ]);
    let json = &import.to_json()["differences"][0];
    assert_eq!([&json["fact"], &json["logged"]], ["loss", "08:00:27.000"]);
    let simulated = millis(json["simulated"].as_str().unwrap());
    assert!((millis("08:00:12")..millis("08:00:18")).contains(&simulated), "{json}");
}

#[test]
fn failures_outside_the_run_are_differences() {
    let rejected = "leaderelection.go:1] Failed to release lock: the object has been modified";
    for (lines, expected) in [
        (&[(0.0, ACQUIRED), (60.0, REFUSED), (900.0, REFUSED), (910.0, LOST)][..], (2, Fact::Outage)),
        (&[(0.0, ACQUIRED), (60.0, REFUSED), (62.0, REFUSED), (900.0, REFUSED)], (4, Fact::Outage)),
        (
            &[(0.0, SUSPENDED), (1.0, RECONNECTED), (900.0, SUSPENDED), (901.0, RECONNECTED)],
            (3, Fact::Outage),
        ),
        (&[(0.0, ACQUIRED), (30.0, rejected)], (2, Fact::Holder)),
        (&[(0.0, ACQUIRED), (900.0, rejected)], (2, Fact::Release)),
    ] {
        let import = timed(lines);
        assert_eq!(differences(&import), [expected], "{:?}", import.sentences);
        let missing = import.inputs[0].lines.iter().filter(|line| line.used == LineUse::Missing);
        assert_eq!(missing.map(|line| line.number).collect::<Vec<_>>(), [expected.0]);
    }
}

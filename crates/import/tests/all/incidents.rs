//! A failed release, another leader and a reported pause are in the run.

use document::Document;
use import::Import;

use crate::{millis, one, simulated_stop, value};

const ACQUIRED: &str = "successfully acquired lease mail/relay";
const LOST: &str = "failed to renew lease mail/relay: context deadline exceeded";
const LEADS: &str = "no action. I am (pg1), the leader with the lock";
const SUCCEEDED: &str = "Lock owner: pg2; I am pg1";
const GONE: &str = "demoting self because I do not have the lock and I was a leader";
const OPENED: &str = "Session establishment complete, sessionid=0x2b, negotiated timeout=12000";

/// Imports a log. The times are minutes and seconds after 8 o'clock.
fn of(lines: &[(&str, &str)]) -> Import {
    one(&lines.iter().map(|(time, text)| format!("2026-05-06T08:{time}Z INFO {text}\n")).collect::<String>())
}

/// Returns the second holder in the run, and the seconds from 08:09 until it acquires the lock.
fn successor(import: &Import) -> Option<(String, i64)> {
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    let run = scenario::simulate(&scenario);
    let belief = run.facts.beliefs.get(1)?;
    let at = millis(&scenario.local_start().unwrap().time_of_day(belief.from));
    Some((run.topology.name(belief.worker).to_owned(), (at - millis("08:09:00")).div_euclid(1_000)))
}

fn contradicting_line(import: &Import) -> Option<u64> {
    import.contradiction.as_ref().map(|event| event.line)
}

#[test]
fn an_outage_lasts_until_the_release_has_failed() {
    for lease in ["mail/relay", "kube-system/kube-scheduler", "kube-system/kube-controller-manager"] {
        let (namespace, name) = lease.split_once('/').unwrap();
        let error = format!("Put https://k/namespaces/{namespace}/leases/{name}?timeout=5s: i/o timeout");
        let lost = LOST.replace("mail/relay", lease);
        for release in [
            format!("Failed to release lock: {error}"),
            format!(r#""Failed to release lease" err="{error}" lock="{lease}""#),
        ] {
            let failed = format!("Failed to update lock: {error}");
            let import = of(&[("09:15.0", &failed), ("09:20.0", &lost), ("09:25.0", &release)]);
            let outage = ["fault.outage.at", "fault.outage.for"].map(|path| value(&import, path));
            assert_eq!(outage, ["08:09:08.999", "16.101s"], "{}", import.document);
            assert_eq!(simulated_stop(&import).map(|at| at / 1_000), Some(millis("08:09:25") / 1_000));
            assert_eq!((import.reproduced, import.inputs[0].unread), (Some(true), 0));
        }
    }
}

#[test]
fn a_release_can_be_the_only_failed_request() {
    let lost = LOST.replace("mail/relay", "kube-system/kube-scheduler");
    for (time, error, releases, cause, line) in [
        ("09:20.1", "connection refused", "true", Some("refused connections"), None),
        ("09:25.0", "i/o timeout", "true", Some("timeouts"), None),
        // With the assumed timeout of 5 s, the holder does not wait that long.
        ("09:30.0", "i/o timeout", "false", Some("timeouts"), Some(2)),
        ("09:20.1", "the object has been modified", "false", None, None),
    ] {
        let release = format!("leaderelection.go:1] Failed to release lock: {error}");
        let import = of(&[("09:20.0", &lost), (time, &release)]);
        let document = Document::parse(&import.document).unwrap();
        let stated = document.get("worker.A.renew.release_on_give_up");
        assert_eq!(stated.as_deref().unwrap_or("true"), releases, "{}", import.document);
        assert_eq!(document.scenario().unwrap().assumed_fault("outage").unwrap().logged.as_deref(), cause);
        assert_eq!(contradicting_line(&import), line, "{}", import.document);
    }
}

#[test]
fn a_lease_expires_if_its_release_fails_in_an_orderly_stop() {
    let acquired = "successfully acquired lease kube-system/kube-scheduler";
    for error in ["connection refused", "the object has been modified"] {
        let release = format!("leaderelection.go:1] Failed to release lock: {error}");
        let stop = "Requested to terminate, exiting";
        let import = of(&[("00:00.0", acquired), ("09:00.0", stop), ("09:00.1", &release)]);
        assert_eq!(value(&import, "worker.A.release_on_terminate"), "false");
        assert!(successor(&import).is_some_and(|(_, after)| after >= 13), "{}", import.document);
        assert_eq!(import.reproduced, Some(true));
    }
}

#[test]
fn a_failed_release_contradicts_a_holder_that_goes_on() {
    let release = "Failed to release lock: i/o timeout";
    let import = of(&[("00:00", ACQUIRED), ("09:00", &format!("leaderelection.go:1] {release}"))]);
    assert_eq!(contradicting_line(&import), Some(2));
    // Other locks fail with the same words.
    assert_eq!(of(&[("00:00", ACQUIRED), ("09:00", release)]).observed.len(), 1);
}

#[test]
fn a_demotion_begins_when_the_leader_reads_another_name() {
    let import = of(&[("08:00", LEADS), ("09:00", SUCCEEDED), ("09:03", GONE)]);
    assert_eq!(simulated_stop(&import).map(|at| at / 1_000), Some(millis("08:09:00") / 1_000));
    assert_eq!((&*value(&import, "fault.pause.on"), import.reproduced), ("pg1", Some(true)));
}

#[test]
fn another_leader_takes_over_even_if_the_lease_is_too_long_for_the_log() {
    let promoted = "acquired session lock as a leader";
    let (renewed, held) =
        ("successfully renewed lease mail/relay", "lock is held by pg2_7f and has not yet expired");
    let (failed, offline) = ("Error communicating with DCS", "Demoting self (offline)");
    for (lines, fault) in [
        (&[("08:50", promoted), ("09:00", SUCCEEDED), ("09:02", GONE)][..], "pause"),
        (&[("08:40", LEADS), ("08:50", LEADS), ("09:00", SUCCEEDED), ("09:00", GONE)], "pause"),
        (&[("08:50", renewed), ("09:00", held), ("09:10", LOST)], "pause"),
        (&[("08:40", LEADS), ("09:00", failed), ("09:00", offline), ("09:03", SUCCEEDED)], "partition"),
    ] {
        let import = of(lines);
        assert_eq!(successor(&import).unwrap().0, "pg2", "{}", import.document);
        assert!(import.document.contains(&format!("kind = \"{fault}\"")), "{}", import.document);
        assert_eq!(import.reproduced, Some(false), "{}", import.document);
    }
}

const MONITORS: [&str; 3] = [
    "ZOO_WARN@zookeeper_interest@1: Exceeded deadline by 80000ms",
    "Detected pause in JVM or host machine (eg GC): pause of approximately 80000ms",
    "We slept 83000ms instead of 3000ms",
];
const SILENT: &str = "Client session timed out, have not heard from server in 82000ms for sessionid 0x2b";

#[test]
fn a_long_pause_ends_the_session_although_no_line_reports_that() {
    let of_c = "ZOO_ERROR@handle_socket_error_msg@2: zk retcode=-7, errno=110(Connection timed out)";
    for monitor in MONITORS {
        for (other, ttl) in [
            (("09:00.1", of_c), "40s"),
            (("09:00.1", SILENT), "40s"),
            (("09:00.1", "State change: SUSPENDED"), "40s"),
            (("00:00.0", "State change: CONNECTED"), "40s"),
            (("00:00.0", OPENED), "12s"),
        ] {
            let mut lines = [("09:00.0", monitor), other];
            lines.sort_unstable();
            let import = of(&lines);
            assert_eq!(["fault.pause.for", "lock.ttl"].map(|path| value(&import, path)), ["80s", ttl]);
            assert!(successor(&import).is_some_and(|(_, after)| after < -30), "{}", import.document);
            assert_eq!(import.reproduced, Some(true), "{}", import.document);
        }
    }
}

#[test]
fn a_session_outlasts_a_pause_only_if_the_client_connects_to_it_again() {
    let lines = [("09:00.0", MONITORS[1]), ("09:00.1", SILENT), ("09:01.0", "State change: RECONNECTED")];
    let import = of(&lines);
    assert_eq!(["fault.pause.for", "lock.ttl"].map(|path| value(&import, path)), ["80s", "120s"]);
    assert_eq!((successor(&import), import.reproduced), (None, Some(true)));
    assert_eq!(of(&[&[("00:00.0", OPENED)], &lines[..]].concat()).reproduced, Some(false));
}

#[test]
fn a_session_that_expired_in_a_pause_was_shorter_than_the_pause() {
    let expired = "Unable to reconnect to ZooKeeper service, session 0x2b has expired";
    let import = of(&[("09:00.0", &MONITORS[1].replace("80000", "18000")), ("09:00.4", expired)]);
    assert_eq!(["fault.pause.for", "lock.ttl"].map(|path| value(&import, path)), ["18s", "12s"]);
    assert_eq!(import.reproduced, Some(true), "{}", import.document);
}

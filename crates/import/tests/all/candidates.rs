//! A party that never led does not lead in the scenario.

use document::Document;
use import::{Import, Kind};

use crate::{holders, read, timed, value};

const WAITING: &str = "attempting to acquire leader lease mail/relay...";
const ACQUIRED: &str = "successfully acquired lease mail/relay";
const NOT_ACQUIRED: &str = "failed to acquire lease mail/relay";
const HELD: &str = "lock is held by relay-0_7f and has not yet expired";
const FORBIDDEN: &str = "error retrieving resource lock mail/relay: leases \"relay\" is forbidden";
const REFUSED: &str = "error retrieving resource lock mail/relay: connection refused";
const LAST_WORDS: &str = "leaderelection lost";
const FAILED: &str = "Error communicating with DCS";

fn assert_holders(import: &Import, expected: &[&str]) {
    assert_eq!(holders(import), expected, "{}", import.document);
    assert!(import.observed.iter().all(|event| event.kind != Kind::GaveUp), "{}", import.document);
    assert_eq!(import.reproduced, None, "{}", import.document);
}

#[test]
fn nobody_leads_without_a_permission() {
    let unauthorized = "error retrieving resource lock mail/relay: Unauthorized";
    for lines in [
        &[(0.0, FORBIDDEN)][..],
        &[(0.0, unauthorized), (3.0, unauthorized)],
        &[(0.0, FORBIDDEN), (0.0, NOT_ACQUIRED), (4.0, FORBIDDEN), (4.0, NOT_ACQUIRED)],
        &[(0.0, WAITING), (0.1, FORBIDDEN), (3.0, FORBIDDEN)],
        &[(0.0, WAITING), (0.1, FORBIDDEN), (30.0, FORBIDDEN), (31.0, LAST_WORDS)],
    ] {
        let import = timed(lines);
        assert_holders(&import, &[]);
        assert_eq!(["lock.ttl", "fault.outage.mode"].map(|path| value(&import, path)), ["15s", "refused"]);
        let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
        let fault = scenario.assumed_fault("outage").unwrap();
        assert!(fault.logged.is_some() && fault.advice.is_some());
    }
}

#[test]
fn a_line_can_show_that_failed_requests_are_those_of_a_candidate() {
    let structured = [
        (0.0, r#""Error retrieving lease lock" err="i/o timeout" lock="mail/relay""#),
        (0.0, r#""Failed to acquire lease" lock="mail/relay""#),
    ];
    for lines in [
        &[(0.0, REFUSED), (0.0, NOT_ACQUIRED), (3.0, REFUSED)][..],
        &structured,
        &[(0.0, "error initially creating leader election record: namespaces \"mail\" not found")],
        &[(0.0, FAILED), (0.0, "DCS is not accessible")],
    ] {
        assert_holders(&timed(lines), &["B"]);
    }
}

#[test]
fn requests_that_fail_for_longer_than_a_holder_tries_are_those_of_a_candidate() {
    for line in [REFUSED, FAILED] {
        assert_holders(&timed(&[0.0, 3.0, 7.0, 9.5, 13.0, 17.0, 25.0].map(|at| (at, line))), &["B"]);
    }
}

#[test]
fn a_later_line_can_show_that_the_party_did_not_lead() {
    let follows = "no action. I am (pg2), a secondary, and following a leader (pg1)";
    for (lines, holder) in [
        (&[(0.0, REFUSED), (6.0, HELD)][..], "relay-0"),
        (&[(0.0, FAILED), (10.0, follows)], "pg1"),
        (&[(0.0, REFUSED), (3.0, REFUSED), (6.0, ACQUIRED)], "A"),
        (&[(0.0, FORBIDDEN), (30.0, WAITING), (30.1, ACQUIRED)], "A"),
    ] {
        let import = timed(lines);
        assert_eq!(holders(&import), [holder], "{}", import.document);
        // The run begins after the failed requests.
        let failures = import.observed.iter().filter(|event| event.kind == Kind::RequestFailed);
        assert!(failures.eq(import.differences.iter().map(|difference| &difference.event)));
        assert!(!import.document.contains("[[fault]]"), "{}", import.document);
    }
}

#[test]
fn a_candidate_that_is_stopped_loses_nothing() {
    assert_holders(&timed(&[(0.0, WAITING), (0.1, HELD), (2.0, LAST_WORDS)]), &["relay-0"]);
    assert_eq!(timed(&[(0.0, WAITING), (600.0, LAST_WORDS)]).observed[1].kind, Kind::ShutDown);
    assert_eq!(timed(&[(0.0, WAITING), (1.0, ACQUIRED), (600.0, LAST_WORDS)]).observed[2].kind, Kind::GaveUp);
}

#[test]
fn a_replica_follows_a_leader_that_no_line_names() {
    assert_holders(&timed(&[(0.0, "no action.  i am a secondary and i am following a leader")]), &["B"]);
}

#[test]
fn failed_requests_can_still_be_those_of_a_holder() {
    let of_holder = "Failed to update lock optimistically: forbidden, falling back to slow path";
    for lines in [
        &[(0.0, REFUSED), (2.0, REFUSED)][..],
        &[(0.0, REFUSED), (0.0, "failed to acquire lease mail/spool")],
        &[(0.0, REFUSED), (0.0, "storage: failed to acquire lease on a blob")],
        &[(0.0, of_holder), (0.1, FORBIDDEN)],
        &[(0.0, ACQUIRED), (60.0, FORBIDDEN)],
        &[(0.0, FORBIDDEN), (2.0, "successfully renewed lease mail/relay")],
    ] {
        let import = timed(lines);
        assert_eq!(holders(&import), ["A"], "{}", import.document);
        assert_eq!(import.reproduced, Some(true), "{}", import.document);
    }
}

#[test]
fn no_candidate_of_several_leads() {
    let log = format!("08:00:00 {WAITING}\n08:00:01 {REFUSED}");
    assert_holders(&read(&[("a", &log), ("b", &log)]), &[]);
}

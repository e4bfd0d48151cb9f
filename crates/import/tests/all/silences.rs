//! No timeout is fitted to a long silence, or taken from a request that later ones outlast.

use import::{Fact, Import, Kind};

use crate::{holders, is_assumed, one, timed, value};

const EXPIRED: &str = "Unable to reconnect to ZooKeeper service, session 0x2b has expired";
const LEADS: &str = "no action. I am (pg1), the leader with the lock";
const OWNER: &str = "Lock owner: pg1; I am pg1";
const FAILED: &str = "Error communicating with DCS";
const DEMOTES: &str = "demoting self because DCS is not accessible and I was a leader";
const RENEWED: &str = "successfully renewed lease mail/relay";
const LOST: &str = "failed to renew lease mail/relay: context deadline exceeded";

fn silent(millis: u32) -> String {
    format!("Client session timed out, have not heard from server in {millis}ms for session id 0x2b")
}

fn assert_pause(import: &Import, ttl: &str) {
    assert_eq!(["lock.ttl", "fault.pause.kind"].map(|path| value(import, path)), [ttl, "pause"]);
    assert!(is_assumed(import, "lock.ttl") && is_assumed(import, "fault.pause.kind"));
    assert!(holders(import).len() > 1, "{}", import.document);
}

#[test]
fn a_long_silence_is_a_pause_that_ends_the_default_session() {
    let of_new_client =
        "Attempting reconnect except it is a SessionExpiredException or SessionTimeoutException.";
    // Some of these lengths are two or four thirds of whole seconds.
    for millis in [61_555, 90_001, 133_777, 200_002, 480_001, 1_800_444] {
        let line = silent(millis);
        for import in [
            timed(&[(0.0, &line)]),
            timed(&[(0.0, &line.replace("session id", "sessionid"))]),
            timed(&[(0.0, &line), (0.0, of_new_client)]),
            timed(&[(0.0, &line), (0.3, EXPIRED)]),
            timed(&[(0.0, &line), (0.1, "State change: SUSPENDED"), (1.8, EXPIRED)]),
        ] {
            assert_pause(&import, "40s");
            assert_eq!((&*holders(&import)[1], import.reproduced), ("B", Some(true)), "{}", import.document);
            assert!(import.sentences.iter().any(|sentence| sentence.contains("pause")));
        }
    }
}

#[test]
fn a_line_that_a_long_pause_does_not_explain_is_named() {
    for later in [(15.0, EXPIRED), (40.0, "State change: LOST"), (1.0, "State change: RECONNECTED")] {
        let import = timed(&[(0.0, &silent(480_001)), later]);
        assert_pause(&import, "40s");
        assert_eq!(import.reproduced, Some(false));
    }
}

#[test]
fn a_pause_of_hours_is_cut_and_not_reproduced() {
    let import = timed(&[(0.0, &silent(30_000_444))]);
    assert_pause(&import, "40s");
    assert_eq!((&*value(&import, "fault.pause.for"), import.reproduced), ("3600s", Some(false)));
}

#[test]
fn a_second_line_can_show_a_longer_session() {
    for (millis, later, ttl) in [
        (52_444, (1.0, "State change: RECONNECTED"), "66s"),
        (140_002, (210.0, "State change: LOST"), "210s"),
    ] {
        let import = timed(&[(0.0, &silent(millis)), later]);
        assert_eq!((&*value(&import, "lock.ttl"), import.reproduced), (ttl, Some(true)));
    }
}

#[test]
fn a_client_without_a_session_loses_none() {
    let import = timed(&[(0.0, &silent(40_002).replace("0x2b", "0x0"))]);
    assert!(import.observed.iter().all(|event| event.kind != Kind::GaveUp));
    assert_eq!((&*value(&import, "lock.ttl"), holders(&import).len()), ("40s", 1));
    assert_eq!(
        import.differences.iter().map(|difference| difference.fact).collect::<Vec<_>>(),
        [Fact::Outage]
    );
}

#[test]
fn a_long_silence_of_patroni_is_no_retry_timeout() {
    for before in [LEADS, OWNER] {
        for at in [50.0, 120.0, 280.0] {
            let import = timed(&[(0.0, before), (at, FAILED), (at, DEMOTES)]);
            assert_pause(&import, "30s");
            assert_eq!(
                (&*value(&import, "worker.pg1.renew.give_up.after"), import.reproduced),
                ("20s", Some(true))
            );
        }
    }
}

#[test]
fn a_long_silence_of_client_go_is_no_renew_deadline() {
    for (at, query) in [(32.0, "?timeout=5s"), (60.0, ""), (250.0, "")] {
        let failed = format!("error retrieving resource lock mail/relay: Get https://k/{query}: i/o timeout");
        let import = timed(&[(0.0, RENEWED), (at, &failed), (at + 5.0, LOST)]);
        assert_pause(&import, "15s");
        assert_eq!((&*value(&import, "lock.renew_deadline"), import.reproduced), ("10s", Some(true)));
    }
}

fn timed_out(port: u16, timeout: &str) -> String {
    format!(
        "Request to server https://k failed: (host='k', port={port}): Read timed out. (read timeout={timeout})"
    )
}

#[test]
fn a_leader_of_patroni_that_was_not_demoted_keeps_the_lock() {
    for (port, timeout, first, last, after) in [
        (443, "4.9998", 5.0, 5.0, "20s"),
        (443, "4.9998", 5.0, 8.2, "20s"),
        (6443, "3.0", 3.0, 7.0, "20s"),
        (8500, "1.6666666", 1.7, 7.0, "20s"),
        (8500, "2.6666666", 2.7, 2.7, "18s"),
        (443, "9.9998", 10.0, 14.0, "31s"),
        (2379, "9.9998", 10.0, 26.0, "49s"),
    ] {
        let failed = timed_out(port, timeout);
        let import = timed(&[
            (0.0, LEADS),
            (10.0, OWNER),
            (10.0 + first, &failed),
            (10.0 + last, &failed),
            (10.6 + last, LEADS),
        ]);
        assert_eq!(value(&import, "worker.pg1.renew.give_up.after"), after, "{}", import.document);
        assert_eq!(holders(&import), ["pg1"], "{}", import.document);
        assert_eq!(import.reproduced, Some(true), "{}", import.document);
    }
}

#[test]
fn one_request_does_not_give_the_retry_timeout_of_a_demotion() {
    let import = timed(&[(5.0, &timed_out(443, "4.9998")), (10.0, FAILED), (10.0, DEMOTES)]);
    assert_eq!((&*value(&import, "worker.A.renew.give_up.after"), import.reproduced), ("20s", Some(true)));
}

#[test]
fn a_request_to_another_member_is_none_to_consul() {
    let import = one(&format!(
        "PATRONI_CONSUL_HOST=c\n08:00:00 Request failed to pg2: port=8008 (read timeout=2)\n08:00:01 {LEADS}"
    ));
    assert_eq!(
        ["lock.kind", "worker.pg1.renew.give_up.after"].map(|path| value(&import, path)),
        ["consul", "20s"]
    );
}

#[test]
fn requests_of_client_go_can_outlast_twice_their_timeout() {
    let failed = "error retrieving resource lock mail/relay: Get https://k/?timeout=2s: i/o timeout";
    let acquired = "successfully acquired lease mail/relay";
    let import = timed(&[(0.0, acquired), (60.0, failed), (62.0, failed), (64.0, failed), (66.0, failed)]);
    assert_eq!((&*value(&import, "lock.renew_deadline"), import.reproduced), ("10s", Some(true)));
}

#[test]
fn a_pause_does_not_explain_the_timeouts_after_it() {
    let line = |at: &str, millis: u32| {
        format!(
            "2026-03-02 {at},000 WARN ClientCnxn - Client session timed out, have not heard from server in {millis}ms for session id 0x2b\n"
        )
    };
    let first = line("10:00:00", 34_000);
    assert_eq!(one(&first).reproduced, Some(true));
    assert_eq!(one(&(first + &line("10:00:21", 20_000) + &line("10:00:42", 20_000))).reproduced, Some(false));
}

#[test]
fn a_retry_of_a_request_to_etcd_shows_that_patroni_was_running() {
    let failures = |path: &str| {
        let import = one(&format!(
            "2026-03-02 10:00:00,000 INFO: {LEADS}\n\
             2026-03-02 10:00:13,400 WARNING: Retrying (Retry(total=0)) after connection broken by 'ReadTimeoutError(Read timed out.)': {path}\n\
             2026-03-02 10:00:31,000 INFO: demoting self because I do not have the lock and I was a leader\n"
        ));
        import.observed.iter().filter(|line| line.kind == Kind::RequestFailed).count()
    };
    assert_eq!(["/v3/kv/range", "/patroni"].map(failures), [1, 0]);
}

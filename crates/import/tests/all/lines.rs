//! An import lists the lines that it relies on, those that the run lacks, and those that it did not understand.

use document::Document;
use import::{Import, LineUse, Reader};

use crate::{holders, is_assumed, one, read, value};

const LEADS: &str = "INFO: no action. I am (pg1), the leader with the lock";
const DEMOTES: &str = "INFO: Demoting self (offline)";

/// Returns a log of Patroni. The times are minutes and seconds after 8 o'clock.
fn log(lines: &[(&str, &str)]) -> String {
    lines.iter().map(|(time, text)| format!("2026-05-06 08:{time},000 {text}\n")).collect()
}

fn klog(lines: &[(&str, &str)]) -> String {
    lines.iter().map(|(time, text)| format!("E0506 08:{time}00000 1 leaderelection.go:1] {text}\n")).collect()
}

fn numbers(import: &Import, input: usize, used: LineUse) -> Vec<u64> {
    import.inputs[input].lines.iter().filter(|line| line.used == used).map(|line| line.number).collect()
}

fn quoted(text: &str) -> Import {
    let mut reader = Reader::quoting();
    reader.feed(text.as_bytes()).unwrap();
    reader.finish().unwrap()
}

#[test]
fn the_ends_of_series_causes_and_settings_are_listed() {
    let healthy = log(&[("00:00", LEADS), ("00:10", LEADS), ("00:20", LEADS), ("00:21", "INFO: checkpoint")]);
    let failing = log(&[("00:40", "ERROR: Error communicating with DCS"), ("00:40", DEMOTES)]);
    let text = format!("{healthy}urllib3.exceptions.ReadTimeoutError: Read timed out\n{failing}");
    let import = read(&[("log", &text), ("yml", "scope: x\nloop_wait: 10\n")]);
    assert_eq!(numbers(&import, 0, LineUse::Used), [1, 3, 5, 6, 7]);
    assert_eq!(numbers(&import, 1, LineUse::Used), [2]);
    assert_eq!(import.reproduced, Some(true));
}

#[test]
fn warnings_of_the_product_are_listed_once_for_each_message() {
    let patroni = log(&[
        ("00:00", LEADS),
        ("00:01", "WARNING: Slot 7 is stuck"),
        ("00:02", "WARNING: Slot 81 is stuck"),
        ("00:03", "ERROR:  relation \"users\" does not exist"),
        ("00:04", "CRITICAL: system ID mismatch"),
    ]);
    let client_go =
        klog(&[("00:00.0", "successfully acquired lease a/b"), ("00:01.0", "a new kind of complaint")])
            + &log(&[("00:02", "ERROR: a complaint of the application")]);
    let zookeeper = log(&[
        ("00:00", "INFO State change: CONNECTED"),
        ("00:01", "WARN o.a.z.ClientCnxn - SASL is not configured"),
        ("00:02", "WARN c.e.Shop - the cart is empty"),
    ]);
    for (text, listed, count) in [(patroni, &[2, 5][..], 3), (client_go, &[2], 1), (zookeeper, &[2], 1)] {
        let import = one(&text);
        assert_eq!((&*numbers(&import, 0, LineUse::NotUnderstood), import.inputs[0].unread), (listed, count));
    }
}

#[test]
fn only_a_quoting_reader_returns_texts_and_it_hides_secrets() {
    for secret in [
        "http://root:hunter2@etcd:2379",
        "password=hunter2",
        "the password is hunter2",
        "Authorization: Basic hunter2",
        "password: hunter2",
        r#"{"authToken":"hunter2"}"#,
        r#"Bearer hunter2"#,
        "root:hunter2@etcd",
        "eyJhbGci.hunter2.c2ln",
        "Cookie: hunter2",
    ] {
        let text =
            log(&[("00:00", LEADS), ("00:09", &format!("WARNING: odd {secret} thing")), ("00:20", DEMOTES)]);
        let import = quoted(&text);
        let texts: Vec<&str> =
            import.inputs[0].lines.iter().filter_map(|line| line.text.as_deref()).collect();
        assert_eq!([texts[0], texts[2]], [0, 2].map(|index| text.lines().nth(index).unwrap()));
        assert!(texts[1].ends_with(" thing") && !texts[1].contains("hunter2"), "{}", texts[1]);
        assert!(!format!("{}{}", import.document, import.to_json()).contains("odd"));
        assert!(one(&text).inputs[0].lines.iter().all(|line| line.text.is_none()));
    }
}

#[test]
fn a_long_log_gets_a_short_list_with_its_incident() {
    let flap = |nth: u64| {
        format!("{0} State change: SUSPENDED\n{0} State change: RECONNECTED\n", 1_772_000_000 + 60 * nth)
    };
    let flaps: String = (0..500).map(flap).collect();
    let import = quoted(&format!("{flaps}1772040000 State change: LOST {}", "é".repeat(5_000)));
    let lines = &import.inputs[0].lines;
    assert_eq!((lines.len(), lines[39].number), (40, 1_001));
    assert!(lines[39].text.as_ref().unwrap().chars().count() < 250);
}

#[test]
fn events_that_the_run_lacks_are_missing_and_stay_with_the_document() {
    let promoted = "INFO: promoted self to leader by acquiring session lock";
    let follows = "INFO: no action. I am (pg1), a secondary, and following a leader (pg0)";
    let session = "INFO State change: CONNECTED";
    let pause = "WARN Detected pause in JVM or host machine (eg GC): pause of approximately 4000ms";
    for (lines, line) in [
        (&[("00:00", LEADS), ("00:20", DEMOTES), ("00:25", promoted), ("40:00", DEMOTES)][..], 4),
        (&[("00:00", follows), ("00:09", promoted), ("40:00", LEADS), ("40:20", DEMOTES)], 1),
        (&[("00:00", LEADS), ("00:20", DEMOTES), ("40:00", follows)], 3),
        (&[("00:00", LEADS), ("00:20", DEMOTES), ("00:25", promoted), ("40:00", promoted)], 4),
        (&[("00:00", follows), ("00:10", "INFO: Lock owner: None; I am pg1")], 2),
        (&[("00:00", session), ("20:00", pause)], 2),
        (&[("00:00", session), ("02:00", pause), ("40:00", "INFO State change: LOST")], 2),
    ] {
        let import = one(&log(lines));
        assert_eq!(
            (import.reproduced, numbers(&import, 0, LineUse::Missing)),
            (Some(false), vec![line]),
            "{lines:?}"
        );
        let mut document = Document::parse(&import.document).unwrap();
        document.set("lock.ttl", "36s").unwrap();
        let scenario = document.scenario().unwrap();
        let warning = scenario.warning_of_import().unwrap();
        assert!(warning.contains(&import.contradiction.unwrap().at), "{warning}");
        assert!(scenario::simulate(&scenario).headline.assumed.contains(&warning));
    }
}

#[test]
fn a_successor_that_only_the_old_holder_names_takes_over() {
    let failed = ("00:30", "ERROR: failed to update leader lock");
    let named = ("00:44", "INFO: Lock owner: pg2; I am pg1");
    for lines in [
        &[("00:11", LEADS), failed, ("00:30", DEMOTES), ("00:33", "INFO: Lock owner: pg1; I am pg1"), named]
            [..],
        // Rotated files, the newest first.
        &[named, ("00:45", named.1), failed],
    ] {
        let import = one(&log(lines));
        assert_eq!((holders(&import), import.reproduced), (vec!["pg1".into(), "pg2".into()], Some(true)));
    }
}

#[test]
fn the_promotion_of_a_follower_is_a_change_of_the_holder() {
    let import = one(&log(&[
        ("00:00", "INFO: no action.  i am a secondary and i am following a leader"),
        ("00:09", "INFO: promoted self to leader by acquiring session lock"),
    ]));
    assert_eq!((holders(&import), import.reproduced), (vec!["B".into(), "A".into()], Some(true)));
}

const LOST: &str = "failed to renew lease a/b: context deadline exceeded";

#[test]
fn advice_is_for_the_cause_that_prevails() {
    let failed = |cause| format!("error retrieving resource lock a/b: {cause}");
    let (denied, refused) = (failed("Unauthorized"), failed("connection refused"));
    for (causes, has_advice) in [
        ([&denied, &refused, &refused], false),
        ([&refused, &denied, &refused], false),
        ([&refused, &denied, &denied], true),
    ] {
        let import = one(&klog(&[
            ("00:10.0", causes[0]),
            ("00:12.0", causes[1]),
            ("00:14.0", causes[2]),
            ("00:20.0", LOST),
        ]));
        let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
        assert_eq!(scenario.advice_of_log().is_some(), has_advice);
    }
}

#[test]
fn an_outage_at_the_edges_of_a_log_has_no_known_start_or_end() {
    let rejected =
        "error retrieving resource lock a/b: the server rejected our request for an unknown reason";
    let import = one(&klog(&["00:10.1", "00:12.4", "00:16.4", "00:19.5"].map(|time| (time, rejected))));
    let range = |key| import.assumed.iter().find(|assumed| assumed.key == key).unwrap();
    assert_eq!([&range("fault.outage.at").from, &range("fault.outage.for").to], [&None, &None]);
    assert_eq!(value(&import, "fault.outage.mode"), "refused");
}

#[test]
fn two_renewals_give_the_period() {
    let (renewed, failed) =
        ("successfully renewed lease a/b", "Failed to update lock: context deadline exceeded");
    for (first, expected) in [("01:05.0", ["10s", "5s"]), ("00:10.0", ["13s", "2s"])] {
        let import =
            one(&klog(&[(first, renewed), ("01:10.0", renewed), ("01:25.0", failed), ("01:25.0", LOST)]));
        assert_eq!(["lock.renew_deadline", "lock.retry"].map(|key| value(&import, key)), expected);
        assert!(is_assumed(&import, "lock.retry"));
    }
}

#[test]
fn a_follower_names_the_old_holder_only_until_its_lease_has_ended() {
    let holder = klog(&[("00:00.0", "successfully acquired lease a/b"), ("01:12.0", LOST)]);
    for (time, is_successor) in [("01:13.0", false), ("01:30.0", true)] {
        let follower = klog(&[(time, "lock is held by web-2_7f and has not yet expired")]);
        let import = read(&[("a", &holder), ("b", &follower)]);
        assert_eq!((holders(&import)[1] == "web-2", import.reproduced), (is_successor, Some(true)));
    }
}

#[test]
fn a_holder_with_a_reserved_name_gets_a_letter() {
    let import = one(&log(&[
        ("00:00", "INFO: Lock owner: pg0; I am pg1"),
        ("00:10", "INFO: Lock owner: lock; I am pg1"),
    ]));
    assert_eq!(holders(&import), ["pg0", "A"]);
}

#[test]
fn a_failure_long_before_a_takeover_gives_a_range_within_the_log() {
    let (acquired, refused) =
        ("successfully acquired lease a/b", "error retrieving resource lock a/b: connection refused");
    let import = read(&[
        ("a", &klog(&[("00:00.0", acquired), ("09:00.0", refused)])),
        ("b", &klog(&[("09:30.0", acquired)])),
    ]);
    let start = import.assumed.iter().find(|assumed| assumed.key == "fault.outage.at").unwrap();
    for limit in [&start.from, &start.to] {
        assert!(("08:00:00.000".."08:09:30.000").contains(&limit.as_deref().unwrap()), "{start}");
    }
}

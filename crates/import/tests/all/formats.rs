//! Reads logs of several programs and versions, in the forms in which people have them.

use import::{Cause, Error, Kind};

use crate::{events, is_assumed, millis, one, read, simulated_stop, value};

const ADDRESS: &str =
    "https://10.0.0.1:443/apis/coordination.k8s.io/v1/namespaces/shop/leases/cart?timeout=5s";

/// Returns the times and the messages of a leader of client-go whose requests time out.
fn messages() -> [(&'static str, String); 4] {
    [
        ("14:03:00.100", "successfully acquired lease shop/cart".to_owned()),
        (
            "14:03:25.100",
            format!("Failed to update lock optimitically: Put \"{ADDRESS}\": context deadline exceeded"),
        ),
        (
            "14:03:30.100",
            format!("error retrieving resource lock shop/cart: Get \"{ADDRESS}\": context deadline exceeded"),
        ),
        ("14:03:30.101", "failed to renew lease shop/cart: timed out waiting for the condition".to_owned()),
    ]
}

fn log(line: impl Fn(&str, &str) -> String) -> String {
    messages().map(|(time, message)| line(time, &message) + "\n").concat()
}

fn klog(time: &str, message: &str) -> String {
    format!("I0302 {time}000       1 leaderelection.go:250] {message}")
}

fn assert_stops(import: &import::Import, at: &str) {
    let stop = simulated_stop(import);
    assert!(stop.is_some_and(|stop| (stop - millis(at)).abs() <= 1_000), "{}", import.document);
    assert_eq!(import.reproduced, Some(true), "{}", import.document);
}

#[test]
fn prefixes_and_wrappers_do_not_change_the_events() {
    let quoted = |text: &str| serde_json::Value::from(text).to_string();
    let unix = |time: &str| 1_772_409_600_000 + millis(time);
    type Form<'a> = &'a dyn Fn(&str, &str) -> String;
    let forms: [(&str, &str, Form); 14] = [
        ("A", "03-02", &klog),
        ("A", "03-02", &|time, text| {
            format!("> `{}`", klog(time, text).replace(ADDRESS, &format!("[{ADDRESS}]({ADDRESS})")))
        }),
        ("node-1", "03-02", &|time, text| format!("Mar  2 14:04:59 node-1 k3s[812]: {}", klog(time, text))),
        ("cart-7f9c", "2026-03-02", &|time, text| {
            format!("[pod/cart-7f9c/manager] 2026-03-02T{time}123456Z {}", klog(time, text))
        }),
        ("cart-1", "03-02", &|time, text| format!("\u{1b}[36mcart-1  |\u{1b}[0m {}", klog(time, text))),
        ("A", "2026-03-02", &|time, text| format!("2026-03-02T{time}9+01:00 stderr F {}", klog(time, text))),
        ("A", "2026-03-02", &|time, text| {
            format!(
                r#"{{"log":{},"stream":"stderr","time":"2026-03-02T{time}Z"}}"#,
                quoted(&klog(time, text))
            )
        }),
        ("A", "2026-03-02", &|time, text| format!("2026-03-02T{time}Z\tINFO\tklog\t{text}")),
        ("A", "2026-03-02", &|time, text| {
            format!(r#"{{"level":"info","ts":{},"msg":{}}}"#, unix(time), quoted(text))
        }),
        ("A", "2026-03-02", &|time, text| {
            format!(r#"{{"msg": {}, "time": "2026-03-02T{time}Z"}}"#, quoted(text))
        }),
        ("A", "2026-03-02", &|time, text| format!("1.{}e+09\tINFO\t{text}", &unix(time).to_string()[1..])),
        ("A", "2026-03-02", &|time, text| {
            format!(r#"time="2026-03-02T{time}Z" level=info msg={}"#, quoted(text))
        }),
        ("A", "2026-03-02", &|time, text| format!("Mar 2, 2026 @ {time}\t{text}")),
        ("A", "", &|time, text| format!("{time} {text}")),
    ];
    for (party, date, form) in forms {
        let text = log(form);
        let import = one(&text);
        let kinds = ["acquired", "request-failed", "request-failed", "gave-up"];
        let expected: Vec<String> =
            messages().iter().zip(kinds).map(|((at, _), kind)| format!("{at} {party} {kind}")).collect();
        assert_eq!(events(&import), expected, "{text}");
        assert_eq!((&*import.observed[0].date, import.observed[3].line), (date, 4), "{text}");
        assert_stops(&import, "14:03:30.101");
    }
}

#[test]
fn the_newest_line_can_come_first() {
    let text = log(klog);
    assert_eq!(one(&text.lines().rev().collect::<Vec<_>>().join("\n")).document, one(&text).document);
}

#[test]
fn the_structured_form_gives_the_deadline_and_the_cause() {
    let import = one(r#"
I0302 14:03:00.000000 1 leaderelection.go:272] "Successfully acquired lease" lock="shop/cart"
E0302 14:04:20.000000 1 leaderelection.go:445] "Failed to update lease optimistically, falling back to slow path" err="Put \"https://k/?timeout=20s\": context deadline exceeded" lock="shop/cart"
E0302 14:04:40.000000 1 leaderelection.go:452] "Error retrieving lease lock"
  err="net/http: request canceled (Client.Timeout exceeded while awaiting headers)"
I0302 14:04:40.001000 1 leaderelection.go:299] "Failed to renew lease" lock="shop/cart" err="context deadline exceeded"
2026-03-02T14:04:40Z ERROR setup problem running manager {"error": "leader election lost"}"#);
    assert_eq!(
        import.sentences[0],
        "A gave up at 14:04:40; its requests timed out from 14:04:20 to 14:04:40."
    );
    assert_eq!(import.observed.iter().filter(|event| event.kind == Kind::GaveUp).count(), 1);
    assert_eq!(import.observed.iter().filter(|event| event.cause == Some(Cause::Timeout)).count(), 2);
    assert_eq!(value(&import, "lock.renew_deadline"), "40s");
    assert!(is_assumed(&import, "lock.ttl") && is_assumed(&import, "fault.outage.for"));
    assert_stops(&import, "14:04:40");
}

#[test]
fn an_incident_can_span_midnight_and_new_year() {
    for (before, after) in [("1231", "0101"), ("0228", "0301"), ("0228", "0229"), ("0630", "0701")] {
        let import = one(&format!(
            "E{before} 23:59:58.000000 1 leaderelection.go:1] error retrieving resource lock a/b: i/o timeout
             I{after} 00:00:03.000000 1 leaderelection.go:1] failed to renew lease a/b: context deadline exceeded"
        ));
        assert_eq!(import.sentences[0], "A gave up at 00:00:03; its requests timed out at 23:59:58.");
        assert_stops(&import, "00:00:03");
    }
}

#[test]
fn logs_in_two_zones_are_put_on_one_clock() {
    let holder = log(|time, text| format!("2026-03-02T{time}+01:00 {text}"));
    let with_zone = "2026-03-02T08:03:36-05:00 successfully acquired lease shop/cart";
    let without_zone = klog("16:03:36.000", "successfully acquired lease shop/cart");
    for (successor, is_guessed) in [(with_zone, false), (&without_zone, true)] {
        let import = read(&[("first", &holder), ("second", successor)]);
        assert_eq!(events(&import)[4], "14:03:36.000 B acquired");
        assert!(value(&import, "starts").ends_with("+01:00"));
        assert_eq!(
            import.sentences.iter().any(|sentence| sentence.contains("another time zone")),
            is_guessed
        );
    }
}

#[test]
fn the_first_of_several_incidents_is_modelled() {
    let restart = klog("14:03:33.000", "attempting to acquire leader lease shop/cart...");
    let second =
        log(klog).replace("14:03:00", "14:03:50").replace("14:03:2", "15:10:2").replace("14:03:3", "15:10:3");
    let other = klog("14:03:40.000", "successfully acquired lease shop/other");
    let import = one(&format!("{}{restart}\n{other}\n{second}", log(klog)));
    let answer = import.sentences.join(" ");
    assert!(answer.contains("A acquired the lock again at 14:03:50."), "{answer}");
    assert!(answer.contains("the first of 2 losses. Later: A at 15:10:30."), "{answer}");
    assert!(answer.contains("2 leases. Only those of shop/cart"), "{answer}");
    assert_eq!(value(&import, "worker.A.restart.delay"), "2.899s");
    assert!(!answer.contains("differs"), "{answer}");
    assert!(simulated_stop(&import).is_some_and(|stop| (stop - millis("14:03:30.101")).abs() <= 1_000));
    assert_eq!(import.contradiction.map(|missing| missing.at).as_deref(), Some("15:10:30.101"));
}

#[test]
fn harmless_lines_are_no_incident() {
    let acquired = klog("14:03:00.000", "successfully acquired lease shop/cart");
    for line in [
        klog(
            "14:03:09.000",
            "Failed to update lock: Operation cannot be fulfilled: the object has been modified",
        ),
        klog(
            "14:03:09.000",
            r#""Failed to update lease" err="Put /namespaces/kube-node-lease/leases/n: i/o timeout""#,
        ),
        klog("14:03:09.000", "successfully renewed lease shop/cart"),
        "2026-03-02 14:03:09 WARN hdfs: Failed to renew lease for [DFSClient_1] for 30 seconds".to_owned(),
        "2026-03-02 14:03:09 WARN pool: Failed to update lock file: connection refused".to_owned(),
    ] {
        let import = one(&format!("{acquired}\n{line}"));
        assert!(!import.document.contains("[[fault]]"), "{}", import.document);
    }
}

#[test]
fn an_orderly_stop_is_no_loss() {
    let import = one(r#"2026-03-02T14:03:00Z INFO successfully acquired lease shop/cart
2026-03-02T14:05:00Z INFO Stopping and waiting for leader election runnables
2026-03-02T14:05:01Z ERROR error received after stop sequence was engaged {"error": "leader election lost"}"#);
    assert_eq!(events(&import), ["14:03:00.000 A acquired", "14:05:00.000 A shut-down"]);
    assert_eq!(value(&import, "fault.stop.kind"), "terminate");
}

#[test]
fn old_patroni_with_other_settings() {
    let cycle = |second: u32| {
        format!(
            "Mar 02 14:03:59 db1 patroni[7]: 2019-03-02 14:03:{second:02},000 INFO: Lock owner: pg-1; I am pg-1
             Mar 02 14:03:59 db1 patroni[7]: 2019-03-02 14:03:{second:02},020 INFO: no action.  i am the leader with the lock\n"
        )
    };
    let import = one(&format!(
        "{}Mar 02 14:03:59 db1 patroni[7]: 2019-03-02 14:03:40,030 ERROR: Error communicating with DCS
         Mar 02 14:03:59 db1 patroni[7]: 2019-03-02 14:03:40,600 INFO: demoted self because DCS is not accessible and i was a leader",
        [0, 5, 10, 15].map(cycle).concat()
    ));
    assert_eq!(events(&import).last().unwrap(), "14:03:40.600 pg-1 gave-up");
    let paths = ["lock.ttl", "worker.pg-1.renew.every", "worker.pg-1.renew.give_up.after"];
    assert_eq!(paths.map(|path| value(&import, path)), ["45s", "5s", "25s"]);
    assert_stops(&import, "14:03:40.6");
}

#[test]
fn patroni_in_json_with_a_dot_in_its_name() {
    let line = |time, text| {
        format!(r#"{{"asctime": "2026-03-02 {time},000", "levelname": "INFO", "message": "{text}"}}"#)
    };
    let lines = [
        line("14:03:00", "no action. I am (PG1.AZ1), the leader with the lock"),
        line("14:03:20", "failed to update leader lock"),
        line("14:03:20", "Demoting self (immediate-nolock)"),
        line("14:03:22", "demoted self because failed to update leader lock in DCS"),
    ];
    let import = one(&lines.join("\n"));
    assert_eq!(import.sentences[0], "PG1.AZ1 gave up at 14:03:20; its requests failed at 14:03:20.");
    assert_stops(&import, "14:03:20");
}

/// Imports the log of a process with two sessions. The first has a timeout of 12 s.
fn sessions(lines: &[(&str, &str)]) -> import::Import {
    let opened = [
        (
            "14:00:00",
            "Session establishment complete on server zk/10.0.0.2:2181, sessionid = 0x1a0, negotiated timeout = 12000",
        ),
        (
            "14:00:01",
            "Session establishment complete on server zk/10.0.0.2:2181, session id = 0x1b0, negotiated timeout = 30000",
        ),
    ];
    let line = |(time, text): &(&str, &str)| {
        format!("26/03/02 {time} INFO [main-SendThread(zk:2181)] ClientCnxn: {text}\n")
    };
    one(&opened.iter().chain(lines).map(line).collect::<String>())
}

const SILENT: &str = "Client session timed out, have not heard from server in 8003ms for sessionid 0x1a0";
const CLOSED: &str =
    "Unable to read additional data from server sessionid 0x1a0, likely server has closed socket";
const EXPIRED: &str = "Unable to reconnect to ZooKeeper service, session 0x1a0 has expired";

#[test]
fn a_session_of_zookeeper_is_lost_as_in_the_log() {
    let paused = SILENT.replace("8003", "31000");
    let cases: [(&str, &[(&str, &str)]); 7] = [
        (
            "outage",
            &[
                ("14:03:08", SILENT),
                ("14:03:08", "State change: SUSPENDED"),
                ("14:03:20", "State change: LOST"),
            ],
        ),
        (
            "outage",
            &[
                ("14:03:08", CLOSED),
                ("14:03:08", "State change: SUSPENDED"),
                ("14:03:20", "State change: LOST"),
            ],
        ),
        ("outage", &[("14:03:08", SILENT), ("14:03:17", EXPIRED), ("14:03:17", "State change: LOST")]),
        ("outage", &[("14:03:08", SILENT), ("14:04:30", EXPIRED)]),
        ("outage", &[("14:03:08", SILENT), ("14:03:10", "State change: LOST")]),
        ("outage", &[("14:03:08", EXPIRED)]),
        ("pause", &[("14:03:08", &paused), ("14:03:10", EXPIRED)]),
    ];
    for (fault, lines) in cases {
        let import = sessions(lines);
        assert_eq!(value(&import, "lock.ttl"), "12s");
        assert!(!is_assumed(&import, "lock.ttl") && is_assumed(&import, &format!("fault.{fault}.at")));
        assert_eq!(import.observed.iter().filter(|event| event.kind == Kind::GaveUp).count(), 1);
        assert_stops(&import, lines[lines.len() - 1].0);
    }
}

#[test]
fn a_session_that_reconnects_is_kept() {
    for failure in [SILENT, CLOSED] {
        let import = sessions(&[
            ("14:03:08", failure),
            ("14:03:08", "State change: SUSPENDED"),
            ("14:03:10", "State change: RECONNECTED"),
        ]);
        assert_eq!((simulated_stop(&import), import.reproduced), (None, Some(true)), "{}", import.document);
    }
    assert!(!sessions(&[]).document.contains("[[fault]]"));
}

#[test]
fn a_latch_gives_up_with_its_connection() {
    for failure in [SILENT, CLOSED] {
        let lines =
            [("14:00:02", "LeaderLatch started"), ("14:03:08", failure), ("14:03:20", "State change: LOST")];
        assert_stops(&sessions(&lines), "14:03:08");
    }
}

#[test]
fn a_scenario_that_differs_from_the_log_says_so() {
    let import = one("14:03:00 INFO: no action. I am (a), the leader with the lock
        14:03:20 ERROR: Error communicating with DCS
        14:03:20 INFO: continue to run as a leader because failsafe mode is enabled and all members are accessible
        14:03:40 ERROR: Error communicating with DCS");
    assert_eq!(import.reproduced, Some(false));
    assert!(import.sentences.iter().any(|sentence| sentence.starts_with("The run differs from the log")));
}

#[test]
fn other_text_gets_the_known_formats() {
    for text in [
        "",
        "hello",
        "ttl: 300\nname: example.org",
        "2026-03-02 14:03:00 UTC [1] LOG:  received fast shutdown request",
    ] {
        assert_eq!(import::import(text), Err(Error::Unknown), "{text}");
    }
    assert!(import::FORMATS.iter().all(|format| Error::Unknown.to_string().contains(format)));
    assert_eq!(import::import("failed to renew lease a/b: timed out"), Err(Error::NoTimes));
}

#[test]
fn a_traceback_gives_the_cause() {
    let import = one("2026-03-02 14:03:00,000 INFO: no action. I am (a), the leader with the lock
2026-03-02 14:03:20,000 ERROR: get_cluster
Traceback (most recent call last):
urllib3.exceptions.ReadTimeoutError: Read timed out.
2026-03-02 14:03:20,000 ERROR: Error communicating with DCS
2026-03-02 14:03:20,001 INFO: Demoting self (offline)");
    assert_eq!(import.sentences[0], "a gave up at 14:03:20; its requests timed out at 14:03:20.");
}

#[test]
fn the_silence_tells_the_session_timeout_or_a_pause() {
    for (silence, lost, ttl, fault) in
        [("20004", "14:03:38", "30s", "outage"), ("71234", "14:03:09", "40s", "pause")]
    {
        let import = one(&format!("14:03:08 {}\n{lost} State change: LOST", SILENT.replace("8003", silence)));
        assert_eq!(value(&import, "lock.ttl"), ttl);
        assert!(is_assumed(&import, "lock.ttl") && is_assumed(&import, &format!("fault.{fault}.at")));
        assert_stops(&import, lost);
    }
}

#[test]
fn words_of_a_loss_in_another_message_or_field_are_no_incident() {
    let acquired = klog("14:03:00.000", "successfully acquired lease shop/cart");
    for line in [
        "2026-03-02T14:06:00Z\tINFO\tkafka\tpartition 3: leader election lost by broker 2, retrying",
        "2026-03-02T14:06:00Z\tINFO\tkafka\tpartition 3: leader election lost",
        "2026-03-02T14:06:00Z\tINFO\tkafka\tleader election lost by broker 2",
        r#"2026-03-02T14:06:00Z INFO container terminated {"pod": "a/b", "lastMessage": "error: leader election lost"}"#,
        r#"2026-03-02T14:06:00Z ERROR Reconciler error {"error": "leader election lost"}"#,
        r#"{"ts":"2026-03-02T14:06:00Z","msg":"terminated","reason":"x.go:1] \"Leaderelection lost\""}"#,
        r#"time="2026-03-02T14:06:00Z" msg=terminated last="failed to renew lease shop/cart: timed out""#,
        r#"2026-03-02T14:06:00Z INFO event {"note": "demoted self because failed to update leader lock"}"#,
        "2026-03-02 14:06:00 INFO scheduler: job state change: LOST",
    ] {
        let wrapped = format!(r#"{{"log":{}}}"#, serde_json::Value::from(line));
        for line in [line, &wrapped] {
            assert_eq!(events(&one(&format!("{acquired}\n{line}"))), ["14:03:00.000 A acquired"], "{line}");
        }
    }
}

#[test]
fn the_last_words_of_a_program_are_a_loss() {
    let acquired = klog("14:03:00.000", "successfully acquired lease shop/cart");
    for line in [
        "F0302 14:06:00.000000 1 controllermanager.go:294] leaderelection lost",
        r#"E0302 14:06:00.000000 1 server.go:225] "Leaderelection lost" id="a""#,
        r#"time="2026-03-02T14:06:00Z" level=fatal msg="leaderelection lost for k3s""#,
        "2026/03/02 14:06:00 Leader election lost, exiting",
        "2026-03-02T14:06:00Z Error: error running manager: leader election lost",
        "2026-03-02T14:06:00Z\tERROR\tsetup\tproblem running manager\t{\"error\": \"leader election lost\"}",
        r#"time="2026-03-02T14:06:00Z" level=fatal msg="Leader election lost""#,
    ] {
        let wrapped = |key| format!(r#"{{"{key}":{}}}"#, serde_json::Value::from(format!("{line}\n")));
        for line in [line, &wrapped("log"), &wrapped("textPayload"), &wrapped("textPayload")[1..]] {
            assert_eq!(
                events(&one(&format!("{acquired}\n{line}")))[1..],
                ["14:06:00.000 A gave-up"],
                "{line}"
            );
        }
    }
}

#[test]
fn a_timeout_of_library_go_is_its_whole_deadline() {
    let announced = klog(
        "14:00:00.000",
        "The leader election gives 4 retries and allows for 30s of clock skew. The kube-apiserver downtime tolerance is 78s. \
         Worst non-graceful lease acquisition is 2m43s. Worst graceful lease acquisition is {26s}.\n",
    );
    // The requests are refused from 14:10 on.
    let log = |timeout: &str, period: usize, deadline: usize| {
        let at = |second: usize| format!("14:{}:{:02}.000", 10 + second / 60, second % 60);
        let refused =
            format!("error retrieving resource lock a/b: Get \"https://k/?timeout={timeout}\": refused\n");
        let failures: String =
            (0..deadline).step_by(period).map(|second| klog(&at(second), &refused)).collect();
        klog("14:00:00.200", "successfully acquired lease a/b\n")
            + &failures
            + &klog(&at(deadline), "failed to renew lease a/b: timed out waiting for the condition")
    };
    for (text, values, is_stated) in [
        (announced.clone() + &log("1m47s", 26, 107), ["137s", "107s", "26s"], true),
        (log("1m47s", 26, 107), ["137s", "107s", "26s"], false),
        (log("53.5s", 26, 107), ["137s", "107s", "26s"], false),
        (announced + &log("4m0s", 60, 240), ["270s", "240s", "60s"], false),
        (log("40s", 5, 40), ["60s", "40s", "5s"], false),
        (log("32s", 2, 10), ["15s", "10s", "2s"], false),
    ] {
        let import = one(&text);
        let paths = ["lock.ttl", "lock.renew_deadline", "lock.retry"];
        assert_eq!(paths.map(|path| millis_of(&value(&import, path))), values.map(millis_of), "{text}");
        assert_eq!((is_assumed(&import, "lock.ttl"), import.reproduced), (!is_stated, Some(true)), "{text}");
        let begins = millis(&value(&import, "fault.outage.at"));
        assert!((0..=millis_of(values[2])).contains(&(millis("14:10:00") - begins)), "{}", import.document);
    }
}

fn millis_of(duration: &str) -> i64 {
    duration.parse::<document::Dur>().unwrap().as_micros() as i64 / 1_000
}

#[test]
fn the_log_of_a_follower_shows_a_change_of_the_leader() {
    let follows = |time: &str, leader: &str| {
        format!("{time} INFO: no action. I am (pg2), a secondary, and following a leader ({leader})\n")
    };
    let before = follows("14:00:00", "pg1") + &follows("14:00:10", "pg1");
    let requested = "14:00:13 INFO: Cleaning up failover key after acquiring leader lock...\n";
    let promoted = "14:00:13 INFO: promoted self to leader by acquiring session lock";
    let of_client_go = klog("14:00:10.000", "lock is held by pg1_7f9c and has not yet expired\n")
        + &klog("14:00:13.000", "successfully acquired lease a/b");
    for (text, fault, next) in [
        (format!("{before}{requested}{promoted}"), "stop", "pg2"),
        (format!("{before}{promoted}"), "crash", "pg2"),
        (before.clone() + &follows("14:00:13", "pg3"), "crash", "pg3"),
        (of_client_go, "crash", "A"),
    ] {
        let import = one(&text);
        assert_eq!(value(&import, &format!("fault.{fault}.on")), "pg1");
        assert!(
            is_assumed(&import, &format!("fault.{fault}.kind")) && import.reproduced == Some(true),
            "{text}"
        );
        // A follower's line gives only the latest time.
        let at_or_by = if next == "pg3" { "by" } else { "at" };
        assert_eq!(import.sentences[1], format!("{next} acquired the lock {at_or_by} 14:00:13."));
        assert!(import.observed.iter().all(|event| event.party != "pg1"), "pg1 has no lines");
    }
    assert!(!one(&before).document.contains("[[fault]]"));
}

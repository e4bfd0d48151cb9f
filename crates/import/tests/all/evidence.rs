//! An import says only what the lines show.

use document::Document;
use document::model::{Assumption, Scenario};
use import::{Cause, Error, Import, Kind};

use crate::{events, is_assumed, millis, one, read, simulated_stop, value};

const ACQUIRED: &str = "successfully acquired lease mail/relay";
const RENEWED: &str = "successfully renewed lease mail/relay";
const WAITING: &str = "attempting to acquire leader lease mail/relay...";
const FAILED: &str = "error retrieving resource lock mail/relay: ";
const TIMED_OUT: &str = "error retrieving resource lock mail/relay: i/o timeout";
const LOST: &str = "failed to renew lease mail/relay: context deadline exceeded";
const HELD: &str = "lock is held by relay-0_7f and has not yet expired";
const LEADS: &str = "no action. I am (pg1), the leader with the lock";

/// Returns a log. The times are minutes and seconds after 8 o'clock.
fn log(lines: &[(&str, &str)]) -> String {
    lines.iter().map(|(time, text)| format!("2026-05-06T08:{time}Z INFO {text}\n")).collect()
}

fn of(lines: &[(&str, &str)]) -> Import {
    one(&log(lines))
}

fn scenario(import: &Import) -> Scenario {
    Document::parse(&import.document).unwrap().scenario().unwrap()
}

fn fault(import: &Import) -> Assumption {
    let scenario = scenario(import);
    scenario.assumed_fault(scenario.fault[0].id()).unwrap_or_else(|| panic!("{}", import.document)).clone()
}

fn contradicting_line(import: &Import) -> Option<u64> {
    import.contradiction.as_ref().map(|event| event.line)
}

fn stops_at(import: &Import, time: &str) -> bool {
    simulated_stop(import).is_some_and(|at| (at - millis(&format!("08:{time}"))).abs() < 100)
}

#[test]
fn the_order_of_lines_beats_whole_seconds() {
    let import = of(&[
        ("00:00.2", ACQUIRED),
        ("09:20.7", TIMED_OUT),
        ("09:20.8", LOST),
        ("09:20", "Requested to terminate, exiting"),
    ]);
    assert_eq!(events(&import)[2..], ["08:09:20.800 A gave-up"]);
    assert!(stops_at(&import, "09:20.8"));
}

#[test]
fn a_manager_also_stops_its_parts_after_a_loss() {
    let stopping = "Stopping and waiting for leader election runnables";
    for last in [LOST, r#"problem running manager {"error": "leader election lost"}"#] {
        let import = of(&[("00:00", ACQUIRED), ("09:20", stopping), ("09:20", last)]);
        assert_eq!(events(&import)[1..], ["08:09:20.000 A gave-up"]);
    }
}

#[test]
fn newer_last_words_are_read() {
    let import = one(r#"E0506 08:09:20.000000 1 controllermanager.go:368] "leaderelection lost/stopped""#);
    assert_eq!(events(&import), ["08:09:20.000 A gave-up"]);
    assert_eq!(value(&import, "worker.A.client"), "kube-controller-manager");
    assert_eq!(fault(&import).logged, None);
}

#[test]
fn the_last_renewal_gives_the_deadline_or_contradicts_the_settings() {
    let text = log(&[("09:00.0", RENEWED), ("09:27.0", TIMED_OUT), ("09:27.1", LOST)]);
    let import = one(&text);
    assert_eq!([value(&import, "lock.renew_deadline"), value(&import, "lock.retry")], ["25s", "2s"]);
    assert!((0..=2_100).contains(&(millis(&value(&import, "fault.outage.at")) - millis("08:09:00"))));
    assert_eq!(import.reproduced, Some(true));
    assert_eq!(contradicting_line(&one(&format!("{text}--leader-elect-renew-deadline=10s"))), Some(3));
}

#[test]
fn a_line_that_contradicts_the_run_is_named() {
    let holder = log(&[("09:20.0", TIMED_OUT), ("09:20.1", LOST)]);
    for (lines, line) in [
        (&[("09:25", HELD)][..], None),
        (&[("09:25", HELD), ("09:38", ACQUIRED)], None),
        (&[("09:25", HELD), ("12:00", HELD)], Some(2)),
        (&[("08:00", WAITING), ("12:00", ACQUIRED)], Some(2)),
        (&[("08:00", WAITING), ("40:00", ACQUIRED)], Some(2)),
    ] {
        let import = read(&[("a", &holder), ("b", &log(lines))]);
        assert_eq!(contradicting_line(&import), line, "{}", import.document);
        assert!(import.contradiction.is_none_or(|event| event.input == "b"));
    }
}

#[test]
fn a_round_timeout_of_all_requests_is_no_setting() {
    for timeout in ["10m0s", "30s", "32s", "1m0s"] {
        let refused = format!("{FAILED}Get \"https://k/?timeout={timeout}\": connection refused");
        let import = of(&[("09:20", &refused), ("09:23", &refused)]);
        assert_eq!([value(&import, "lock.ttl"), value(&import, "lock.renew_deadline")], ["15s", "10s"]);
    }
}

#[test]
fn cert_manager_has_other_defaults() {
    let import = of(&[("09:20", &LOST.replace("relay", "cert-manager-controller"))]);
    let paths = ["lock.ttl", "lock.renew_deadline", "lock.retry"];
    assert_eq!(paths.map(|path| value(&import, path)), ["60s", "40s", "15s"]);
    assert!(paths.iter().all(|path| is_assumed(&import, path)));
}

#[test]
fn a_named_cause_reaches_the_answer_and_the_verdict() {
    for (error, named, has_advice) in [
        ("Unauthorized", "401", true),
        ("leases \"relay\" is forbidden: User cannot get resource", "403", true),
        ("x509: certificate has expired", "certificate", true),
        ("client rate limiter Wait returned an error: context deadline exceeded", "rate limiter", true),
        ("etcdserver: leader changed", "without a leader", false),
        ("dial tcp: lookup api: no such host", "DNS", false),
        ("connect: connection refused", "refused", false),
    ] {
        let import = of(&[("00:00", ACQUIRED), ("09:10.1", &format!("{FAILED}{error}")), ("09:20.1", LOST)]);
        let (assumed, run) = (fault(&import), scenario::simulate(&scenario(&import)));
        assert_eq!((&*assumed.value, assumed.advice.is_some()), ("partition", has_advice), "{error}");
        for text in [&import.sentences.join(" "), &run.headline.assumed, &run.focus.assumed] {
            assert!(text.contains(named), "{text}");
        }
        assert_eq!(run.headline.assumed.contains("--survive"), !has_advice);
        let steps = run.focus.steps.iter().map(|step| &step.text);
        let mut texts = steps
            .chain(run.events.iter().map(|event| &event.text))
            .chain([&run.focus.cause, &run.headline.because]);
        assert_eq!(texts.find(|text| text.contains("partition")), None);
    }
}

#[test]
fn the_rate_limiter_at_the_deadline_explains_nothing() {
    let limited = format!("{FAILED}client rate limiter Wait returned an error");
    let import = of(&[("09:15.1", TIMED_OUT), ("09:20.1", &limited), ("09:20.1", LOST)]);
    assert_eq!(fault(&import).logged.as_deref(), Some("timeouts"));
    assert_eq!(fault(&of(&[("09:20.1", &limited), ("09:20.1", LOST)])).advice, None);
}

#[test]
fn the_verdict_follows_the_assumptions_that_remain() {
    let mut document = Document::parse(&of(&[("09:20.0", TIMED_OUT), ("09:20.1", LOST)]).document).unwrap();
    let mut after = |path: &str, value: &str| {
        document.set(path, value).unwrap();
        let scenario = document.scenario().unwrap();
        let text = scenario::simulate(&scenario).headline.assumed;
        (
            scenario.assumption("fault.outage.for").is_some_and(Assumption::is_lower_bound),
            text.contains("--survive"),
            text.is_empty(),
        )
    };
    assert_eq!(after("seed", "2"), (true, true, false));
    assert_eq!(after("fault.outage.for", "40s"), (false, false, false));
    assert_eq!(after("fault.outage.enabled", "false"), (false, false, true));
}

#[test]
fn a_long_wait_is_reported() {
    let answer = |time| of(&[("00:00", WAITING), (time, ACQUIRED)]).sentences.join(" ");
    assert!(answer("01:35").contains("95 s") && answer("01:35").contains("ReleaseOnCancel"));
    assert!(!answer("00:01").contains("ReleaseOnCancel"));
}

#[test]
fn every_input_is_accounted_for() {
    let text = log(&[
        ("00:00", ACQUIRED),
        ("00:01", "serving"),
        ("09:00", "we are no longer the leader"),
        ("09:01", "lost leadership"),
    ]);
    let import = read(&[
        ("log", &text),
        ("flags", "--leader-elect-retry-period=3s"),
        ("notes", "replicas: 2"),
        ("yml", "loop_wait: 5"),
        ("job", "shedlock"),
    ]);
    let uses: Vec<_> = import
        .inputs
        .iter()
        .map(|input| (input.is_used, input.unread, input.first_unread, input.preset))
        .collect();
    let unused = (false, 0, None, None);
    assert_eq!(
        uses,
        [(true, 2, Some(3), None), (true, 0, None, None), unused, unused, (false, 0, None, Some("shedlock"))]
    );
    let is_named = |name| import.sentences.iter().any(|sentence| sentence.contains(&format!(" in {name}")));
    assert_eq!(["log", "flags", "notes", "yml", "job"].map(is_named), [true, false, true, true, true]);
}

#[test]
fn text_of_another_product_points_to_its_preset() {
    for (text, preset) in [
        ("consumer poll timeout has expired: increase max.poll.interval.ms", "kafka-consumer"),
        ("Error: job stalled more than allowable limit", "bullmq"),
        ("broker_transport_options = {'visibility_timeout': 60}", "celery"),
        ("Error acquiring the state lock", "terraform"),
        ("redis.exceptions.LockNotOwnedError: Cannot release", "redis-py"),
    ] {
        assert_eq!(import::import(text), Err(Error::OtherProduct(preset)));
    }
}

#[test]
fn a_term_that_ended_without_a_word_is_an_incident() {
    for last in ["Lock owner: pg2; I am pg1", "no action. I am (pg2), the leader with the lock"] {
        let import = of(&[("00:00", LEADS), ("02:00", last)]);
        assert_eq!((&*fault(&import).value, &*value(&import, "fault.crash.on")), ("crash", "pg1"));
    }
}

#[test]
fn a_key_that_was_gone_is_no_outage() {
    let text = log(&[
        ("09:00.5", "failed to update leader lock"),
        ("09:50.0", "demoted self because failed to update leader lock in DCS"),
    ]);
    let text = format!("etcd.EtcdKeyNotFound: Key not found\n{text}");
    let import = one(&text);
    assert_eq!((import.observed[0].cause, &*fault(&import).value), (Some(Cause::Gone), "pause"));
    assert!(stops_at(&import, "09:00.5") && import.reproduced == Some(true), "{}", import.document);
    assert_eq!(
        contradicting_line(&one(&(text + &log(&[("09:50.1", "Lock owner: None; I am pg1")])))),
        Some(4)
    );
}

#[test]
fn requests_name_the_service_and_the_timeout_of_patroni() {
    let of_kubernetes = of(&[
        ("09:00.0", LEADS),
        ("09:10.0", "Lock owner: pg1; I am pg1"),
        ("09:18.0", "Request to server https://k:443 failed: Read timed out. (read timeout=7.9995)"),
        ("09:18.3", "Concurrent update of pg"),
        ("09:19.3", "failed to update leader lock"),
        ("09:23.0", "demoted self because failed to update leader lock in DCS"),
    ]);
    let of_consul = of(&[
        ("09:23.1", "promoted self to leader because i had the session lock"),
        ("09:23.0", "demoted self because DCS is not accessible and i was a leader"),
        ("09:19.3", "Error communicating with DCS"),
        (
            "09:19.2",
            "urllib3.exceptions.MaxRetryError: url: /v1/kv/pg: Read timed out. (read timeout=2.6666666666)",
        ),
    ]);
    // The conflict ends the attempts on Kubernetes early, so they do not show `retry_timeout`.
    for (import, kind, holder, after) in
        [(of_kubernetes, "kubernetes", "pg1", "20s"), (of_consul, "consul", "A", "18s")]
    {
        let paths = ["lock.kind", "lock.ttl", &format!("worker.{holder}.renew.give_up.after")];
        assert_eq!(paths.map(|path| value(&import, path)), [kind, "30s", after]);
        assert!(import.observed.iter().any(|event| event.cause == Some(Cause::Timeout)));
        assert!(stops_at(&import, "09:19.3") && import.reproduced == Some(true), "{}", import.document);
    }
}

#[test]
fn a_demotion_for_another_reason_is_no_lost_lock() {
    for reason in
        ["primary startup is taking too long", "watchdog could not be activated", "of something new"]
    {
        let import = of(&[("09:00", &format!("Demoting self because {reason}"))]);
        assert_eq!(
            (import.observed[0].kind, &*value(&import, "fault.stop.kind")),
            (Kind::ShutDown, "terminate")
        );
    }
}

const OPENED: &str = "Session establishment complete, sessionid=0x2b, negotiated timeout=";

#[test]
fn a_reported_pause_has_its_own_length() {
    let silent = |millis| {
        format!("Client session timed out, have not heard from server in {millis}ms for sessionid 0x2b")
    };
    for monitor in [
        "Detected pause in JVM or host machine (eg GC): pause of approximately 14000ms",
        "We slept 17000ms instead of 3000ms",
    ] {
        for (silence, line) in [(15_500, None), (29_000, Some(2))] {
            let import = of(&[
                ("00:00", &format!("{OPENED}12000")),
                ("09:20.00", &silent(silence)),
                ("09:20.01", monitor),
                ("09:20.30", "Unable to reconnect to ZooKeeper service, session 0x2b has expired"),
            ]);
            assert_eq!(value(&import, "fault.pause.for"), "14s");
            assert!(!is_assumed(&import, "fault.pause.kind"));
            assert_eq!(contradicting_line(&import), line, "{}", import.document);
        }
        assert_eq!(import::import(&log(&[("09:20", monitor)])), Err(Error::Unknown));
    }
}

#[test]
fn newer_clients_of_zookeeper_end_a_silent_session() {
    let closing = "Session 0x2b for server zk, Closing socket connection. Attempting reconnect except it is a SessionExpiredException";
    let (old, new) = (format!("{closing}."), format!("{closing} or SessionTimeoutException."));
    for (silence, other, ttl, is_lost) in [
        (48_003, "", "36s", true),
        (48_003, &old, "72s", false),
        (16_002, "", "24s", false),
        (16_002, &new, "12s", true),
    ] {
        let silent = format!(
            "Client session timed out, have not heard from server in {silence}ms for session id 0x2b"
        );
        let import = of(&[("09:20.0", &silent), ("09:20.0", other)]);
        assert_eq!(
            (&*value(&import, "lock.ttl"), simulated_stop(&import).is_some()),
            (ttl, is_lost),
            "{}",
            import.document
        );
        assert_eq!(import.sentences.iter().any(|sentence| sentence.contains("3.9.3")), other.is_empty());
        assert_eq!(import.reproduced, Some(true), "{}", import.document);
    }
}

#[test]
fn the_c_client_of_zookeeper_is_read() {
    let line = |time, text| format!("2026-05-06 08:{time},250:77(0x7f00):ZOO_{text}\n");
    let import = one(&[
        line("00:00", &*format!("INFO@check_events@1: {OPENED}9000")),
        line("09:20", "ERROR@handle_socket_error_msg@2: Socket zk:2181 zk retcode=-7, errno=110(Connection timed out): connection to zk:2181 timed out (exceeded timeout by 2ms)"),
        line("09:31", "ERROR@handle_socket_error_msg@3: Socket zk:2181 zk retcode=-112, errno=116(Stale file handle): sessionId=0x2b has expired."),
    ].concat());
    assert_eq!(events(&import)[1..], ["08:09:20.250 A request-failed", "08:09:31.250 A gave-up"]);
    assert_eq!((&*value(&import, "lock.ttl"), import.reproduced), ("9s", Some(true)));
}

#[test]
fn an_expiry_can_be_the_exception_of_a_line() {
    let text = log(&[("09:20", "Session 0x2b for server zk, Closing socket connection.")]);
    let import = one(&format!(
        "{text}SessionExpiredException: Unable to reconnect to ZooKeeper service, session 0x2b has expired"
    ));
    assert_eq!(events(&import)[1], "08:09:20.000 A gave-up");
}

#[test]
fn a_failure_before_the_run_can_contradict_it() {
    assert_eq!(
        contradicting_line(&of(&[("09:00", TIMED_OUT), ("09:30", TIMED_OUT), ("09:30", LOST)])),
        Some(1)
    );
}

#[test]
fn failsafe_mode_is_never_reproduced() {
    let import = of(&[
        ("09:00", LEADS),
        ("09:20", "Error communicating with DCS"),
        ("09:20", "continue to run as a leader because failsafe mode is enabled"),
        ("09:30", LEADS),
    ]);
    assert_eq!(contradicting_line(&import), Some(3));
}

#[test]
fn a_holder_that_finds_its_lock_taken_names_its_successor() {
    let import = of(&[
        ("08:00", LEADS),
        ("09:00", "Lock owner: pg2; I am pg1"),
        ("09:00", "demoting self because I do not have the lock and I was a leader"),
    ]);
    let names: Vec<String> = scenario(&import).worker.into_iter().map(|worker| worker.name).collect();
    assert_eq!(names, ["pg1", "pg2"]);
    assert_eq!((&*fault(&import).value, import.reproduced), ("pause", Some(true)));
}

fn says(import: &Import, part: &str) -> bool {
    import.sentences.iter().any(|sentence| sentence.contains(part))
}

#[test]
fn a_failed_request_just_after_the_loss_gives_the_cause() {
    let refused = format!("{FAILED}connection refused");
    for (lines, logged, mode) in [
        (&[("09:20.0", LOST), ("09:20.1", &*refused)][..], Some("refused connections"), "refused"),
        (&[("09:20.0", LOST), ("09:40.0", &refused)], None, "silent"),
        (&[("09:19.9", TIMED_OUT), ("09:20.0", LOST), ("09:20.1", &refused)], Some("timeouts"), "silent"),
    ] {
        let import = of(lines);
        assert_eq!((fault(&import).logged.as_deref(), &*value(&import, "fault.outage.mode")), (logged, mode));
        assert_eq!(says(&import, "ran into its deadline"), logged.is_none());
    }
}

#[test]
fn a_session_that_a_server_has_ended_was_free_before() {
    let expired = "Unable to reconnect to ZooKeeper service, session 0x2b has expired";
    let closed = "Unable to read additional data from server sessionid 0x2b, likely server has closed socket";
    let silent = "Client session timed out, have not heard from server in 30002ms for sessionid 0x2b";
    let wrapped = format!("Session 0x2b for server zk, Closing socket connection.\nException: {expired}");
    for (lines, kind) in [
        (&[("09:21", &*wrapped)][..], "partition"),
        (&[("09:20", closed), ("09:21", expired)], "pause"),
        (&[("09:01", closed), ("09:21", expired)], "partition"),
        (&[("09:20", silent), ("09:21", expired)], "pause"),
    ] {
        let import = of(lines);
        let scenario = scenario(&import);
        let taken = scenario::simulate(&scenario).facts.beliefs[1].from;
        assert!(millis(&scenario.local_start().unwrap().time_of_day(taken)) <= millis("08:09:21"));
        assert_eq!((&*fault(&import).value, import.reproduced), (kind, Some(true)), "{}", import.document);
    }
    let opened = format!("{OPENED}45000");
    let import = of(&[("00:00", &opened), ("09:20", silent), ("09:21", expired)]);
    assert_eq!(contradicting_line(&import), Some(3));
}

#[test]
fn an_outage_lasts_while_curator_is_suspended() {
    let import = of(&[
        ("09:00.0", "Client session timed out, have not heard from server in 8001ms for sessionid 0x2b"),
        ("09:12.1", "Session timeout has elapsed while SUSPENDED. Adjusted session timeout ms: 12000"),
    ]);
    assert!(says(&import, "outage, 16.1 s") && import.reproduced == Some(true), "{:?}", import.sentences);
}

#[test]
fn lines_of_several_pods_are_no_takeover() {
    let text = |holder: &str, candidate: &str| {
        format!(
            "{holder}I0506 08:09:20.100000 1 leaderelection.go:1] {RENEWED}\n{candidate}I0506 08:09:20.600000 1 leaderelection.go:1] {HELD}"
        )
    };
    for (holder, candidate) in [
        ("[relay-0] ", "[relay-1] "),
        ("mail-system relay-0 main ", "mail-system relay-1 main "),
        ("mail/relay-0[main] ", "mail/relay-1[main] "),
    ] {
        let import = one(&text(holder, candidate));
        assert_eq!(events(&import), ["08:09:20.100 relay-0 renewed", "08:09:20.600 relay-1 follows"]);
        assert_eq!((import.reproduced, says(&import, "several processes")), (None, false));
    }
    let import = one(&text("", ""));
    assert_eq!((import.reproduced, says(&import, "several processes")), (None, true));
}

#[test]
fn slow_attempts_of_a_candidate_rule_out_the_default_period() {
    for (second, period) in [("09:04", "2s"), ("09:08", "5s"), ("12:00", "2s")] {
        let import = of(&[("09:00", HELD), (second, HELD)]);
        assert_eq!((&*value(&import, "lock.retry"), is_assumed(&import, "lock.retry")), (period, true));
    }
}

#[test]
fn a_manager_works_until_it_stops_its_parts() {
    let import = of(&[("09:20.0", LOST), ("09:23.0", "Stopping and waiting for leader election runnables")]);
    assert_eq!(events(&import), ["08:09:20.000 A gave-up", "08:09:23.000 A stopped"]);
    assert!(says(&import, "only at 08:09:23"));
    assert_eq!(contradicting_line(&import), Some(2));
}

#[test]
fn last_words_after_a_signal_are_no_loss() {
    let signal = "Received SIGTERM signal, shutting down controller.";
    let import = of(&[("00:00", ACQUIRED), ("09:20.0", signal), ("09:20.2", "leader election lost")]);
    assert_eq!(events(&import)[1..], ["08:09:20.000 A shut-down"]);
}

#[test]
fn kazoo_counts_only_in_a_log_of_patroni() {
    let dropped = ("09:04", "Connection dropped: Connection refused");
    let import = of(&[("09:00", LEADS), dropped, ("09:04", "Zookeeper connection lost")]);
    assert_eq!(
        (import.observed[1].cause, &*value(&import, "lock.kind")),
        (Some(Cause::Refused), "zookeeper")
    );
    assert_eq!(import::import(&log(&[dropped])), Err(Error::Unknown));
}

#[test]
fn a_demoted_leader_can_keep_its_lock() {
    let owner = "Lock owner: pg1; I am pg1";
    let answer = |time| of(&[("09:00", "Demoting self (offline)"), (time, owner)]);
    assert!(says(&answer("09:50"), "still had it as the holder at 08:09:50"));
    assert!(!says(&answer("09:01"), "still had it"));
}

#[test]
fn an_expiry_in_a_log_of_the_server_is_reported_as_unread() {
    let import =
        of(&[("00:00", &format!("{OPENED}9000")), ("09:00", "ZooKeeperServer: Expiring session 0x2b")]);
    assert_eq!(import.inputs[0].first_unread, Some(2));
}

#[test]
fn a_candidate_of_an_unknown_lease_names_no_holder() {
    let line = |pod, text: &str| format!("[{pod}] I0506 08:09:20.100000 1 leaderelection.go:1] {text}\n");
    let other = RENEWED.replace("relay", "spool");
    let import = one(&[line("web-1", HELD), line("web-2", RENEWED), line("web-3", &other)].concat());
    assert_eq!((import.observed.len(), import.reproduced), (1, None));
}

#[test]
fn an_inaccessible_service_is_the_cause_unless_a_line_says_more() {
    let demotion = ("09:20", "demoting self because DCS is not accessible and I was a leader");
    assert_eq!(fault(&of(&[demotion])).logged.as_deref(), Some("an inaccessible lock service"));
    let import = of(&[("09:19", "Request to server http://e failed: Read timed out"), demotion]);
    assert_eq!(fault(&import).logged.as_deref(), Some("timeouts"));
}

#[test]
fn a_timeout_that_the_run_lacks_is_named() {
    let import = crate::one(
        "E0311 09:15:29.500000 4100 leaderelection.go:325] error retrieving resource lock kube-system/kube-controller-manager: \
         Get \"https://192.0.2.1:6444/api/v1/namespaces/kube-system/endpoints/kube-controller-manager?timeout=10s\": \
         net/http: request canceled (Client.Timeout exceeded while awaiting headers)\n",
    );
    assert_eq!(contradicting_line(&import), Some(1));
}

#[test]
fn a_second_acquisition_of_one_process_is_named() {
    let conflict = "error initially creating leader election record: leases \"relay\" already exists";
    let with_second = |at| {
        crate::timed(&[(2.7, WAITING), (2.7, WAITING), (2.8, ACQUIRED), (2.83, conflict), (at, ACQUIRED)])
    };
    assert_eq!(contradicting_line(&with_second(11.9)), Some(5));
    assert_eq!(contradicting_line(&with_second(2.9)), None);
}

#[test]
fn a_failed_call_of_patroni_is_an_outage_unless_it_went_to_the_database() {
    let leads = (8.5, "INFO: no action.  i am the leader with the lock");
    for (line, is_outage) in [
        ("WARNING: Retry got exception: 500 rpc error getting client: connection refused", true),
        ("ERROR: get_cluster", true),
        ("WARNING: Retry got exception: connection problems", false),
    ] {
        let import = crate::timed(&[leads, (20.0, line)]);
        assert_eq!(scenario(&import).fault.len(), usize::from(is_outage), "{line}");
    }
}

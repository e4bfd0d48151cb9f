//! Tests for the checks of documents with the right structure. Each case changes a valid document
//! and compares the complete messages.

use document::Document;

const TEXT: &str = r#"
version = 1
title = "Checks"
duration = "30s"
lock = { kind = "etcd", nodes = ["n1", "n2", "n3"], ttl = "10s" }
store = [{ name = "disk", kind = "fenced-row" }]
sweeper = [{ name = "broom", store = "disk", every = "10s", host = "box" }]
worker = [
  { name = "A", margin = "2s", renew = { every = "3s" }, program = [{ acquire = "job" }, { claim = "disk" }, { repeat = 3, steps = [{ check = "stop-time" }, { write = "disk" }] }, { release = "job" }] },
  { name = "B", extends = "A" },
]
fault = [
  { id = "gc", kind = "pause", on = "A", at = "4s", for = "1s" },
  { id = "split", kind = "partition", from = "leader", to = "others", at = "5s" },
  { id = "back", kind = "restore", on = ["n1", "n2"], at = "6s", for = "1s", backup_at = "2s" },
  { id = "step", kind = "clock-jump", on = "box", at = "7s", by = "-3s" },
  { id = "fast", kind = "clock-drift", on = "follower", at = { after = "anyone acquires" }, ppm = 200 },
]
expect = [{ write = { store = "disk", worker = "A" } }, { event = { process = "n1" } }]
"#;

fn with(sets: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(TEXT).unwrap_or_else(|problems| panic!("{problems}"));
    for (path, value) in sets {
        document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
    }
    document
}

/// Verifies that the changes cause exactly these problems.
fn check(sets: &[(&str, &str)], expected: &str) {
    let problems = with(sets).scenario().expect_err(expected).0;
    let told: Vec<String> =
        problems.into_iter().map(|problem| document::Problem { line: None, ..problem }.to_string()).collect();
    assert_eq!(told.join("\n"), expected, "{sets:?}");
}

fn fine(sets: &[(&str, &str)]) {
    if let Err(problems) = with(sets).scenario() {
        panic!("{problems} after {sets:?}");
    }
}

#[test]
fn a_look_at_a_journal_is_refused_where_it_would_be_one() {
    let two = (
        "store",
        "[{ name = \"disk\", kind = \"fenced-row\", lock = \"job\" }, { name = \"log\", kind = \"journal\", lock = \"job\" }]",
    );
    let logs = ("worker.B.program", "[{ acquire = \"job\" }, { claim = \"log\" }]");
    let looks = |worker: &str| (format!("worker.{worker}.on_store_timeout"), "\"read-first\"");
    let (a, b) = (looks("A"), looks("B"));
    let (a, b) = ((a.0.as_str(), a.1), (b.0.as_str(), b.1));
    // A writes to no journal. B does, and inherits `on_store_timeout` from A.
    fine(&[two, a]);
    fine(&[two, logs]);
    for looks in [a, b] {
        check(
            &[two, logs, looks],
            "worker.B.on_store_timeout: a read of the journal `log` does not show whether a majority has accepted an entry; remove this key: the worker then sends the same entry again",
        );
    }
}

#[test]
fn plain_keys_are_etcds() {
    let puts = ("worker.B.program", "[{ acquire = \"job\" }, { put = \"a\" }]");
    fine(&[puts]);
    check(
        &[puts, ("lock.kind", "consul")],
        "worker.B.program.1.put: plain keys are supported for etcd only, not for consul; remove this step, or set `lock.kind = \"etcd\"`",
    );
}

#[test]
fn what_makes_sense_is_fine() {
    fine(&[]);
    fine(&[("lock.leader", "none")]);
    fine(&[
        ("lock.expiry_check", "0s"),
        ("lock.disk_latency", "3ms"),
        ("lock.checkpoint", "{ every = \"1s\" }"),
    ]);
    fine(&[("worker.A.renew", "{ every = \"20s\", give_up = \"never\" }")]);
    fine(&[("fault.gc.at", "40s"), ("fault.gc.enabled", "false")]);
    fine(&[("fault.gc.at", "{ after = \"broom finds an orphan\", nth = 3 }")]);
    fine(&[
        ("fault.gc.at", "{ after = \"holder writes\" }"),
        ("fault.split.at", "{ after = \"leader grants\" }"),
    ]);
    fine(&[("worker.B.host", "A"), ("host.A.drift_ppm", "50"), ("host.box.wall_offset", "-3s")]);
}

/// Each kind of lock service has its own ranges. A new kind removes the settings of the old one.
#[test]
fn a_lock_service_takes_what_its_kind_takes() {
    for kind in document::model::KINDS {
        if kind.name != "none" {
            fine(&[("lock.kind", kind.name), ("fault.back.on", "[\"n1\"]")]);
        }
    }
    let kind = |kind: &'static str| [("lock.kind", kind), ("fault.back.on", "[\"n1\"]")];
    let refused = |name: &'static str, set: (&'static str, &'static str), expected: &str| {
        let [kind, back] = kind(name);
        check(&[kind, back, ("worker.A.margin", "0"), ("worker.A.renew", "{}"), set], expected);
    };
    refused("consul", ("lock.ttl", "5s"), "lock.ttl: consul needs a lease of 10s to 86400s, not 5s");
    refused(
        "hazelcast",
        ("lock.ttl", "900ms"),
        "lock.ttl: hazelcast needs a lease of at least 1s, not 900ms\nlock.session_heartbeat: 5s is too long: it must be less than `lock.ttl`, 900ms",
    );
    refused(
        "hazelcast",
        ("lock.session_heartbeat", "10s"),
        "lock.session_heartbeat: 10s is too long: it must be less than `lock.ttl`, 10s",
    );
    refused("consul", ("lock.lock_delay", "61s"), "lock.lock_delay: consul allows at most 60s, not 61s");
    refused("chubby", ("lock.lock_delay", "61s"), "lock.lock_delay: chubby allows at most 60s, not 61s");
    refused("chubby", ("lock.ttl", "61s"), "lock.ttl: chubby needs a lease of 1s to 60s, not 61s");
    refused("chubby", ("lock.ttl", "900ms"), "lock.ttl: chubby needs a lease of 1s to 60s, not 900ms");
    refused(
        "chubby",
        ("lock.reply_before_expiry", "10s"),
        "lock.reply_before_expiry: 10s is too long: it must be less than `lock.ttl`, 10s",
    );
    refused("chubby", ("lock.grace", "2h"), "lock.grace: 7200s is too long: the maximum is 3600s");
    refused(
        "chubby",
        ("lock.epoch", "0"),
        "lock.epoch: 0 is out of range: expected at least 1 and less than 70368744177664",
    );
    refused("chubby", ("lock.leader", "n9"), "lock.leader: unknown node `n9`; did you mean `n1`?");
    refused(
        "chubby",
        ("worker.A.margin", "3s"),
        "worker.A.margin: a margin of 3s puts the session in jeopardy before each extension, which arrives 2.5s before the lease expires (`lock.reply_before_expiry`); use a shorter margin or a longer `lock.reply_before_expiry`",
    );
    refused(
        "chubby",
        ("worker.A.wait", "queue"),
        "worker.A.wait: chubby has no queue; use `wait = \"watch\"`, its default",
    );
    refused(
        "kubernetes",
        ("lock.ttl", "500ms"),
        "lock.ttl: kubernetes needs a lease of at least 1s, not 500ms\nlock.ttl: 500ms is not a whole number of seconds, which `leaseDurationSeconds` requires",
    );
    refused(
        "kubernetes",
        ("lock.retry", "9s"),
        "lock.retry: client-go requires a RenewDeadline of more than 10.8s (1.2 times RetryPeriod), but it is 6.666s; use a longer `renew_deadline` or a shorter `retry`",
    );
    refused(
        "redis",
        ("lock.nodes", "[\"n1\", \"n2\"]"),
        r#"lock.nodes: redis needs one node, not 2; write `kind = "redis-replicated"` or `kind = "redlock"`"#,
    );
    refused(
        "redis-replicated",
        ("lock.wait", "9"),
        "lock.wait: 9 replicas are required, but there are only 2",
    );
    refused(
        "redis",
        ("worker.A.wait", "queue"),
        "worker.A.wait: redis has neither a queue nor watches; use `wait = { poll = \"200ms\" }`, its default",
    );
    refused(
        "consul",
        ("worker.A.wait", "queue"),
        "worker.A.wait: consul has no queue; use `wait = \"watch\"`, its default",
    );
    let felix = |sets: &[(&'static str, &'static str)], expected: &str| {
        let [kind, back] = kind("felix");
        check(
            &[[kind, back, ("worker.A.margin", "0"), ("worker.A.renew", "{}")].as_slice(), sets].concat(),
            expected,
        );
    };
    let memory = ("lock.consistency", "memory");
    felix(&[memory], "lock.nodes: felix needs one node, not 3");
    felix(
        &[memory, ("lock.nodes", "[\"n1\"]"), ("worker.A.wait", "watch")],
        "worker.A.wait: felix has neither a queue nor watches; use `wait = { poll = \"1s\" }`, its default",
    );
    felix(
        &[("lock.consistency", "leader"), ("lock.lease_free_reads", "true")],
        "lock.lease_free_reads: this key requires `consistency = \"quorum\"`",
    );
    felix(
        &[("lock.consistency", "majority")],
        "lock.consistency: unknown value `majority`; use `quorum`, `leader` or `memory`",
    );
    // ZooKeeper rejects no timeout, but adjusts it to 2 to 20 ticks of 2 s.
    let [zookeeper, back] = kind("zookeeper");
    fine(&[zookeeper, back, ("lock.ttl", "100ms"), ("worker.A.margin", "3s")]);
    check(
        &[zookeeper, back, ("lock.ttl", "100ms"), ("worker.A.margin", "4s")],
        "worker.A.margin: a margin of 4s is too long for a lease of 4s (adjusted by zookeeper from `lock.ttl`); use a shorter margin or a longer lease",
    );
}

#[test]
fn numbers_have_limits() {
    check(&[("version", "2")], "version: unsupported version 2: expected 1");
    check(&[("title", "")], "title: the title is empty");
    check(
        &[("seed", "9007199254740992")],
        "seed: 9007199254740992 is too large: it must be less than 9007199254740992",
    );
    let ten: Vec<String> = (1..11).map(|i| format!("\"n{i}\"")).collect();
    check(&[("lock.nodes", &format!("[{}]", ten.join(",")))], "lock.nodes: etcd needs 1 to 9 nodes, not 10");
    check(
        &[("lock.term", "0")],
        "lock.term: 0 is out of range: expected at least 1 and less than 70368744177664",
    );
    check(
        &[("lock.ttl", "10us"), ("worker.A.margin", "0")],
        "lock.ttl: 10us is too short: the minimum is 1ms\nworker.A.renew.every: an interval of 3s is too long for a lease of 2s (adjusted by etcd from `lock.ttl`)",
    );
    check(&[("lock.heartbeat", "1us")], "lock.heartbeat: 1us is too short: the minimum is 1ms");
    check(
        &[("network.delay", "2h")],
        "network.delay: 2h is too long: the maximum is 3600s".replace("2h", "7200s").as_str(),
    );
    check(
        &[("worker.A.program.2.repeat", "0")],
        "worker.A.program.2.repeat: 0 is out of range: expected 1 to 10000",
    );
    check(
        &[("worker.A.program.2.repeat", "10001")],
        "worker.A.program.2.repeat: 10001 is out of range: expected 1 to 10000",
    );
    check(
        &[("worker.A.program.2.steps.1.effects", "1000000001")],
        "worker.A.program.2.steps.1.effects: 1000000001 effects are too many: the maximum is 1000000000",
    );
    check(
        &[("fault.fast.ppm", "-900001")],
        "fault.fast.ppm: -900001 is out of range: expected -900000 to 99000000 parts per million",
    );
    check(
        &[("host.A.drift_ppm", "99000001")],
        "host.A.drift_ppm: 99000001 is out of range: expected -900000 to 99000000 parts per million",
    );
    check(&[("fault.fast.at.nth", "0")], "fault.fast.at.nth: 0 is out of range: expected 1 to 1000000");
    let many: Vec<String> = (0..33).map(|i| format!("{{ name = \"w{i}\", extends = \"A\" }}")).collect();
    let all = format!("[{{ name = \"A\", program = [{{ acquire = \"job\" }}] }}, {}]", many.join(", "));
    check(&[("worker", &all)], "worker: 34 items are too many: the maximum is 32");
}

#[test]
fn settings_do_not_contradict_each_other() {
    check(
        &[("lock.ttl", "2s"), ("worker.A.renew.every", "1s")],
        "worker.A.margin: a margin of 2s is too long for a lease of 2s (`lock.ttl`); \
         use a shorter margin or a longer lease",
    );
    check(
        &[("worker.A.renew.every", "10s")],
        "worker.A.renew.every: an interval of 10s is too long for a lease of 10s (`lock.ttl`)",
    );
    check(
        &[("lock.heartbeat", "600ms")],
        "lock.heartbeat: an election timeout of 1s is shorter than two heartbeats of 600ms",
    );
    check(&[("fault.gc.at", "31s")], "fault.gc.at: 31s is after the end of the simulation at 30s");
    check(
        &[("fault.gc.for", "0s")],
        "fault.gc.for: the duration must be more than 0s; remove `for` if the fault does not end",
    );
    check(&[("fault.step.for", "1s")], "fault.step.for: a clock jump has no duration: remove `for`");
    check(
        &[("fault.back.backup_at", "6s")],
        "fault.back.backup_at: a backup taken at 6s does not exist yet at 6s",
    );
    check(&[("fault.split.from", "others")], "fault.split.to: \"others\" cannot be at both ends");
    check(
        &[("fault.back.backup_of", "disk")],
        "fault.back.backup_of: `n1` is a member of the lock service and cannot use the backup of a store; \
         name a member of the lock service, or remove `backup_of` to restore `n1` from its own backup",
    );
    let disk_from_server = [("fault.back.on", "disk"), ("fault.back.backup_of", "leader")];
    let message = "fault.back.backup_of: `disk` is a store and cannot use the backup of a member of the \
         lock service; name a store, or remove `backup_of` to restore `disk` from its own backup";
    check(&disk_from_server, message);
}

#[test]
fn texts_have_a_length_that_can_be_shown() {
    let (text, word) = ("x".repeat(4_001), "x".repeat(65));
    check(&[("about", &text)], "about: 4001 characters are too many: the maximum is 4000");
    check(&[("takeaway", &text)], "takeaway: 4001 characters are too many: the maximum is 4000");
    check(&[("subject", &text)], "subject: 4001 characters are too many: the maximum is 200");
    check(
        &[("store.disk.effect", &format!("{{ noun = \"{word}\", verb = \"done\" }}"))],
        "store.disk.effect.noun: 65 characters are too many: the maximum is 64",
    );
    check(
        &[("step", &format!("[{{ at = \"1s\", text = \"{text}\" }}]"))],
        "step.0.text: 4001 characters are too many: the maximum is 4000",
    );
    check(
        &[(&format!("variant.{word}.about"), "x")],
        &format!("variant.{word}: 65 characters are too many: the maximum is 64"),
    );
    assert!(with(&[("about", &text[1..])]).scenario().is_ok());
}

#[test]
fn names_are_names_and_belong_to_one() {
    check(
        &[("worker.B.name", "A")],
        "worker.A.name: `A` is already the name of a worker; process names must be unique",
    );
    check(
        &[("worker.B.name", "n2")],
        "worker.n2.name: `n2` is already the name of a member of the lock service, so a worker cannot have it; \
         process names must be unique",
    );
    check(
        &[("lock.nodes", "[\"n1\", \"n2\", \"n2\"]")],
        "lock.nodes.2: `n2` is already the name of a member of the lock service; process names must be unique",
    );
    check(
        &[("worker.B.name", "leader")],
        "worker.leader.name: `leader` is a reserved word: choose another name",
    );
    check(
        &[("worker.B.name", "B B")],
        "worker.B B.name: invalid name \"B B\": use letters, digits, `-`, `_` and `.`",
    );
    check(&[("worker.B.name", "")], "worker.1.name: the name is empty");
    let long = "b".repeat(64);
    check(
        &[("worker.B.name", &long)],
        &format!("worker.{long}.name: the name is too long: the maximum is 63 characters"),
    );
    check(&[("fault.split.id", "gc")], "fault.gc.id: duplicate fault name `gc`");
}

#[test]
fn everybody_who_is_named_is_there() {
    check(&[("lock.leader", "n4")], "lock.leader: unknown node `n4`; did you mean `n1`?");
    check(&[("worker.B.extends", "C")], "worker.B.extends: unknown worker `C`; use `A`");
    check(
        &[("worker.A.program.0.acquire", "jbo")],
        "worker.A.program.3.release: the program does not acquire the lock `job`; did you mean `jbo`?",
    );
    check(
        &[("worker.A.program.1.claim", "dsik")],
        "worker.A.program.1.claim: unknown store `dsik`; did you mean `disk`?",
    );
    check(
        &[("worker.A.program.1.claim", "n1")],
        "worker.A.program.1.claim: expected a store, but `n1` is a member of the lock service; use `disk`",
    );
    check(
        &[("sweeper.broom.store", "disc")],
        "sweeper.broom.store: unknown store `disc`; did you mean `disk`?",
    );
    check(
        &[("sweeper.broom.lock", "jobs")],
        "sweeper.broom.lock: no worker acquires the lock `jobs`; did you mean `job`?",
    );
    check(
        &[("store.disk.lock", "jobs")],
        "store.disk.lock: no worker acquires the lock `jobs`; did you mean `job`?",
    );
    check(
        &[("host.C.wall_offset", "3s")],
        "host.C.name: no process runs on the host `C`; use `n1`, `n2`, `n3`, `disk`, `A`, `B` or `box`",
    );
    check(
        &[("host.broom.wall_offset", "3s")],
        "host.broom.name: `broom` is not a host, but runs on the host `box`; use `box`",
    );
    check(&[("fault.gc.on", "n11")], "fault.gc.on: unknown process or host `n11`; did you mean `n1`?");
    check(
        &[("fault.gc.on", "box")],
        "fault.gc.on: expected a process, but `box` is a host; use the kind `suspend` for all processes on `box`",
    );
    check(&[("fault.back.on", "[\"n1\", \"A\"]")], "fault.back.on.1: `A` is a worker, which has no disk");
    check(
        &[("fault.split.from", "laeder")],
        "fault.split.from: unknown process or host `laeder`; did you mean `leader`?",
    );
    check(
        &[("network.link", "[{ from = \"leader\", to = \"A\" }]")],
        "network.link.0.from: `leader` is a role, which only faults can use: name a process or a host",
    );
    check(
        &[("fault.fast.at", "{ after = \"anyone aquires\" }")],
        "fault.fast.at.after: unknown event \"aquires\"; did you mean `acquires`?",
    );
    check(
        &[("fault.fast.at", "{ after = \"n1 acquires\" }")],
        "fault.fast.at.after: `n1` is a member of the lock service, but \"acquires\" is an event of a worker",
    );
    check(
        &[("fault.fast.at", "{ after = \"n7 campaigns\" }")],
        "fault.fast.at.after: unknown process `n7`; did you mean `n1`?",
    );
    check(
        &[("fault.fast.at", "{ after = \"holder campaigns\" }")],
        "fault.fast.at.after: the holder is a worker, but \"campaigns\" is an event of a member of the lock service",
    );
    check(
        &[("expect.0.write.worker", "disk")],
        "expect.0.write.worker: expected a worker, but `disk` is a store; use `A` or `B`",
    );
    check(
        &[("expect.1.event", "{ process = \"n9\" }")],
        "expect.1.event.process: unknown process `n9`; did you mean `n1`?",
    );
    check(
        &[("expect.1.event", "{ kind = \"acquried\" }")],
        "expect.1.event.kind: unknown value `acquried`; did you mean `acquired`?",
    );
    check(
        &[("expect", "[{}]")],
        "expect.0: expected an `assessment`, `verdict`, `grant`, `write`, `event` or `tolerances`",
    );
}

#[test]
fn programs_come_to_an_end() {
    check(&[("worker.B", "{ name = \"B\", program = [] }")], "worker.B.program: expected at least one step");
    check(
        &[("worker.B", "{ name = \"B\" }")],
        "worker.B: missing program; add a `program`, or inherit one with `extends`",
    );
    check(
        &[("worker.B", "{ name = \"B\", program = [{ items = 3, steps = [{ read = \"disk\" }] }] }")],
        "worker.B.program.0.steps: none of these steps writes an item, so the loop would never end",
    );
    check(
        &[("worker.B", "{ name = \"B\", program = [{ check = \"stop-time\" }] }")],
        "worker.B.program.0.check: this step checks the stop time of a lock, but the program acquires none",
    );
    let mut nested = "{ work = \"1s\" }".to_owned();
    for _ in 0..9 {
        nested = format!("{{ repeat = 1, steps = [{nested}] }}");
    }
    let worker = format!("{{ name = \"B\", program = [{nested}] }}");
    let path = format!("worker.B.program{}", ".0.steps".repeat(9));
    check(&[("worker.B", &worker)], &format!("{path}: loops are nested more than 8 levels deep"));
    let locks: Vec<String> = (0..5).map(|i| format!("{{ acquire = \"l{i}\" }}")).collect();
    let worker = format!("{{ name = \"B\", program = [{}] }}", locks.join(", "));
    check(
        &[("worker.B", &worker), ("store.disk.lock", "job"), ("sweeper.broom.lock", "job")],
        "worker.B.program: 5 locks are too many: the maximum is 4",
    );
    check(
        &[("worker.B", "{ name = \"B\", program = [{ acquire = \"other\" }] }")],
        "store.disk: workers acquire several locks: `job` and `other`; set `lock` to the one that protects this store",
    );
    let steps = vec!["{ work = \"1ms\" }"; 257].join(", ");
    let worker = format!("{{ name = \"B\", program = [{steps}] }}");
    check(&[("worker.B", &worker)], "worker.B.program: 257 steps are too many: the maximum is 256");
}

#[test]
fn a_play_has_a_length_and_no_more_than_a_week() {
    check(&[("duration", "169h")], "duration: 608400s is too long: the maximum is 604800s");
    check(&[("duration", "0s"), ("fault", "[]")], "duration: the duration must be more than 0s");
}

/// A queue and a plain lock key are two separate protocols: on a real etcd, both workers would hold
/// the lock.
#[test]
fn those_who_take_a_lock_wait_alike() {
    check(
        &[("worker.B.wait", "\"watch\"")],
        "worker.B.wait: A waits for `job` in a queue, which is the default, and B does not, so both could hold it at once; \
         set the same `wait` for all workers of this lock",
    );
    fine(&[("worker.A.wait", "{ poll = \"1s\" }"), ("worker.B.wait", "\"watch\"")]);
    fine(&[("worker.B.wait", "\"queue\"")]);
}

/// Keys that the kind of a store does not use are errors, because their author expects an effect.
#[test]
fn a_store_has_only_what_its_kind_has() {
    check(
        &[("store.disk.nonce", "true")],
        "store.disk.nonce: a store of kind `fenced-row` does not support `nonce`; only `s3-manifest` does",
    );
    check(
        &[("store.disk.kind", "stream"), ("store.disk.equal_token", "rejected")],
        "store.disk.equal_token: a store of kind `stream` does not support `equal_token`; `fenced-row`, `sql`, `dynamodb` and `unfenced` do",
    );
    check(
        &[("store.disk.kind", "external-api"), ("store.disk.transaction_time", "5ms")],
        "store.disk.transaction_time: a store of kind `external-api` does not support `transaction_time`; `sql`, `dynamodb` and `kafka` do",
    );
    for (kind, key, value) in [
        ("sql", "check_gap", "5ms"),
        ("dynamodb", "fence_ttl", "5s"),
        ("fenced-row", "upload_time", "5ms"),
        ("kafka", "idempotency", "{ retention = \"24h\" }"),
        ("s3-manifest", "response_delay", "5ms"),
        ("sql", "put_condition", "if-absent"),
        ("unfenced", "keep_last_timestamp", "true"),
        ("stream", "partitions", "3"),
        ("versioned-row", "verify_transactions", "true"),
        ("session-checked", "equal_token", "rejected"),
    ] {
        let problems = with(&[("store.disk.kind", kind), (&format!("store.disk.{key}"), value)]).scenario();
        let problems = problems.expect_err("the check must fail").to_string();
        assert!(
            problems.contains(&format!("a store of kind `{kind}` does not support `{key}`")),
            "{problems}"
        );
    }
    for (kind, key, value) in [
        ("unfenced", "equal_token", "rejected"),
        ("unfenced", "check_gap", "5ms"),
        ("unfenced", "fence_ttl", "5s"),
        ("versioned-row", "check_gap", "5ms"),
        ("session-checked", "check_gap", "5ms"),
        ("external-api", "idempotency", "{ retention = \"24h\", in_progress_timeout = \"60s\" }"),
        ("kafka", "partitions", "100"),
    ] {
        fine(&[("store.disk.kind", kind), (&format!("store.disk.{key}"), value)]);
    }
    check(
        &[("store.disk.kind", "external-api"), ("store.disk.idempotency", "{ retention = \"0s\" }")],
        "store.disk.idempotency.retention: the duration must be more than 0s",
    );
    check(
        &[("store.disk.kind", "kafka"), ("store.disk.partitions", "0")],
        "store.disk.partitions: 0 is out of range: expected 1 to 100",
    );
    check(
        &[("store.disk.kind", "s3-manifst")],
        "store.disk.kind: unknown value `s3-manifst`; did you mean `s3-manifest`?",
    );
}

/// A session-checked store needs a lock service that can answer whether a grant still exists.
#[test]
fn a_session_is_checked_with_services_that_know_grants_by_their_tokens() {
    let nodes = "[\"n1\", \"n2\", \"n3\"]";
    for kind in ["etcd", "zookeeper", "consul"] {
        fine(&[("store.disk.kind", "session-checked"), ("lock.kind", kind), ("lock.nodes", nodes)]);
    }
    for kind in ["raft", "redlock", "redis-replicated"] {
        check(
            &[("store.disk.kind", "session-checked"), ("lock.kind", kind), ("lock.nodes", nodes)],
            &format!(
                "store.disk.kind: `{kind}` cannot tell whether a grant still exists; use `etcd`, `zookeeper`, `consul`, `chubby` or a lock in PostgreSQL"
            ),
        );
    }
}

#[test]
fn what_a_database_an_operator_and_a_sweeper_cannot_do() {
    let sql = ("store.disk.kind", "sql");
    check(
        &[sql, ("store.disk.idle_timeout", "5s")],
        "store.disk.idle_timeout: no transaction stays open while the worker works; use `claim = \"row-lock\"`",
    );
    check(
        &[sql, ("store.disk.claim", "row-lock"), ("store.disk.transaction_time", "5ms")],
        "store.disk.transaction_time: a transaction that holds the row lock lasts until the worker finishes: remove this key",
    );
    check(
        &[("store.disk.claim", "row-lock")],
        "store.disk.claim: a store of kind `fenced-row` does not support `claim`; only `sql` does",
    );
    check(
        &[("sweeper.broom.max_requeues", "0")],
        "sweeper.broom.max_requeues: 0 is out of range: expected 1 to 1000",
    );
    check(
        &[("store.disk.kind", "journal")],
        "sweeper.broom.store: a sweeper cannot check a journal, which has no index of claims",
    );
    check(
        &[("fault.gc", "{ id = \"gc\", kind = \"promote\", on = \"n1\", at = \"4s\" }")],
        "fault.gc.on: `etcd` has no replica to promote; use `lock.kind = \"redis-replicated\"`",
    );
    check(
        &[
            ("store.disk.kind", "stream"),
            ("fault.gc", "{ id = \"gc\", kind = \"fence-off\", on = \"disk\", at = \"4s\" }"),
        ],
        "fault.gc.on: `disk` has no fence to turn off",
    );
}

/// The JSON Schema has one table for all kinds of store, and the check of the structure agrees with it.
#[test]
fn a_key_of_another_kind_of_store_has_its_type() {
    let with_nonce = |value: &str| {
        let store = format!("store = [{{ name = 'db', kind = 'stream', nonce = {value} }}]");
        let rest = "lock = { kind = 'etcd' }\nworker = [{ name = 'A', program = [{ write = 'db' }] }]";
        Document::parse(&format!("version = 1\ntitle = 'T'\nduration = '9s'\n{store}\n{rest}")).unwrap()
    };
    assert!(with_nonce("true").check_structure().is_ok() && with_nonce("true").scenario().is_err());
    let problems = with_nonce("[]").check_structure().unwrap_err().0;
    assert_eq!(problems.iter().map(|problem| problem.path.as_str()).collect::<Vec<_>>(), ["store.db.nonce"]);
}

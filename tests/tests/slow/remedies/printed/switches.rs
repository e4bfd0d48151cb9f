//! Reads back the remedies that name a setting other than a duration of the lock.

use std::collections::BTreeSet;

use document::remedies::{Remedy, RemedyKind, Role, Sort};
use document::{Table, Value};

use super::{documents, files, preset, read, with_and_without_schedule};

type Keys = &'static [(&'static str, &'static str)];

const RELEASE_ON_CANCEL: Keys =
    &[("worker.A.release_on_terminate", "true"), ("worker.A.renew.release_on_give_up", "true")];
const RENEWS: Keys = &[("worker.A.renew.automatic", "true")];
const OWN_NAME: Keys = &[("worker.B.identity", "same-B")];
const SAME_NAME: Keys = &[("worker.A.identity", "same"), ("worker.B.identity", "same")];

/// Effect of each printed text in the real product. A setting without a text has its name.
const EFFECTS: &[(&str, Keys)] = &[
    ("ReleaseOnCancel: true,", RELEASE_ON_CANCEL),
    ("LeaderElectionReleaseOnCancel: true,", RELEASE_ON_CANCEL),
    ("--feature-gates=ControllerManagerReleaseLeaderElectionLockOnExit=true", RELEASE_ON_CANCEL),
    ("new KeepAliveLockProvider(provider, executor)", RENEWS),
    (".withCreateHeartbeatBackgroundThread(true)", RENEWS),
    ("UseSlidingInvisibilityTimeout = true,", RENEWS),
    (
        "lock.lock(30000, TimeUnit.MILLISECONDS);",
        &[("worker.A.renew.automatic", "false"), ("lock.ttl", "30s")],
    ),
    (".usingDbTime()", &[("lock.timestamps", "server")]),
    (".safeUpdate(true)", &[("worker.A.release_checks_owner", "true")]),
    ("-monitor-retry=60", &[("worker.A.renew.reconnects", "60")]),
    (
        ".connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy())",
        &[
            ("worker.A.renew.on_disconnect", "reconnect"),
            ("worker.A.renew.anchor", "failure"),
            ("worker.A.margin", "0s"),
        ],
    ),
    (".sessionTimeoutMs(40000)", &[("lock.ttl", "40s")]),
    ("consul:\n  checks: []", &[("lock.health_check", "false")]),
    ("\"Checks\": [],", &[("lock.health_check", "false")]),
    ("config.reaper = :none", &[("lock.reaper", "false")]),
    ("--pre-vote=true", &[("lock.pre_vote", "true")]),
    (
        "etcdutl snapshot restore snapshot.db --bump-revision 1000000000 --mark-compacted",
        &[("lock.restore_bump", "1000000000")],
    ),
    ("watchdog:\n  mode: required", &[("worker.A.watchdog", "true")]),
    ("pool_mode = session", &[("lock.pooler", "session")]),
    (
        "redis-cli CONFIG SET appendfsync always\n\
         redis-cli CONFIG SET appendonly yes\n\
         while redis-cli INFO | grep -Eq 'aof_rewrite_(in_progress|scheduled):1'; do sleep 1; done\n\
         redis-cli INFO | grep -q aof_enabled:1 &&\n  \
         redis-cli INFO | grep -q aof_last_bgrewrite_status:ok && redis-cli CONFIG REWRITE",
        &[("lock.persistence", "always")],
    ),
    ("synchronous_standby_names = 'ANY 1 (*)'", &[("lock.synchronous_standbys", "1")]),
    ("    cp-member-count: 3", &[("lock.cp_subsystem", "true")]),
    ("    cp-member-count: 3\n    persistence-enabled: true", &[("lock.persistence", "true")]),
    ("jetstream { sync_interval: always }", &[("lock.sync_every", "0s")]),
    ("FileStorage", &[("lock.in_memory", "false")]),
    ("WriteConcern.MAJORITY", &[("lock.synchronous_standbys", "1")]),
    ("MultiRegionConsistency", &[("lock.consistency", "strong")]),
    ("min-replicas-to-write 1", &[("lock.min_replicas", "1")]),
    ("transaction.partition.verification.enable=true", &[("store.data.verify_transactions", "true")]),
    ("CONFIG SET appendonly and appendfsync", &[("lock.persistence", "always")]),
    ("Identity", OWN_NAME),
    ("withOwnerName", OWN_NAME),
    ("org.quartz.scheduler.instanceId = AUTO", OWN_NAME),
    ("NTP on each host", &[("host.B.wall_offset", "0s")]),
    ("-lock-timeout", &[("worker.A.wait", r#"{ poll = "1s" }"#)]),
    (
        "task_acks_late",
        &[("worker.A.program", r#"[{ acquire = "lock" }, { write = "data" }, { release = "lock" }]"#)],
    ),
];

/// Presets with the mistakes that their defaults do not have.
const MISTAKES: &[(&str, Keys)] = &[
    ("client-go", SAME_NAME),
    ("amazon-lock-client", SAME_NAME),
    ("quartz", SAME_NAME),
    ("amazon-lock-client", &[("worker.A.renew.automatic", "false")]),
    ("redisson4", &[("worker.A.program", r#"[{ acquire = "lock" }]"#)]),
    (
        "celery",
        &[("worker.A.program", r#"[{ acquire = "lock" }, { release = "lock" }, { write = "data" }]"#)],
    ),
    ("patroni", &[("lock.kind", "consul"), ("lock.health_check", "true")]),
    ("postgres-row", &[("lock.nodes", r#"["n1", "n2"]"#)]),
    ("shedlock-mongodb", &[("lock.nodes", r#"["n1", "n2", "n3"]"#), ("lock.synchronous_standbys", "0")]),
    ("nats-kv", &[("lock.in_memory", "true")]),
    ("dynamodb-item", &[("lock.nodes", r#"["n1", "n2", "n3"]"#)]),
    ("postgres-advisory", &[("lock.pooler", "transaction")]),
    ("etcd", &[("lock.pre_vote", "false"), ("host", r#"[{ name = "B", wall_offset = "2s" }]"#)]),
    ("etcd", &[("store.data.kind", "kafka")]),
    ("etcd", &[("store.data.kind", "sql"), ("store.data.claim", "row-lock")]),
];

/// Returns the keys that a user changes who enters the text of a remedy.
fn effect(remedy: &Remedy) -> Option<Vec<(&'static str, String)>> {
    let texts: Vec<&str> = remedy.texts.iter().map(|text| text.text.as_str()).collect();
    let text = if texts.is_empty() { remedy.setting?.to_owned() } else { texts.join("\n") };
    if let Some(micros) = read(&text, "idle_in_transaction_session_timeout = {ms}") {
        return Some(vec![("store.data.idle_timeout", format!("{micros}us"))]);
    }
    let (_, keys) = EFFECTS.iter().find(|(known, _)| *known == text)?;
    Some(keys.iter().map(|(path, value)| (*path, (*value).to_owned())).collect())
}

#[test]
fn each_named_setting_gives_the_promised_scenario() {
    let mistakes = MISTAKES.iter().map(|(name, keys)| (format!("{name} with {keys:?}"), preset(name, keys)));
    let restored = ("a restore".to_owned(), fencepost_tests::documents::document("restored-backup", &[]));
    let (mut seen, mut wrong) = (BTreeSet::new(), Vec::new());
    for (name, document) in
        documents().into_iter().chain(mistakes).flat_map(with_and_without_schedule).chain([restored])
    {
        let scenario = document.scenario().unwrap_or_else(|problems| panic!("{name}: {problems}"));
        for remedy in document.remedies(&scenario).into_iter().filter(|remedy| remedy.sort == Sort::Setting) {
            seen.extend(remedy.setting);
            // The parent module reads these.
            if remedy.kind.role() == Role::Duration && remedy.kind != RemedyKind::IdleTimeout {
                continue;
            }
            let (mut promised, mut entered) = (document.clone(), document.clone());
            remedy.apply(&mut promised).unwrap();
            effect(&remedy).iter().flatten().for_each(|(path, value)| entered.set(path, value).unwrap());
            if entered.scenario().unwrap() != promised.scenario().unwrap() {
                wrong.push(format!("{name}: {remedy:?}"));
            }
        }
    }
    for file in files() {
        let remedies = file.get("remedy").and_then(Value::as_table).into_iter().flat_map(Table::iter);
        let settings = remedies.filter(|(_, remedy)| remedy.get("sort").is_none());
        let names = settings.filter_map(|(_, remedy)| remedy.get("name")?.as_str());
        wrong
            .extend(names.filter(|name| !seen.contains(name)).map(|name| format!("no document gets {name}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

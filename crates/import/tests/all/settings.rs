//! Reads settings.

use import::Error;

use crate::{is_assumed, one, read, value};

const LEASE: [&str; 3] = ["lock.ttl", "lock.renew_deadline", "lock.retry"];

const PATRONI: &str = "
scope: main
restapi:
  authentication: {username: admin, password: hunter2}
consul:
  checks: {ttl: 5}
bootstrap:
  dcs:
    ttl: 60 # seconds
    loop_wait: &wait 15
    retry_timeout: *wait
postgresql:
  authentication:
    superuser:
      password: hunter2
";

#[test]
fn the_settings_of_client_go_have_many_forms() {
    for text in [
        "manager --leader-elect --leader-elect-lease-duration=1m --leader-elect-renew-deadline 40s \\\n --leader-elect-retry-period=\"5s\"",
        "args:\n- --leader-elect-lease-duration\n- 1m0s\n- --leader-elect-renew-deadline=40s\n# - --leader-elect-retry-period=9s\n- '--leader-elect-retry-period=5s'",
        r#"["--leader-election-lease-duration", "60s", "--leader-election-renew-deadline=40s", "--leader-election-retry-period=5000ms"]"#,
        "leaderElection:\n  leaderElect: true\n  leaseDuration: 60s\n  renewDeadline: \"40s\"\n  retryPeriod: 5s\nother:\n  retryPeriod: 1s",
        r#"{"leaderElection": {"leaseDuration": "60s", "renewDeadline": "40s", "retryPeriod": "5s"}}"#,
        "We use: this\n```yaml\nleaderElection: {leaseDuration: 60s, renewDeadline: 40s, retryPeriod: 5s}\n```\nWhy: unknown: yet",
        "image: {{ .Values.image }\nleaderElection:\n\tleaseDuration: 60s\n\trenewDeadline: 40s\n\tretryPeriod: 5s",
    ] {
        let import = one(text);
        assert_eq!(LEASE.map(|path| value(&import, path)), ["60s", "40s", "5s"], "{text}");
        assert!(!LEASE.iter().any(|key| is_assumed(&import, key)), "{text}");
        assert!(import.observed.is_empty() && !import.document.contains("[[fault]]"));
    }
}

#[test]
fn a_lease_gives_only_its_duration() {
    for text in [
        "kind: Lease\nspec:\n  holderIdentity: a_1\n  leaseDurationSeconds: 137\n  renewTime: \"2026-03-02T14:03:22.000000Z\"",
        r#"{"kind":"Lease","spec":{"renewTime":"2026-03-02T14:03:22Z","leaseDurationSeconds":137}}"#,
        "Kind:  Lease\nSpec:\n  Lease Duration Seconds:  137\n  Renew Time:  2026-03-02T14:03:22Z",
    ] {
        let import = one(text);
        assert_eq!(value(&import, "lock.ttl"), "137s");
        assert_eq!(LEASE.map(|key| is_assumed(&import, key)), [false, true, true]);
    }
}

#[test]
fn patroni_has_its_settings_in_the_file_or_the_lock_service() {
    for text in [PATRONI, "loop_wait: 15\npostgresql:\n  use_pg_rewind: true\nretry_timeout: 15\nttl: 60"] {
        let import = one(text);
        let paths =
            ["lock.ttl", "worker.A.renew.every", "worker.A.renew.give_up.after", "worker.A.renew.timeout"];
        assert_eq!(paths.map(|path| value(&import, path)), ["60s", "15s", "30s", "5s"]);
        assert!(!paths.iter().any(|key| is_assumed(&import, key)));
    }
    assert!(is_assumed(&one("scope: main\npostgresql:\n  listen: localhost"), "lock.ttl"));
}

#[test]
fn settings_complete_a_log() {
    let log = "I0302 14:03:30.000000 1 leaderelection.go:1] failed to renew lease a/b: timed out";
    let import = read(&[
        ("log", log),
        ("flags", "--leader-elect-lease-duration=90s --leader-elect-renew-deadline=1m"),
    ]);
    assert_eq!(LEASE.map(|path| value(&import, path)), ["90s", "60s", "2s"]);
    assert_eq!(import.reproduced, Some(true));
}

#[test]
fn invalid_settings_are_named() {
    for (text, reason) in [
        ("\n--leader-elect-lease-duration=15", "LeaseDuration in line 2 is not a duration with a unit"),
        ("loop_wait: soon", "loop_wait in line 1 is not a number of seconds"),
        ("--leader-elect-lease-duration=10s --leader-elect-renew-deadline=20s", "RenewDeadline"),
    ] {
        let Err(Error::Settings(why)) = import::import(text) else { panic!("{text}") };
        assert!(why.contains(reason), "{why}");
    }
}

#[test]
fn no_password_reaches_a_result_or_an_error() {
    for text in [
        PATRONI,
        &PATRONI.replace("ttl: 60", "ttl: hunter2"),
        &PATRONI.replace("scope: main", "scope: [hunter2"),
        "--leader-elect-lease-duration=hunter2",
        "--password=hunter2 --leader-elect-lease-duration=20s",
        "password: hunter2",
        "2026-03-02 14:03:00,000 INFO: Lock owner: hunter2:hunter2@db; I am hunter2:hunter2@db
         2026-03-02 14:03:05,000 ERROR: Request to server http://root:hunter2@etcd:2379 failed: refused hunter2
         2026-03-02 14:03:10,000 INFO: demoting self because hunter2",
        "E0302 14:03:25.000000 1 leaderelection.go:1] error retrieving resource lock a/b: Get \"https://u:hunter2@k/?token=hunter2\": Unauthorized
         I0302 14:03:30.000000 1 leaderelection.go:1] failed to renew lease a/b: hunter2",
    ] {
        let all = match import::import(text) {
            Ok(import) => format!("{import:?} {}", import.to_json()),
            Err(error) => format!("{error:?} {error}"),
        };
        assert!(!all.contains("hunter2"), "{all}");
    }
}

#[test]
fn patroni_names_its_lock_service() {
    let log = "14:03:00 INFO: no action. I am (a), the leader with the lock\n14:03:30 INFO: Demoting self (offline)";
    for kind in document::product::Preset::Patroni.services() {
        let traceback = format!("{log}\n  File \"patroni/dcs/{kind}.py\", line 1");
        for import in [read(&[("log", log), ("yml", &PATRONI.replace("consul", kind))]), one(&traceback)] {
            assert_eq!(value(&import, "lock.kind"), *kind);
            assert!(!is_assumed(&import, "lock.kind"));
            assert_eq!(import.reproduced, Some(true), "{}", import.document);
        }
    }
}

#[test]
fn patroni_runs_with_adjusted_settings() {
    let paths = ["lock.ttl", "worker.a.renew.every", "worker.a.renew.give_up.after"];
    let cycle = |second| format!("14:03:{second}0 INFO: no action. I am (a), the leader with the lock\n");
    for ([ttl, loop_wait, retry_timeout], cycles, expected) in [
        ([30, 10, 30], 1, ["30s", "1s", "15s"]),
        ([30, 10, 12], 1, ["30s", "6s", "18s"]),
        ([10, 2, 1], 1, ["20s", "2s", "5s"]),
        // These cycles show a version that takes any values.
        ([30, 10, 30], 4, ["30s", "10s", "40s"]),
    ] {
        let settings = format!("ttl: {ttl}\nloop_wait: {loop_wait}\nretry_timeout: {retry_timeout}");
        let import = read(&[("log", &(0..cycles).map(cycle).collect::<String>()), ("yml", &settings)]);
        assert_eq!(paths.map(|path| value(&import, path)), expected);
        assert!(import.sentences.iter().any(|sentence| sentence.contains("does not accept")));
    }
}

#[test]
fn modes_of_patroni_that_the_scenario_lacks_are_named() {
    for (line, named) in [
        ("failsafe_mode: true", Some("failsafe_mode is on")),
        ("\"failsafe_mode\": on", Some("failsafe_mode is on")),
        ("pause: true", Some("pause is on")),
        ("failsafe_mode: false", None),
        ("# failsafe_mode: true", None),
    ] {
        let answer = one(&format!("loop_wait: 10\n{line}")).sentences.join(" ");
        assert!(named.map_or(!answer.contains(" is on"), |named| answer.contains(named)), "{answer}");
    }
}

fn spelling(import: &import::Import) -> Vec<String> {
    let scenario = document::Document::parse(&import.document).unwrap().scenario().unwrap();
    scenario.spelling.iter().map(|(_, template)| template.clone()).collect()
}

#[test]
fn settings_keep_their_spelling() {
    let forms = [
        ("- --leader-election-{kebab}={n}s", "--leader-election-lease-duration={go}"),
        ("--leader-elect-{kebab} {n}s", "--leader-elect-lease-duration={go}"),
        ("  - \"leader-elect-{kebab}={n}s\"", "leader-elect-lease-duration={go}"),
        ("- name: vip_{flat}\n  value: \"{n}\"", "vip_leaseduration={s}"),
        ("{\"name\": \"vip_{flat}\", \"value\": \"{n}\"},", "vip_leaseduration={s}"),
        ("export LEADER_{upper}={n}s", "LEADER_LEASE_DURATION={go}"),
        ("  {name}: {n}s", "LeaseDuration: {go}"),
        ("  {name}Seconds: {n}", "LeaseDurationSeconds: {s}"),
        ("  \"{name}\": \"{n}s\",", "\"LeaseDuration\": \"{go}\""),
        ("\t{name}:   {n} * time.Second, // ours", "LeaseDuration: {s} * time.Second,"),
        ("\t{name}: ptr.To(time.Second * {n}),", "LeaseDuration: ptr.To({s} * time.Second),"),
        (
            "my{name} := {n}000 * time.Millisecond\n{name}: &my{name},",
            "myLeaseDuration := {ms} * time.Millisecond",
        ),
    ];
    for (form, template) in forms {
        let line = |(name, kebab, n): (&str, &str, &str)| {
            let named = form
                .replace("{name}", name)
                .replace("{kebab}", kebab)
                .replace("{flat}", &kebab.replace('-', ""));
            named.replace("{upper}", &kebab.replace('-', "_").to_uppercase()).replace("{n}", n) + "\n"
        };
        let settings = [
            ("LeaseDuration", "lease-duration", "48"),
            ("RenewDeadline", "renew-deadline", "24"),
            ("RetryPeriod", "retry-period", "6"),
        ];
        let text = settings.map(line).concat();
        let import = one(&text);
        assert_eq!(LEASE.map(|path| value(&import, path)), ["48s", "24s", "6s"], "{text}");
        assert_eq!((spelling(&import).len(), &*spelling(&import)[0]), (3, template), "{text}");
    }
    assert_eq!(spelling(&one(PATRONI)), ["loop_wait: {s}", "retry_timeout: {s}", "ttl: {s}"]);
    assert_eq!(spelling(&one("spec:\n  leaseDurationSeconds: 20")), [""; 0]);
}

#[test]
fn expressions_and_other_leases_are_no_settings() {
    for text in ["LeaseDuration: time.Duration(options.Lease) * time.Second,", "nodeLeaseDurationSeconds: 40"]
    {
        assert_eq!(import::import(text), Err(Error::Unknown), "{text}");
    }
}

#[test]
fn a_part_of_patroni_yml_names_the_lock_service() {
    for (section, kind) in
        [("consul", "consul"), ("etcd3", "etcd"), ("zookeeper", "zookeeper"), ("kubernetes", "kubernetes")]
    {
        let import = one(&format!("{section}:\n  namespace: a\nbootstrap:\n  dcs:\n    ttl: 40"));
        assert_eq!([value(&import, "lock.kind"), value(&import, "lock.ttl")], [kind, "40s"]);
        assert!(!is_assumed(&import, "lock.kind"));
    }
}

#[test]
fn flags_can_be_lists_in_yaml() {
    let import = crate::one(
        "extendedArguments:\n  leader-elect-lease-duration:\n  - 50s\n  leader-elect-renew-deadline:\n  - \"35s\"\n",
    );
    assert_eq!(["lock.ttl", "lock.renew_deadline"].map(|key| crate::value(&import, key)), ["50s", "35s"]);
}

use document::Dur;
use document::remedies::RemedyKind;
use scenario::{Availability, Data};

use super::{assert_event, document, error, first_fix, holders, remedies, run};

const MIGRATION: &str = r#"
duration = "10m"
lock = { kind = "postgres-row", ttl = "never" }
store = [{ name = "schema", kind = "unfenced" }]
worker = [
  { name = "A", client = "liquibase", program = [{ acquire = "log" }, { read = "schema" }, { items = 1, steps = [{ work = "2m" }, { write = "schema" }] }, { release = "log" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [
  { id = "killed", kind = "crash", on = "A", at = "30s" },
  { id = "unlock", kind = "force-unlock", at = "55s", enabled = false },
]
"#;
const UNLOCK: (&str, &str) = ("fault.unlock.enabled", "true");

#[test]
fn the_lock_of_a_dead_holder_stays_until_an_operator_deletes_it() {
    let stuck = run(MIGRATION, &[]);
    assert_eq!(stuck.assessment.availability, Availability::Stuck);
    assert!(stuck.headline.availability.contains("A had crashed, and its lock has no expiry"));
    let unlocked = run(MIGRATION, &[UNLOCK]);
    assert_eq!(holders(&unlocked), [("A", 0), ("B", 61)]);
    assert_eq!(
        (unlocked.assessment.data, unlocked.assessment.availability),
        (Data::Intact, Availability::Ok)
    );
    assert_event(&unlocked, "an operator deletes the lock, which A holds");
}

#[test]
fn a_forced_unlock_of_a_live_holder_does_damage() {
    let run = run(MIGRATION, &[UNLOCK, ("fault.killed.enabled", "false")]);
    assert_eq!(run.verdict.duplicates, 1);
    assert!(run.headline.because.contains("operator forced the release"), "{}", run.headline.because);
    assert_event(&run, "A deletes the lock, which B holds");
    assert_event(&run, "B acquires the lock (no token)");
    let offered = remedies(&document(MIGRATION, &[UNLOCK, ("fault.killed.enabled", "false")]));
    assert_eq!(offered, [RemedyKind::WaitForHolder, RemedyKind::Versions, RemedyKind::UniqueKey]);
}

#[test]
fn a_forced_unlock_for_one_worker_leaves_the_lock_of_another() {
    assert_eq!(holders(&run(MIGRATION, &[UNLOCK, ("fault.unlock.on", "B")])), [("A", 0)]);
}

#[test]
fn redis_py_without_a_timeout_is_given_one() {
    let changes = [
        ("lock.kind", "redis"),
        ("lock.ttl", "never"),
        ("worker.A.client", "redis-py"),
        ("takeover_goal", "5m"),
    ];
    let fix = first_fix(&document(MIGRATION, &changes));
    assert_eq!(
        (fix.name().as_str(), fix.remedies[0].setting),
        ("A lock that expires after 180 s", Some("timeout of the Lock"))
    );
}

#[test]
fn the_error_names_exactly_the_kinds_that_can_be_without_expiry() {
    let read = |kind: &str| {
        let worker = r#"worker = [{ name = "A", program = [{ acquire = "job" }] }]"#;
        let text =
            format!("version = 1\nduration = '1s'\nlock = {{ kind = '{kind}', ttl = 'never' }}\n{worker}");
        document::Document::parse(&text).and_then(|file| file.scenario())
    };
    let refusal = read("etcd").unwrap_err().to_string();
    let named: Vec<&str> = refusal.split_once("works with").unwrap().1.split([' ', ',', '\n', '`']).collect();
    for kind in document::model::KINDS {
        assert_eq!(named.contains(&kind.name), read(kind.name).is_ok(), "{}", kind.name);
    }
}

#[test]
fn only_plain_locks_can_be_without_expiry() {
    let text = "duration = \"1s\"\nlock = { kind = \"etcd\", ttl = \"never\" }";
    assert!(error(text, &[]).contains("etcd has no locks without expiry"));
    assert!(error(MIGRATION, &[("lock.ttl", "0s")]).contains("too short"));
    assert!(document(MIGRATION, &[]).lock_kinds().contains(&"etcd"));
}

#[test]
fn a_preset_brings_the_lease_of_its_product_unless_the_document_has_one() {
    for (client, kind, seconds) in [
        ("terraform", "dynamodb-item", None),
        ("liquibase", "postgres-row", None),
        ("redis-py", "redis-replicated", None),
        ("laravel", "redis", Some(86_400)),
        ("symfony-lock", "postgres-row", Some(300)),
        ("kafka-consumer", "message-queue", Some(45)),
        ("patroni", "zookeeper", Some(30)),
    ] {
        let text = format!(
            "duration = \"1s\"\nlock = {{ kind = \"{kind}\" }}\nworker = [{{ name = \"A\", client = \"{client}\", program = [{{ acquire = \"job\" }}] }}]"
        );
        let lock = |changes| document(&text, changes).scenario().unwrap().lock;
        assert_eq!((!lock(&[]).never_expires()).then(|| lock(&[]).ttl()), seconds.map(Dur::secs), "{client}");
        assert_eq!(lock(&[("lock.ttl", "40s")]).ttl(), Dur::secs(40));
    }
}

#[test]
fn the_remedy_of_a_forced_unlock_is_not_tried_on_a_living_holder() {
    let only_crash = r#"[{ id = "killed", kind = "crash", on = "A", at = "30s" }]"#;
    let fix =
        fencepost_tests::remedies::listed(&document(MIGRATION, &[("fault", only_crash)])).fixes.remove(0);
    assert_eq!((fix.remedies[0].setting, fix.harm), (Some("liquibase release-locks"), 0.0));
}

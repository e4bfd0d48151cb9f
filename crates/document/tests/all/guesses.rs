//! The forms that people guess in their first scenario.

use document::Document;

const FIRST: &str = r#"
version = 1
duration = "20s"
lock = { kind = "redis", ttl = "10s" }
store = [{ name = "db", kind = "unfenced" }]
worker = [{ name = "A", renew = "3s", program = [{ acquire = "job" }, { work = "2s" }, { release = "job" }] }]
fault = [{ id = "first", kind = "partition", from = "A", to = "lock", at = "1s", for = "5s" }]
expect = [{ verdict = { stale_accepted = 0 } }]
"#;

#[test]
fn a_duration_as_renew_is_its_interval() {
    let mut document = Document::parse(FIRST).unwrap();
    assert_eq!((document.to_toml().as_str(), &*document.upgraded_text()), (FIRST, FIRST));
    document.set("worker.A.renew.timeout", "1s").unwrap();
    let saved = Document::parse(&document.to_toml()).unwrap();
    let renew = saved.scenario().unwrap().worker.remove(0).renew.unwrap();
    assert_eq!((renew.every, renew.timeout), ("3s".parse().ok(), "1s".parse().ok()));
    document.set("worker.A.renew", "2s").unwrap();
    assert_eq!(document.get("worker.A.renew.every").unwrap(), "2s");
    document.set("worker.A.renew", "0").unwrap();
    assert_eq!(document.check_structure(), Ok(()));
}

#[test]
fn the_line_in_a_hint_can_replace_the_guess() {
    for (written, guess) in [
        (r#"kind = "redis""#, "kind = 'redis', replicas = 1"),
        (r#"kind = "redis""#, "kind = 'redis', nodes = 3"),
        (r#"kind = "redis""#, "kind = 'redis', nodes = ['a', 'b']"),
        (r#"renew = "3s""#, "renew = true"),
        (r#"{ work = "2s" }"#, "{ sleep = '2s' }"),
        (r#"{ acquire = "job" }"#, "{ lock = 'job' }"),
        (r#"{ release = "job" }"#, "{ unlock = 'job' }"),
        (r#"kind = "unfenced""#, "host = 'h'"),
        (r#"id = "first""#, "enabled = true"),
        (r#"from = "A", to = "lock""#, "on = 'A'"),
        (r#"from = "A", to = "lock""#, "between = ['A', 'redis']"),
        (r#"for = "5s""#, "duration = '5s'"),
        ("verdict = { stale_accepted = 0 }", "stale_accepted = 0"),
        ("verdict = { stale_accepted = 0 }", "verdict = 'safe'"),
    ] {
        let with = |text: &str| Document::parse(&FIRST.replace(written, text)).unwrap().scenario();
        let hint = with(guess).unwrap_err().0.remove(0).hint.unwrap();
        let line = hint.split('`').nth(1).unwrap();
        assert_eq!(with(line).err(), None, "{guess}: {hint}");
    }
}

#[test]
fn an_error_about_a_table_shows_a_line_that_works() {
    // In each line, `@` stands for the key with a wrong value, and then for the line of the hint.
    const WORKER: &str = "name = 'A', program = [{ acquire = 'job' }]";
    let store = |keys: &str| format!("store = [{{ name = 'db', {keys} }}]");
    let worker = |keys: &str| format!("worker = [{{ {WORKER}, {keys} }}]");
    let mut cases: Vec<(String, &str, &[&str])> = vec![
        ("lock = { kind = 'etcd', @ }".into(), "checkpoint", &["true", "'5m'", "{}"]),
        ("network = { @ }".into(), "link", &["true", "{ delay = '1s' }", "[{}]"]),
        (store("kind = 'external-api', @"), "idempotency", &["true", "'24h'", "{}"]),
        (store("kind = 'external-api', @"), "idempotency_key", &["true"]),
        (store("kind = 'unfenced', @"), "effect", &["'emails'", "{ noun = 'emails' }"]),
        ("worker = [{ name = 'A', @ }]".into(), "program", &["'acquire'", "{ acquire = 'job' }"]),
        (worker("@"), "shutdown", &["true"]),
        (worker("@"), "restart", &["true", "'5s'"]),
        (worker("@"), "wait", &["'1s'"]),
        (worker("renew = { @ }"), "backoff", &["true", "{ initial = '1s' }"]),
        (worker("renew = { @ }"), "give_up", &["'5s'"]),
        ("sweeper = [{ name = 'S', store = 'db', every = '9s', @ }]".into(), "heartbeat", &["'1s'", "{}"]),
        ("fault = [{ id = 'f', kind = 'crash', on = 'A', @ }]".into(), "at", &["{ plus = '1s' }"]),
    ];
    let of_top =
        ["lock", "network", "host", "store", "worker", "sweeper", "fault", "focus", "expect", "variant"];
    cases.extend(of_top.map(|key| ("@".to_owned(), key, &["true", "'text'"][..])));
    let of_expect = ["grant", "write", "event", "tolerances"];
    cases.extend(of_expect.map(|key| ("expect = [{ @ }]".to_owned(), key, &["true"][..])));
    for (template, key, values) in cases {
        let with = |part: &str| {
            let line = template.replace('@', part);
            let is_replaced = |old: &&str| old.split(' ').next() == line.split(' ').next();
            let others: Vec<&str> = FIRST.lines().filter(|old| !is_replaced(old)).collect();
            Document::parse(&format!("{}\n{line}", others.join("\n"))).unwrap().scenario()
        };
        for value in values {
            let hint = with(&format!("{key} = {value}")).unwrap_err().0.remove(0).hint.unwrap_or_default();
            let line = hint.split('`').nth(1).unwrap_or_else(|| panic!("{key} = {value}: {hint}"));
            assert_eq!(with(line).err(), None, "{key} = {value}: {hint}");
        }
    }
}

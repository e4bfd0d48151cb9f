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
    assert_eq!((document.to_toml().as_str(), document.upgraded_text()), (FIRST, FIRST));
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

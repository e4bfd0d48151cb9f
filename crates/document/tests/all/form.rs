//! Tests for the keys and words that are valid at a path.

use document::Document;

const TEXT: &str = r#"
version = 1
title = "One worker"
duration = "10s"
lock = { kind = "etcd", nodes = ["n1"] }
store = [{ name = "rows", kind = "unfenced" }]
worker = [{ name = "A", program = [{ acquire = "lock" }] }]
fault = [{ id = "p", kind = "pause", on = "A", at = "1s" }]
"#;

#[test]
fn a_table_has_the_keys_of_its_kind() {
    let mut document = Document::parse(TEXT).unwrap();
    assert_eq!(document.keys("network")[..2], ["delay", "jitter"]);
    assert_eq!(document.keys("fault.p"), ["id", "at", "for", "enabled", "on", "point"]);
    assert!(document.keys("lock").contains(&"promote_extend"));
    assert!(document.keys("worker.A.renew").contains(&"every"), "the table need not exist yet");
    document.set("lock.kind", "consul").unwrap();
    assert!(document.keys("lock").contains(&"lock_delay"));
    assert!(!document.keys("lock").contains(&"promote_extend"));
    assert_eq!(document.keys("title"), [""; 0]);
    assert_eq!(document.keys("no.such.place"), [""; 0]);
}

#[test]
fn a_choice_has_its_words() {
    let document = Document::parse(TEXT).unwrap();
    assert!(document.choices("lock.kind").contains(&"zookeeper"));
    assert!(document.choices("store.rows.kind").contains(&"fenced-row"));
    assert_eq!(document.choices("lock.reads"), ["read-index", "lease", "check-quorum"]);
    assert_eq!(document.choices("lock.pre_vote"), ["true", "false"]);
    assert_eq!(document.choices("fault.p.point"), ["before-input", "before-send"]);
    assert_eq!(document.choices("fault.p.enabled"), ["true", "false"]);
    for free in ["lock.ttl", "title", "seed", "worker.A.name", "no.such.place", "", "lock..x"] {
        assert_eq!(document.choices(free), [""; 0], "{free}");
    }
}

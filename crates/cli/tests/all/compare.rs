//! `fencepost compare`.

use serde_json::Value;

use crate::common::{bad, good, with_input};

#[test]
fn json_has_a_cell_for_each_lock_and_fault() {
    let json: Value =
        serde_json::from_str(&good(&["compare", "lab", "--locks", "redis,none", "--fence", "--json"]))
            .unwrap();
    let rows = json["rows"].as_array().unwrap();
    assert_eq!(rows.iter().map(|row| row["lock"].as_str().unwrap()).collect::<Vec<_>>(), ["redis", "none"]);
    for row in rows {
        assert!(row["needs"].is_string());
        for fault in [
            "pause",
            "delayed-write",
            "partition",
            "clock-jump",
            "server-failure",
            "restart",
            "failover",
            "crash",
        ] {
            let cell = &row["cells"][fault];
            assert!(["data", "availability", "text"].iter().all(|key| cell[key].is_string()), "{cell}");
            assert!(cell["link"].as_str().unwrap().starts_with("#v=1&"));
            assert!(!cell["claims"].as_array().unwrap().is_empty(), "{cell}");
        }
    }
    let redis = &rows[0]["cells"];
    assert_eq!([&redis["pause"]["data"], &redis["failover"]["data"]], ["intact", "damaged"]);
}

#[test]
fn markdown_links_each_cell_to_a_page() {
    let args = ["compare", "lab", "--locks", "redis", "--markdown", "--page", "https://example.org/"];
    let (plain, linked) = (good(&args[..5]), good(&args));
    assert_eq!(plain.lines().filter(|line| line.matches('|').count() == 10).count(), 3);
    assert_eq!([plain, linked].map(|text| text.matches("https://example.org/#v=1&").count()), [0, 8]);
}

#[test]
fn the_run_of_a_cell_does_its_damage() {
    let scenario = good(&["compare", "billing", "--no-fence", "--run", "redlock:clock-jump"]);
    let report: Value =
        serde_json::from_str(&with_input(&["run", "-", "--format", "json"], &scenario).stdout).unwrap();
    assert!(report["verdict"]["duplicates"].as_u64().unwrap() >= 5_000);
}

#[test]
fn wrong_names_are_errors() {
    for (option, value, part) in [
        ("--locks", "redis,zookeper", "`zookeeper`"),
        ("--locks", "", "redlock"),
        ("--locks", "etcd,etcd", "twice"),
        ("--run", "etcd", "LOCK:FAULT"),
        ("--run", "etcd:pase", "`pause`"),
        ("--run", "consul:pause", "--locks"),
    ] {
        let error = bad(&["compare", "billing", option, value]);
        assert!(error.contains(part), "{error}");
    }
}

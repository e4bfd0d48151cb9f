//! A shutdown that begins while a write is under way.

use scenario::Run;
use scenario::facts::WriteKind;

use super::run;

/// A sends its first item at 1.004 s, and has the answer 2 ms later.
const TEXT: &str = r#"
duration = "20s"
lock = { kind = "lab", ttl = "10s" }
network = { delay = "1ms" }
store = [{ name = "db", kind = "unfenced" }]
fault = [{ id = "stop", kind = "terminate", on = "A", at = "1.0045s" }]

[[worker]]
name = "A"
program = [{ acquire = "job" }, { claim = "db" }, { until = "1.004s" }, { write = "db" }, { work = "1h" }]
shutdown = [{ work = "2s" }, { write = "db" }]
"#;

/// Returns the item and the number of effects of each accepted write.
fn written(run: &Run) -> Vec<(u32, u32)> {
    let accepted = run.facts.writes.iter().filter(|write| write.accepted);
    accepted
        .filter_map(|write| match write.kind {
            WriteKind::Item { item, effects } => Some((item, effects)),
            _ => None,
        })
        .collect()
}

#[test]
fn a_write_after_the_answer_is_the_next_item() {
    for kind in ["unfenced", "fenced-row", "versioned-row"] {
        assert_eq!(written(&run(TEXT, &[("store.db.kind", kind)])), [(0, 1), (1, 1)], "{kind}");
    }
}

#[test]
fn a_write_before_the_answer_waits_for_it() {
    assert_eq!(written(&run(TEXT, &[("worker.A.shutdown", "[{ write = 'db' }]")])), [(0, 1)]);
}

#[test]
fn a_write_without_an_answer_is_repeated_only_after_its_timeout() {
    let faults = "[{ id = 'stop', kind = 'terminate', on = 'A', at = '1.0045s' }, \
                   { id = 'slow', kind = 'pause', on = 'db', at = '1s', for = '4s' }]";
    let with_timeout =
        |timeout| written(&run(TEXT, &[("fault", faults), ("worker.A.store_timeout", timeout)]));
    assert_eq!(with_timeout("3s"), [(0, 1), (0, 1)]);
    assert_eq!(with_timeout("5s"), [(0, 1)]);
}

#[test]
fn an_item_in_several_requests_goes_on_with_its_next_part() {
    let changes = [
        ("store.db.kind", "dynamodb"),
        ("worker.A.program.3.effects", "250"),
        ("worker.A.shutdown.1.effects", "250"),
    ];
    let run = run(TEXT, &changes);
    let effects: u32 = written(&run).iter().map(|(_, effects)| effects).sum();
    assert_eq!((effects, run.verdict.duplicates), (250, 0));
}

use document::Dur;
use document::model::FaultKind;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

const SYSTEM: &str = r#"
    version = 1
    title = "Stock"
    duration = "60s"
    lock = { kind = "redis", ttl = "10s" }
    store = [{ name = "stock", kind = "unfenced" }]
    fault = [{ id = "gc", kind = "pause", on = "B", at = "4s", for = "15s" }]
    [[worker]]
    name = "A"
    margin = "1s"
    program = [{ acquire = "job" }, { read = "stock" }, { work = "2s" }, { write = "stock" }]
    [[worker]]
    name = "B"
    extends = "A"
"#;

fn system() -> Document {
    Document::parse(SYSTEM).unwrap()
}

fn after<T>(edit: impl Fn(&mut Document) -> Result<T, document::Problem>) -> Vec<String> {
    let mut changed = system();
    edit(&mut changed).unwrap();
    changed.scenario().unwrap();
    change_phrases(&system(), &changed)
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_value_is_one_phrase() {
    let cases = [
        ("fault.gc.at", "4500ms", "B's pause: start 4 s → 4.5 s"),
        ("fault.gc.on", "A", "B's pause: target B → A"),
        ("fault.gc.enabled", "false", "B's pause: switched off"),
        ("lock.kind", "postgres-row", "Lock service: kind redis → postgres row"),
        ("duration", "172801s", "Simulation: duration 60 s → 48 h 1 s"),
        ("store.stock.kind", "fenced-row", "Store stock: kind unfenced → fenced row"),
        ("worker.A.margin", "2s", "Each worker: margin 1 s → 2 s"),
        ("worker.B.margin", "2s", "Worker B: margin 1 s → 2 s"),
        ("worker.A.client", "redisson", "Each worker: client set to redisson"),
        ("worker.A.renew.automatic", "false", "Each worker: does not renew the lease"),
        ("worker.A.program.2.work", "3s", "Each worker: “work 3 s” instead of “work 2 s”"),
        ("host.A.wall_offset", "-3s", "Host A: clock offset set to −3 s"),
        ("about", "Ours.", "Changed the description"),
    ];
    let found = cases.map(|(path, value, _)| after(|document| document.set(path, value)));
    assert_eq!(found, cases.map(|(.., phrase)| [phrase]));
}

#[wasm_bindgen_test(unsupported = test)]
fn members_are_added_removed_and_renamed() {
    let time: Dur = "8s".parse().unwrap();
    assert_eq!(
        after(|document| document.add_fault(FaultKind::Pause, "A", time, time)),
        ["Added a pause of A, 8 s"]
    );
    assert_eq!(after(Document::add_worker), ["Added worker C"]);
    assert_eq!(
        after(|document| document.remove_member("worker", "B")),
        ["Removed worker B", "Removed B's pause"]
    );
    assert_eq!(after(|document| document.rename_process("stock", "db")), ["Renamed store stock to db"]);
    assert_eq!(
        after(|document| document.remove("worker.A.margin")),
        ["Each worker: margin back to the default"]
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn steps_are_added_removed_and_moved() {
    for (steps, phrase) in [
        (r#"{ read = "stock" }, { work = "2s" }, { work = "1s" }"#, "Each worker: new step “work 1 s”"),
        (r#"{ work = "2s" }"#, "Each worker: without the step “read stock”"),
        (r#"{ work = "2s" }, { read = "stock" }"#, "Each worker: steps in another order"),
    ] {
        let text = SYSTEM.replace(r#"{ read = "stock" }, { work = "2s" }"#, steps);
        assert_eq!(change_phrases(&system(), &Document::parse(&text).unwrap()), [phrase]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_library_names_its_setting_and_knows_its_default() {
    let before = explore::preset("client-go").unwrap();
    let mut changed = before.clone();
    changed.set("lock.ttl", "10m").unwrap();
    changed.set("lock.retry", "2s").unwrap();
    assert_eq!(change_phrases(&before, &changed), ["Lock service: LeaseDuration 15 s → 10 min"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn any_two_stories_differ_without_toml() {
    let all: Vec<_> = scenario::stories().iter().map(|story| Document::parse(story.text).unwrap()).collect();
    for (before, changed) in all.iter().zip(&all[1..]) {
        let phrases = change_phrases(before, changed);
        assert!(!phrases.is_empty());
        for phrase in phrases {
            let has_key = ["worker.", "lock.", "renew.", "fault."].iter().any(|key| phrase.contains(key));
            assert!(!has_key && !phrase.contains(['{', '[', '=']), "{phrase}");
        }
    }
}

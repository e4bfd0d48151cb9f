//! Small valid documents whose keys and values come from the JSON Schema, so that a new key is covered too.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use document::Document;
use kernel::{Rng, Stream};
use serde_json::Value;

use super::draft::Draft;
use super::draw::{between, one_in, pick};

pub(super) const COUNT: u64 = 500;

static SCHEMA: LazyLock<Value> = LazyLock::new(document::schema);

/// Values that are tried for a key until the document is valid.
const ATTEMPTS: u64 = 6;

/// Keys that give the documents their shape.
const FIXED: [&str; 5] = ["name", "kind", "extends", "program", "id"];

const PROGRAMS: [&str; 6] = [
    r#"{ claim = "db" }, { items = 12, steps = [{ work = "1s" }, { write = "db" }] }"#,
    r#"{ claim = "db" }, { items = 20, steps = [{ work = "500ms" }, { check = "stop-time" }, { write = "db" }] }"#,
    r#"{ read = "db" }, { items = 4, steps = [{ work = "3s" }, { write = "db" }] }"#,
    r#"{ claim = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }, { finish = "db" }"#,
    r#"{ repeat = 2, steps = [{ work = "1s" }, { write = "db" }] }"#,
    r#"{ repeat = 15, steps = [{ work = "1s" }, { check = "stop-time" }] }"#,
];

fn definition(name: &str) -> &'static Value {
    &SCHEMA["$defs"][name]
}

/// Returns the name of the definition to which a schema refers.
fn reference(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.rsplit('/').next()
}

fn alternatives(schema: &Value) -> &[Value] {
    schema["oneOf"].as_array().or(schema["anyOf"].as_array()).map_or(&[], Vec::as_slice)
}

/// Returns the path and the schema of each key of a table, and of the tables in it that require no key.
fn keys(path: &str, table: &'static Value) -> Vec<(String, &'static Value)> {
    let properties = table["properties"].as_object().into_iter().flatten();
    // A table comes before its short form.
    let long_form = |schema: &'static Value| alternatives(schema).first().unwrap_or(schema);
    let of_key = |(key, schema): (&String, &'static Value)| match reference(long_form(schema)).map(definition)
    {
        Some(inner) if inner["properties"].is_object() && inner["required"].is_null() => {
            keys(&format!("{path}.{key}"), inner)
        }
        _ => vec![(format!("{path}.{key}"), schema)],
    };
    properties.filter(|(key, _)| !FIXED.contains(&key.as_str())).flat_map(of_key).collect()
}

/// Returns a random value as TOML. Durations are short, so that the documents are cheap to simulate.
fn value(rng: &mut Rng, path: &str, schema: &Value) -> String {
    let mut any = |all: &[&str]| format!("\"{}\"", pick(rng, all).unwrap());
    let is_latency = path.starts_with("network") || path.ends_with("latency");
    match (reference(schema), schema["type"].as_str()) {
        (Some("Duration"), _) if is_latency => any(&["2ms", "10ms", "40ms"]),
        (Some("Duration"), _) if path.ends_with("ttl") => any(&["3s", "4s", "6s"]),
        (Some("Duration"), _) => any(&["300ms", "700ms", "1s", "2s", "3s", "5s", "8s"]),
        (Some("SignedDuration"), _) => any(&["-5s", "-1s", "1s", "5s"]),
        (Some("Chance"), _) => any(&["1%", "10%"]),
        (Some("Names"), _) => any(&["A", "workers", "lock", "db"]),
        (Some(name), _) => value(rng, path, definition(name)),
        _ if !schema["const"].is_null() => schema["const"].to_string(),
        _ if path.ends_with("ppm") => pick(rng, &[-200_000, -10_000, 10_000, 200_000]).unwrap().to_string(),
        _ if !alternatives(schema).is_empty() => {
            let alternative = pick(rng, alternatives(schema)).unwrap();
            value(rng, path, alternative)
        }
        (_, Some("string")) => any(&["A", "A", "B", "n1", "db", "m", "other"]),
        (_, Some("boolean")) => {
            schema["default"].as_bool().map_or_else(|| one_in(rng, 2), |default| !default).to_string()
        }
        (_, Some("integer")) => pick(rng, &[1, 2, 3, 200]).unwrap().to_string(),
        (_, Some("array")) => format!("[{}]", value(rng, path, &schema["items"])),
        (_, Some("object")) => {
            let is_required =
                |key: &str| schema["required"].as_array().is_some_and(|all| all.iter().any(|one| one == key));
            let mut pairs = Vec::new();
            for (key, inner) in schema["properties"].as_object().into_iter().flatten() {
                if is_required(key) || (key != "enabled" && one_in(rng, if key == "for" { 1 } else { 3 })) {
                    pairs.push(format!("{key} = {}", value(rng, &format!("{path}.{key}"), inner)));
                }
            }
            format!("{{ {} }}", pairs.join(", "))
        }
        _ => "0".to_owned(),
    }
}

fn switch(rng: &mut Rng, draft: &mut Draft, (path, schema): &(String, &Value)) -> bool {
    (0..ATTEMPTS).any(|_| draft.try_set(path, &value(rng, path, schema)))
}

/// Returns the keys that do not belong to one kind of lock, in groups.
fn common_keys() -> [Vec<(String, &'static Value)>; 3] {
    let mut rest = keys("network", definition("Network"));
    rest.extend(["host", "sweeper", "takeover_goal"].map(|key| (key.to_owned(), &SCHEMA["properties"][key])));
    [keys("worker.A", definition("Worker")), keys("store.db", definition("Store")), rest]
}

/// Returns the document with this seed. Consecutive seeds go through all kinds of locks and all keys.
pub(super) fn document(seed: u64) -> Document {
    let rng = &mut Rng::new(Stream::new(seed, 0, 0));
    let locks = alternatives(definition("Lock"));
    let (lock, round) = (&locks[seed as usize % locks.len()], seed as usize / locks.len());
    let program = pick(rng, &PROGRAMS).unwrap();
    let store = if program.contains("db") { r#"store = [{ name = "db", kind = "unfenced" }]"# } else { "" };
    let text = format!(
        r#"version = 1
        title = "Generated document {seed}"
        duration = "30s"
        lock = {{ kind = {} }}
        {store}
        worker = [
          {{ name = "A", program = [{{ acquire = "m" }}, {program}, {{ release = "m" }}] }},
          {{ name = "B", extends = "A", start = "1s" }},
        ]"#,
        lock["properties"]["kind"]["const"]
    );
    let mut draft = Draft::of(&Document::parse(&text).unwrap());
    if draft.scenario().is_none() {
        // This kind of lock has no stop time, or nothing to acquire.
        let work = r#"{ work = "2s" }"#;
        let programs =
            [format!(r#"[{{ acquire = "m" }}, {work}, {{ release = "m" }}]"#), format!("[{work}]")];
        assert!(programs.iter().any(|program| draft.try_set("worker.A.program", program)), "{text}");
    }
    let (ttl, lock_keys) = (between(rng, 3, 6), keys("lock", lock));
    draft.try_set("lock.retry", "500ms");
    draft.try_set("lock.renew_deadline", "2s");
    draft.try_set("lock.ttl", &format!("{ttl}s"));
    if one_in(rng, 2) {
        switch(rng, &mut draft, &("store.db.kind".to_owned(), definition("StoreKind")));
    }
    let [worker_keys, store_keys, rest] = common_keys();
    // Many keys need a certain kind of lock or store, so the next one that the document accepts is taken.
    for (group, first) in
        [(&lock_keys, round), (&worker_keys, seed as usize), (&store_keys, round + seed as usize)]
    {
        let first = first % group.len().max(1);
        group.iter().cycle().skip(first).take(group.len()).any(|key| switch(rng, &mut draft, key));
    }
    for group in [&lock_keys, &worker_keys, &worker_keys, &rest] {
        if let Some(key) = pick(rng, group).filter(|_| !one_in(rng, 3)) {
            switch(rng, &mut draft, key);
        }
    }
    if one_in(rng, 2) {
        let pause =
            format!(r#"[{{ id = "f", kind = "pause", on = "A", at = "1500ms", for = "{}s" }}]"#, 2 * ttl);
        draft.try_set("fault", &pause);
    } else {
        (0..ATTEMPTS).any(|_| switch(rng, &mut draft, &("fault".to_owned(), &SCHEMA["properties"]["fault"])));
    }
    Document::parse(&draft.document.to_toml()).unwrap()
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn generated_documents_are_valid_and_have_nearly_all_keys() {
    let locks = alternatives(definition("Lock")).iter().flat_map(|lock| keys("lock", lock));
    let mut missing: BTreeSet<String> = locks.chain(common_keys().concat()).map(|(path, _)| path).collect();
    let all = missing.len();
    for document in (0..COUNT).map(document) {
        assert!(document.scenario().is_ok(), "{}", document.to_toml());
        missing.retain(|path| document.at(path).is_none());
    }
    // A few keys are valid only together with several others.
    assert!(all > 100 && missing.len() <= all / 10, "of {all} keys, no document has {missing:?}");
}

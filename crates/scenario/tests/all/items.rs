//! `items` loops end when their items are written, whatever else they do.

use document::Document;
use scenario::facts::WriteKind;
use scenario::simulate;

const KINDS: [&str; 12] = [
    "unfenced",
    "fenced-row",
    "versioned-row",
    "s3-manifest",
    "external-api",
    "dynamodb",
    "stream",
    "id-generator",
    "kafka",
    "sql",
    "session-checked",
    "journal",
];

/// Returns the items that a worker with this program wrote to each of the stores `a` and `b`.
fn written(kind: &str, program: &str) -> [Vec<u32>; 2] {
    let text = format!(
        "version = 1\ntitle = \"t\"\nduration = \"5m\"\nlock = {{ kind = \"etcd\" }}\n\
         store = [{{ name = \"a\", kind = \"{kind}\" }}, {{ name = \"b\", kind = \"unfenced\" }}]\n\
         worker = [{{ name = \"A\", program = [{{ acquire = \"job\" }}, {{ claim = \"a\" }}, {program}] }}]\n"
    );
    let document = Document::parse(&text).unwrap_or_else(|problems| panic!("{problems}\n{text}"));
    let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}\n{text}"));
    let run = simulate(&scenario);
    ["a", "b"].map(|store| {
        let store = run.topology.process(store).expect("the store is there");
        let writes = run.facts.writes.iter().filter(|write| write.store == store);
        let mut items = Vec::new();
        for write in writes {
            if let WriteKind::Item { item, .. } = write.kind {
                items.push(item);
            }
        }
        items
    })
}

#[test]
fn reading_another_store_does_not_reset_the_progress() {
    let ten: Vec<u32> = (0..10).collect();
    for kind in KINDS {
        for other in ["{ read = \"b\" }", "{ claim = \"b\" }", "{ finish = \"b\" }"] {
            let program = format!("{{ items = 10, steps = [{{ write = \"a\" }}, {other}] }}");
            assert_eq!(written(kind, &program), [ten.clone(), Vec::new()], "{kind}: {program}");
        }
    }
}

#[test]
fn each_store_has_items_of_its_own() {
    let program = "{ items = 3, steps = [{ write = \"a\" }, { write = \"b\" }, { read = \"b\" }] }, \
                   { write = \"b\" }, { read = \"a\" }, { write = \"a\" }";
    assert_eq!(written("fenced-row", program), [vec![0, 1, 2, 3], vec![0, 1, 2, 3]]);
}

/// A crashes after three items. B has claimed the store `a` and knows its items, but not those of
/// the store `b`.
#[test]
fn duplicates_do_not_depend_on_the_order_of_two_stores() {
    for (first, second) in [("a", "b"), ("b", "a")] {
        let text = format!(
            r#"
            version = 1
            title = "t"
            duration = "60s"
            lock = {{ kind = "etcd", ttl = "5s" }}
            store = [{{ name = "a", kind = "unfenced" }}, {{ name = "b", kind = "unfenced" }}]
            fault = [{{ id = "dies", kind = "crash", on = "A", at = "3500ms" }}]
            [[worker]]
            name = "A"
            program = [{{ acquire = "job" }}, {{ claim = "a" }}, {{ items = 5, steps = [
              {{ work = "1s" }}, {{ write = "{first}" }}, {{ write = "{second}" }},
            ] }}]
            [[worker]]
            name = "B"
            extends = "A"
            start = "100ms""#
        );
        let run = simulate(&Document::parse(&text).unwrap().scenario().unwrap());
        let items = ["a", "b"].map(|store| {
            let store = run.topology.process(store).unwrap();
            run.facts.rows.iter().rfind(|row| row.store == store).map(|row| row.done)
        });
        assert_eq!(items, [Some(5), Some(5)], "{first} before {second}");
        assert_eq!(run.verdict.duplicates, 3, "{first} before {second}");
    }
}

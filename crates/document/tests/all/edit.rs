//! Tests for edits by path, for variants, and for the written TOML.

use document::{Document, Value};

const TEXT: &str = r#"# A comment that stays as long as nothing changes.
version = 1
title = "Edits"
duration = "30s"
lock = { kind = "etcd", nodes = ["n1", "n2"], ttl = "10s" }

[[store]]
name = "disk.1"
kind = "fenced-row"

[[worker]]
name = "A"
renew = { every = "3s" }
program = [{ acquire = "lock" }, { claim = "disk.1" }, { repeat = 2, steps = [{ work = "1s" }, { write = "disk.1" }] }, { release = "lock" }]

[[worker]]
name = "B"
extends = "A"

[[fault]]
id = "pause"
kind = "pause"
on = "A"
at = "4s"
for = "15s"

[[expect]]
verdict = { overlap = "0s" }

[variant.short]
about = "A short pause"
set = { "fault.pause.for" = "1s", "worker.B.margin" = "1s" }

[variant."odd.name"]
set = { "fault.puase.for" = "1s" }
expect = [{ grant = { worker = "Z" } }]
"#;

fn document() -> Document {
    Document::parse(TEXT).expect("valid TOML")
}

#[test]
fn paths_reach_what_they_name() {
    let document = document();
    for (path, value) in [
        ("title", "Edits"),
        ("lock.ttl", "10s"),
        ("lock.nodes", "[\"n1\", \"n2\"]"),
        ("lock.nodes.1", "n2"),
        ("store.disk.1.kind", "fenced-row"),
        ("store.0.kind", "fenced-row"),
        ("worker.A.renew.every", "3s"),
        ("worker.A.program.2.steps.0.work", "1s"),
        ("worker.A.program.2.repeat", "2"),
        ("fault.pause.for", "15s"),
        ("expect.0.verdict.overlap", "0s"),
        ("variant.odd.name.expect.0.grant.worker", "Z"),
    ] {
        assert_eq!(document.get(path).as_deref(), Some(value), "{path}");
    }
    for path in [
        "",
        ".",
        "lock.",
        "lock..ttl",
        "worker.Z.name",
        "worker.7",
        "lock.ttl.x",
        "worker.B.margin",
        "nothing",
    ] {
        assert_eq!(document.get(path), None, "{path}");
    }
}

#[test]
fn what_is_set_is_read() {
    let mut document = document();
    for (path, value) in [
        ("worker.A.margin", "3s"),
        ("worker.B.margin", "\"1s\""),
        ("worker.B.renew.timeout", "700ms"),
        ("worker.A.wait", "{ poll = \"1s\" }"),
        ("store.disk.1.kind", "unfenced"),
        ("fault.pause.for", "8s"),
        ("fault.pause.at", "{ after = \"A writes\" }"),
        ("worker.A.program.2.repeat", "5"),
        ("lock.nodes", "[\"n1\", \"n2\", \"n3\"]"),
        ("lock.checkpoint.every", "1s"),
        ("network.delay", "5ms"),
        ("host.B.wall_offset", "3s"),
        ("host.B.drift_ppm", "-100"),
        ("title", "2026"),
        ("worker.A.send_token", "false"),
        ("fault.pause.on", "holder"),
    ] {
        document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
    }
    let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(scenario.title, "2026");
    assert_eq!(scenario.worker[0].margin.map(|margin| margin.to_string()).as_deref(), Some("3s"));
    assert_eq!(scenario.host[0].name, "B");
    assert_eq!((scenario.host[0].wall_offset.0, scenario.host[0].drift_ppm), (3_000_000, -100));
    assert_eq!(scenario.worker[1].send_token, Some(false), "B inherits from A");
    let renew = scenario.worker[1].renew.clone().expect("B has settings for renewals");
    assert_eq!(renew.every.map(|every| every.to_string()).as_deref(), Some("3s"), "B inherits this key");
    assert_eq!(renew.timeout.map(|timeout| timeout.to_string()).as_deref(), Some("700ms"));
    assert_eq!(scenario.fault[0].span().map(|span| span.to_string()).as_deref(), Some("8s"));
}

#[test]
fn wrong_paths_are_told_with_the_nearest_name() {
    for (path, expected) in [
        ("worker.C.margin", "worker.C.margin: unknown worker `C`; use `A` or `B`"),
        ("fault.puase.for", "fault.puase.for: unknown fault `puase`; did you mean `pause`?"),
        ("sweeper.x.every", "sweeper.x.every: unknown sweeper `x`: the document has none"),
        ("expect.3.verdict.overlap", "expect.3.verdict.overlap: `expect` has no item 3: expected 0 to 0"),
        ("lock.ttl.x", "lock.ttl.x: `lock.ttl` is neither a table nor a list"),
        ("", "invalid path: separate keys and names with single dots"),
        ("lock..ttl", "lock..ttl: invalid path: separate keys and names with single dots"),
        (
            "worker.B.program.0.acquire",
            "worker.B.program.0.acquire: `B` has no program of its own: it inherits one",
        ),
    ] {
        let problem = document().set(path, "1s").expect_err(path);
        assert_eq!(problem.to_string(), expected);
    }
}

#[test]
fn wrong_values_are_told_without_a_line_of_the_text() {
    let complaint = |path: &str, value: &str| {
        let mut document = document();
        document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
        document.scenario().expect_err(path).to_string()
    };
    assert_eq!(
        complaint("fault.pause.for", "8"),
        "fault.pause.for: \"8\" has no unit: write \"8s\" or \"8ms\""
    );
    assert_eq!(complaint("worker.A.marjin", "8s"), "worker.A.marjin: unknown key; did you mean `margin`?");
    assert_eq!(complaint("lokc.ttl", "8s"), "lokc: unknown key; did you mean `lock`?");
    assert_eq!(complaint("worker.B.extends", "B"), "worker.B.extends: circular inheritance: `B` -> `B`");
    // A problem that the edit causes elsewhere has the line of that value.
    assert_eq!(
        complaint("duration", "3s"),
        "line 24, fault.pause.at: 4s is after the end of the simulation at 3s"
    );
}

#[test]
fn variants_are_named_applied_and_checked() {
    let document = document();
    assert_eq!(
        document.variants(),
        [("short".into(), "A short pause".into()), ("odd.name".into(), String::new())]
    );

    let short = document.with_variant("short").unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(short.get("fault.pause.for").as_deref(), Some("1s"));
    assert!(short.scenario().is_ok_and(|scenario| scenario.expect.is_empty()), "expectations are replaced");

    let problems = document.with_variant("odd.name").expect_err("no such fault");
    assert_eq!(
        problems.to_string(),
        "line 35, variant.odd.name.set.fault.puase.for: unknown fault `puase`; did you mean `pause`?"
    );
    let problems = document.with_variant("shrot").expect_err("no such variant");
    assert_eq!(problems.to_string(), "variant: unknown variant `shrot`; did you mean `short`?");
}

#[test]
fn what_a_variant_sets_has_the_line_where_it_is_set() {
    let text = TEXT
        .replace("\"worker.B.margin\" = \"1s\"", "\"worker.B.margin\" = \"11s\"")
        .replace("puase", "pause");
    let document = Document::parse(&text).expect("valid TOML");
    let problems =
        document.with_variant("short").expect("the variant applies").scenario().expect_err("too long");
    assert_eq!(
        problems.to_string(),
        "line 32, worker.B.margin: a margin of 11s is too long for a lease of 10s (`lock.ttl`); \
         use a shorter margin or a longer lease"
    );
    let problems = document
        .with_variant("odd.name")
        .expect("the variant applies")
        .scenario()
        .expect_err("unknown worker");
    assert_eq!(problems.to_string(), "line 36, expect.0.grant.worker: unknown worker `Z`; use `A` or `B`");
}

#[test]
fn things_are_added_and_removed() {
    let mut document = document();
    document.remove("fault.pause.for").expect("the value exists");
    assert_eq!(document.get("fault.pause.for"), None);
    document.remove("fault.pause").expect("the value exists");
    let text = "id = \"crash\"\nkind = \"crash\"\non = \"n1\"\nat = \"5s\"";
    document.add("fault", Value::Table(text.parse().expect("valid TOML"))).expect("the list exists");
    assert_eq!(document.get("fault.crash.on").as_deref(), Some("n1"));
    let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(scenario.fault.len(), 1);

    assert!(document.remove("fault.pause").is_err());
    assert!(document.remove("nothing.at.all").is_err());
    assert!(document.add("falut", Value::Boolean(true)).is_err());
}

#[test]
fn a_document_is_written_as_it_was_or_as_it_is() {
    let mut document = document();
    assert_eq!(document.to_toml(), TEXT, "comments remain");
    document.set("fault.pause.for", "8s").expect("the value exists");
    let written = document.to_toml();
    let line = TEXT.lines().find(|line| line.contains("for = ")).expect("the pause has a duration");
    assert_eq!(written, TEXT.replacen(line, "for = \"8s\"", 1), "nothing else changes");
}

#[test]
fn what_is_changed_is_written_into_the_text() {
    const TEXT: &str = r#"# The story's sources.
version = 1
title   = "Kept"  # as it is
duration = "10s"

[lock]  # the service
kind  = "etcd"
nodes = ["n1"] # alone

# Who works.
[[worker]]
name = "A"
program = [
  { acquire = "lock" },  # first
]

# The second.
[[worker]]
name = "B"
extends = "A"
margin = "1s" # enough

# What goes wrong.
[[fault]]
id = "p" # a pause
kind = "pause"
on = "A"
at = "1s"
"#;
    let document = Document::parse(TEXT).unwrap();
    let edited = |edit: fn(&mut Document)| {
        let mut document = document.clone();
        edit(&mut document);
        let written = document.to_toml();
        assert_eq!(Document::parse(&written).unwrap(), document, "{written}");
        written
    };
    assert_eq!(
        edited(|document| document.set("lock.ttl", "5s").unwrap()),
        TEXT.replace("# alone\n", "# alone\nttl = \"5s\"\n"),
        "a new key is added after the others"
    );
    assert_eq!(edited(|document| document.set("title", "New").unwrap()), TEXT.replace("\"Kept\"", "\"New\""),);
    assert_eq!(
        edited(|document| document.remove("worker.B.margin").unwrap()),
        TEXT.replace("margin = \"1s\" # enough\n", ""),
    );
    assert_eq!(
        edited(|document| document.remove("worker.B").unwrap()),
        TEXT.replace("[[worker]]\nname = \"B\"\nextends = \"A\"\nmargin = \"1s\" # enough\n", ""),
        "comments remain, even above the removed section"
    );
    assert_eq!(
        edited(|document| {
            let fault =
                "v = { id = \"q\", kind = \"crash\", on = \"B\", at = \"2s\" }".parse::<document::Table>();
            document.add("fault", fault.unwrap().get("v").unwrap().clone()).unwrap();
        }),
        format!("{TEXT}\n[[fault]]\nid = \"q\"\nkind = \"crash\"\non = \"B\"\nat = \"2s\"\n"),
    );
    assert_eq!(
        edited(|document| document.set("network.delay", "1ms").unwrap()),
        format!("{TEXT}\n[network]\ndelay = \"1ms\"\n"),
    );
    assert_eq!(
        edited(|document| document.set("worker.A.program.0.acquire", "other").unwrap()),
        TEXT.replace("{ acquire = \"lock\" },  # first", "{ acquire = \"other\" }, # first"),
        "the list is written again with its comments"
    );
}

#[test]
fn json_is_written_as_toml() {
    let json = r#"{"version": 1, "title": "J\nK", "duration": "10s", "odd key": [1, {"x\u007f\u0001": [true, 1.5]}],
        "lock": {"kind": "etcd", "nodes": ["n1"], "ttl": "5s"}, "worker": [{"name": "A", "program": [{"acquire": "lock"}, {"work": "1s"},
        {"repeat": 2, "steps": [{"work": "1s"}, {"work": "2s"}]}, {"release": "lock"}]}], "variant": {"odd.name": {"about": "x"}}}"#;
    let document = Document::parse(json).expect("valid JSON");
    let written = document.to_toml();
    let again = Document::parse(&written).unwrap_or_else(|problems| panic!("{problems}\n{written}"));
    assert_eq!(again, document, "{written}");
    assert!(written.contains("\n[[worker]]\nname = \"A\"\n"), "sections have headers: {written}");
    assert!(
        written.contains("program = [\n  { acquire = \"lock\" },\n"),
        "a long list has one item per line: {written}"
    );
    assert!(written.contains("[variant.\"odd.name\"]\n"), "{written}");
}

#[test]
fn a_key_that_is_not_inherited_is_stated_only_by_its_worker() {
    let text = r#"worker = [{ name = "A", host = "h", margin = "1s" }, { name = "B", extends = "A" }]"#;
    let document = Document::parse(text).unwrap();
    let stated =
        [("A", "host"), ("B", "host"), ("B", "margin")].map(|(worker, key)| document.stated_at(worker, key));
    assert_eq!(stated, [Some("worker.A.host".to_owned()), None, Some("worker.A.margin".to_owned())]);
}

//! Documents, paths and values with the names of release b2d82aa.

use document::{Change, Document, without_comments};

/// `<old|current>` marks a renamed word. All other words must stay.
const TOML: &str = r#"version = 1
title = "horizon"
'<horizon|duration>' = "20s" # horizon
lock = { kind = "etcd", nodes = ["n1"], <other_writes|background_writes> = ["1s"] }
store = [
  { name = "disk", kind = "fenced-row", <disk|disk_latency> = "1ms" },
  { name = "disk.call", kind = "external-api", idempotency.<keep|retention> = "5s" },
]
[[worker]]
name = "raises"
<when_unanswered|on_store_timeout> = '<look|read-first>'
program = [{ acquire = "cut" }, { repeat = 2, steps = [{ repeat = 2, steps = [{ <raise|claim> = "disk" }] }] }]
[[fault]]
id = "cut"
kind = "<c\u0075t|partition>"
<manner|mode> = "refused"
from = "raises"
to = "others"
at.after = "raises  <raises|claims>"
[[expect]]
verdict = { gap = "0s", orphans = 0 }
event = { kind = "<refused|write-rejected>", contains = "refused" }
[variant."horizon.set".set]
<horizon|duration> = "30s"
"store.disk.call" = { name = "disk.call", kind = "external-api", <call|response_delay> = "1s" }
"store.disk.call.<call|response_delay>" = "2s"
"lock.<other_writes|background_writes>.0" = "2s"
"worker.0.program.1.steps.0.steps" = [{ <prepare|work> = "1s" }]
"fault.cut.at.after" = "raises <wants|requests>"
[[step]]
at = "15s"
<say|text> = "say"
"#;

const JSON: &str = r#"{ "version": 1, "title": "horizon", "<horizon|duration>": "1s",
  "<hor\u0069zon|duration>" : "20s", "lock": { "kind": "redis", "nodes": ["n1"],
  "<disk|disk_latency>": "1ms" }, "expect": [{ "event": { "kind": "<woke|resumed>" } }] }"#;

/// Returns the old and the current text.
fn texts(marked: &str) -> [String; 2] {
    [2, 1].map(|left_out| {
        let parts = marked.split(['<', '|', '>']).enumerate();
        parts.filter(|(index, _)| index % 3 != left_out).map(|(_, part)| part).collect()
    })
}

fn documents(marked: &str) -> [Document; 2] {
    texts(marked).map(|text| Document::parse(&text).unwrap())
}

#[test]
fn old_names_are_translated_and_the_names_of_users_are_not() {
    for marked in [TOML, JSON] {
        let [old, current] = documents(marked);
        assert_eq!(old.scenario().unwrap(), current.scenario().unwrap());
        assert_eq!([old.text(), &*old.upgraded_text()], texts(marked));
        assert_eq!(current.upgraded_text(), current.text());
    }
    documents(TOML)[0].with_variant("horizon.set").unwrap().scenario().unwrap();
}

#[test]
fn problems_keep_their_lines() {
    let line = |document: &Document| document.scenario().unwrap_err().0[0].line;
    assert_eq!(line(&documents(&TOML.replace("\"20s\"", "true"))[0]), Some(3));
    assert_eq!(line(&documents(&JSON.replace("1ms", "soon"))[0]), Some(3));
    let [old, _] = documents(&TOML.replace("30s", "soon"));
    assert_eq!(line(&old.with_variant("horizon.set").unwrap()), Some(24));
}

#[test]
fn a_key_with_both_names_is_an_error() {
    let problems = Document::parse("duration = '1s'\nhorizon = '2s'").unwrap_err();
    assert_eq!(
        problems.to_string(),
        "line 2, horizon: `horizon` is the old name of `duration`, which is also set; remove one of them"
    );
    let problem = documents(TOML)[1].set("lock", "{ disk = '1s', disk_latency = '2s' }").unwrap_err();
    assert_eq!(problem.path, "lock.disk");
}

#[test]
fn changes_have_old_paths_and_values() {
    for change in [
        "'fault.cut.kind' = '<loss|packet-loss>'",
        "'fault.cut.<wall|wall_clock>' = '<keeps|behind>'",
        "'variant.horizon.set.set.fault.cut.kind' = '<cut|partition>'",
        "- 'store.disk.<disk|disk_latency>'",
        "- 'variant.horizon.set.set.<horizon|duration>'",
        "+ worker = { name = 'like', <like|extends> = 'raises' }",
    ] {
        let [old, current] = texts(change).map(|change| {
            let [_, mut document] = documents(TOML);
            document.apply(&change.parse::<Change>().unwrap()).unwrap();
            document
        });
        assert_eq!(old, current, "{change}");
    }
}

#[test]
fn an_edit_of_an_old_text_keeps_its_comments() {
    let [mut old, current] = documents(TOML);
    assert_eq!(old.to_toml(), old.text());
    old.set("horizon", "25s").unwrap();
    assert_eq!(old.to_toml(), current.text().replace("20s", "25s"));
}

#[test]
fn later_limits_do_not_apply_to_old_documents() {
    let long = format!("\"{}\"", "x".repeat(5_000));
    let with_revision = |revision: u64| TOML.replace("\"etcd\"", &format!("\"etcd\", revision = {revision}"));
    for (marked, is_valid) in [
        (TOML.replace("\"say\"", &long), true),
        (with_revision(1 << 50), true),
        (with_revision(1 << 53), false),
    ] {
        assert_eq!(documents(&marked).map(|document| document.scenario().is_ok()), [is_valid, false]);
    }
}

/// Returns old documents that exceed a later limit: in a text, in a counter, only in a variant, and in JSON.
fn beyond_later_limits() -> [Document; 4] {
    let (long, high) = ("x".repeat(5_000), 1_u64 << 50);
    [
        TOML.replace("\"say\"", &format!("\"{long}\"")),
        TOML.replace("\"etcd\"", &format!("\"etcd\", revision = {high}")),
        format!("{TOML}\n[variant.high.set]\n\"lock.revision\" = {high}"),
        JSON.replacen('{', &format!("{{ \"about\": \"{long}\","), 1),
    ]
    .map(|marked| Document::parse(&texts(&marked)[0]).unwrap())
}

/// Opens a text, and checks that it has the scenarios of `expected`.
fn opened(text: &str, expected: &Document) -> Document {
    let document = Document::parse(text).unwrap();
    assert_eq!(document.scenario().unwrap(), expected.scenario().unwrap());
    for (name, _) in expected.variants() {
        document.with_variant(&name).unwrap().scenario().unwrap();
    }
    document
}

#[test]
fn an_old_document_survives_edits_and_exports() {
    for mut document in beyond_later_limits() {
        for seed in ["2", "3"] {
            document.set("seed", seed).unwrap();
            let exported = document.to_toml();
            assert_eq!(exported.matches("old_limits = true").count(), 1);
            opened(&without_comments(&exported), &document);
            document = opened(&exported, &document);
        }
    }
}

#[test]
fn an_old_document_survives_an_upgrade() {
    for old in beyond_later_limits() {
        let upgraded = opened(&old.upgraded_text(), &old);
        assert_eq!(upgraded, old);
        assert_eq!(upgraded.upgraded_text(), upgraded.text());
    }
}

#[test]
fn the_marker_goes_when_the_document_is_within_the_limits() {
    let [_, high, ..] = beyond_later_limits();
    let mut document = Document::parse(&high.upgraded_text()).unwrap();
    document.set("lock.revision", "7").unwrap();
    assert!(!document.to_toml().contains("old_limits"));
}

#[test]
fn other_limits_apply_to_old_documents() {
    for key in ["pool_size", "keepalives_count"] {
        let [mut old, _] = documents(JSON);
        old.set("lock", &format!("{{ kind = 'postgres-advisory', {key} = {} }}", 1_u64 << 50)).unwrap();
        assert_eq!(old.scenario().unwrap_err().0[0].path, format!("lock.{key}"));
    }
}

#[test]
fn only_steps_that_an_edit_did_not_write_are_outdated() {
    let [_, original] = documents(TOML);
    for (path, value, is_removed) in
        [("duration", "10s", true), ("duration", "16s", false), ("step.0.at", "40s", false)]
    {
        let mut edited = original.clone();
        edited.set(path, value).unwrap();
        edited.remove_outdated(&original);
        assert_eq!(edited.at("step.0").is_none(), is_removed, "{path}={value}");
    }
}

#[test]
fn orphans_cannot_be_expected_for_a_range() {
    let [_, mut document] = documents(TOML);
    document.set("expect.0", "{ verdict.orphans = 0, for_every = { 'lock.ttl' = '5s..6s' } }").unwrap();
    assert_eq!(document.scenario().unwrap_err().0[0].path, "expect.0.verdict.orphans");
}

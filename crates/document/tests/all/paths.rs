//! Typed paths, and the errors of edits.

use std::collections::BTreeSet;

use document::product::Preset;
use document::{Document, EditError, FaultKey, Owner, Path, ValueChange, WorkerKey, keys_of, skip_invalid};
use serde_json::Value;

fn document() -> Document {
    let text = r#"
        version = 1
        title = "Two workers"
        duration = "10s"
        lock = { kind = "etcd", nodes = ["n1"], ttl = "5s" }
        worker = [{ name = "a", program = [{ acquire = "job" }] }, { name = "a.b", extends = "a" }]
        variant.careful = { about = "With margins.", set = { "worker.a.margin" = "1s", "worker.a.b.margin" = "2s" } }
    "#;
    Document::parse(text).unwrap()
}

/// Returns the keys of a table in all its forms, with those of nested tables.
fn keys_in(schema: &Value, table: &Value) -> BTreeSet<String> {
    let referred = table["$ref"].as_str().map(|target| schema.pointer(&target[1..]).unwrap());
    let forms = ["oneOf", "anyOf", "allOf"].into_iter().filter_map(|key| table[key].as_array()).flatten();
    let mut keys: BTreeSet<_> = forms.chain(referred).flat_map(|form| keys_in(schema, form)).collect();
    for (key, value) in table["properties"].as_object().into_iter().flatten() {
        keys.insert(key.clone());
        keys.extend(keys_in(schema, value).iter().map(|nested| format!("{key}.{nested}")));
    }
    keys
}

#[test]
fn the_keys_are_those_of_the_schema() {
    let schema: Value =
        serde_json::from_str(include_str!("../../../../assets/schema/scenario.schema.json")).unwrap();
    let listed = |owner: Owner| keys_of(owner).map(ToString::to_string).collect::<BTreeSet<_>>();
    let mut of_root = schema["properties"].as_object().unwrap().clone();
    for owner in Owner::SECTIONS {
        let section = of_root.remove(owner.section()).unwrap();
        let table = if owner.is_named() { &section["items"] } else { &section };
        assert_eq!(listed(*owner), keys_in(&schema, table), "{owner:?}");
    }
    of_root.remove("$schema");
    assert_eq!(listed(Owner::Scenario), of_root.keys().cloned().collect());
}

#[test]
fn the_settings_of_presets_have_known_keys() {
    for setting in Preset::ALL.iter().flat_map(|library| library.product().settings()) {
        let path = Path::of_setting(setting.key, "a");
        assert!(keys_of(path.owner()).any(|key| key == path.key()), "{path}");
    }
}

#[test]
fn every_path_is_read_as_it_was_built() {
    for owner in Owner::SECTIONS.iter().chain([&Owner::Scenario]) {
        for name in ["A", "0", "renew", "ttl", "at", "lock", "pod.eu.example", "10.0.0.1", "wörker"] {
            for key in keys_of(*owner).chain([""]) {
                let path = Path::parse(&Path::new(*owner, name, key).to_string());
                let name = if owner.is_named() { name } else { "" };
                assert_eq!((path.owner(), path.name(), path.key()), (*owner, name, key));
            }
        }
    }
    assert!(Path::parse("worker.a.b.program.0.work").is_within(WorkerKey::PROGRAM));
}

#[test]
fn an_edit_tells_an_unknown_path_from_an_invalid_value() {
    let with = |path, value| document().scenario_with(&[ValueChange::new(Path::parse(path), value)]);
    for path in
        ["worker.c.margin", "worker.a.marjin", "worker.a.renew.evry", "lock.tll", "lok.ttl", "lock..ttl", ""]
    {
        assert!(matches!(with(path, "1s"), Err(EditError::UnknownPath(_))), "{path}");
    }
    // Only other kinds of lock have `retry`.
    for (path, value) in [("worker.a.margin", "soon"), ("duration", "0s"), ("lock.retry", "1s")] {
        assert!(matches!(with(path, value), Err(EditError::InvalidValue(_))), "{path}");
        assert_eq!(skip_invalid(with(path, value)), None);
    }
    assert_eq!(with("worker.a.b.margin", "1s").unwrap().worker[1].margin, "1s".parse().ok());
}

#[test]
#[should_panic(expected = "fault.gc.at")]
fn a_search_cannot_skip_an_unknown_path() {
    skip_invalid(document().edit(&Path::fault("gc", FaultKey::AT), "1s"));
}

#[test]
fn a_new_name_leaves_the_paths_of_a_longer_name_alone() {
    let mut document = document();
    document.rename_process("a", "c").unwrap();
    let careful = document.with_variant("careful").unwrap();
    let margins = ["c", "a.b"].map(|name| careful.get(&Path::worker(name, WorkerKey::MARGIN)).unwrap());
    assert_eq!(margins, ["1s", "2s"]);
}

#[test]
fn a_key_that_only_the_reader_checks_is_an_unknown_path() {
    let with = |path, value| document().scenario_with(&[ValueChange::new(Path::parse(path), value)]);
    for (path, value) in
        [("worker.a.program.0.wrok", "1s"), ("focus.frm", "1s"), ("worker.a.renew", "{ evry = '1s' }")]
    {
        assert!(matches!(with(path, value), Err(EditError::UnknownPath(_))), "{path}");
    }
}

/// A remedy can replace the value or move the step that a user varies.
#[test]
fn a_search_can_skip_what_the_users_document_has_no_place_for() {
    for (own_path, own_value, path) in [
        ("worker.a.wait", "watch", "worker.a.wait.poll"),
        ("worker.a.program", "[{ acquire = 'job' }]", "worker.a.program.1.work"),
        ("worker.a.program", "[{ acquire = 'job' }]", "worker.a.program.0.every"),
        ("worker.a.program", "[{ acquire = 'job' }]", "worker.a.program.0.steps.0.work"),
        ("lock.tll", "1s", "worker.a.margin"),
    ] {
        let mut document = document();
        document.set(own_path, own_value).unwrap();
        assert_eq!(skip_invalid(document.scenario_with(&[ValueChange::new(Path::parse(path), "1s")])), None);
    }
}

#[test]
fn a_name_can_end_like_a_key() {
    let mut document = document();
    document.rename_process("a.b", "a.renew").unwrap();
    document.edit(&Path::worker("a", WorkerKey::RENEW_TIMEOUT), "1s").unwrap();
    assert_eq!(document.get("worker.0.renew.timeout").unwrap(), "1s");
    document.set("variant.careful.set", "{ 'worker.a.renew.every' = '2s' }").unwrap();
    document.rename_process("a.renew", "b").unwrap();
    assert_eq!(document.with_variant("careful").unwrap().get("worker.b.every").unwrap(), "2s");
}

#[test]
fn a_member_of_any_list_can_be_removed() {
    let mut document = document();
    document.set("step", "[{ at = '1s', text = 'Look.' }]").unwrap();
    for (list, name) in
        [("step", "0"), ("variant", "careful"), ("lock.nodes", "0"), ("worker.a.program", "0")]
    {
        document.remove_member(list, name).unwrap();
        assert_eq!(document.at(&format!("{list}.{name}")), None);
    }
    assert_eq!(document.get("worker.0.name").unwrap(), "a");
}

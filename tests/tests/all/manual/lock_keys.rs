//! Writes the table of keys of each lock service from the JSON Schema.

use std::fmt::Write as _;

use document::model::KINDS;
use serde_json::{Map, Value};

/// Keys that docs/models/locks/README.md explains once, each with the default that it states. A kind with
/// another default gets a row for the key.
const SHARED: [(&str, &str); 6] = [
    ("nodes", "Default: [\"n1\""),
    ("leader", "Default: the first "),
    ("term", "Default: 1."),
    ("heartbeat", "Default: \"100ms\""),
    ("election_timeout", "Default: \"1s\""),
    ("disk_latency", "Default: \"0s\""),
];

/// Kinds whose pages refer to the page of `redis` for the keys that are the same there.
const BASED_ON_REDIS: [&str; 2] = ["redis-replicated", "redlock"];

fn keys_of<'s>(schema: &'s Value, kind: &str) -> &'s Map<String, Value> {
    let forms = schema["$defs"]["Lock"]["oneOf"].as_array().expect("a form for each kind");
    let form = forms.iter().find(|form| form["properties"]["kind"]["const"] == kind);
    form.and_then(|form| form["properties"].as_object()).expect("the schema has the kind")
}

/// Returns a description as Markdown, in which quoted values are code.
fn description(entry: &Value) -> String {
    let (mut text, mut in_code, mut in_quotes) = (String::new(), false, false);
    for letter in entry["description"].as_str().expect("a description").chars() {
        in_code ^= letter == '`';
        if letter == '"' && !in_code {
            text.push_str(if in_quotes { "\"`" } else { "`\"" });
            in_quotes = !in_quotes;
        } else {
            text.push(letter);
        }
    }
    text
}

/// Returns the first kind that has a key of this name with the same choices.
fn first_with_choices(schema: &Value, name: &str, key: &Value) -> Option<&'static str> {
    let choices = key["$ref"].as_str()?;
    schema.pointer(choices.strip_prefix('#')?)?.get("oneOf")?;
    let has_them =
        |kind: &&str| keys_of(schema, kind).get(name).is_some_and(|other| other["$ref"] == choices);
    KINDS.iter().map(|kind| kind.name).find(has_them)
}

/// Returns the description of a key, and a line for each of its choices or inner keys. Choices that several kinds share stand
/// on the page of the first.
fn meaning(schema: &Value, kind: &str, name: &str, key: &Value) -> String {
    let mut text = description(key);
    if let Some(first) = first_with_choices(schema, name, key)
        && first != kind
    {
        return format!("{text} Values: as with [`{first}`]({first}.md#keys).");
    }
    let pointer = key["$ref"].as_str().and_then(|reference| reference.strip_prefix('#'));
    if let Some(definition) = pointer.and_then(|pointer| schema.pointer(pointer)) {
        for choice in definition["oneOf"].as_array().into_iter().flatten() {
            let _ = write!(text, "<br>`{}`: {}", choice["const"], description(choice));
        }
        for (name, inner) in definition["properties"].as_object().into_iter().flatten() {
            let _ = write!(text, "<br>`{name}`: {}", description(inner));
        }
    }
    text
}

/// Returns the table of a kind's own keys, and a paragraph that names its other keys.
pub(crate) fn table(schema: &Value, kind: &str) -> String {
    let mut out = "| key | meaning |\n|---|---|\n".to_owned();
    let (mut shared, mut as_in_redis) = (Vec::new(), Vec::new());
    for (name, key) in keys_of(schema, kind).iter().filter(|(name, _)| name.as_str() != "kind") {
        let text = key["description"].as_str().unwrap_or_default();
        if SHARED.iter().any(|&(known, default)| known == name.as_str() && text.contains(default)) {
            shared.push(format!("`{name}`"));
        } else if BASED_ON_REDIS.contains(&kind) && keys_of(schema, "redis").get(name) == Some(key) {
            as_in_redis.push(format!("`{name}`"));
        } else {
            let _ = writeln!(out, "| `{name}` | {} |", meaning(schema, kind, name, key));
        }
    }
    out.push('\n');
    if !as_in_redis.is_empty() {
        let _ = writeln!(out, "As with [`redis`](redis.md#keys): {}.", as_in_redis.join(", "));
    }
    let _ = writeln!(out, "[Shared keys](README.md#shared-keys): {}.", shared.join(", "));
    out
}

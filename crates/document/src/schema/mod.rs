//! Generates the JSON Schema of scenario documents.

use serde_json::{Map, Value, json};

use crate::model::{Feature, Scenario, kinds_with};
use format::base::limits::*;

/// Returns the JSON Schema of a scenario document (draft 2020-12). It is generated from the
/// [model](super::model) and the [limits](super::limits). A schema cannot express every rule, for
/// example that a margin is shorter than its lease;
/// [`Document::scenario`](super::Document::scenario) checks those.
pub fn schema() -> Value {
    let mut schema = Map::new();
    for (key, value) in [
        ("$schema", "https://json-schema.org/draft/2020-12/schema"),
        ("$id", "urn:fencepost:scenario:1"),
        ("title", "Fencepost scenario, version 1"),
    ] {
        schema.insert(key.to_owned(), value.into());
    }
    if let Value::Object(rest) = Value::from(schemars::schema_for!(Scenario)) {
        for (key, value) in rest {
            schema.entry(key).or_insert(value);
        }
    }
    let mut schema = Value::Object(schema);
    schema["properties"]["$schema"] =
        json!({ "type": "string", "description": "Address of this schema, for editors. It has no effect." });
    tidy(&mut schema);
    for (owner, property, limits) in all_limits() {
        limit(&mut schema, owner, property, &limits);
    }
    allow_never(&mut schema);
    allow_short_renew(&mut schema);
    schema
}

/// Lets a worker's `renew` be a duration.
fn allow_short_renew(schema: &mut Value) {
    if let Value::Object(renew) = &mut schema["$defs"]["Worker"]["properties"]["renew"]
        && let Some(table) = renew.shift_remove("$ref")
    {
        renew.insert("anyOf".to_owned(), json!([{ "$ref": table }, { "$ref": "#/$defs/Duration" }]));
    }
}

/// Lets the `ttl` of the kinds that can do without expiry be "never".
fn allow_never(schema: &mut Value) {
    for form in schema["$defs"]["Lock"]["oneOf"].as_array_mut().into_iter().flatten() {
        let properties = &mut form["properties"];
        if kinds_with(Feature::NoExpiry).iter().any(|kind| properties["kind"]["const"] == *kind)
            && let Value::Object(ttl) = &mut properties["ttl"]
            && let Some(duration) = ttl.shift_remove("$ref")
        {
            ttl.insert("anyOf".to_owned(), json!([{ "$ref": duration }, { "const": "never" }]));
        }
    }
}

/// Removes `null` from optional properties, which are omitted instead, and joins the lines of
/// descriptions.
fn tidy(schema: &mut Value) {
    match schema {
        Value::Object(entries) => {
            if let Some(Value::Array(types)) = entries.get_mut("type") {
                types.retain(|word| word != "null");
                if let [only] = types.as_slice() {
                    let only = only.clone();
                    entries.insert("type".to_owned(), only);
                }
            }
            if let Some(Value::Array(choices)) = entries.get_mut("anyOf") {
                choices.retain(|choice| choice.get("type").is_none_or(|word| word != "null"));
                if let [Value::Object(only)] = choices.as_slice() {
                    let only = only.clone();
                    entries.shift_remove("anyOf");
                    let rest = std::mem::replace(entries, only);
                    entries.extend(rest);
                }
            }
            if let Some(Value::String(text)) = entries.get_mut("description") {
                *text =
                    text.split("\n\n").map(|part| part.replace('\n', " ")).collect::<Vec<_>>().join("\n\n");
            }
            entries.values_mut().for_each(tidy);
        }
        Value::Array(items) => items.iter_mut().for_each(tidy),
        _ => {}
    }
}

type Limits = (&'static str, &'static str, Value);

/// Returns the limits of properties: the definition (empty for the document itself), the property,
/// and its limits.
fn all_limits() -> Vec<Limits> {
    let pattern = format::schema::name("_.-");
    let name = json!({ "pattern": pattern });
    let names = json!({ "type": "string", "pattern": pattern });
    let ppm = format::schema::drift();
    let counter = json!({ "minimum": 1, "maximum": COUNTER_MAX - 1 });
    let times = json!({ "minimum": 1, "maximum": REPEAT_MAX });
    let at_most = |count: usize| json!({ "maxItems": count });
    let some = json!({ "minItems": 1 });
    let text = json!({ "maxLength": TEXT_CHARS_MAX });
    let effect = json!({ "maxLength": EFFECT_CHARS_MAX });
    vec![
        ("", "version", json!({ "const": VERSION })),
        ("", "title", json!({ "minLength": 1, "maxLength": TITLE_CHARS_MAX })),
        ("", "about", text.clone()),
        ("", "takeaway", text.clone()),
        ("", "subject", json!({ "maxLength": TITLE_CHARS_MAX })),
        ("", "keywords", json!({ "maxLength": TEXT_CHARS_MAX })),
        ("", "source", json!({ "maxLength": TITLE_CHARS_MAX })),
        ("EffectWords", "noun", effect.clone()),
        ("EffectWords", "verb", effect.clone()),
        ("EffectWords", "item", effect),
        ("Variant", "about", text.clone()),
        ("LessonStep", "text", text.clone()),
        ("Ask", "question", text.clone()),
        ("Ask", "explanation", text),
        ("", "seed", json!({ "maximum": EXACT_MAX - 1 })),
        ("", "host", at_most(LIST_MAX)),
        ("", "store", at_most(STORES_MAX)),
        ("", "worker", at_most(WORKERS_MAX)),
        ("", "sweeper", at_most(SWEEPERS_MAX)),
        ("", "fault", at_most(FAULTS_MAX)),
        ("", "expect", at_most(LIST_MAX)),
        ("", "step", at_most(LIST_MAX)),
        ("Expect", "for_every", json!({ "minProperties": 1, "maxProperties": 1 })),
        ("", "variant", json!({ "maxProperties": LIST_MAX })),
        ("Network", "link", at_most(LIST_MAX)),
        ("Host", "name", name.clone()),
        ("Host", "drift_ppm", ppm.clone()),
        (
            "Lock",
            "nodes",
            json!({ "items": names, "minItems": 1, "maxItems": NODES_MAX, "uniqueItems": true }),
        ),
        ("Lock", "term", counter.clone()),
        ("Lock", "revision", counter.clone()),
        ("Lock", "snapshot_every", counter),
        ("Lock", "background_writes", at_most(BACKGROUND_WRITES_MAX)),
        ("Lock", "sync_limit", json!({ "minimum": 1, "maximum": SYNC_LIMIT_MAX })),
        ("Lock", "pool_size", json!({ "minimum": 1, "maximum": POOL_SIZE_MAX })),
        ("Lock", "keepalives_count", json!({ "minimum": 1, "maximum": KEEPALIVES_MAX })),
        ("Store", "name", name.clone()),
        ("Store", "nodes", at_most(JOURNAL_NODES_MAX)),
        ("Store", "partitions", json!({ "minimum": 1, "maximum": PARTITIONS_MAX })),
        ("Sweeper", "max_requeues", json!({ "minimum": 1, "maximum": REQUEUES_MAX })),
        ("Worker", "name", name.clone()),
        ("Worker", "program", json!({ "minItems": 1, "maxItems": STEPS_MAX })),
        ("Sweeper", "name", name.clone()),
        ("Acquire", "acquire", json!({ "pattern": format::schema::name("_.:/-") })),
        ("Put", "put", json!({ "minLength": 1, "maxLength": NAME_CHARS_MAX })),
        ("Write", "effects", json!({ "maximum": EFFECTS_MAX })),
        ("Repeat", "repeat", times.clone()),
        ("Repeat", "steps", some.clone()),
        ("Items", "items", times),
        ("Items", "steps", some.clone()),
        ("After", "nth", json!({ "minimum": 1, "maximum": NTH_MAX })),
        ("Ask", "options", json!({ "minItems": 2, "maxItems": OPTIONS_MAX, "uniqueItems": true })),
        ("Ask", "expect", some),
        ("Fault", "id", name),
        ("Fault", "ppm", ppm),
    ]
}

/// Adds limits to a property in every form of its definition. Returns the number of forms that have
/// the property.
fn limit(schema: &mut Value, owner: &str, property: &str, limits: &Value) -> usize {
    let owner = match owner {
        "" => Some(schema),
        name => schema.get_mut("$defs").and_then(|defs| defs.get_mut(name)),
    };
    let Some(owner) = owner else { return 0 };
    let mut found = 0;
    let forms: Vec<&mut Value> = match owner.get("oneOf").is_some() {
        true => owner.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten().collect(),
        false => vec![owner],
    };
    for form in forms {
        let property = form.get_mut("properties").and_then(|properties| properties.get_mut(property));
        if let (Some(Value::Object(property)), Value::Object(limits)) = (property, limits) {
            property.extend(limits.clone());
            found += 1;
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_limit_has_its_place() {
        let mut schema = schema();
        for (owner, property, limits) in all_limits() {
            assert!(limit(&mut schema, owner, property, &limits) > 0, "{owner}.{property}");
        }
    }

    #[test]
    fn nothing_is_null() {
        assert!(!schema().to_string().contains("\"null\""));
    }
}

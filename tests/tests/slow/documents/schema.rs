//! Tests that the published JSON Schema and the parser accept the same documents.

use document::{Document, schema};
use serde_json::{Map, Value, json};

#[test]
fn the_built_in_stories_are_what_the_schema_says() {
    let validator = jsonschema::validator_for(&schema()).expect("the schema is valid");
    for story in scenario::stories() {
        let value: toml::Value = toml::Value::Table(story.text.parse().expect("valid TOML"));
        let value = serde_json::to_value(value).expect("TOML without dates");
        let errors: Vec<String> = validator
            .iter_errors(&value)
            .map(|error| format!("{}: {error}", error.instance_path()))
            .collect();
        assert!(errors.is_empty(), "{}: {errors:#?}", story.name);
    }
}

/// The parser accepts the structure of each document that the schema allows. Problems beyond the
/// structure, such as unknown names or faults after the end, are allowed here.
#[test]
fn what_the_schema_allows_has_a_shape_that_is_read() {
    let schema = schema();
    let validator = jsonschema::validator_for(&schema).expect("the schema is valid");
    for seed in 0..500 {
        let mut writer = Writer { schema: &schema, draws: seed * 1_000_003 + 1 };
        let document = writer.write(&schema, 0);
        let errors: Vec<String> = validator.iter_errors(&document).map(|error| error.to_string()).collect();
        assert!(
            errors.is_empty(),
            "seed {seed}: the test generated a document that the schema forbids: {errors:?} in\n{document:#}"
        );
        let parsed = Document::parse(&document.to_string())
            .unwrap_or_else(|problems| panic!("seed {seed}: {problems}"));
        assert_eq!(parsed.check_structure(), Ok(()), "seed {seed}:\n{document:#}");
    }
}

#[test]
fn an_unknown_key_is_a_problem_of_the_structure_and_an_unknown_name_is_not() {
    let with = |from, to| Document::parse(&scenario::FIRST_STORY.text.replacen(from, to, 1)).unwrap();
    assert!(with("ttl  ", "tll  ").check_structure().is_err());
    let unknown_name = with(r#"on   = "W1""#, r#"on = "W9""#);
    assert!(unknown_name.check_structure().is_ok() && unknown_name.scenario().is_err());
}

/// The parser rejects each document that the schema forbids: unknown keys, and values of other
/// types.
#[test]
fn what_the_schema_forbids_is_refused() {
    let schema = schema();
    let validator = jsonschema::validator_for(&schema).expect("the schema is valid");
    let mut forbidden = 0;
    for seed in 0..2_000 {
        let mut writer = Writer { schema: &schema, draws: seed * 7_919 + 3 };
        let text = scenario::story("kleppmann-gc-pause").expect("the scenario is built in").text;
        let table: toml::Table = text.parse().expect("valid TOML");
        let mut document = serde_json::to_value(table).expect("TOML without dates");
        writer.spoil(&mut document);
        let parsed = Document::parse(&document.to_string()).and_then(|document| document.scenario());
        if !validator.is_valid(&document) {
            forbidden += 1;
            assert!(parsed.is_err(), "seed {seed}: accepted, but the schema forbids it\n{document:#}");
        }
    }
    assert!(forbidden > 500, "too few invalid documents: {forbidden}");
}

/// Generates random documents from a schema.
struct Writer<'s> {
    schema: &'s Value,
    draws: u64,
}

impl Writer<'_> {
    fn below(&mut self, bound: usize) -> usize {
        // Constants of Knuth's MMIX generator.
        self.draws =
            self.draws.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.draws >> 33) as usize % bound.max(1)
    }

    fn write(&mut self, schema: &Value, depth: usize) -> Value {
        if let Some(value) = schema.get("const") {
            return value.clone();
        }
        if let Some(name) = schema["$ref"].as_str().and_then(|name| name.strip_prefix("#/$defs/")) {
            return self.write(&self.schema["$defs"][name], depth);
        }
        for key in ["oneOf", "anyOf"] {
            if let Some(forms) = schema[key].as_array() {
                // At this depth, use only the first alternatives, which are simple: acquire, release, ...
                let among = if depth > 6 { forms.len().min(4) } else { forms.len() };
                let form = &forms[self.below(among)];
                return self.write(form, depth);
            }
        }
        if let Some(words) = schema["enum"].as_array() {
            return words[self.below(words.len())].clone();
        }
        match schema["type"].as_str() {
            Some("object") => self.object(schema, depth),
            Some("array") => {
                let least = schema["minItems"].as_u64().unwrap_or(0) as usize;
                let most = schema["maxItems"].as_u64().unwrap_or(3).min(3) as usize;
                let mut items: Vec<Value> = Vec::new();
                let wanted = least + self.below(most - least + 1);
                // If items must be unique, some draws are repeated.
                for _ in 0..wanted * 8 {
                    if items.len() == wanted {
                        break;
                    }
                    let item = self.write(&schema["items"], depth + 1);
                    if schema["uniqueItems"] != json!(true) || !items.contains(&item) {
                        items.push(item);
                    }
                }
                items.into()
            }
            Some("string") => self.text(schema),
            Some("integer") => {
                let least = schema["minimum"].as_i64().unwrap_or(0);
                let most = schema["maximum"].as_i64().unwrap_or(9).min(least + 9);
                json!(least + self.below((most - least + 1) as usize) as i64)
            }
            Some("boolean") => json!(self.below(2) == 0),
            // A value that a variant sets, which can have any type.
            None => json!("1s"),
            Some(other) => panic!("unexpected type `{other}` in the schema"),
        }
    }

    fn object(&mut self, schema: &Value, depth: usize) -> Value {
        let mut object = Map::new();
        let required = schema["required"].as_array().cloned().unwrap_or_default();
        for (key, property) in schema["properties"].as_object().into_iter().flatten() {
            if required.contains(&json!(key)) || (depth < 8 && self.below(3) == 0) {
                object.insert(key.clone(), self.write(property, depth + 1));
            }
        }
        let is_required = schema["minProperties"].is_number();
        if schema["additionalProperties"].is_object() && (is_required || self.below(4) == 0) {
            object.insert("any".to_owned(), self.write(&schema["additionalProperties"], depth + 1));
        }
        object.into()
    }

    fn text(&mut self, schema: &Value) -> Value {
        let examples = match (schema["examples"].as_array(), schema["pattern"].as_str()) {
            (Some(examples), _) => examples.clone(),
            (None, Some(_)) => vec![json!("A"), json!("n1"), json!("disk_2.b-c")],
            (None, None) => vec![json!("A"), json!("A checks"), json!("leader"), json!("x")],
        };
        examples[self.below(examples.len())].clone()
    }

    /// Replaces, adds or removes a random value of a document.
    fn spoil(&mut self, value: &mut Value) {
        let odd = [
            json!(1),
            json!(-1),
            json!(true),
            json!("x"),
            json!(""),
            json!([]),
            json!({}),
            json!({ "x": 1 }),
            json!(1.5),
        ];
        let down = self.below(4) > 0;
        if let Value::Object(entries) = value
            && down
            && !entries.is_empty()
        {
            let at = self.below(entries.len());
            if self.below(6) == 0 {
                entries.insert("odd".to_owned(), json!(1));
            } else if self.below(6) == 0 {
                let key = entries.keys().nth(at).cloned().unwrap_or_default();
                entries.remove(&key);
            } else if let Some(value) = entries.values_mut().nth(at) {
                self.spoil(value);
            }
        } else if let Value::Array(items) = value
            && down
            && !items.is_empty()
        {
            let at = self.below(items.len());
            self.spoil(&mut items[at]);
        } else {
            *value = odd[self.below(odd.len())].clone();
        }
    }
}

//! Options of a run.

use document::{Document, Problem, Problems, hint, limits};
use serde_json::{Map, Value};

/// Format of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    Json,
    Markdown,
    Table,
}

const FORMATS: [(&str, Format); 3] =
    [("json", Format::Json), ("markdown", Format::Markdown), ("table", Format::Table)];

/// Changes of the document, and format of the report.
#[derive(Debug, PartialEq)]
pub(crate) struct Options {
    pub(crate) variant: Option<String>,
    set: Vec<(String, String)>,
    seed: Option<i64>,
    pub(crate) format: Format,
    pub(crate) trace: bool,
}

/// Options that change the document.
pub(crate) const CHANGES: [&str; 3] = ["variant", "set", "seed"];
/// Options of `run`.
pub(crate) const RUN_KEYS: [&str; 5] = ["variant", "set", "seed", "format", "trace"];

impl Options {
    /// Reads a JSON object with these optional keys. Reports all invalid keys.
    pub(crate) fn read(object: &Map<String, Value>, keys: &[&str]) -> Result<Self, Problems> {
        let mut options =
            Self { variant: None, set: Vec::new(), seed: None, format: Format::Json, trace: false };
        let mut problems = Vec::new();
        for (key, value) in object {
            let option = match keys.contains(&key.as_str()) {
                true => options.read_option(key, value),
                false => Err(unknown(key, keys)),
            };
            problems.extend(option.err());
        }
        if options.trace && options.format != Format::Json {
            problems.push(problem("trace", "requires the format `json`", None));
        }
        if problems.is_empty() { Ok(options) } else { Err(Problems(problems)) }
    }

    fn read_option(&mut self, key: &str, value: &Value) -> Result<(), Problem> {
        let expected = |what: &str| problem(key, format!("expected {what}, found {value}"), None);
        match key {
            "variant" => self.variant = Some(value.as_str().ok_or_else(|| expected("a name"))?.to_owned()),
            "seed" => {
                let seed = value.as_i64().filter(|seed| (0..limits::EXACT_MAX as i64).contains(seed));
                self.seed = Some(seed.ok_or_else(|| expected("an integer from 0 to 2^53 - 1"))?);
            }
            "trace" => self.trace = value.as_bool().ok_or_else(|| expected("true or false"))?,
            "format" => {
                let name = value.as_str().ok_or_else(|| expected("a format"))?;
                let names = FORMATS.map(|(name, _)| name);
                let known = FORMATS.iter().find(|(known, _)| *known == name);
                let unknown = || problem(key, format!("unknown format `{name}`"), hint(name, names));
                self.format = known.ok_or_else(unknown)?.1;
            }
            _ => {
                for (path, value) in
                    value.as_object().ok_or_else(|| expected("an object with paths as keys"))?
                {
                    self.set.push((path.clone(), setting(path, value)?));
                }
            }
        }
        Ok(())
    }

    /// Applies `variant`, then `set`, then `seed`.
    pub(crate) fn apply_to(&self, document: Document) -> Result<Document, Problems> {
        let mut document = match &self.variant {
            Some(variant) => document.with_variant(variant)?,
            None => document,
        };
        let original = document.clone();
        for (path, value) in &self.set {
            document.set(path, value)?;
        }
        document.remove_outdated(&original);
        if let Some(seed) = self.seed {
            document.set_value("seed", document::Value::Integer(seed))?;
        }
        Ok(document)
    }
}

/// Parses the options of a function.
pub(crate) fn object(text: &str) -> Result<Map<String, Value>, Problem> {
    serde_json::from_str(text).map_err(|error| problem("", format!("expected a JSON object: {error}"), None))
}

/// Parses options that have only these keys, besides the [`CHANGES`].
pub(crate) fn known_options(text: &str, own: &[&str]) -> Result<Map<String, Value>, Problem> {
    let (options, keys) = (object(text)?, [&CHANGES, own].concat());
    match options.keys().find(|key| !keys.contains(&key.as_str())) {
        Some(key) => Err(Problem { path: format!("options.{key}"), ..unknown(key, &keys) }),
        None => Ok(options),
    }
}

/// Returns a valid document with the [`CHANGES`] applied.
pub(crate) fn changed(document: &str, options: &Map<String, Value>) -> Result<Document, Problems> {
    let document = Options::read(options, &CHANGES)?.apply_to(Document::parse(document)?)?;
    document.scenario()?;
    Ok(document)
}

fn unknown(key: &str, keys: &[&str]) -> Problem {
    problem(key, "unknown option", hint(key, keys.iter().copied()))
}

/// Formats a value as in `--set PATH=VALUE`.
fn setting(path: &str, value: &Value) -> Result<String, Problem> {
    match value {
        Value::String(text) => Ok(text.clone()),
        Value::Bool(_) | Value::Number(_) => Ok(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => {
            Err(problem(&format!("set.{path}"), "expected a string, a number or a boolean", None))
        }
    }
}

pub(crate) fn problem(key: &str, message: impl Into<String>, hint: Option<String>) -> Problem {
    let path = if key.is_empty() { "options".to_owned() } else { format!("options.{key}") };
    Problem { path, line: None, message: message.into(), hint }
}

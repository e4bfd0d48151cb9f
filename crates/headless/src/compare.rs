//! One table of locks against faults.

use document::{Problem, hint};
use explore::LockTable;
use serde_json::{Map, Value};

use crate::problems::{VariantProblems, problem};
use crate::searches::changed;

const KEYS: [&str; 5] = ["variant", "set", "seed", "locks", "fence"];

/// Returns the report of `fencepost compare --json`.
pub(crate) fn compare(document: &str, options: &str) -> Result<Value, VariantProblems> {
    let mut options: Map<String, Value> = serde_json::from_str(options)
        .map_err(|error| problem("options", format!("expected a JSON object: {error}")))?;
    if let Some(key) = options.keys().find(|key| !KEYS.contains(&key.as_str())) {
        let hint = hint(key, KEYS);
        return Err(Problem { hint, ..problem(&format!("options.{key}"), "unknown option") }.into());
    }
    let (locks, fence) = (options.remove("locks"), options.remove("fence"));
    let locks: Option<Vec<&str>> = match &locks {
        Some(locks) => locks.as_array().and_then(|names| names.iter().map(Value::as_str).collect()),
        None => Some(LockTable::LOCKS.to_vec()),
    };
    let locks = locks.ok_or_else(|| problem("options.locks", "expected a list of names"))?;
    let fence =
        fence.map(|on| on.as_bool().ok_or_else(|| problem("options.fence", "expected true or false")));
    let document = changed(document, &Value::Object(options).to_string())?;
    let table = LockTable::new(&document, &locks, fence.transpose()?)?;
    Ok(table.json(&table.cells()))
}

//! One table of locks against faults.

use explore::LockTable;
use serde_json::Value;

use crate::options::{changed, known_options};
use crate::problems::{VariantProblems, problem};

/// Returns the report of `fencepost compare --json`.
pub(crate) fn compare(document: &str, options: &str) -> Result<Value, VariantProblems> {
    let mut options = known_options(options, &["locks", "fence"])?;
    let (locks, fence) = (options.remove("locks"), options.remove("fence"));
    let locks: Option<Vec<&str>> = match &locks {
        Some(locks) => locks.as_array().and_then(|names| names.iter().map(Value::as_str).collect()),
        None => Some(LockTable::ROWS.to_vec()),
    };
    let locks = locks.ok_or_else(|| problem("options.locks", "expected a list of names"))?;
    let fence =
        fence.map(|on| on.as_bool().ok_or_else(|| problem("options.fence", "expected true or false")));
    let document = changed(document, &options)?;
    let table = LockTable::new(&document, &locks, fence.transpose()?)?;
    Ok(table.report(&table.column_cells()).json())
}

//! Tells a scenario from an export, also if the scenario is invalid.

use crate::base::limits::TEXT_BYTES_MAX;

/// Keys at the top of a scenario that no report has there. `horizon` is the old name of `duration`.
const KEYS: [&str; 8] = ["version", "duration", "horizon", "lock", "store", "worker", "fault", "expect"];

/// Returns true if a file has a scenario, or a text that is meant to be one. Of a large file, `text` need only have more
/// than [`TEXT_BYTES_MAX`] bytes.
pub fn is_scenario_file(name: &str, text: &str) -> bool {
    // Only reports are larger.
    let is_small = text.len() <= TEXT_BYTES_MAX;
    // A scenario in an unreadable encoding is still the user's work.
    let text = text.replace(['\0', '\u{feff}', char::REPLACEMENT_CHARACTER], "");
    let text = text.trim_start();
    if name.to_ascii_lowercase().ends_with(".toml") {
        return !text.is_empty();
    }
    if !text.starts_with('{') {
        return text.lines().any(is_line_of_scenario);
    }
    match serde_json::from_str::<serde_json::Map<String, serde_json::Value>>(text) {
        Ok(object) => KEYS.iter().any(|key| object.contains_key(*key)),
        Err(_) => is_small && text.split('"').any(|word| KEYS.contains(&word)),
    }
}

/// Returns true for lines of TOML such as `duration = "9s"`, `lock.kind = "etcd"` and `[[worker]]`.
fn is_line_of_scenario(line: &str) -> bool {
    let line = line.trim_start();
    let path = match line.strip_prefix('[') {
        Some(header) => header.trim_start_matches('[').split_once(']'),
        None => line.split_once('='),
    };
    path.and_then(|(path, _)| path.trim().split('.').next()).is_some_and(|key| KEYS.contains(&key))
}

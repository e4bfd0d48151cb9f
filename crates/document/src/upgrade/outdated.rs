//! Keeps saved changes working when the scenario that they apply to has grown.

use crate::document::Document;
use crate::syntax::value::Value;

/// Settings that built-in scenarios received after their first release.
const LATER_SETTINGS: [&str; 1] = ["lock.server_idle_timeout"];

impl Document {
    /// Removes the lesson steps and expectations of a valid `original` that edits have made invalid.
    ///
    /// A link or a command can be older than these parts of a built-in scenario. For example, it
    /// ends the simulation before a lesson step that did not exist yet.
    pub fn remove_outdated(&mut self, original: &Self) {
        if self == original {
            return;
        }
        while let Some(path) = self.outdated_part(original) {
            if self.remove(&path).is_err() {
                return;
            }
        }
    }

    fn outdated_part(&self, original: &Self) -> Option<String> {
        let problems = self.scenario().err()?;
        original.scenario().ok()?;
        problems.0.iter().find_map(|problem| {
            let mut parts = problem.path.split('.');
            let section = parts.next()?;
            let path = format!("{section}.{}", parts.next()?);
            let value = self.at(&path)?;
            let is_original = match section {
                "step" | "expect" => original.at(section).and_then(Value::as_array)?.contains(value),
                _ => LATER_SETTINGS.contains(&path.as_str()) && original.at(&path) == Some(value),
            };
            is_original.then_some(path)
        })
    }
}

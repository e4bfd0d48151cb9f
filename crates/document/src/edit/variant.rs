//! Applies the variants of a scenario.

use crate::document::{Document, Edit};
use format::base::{Location, Problem, Problems, hint};
use format::syntax::value::{Table, Value};

impl Document {
    /// Returns the names and descriptions of the variants, in document order.
    pub fn variants(&self) -> Vec<(String, String)> {
        let about =
            |variant: &Value| variant.get("about").and_then(Value::as_str).unwrap_or_default().to_owned();
        let variants = self.root.get("variant").and_then(Value::as_table);
        variants
            .into_iter()
            .flat_map(Table::iter)
            .map(|(name, variant)| (name.to_owned(), about(variant)))
            .collect()
    }

    /// Returns the document with a variant applied: its values are set, and its expectations
    /// replace the scenario's own. Only the lesson steps that show this variant remain.
    pub fn with_variant(&self, name: &str) -> Result<Self, Problems> {
        let variants = self.root.get("variant").and_then(Value::as_table);
        let Some(variant) = variants.and_then(|variants| variants.get(name)) else {
            let names: Vec<&str> = variants.into_iter().flat_map(Table::keys).collect();
            let message = match names.as_slice() {
                [] => format!("unknown variant `{name}`: the document has no variants"),
                _ => format!("unknown variant `{name}`"),
            };
            return Err(Problem::of_path("variant", message, hint(name, names)).into());
        };
        let location = Location::root().key("variant").key(name);
        let mut document = self.clone();
        let mut problems = Vec::new();
        for (path, value) in variant.get("set").and_then(Value::as_table).into_iter().flat_map(Table::iter) {
            let origin = location.key("set").key(path);
            let changed = document.change(path, value.clone(), Some(origin.clone()));
            if let Err(problem) = changed {
                let line = self.line(&origin);
                problems.push(Problem { path: format!("{origin}"), line, ..problem });
            }
        }
        let expectations = variant.get("expect").cloned().unwrap_or(Value::Array(Vec::new()));
        document.replace("expect", expectations, Some(location.key("expect")));
        if let Some(steps) = self.root.get("step").and_then(Value::as_array) {
            let shows_it = |step: &&Value| step.get("variant").and_then(Value::as_str) == Some(name);
            document.replace("step", Value::Array(steps.iter().filter(shows_it).cloned().collect()), None);
        }
        if problems.is_empty() { Ok(document) } else { Err(Problems(problems)) }
    }

    /// Replaces a top-level list.
    fn replace(&mut self, list: &str, items: Value, origin: Option<Location>) {
        let location = Location::root().key(list);
        if let Value::Table(root) = &mut self.root {
            root.insert(list, items);
        }
        self.edits.retain(|edit| !edit.location.is_within(&location));
        self.edits.push(Edit { location, origin });
    }
}

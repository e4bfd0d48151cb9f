//! Lists the keys and words that are valid at a path. The forms of the page are built from them.

use crate::document::Document;
use crate::edit::put;
use crate::model::Scenario;
use format::base::Location;
use format::read::{Completions, completions};
use format::syntax::value::{Table, Value};

/// A string that is not a valid word anywhere.
const NO_WORD: &str = "?";

impl Document {
    /// Returns the valid keys of the table at `path`, in the model's order, without a `kind` that
    /// selects the type of the table. Returns none if no table is valid there.
    pub fn keys(&self, path: &str) -> Vec<&'static str> {
        let there = self.at(path).cloned().unwrap_or_else(|| Value::Table(Table::new()));
        self.completions(path, there).keys
    }

    /// Returns the valid words at `path`. Returns none if the value is not a choice among words.
    pub fn choices(&self, path: &str) -> Vec<&'static str> {
        self.completions(path, Value::String(NO_WORD.to_owned())).words
    }

    /// Returns the keys and words that are valid at `path` if its value is `value`.
    fn completions(&self, path: &str, value: Value) -> Completions {
        let location = if path.is_empty() { Ok(Location::root()) } else { self.resolve(path) };
        let Ok(location) = location else { return Completions::default() };
        let mut root = self.root.clone();
        if put(&mut root, &location.0, value).is_err() {
            return Completions::default();
        }
        completions::<Scenario>(&root, location)
    }
}

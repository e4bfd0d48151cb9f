//! Replaces old names in the text of a document, and nothing else.

use std::ops::Range;

use serde_json::value::RawValue;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use format::syntax::source::{Source, entries, key_text, offset_in};
use format::syntax::value::Value;

/// Returns the text of `old` with the names of `new`. Both trees have the same order. A short form stays as it is.
pub(super) fn renamed(source: &Source, old: &Value, new: &Value) -> String {
    let mut renamer = Renamer { text: &source.text, changes: Vec::new() };
    if !source.is_json {
        let (root, _) = DeTable::parse_recoverable(renamer.text);
        renamer.toml(&Spanned::new(0..0, DeValue::Table(root.into_inner())), old, new);
    } else if let Ok(root) = serde_json::from_str(renamer.text) {
        renamer.json(root, old, new);
    }
    format::syntax::patch::replaced(renamer.text, renamer.changes)
}

struct Renamer<'t> {
    text: &'t str,
    changes: Vec<(Range<usize>, String)>,
}

impl Renamer<'_> {
    fn toml(&mut self, written: &Spanned<DeValue<'_>>, old: &Value, new: &Value) {
        match (written.get_ref(), old, new) {
            (_, Value::String(old), Value::String(new)) => self.replace(written.span(), old, new),
            (DeValue::Array(items), Value::Array(old), Value::Array(new)) => {
                for (item, (old, new)) in items.iter().zip(old.iter().zip(new)) {
                    self.toml(item, old, new);
                }
            }
            (DeValue::Table(table), Value::Table(old), Value::Table(new)) => {
                for ((old_key, old), (new_key, new)) in old.iter().zip(new.iter()) {
                    let Some((key, value)) = table.get_key_value(old_key) else { continue };
                    self.replace(key.span(), old_key, new_key);
                    self.toml(value, old, new);
                }
            }
            _ => {}
        }
    }

    fn json(&mut self, written: &RawValue, old: &Value, new: &Value) {
        match (old, new) {
            (Value::String(old), Value::String(new)) => self.replace(self.span(written), old, new),
            (Value::Array(old), Value::Array(new)) => {
                let items = serde_json::from_str::<Vec<&RawValue>>(written.get()).unwrap_or_default();
                for (item, (old, new)) in items.iter().zip(old.iter().zip(new)) {
                    self.json(item, old, new);
                }
            }
            (Value::Table(old), Value::Table(new)) => {
                let entries = entries(written);
                for ((old_key, old), (new_key, new)) in
                    old.iter().zip(new.iter()).filter(|(old, new)| old != new)
                {
                    // JSON allows a key to occur several times. The last value counts.
                    let mut last = None;
                    for (key, value) in entries.iter().filter(|(key, _)| key_text(key) == old_key) {
                        self.replace(self.span(key), old_key, new_key);
                        last = Some(value);
                    }
                    if let Some(value) = last {
                        self.json(value, old, new);
                    }
                }
            }
            _ => {}
        }
    }

    fn span(&self, written: &RawValue) -> Range<usize> {
        let start = offset_in(self.text, written);
        start..start + written.get().len()
    }

    /// Replaces a key or a string, and keeps its quotes.
    fn replace(&mut self, span: Range<usize>, old: &str, new: &str) {
        let Some(written) = self.text.get(span.clone()).filter(|_| old != new) else { return };
        let replacement = match written.split_once(old) {
            Some((before, after)) => [before, new, after].concat(),
            // The text has escapes. A string of JSON is also one of TOML.
            None => serde_json::Value::from(new).to_string(),
        };
        self.changes.push((span, replacement));
    }
}

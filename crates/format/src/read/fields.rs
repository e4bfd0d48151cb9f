//! Reads tables and lists.

use kernel::Map;

use super::{Part, PathRef, Read, Reader};
use crate::base::{Defect, Finding, key_hint};
use crate::syntax::value::{Table, Value, name_of};

/// A field with `#[serde(flatten)]`: its keys are in the table of the struct that contains it.
pub trait Flatten {
    fn keys() -> &'static [&'static str];
    fn read(fields: &mut Fields<'_>) -> Self;
}

/// Fields of a struct, read from the entries of a table.
pub struct Fields<'r> {
    parent: &'r Reader<'r>,
    table: Option<&'r Table>,
    /// Set after a missing required field. Only the first one is reported.
    is_incomplete: bool,
}

impl<'r> Fields<'r> {
    /// Reports all keys of the table that are not in `keys`.
    pub(super) fn new(parent: &'r Reader<'_>, keys: &[&'static str]) -> Self {
        let table = parent.table();
        if parent.part.is_some() {
            return Self { parent, table, is_incomplete: false };
        }
        parent.diagnostics.at(&parent.path, |wanted| wanted.keys = keys.to_vec());
        for (key, value) in table.into_iter().flat_map(Table::iter) {
            // Editors find the JSON Schema with this key.
            let is_schema = matches!((parent.path, key, value), (PathRef::Root, "$schema", Value::String(_)));
            if !is_schema && parent.tag_key != Some(key) && !keys.contains(&key) {
                let hint = key_hint(key, keys);
                let location = PathRef::Key(&parent.path, key).location();
                parent.diagnostics.push(Finding {
                    defect: Defect::UnknownKey,
                    hint,
                    ..location.finding("unknown key")
                });
            }
        }
        Self { parent, table, is_incomplete: false }
    }
    /// Reads a required field.
    pub fn required<T: Read>(&mut self, key: &'static str) -> T {
        let value = self.value(key);
        let reader = Reader::new(value, PathRef::Key(&self.parent.path, key), self.parent.diagnostics);
        let read = T::read(&reader);
        self.check_required(key, value.is_none(), reader.invalid.get());
        read
    }
    /// Reads an optional field.
    pub fn optional<T: Read>(&mut self, key: &'static str, default: fn() -> T) -> T {
        match self.value(key) {
            None => default(),
            value => {
                T::read(&Reader::new(value, PathRef::Key(&self.parent.path, key), self.parent.diagnostics))
            }
        }
    }
    /// Returns true if the table has a key.
    pub fn has(&self, key: &str) -> bool {
        self.value(key).is_some()
    }
    /// Returns a reader for a struct whose keys are among those of this table. It reads all of them, or `only` one.
    pub fn part(&self, only: Option<&'static str>) -> Reader<'r> {
        let Reader { value, path, diagnostics, .. } = *self.parent;
        let part = Some(only.map_or(Part::OwnKeys, Part::Only));
        Reader { part, ..Reader::new(self.table.and(value), path, diagnostics) }
    }
    fn value(&self, key: &str) -> Option<&'r Value> {
        match self.parent.part {
            Some(Part::Only(only)) if only != key => None,
            _ => self.table?.get(key),
        }
    }
    fn check_required(&mut self, key: &'static str, is_missing: bool, is_invalid: bool) {
        if self.is_incomplete || !(is_missing || is_invalid) {
            return;
        }
        self.is_incomplete = true;
        if is_missing && self.table.is_some() {
            let is_empty =
                matches!(self.parent.path, PathRef::Root) && self.table.is_some_and(Table::is_empty);
            self.parent.diagnostics.push(Finding {
                defect: Defect::MissingKey(key),
                hint: is_empty.then(|| "the document is empty".to_owned()),
                ..self.parent.path.location().finding(format!("missing key `{key}`"))
            });
        }
        self.parent.invalid.set(true);
    }
}

impl Reader<'_> {
    pub(super) fn table(&self) -> Option<&Table> {
        let value = self.value?;
        if self.is_too_deep() {
            return None;
        }
        value.as_table().or_else(|| self.mismatch("a table"))
    }
}

impl<T: Read> Read for Vec<T> {
    fn read(from: &Reader<'_>) -> Self {
        let list = match from.value {
            Some(Value::Array(list)) if !from.is_too_deep() => list.as_slice(),
            Some(Value::Array(_)) => &[],
            _ => from.mismatch("a list"),
        };
        let item = |(index, value)| {
            T::read(&Reader::new(
                Some(value),
                PathRef::Item(&from.path, index, name_of(value)),
                from.diagnostics,
            ))
        };
        list.iter().enumerate().map(item).collect()
    }
}

/// Reads a table with arbitrary keys.
fn entries<T: Read>(from: &Reader<'_>) -> impl Iterator<Item = (String, T)> {
    let entry = |(key, value): (&str, _)| {
        (key.to_owned(), T::read(&Reader::new(Some(value), PathRef::Key(&from.path, key), from.diagnostics)))
    };
    from.table().into_iter().flat_map(Table::iter).map(entry)
}

impl<T: Read> Read for Map<String, T> {
    fn read(from: &Reader<'_>) -> Self {
        entries(from).collect()
    }
}

impl Read for Table {
    fn read(from: &Reader<'_>) -> Self {
        entries(from).collect()
    }
}

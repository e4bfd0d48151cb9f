//! Translates the keys and values of earlier releases (docs/formats/compatibility.md), and the short form of `renew`.
//!
//! Every text, path and value passes through this module on its way into a [`Document`], so the tree
//! of values has only current names. The text stays as it was written until the document is edited.

mod defaults;
mod limits;
mod names;
mod outdated;
mod text;

use self::names::Place;
use crate::document::Document;
use format::base::{Finding, Location, Problem, Problems, Segment, starts_with_name};
use format::syntax::value::{Table, Value, name_of};
use format::values::duration::Dur;

impl Document {
    /// Translates a document that was just parsed.
    pub(crate) fn upgraded(mut self) -> Result<Self, Problems> {
        let had_horizon = self.root.get("horizon").is_some();
        let (root, conflicts) = translate(&self.root, &self.root, &Location::root());
        if root != self.root {
            let text = text::renamed(&self.source, &self.root, &root);
            self.old_text = Some(std::mem::replace(&mut self.source.text, text.into()));
            self.root = root;
        }
        self.note_old_limits(had_horizon);
        self.keep_old_lease();
        if conflicts.is_empty() { Ok(self) } else { Err(self.problems(conflicts)) }
    }

    /// Translates a value that an edit puts at `location`.
    pub(crate) fn upgraded_value(&self, location: &Location, value: &Value) -> Result<Value, Problem> {
        let (value, conflicts) = translate(&self.root, value, location);
        match conflicts.into_iter().next() {
            Some(Finding { location, message, hint, .. }) => {
                Err(Problem::of_path(&location.to_string(), message, hint))
            }
            None => Ok(value),
        }
    }

    /// Returns a path with the current names of its keys.
    pub fn upgraded_path(&self, path: &str) -> String {
        translate_path(&self.root, path).0
    }
}

/// Returns a value with current names, and a finding for each key that is set under both its names.
fn translate(root: &Value, value: &Value, location: &Location) -> (Value, Vec<Finding>) {
    let place = translate_path(root, &location.to_string()).1;
    let mut translator = Translator { root, location: location.clone(), conflicts: Vec::new() };
    (translator.value(value, place), translator.conflicts)
}

struct Translator<'a> {
    /// The document, whose names occur in paths.
    root: &'a Value,
    location: Location,
    conflicts: Vec<Finding>,
}

impl Translator<'_> {
    fn value(&mut self, value: &Value, place: Place) -> Value {
        match value {
            _ if place == Place::Other => value.clone(),
            _ if place == Place::Renew && is_duration(value) => {
                Value::Table([("every".to_owned(), value.clone())].into_iter().collect())
            }
            Value::String(text) => Value::String(place.current_value(text).unwrap_or_else(|| text.clone())),
            Value::Array(items) => {
                let item = |(index, item)| {
                    self.within(Segment::Item { index, name: name_of(item).map(str::to_owned) }, item, place)
                };
                Value::Array(items.iter().enumerate().map(item).collect())
            }
            Value::Table(table) => {
                Value::Table(table.iter().map(|entry| self.entry(table, entry, place)).collect())
            }
            _ => value.clone(),
        }
    }

    fn entry(&mut self, table: &Table, (key, value): (&str, &Value), place: Place) -> (String, Value) {
        let (mut current, child) = match place {
            Place::Paths => translate_path(self.root, key),
            _ => (place.current_key(key).to_owned(), place.child(place.current_key(key))),
        };
        if value.as_table().is_some() {
            // No old key has a table as its value: "store.a.disk" replaces the store "a.disk".
            key.clone_into(&mut current);
        } else if current != key && table.get(&current).is_some() {
            let message = format!("`{key}` is the old name of `{current}`, which is also set");
            let hint = Some("remove one of them".to_owned());
            self.conflicts.push(self.location.key(key).finding(message).hint(hint));
            key.clone_into(&mut current);
        }
        let value = self.within(Segment::Key(current.clone()), value, child);
        (current, value)
    }

    fn within(&mut self, segment: Segment, value: &Value, place: Place) -> Value {
        self.location.0.push(segment);
        let value = self.value(value, place);
        self.location.0.pop();
        value
    }
}

fn is_duration(value: &Value) -> bool {
    *value == Value::Integer(0) || value.as_str().is_some_and(|text| text.trim().parse::<Dur>().is_ok())
}

/// Returns a path with current names, and the place to which it leads.
fn translate_path(root: &Value, path: &str) -> (String, Place) {
    let (mut place, mut rest) = (Place::Root, path);
    while !rest.is_empty() {
        if place == Place::Paths {
            place = Place::Root;
        }
        let (key, after) = rest.split_once('.').unwrap_or((rest, ""));
        let current = place.current_key(key);
        place = place.child(current);
        // Only an index can follow an old key.
        if current != key && after.bytes().all(|byte| byte.is_ascii_digit()) {
            let before = &path[..path.len() - rest.len()];
            return ([before, current, &rest[key.len()..]].concat(), place);
        }
        rest = after;
        if !rest.is_empty() && (place.is_list() || place == Place::Variants) {
            rest = after_name(root.get(key), rest);
            place = if place == Place::Variants { Place::Variant } else { place };
        }
    }
    (path.to_owned(), place)
}

/// Skips the name or index of one of the `members` at the start of a path. Names can contain dots.
fn after_name<'p>(members: Option<&Value>, path: &'p str) -> &'p str {
    let items = members.and_then(Value::as_array).unwrap_or_default().iter().filter_map(name_of);
    let keys = members.and_then(Value::as_table).into_iter().flat_map(Table::keys);
    let known = items.chain(keys).filter(|name| starts_with_name(path, name)).map(str::len).max();
    known.or_else(|| path.find('.')).and_then(|length| path.get(length + 1..)).unwrap_or_default()
}

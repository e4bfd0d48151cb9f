//! Edits by path: `worker.A.margin`, `store.billing.kind`, `fault.a-pause.for`, `network.delay`.
//!
//! A path contains keys of tables, and names or indices of list items. The name of a fault is its
//! `id`. Missing tables are created. Missing list items are errors, except in `host`, where an
//! entry is created. An unknown last key is reported when the document is read, like any other
//! problem.

pub(crate) mod changes;
mod completions;
mod job;
pub(crate) mod rename;
pub(crate) mod structure;
pub(crate) mod variant;
mod varied;
mod workers;

use kernel::Span;

use self::changes::ValueChange;
use crate::check::hints::path_hint;
use crate::document::{Document, Edit};
use crate::model::{KINDS, Scenario, Shape, Step};
use crate::product::defaults::read_scenario;
use format::base::{
    Defect, EditError, Location, LockKey, Owner, Path, Problem, Problems, Segment, hint, starts_with_name,
};
use format::syntax::value::{Table, Value, name_of};

/// Maximum number of segments in a path.
const DEPTH_MAX: usize = 64;

/// Top-level keys whose values are lists.
const LISTS: [&str; 7] = ["host", "store", "worker", "sweeper", "fault", "expect", "step"];

/// Returns all keys of an owner, with those of nested tables. A kind of lock declares its own.
pub fn keys_of(owner: Owner) -> impl Iterator<Item = &'static str> {
    let of_kinds = locks::KEYS.iter().copied().flatten().filter(move |_| owner == Owner::Lock);
    owner.keys().iter().copied().chain(of_kinds.copied())
}

fn is_key(owner: Owner, key: &str) -> bool {
    owner.has(key) || keys_of(owner).any(|known| known == key)
}

impl Document {
    /// Sets the value at `path`. The text is parsed as TOML where possible ("3", "true", `["n1"]`,
    /// `{ poll = "1s" }`) and is a string otherwise ("8s", "unfenced"). If the current value is a
    /// string, texts such as "3" and "true" remain strings.
    pub fn set(&mut self, path: &str, value: &str) -> Result<(), Problem> {
        let location = self.resolve_with_hint(path)?;
        self.change_at(path, self.typed_value(&location, value), Edit { location, origin: None })
    }

    fn typed_value(&self, location: &Location, text: &str) -> Value {
        let text = text.trim();
        let parsed = parse_value(text);
        let is_bare = !matches!(parsed, Value::Array(_) | Value::Table(_) | Value::String(_));
        let replaces_string = matches!(self.root.at(location), Some(Value::String(_)));
        if is_bare && replaces_string { Value::String(text.to_owned()) } else { parsed }
    }

    /// Sets a value like [`Document::set`], but also refuses a key that the format does not have. The document can be
    /// invalid between edits, so most invalid values show only when it is read.
    pub fn edit(&mut self, path: &Path, value: &str) -> Result<(), EditError> {
        let owner = path.owner();
        let location = self.resolve(path).map_err(|problem| {
            // Another value can leave no place for a known key, as `wait = "watch"` does for `wait.poll`.
            let is_known = self.has_owner(path) && is_key(owner, path.key());
            if is_known { EditError::InvalidValue(problem) } else { EditError::UnknownPath(problem) }
        })?;
        let before_key = usize::from(owner != Owner::Scenario) + usize::from(owner.is_named());
        let key = Location(location.0.get(before_key..).unwrap_or_default().to_vec()).to_string();
        if !key.is_empty() && !is_key(owner, &key) {
            return Err(EditError::UnknownPath(Problem::of_path(path, "unknown key", None)));
        }
        let value = self.typed_value(&location, value);
        self.change_at(path, value, Edit { location, origin: None }).map_err(EditError::InvalidValue)
    }

    /// Returns a copy after an [edit](Document::edit) for each change.
    pub fn edited(&self, changes: &[ValueChange]) -> Result<Self, EditError> {
        let mut document = self.clone();
        changes.iter().try_for_each(|change| document.edit(&change.target(), &change.value))?;
        Ok(document)
    }

    /// Returns the scenario after these changes, or its first problem.
    pub fn scenario_with(&self, changes: &[ValueChange]) -> Result<Scenario, EditError> {
        let edited = self.edited(changes)?;
        edited.scenario().map_err(|Problems(mut all)| match edited.unknown_key() {
            Some(problem) if self.unknown_key().is_none() => EditError::UnknownPath(problem),
            _ => EditError::InvalidValue(all.remove(0)),
        })
    }

    /// Finds a key that no kind of lock, fault or step has. Searches may try the keys of another kind.
    fn unknown_key(&self) -> Option<Problem> {
        let mut findings = read_scenario(&self.root, None).err()?.into_iter();
        let unknown = findings.find(|finding| {
            let path = Path::parse(&finding.location.to_string());
            let (_, last_key) = path.table_and_key();
            let is_known = keys_of(path.owner()).any(|key| key == path.key()) || Step::is_option(last_key);
            finding.defect == Defect::UnknownKey && !is_known
        })?;
        Some(self.problem(unknown))
    }

    /// Sets the value at `path`.
    pub fn set_value(&mut self, path: &str, value: Value) -> Result<(), Problem> {
        self.change(path, value, None)
    }

    /// Returns the value at `path` as text: the content of a string, or the TOML of any other
    /// value.
    pub fn get(&self, path: &str) -> Option<String> {
        let value = self.at(path)?;
        Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned))
    }

    /// Returns the value at `path`.
    pub fn at(&self, path: &str) -> Option<&Value> {
        self.root.at(&self.resolve(path).ok()?)
    }

    /// Returns false if a path names a fault, a worker or another owner that the document does not have.
    pub fn has_owner(&self, path: &Path) -> bool {
        path.name().is_empty() || self.resolve(&Path::table(path.owner(), path.name())).is_ok()
    }

    /// Removes the key or list item at `path`.
    pub fn remove(&mut self, path: &str) -> Result<(), Problem> {
        if self.at(path).is_none() {
            let hint = self.resolve(path).err().and_then(|problem| problem.hint);
            return Err(Problem::of_path(path, "nothing to remove", hint));
        }
        let mut location = self.resolve(path)?;
        let Some(last) = location.0.pop() else {
            return Err(Problem::of_path(path, "the path is empty", None));
        };
        let parent = value_at_mut(&mut self.root, &location.0);
        match (parent, last) {
            (Some(Value::Table(table)), Segment::Key(key)) => {
                table.remove(&key);
            }
            (Some(Value::Array(list)), Segment::Item { index, .. }) if index < list.len() => {
                list.remove(index);
                self.items_removed = true;
            }
            _ => return Err(Problem::of_path(path, "nothing to remove", None)),
        }
        self.edits.push(Edit { location, origin: None });
        Ok(())
    }

    /// Appends an item to one of the lists `store`, `worker`, `sweeper`, `fault`, `host`, `expect`
    /// or `step`.
    pub fn add(&mut self, list: &str, item: Value) -> Result<(), Problem> {
        if !LISTS.contains(&list) {
            let message = "unknown list";
            return Err(Problem::of_path(list, message, hint(list, LISTS)));
        }
        let item = self.upgraded_value(&Location::root().key(list), &item)?;
        let Value::Table(root) = &mut self.root else {
            return Err(Problem::of_path(list, "the document is not a table", None));
        };
        let entry = root.entry(list, Value::Array(Vec::new()));
        let Value::Array(items) = entry else {
            return Err(Problem::of_path(list, "expected a list", None));
        };
        let location = Location::root().key(list).item(items.len(), name_of(&item));
        items.push(item);
        self.edits.push(Edit { location, origin: None });
        Ok(())
    }

    pub(crate) fn change(
        &mut self,
        path: &str,
        value: Value,
        origin: Option<Location>,
    ) -> Result<(), Problem> {
        self.change_at(path, value, Edit { location: self.resolve_with_hint(path)?, origin })
    }

    fn change_at(&mut self, path: &str, value: Value, edit: Edit) -> Result<(), Problem> {
        let value = self.upgraded_value(&edit.location, &value)?;
        if Path::parse(path).is(LockKey::KIND) {
            self.adapt_to_lock_kind(&value);
        }
        self.replace_at(path, value, edit)
    }

    /// Sets a value without the changes that follow from it.
    fn replace_at(&mut self, path: &str, value: Value, edit: Edit) -> Result<(), Problem> {
        put(&mut self.root, &edit.location.0, value).map_err(|why| Problem::of_path(path, why, None))?;
        self.edits.retain(|earlier| !earlier.location.is_within(&edit.location));
        self.edits.push(edit);
        Ok(())
    }

    /// Resolves a user's path, which can end with a product's name for a setting.
    fn resolve_with_hint(&self, path: &str) -> Result<Location, Problem> {
        self.resolve(path).map_err(|problem| {
            let hint = match (problem.hint, path_hint(&self.root, path)) {
                (Some(item), Some(setting)) => Some(format!("{item}; {setting}")),
                (item, setting) => item.or(setting),
            };
            Problem { hint, ..problem }
        })
    }

    /// Adapts the document to a new kind of lock service. Keeps `nodes` (truncated to the maximum
    /// of the new kind) and `ttl`; removes all other keys of `lock`, and also `expect` and `step`,
    /// which describe the old service. Removes references to the removed servers.
    fn adapt_to_lock_kind(&mut self, kind: &Value) {
        let Some(Value::Table(lock)) = self.root.get_mut("lock") else { return };
        let Some(new) = KINDS.iter().find(|known| Some(known.name) == kind.as_str()) else { return };
        if lock.get("kind") == Some(kind) {
            return;
        }
        let old = KINDS.iter().find(|known| Some(known.name) == lock.get("kind").and_then(Value::as_str));
        let is_same_service = old.is_some_and(|old| old.phrases.service == new.phrases.service);
        let is_common_key = |key: &&str| matches!(*key, "kind" | "nodes" | "ttl");
        let others: Vec<String> = lock.keys().filter(|key| !is_common_key(key)).map(str::to_owned).collect();
        for key in others {
            lock.remove(&key);
        }
        // The servers of another service do not become regions or standbys.
        let most = if new.shape == Shape::SingleRecord && !is_same_service { 1 } else { new.nodes_max };
        let gone = match lock.get_mut("nodes") {
            Some(Value::Array(nodes)) if nodes.len() > most => nodes.split_off(most),
            Some(_) | None => Vec::new(),
        };
        if new.nodes_max == 0 {
            lock.remove("nodes");
        }
        if new.ttl_min.0 == Span::ZERO {
            lock.remove("ttl"); // The new kind has no leases.
        }
        let Value::Table(root) = &mut self.root else { return };
        root.remove("expect");
        root.remove("step");
        let gone: Vec<&str> = gone.iter().filter_map(Value::as_str).collect();
        // All lesson steps have been removed above, so none can refer to a removed fault.
        self.remove_references(&gone);
        self.items_removed = true;
    }

    /// Resolves a path to a location. The value need not exist yet.
    pub(super) fn resolve(&self, path: &str) -> Result<Location, Problem> {
        let mut location = Location::root();
        let mut here = Some(&self.root);
        let upgraded = self.upgraded_path(path);
        let mut rest = upgraded.as_str();
        loop {
            let problem = |message: String, hint| Problem::of_path(path, message, hint);
            let (step, after) = match here {
                Some(Value::Array(items)) => {
                    item(&location, items, rest).map_err(|(message, hint)| problem(message, hint))?
                }
                Some(Value::Table(table)) => key(table, rest),
                None => key(&Table::new(), rest),
                Some(_) => return Err(problem(format!("`{location}` is neither a table nor a list"), None)),
            };
            if matches!(&step, Segment::Key(key) if key.is_empty()) {
                return Err(problem(
                    "invalid path: separate keys and names with single dots".to_owned(),
                    None,
                ));
            }
            here = match (here, &step) {
                (Some(value), Segment::Key(key)) => value.get(key),
                (Some(value), Segment::Item { index, .. }) => value.item(*index),
                (None, _) => None,
            };
            location.0.push(step);
            if location.0.len() > DEPTH_MAX {
                return Err(problem("the path has too many parts".to_owned(), None));
            }
            let Some(after) = after else { return Ok(location) };
            rest = after.strip_prefix('.').unwrap_or(after);
            if here.is_none() {
                here = missing_value(&location).map_err(|message| problem(message, None))?;
            }
        }
    }
}

/// Returns the value in which to resolve the rest of a path after a missing key: an empty list for
/// one of the `LISTS`, otherwise `None`, because a table will be created.
fn missing_value(location: &Location) -> Result<Option<&'static Value>, String> {
    static NO_ITEMS: Value = Value::Array(Vec::new());
    match location.0.as_slice() {
        [Segment::Key(list)] if LISTS.contains(&list.as_str()) => Ok(Some(&NO_ITEMS)),
        [.., Segment::Item { name: Some(worker), .. }, Segment::Key(key)] if key == "program" => {
            Err(format!("`{worker}` has no program of its own: it inherits one"))
        }
        _ => Ok(None),
    }
}

/// Splits the first key off a path. Keys can contain dots, so the longest existing key that matches
/// wins. Without a match, the key ends at the next dot.
fn key<'p>(table: &Table, rest: &'p str) -> (Segment, Option<&'p str>) {
    let existing = table.keys().filter(|key| starts_with_name(rest, key)).max_by_key(|key| key.len());
    let length = existing.map_or_else(|| rest.find('.').unwrap_or(rest.len()), str::len);
    let (key, after) = rest.split_at(length);
    (Segment::Key(key.to_owned()), Some(after).filter(|after| !after.is_empty()))
}

type PathError = (String, Option<String>);

/// Splits the first list item off a path: a name or an index.
fn item<'p>(
    location: &Location,
    items: &[Value],
    rest: &'p str,
) -> Result<(Segment, Option<&'p str>), PathError> {
    let named = items.iter().enumerate().filter_map(|(index, item)| Some((index, name_of(item)?)));
    let mut matching: Vec<_> = named.filter(|(_, name)| starts_with_name(rest, name)).collect();
    if matching.len() > 1 {
        // `x.renew.clock` belongs to `x`, even if another worker is named `x.renew`.
        let path = Path::parse(&location.key(rest).to_string());
        let has_key = |(_, name): &(usize, &str)| path.key_of(name).is_some();
        if matching.iter().any(has_key) {
            matching.retain(has_key);
        }
    }
    let existing = matching.into_iter().max_by_key(|(_, name)| name.len());
    let first = rest.split('.').next().unwrap_or(rest);
    let (index, name, length) = match (existing, first.parse::<usize>()) {
        (Some((index, name)), _) => (index, Some(name), name.len()),
        (None, Ok(index)) if index < items.len() => (index, items.get(index).and_then(name_of), first.len()),
        (None, _) if matches!(location.0.as_slice(), [Segment::Key(list)] if list == "host") => {
            (items.len(), Some(first), first.len())
        }
        (None, number) => return Err(no_item(location, items, first, number.is_ok())),
    };
    let after = rest.get(length..).filter(|after| !after.is_empty());
    Ok((Segment::Item { index, name: name.map(str::to_owned) }, after))
}

fn no_item(location: &Location, items: &[Value], first: &str, is_number: bool) -> PathError {
    let names: Vec<&str> = items.iter().filter_map(name_of).collect();
    if items.is_empty() {
        return (format!("unknown {location} `{first}`: the document has none"), None);
    }
    if names.is_empty() || is_number {
        let last = items.len().saturating_sub(1);
        return (format!("`{location}` has no item {first}: expected 0 to {last}"), None);
    }
    (format!("unknown {location} `{first}`"), hint(first, names))
}

/// Returns the value at the end of `segments`.
fn value_at_mut<'v>(root: &'v mut Value, segments: &[Segment]) -> Option<&'v mut Value> {
    segments.iter().try_fold(root, |value, step| match step {
        Segment::Key(key) => value.get_mut(key),
        Segment::Item { index, .. } => value.item_mut(*index),
    })
}

/// Sets the value at the end of `segments` and creates missing tables.
pub(super) fn put(here: &mut Value, segments: &[Segment], value: Value) -> Result<(), String> {
    let Some((step, rest)) = segments.split_first() else {
        *here = value;
        return Ok(());
    };
    let empty = match rest.first() {
        Some(Segment::Item { .. }) => Value::Array(Vec::new()),
        Some(Segment::Key(_)) | None => Value::Table(Table::new()),
    };
    match (here, step) {
        (Value::Table(table), Segment::Key(key)) => put(table.entry(key, empty), rest, value),
        (Value::Array(list), Segment::Item { index, name }) => {
            if *index == list.len() {
                let named = name.iter().map(|name| ("name".to_owned(), Value::String(name.clone())));
                list.push(Value::Table(named.collect()));
            }
            match list.get_mut(*index) {
                Some(item) => put(item, rest, value),
                None => Err("no such item".to_owned()),
            }
        }
        _ => Err("the path continues after a value that is neither a table nor a list".to_owned()),
    }
}

/// Parses a value as typed by a user.
pub(super) fn parse_value(text: &str) -> Value {
    let parsed = format!("value = {text}").parse::<Table>().ok();
    let value = parsed.filter(|table| table.len() == 1).and_then(|table| table.get("value").cloned());
    match value {
        Some(value) if !matches!(value, Value::Datetime(_) | Value::Float(_)) => value,
        _ => Value::String(text.to_owned()),
    }
}

//! Renames processes, faults, locks and effects, together with everything that refers to them.

use crate::document::{Document, Edit};
use crate::model::{Named, Step};
use format::base::text::singular;
use format::base::{Location, LockKey, Owner, Path, Problem, StoreKey};
use format::syntax::value::{Table, Value};
use format::values::anchor;

/// Keys whose values name a process or a host, or an event of a process.
const REFERENCES: [&str; 17] = [
    "name",
    "extends",
    "host",
    "sidecar",
    "nodes",
    "leader",
    "address",
    "identity",
    "store",
    "worker",
    "process",
    "on",
    "follow",
    "from",
    "to",
    "backup_of",
    "after",
];

/// Keys of tables whose own keys are paths.
const TABLES_OF_PATHS: [&str; 3] = ["set", "for_every", "solution"];

/// A change of names.
struct Renaming<'a> {
    /// Returns the new text for a key and its value; `None` if it stays.
    text: &'a dyn Fn(&str, &str) -> Option<String>,
    /// Kinds of owner whose name changes in paths.
    owners: &'a [Owner],
    old: &'a str,
    new: &'a str,
    /// Places of the changed values.
    changed: Vec<Location>,
}

impl Document {
    /// Renames a worker, a store, a sweeper, a lock server or a sidecar.
    pub fn rename_process(&mut self, name: &str, new: &str) -> Result<(), Problem> {
        if name != new && self.is_name_taken(new) {
            return Err(Problem::of_path(name, format!("another process is already called `{new}`"), None));
        }
        // The servers can have default names, which the document does not contain.
        let nodes = self.scenario().map_or_else(|_| Vec::new(), |scenario| scenario.lock.nodes().to_vec());
        let path = Path::lock(LockKey::NODES);
        if self.at(&path).is_none() && nodes.iter().any(|node| node == name) {
            self.set_value(&path, Value::Array(nodes.into_iter().map(Value::String).collect()))?;
        }
        let text = |key: &str, text: &str| match anchor::parse(text) {
            _ if key == "contains" => replace_word(text, name, new),
            _ if !REFERENCES.contains(&key) && Step::named_by(key) != Some(Named::Store) => None,
            Ok(event) if event.subject == name => Some(format!("{new} {}", event.verb.name())),
            _ => (text == name).then(|| new.to_owned()),
        };
        let owners = &[Owner::Worker, Owner::Store, Owner::Sweeper, Owner::Host];
        self.rename(Renaming { text: &text, owners, old: name, new, changed: Vec::new() })
    }

    /// Renames a fault.
    pub fn rename_fault(&mut self, id: &str, new: &str) -> Result<(), Problem> {
        let text =
            |key: &str, text: &str| (matches!(key, "id" | "fault") && text == id).then(|| new.to_owned());
        self.rename(Renaming { text: &text, owners: &[Owner::Fault], old: id, new, changed: Vec::new() })
    }

    /// Renames a lock.
    pub fn rename_lock(&mut self, name: &str, new: &str) -> Result<(), Problem> {
        let text = |key: &str, text: &str| {
            ((key == "lock" || Step::named_by(key) == Some(Named::Lock)) && text == name)
                .then(|| new.to_owned())
        };
        self.rename(Renaming { text: &text, owners: &[], old: name, new, changed: Vec::new() })
    }

    /// Gives a store's effects the words of a text such as "emails sent". An empty text removes them.
    pub fn set_effect(&mut self, store: &str, words: &str) -> Result<(), Problem> {
        let (path, words) = (Path::store(store, StoreKey::EFFECT), words.trim());
        if words.is_empty() {
            return if self.at(&path).is_some() { self.remove(&path) } else { Ok(()) };
        }
        // No participle ends like a plural.
        let Some((noun, verb)) = words.rsplit_once(' ').filter(|(_, verb)| !verb.ends_with('s')) else {
            let message = format!("`{words}` is not a noun with a participle, such as \"emails sent\"");
            return Err(Problem::of_path("", message, None));
        };
        let noun = noun.trim_end();
        let old = |key: &str| self.get(&path.join(key));
        let own_item = old("item").filter(|item| old("noun").is_some_and(|noun| singular(&noun) != *item));
        let item = own_item.unwrap_or_else(|| singular(noun));
        for (key, word) in [("noun", noun), ("verb", verb), ("item", &item)] {
            self.set_value(&path.join(key), Value::String(word.to_owned()))?;
        }
        Ok(())
    }

    fn rename(&mut self, mut renaming: Renaming<'_>) -> Result<(), Problem> {
        renaming.value(&mut self.root, "", &Location::root());
        if renaming.changed.is_empty() {
            return Err(Problem::of_path(renaming.old, "this name cannot be changed by itself", None));
        }
        self.edits.extend(renaming.changed.into_iter().map(|location| Edit { location, origin: None }));
        Ok(())
    }
}

impl Renaming<'_> {
    fn value(&mut self, value: &mut Value, key: &str, location: &Location) {
        match value {
            Value::String(text) => {
                if let Some(new) = (self.text)(key, text) {
                    *text = new;
                    self.changed.push(location.clone());
                }
            }
            Value::Array(items) => {
                for (index, item) in items.iter_mut().enumerate() {
                    self.value(item, key, &location.item(index, None));
                }
            }
            Value::Table(table) => self.table(table, key, location),
            _ => {}
        }
    }

    /// Changes an assumption as the value that it describes is changed.
    fn assumption(&mut self, table: &mut Table, location: &Location) {
        let Some(path) = table.get("key").and_then(Value::as_str).map(Path::parse) else { return };
        if let Some(new) = self.moved(&path) {
            table.insert("key", Value::String(new));
            self.changed.push(location.key("key"));
        }
        if let Some(value) = table.get_mut("value") {
            self.value(value, path.table_and_key().1, &location.key("value"));
        }
    }

    fn table(&mut self, table: &mut Table, key: &str, location: &Location) {
        if TABLES_OF_PATHS.contains(&key) {
            table.rename_keys(&|path| self.moved(&Path::parse(path)));
        }
        if key == "assumed" {
            return self.assumption(table, location);
        }
        // `claim` is also a setting of lock services and stores.
        let has_kind = table.get("kind").is_some();
        for (name, value) in table.iter_mut() {
            let path = Path::parse(name);
            let key = if TABLES_OF_PATHS.contains(&key) { path.table_and_key().1 } else { name };
            if !(has_kind && key == "claim") {
                self.value(value, key, &location.key(name));
            }
        }
    }

    /// Returns a path with the new name; `None` if it has another owner.
    fn moved(&self, path: &Path) -> Option<String> {
        let key = path.key_of(self.old)?;
        self.owners.contains(&path.owner()).then(|| Path::new(path.owner(), self.new, key).into())
    }
}

/// Replaces whole words in a text. Returns `None` if the word does not occur.
fn replace_word(text: &str, word: &str, new: &str) -> Option<String> {
    let is_letter = |c: char| unicode_ident::is_xid_continue(c) || c == '-';
    let mut out = String::new();
    let mut rest = text;
    while let Some(at) = rest.find(word) {
        let (before, after) = (rest.get(..at)?, rest.get(at + word.len()..)?);
        let is_whole = !before.ends_with(is_letter) && !after.starts_with(is_letter);
        out.push_str(before);
        out.push_str(if is_whole { new } else { word });
        rest = after;
    }
    out.push_str(rest);
    (out != text).then_some(out)
}

//! Differences between documents, as few as a person would need. Links contain the differences to a
//! built-in scenario instead of the whole document, and the history of the page describes them.

use std::fmt;

use crate::document::{Document, Edit};
use crate::edit::parse_value;
use format::base::{Path, Problem, Segment};
use format::syntax::value::{Table, Value, key, name_of};

/// A difference between two documents. Displayed as a line of TOML with the path as a single key:
/// `"fault.a-pause.for" = "8s"`; or with a sign: `- "fault.a-pause"` and `+ fault = { kind =
/// "crash", on = "C", at = "9s" }`.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// Sets the value at a path.
    Set {
        /// The path.
        path: String,
        /// The new value.
        value: Value,
    },
    /// Removes the value at a path.
    Remove {
        /// The path.
        path: String,
    },
    /// Appends an item to a list of the document.
    Add {
        /// Name of the list.
        list: String,
        /// The new item.
        item: Value,
    },
}

/// A new value for a path.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ValueChange {
    /// The path.
    pub path: String,
    /// The new value.
    pub value: String,
}

impl ValueChange {
    pub fn new(path: Path, value: &str) -> Self {
        Self { path: path.into(), value: value.to_owned() }
    }

    /// Returns the path of the changed value.
    pub fn target(&self) -> Path {
        Path::parse(&self.path)
    }

    /// Returns the change as an option of the command line, in the quotes of a POSIX shell if it needs them.
    pub fn option(&self) -> String {
        let text = format!("{}={}", self.path, self.value);
        let is_plain = text.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-=".contains(letter));
        if is_plain { format!("--set {text}") } else { self.quoted_option() }
    }

    /// Returns the change as an option of the command line, always in the quotes of a POSIX shell.
    pub fn quoted_option(&self) -> String {
        format!("--set '{}'", format!("{}={}", self.path, self.value).replace('\'', r"'\''"))
    }
}

impl Document {
    /// Returns the changes that turn this document into another, in the order in which they must be
    /// applied.
    pub fn changes_to(&self, other: &Self) -> Vec<Change> {
        let mut changes = Vec::new();
        tables(self.table(), other.table(), "", &mut changes);
        let mut again = self.clone();
        let all_taken = changes.iter().all(|change| again.apply(change).is_ok());
        if all_taken && again == *other {
            return changes;
        }
        // The small changes do not lead to `other`, for example because items have changed places.
        let mut changes = Vec::new();
        sections(self.table(), other.table(), &mut changes);
        changes
    }

    /// Applies a change exactly. [`Document::set`], in contrast, also makes the changes that follow
    /// from a new value.
    pub fn apply(&mut self, change: &Change) -> Result<(), Problem> {
        match change {
            // The built-in scenario may have changed since the link was made, so that lesson steps
            // refer to the fault. `remove_fault` removes them as well.
            Change::Remove { path } => match self.resolve(path).unwrap_or_default().0.as_slice() {
                [Segment::Key(list), Segment::Item { name: Some(id), .. }] if list == "fault" => {
                    self.remove_fault(id)
                }
                _ => self.remove(path),
            },
            Change::Add { list, item } => self.add(list, item.clone()),
            Change::Set { path, value } => {
                let location = self.resolve(path)?;
                let value = self.upgraded_value(&location, value)?;
                self.replace_at(path, value, Edit { location, origin: None })
            }
        }
    }

    /// Describes a change to this document: "fault.a-pause.for: 15s → 8s".
    pub fn describe(&self, change: &Change) -> String {
        let short = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        match change {
            Change::Remove { path } => format!("removed {path}"),
            Change::Add { list, item } => match name_of(item) {
                Some(name) => format!("added {list}.{name}"),
                None => format!("added an item to {list}"),
            },
            Change::Set { path, value } => match self.at(path) {
                Some(before) if !matches!(value, Value::Array(_) | Value::Table(_)) => {
                    format!("{path}: {} → {}", short(before), short(value))
                }
                Some(_) => format!("changed {path}"),
                None => format!("{path}: {}", short(value)),
            },
        }
    }
}

/// Collects the changes from one table to another: removed, changed and new keys.
fn tables(old: &Table, new: &Table, path: &str, changes: &mut Vec<Change>) {
    for (name, before) in old.iter() {
        let path = join(path, name);
        match (before, new.get(name)) {
            (_, None) => changes.push(Change::Remove { path }),
            (before, Some(now)) if before == now => {}
            (Value::Table(before), Some(Value::Table(now))) => tables(before, now, &path, changes),
            (Value::Array(before), Some(Value::Array(now))) if are_named(before) && are_named(now) => {
                items(before, now, &path, changes);
            }
            (_, Some(now)) => changes.push(Change::Set { path, value: now.clone() }),
        }
    }
    for (name, value) in new.iter().filter(|(name, _)| old.get(name).is_none()) {
        changes.push(Change::Set { path: join(path, name), value: value.clone() });
    }
}

/// Collects the changes from one list of named items to another.
fn items(old: &[Value], new: &[Value], path: &str, changes: &mut Vec<Change>) {
    let named = |items: &[Value], name| items.iter().position(|item| name_of(item) == name);
    for before in old {
        let name = name_of(before);
        let item = join(path, name.unwrap_or_default());
        match (before, named(new, name).and_then(|at| new.get(at))) {
            (_, None) => changes.push(Change::Remove { path: item }),
            (before, Some(now)) if before == now => {}
            (Value::Table(before), Some(Value::Table(now))) => tables(before, now, &item, changes),
            (_, Some(now)) => changes.push(Change::Set { path: item, value: now.clone() }),
        }
    }
    for item in new.iter().filter(|item| named(old, name_of(item)).is_none()) {
        changes.push(Change::Add { list: path.to_owned(), item: item.clone() });
    }
}

/// Collects the changes between two documents in whole sections.
fn sections(old: &Table, new: &Table, changes: &mut Vec<Change>) {
    let gone = old.keys().filter(|name| new.get(name).is_none());
    changes.extend(gone.map(|name| Change::Remove { path: name.to_owned() }));
    let others = new.iter().filter(|(name, value)| old.get(name) != Some(*value));
    changes.extend(others.map(|(name, value)| Change::Set { path: name.to_owned(), value: value.clone() }));
}

/// Returns whether each item has a unique name.
fn are_named(items: &[Value]) -> bool {
    let names: Vec<Option<&str>> = items.iter().map(name_of).collect();
    names.iter().enumerate().all(|(nth, name)| name.is_some() && !names[..nth].contains(name))
}

fn join(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

impl Change {
    /// Returns the parts of a change in a link: the sign (`=`, `-` or `+`), the path or list, and
    /// the value. A string has no quotes if it remains unambiguous.
    pub fn to_link(&self) -> (char, &str, Option<String>) {
        let short = |value: &Value| match value.as_str().filter(|text| parse_value(text) == *value) {
            Some(text) => text.to_owned(),
            None => value.to_string(),
        };
        match self {
            Self::Set { path, value } => ('=', path, Some(short(value))),
            Self::Remove { path } => ('-', path, None),
            Self::Add { list, item } => ('+', list, Some(short(item))),
        }
    }

    /// Reads a change from a link. `None` for an unknown sign or a missing value.
    pub fn from_link(sign: char, path: &str, value: Option<&str>) -> Option<Self> {
        let path = path.to_owned();
        Some(match (sign, value) {
            ('-', None) => Self::Remove { path },
            ('=', Some(value)) => Self::Set { path, value: parse_value(value) },
            ('+', Some(value)) => Self::Add { list: path, item: parse_value(value) },
            _ => return None,
        })
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set { path, value } => write!(f, "{} = {value}", key(path)),
            Self::Remove { path } => write!(f, "- {}", key(path)),
            Self::Add { list, item } => write!(f, "+ {} = {item}", key(list)),
        }
    }
}

impl std::str::FromStr for Change {
    type Err = String;

    fn from_str(line: &str) -> Result<Self, String> {
        let wrong = || format!("invalid change: `{line}`");
        let (sign, rest) = match line.split_at_checked(2) {
            Some(("- ", rest)) => ('-', rest),
            Some(("+ ", rest)) => ('+', rest),
            _ => ('=', line),
        };
        let text = if sign == '-' { format!("{rest} = true") } else { rest.to_owned() };
        let table: Table = text.parse().map_err(|_| wrong())?;
        let (path, value) = table.iter().next().filter(|_| table.len() == 1).ok_or_else(wrong)?;
        let path = path.to_owned();
        Ok(match sign {
            '-' => Self::Remove { path },
            '+' => Self::Add { list: path, item: value.clone() },
            _ => Self::Set { path, value: value.clone() },
        })
    }
}

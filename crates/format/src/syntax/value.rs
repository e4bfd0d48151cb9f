//! The tree of values of a document, for both TOML and JSON.

use std::fmt;

use toml::Spanned;
use toml::de::{DeTable, DeValue};
use toml_writer::{ToTomlKey as _, ToTomlValue as _, TomlKeyBuilder};

use crate::base::{Location, Segment};

/// A value of a document.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// A string.
    String(String),
    /// An integer.
    Integer(i64),
    /// A floating-point number in its original spelling. No key of a document accepts one.
    Float(String),
    /// A boolean.
    Boolean(bool),
    /// A date in its original spelling. No key of a document accepts one.
    Datetime(String),
    /// A list.
    Array(Vec<Self>),
    /// A table.
    Table(Table),
}

/// Keys and values in their original order. Equality ignores the order.
#[derive(Clone, Debug, Default)]
pub struct Table(Vec<(String, Value)>);

/// An integer that does not fit into 64 bits.
pub struct IntegerTooLarge {
    /// The integer in its original spelling.
    pub number: String,
    /// Offset in the text.
    pub at: usize,
}

impl Value {
    /// Returns the value at a place within this one.
    pub fn at(&self, location: &Location) -> Option<&Self> {
        location.0.iter().try_fold(self, |value, step| match step {
            Segment::Key(key) => value.get(key),
            Segment::Item { index, .. } => value.item(*index),
        })
    }
    /// Returns the string, if this is one.
    pub fn as_str(&self) -> Option<&str> {
        if let Self::String(text) = self { Some(text) } else { None }
    }
    /// Returns the list, if this is one.
    pub fn as_array(&self) -> Option<&[Self]> {
        if let Self::Array(items) = self { Some(items) } else { None }
    }
    /// Returns the table, if this is one.
    pub fn as_table(&self) -> Option<&Table> {
        if let Self::Table(table) = self { Some(table) } else { None }
    }
    /// Returns the value of a key, if this is a table.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.as_table()?.get(key)
    }
    /// Returns the item at an index, if this is a list.
    pub fn item(&self, index: usize) -> Option<&Self> {
        self.as_array()?.get(index)
    }
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        if let Self::Table(table) = self { table.get_mut(key) } else { None }
    }
    pub fn item_mut(&mut self, index: usize) -> Option<&mut Self> {
        if let Self::Array(items) = self { items.get_mut(index) } else { None }
    }
    /// Converts a value of the TOML parser.
    pub fn of(value: Spanned<DeValue<'_>>) -> Result<Self, IntegerTooLarge> {
        let at = value.span().start;
        Ok(match value.into_inner() {
            DeValue::String(text) => Self::String(text.into_owned()),
            DeValue::Integer(number) => match i64::from_str_radix(number.as_str(), number.radix()) {
                Ok(number) => Self::Integer(number),
                Err(_) => return Err(IntegerTooLarge { number: number.as_str().to_owned(), at }),
            },
            DeValue::Float(number) => Self::Float(number.as_str().to_owned()),
            DeValue::Boolean(yes) => Self::Boolean(yes),
            DeValue::Datetime(date) => Self::Datetime(date.to_string()),
            DeValue::Array(items) => Self::Array(items.into_iter().map(Self::of).collect::<Result<_, _>>()?),
            DeValue::Table(table) => Self::Table(Table::of(table)?),
        })
    }
}

impl Table {
    /// Creates an empty table.
    pub const fn new() -> Self {
        Self(Vec::new())
    }
    /// Returns whether the table has no entries.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.0.len()
    }
    /// Returns the value of a key.
    pub fn get(&self, key: &str) -> Option<&Value> {
        self.iter().find(|(other, _)| *other == key).map(|(_, value)| value)
    }
    pub fn get_mut(&mut self, key: &str) -> Option<&mut Value> {
        self.0.iter_mut().find(|(other, _)| *other == key).map(|(_, value)| value)
    }
    /// Returns the entries in order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.0.iter().map(|(key, value)| (key.as_str(), value))
    }
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&str, &mut Value)> {
        self.0.iter_mut().map(|(key, value)| (key.as_str(), value))
    }
    /// Replaces each key for which `new` returns another one.
    pub fn rename_keys(&mut self, new: &dyn Fn(&str) -> Option<String>) {
        for (key, _) in &mut self.0 {
            if let Some(new) = new(key) {
                *key = new;
            }
        }
    }
    /// Returns the keys in order.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.iter().map(|(key, _)| key)
    }
    /// Sets the value of a key. A new key is added at the end.
    pub fn insert(&mut self, key: &str, value: Value) {
        *self.entry(key, Value::Boolean(false)) = value;
    }
    /// Returns the value of a key. Adds the key with this value if it is missing.
    pub fn entry(&mut self, key: &str, value: Value) -> &mut Value {
        let known = self.keys().position(|other| other == key);
        let index = known.unwrap_or_else(|| {
            self.0.push((key.to_owned(), value));
            self.0.len() - 1
        });
        &mut self.0[index].1
    }
    pub fn remove(&mut self, key: &str) {
        self.0.retain(|(other, _)| other != key);
    }
    /// Converts a table of the TOML parser. That table is sorted by key, so this restores the order
    /// of the text.
    pub fn of(table: DeTable<'_>) -> Result<Self, IntegerTooLarge> {
        let mut entries = Vec::new();
        for (key, value) in table {
            entries.push((key.span().start, (key.into_inner().into_owned(), Value::of(value)?)));
        }
        kernel::order::by_key(&mut entries, |(start, _)| *start);
        Ok(Self(entries.into_iter().map(|(_, entry)| entry).collect()))
    }
}

impl PartialEq for Table {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.iter().all(|(key, value)| other.get(key) == Some(value))
    }
}

impl FromIterator<(String, Value)> for Table {
    fn from_iter<I: IntoIterator<Item = (String, Value)>>(entries: I) -> Self {
        Self(entries.into_iter().collect())
    }
}

/// Formats the value as TOML on one line.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::String(text) => f.write_str(&text.to_toml_value()),
            Self::Integer(number) => write!(f, "{number}"),
            Self::Float(text) | Self::Datetime(text) => f.write_str(text),
            Self::Boolean(yes) => write!(f, "{yes}"),
            Self::Array(items) => {
                f.write_str("[")?;
                for (i, item) in items.iter().enumerate() {
                    let comma = if i == 0 { "" } else { ", " };
                    write!(f, "{comma}{item}")?;
                }
                f.write_str("]")
            }
            Self::Table(table) if table.is_empty() => f.write_str("{}"),
            Self::Table(table) => {
                for (i, (name, value)) in table.iter().enumerate() {
                    let comma = if i == 0 { "{ " } else { ", " };
                    write!(f, "{comma}{} = {value}", key(name))?;
                }
                f.write_str(" }")
            }
        }
    }
}

/// Formats a key as TOML, with quotes if necessary.
pub fn key(name: &str) -> String {
    let key = TomlKeyBuilder::new(name);
    key.as_unquoted().unwrap_or_else(|| key.as_basic()).to_toml_key()
}

/// Returns the name by which paths address a list's item.
pub fn name_of(item: &Value) -> Option<&str> {
    item.get("name").or_else(|| item.get("id"))?.as_str().filter(|name| !name.is_empty())
}

//! Paths to the values of documents.

mod error;
mod keys;
mod owner;
mod parse;

use std::fmt;
use std::ops::Deref;

pub use self::error::{EditError, skip_invalid};
pub use self::keys::*;
pub use self::owner::Owner;
pub use self::parse::starts_with_name;

/// The path of a value: an owner, its name if it has one, and a key. The default is the root.
///
/// It dereferences to its text, which `Document::get` and similar functions take.
///
/// ```
/// use format::{Owner, Path, WorkerKey};
///
/// let path = Path::worker("renewer", WorkerKey::MARGIN);
/// assert_eq!(path, Path::parse("worker.renewer.margin"));
/// assert_eq!((path.owner(), path.name(), path.key()), (Owner::Worker, "renewer", "margin"));
/// assert!(!path.is_within(WorkerKey::RENEW));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Path {
    text: String,
    owner: Owner,
    name_length: usize,
    key_length: usize,
}

impl Path {
    /// Creates the path of a key that comes from data. An owner without a name ignores `name`.
    pub fn new(owner: Owner, name: &str, key: &str) -> Self {
        let name = if owner.is_named() { name } else { "" };
        let text = dotted(&[owner.section(), name, key]);
        Self { text, owner, name_length: name.len(), key_length: key.len() }
    }

    /// Creates the path of an owner's whole table.
    pub fn table(owner: Owner, name: &str) -> Self {
        Self::new(owner, name, "")
    }

    pub fn scenario(key: ScenarioKey) -> Self {
        Self::new(Owner::Scenario, "", key.0)
    }

    pub fn lock(key: LockKey) -> Self {
        Self::new(Owner::Lock, "", key.0)
    }

    pub fn network(key: NetworkKey) -> Self {
        Self::new(Owner::Network, "", key.0)
    }

    pub fn host(name: &str, key: HostKey) -> Self {
        Self::new(Owner::Host, name, key.0)
    }

    pub fn store(name: &str, key: StoreKey) -> Self {
        Self::new(Owner::Store, name, key.0)
    }

    pub fn worker(name: &str, key: WorkerKey) -> Self {
        Self::new(Owner::Worker, name, key.0)
    }

    pub fn sweeper(name: &str, key: SweeperKey) -> Self {
        Self::new(Owner::Sweeper, name, key.0)
    }

    pub fn fault(id: &str, key: FaultKey) -> Self {
        Self::new(Owner::Fault, id, key.0)
    }

    pub const fn owner(&self) -> Owner {
        self.owner
    }

    /// Returns the owner's name, id or index; empty if it has none.
    pub fn name(&self) -> &str {
        let start = self.owner.section().len() + 1;
        self.text.get(start..start + self.name_length).unwrap_or_default()
    }

    /// Returns the name if the owner is of this kind.
    pub fn name_of(&self, owner: Owner) -> Option<&str> {
        Some(self.name()).filter(|name| self.owner == owner && !name.is_empty())
    }

    /// Returns the key within the owner, such as "renew.every"; empty for its whole table.
    pub fn key(&self) -> &str {
        &self.text[self.text.len() - self.key_length..]
    }

    /// Returns the parts of the key, the outermost first.
    pub fn key_parts(&self) -> impl Iterator<Item = &str> {
        self.key().split('.')
    }

    /// Returns the path of the table that has the value, and the key in that table.
    pub fn table_and_key(&self) -> (Self, &str) {
        let (outer, last) = self.key().rsplit_once('.').unwrap_or(("", self.key()));
        (Self::new(self.owner, self.name(), outer), last)
    }

    /// Returns the path of a key or an index below this path.
    #[must_use]
    pub fn join(&self, key: &str) -> Self {
        Self::new(self.owner, self.name(), &dotted(&[self.key(), key]))
    }

    /// Returns true if the path leads to this key, whatever the name of its owner.
    pub fn is<K: Key>(&self, key: K) -> bool {
        self.owner == K::OWNER && self.key() == key.name()
    }

    /// Returns true if the path leads to this key or into its value.
    pub fn is_within<K: Key>(&self, key: K) -> bool {
        self.owner == K::OWNER && starts_with_name(self.key(), key.name())
    }

    /// Returns true if `other` leads to the same value or to a part of it.
    pub fn includes(&self, other: &Self) -> bool {
        let has_other_name = self.name_length > 0 && other.key_of(self.name()).is_none();
        self.text.is_empty() || (!has_other_name && starts_with_name(other, self))
    }
}

/// Joins the parts that are not empty.
fn dotted(parts: &[&str]) -> String {
    let mut text = String::new();
    for part in parts.iter().filter(|part| !part.is_empty()) {
        if !text.is_empty() {
            text.push('.');
        }
        text.push_str(part);
    }
    text
}

impl Deref for Path {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl From<Path> for String {
    fn from(path: Path) -> Self {
        path.text
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

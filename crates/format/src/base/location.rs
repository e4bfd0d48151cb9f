//! Places in the tree of one document, to which its paths resolve.

use std::fmt;

/// Path from the document's root to a value, which need not exist yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Location(pub Vec<Segment>);

/// One step of a path.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Segment {
    /// The value of a key in a table.
    Key(String),
    /// An item of a list.
    Item {
        /// Index of the item.
        index: usize,
        /// Name or id of the item, if it has one.
        name: Option<String>,
    },
}

/// A problem at a place.
#[derive(Clone, Debug, PartialEq)]
pub struct Finding {
    pub location: Location,
    pub message: String,
    pub hint: Option<String>,
    pub defect: Defect,
}

/// The kind of a finding.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Defect {
    UnknownKey,
    UnknownStep,
    MissingKey(&'static str),
    WrongType,
    Other,
}

impl Location {
    /// Returns the place of the root.
    pub fn root() -> Self {
        Self::default()
    }
    /// Returns the place of a key in this table.
    pub fn key(&self, key: &str) -> Self {
        self.then(Segment::Key(key.to_owned()))
    }
    /// Returns the place of an item in this list.
    pub fn item(&self, index: usize, name: Option<&str>) -> Self {
        self.then(Segment::Item { index, name: name.filter(|name| !name.is_empty()).map(str::to_owned) })
    }
    fn then(&self, step: Segment) -> Self {
        let mut segments = self.0.clone();
        segments.push(step);
        Self(segments)
    }
    /// Returns whether this place is `other` or inside it.
    pub fn is_within(&self, other: &Self) -> bool {
        self.0.starts_with(&other.0)
    }
    /// Returns whether the path contains an item without a name.
    pub fn is_numbered(&self) -> bool {
        self.0.iter().any(|step| matches!(step, Segment::Item { name: None, .. }))
    }
    /// Creates a problem at this place.
    pub fn finding(self, message: impl Into<String>) -> Finding {
        Finding { location: self, message: message.into(), hint: None, defect: Defect::Other }
    }
}

impl Finding {
    /// Adds a suggested correction.
    pub fn hint(self, hint: Option<String>) -> Self {
        Self { hint, ..self }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, step) in self.0.iter().enumerate() {
            if i > 0 {
                f.write_str(".")?;
            }
            match step {
                Segment::Key(key) | Segment::Item { name: Some(key), .. } => f.write_str(key)?,
                Segment::Item { index, name: None } => write!(f, "{index}")?,
            }
        }
        Ok(())
    }
}

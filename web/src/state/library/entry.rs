//! The stored form of a scenario, and its key. Later releases must read both.

use document::{Document, Value};
use js_sys::Math;
use serde::{Deserialize, Serialize};

use crate::state::session::Choice;

const PREFIX: &str = "fencepost-scenario.";

/// Names one version of a scenario.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Key {
    /// The same for all versions.
    pub(crate) id: String,
    version: String,
}

impl Key {
    /// Returns the key of a new scenario.
    pub(crate) fn new() -> Self {
        Self::first(random_name())
    }

    pub(super) fn first(id: String) -> Self {
        Self { id, version: "0".to_owned() }
    }

    pub(super) fn next(&self) -> Self {
        Self { id: self.id.clone(), version: random_name() }
    }

    pub(super) fn parse(name: &str) -> Option<Self> {
        let (id, version) = name.strip_prefix(PREFIX)?.split_once('.')?;
        Some(Self { id: id.to_owned(), version: version.to_owned() })
    }

    pub(super) fn name(&self) -> String {
        format!("{PREFIX}{}.{}", self.id, self.version)
    }
}

fn random_name() -> String {
    format!("{:x}", Math::random().to_bits())
}

/// A scenario of the user.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) title: String,
    /// The last valid document.
    pub(crate) text: String,
    /// Invalid text in the editor.
    pub(crate) draft: Option<String>,
    /// The built-in story from which it was made; empty for none.
    pub(crate) story: String,
    pub(crate) variant: Option<String>,
    /// The document before its variant and its edits, if it has no story.
    pub(crate) original: Option<String>,
    /// The edit history. It is a text of its own, so that the document opens without it.
    pub(crate) history: Option<String>,
    /// True if this is the entry that all small edits of its story share.
    pub(crate) is_shared: bool,
    /// Id of the shared entry whose place this one took. Its history contains that entry's.
    pub(crate) replaces: Option<String>,
    /// Time of the last change, since the Unix epoch.
    pub(crate) changed_ms: u64,
}

impl Entry {
    /// Creates an entry without a story and a history.
    pub(crate) fn of(text: String) -> Self {
        let title = Document::parse(&text).ok().and_then(|document| document.get("title"));
        Self { title: title.unwrap_or_default(), text, ..Self::default() }
    }

    pub(crate) fn choice(&self) -> Choice {
        Choice { story: self.story.clone(), variant: self.variant.clone() }
    }

    /// Returns the entry with another title, or the reason why its document would be invalid.
    pub(crate) fn with_title(&self, title: &str) -> Result<Self, String> {
        let mut document = Document::parse(&self.text).map_err(|problems| problems.to_string())?;
        document
            .set_value("title", Value::String(title.to_owned()))
            .map_err(|problem| problem.to_string())?;
        document.scenario().map_err(|problems| problems.to_string())?;
        Ok(Self { title: title.to_owned(), text: document.to_toml(), is_shared: false, ..self.clone() })
    }
}

/// An entry under its key.
pub(crate) struct Item {
    pub(crate) key: Key,
    /// The stored text.
    pub(crate) json: String,
    /// `None` if the text is unreadable.
    pub(crate) entry: Option<Entry>,
}

impl Item {
    pub(super) fn new(key: Key, entry: Entry, changed_ms: u64) -> Self {
        let entry = Entry { changed_ms, ..entry };
        Self { key, json: serde_json::to_string(&entry).unwrap_or_default(), entry: Some(entry) }
    }

    pub(super) fn read(key: Key, json: String) -> Self {
        Self { key, entry: serde_json::from_str(&json).ok(), json }
    }

    pub(crate) fn title(&self) -> String {
        let Some(entry) = &self.entry else { return "Unreadable scenario".to_owned() };
        entry.choice().label(if entry.title.is_empty() { "Untitled" } else { &entry.title })
    }

    pub(crate) fn changed_ms(&self) -> u64 {
        self.entry.as_ref().map_or(0, |entry| entry.changed_ms)
    }
}

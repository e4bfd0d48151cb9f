//! Remembers what the page opens if its address has no link.

use scenario::link::Link;

use super::{Entry, Item, Key, Storage};
use crate::state::session::Choice;

/// `index.html` reads this key too.
const START: &str = "fencepost-start";

pub(crate) enum Start {
    /// Id of the user's scenario that was open last.
    Scenario(String),
    /// The story of an open lesson.
    Lesson(Choice),
}

impl Start {
    pub(crate) fn read(storage: &dyn Storage) -> Option<Self> {
        let text = storage.read(START)?;
        Some(match Link::parse(&text) {
            Ok(Link { story, variant, .. }) => Self::Lesson(Choice { story: story?, variant }),
            Err(_) => Self::Scenario(text),
        })
    }

    pub(crate) fn write(self, storage: &dyn Storage) {
        let text = match self {
            Self::Scenario(id) => id,
            Self::Lesson(Choice { story, variant }) => {
                Link { story: Some(story), variant, ..Link::default() }.fragment()
            }
        };
        storage.write(START, &text);
    }

    pub(crate) fn forget_lesson(storage: &dyn Storage) {
        if matches!(Self::read(storage), Some(Self::Lesson(_))) {
            storage.remove(START);
        }
    }

    /// Makes the page start with the `good` document after a panic, and never with the `bad` one. Uses no signals.
    /// Returns true if the good one is stored.
    pub(crate) fn recover(storage: &dyn Storage, good: Option<String>, bad: &str) -> bool {
        storage.remove(START);
        let Some(good) = good.filter(|good| good != bad) else { return false };
        let mut stored = storage
            .names()
            .into_iter()
            .filter_map(|name| Some(Item::read(Key::parse(&name)?, storage.read(&name)?)));
        let saved = stored.find(|item| item.entry.as_ref().is_some_and(|entry| entry.text == good));
        let item = saved.unwrap_or_else(|| Item::new(Key::new(), Entry::of(good), storage.now_ms()));
        let is_stored = storage.write(&item.key.name(), &item.json);
        Self::Scenario(item.key.id).write(storage);
        is_stored
    }
}

//! Takes over the one document that the releases up to `0bcccf22` stored.

use document::text::TextHash;
use leptos::prelude::GetUntracked as _;
use scenario::FIRST_STORY;
use scenario::link::Link;

use super::{Entry, Item, Key, Library, PendingWrite, Start};
use crate::state::session::Choice;
use crate::ui::shared::Shared;

const NAMES: [&str; 4] = ["fencepost-story", "fencepost-variant", "fencepost-document", "fencepost-draft"];

impl Library {
    /// Makes an entry of the old keys, which are removed once it is stored. Returns what that release would open.
    pub(crate) fn take_over(self) -> Option<Start> {
        // If the storage is full, the entry is still pending from before a reload.
        let replaces_old_keys = |write: &PendingWrite| write.outdated.iter().any(|name| name == NAMES[0]);
        if let Some(write) = self.pending.get_untracked().into_iter().find(replaces_old_keys) {
            return Some(Start::Scenario(write.item.key.id.clone()));
        }
        let [story, variant, document, draft] = NAMES.map(|name| self.storage.read(name));
        if document.is_none() && draft.is_none() {
            NAMES.into_iter().for_each(|name| self.storage.remove(name));
            return Some(Start::Lesson(Choice { story: story?, variant }));
        }
        let story = story.unwrap_or_default();
        // Without its story, the original of a variant is unknown. The document has the variant's values.
        let variant = if story.is_empty() { None } else { variant };
        let text = document.unwrap_or_else(|| {
            let link = Link { story: Some(story.clone()), variant: variant.clone(), ..Link::default() };
            link.document().map_or_else(|_| FIRST_STORY.text.to_owned(), |document| document.to_toml())
        });
        // Tabs that start together write the same key.
        let id = TextHash::of(&[&text, draft.as_deref().unwrap_or_default()]).to_string();
        let entry = Entry { story, variant, draft, ..Entry::of(text) };
        let item = Item::new(Key::first(id.clone()), entry, self.storage.now_ms());
        self.insert(Shared::new(item), NAMES.map(str::to_owned).into());
        Some(Start::Scenario(id))
    }
}

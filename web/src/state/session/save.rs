//! Saves the user's edits in the library. A document that is only looked at is not saved, and neither are the
//! moves of a chapter.

use document::Value;
use leptos::prelude::*;

use super::{DRAFT_REJECTION, Session, ValidDocument};
use crate::state::library::{Entry, Key};
use crate::state::run_log::has_crashed;
use crate::ui::shared::Shared;
use crate::ui::signal::effect;

const HISTORY_NOTICE: &str = "Your earlier changes are under History, in the menu.";
const CONFLICT_NOTICE: &str = "Another tab changed this scenario too. Both versions are in your scenarios.";

/// Destination of a document's next edit.
#[derive(Clone, PartialEq)]
pub(super) enum Target {
    /// A new entry.
    New,
    /// The shared entry of the open story. The edit history contains that of the entry with this key.
    Story(Option<Key>),
    /// The entry that holds the document.
    Entry(Key),
}

/// A document as it was opened or last saved.
#[derive(Clone)]
pub(super) struct Baseline {
    target: Target,
    document: Shared<ValidDocument>,
    draft: Option<String>,
}

impl Baseline {
    fn has_content_of(&self, other: &Self) -> bool {
        let has_text = || self.document.document.to_toml() == other.document.document.to_toml();
        self.draft == other.draft && (self.document == other.document || has_text())
    }
}

impl Session {
    /// Returns the key under which the open document was opened or last saved.
    pub(crate) fn key(self) -> Option<Key> {
        match &self.baselines.read().last()?.target {
            Target::Entry(key) => Some(key.clone()),
            Target::New | Target::Story(_) => None,
        }
    }

    pub(crate) fn id(self) -> Option<String> {
        self.key().map(|key| key.id)
    }

    /// Returns the id of the open scenario, unless the storage has rejected its last edit.
    pub(crate) fn stored_id(self) -> Option<String> {
        let key = self.key().filter(|key| self.library.unsaved().iter().all(|item| item.key != *key))?;
        Some(key.id)
    }

    /// Returns true if the open document has an entry that it does not share with other edits of its story.
    pub(super) fn is_own(self) -> bool {
        let open = untrack(|| self.key());
        self.library.find(&|key, entry| Some(key) == open.as_ref() && !entry.is_shared).is_some()
    }

    pub(super) fn baseline(self, target: Target) -> Baseline {
        let draft = self.draft.get_untracked().map(|draft| draft.text);
        Baseline { target, document: self.document.get_untracked(), draft }
    }

    /// Makes a change that shows something, such as the solution of a lesson. The user's entry stays as it is.
    pub(crate) fn demonstrate(self, change: &dyn Fn()) {
        self.let_go_and_save();
        let before = self.baselines.read_untracked().last().cloned();
        change();
        let Some(before) = before.filter(|before| !before.has_content_of(&self.baseline(Target::New))) else {
            return;
        };
        let target = match before.target {
            Target::Entry(key) => Target::Story(Some(key)),
            Target::Story(key) => Target::Story(key),
            Target::New => Target::Story(None),
        };
        self.baselines.write().push(self.baseline(target));
    }

    /// Ends any gesture, and saves its result.
    pub(crate) fn let_go_and_save(self) {
        if !has_crashed() {
            self.let_go();
            self.save();
        }
    }

    /// Saves each change at once, and a gesture at its end.
    pub(crate) fn save_each_change(self) {
        effect(move || {
            self.document.track();
            self.draft.track();
            if !self.is_held() {
                untrack(|| self.save());
            }
        });
    }

    /// Saves the document if it has changed.
    pub(super) fn save(self) {
        if has_crashed() {
            return;
        }
        self.library.sync();
        let (mut baselines, now) = (self.baselines.get_untracked(), self.baseline(Target::New));
        let Some(last) = baselines.len().checked_sub(1) else { return };
        // Undo can lead into a demonstration and out of it. An edit belongs to the document with its title.
        let has_title = |each: &Baseline| each.document.scenario.title == now.document.scenario.title;
        let nth = baselines.iter().rposition(has_title).unwrap_or(last);
        let before = baselines.remove(nth);
        let target = if before.has_content_of(&now) && !self.is_replaced(&before.target) {
            if nth == last {
                return;
            }
            before.target
        } else if !matches!(before.target, Target::Entry(_)) && untrack(|| self.has_only_moves()) {
            before.target
        } else {
            Target::Entry(self.write(&before.target))
        };
        baselines.push(Baseline { target, ..now });
        self.baselines.set(baselines);
    }

    /// Returns true if another tab has put its own edits of the story in place of this entry.
    fn is_replaced(self, target: &Target) -> bool {
        let Target::Entry(key) = target else { return false };
        self.library.find(&|_, entry| entry.replaces.as_ref() == Some(&key.id)).is_some()
    }

    /// Adds the open document to the library, unless it is from there.
    pub(crate) fn keep(self) {
        if untrack(|| self.key()).is_none() {
            self.baselines.set(vec![self.baseline(Target::Entry(self.write(&Target::New)))]);
        }
    }

    /// Says where the earlier edits of the open story are. In the playground, each goal is meant to start afresh.
    pub(super) fn point_to_history(self) {
        if self.choice.read_untracked().story != explore::PLAYGROUND {
            self.notice.set(Some(HISTORY_NOTICE.to_owned()));
        }
    }

    fn write(self, target: &Target) -> Key {
        let (library, entry) = (self.library, self.entry());
        self.has_typed.set_value(false);
        match target {
            Target::New => library.add(entry, None),
            Target::Story(earlier) => {
                let is_shared = self.is_still_story();
                // The history does not contain drafts.
                let replaced = library.find(&|key, other| {
                    is_shared && Some(key) == earlier.as_ref() && other.is_shared && other.draft.is_none()
                });
                let replaced = replaced.map(|(key, _)| key);
                if replaced.is_some() {
                    self.point_to_history();
                }
                let replaces = replaced.as_ref().map(|key| key.id.clone());
                library.add(Entry { is_shared, replaces, ..entry }, replaced.as_ref())
            }
            Target::Entry(edited) => {
                let (_, before) = library.find(&|key, _| key == edited).unzip();
                let Entry { is_shared, replaces, .. } = before.unwrap_or_default();
                let key = if self.is_replaced(target) {
                    library.add(entry, Some(edited))
                } else {
                    library.update(
                        edited,
                        Entry { is_shared: is_shared && self.is_still_story(), replaces, ..entry },
                    )
                };
                if key.id != edited.id {
                    self.notice.set(Some(CONFLICT_NOTICE.to_owned()));
                }
                key
            }
        }
    }

    /// Returns true if the document has the title, the description and the processes of its built-in story.
    fn is_still_story(self) -> bool {
        let words = |checked: &ValidDocument| -> Vec<String> {
            let scenario = &checked.scenario;
            let workers = scenario.worker.iter().map(|worker| &worker.name);
            let stores = scenario.store.iter().map(|store| &store.name);
            workers.chain(stores).chain([&scenario.title, &scenario.about]).cloned().collect()
        };
        !self.choice.read_untracked().story.is_empty()
            && words(&self.document.read_untracked()) == words(&self.original.read_untracked())
    }

    fn entry(self) -> Entry {
        // The summary needs the run. So a document whose simulation panics is not saved.
        let (text, summary, choice) = (self.text(), self.summary(), self.choice.get_untracked());
        let original = &self.original.get_untracked().document;
        let original = if choice.variant.is_some() { original.text().to_owned() } else { original.to_toml() };
        Entry {
            title: self.document.read_untracked().scenario.title.clone(),
            history: Some(self.history.read_value().to_json(&text, &summary)),
            text,
            draft: self.draft.get_untracked().map(|draft| draft.text),
            original: choice.story.is_empty().then_some(original),
            story: choice.story,
            variant: choice.variant,
            ..Entry::default()
        }
    }

    /// Changes the title of a scenario of the library, and returns its new key.
    pub(crate) fn rename(self, key: &Key, entry: &Entry, title: &str) -> Result<Key, String> {
        if entry.draft.is_some() {
            return Err(DRAFT_REJECTION.to_owned());
        }
        let renamed = self.library.update(key, entry.with_title(title)?);
        if untrack(|| self.key()).as_ref() == Some(key) {
            self.commit_change(&|document| document.set_value("title", Value::String(title.to_owned())));
            self.baselines.set(vec![self.baseline(Target::Entry(renamed.clone()))]);
        }
        Ok(renamed)
    }
}

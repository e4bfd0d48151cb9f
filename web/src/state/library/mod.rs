//! The user's scenarios in the browser's local storage.
//!
//! No value is ever overwritten. A save writes a new key, and then removes the key of the version that was edited. So
//! if two tabs edit the same version, both results exist, in whatever order the browser runs their steps.

mod entry;
mod released;
mod reload;
mod start;
mod storage;

use leptos::prelude::*;

use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;
pub(crate) use entry::{Entry, Item, Key};
pub(crate) use reload::{PENDING_WRITES, history_state, kept_writes};
pub(crate) use start::Start;
pub(crate) use storage::{BrowserStorage, Storage};

/// The list of the user's scenarios.
#[derive(Clone, Copy)]
pub(crate) struct Library {
    pub(crate) storage: &'static dyn Storage,
    /// Stored and unsaved scenarios, the newest first.
    pub(crate) items: RwSignal<Vec<Shared<Item>>>,
    pending: RwSignal<Vec<PendingWrite>>,
    /// Notifies its readers when another tab may have changed the storage.
    pub(crate) changed_elsewhere: Trigger,
    /// True while the storage rejects the progress in lessons, chapters and goals.
    pub(crate) has_unsaved_progress: RwSignal<bool>,
}

/// A write that the storage has not accepted yet.
#[derive(Clone, PartialEq)]
pub(crate) struct PendingWrite {
    item: Shared<Item>,
    /// Keys to remove after the write.
    outdated: Vec<String>,
}

impl PendingWrite {
    fn attempt(&self, storage: &dyn Storage) -> bool {
        let is_written = storage.write(&self.item.key.name(), &self.item.json);
        if is_written {
            self.outdated.iter().for_each(|name| storage.remove(name));
        }
        is_written
    }
}

impl Library {
    /// Creates a library with the writes that were pending before a reload. It is empty until [`Self::sync`].
    pub(crate) fn new(storage: &'static dyn Storage, pending: Vec<PendingWrite>) -> Self {
        Self {
            storage,
            items: RwSignal::default(),
            pending: RwSignal::new(pending),
            changed_elsewhere: Trigger::new(),
            has_unsaved_progress: RwSignal::new(false),
        }
    }

    /// Returns the writes that the storage has not accepted.
    pub(crate) fn pending_writes(self) -> Vec<PendingWrite> {
        self.pending.get()
    }

    /// Attempts the pending writes, and reads the changes of other tabs.
    pub(crate) fn sync(self) {
        let mut pending = self.pending.get_untracked();
        pending.retain(|write| !write.attempt(self.storage));
        let is_outdated = |name: &String| pending.iter().any(|write| write.outdated.contains(name));
        let stored = self.storage.names().into_iter().filter(|name| !is_outdated(name)).filter_map(|name| {
            let key = Key::parse(&name)?;
            self.get(&key).or_else(|| Some(Shared::new(Item::read(key, self.storage.read(&name)?))))
        });
        let mut items: Vec<Shared<Item>> = Vec::new();
        for item in stored.chain(pending.iter().map(|write| write.item.clone())) {
            items.insert(items.partition_point(|other| other.changed_ms() > item.changed_ms()), item);
        }
        self.items.set_if_changed(items);
        self.pending.set_if_changed(pending);
    }

    pub(crate) fn get(self, key: &Key) -> Option<Shared<Item>> {
        self.items.read_untracked().iter().find(|item| item.key == *key).cloned()
    }

    /// Returns the newest readable scenario that meets a condition.
    pub(crate) fn find(self, is_wanted: &dyn Fn(&Key, &Entry) -> bool) -> Option<(Key, Entry)> {
        self.items.read_untracked().iter().find_map(|item| {
            let entry = item.entry.as_ref().filter(|entry| is_wanted(&item.key, entry))?;
            Some((item.key.clone(), entry.clone()))
        })
    }

    /// Returns the scenarios that exist only in this tab, because the storage is full or blocked.
    pub(crate) fn unsaved(self) -> Vec<Shared<Item>> {
        self.pending.read().iter().map(|write| write.item.clone()).collect()
    }

    /// Adds a scenario, in place of `replaced` if that version still exists.
    pub(crate) fn add(self, entry: Entry, replaced: Option<&Key>) -> Key {
        self.write(Key::new(), entry, replaced)
    }

    /// Saves the next version of a scenario. It gets a new id if another tab has saved a version too.
    pub(crate) fn update(self, edited: &Key, entry: Entry) -> Key {
        if self.find(&|key, _| key.id == edited.id && key != edited).is_some() {
            return self.add(Entry { is_shared: false, ..entry }, Some(edited));
        }
        self.write(edited.next(), entry, Some(edited))
    }

    /// Adds a copy with a title that no other scenario has.
    pub(crate) fn duplicate(self, entry: &Entry) -> Result<Key, String> {
        let mut title = format!("{} (copy)", entry.title);
        let mut count = 1;
        while self.find(&|_, other| other.title == title).is_some() {
            count += 1;
            title = format!("{} (copy {count})", entry.title);
        }
        Ok(self.add(entry.with_title(&title)?, None))
    }

    pub(crate) fn delete(self, key: &Key) {
        self.withdraw(key).iter().for_each(|name| self.storage.remove(name));
        self.sync();
    }

    /// Puts back a deleted scenario.
    pub(crate) fn restore(self, item: Shared<Item>) {
        self.insert(item, Vec::new());
    }

    fn write(self, key: Key, entry: Entry, replaced: Option<&Key>) -> Key {
        let outdated = replaced.map(|replaced| self.withdraw(replaced)).unwrap_or_default();
        self.insert(Shared::new(Item::new(key.clone(), entry, self.storage.now_ms())), outdated);
        key
    }

    fn insert(self, item: Shared<Item>, outdated: Vec<String>) {
        self.pending.write().push(PendingWrite { item, outdated });
        self.sync();
    }

    /// Cancels the write of a version if it is pending. Returns the keys that its scenario has in the storage.
    fn withdraw(self, key: &Key) -> Vec<String> {
        let mut pending = self.pending.write();
        match pending.iter().position(|write| write.item.key == *key) {
            Some(nth) => pending.remove(nth).outdated,
            None => vec![key.name()],
        }
    }
}

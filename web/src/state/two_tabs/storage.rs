//! A storage as in Chromium: each tab reads its own copy, which gets the writes of other tabs later.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use crate::state::library::Storage;

#[derive(Default)]
pub(super) struct Contents {
    pub(super) disk: BTreeMap<String, String>,
    pub(super) copies: [BTreeMap<String, String>; 2],
    pub(super) is_full: bool,
    now_ms: u64,
}

#[derive(Clone, Copy)]
pub(super) struct Browser(&'static Mutex<Contents>);

impl Browser {
    pub(super) fn new() -> Self {
        Self(Box::leak(Box::default()))
    }

    pub(super) fn contents(self) -> MutexGuard<'static, Contents> {
        self.0.lock().unwrap()
    }

    pub(super) fn storage_of(self, tab: usize) -> &'static dyn Storage {
        Box::leak(Box::new(TabStorage { browser: self, tab }))
    }

    /// Gives a tab the writes of the other one. Returns false if there were none.
    pub(super) fn deliver(self, tab: usize) -> bool {
        let mut contents = self.contents();
        let disk = contents.disk.clone();
        std::mem::replace(&mut contents.copies[tab], disk) != contents.disk
    }
}

struct TabStorage {
    browser: Browser,
    tab: usize,
}

impl Storage for TabStorage {
    fn names(&self) -> Vec<String> {
        self.browser.contents().copies[self.tab].keys().cloned().collect()
    }

    fn read(&self, name: &str) -> Option<String> {
        self.browser.contents().copies[self.tab].get(name).cloned()
    }

    fn write(&self, name: &str, text: &str) -> bool {
        let mut contents = self.browser.contents();
        if !contents.is_full {
            contents.copies[self.tab].insert(name.to_owned(), text.to_owned());
            contents.disk.insert(name.to_owned(), text.to_owned());
        }
        !contents.is_full
    }

    fn remove(&self, name: &str) {
        let mut contents = self.browser.contents();
        contents.copies[self.tab].remove(name);
        contents.disk.remove(name);
    }

    fn now_ms(&self) -> u64 {
        let mut contents = self.browser.contents();
        contents.now_ms += 1;
        contents.now_ms
    }
}

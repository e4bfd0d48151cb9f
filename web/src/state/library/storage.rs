//! The storage that all tabs share.

use js_sys::Date;
use leptos::prelude::window;

/// Texts under names, without transactions. A tab can see the writes of another one late.
pub(crate) trait Storage: Sync {
    fn names(&self) -> Vec<String>;
    fn read(&self, name: &str) -> Option<String>;
    /// Returns false if the storage is full or blocked.
    fn write(&self, name: &str, text: &str) -> bool;
    fn remove(&self, name: &str);
    /// Returns the time that a change gets, since the Unix epoch.
    fn now_ms(&self) -> u64;
}

/// The browser's local storage. If it is blocked, it reads as empty, and writes fail.
pub(crate) struct BrowserStorage;

fn local() -> Option<web_sys::Storage> {
    window().local_storage().ok().flatten()
}

impl Storage for BrowserStorage {
    fn names(&self) -> Vec<String> {
        let Some(storage) = local() else { return Vec::new() };
        js_sys::Object::keys(&storage).iter().filter_map(|name| name.as_string()).collect()
    }

    fn read(&self, name: &str) -> Option<String> {
        local()?.get_item(name).ok().flatten()
    }

    fn write(&self, name: &str, text: &str) -> bool {
        local().is_some_and(|storage| storage.set_item(name, text).is_ok())
    }

    fn remove(&self, name: &str) {
        if let Some(storage) = local() {
            let _ = storage.remove_item(name);
        }
    }

    fn now_ms(&self) -> u64 {
        Date::now() as u64
    }
}

//! Keeps the pending writes in the tab's entry of the browser's history. That entry outlasts a reload even if the
//! storage is blocked.

use js_sys::{Array, Object, Reflect};
use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};

use super::{Item, Key, Library, PendingWrite};
use crate::ui::shared::Shared;

/// Field of the entry's state. It has a list for each write: the key, the value, and the outdated keys.
pub(crate) const PENDING_WRITES: &str = "pending";

pub(crate) fn history_state() -> Option<JsValue> {
    window().history().ok()?.state().ok()
}

fn kept_lists() -> Option<Array> {
    Reflect::get(&history_state()?, &PENDING_WRITES.into()).ok()?.dyn_into().ok()
}

/// Returns the writes that were pending before a reload.
pub(crate) fn kept_writes() -> Vec<PendingWrite> {
    let read = |list: JsValue| {
        let list: Array = list.dyn_into().ok()?;
        let mut texts = list.iter().filter_map(|text| text.as_string());
        let item = Item::read(Key::parse(&texts.next()?)?, texts.next()?);
        Some(PendingWrite { item: Shared::new(item), outdated: texts.collect() })
    };
    kept_lists().unwrap_or_default().iter().filter_map(read).collect()
}

impl Library {
    /// Copies the pending writes to the current entry, and tracks them.
    pub(crate) fn keep_for_reload(self) {
        let lists = Array::new();
        for PendingWrite { item, outdated } in &self.pending_writes() {
            let list = Array::of2(&item.key.name().into(), &item.json.as_str().into());
            for name in outdated {
                list.push(&name.as_str().into());
            }
            lists.push(&list);
        }
        // Browsers limit the rate of changes to the history.
        let stays_empty = lists.length() == 0 && kept_lists().is_none_or(|kept| kept.length() == 0);
        if stays_empty {
            return;
        }
        let state = history_state().filter(JsValue::is_object).unwrap_or_else(|| Object::new().into());
        let _ = Reflect::set(&state, &PENDING_WRITES.into(), &lists);
        if let Ok(history) = window().history() {
            let _ = history.replace_state_with_url(&state, "", None);
        }
    }
}

//! Sets signals without needless updates, and depends on memos.

use leptos::prelude::*;

pub(crate) trait SetIfChanged<T> {
    /// Sets the value. Notifies the readers only if it differs.
    fn set_if_changed(self, value: T);
}

impl<T: PartialEq + Send + Sync + 'static> SetIfChanged<T> for RwSignal<T> {
    fn set_if_changed(self, value: T) {
        if self.try_with_untracked(|now| *now != value) == Some(true) {
            self.set(value);
        }
    }
}

pub(crate) trait Depend {
    /// Makes the running effect or memo depend on this memo. `track` is not enough: a memo that nobody reads is
    /// not computed, and reports no changes.
    fn depend(self);
}

impl<T: Send + Sync + 'static> Depend for Memo<T> {
    fn depend(self) {
        self.with(|_| ());
    }
}

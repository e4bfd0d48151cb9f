//! Sets signals without needless updates.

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

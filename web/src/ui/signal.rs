//! Sets signals without needless updates, runs effects, and depends on memos.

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

/// Runs a function once, and again whenever its signals change. `Effect::new` would be compiled again for each closure.
pub(crate) fn effect(run: impl FnMut() + 'static) {
    let boxed: Box<dyn FnMut()> = Box::new(run);
    Effect::new(boxed);
}

/// Returns a signal with the latest value of `read`. Unlike the readers of a memo, its readers are not even woken while the
/// value stays the same. That matters for a value with many readers whose sources change at each move of a drag.
pub(crate) fn mirrored<T: PartialEq + Send + Sync + 'static>(
    read: impl Fn() -> T + 'static,
) -> ReadSignal<T> {
    let mirror = RwSignal::new(untrack(&read));
    effect(move || mirror.set_if_changed(read()));
    mirror.read_only()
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

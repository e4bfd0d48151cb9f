//! Keeps a tab's progress and the stored one in step. Each change is merged into what is stored at that moment. If a
//! write of another tab has overtaken it, this tab adds its part again when it learns of that write.

use leptos::prelude::*;

use super::progress::SavedProgress;
use crate::state::library::Storage;
use crate::state::session::Session;
use crate::ui::signal::{SetIfChanged as _, effect};

/// The page saves this entry at its first start. `index.html` recognizes a first visit by its absence.
const KEY: &str = "fencepost-lessons";

fn read(storage: &dyn Storage) -> Option<SavedProgress> {
    Some(SavedProgress::read(&storage.read(KEY)?).with_named_chapters())
}

/// Returns the user's progress. Its changes are saved, and it follows those of other tabs.
pub(crate) fn progress(session: Session) -> RwSignal<SavedProgress> {
    let library = session.library;
    let mut last_saved = read(library.storage).unwrap_or_default();
    let progress = RwSignal::new(last_saved.clone());
    effect(move || {
        library.changed_elsewhere.track();
        let (own, stored) = (progress.get(), read(library.storage));
        let known = stored.clone().unwrap_or_default();
        let merged = known.merged(&own, &last_saved);
        let is_saved = stored.as_ref() == Some(&merged) || library.storage.write(KEY, &merged.text());
        library.has_unsaved_progress.set_if_changed(!is_saved && !merged.has_lines_of(&known));
        let seen = merged.seen_from(&own, &session.choice.read_untracked().story);
        if is_saved {
            last_saved = seen.clone();
        } else {
            // A deleted scenario makes room.
            library.items.track();
        }
        progress.set_if_changed(seen);
    });
    progress
}

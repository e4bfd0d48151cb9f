//! Decides when the open document is saved, and follows the changes that other tabs make to the storage.

use leptos::ev;
use leptos::prelude::*;

use crate::browser::address;
use crate::state::lesson::Lesson;
use crate::state::library::Start;
use crate::state::run_log::has_crashed;
use crate::state::session::Session;
use crate::ui::signal::effect;
use crate::ui::typing::Typing;

/// Key in the tab's own storage: the id of the scenario that was open when the page was left.
const LEFT: &str = "fencepost-left";

/// Returns the id of the scenario that was open before a reload. The state of the history's entry is not enough:
/// Chromium drops it if the URL is updated after the reload has begun.
pub(crate) fn take_reloaded_id() -> Option<String> {
    let storage = window().session_storage().ok()??;
    let id = storage.get_item(LEFT).ok()??;
    storage.remove_item(LEFT).ok()?;
    let navigation = window().performance()?.get_entries_by_type("navigation").get(0);
    (js_sys::Reflect::get(&navigation, &"type".into()).ok()? == "reload").then_some(id)
}

/// Saves each change at once, and a gesture at its end. Saves typed text too when the page is hidden or closed.
pub(crate) fn save_changes(session: Session, lesson: Lesson) {
    let typing = Typing::from_context();
    // The page may end before an effect runs. Returns false if the typed text was rejected.
    let save_all = move || {
        let is_applied = has_crashed() || typing.apply();
        session.let_go_and_save();
        is_applied
    };
    session.save_each_change();
    // Typed text belongs to the version on the page, and so does the step of a lesson.
    let catch_up = move || {
        let is_in_use = untrack(|| typing.is_pending() || lesson.is_open.get());
        session.catch_up(!is_in_use && !document().hidden());
    };
    for event in ["storage", "pageshow"] {
        let _ = window_event_listener_untyped(event, move |_| catch_up());
    }
    // A phone ends a hidden tab without another event.
    let _ = window_event_listener_untyped("visibilitychange", move |_| {
        if !document().hidden() {
            catch_up();
        } else if !save_all() {
            // Half a word is no mistake: the user can come back and finish it.
            session.rejection.set(None);
        }
    });
    let _ = window_event_listener(ev::pagehide, move |_| {
        save_all();
        if !has_crashed()
            && let Some(id) = untrack(|| session.stored_id())
            && let Ok(Some(storage)) = window().session_storage()
        {
            let _ = storage.set_item(LEFT, &id);
        }
    });
    effect(move || {
        // Each opened document has another entry in the browser's history.
        session.openings.track();
        session.library.keep_for_reload();
    });
    effect(move || {
        let storage = session.library.storage;
        if let Some(key) = session.key() {
            Start::Scenario(key.id).write(storage);
        } else if lesson.is_open.get() {
            Start::Lesson(session.choice.get()).write(storage);
        } else {
            Start::forget_lesson(storage);
        }
    });
    let _ = window_event_listener(ev::beforeunload, move |event| {
        address::hold_url();
        let has_rejected_text = !save_all();
        let unsaved = untrack(|| session.library.unsaved());
        // A few drags in a story are not worth the browser's question.
        let has_unsaved_scenario =
            unsaved.iter().filter_map(|item| item.entry.as_ref()).any(|entry| !entry.is_shared);
        if has_rejected_text || has_unsaved_scenario {
            event.prevent_default();
            // Chrome before version 119 asks only if this is set.
            event.set_return_value("unsaved");
        }
    });
}

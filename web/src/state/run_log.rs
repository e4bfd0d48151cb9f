//! Remembers which document is being simulated, so that the crash screen can name it after a panic.

use std::cell::RefCell;

use leptos::prelude::window;

use crate::state::session::ValidDocument;
use crate::ui::shared::Shared;

/// The document that is being simulated, and the last one that was simulated to its end.
#[derive(Clone, Default)]
pub(crate) struct RunLog {
    pub(crate) now: Option<Shared<ValidDocument>>,
    pub(crate) good: Option<Shared<ValidDocument>>,
}

thread_local! {
    static RUN_LOG: RefCell<RunLog> = RefCell::default();
}

/// Runs a simulation. If it panics, the crash screen links to this document.
pub(crate) fn record_run<T>(checked: &Shared<ValidDocument>, run: impl FnOnce() -> T) -> T {
    RUN_LOG.with_borrow_mut(|log| log.now = Some(checked.clone()));
    assert!(!is_panic_requested(checked), "`?crash` requested this panic");
    let result = run();
    RUN_LOG.with_borrow_mut(|log| log.good = log.now.take());
    result
}

/// Returns true if a test requests a panic: by `?crash` in the URL and a document with this title.
fn is_panic_requested(checked: &ValidDocument) -> bool {
    checked.scenario.title == "crash"
        && window().location().search().is_ok_and(|search| search.contains("crash"))
}

/// Returns true after a panic in a simulation. Then nothing may be saved.
pub(crate) fn has_crashed() -> bool {
    RUN_LOG.with(|log| log.try_borrow().is_ok_and(|log| log.now.is_some()))
}

/// Returns the log. It is empty if the panic happened while the log was changed.
pub(crate) fn run_log() -> RunLog {
    RUN_LOG.with(|log| log.try_borrow().map(|log| log.clone()).unwrap_or_default())
}

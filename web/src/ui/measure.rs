//! Measurements for `cargo xtask bench`. With `?measure` in the URL, each simulation, layout and
//! paint adds an entry to the browser's performance timeline, and the root element's `data-memory`
//! has the program's memory in bytes. Without `?measure` nothing is measured.

#[cfg(target_arch = "wasm32")]
use leptos::prelude::document;
use leptos::prelude::window;

thread_local! {
    static ASKED: bool =
        web_sys::window().is_some_and(|window| window.location().search().is_ok_and(|search| search.contains("measure")));
}

/// Writes the size of the program's memory in bytes to the root element.
fn tell_memory() {
    #[cfg(target_arch = "wasm32")]
    if let Some(root) = document().document_element() {
        let bytes = core::arch::wasm32::memory_size(0) * 65_536;
        let _ = root.set_attribute("data-memory", &bytes.to_string());
    }
}

/// Runs `then`, and records its duration under `name` if measurements are on.
pub(crate) fn measure<T>(name: &str, then: impl FnOnce() -> T) -> T {
    let clock = ASKED.with(|asked| asked.then(|| window().performance()).flatten());
    let Some(clock) = clock else { return then() };
    let start = format!("{name} begins");
    let _ = clock.mark(&start);
    let value = then();
    let _ = clock.measure_with_start_mark(name, &start);
    clock.clear_marks_with_mark_name(&start);
    tell_memory();
    value
}

//! Crash screen. After a panic (a bug in Fencepost) the page shows the message and a link that
//! reproduces it. "Continue" reloads the page with the last document that was simulated to its end.
//!
//! After a panic the program's state is unreliable. So the screen is plain HTML, nothing is saved
//! any more, and "Continue" is a form that reloads the page.

use std::panic::PanicHookInfo;

use leptos::prelude::{document, window};
use scenario::link::Link;
use wasm_bindgen::JsCast as _;

use crate::browser::address;
use crate::state::library::{BrowserStorage, Start};
use crate::state::run_log::{RunLog, run_log};

/// Installs the panic hook.
pub(crate) fn install_panic_hook() {
    std::panic::set_hook(Box::new(on_panic));
}

fn on_panic(info: &PanicHookInfo<'_>) {
    let message = info.to_string();
    web_sys::console::error_1(&message.as_str().into());
    // Timers that still fire may panic again. Only the first panic has the cause.
    if document().get_element_by_id("go-on").is_some() {
        return;
    }
    let RunLog { now, good } = run_log();
    let again = now.as_ref().map(|checked| {
        let text = Some(checked.document.to_toml());
        Link { text, ..Link::default() }.fragment()
    });
    let mut is_saved = false;
    if let Some(checked) = &now {
        is_saved = Start::recover(
            &BrowserStorage,
            good.map(|good| good.document.to_toml()),
            &checked.document.to_toml(),
        );
        address::clear(); // The reload must not open the document that crashed.
    }
    show_crash_screen(&message, again.as_deref(), is_saved);
}

/// Shows the crash screen over the page.
fn show_crash_screen(message: &str, again: Option<&str>, is_saved: bool) {
    let Some(body) = document().body() else { return };
    let element = |name: &str, class: &str, text: &str| -> Option<web_sys::Element> {
        let made = document().create_element(name).ok()?;
        made.set_class_name(class);
        made.set_text_content(Some(text));
        Some(made)
    };
    let parts = || -> Option<()> {
        let place = element("div", "crash", "")?;
        place.set_attribute("role", "alertdialog").ok()?;
        place.set_attribute("aria-label", "Fencepost crashed").ok()?;
        let what = if again.is_some() { "The simulation crashed." } else { "The page crashed." };
        let saved = if is_saved { " Your last working version is saved." } else { "" };
        let comfort = format!("This is a bug in Fencepost, not in your document.{saved}");
        for (name, text) in [("h2", what), ("p", &comfort), ("pre", message)] {
            let part = element(name, "", text)?;
            place.append_child(&part).ok()?;
        }
        if let Some(again) = again {
            let link = element("a", "chip", "Link for a bug report")?;
            link.set_attribute("href", &format!("#{again}")).ok()?;
            link.set_attribute("target", "_blank").ok()?;
            place.append_child(&link).ok()?;
        }
        let form = element("form", "", "")?;
        let go_on = element("button", "chip", "Continue")?;
        go_on.set_id("go-on");
        form.append_child(&go_on).ok()?;
        place.append_child(&form).ok()?;
        body.append_child(&place).ok()?;
        go_on.dyn_ref::<web_sys::HtmlElement>()?.focus().ok()
    };
    if parts().is_none() {
        let _ = window().alert_with_message(message);
    }
}

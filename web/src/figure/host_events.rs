//! Events that a figure sends to its host page.

use std::cell::RefCell;
use std::panic::PanicHookInfo;

use js_sys::{Function, Object, Reflect};
use leptos::prelude::*;
use scenario::Run;
use scenario::{Amount, Headline, numbers};
use timeline::tone_style;
use wasm_bindgen::JsValue;

use crate::state::conclusion::Conclusion;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::signal::effect;

thread_local! {
    /// Callbacks of all figures. A panic stops all of them, because they share one instance.
    static LISTENERS: RefCell<Vec<Function>> = const { RefCell::new(Vec::new()) };
}

/// Callback of the host page.
#[derive(Clone)]
pub(super) struct HostEvents(Function);

impl HostEvents {
    pub(super) fn new(emit: Function) -> Self {
        LISTENERS.with_borrow_mut(|listeners| {
            if listeners.is_empty() {
                std::panic::set_hook(Box::new(on_panic));
            }
            listeners.push(emit.clone());
        });
        Self(emit)
    }

    /// Stops reporting panics to this callback.
    pub(super) fn disconnect(&self) {
        LISTENERS.with_borrow_mut(|listeners| listeners.retain(|other| *other != self.0));
    }

    fn emit(&self, name: &str, fields: &[(&str, JsValue)]) {
        // Errors in the host's callback do not affect the figure.
        let _ = self.0.call2(&JsValue::NULL, &name.into(), &object(fields));
    }

    /// Sends an event for each change of the session from now on.
    pub(super) fn follow(&self, session: Session, playback: Playback, conclusion: Conclusion) {
        let host_events = self.clone();
        // A fault that is not dropped yet is no part of the figure's document.
        let result = Memo::new(move |_| {
            if session.is_trying_fault() {
                (session.run.get(), conclusion.headline.get())
            } else {
                (session.live_run.get(), conclusion.live_headline())
            }
        });
        effect(move || {
            let (run, headline) = result.get();
            host_events.emit("verdict", &verdict(&run, &headline));
        });
        let (host_events, at) = (self.clone(), Memo::new(move |_| session.at()));
        effect(move || host_events.emit("playhead", &[("at_us", (at.get().as_micros() as f64).into())]));
        let host_events = self.clone();
        effect(move || host_events.emit("playing", &[("playing", playback.playing.get().into())]));
        let (host_events, edited) = (self.clone(), Memo::new(move |_| session.edited_document()));
        effect(move || {
            let is_edited = session.differs_from_original(&edited.get());
            let link = session.link().fragment();
            host_events.emit("change", &[("link", link.into()), ("edited", is_edited.into())]);
        });
        let host_events = self.clone();
        effect(move || {
            if let Some(message) = session.rejection.get() {
                host_events.emit("error", &[("message", message.into())]);
            }
        });
    }
}

pub(super) fn verdict(run: &Run, headline: &Headline) -> Vec<(&'static str, JsValue)> {
    let assessment = [
        ("data", run.assessment.data.name().into()),
        ("availability", run.assessment.availability.name().into()),
        ("data_text", headline.data_with_outlook().into()),
        ("availability_text", headline.availability.as_str().into()),
    ];
    let mut fields = vec![
        ("title", run.scenario.title.as_str().into()),
        ("tone", tone_style(headline.tone).class.into()),
        ("sentence", headline.sentence.as_str().into()),
        ("explanation", headline.because.as_str().into()),
        ("assessment", object(&assessment)),
    ];
    let named: Vec<(String, JsValue)> = numbers(&run.verdict)
        .map(|(number, amount)| match amount {
            Amount::Count(count) => (number.name().to_owned(), (count as f64).into()),
            Amount::Time(span) => (format!("{}_us", number.name()), (span.as_micros() as f64).into()),
        })
        .collect();
    let named: Vec<(&str, JsValue)> =
        named.iter().map(|(name, value)| (name.as_str(), value.clone())).collect();
    fields.push(("numbers", object(&named)));
    fields
}

pub(super) fn object(fields: &[(&str, JsValue)]) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        let _ = Reflect::set(&object, &(*name).into(), value);
    }
    object.into()
}

/// Panic hook: reports the panic to every figure, because none of them can continue.
fn on_panic(info: &PanicHookInfo<'_>) {
    let message = info.to_string();
    web_sys::console::error_1(&message.as_str().into());
    let listeners =
        LISTENERS.with(|listeners| listeners.try_borrow().map(|all| all.clone()).unwrap_or_default());
    for emit in listeners {
        let _ = emit.call2(&JsValue::NULL, &"crash".into(), &object(&[("message", message.as_str().into())]));
    }
}

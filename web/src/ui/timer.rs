//! Delayed functions.

use std::cell::RefCell;

use gloo_timers::callback::Timeout;
use js_sys::Reflect;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::Performance;

/// Runs a function after a delay, unless another call follows within the delay.
pub(crate) struct Debounce {
    delay_ms: u32,
    waiting: RefCell<Option<Timeout>>,
}

impl Debounce {
    pub(crate) const fn new(delay_ms: u32) -> Self {
        Self { delay_ms, waiting: RefCell::new(None) }
    }

    pub(crate) fn call(&self, run: impl FnOnce() + 'static) {
        // Replacing the timeout cancels it.
        self.waiting.replace(Some(Timeout::new(self.delay_ms, run)));
    }

    pub(crate) fn cancel(&self) {
        self.waiting.take();
    }
}

thread_local! {
    static CLOCK: Option<Performance> =
        Reflect::get(&js_sys::global(), &"performance".into()).ok().and_then(|clock| clock.dyn_into().ok());
}

/// Returns the time since the page or the Web Worker was started, in milliseconds.
pub(crate) fn now() -> f64 {
    CLOCK.with(|clock| clock.as_ref().map_or(0.0, Performance::now))
}

/// Measures the time between the frames of an animation.
#[derive(Clone, Copy)]
pub(crate) struct FrameClock(StoredValue<Option<f64>>);

impl FrameClock {
    /// A hidden tab gets no frames. An animation does not catch up on more than this.
    const GAP_MAX_MS: f64 = 250.0;

    pub(crate) fn new() -> Self {
        Self(StoredValue::new(None))
    }

    pub(crate) fn reset(self) {
        self.0.set_value(None);
    }

    /// Returns the microseconds since the previous call; 0 after a reset.
    pub(crate) fn tick(self) -> u64 {
        let now = now();
        let before = self.0.write_value().replace(now).unwrap_or(now);
        ((now - before).min(Self::GAP_MAX_MS) * 1_000.0) as u64
    }
}

/// Runs a function after a delay, whatever happens until then.
pub(crate) fn after(delay_ms: u32, run: impl FnOnce() + 'static) {
    Timeout::new(delay_ms, run).forget();
}

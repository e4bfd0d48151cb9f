//! Fields for the durations of the lock: typed, changed with the arrow keys, or by dragging
//! the name.

use document::Dur;
use document::model::{Lock, Scenario};
use kernel::Span;
use leptos::ev::{Event, FocusEvent, KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use timeline::{Timing, TimingDrag};
use web_sys::{Element, HtmlInputElement};

use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::format::normalize_duration;
use crate::ui::terms::definition;

/// A duration of the lock, under the name that its users know.
#[derive(Clone, PartialEq)]
struct LockDuration {
    name: &'static str,
    path: String,
    value: Span,
}

/// Distance in pixels of a drag that changes a duration by one step.
const PIXELS_PER_STEP: i32 = 6;

impl LockDuration {
    /// Lists the durations of a document. Margin and renewal interval are those of the first worker.
    fn all(scenario: &Scenario) -> Vec<Self> {
        if let Lock::Kubernetes(lease) = &scenario.lock {
            return [
                ("LeaseDuration", "lock.ttl", lease.ttl.0),
                ("RenewDeadline", "lock.renew_deadline", lease.effective_renew_deadline()),
                ("RetryPeriod", "lock.retry", lease.retry.0),
            ]
            .map(|(name, path, value)| Self { name, path: path.to_string(), value })
            .into();
        }
        let Some(worker) = scenario.worker.first().filter(|_| scenario.lock.ttl().0 > Span::ZERO) else {
            return Vec::new();
        };
        let of = |(name, timing)| {
            let drag = TimingDrag::of(scenario, timing, &worker.name)?;
            Some(Self { name, path: drag.path, value: drag.length })
        };
        let timings = [("lease", Timing::Ttl), ("renewal", Timing::Interval), ("margin", Timing::Margin)];
        timings.into_iter().filter_map(of).collect()
    }

    /// Returns the value after a number of steps: of a second, or of a tenth for short durations.
    fn stepped(&self, steps: i32) -> String {
        let step = if self.value < Span::from_secs(2) { 100_000 } else { 1_000_000 };
        let micros = self.value.as_micros().saturating_add_signed(i64::from(steps) * step);
        Dur(Span::from_micros(micros)).to_string()
    }
}

#[component]
pub(crate) fn LockDurations() -> impl IntoView {
    let session = Session::from_context();
    let all = Memo::new(move |_| session.document.with(|checked| LockDuration::all(&checked.scenario)));
    view! {
        <section hidden=move || all.read().is_empty()>
            <h2>"Durations"</h2>
            <div class="durations">
                <For each=move || 0..all.read().len() key=|nth| *nth let:nth><DurationField all nth /></For>
            </div>
            <p class="hint">"Type a value, use the arrow keys, or drag its name."</p>
        </section>
    }
}

#[component]
fn DurationField(all: Memo<Vec<LockDuration>>, nth: usize) -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let now = move || all.with_untracked(|all| all.get(nth).cloned());
    let of = move |read: fn(&LockDuration) -> String| {
        Memo::new(move |_| all.read().get(nth).map_or_else(String::new, read))
    };
    let (name, path) = (of(|duration| duration.name.to_string()), of(|duration| duration.path.clone()));
    let value = of(|duration| Dur(duration.value).to_string());
    let changed = move |event: Event| {
        let input: HtmlInputElement = event_target(&event);
        if let Some(duration) = now() {
            session.set_or_reset(&duration.path, &normalize_duration(&input.value()));
        }
        // Show the document's value: a rejected input must not stay in the field.
        input.set_value(&value.get_untracked());
    };
    let key = move |event: KeyboardEvent| {
        let steps = match event.key().as_str() {
            "ArrowUp" => 1,
            "ArrowDown" => -1,
            _ => return,
        };
        if let Some(duration) = now() {
            session.commit(&[(duration.path.clone(), duration.stepped(steps))]);
        }
        event.prevent_default();
    };
    // The timeline shows the outcomes of the focused duration.
    let focus = move |_: FocusEvent| ctx.focus_timing(now().map(|duration| duration.path));
    let blur = move |_: FocusEvent| ctx.focus_timing(None);
    // The position and the value at the start of a drag, and whether it has changed the document.
    let dragged: RwSignal<Option<(i32, LockDuration, bool)>> = RwSignal::new(None);
    let press = move |event: PointerEvent| {
        let target: Element = event_target(&event);
        let _ = target.set_pointer_capture(event.pointer_id());
        dragged.set(now().map(|duration| (event.client_x(), duration, false)));
    };
    let drag = move |event: PointerEvent| {
        let Some((from, duration, has_changed)) = dragged.get_untracked() else { return };
        let steps = (event.client_x() - from) / PIXELS_PER_STEP;
        if steps == 0 && !has_changed {
            return;
        }
        if !has_changed {
            session.save_undo_step();
        }
        session.edit(&[(duration.path.clone(), duration.stepped(steps))]);
        dragged.set(Some((from, duration, true)));
    };
    let release = move |_: PointerEvent| dragged.set(None);
    view! {
        <label class="field">
            <span data-definition=of(|duration| definition(duration.name).to_string()) on:pointerdown=press on:pointermove=drag on:pointerup=release>{name}</span>
            <input data-duration=path autocomplete="off" spellcheck="false" prop:value=value
                on:change=changed on:keydown=key on:focus=focus on:blur=blur />
        </label>
    }
}

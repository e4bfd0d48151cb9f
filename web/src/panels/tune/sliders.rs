//! A slider and a field for each setting.

use document::Dur;
use kernel::Span;
use leptos::ev::{Event, KeyboardEvent};
use leptos::prelude::*;

use crate::panels::field::TextInput;
use crate::state::session::Session;
use crate::state::tune::{Slider, Sliders};
use crate::timeline::TimelineContext;
use crate::ui::format::{field_length, normalize_duration, slider_length};
use crate::ui::signal::SetIfChanged as _;
use crate::ui::terms::definition;

#[component]
pub(super) fn SliderList(sliders: Sliders) -> impl IntoView {
    let problem = Memo::new(move |_| sliders.problem());
    view! {
        <div class="sliders">
            <For each=move || 0..sliders.count() key=|nth| *nth let:nth><SliderRow sliders nth /></For>
        </div>
        <div id="settings-problem" role="status">
            <p class="problem" hidden=move || problem.read().is_none()>
                "Not applied. "{problem}" "
                <button type="button" class="link" on:click=move |_| sliders.revert()>"Revert"</button>
            </p>
        </div>
    }
}

#[component]
fn SliderRow(sliders: Sliders, nth: usize) -> impl IntoView {
    let (session, timeline) = (Session::from_context(), TimelineContext::from_context());
    let slider = Memo::new(move |_| sliders.get(nth));
    let of = move |read: fn(&Slider) -> String| {
        Memo::new(move |_| slider.read().as_ref().map_or_else(String::new, read))
    };
    let (name, key) = (of(|slider| slider.name.to_owned()), of(|slider| slider.key.clone()));
    let text = of(|slider| field_length(Span::from_micros(slider.value)));
    // One drag is one undo step.
    let begins = StoredValue::new(true);
    let slid = move |event: Event| {
        if !session.is_dragging.get_untracked() {
            session.hold_by_key();
        }
        if event_target_value(&event).parse().is_ok_and(|value| sliders.set(nth, value, begins.get_value())) {
            begins.set_value(false);
        }
    };
    let drag = move |is_on: bool| session.is_dragging.set_if_changed(is_on);
    let apply = move |text: String| match text.parse::<Dur>() {
        Ok(Dur(value)) => {
            sliders.set(nth, value.as_micros(), true);
            untrack(|| sliders.problem()).is_none()
        }
        Err(why) => {
            session.rejection.set(Some(format!("{}: {why}", name.get_untracked())));
            false
        }
    };
    let stepped = move |event: KeyboardEvent| {
        let Some(Slider { value, step, .. }) = slider.get_untracked() else { return };
        let value = match event.key().as_str() {
            "ArrowUp" => value.saturating_add(step),
            "ArrowDown" => value.saturating_sub(step),
            _ => return,
        };
        session.hold_by_key();
        sliders.set(nth, value, true);
        event.prevent_default();
    };
    // The timeline shows the outcomes of the focused duration while it is held.
    let focus = move |is_on: bool| timeline.focus_timing(is_on.then(|| key.get_untracked()));
    let id = format!("setting-{nth}");
    view! {
        <div class="slider field" on:focusin=move |_| focus(true) on:focusout=move |_| focus(false)>
            <label for=id.clone() data-definition=of(|slider| definition(slider.name).to_owned())>{name}</label>
            <input type="range" data-slider=key aria-label=name
                aria-valuetext=of(|slider| slider_length(Span::from_micros(slider.value)))
                node_ref=follow(slider) on:input=slid on:change=move |_| begins.set_value(true)
                on:pointerdown=move |_| { begins.set_value(true); drag(true) }
                on:pointerup=move |_| drag(false) on:pointercancel=move |_| drag(false) />
            <TextInput value=text apply normalize=normalize_duration attr:id=id attr:data-duration=key on:keydown=stepped />
        </div>
    }
}

/// Keeps the thumb at the slider's value. The range is set first, because the browser limits the value to it.
fn follow(slider: Memo<Option<Slider>>) -> NodeRef<leptos::html::Input> {
    let input = NodeRef::<leptos::html::Input>::new();
    Effect::new(move || {
        if let (Some(input), Some(slider)) = (input.get(), slider.get()) {
            input.set_min(&slider.least.to_string());
            input.set_max(&slider.most.to_string());
            input.set_step(&slider.step.to_string());
            input.set_value(&slider.value.to_string());
        }
    });
    input
}

//! A slider and a field for each setting.

use document::Dur;
use editor::{Grip, Input};
use kernel::Span;
use leptos::ev::{Event, KeyboardEvent};
use leptos::html;
use leptos::prelude::*;

use crate::panels::field::TextInput;
use crate::state::session::Session;
use crate::state::tune::{Slider, Sliders, Tuner};
use crate::timeline::TimelineContext;
use crate::ui::flow::Rows;
use crate::ui::format::{field_length, normalize_duration, slider_length};
use crate::ui::signal::effect;
use crate::ui::terms::definition;
use crate::ui::timer::after;

#[component]
pub(super) fn SliderList(sliders: Sliders) -> impl IntoView {
    let problem = Memo::new(move |_| sliders.problem());
    view! {
        <div class="sliders">
            <Rows count=move || sliders.count() let:nth><SliderRow sliders nth /></Rows>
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
    let (name, key) = (of(|slider| slider.name.to_owned()), of(|slider| slider.key.to_string()));
    let text = of(|slider| field_length(Span::from_micros(slider.value)));
    let (input, tuner) = (follow(slider), Tuner::from_context());
    let is_pressed = StoredValue::new(false);
    let press = move |_| {
        is_pressed.set_value(true);
        session.begin(Grip::Pointer, None);
    };
    let release = move |end: Input| {
        if is_pressed.get_value() && untrack(|| session.is_dragging()) {
            session.send(end);
            is_pressed.set_value(false);
        } else {
            // Firefox moves the thumb once more after the release, which must not revive a cancelled drag.
            after(0, move || {
                is_pressed.try_set_value(false);
            });
        }
    };
    let slid = move |event: Event| {
        let is_cancelled = is_pressed.get_value() && !untrack(|| session.is_dragging());
        if is_cancelled || !session.accepts_edit() {
            // The browser goes on moving the thumb until the release.
            untrack(|| show(input, slider));
        } else if let Ok(value) = event_target_value(&event).parse() {
            sliders.set(nth, value);
        }
    };
    let escape = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            sliders.revert();
        }
    };
    let apply = move |text: String| match text.parse::<Dur>() {
        Ok(Dur(value)) => {
            tuner.as_one_step(&|| sliders.set(nth, value.as_micros()));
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
        sliders.set(nth, value);
        event.prevent_default();
    };
    // The timeline shows the outcomes of the focused duration while it is held.
    let focus = move |is_on: bool| {
        timeline.focus_timing(if is_on { slider.get_untracked().map(|slider| slider.key) } else { None })
    };
    let id = format!("setting-{nth}");
    view! {
        <div class="slider field" on:focusin=move |_| focus(true) on:focusout=move |_| focus(false)>
            <label for=id.clone() data-definition=of(|slider| definition(slider.name).to_owned())>{name}</label>
            <input type="range" data-slider=key aria-label=name
                aria-valuetext=of(|slider| slider_length(Span::from_micros(slider.value)))
                node_ref=input on:input=slid on:keydown=escape on:pointerdown=press
                on:pointerup=move |_| release(Input::Commit) on:pointercancel=move |_| release(Input::Cancel) />
            <TextInput value=text apply normalize=normalize_duration attr:id=id attr:data-duration=key on:keydown=stepped />
        </div>
    }
}

/// Keeps the thumb at the slider's value.
fn follow(slider: Memo<Option<Slider>>) -> NodeRef<html::Input> {
    let input = NodeRef::new();
    effect(move || show(input, slider));
    input
}

/// Sets the range first, because the browser limits the value to it.
fn show(input: NodeRef<html::Input>, slider: Memo<Option<Slider>>) {
    if let (Some(input), Some(slider)) = (input.get(), slider.get()) {
        input.set_min(&slider.least.to_string());
        input.set_max(&slider.most.to_string());
        input.set_step(&slider.step.to_string());
        input.set_value(&slider.value.to_string());
    }
}

//! What the workers' client does, as check boxes and choices.

use leptos::ev::Event;
use leptos::prelude::*;
use scenario::listing::{Behaviour, Program, Source};
use web_sys::HtmlInputElement;

use crate::panels::field::TextInput;
use crate::state::session::Session;
use crate::ui::flow::Only;
use crate::ui::format::normalize_duration;
use crate::ui::options::Options;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::unbroken::unbroken;

#[component]
pub(super) fn Client(program: Memo<Program>, has_controls: RwSignal<bool>) -> impl IntoView {
    view! {
        <details class="more" open=has_controls>
            <summary>{move || program.read().client_heading()}</summary>
            <ul class="behaviour" class:with-controls=has_controls on:click=move |_| has_controls.set_if_changed(true)>
                <For each=move || program.get().behaviour key=identity let:first><Row program has_controls first /></For>
            </ul>
        </details>
    }
}

/// Returns what stays the same when a behaviour is edited, so that its control keeps the focus.
fn identity(behaviour: &Behaviour) -> (&'static str, usize, String) {
    (behaviour.choices[0].text, behaviour.choices.len(), behaviour.workers[0].clone())
}

#[component]
fn Row(program: Memo<Program>, has_controls: RwSignal<bool>, first: Behaviour) -> impl IntoView {
    let now = Memo::new(move |_| {
        program
            .read()
            .behaviour
            .iter()
            .find(|now| identity(now) == identity(&first))
            .unwrap_or(&first)
            .clone()
    });
    view! {
        <li data-behaviour=move || now.read().key>
            <div>
                {move || program.read().subject_of(&now.read())}
                <Only when=move || has_controls.get() fallback=move || move || unbroken(&now.read().text())><Controls now /></Only>
            </div>
            <small class:assumed=move || now.read().source == Source::Default>{move || now.read().source.word()}</small>
        </li>
    }
}

#[component]
fn Controls(now: Memo<Behaviour>) -> impl IntoView {
    let session = Session::from_context();
    let Behaviour { is_switch, choices, key, .. } = now.get_untracked();
    let texts: Vec<_> = choices.iter().map(|choice| choice.text).collect();
    let choose = move |choice: usize| {
        let behaviour = now.get_untracked();
        session.commit_change(&|document| behaviour.choose(document, choice))
    };
    let name = texts[0];
    let control = if is_switch {
        let toggle = move |event: Event| {
            let input: HtmlInputElement = event_target(&event);
            if !choose(usize::from(!input.checked())) {
                input.set_checked(!input.checked());
            }
        };
        view! { <label><input type="checkbox" prop:checked=move || now.read().chosen == 0 on:change=toggle />{name}</label> }.into_any()
    } else if texts.len() > 1 {
        let options: Vec<_> =
            (0_usize..).zip(texts).map(|(nth, text)| (nth.to_string(), text.to_owned())).collect();
        let chosen = Signal::derive(move || now.read().chosen.to_string());
        let on_choose = move |choice: String| {
            choose(choice.parse().unwrap_or_default());
        };
        // A list cannot wrap its text, so it lies invisibly over a copy.
        view! {
            <span class="choice">
                <span aria-hidden="true">{move || now.with(|now| now.choices[now.chosen].text)}</span>
                <Options options chosen on_choose attr:aria-label=key.replace(['_', '.'], " ") />
            </span>
        }
        .into_any()
    } else {
        name.into_any()
    };
    let value = Memo::new(move |_| now.read().duration_text().replace(' ', "").replace("min", "m"));
    let apply = move |text: String| {
        let behaviour = now.get_untracked();
        session.commit_change(&|document| behaviour.set_duration(document, &text))
    };
    // A check box keeps the words of its first choice, which the detail of the other does not continue.
    let detail =
        move || if is_switch && now.read().chosen > 0 { String::new() } else { now.read().detail.clone() };
    view! {
        {control}{detail}" "
        <TextInput value apply normalize=normalize_duration attr:hidden=move || value.read().is_empty()
            attr:aria-label=move || format!("{name}{}", detail()) />
    }
}

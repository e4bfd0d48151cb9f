//! The form for a goal, and the settings that meet it.

use explore::{Figure, FigureGroup};
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::panels::code::SettingsText;
use crate::state::search::{Advice, Goal, Offer};
use crate::state::session::Session;
use crate::state::tune::{Adviser, Tuner};
use crate::ui::download::copied;
use crate::ui::format::normalize_duration;
use crate::ui::options::Options;
use crate::ui::signal::effect;

/// Returns the faults that a goal can name.
fn faults() -> Vec<(String, String)> {
    let figures = Figure::ALL.into_iter().filter(|figure| figure.group() == FigureGroup::Survival);
    let all =
        std::iter::once(("outage", "an outage")).chain(figures.map(|figure| (figure.name(), figure.label())));
    all.map(|(name, label)| (name.to_owned(), label.to_owned())).collect()
}

#[component]
pub(super) fn GoalForm(adviser: Adviser) -> impl IntoView {
    let tuner = Tuner::from_context();
    let typed = RwSignal::new(Goal::default());
    let usual = Memo::new(move |_| tuner.usual_goal());
    effect(move || {
        let usual = usual.get();
        if tuner.goal.read_untracked().is_none() {
            typed.set(usual);
        }
    });
    effect(move || {
        if let Some(goal) = tuner.goal.get() {
            typed.set(goal);
        }
    });
    let is_running = move || adviser.progress.read().is_some();
    let ask = move |event: SubmitEvent| {
        event.prevent_default();
        let Goal { fault, survive, takeover } = typed.get_untracked();
        let goal =
            Goal { fault, survive: normalize_duration(&survive), takeover: normalize_duration(&takeover) };
        let is_cancel = untrack(is_running) && tuner.goal.get_untracked().as_ref() == Some(&goal);
        tuner.goal.set((!is_cancel).then_some(goal));
    };
    let advice = Memo::new(move |_| adviser.advice());
    let status = move || match advice.get() {
        _ if is_running() => "Searching…".to_owned(),
        Some(Ok(Advice { conflict: Some(why), .. })) => why,
        Some(Ok(Advice { hazard: Some(hazard), .. })) => {
            format!("The current settings meet this goal, but {hazard}.")
        }
        Some(Ok(_)) => "These settings meet the goal.".to_owned(),
        Some(Err(why)) => why,
        None => String::new(),
    };
    let offers = move || {
        let offers = advice.get().and_then(Result::ok).into_iter().flat_map(|advice| advice.offers);
        offers.enumerate().map(|(nth, offer)| view! { <OfferRow adviser nth offer /> }).collect_view()
    };
    view! {
        <form class="goal" aria-label="Goal" on:submit=ask>
            <div class="field">
                <label for="goal-fault">"Survive"</label>
                <Options id="goal-fault" options=faults() chosen=Signal::derive(move || typed.read().fault.clone())
                    on_choose=move |fault| typed.write().fault = fault />
                <label for="goal-survive">"of"</label>
                <input id="goal-survive" aria-label="Length of the fault to survive" autocomplete="off" spellcheck="false"
                    prop:value=move || typed.read().survive.clone()
                    on:input=move |event| typed.write().survive = event_target_value(&event) />
            </div>
            <div class="field">
                <label for="goal-takeover">"Take over within"</label>
                <input id="goal-takeover" placeholder="any" autocomplete="off" spellcheck="false"
                    prop:value=move || typed.read().takeover.clone()
                    on:input=move |event| typed.write().takeover = event_target_value(&event) />
                <button type="submit" id="goal-search" class="chip main">{move || if is_running() { "Cancel" } else { "Find settings" }}</button>
            </div>
        </form>
        <p class="hint">
            <span id="goal-said" role="status">{status}</span>
            {move || adviser.progress.get().map(|percent| format!(" {percent} %"))}
        </p>
        <ul class="offers">{offers}</ul>
    }
}

#[component]
fn OfferRow(adviser: Adviser, nth: usize, offer: Offer) -> impl IntoView {
    let (session, tuner) = (Session::from_context(), Tuner::from_context());
    let Offer { goal, settings, effect, values, snippets } = offer;
    let name = |format: &str| if format == "go" { "Go".to_owned() } else { format.to_owned() };
    let button = |[format, _, text]: &[String; 3]| {
        let text = StoredValue::new(text.clone());
        let copy = move |_| {
            let text = text.get_value();
            spawn_local(async move {
                let blocked = "The browser blocked copying. The settings are under “As text”.";
                session
                    .notice
                    .set(Some(if copied(&text).await { "Settings copied." } else { blocked }.to_owned()));
            });
        };
        view! { <button type="button" class="chip" data-copy-settings=format.clone() on:click=copy>{format!("Copy {}", name(format))}</button> }
    };
    let texts = snippets
        .iter()
        .map(|[_, place, text]| view! { <SettingsText place=place.clone() text=text.clone() /> })
        .collect_view();
    let apply = move |_| {
        if !untrack(|| adviser.is_applied(nth)) {
            tuner.apply(&values);
        }
    };
    view! {
        <li>
            <p>{goal}": "<b>{settings}</b></p>
            <p class="hint">{effect}</p>
            <div class="chips">
                {snippets.iter().map(button).collect_view()}
                <button type="button" class="chip" data-do="apply" aria-disabled=move || adviser.is_applied(nth).to_string() on:click=apply>
                    {move || if adviser.is_applied(nth) { "Applied" } else { "Apply" }}
                </button>
            </div>
            <details class="more"><summary>"As text"</summary>{texts}</details>
        </li>
    }
}

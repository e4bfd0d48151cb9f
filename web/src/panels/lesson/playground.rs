//! The playground's panel: one goal at a time, with its hint and its result.

use explore::PlaygroundGoal;
use leptos::prelude::*;

use crate::panels::field::SettingFields;
use crate::panels::program::ProgramLink;
use crate::state::lesson::Playground;
use crate::state::search::AttemptReport;
use crate::state::session::Session;
use crate::ui::focus::focus;
use crate::ui::unbroken::unbroken;

/// The panel, while the playground is open.
#[component]
pub(crate) fn PlaygroundPanel() -> impl IntoView {
    let playground = Playground::from_context();
    let go = move |place: usize| {
        playground.go(place);
        request_animation_frame(|| focus(document().get_element_by_id("playground-task")));
    };
    let goal_button = move |(place, goal): (usize, &PlaygroundGoal)| {
        let name = goal.name;
        let label = move || {
            format!("Goal {}: {name}{}", place + 1, if playground.was_reached(place) { ", done" } else { "" })
        };
        view! {
            <button type="button" class="chip" data-goal=name aria-label=label title=label class:done=move || playground.was_reached(place)
                aria-current=move || (playground.place.get() == place).then_some("step") on:click=move |_| go(place)>
                {move || if playground.was_reached(place) { "✓".to_owned() } else { (place + 1).to_string() }}
            </button>
        }
    };
    view! {
        <Show when=move || playground.is_open.get()>
            <section id="playground" class="panel lesson" class:brief=move || !playground.goal().is_repair() aria-labelledby="playground-title">
                <div class="lesson-head">
                    <h2 id="playground-title">"Playground"</h2>
                    <div class="goals" role="group" aria-label="Goals">
                        {PlaygroundGoal::ALL.iter().enumerate().map(goal_button).collect_view()}
                    </div>
                </div>
                {move || view! { <Goal goal=playground.goal() go /> }}
            </section>
        </Show>
    }
}

#[component]
fn Goal(goal: PlaygroundGoal, #[prop(into)] go: Callback<usize>) -> impl IntoView {
    let playground = Playground::from_context();
    let (session, is_first) = (Session::from_context(), playground.place.get_untracked() == 0);
    let (is_reached, search, shows_hint) = (playground.is_reached, playground.search, RwSignal::new(false));
    let judge = move |_| if untrack(|| search.is_running()) { search.cancel() } else { playground.judge() };
    let main_button = if goal.is_repair() {
        view! {
            <button id="playground-judge" type="button" class="chip main" on:click=judge>
                {move || if search.is_running() { "Cancel" } else { "Break it" }}
            </button>
        }
        .into_any()
    } else {
        view! {
            <button id="playground-on" type="button" class="chip" class:main=is_reached
                on:click=move |_| go.run(playground.place.get_untracked() + 1)>
                {move || if is_reached.get() { "Next goal" } else { "Skip" }}
            </button>
        }
        .into_any()
    };
    let done = move || view! { <p id="playground-done" class="lesson-outcome good"><b>"Done. "</b>{goal.explanation}</p> };
    view! {
        {is_first.then(|| view! { <p class="hint if-wide">{unbroken(&untrack(|| session.about()))}</p> })}
        <div class="goal">
            <p id="playground-task" class="lesson-question" tabindex="-1">{goal.task}</p>
            {goal.is_repair().then(|| view! {
                <SettingFields paths=goal.settings.iter().map(ToString::to_string).collect() />
                <ProgramLink />
            })}
            <div class="lesson-buttons">
                {main_button}
                <button id="playground-hint" type="button" class="chip" aria-expanded=move || shows_hint.get().to_string()
                    on:click=move |_| shows_hint.update(|shows| *shows = !*shows)>"Hint"</button>
            </div>
            <div class="goal-hint" aria-live="polite">
                {move || (shows_hint.get() && !is_reached.get()).then(|| view! { <p class="lesson-outcome">{unbroken(goal.hint)}</p> })}
            </div>
        </div>
        <div id="playground-said" aria-live="polite">
            {move || is_reached.get().then(done)}
            {move || playground.last_attempt().filter(|_| goal.is_repair() && !search.is_running()).map(attempt)}
        </div>
        <p id="playground-progress" class="hint">{move || search.progress.get()}</p>
    }
}

fn attempt((report, is_current): (AttemptReport, bool)) -> impl IntoView {
    let list = |title: &'static str, sentences: Vec<String>| {
        let items = sentences.iter().map(|sentence| view! { <li>{unbroken(sentence)}</li> }).collect_view();
        (is_current && !sentences.is_empty()).then(|| view! { <h3>{title}</h3><ul class="hint">{items}</ul> })
    };
    let lead = match (is_current, report.is_repaired) {
        (true, true) => "",
        (true, false) => "Not yet. ",
        (false, _) => "Before your last change: ",
    };
    view! {
        <p id="playground-attempt" class="lesson-outcome" class:bad=is_current && !report.is_repaired><b>{lead}</b>{unbroken(&report.sentence)}</p>
        {list("What remains", report.remaining)}
        {list("What was tried", report.tried)}
    }
}

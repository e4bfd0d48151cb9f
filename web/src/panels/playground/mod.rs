//! The playground: the bar with its goal, its repairs, its answers in the verdict, and its summary.

mod answers;
mod attack_bands;
mod cards;
mod summary;

use explore::PlaygroundGoal;
use leptos::prelude::*;

pub(crate) use self::answers::{AttackButtons, revise};
pub(crate) use self::attack_bands::AttackBands;
pub(crate) use self::cards::{CardsBelowVerdict, RepairTab};
use self::summary::Summary;
use crate::panels::chapter_bar::focus_bar;
use crate::panels::new_scenario::NewDialog;
use crate::state::chapters::{Chapters, label_of};
use crate::state::lesson::Playground;
use crate::state::session::Session;
use crate::ui::dialog::DialogHandle;
use crate::ui::flow::Only;
use crate::ui::unbroken::unbroken;

/// The bar above the verdict, while the playground is open.
#[component]
pub(crate) fn GoalBar(new: NewDialog) -> impl IntoView {
    let (playground, chapters) = (Playground::from_context(), Chapters::from_context());
    let (is_reached, shows_hint, summary) =
        (playground.is_reached, Session::from_context().scope.signal::<bool>(), DialogHandle::new());
    let go = move |place: usize| {
        if place != playground.place.get_untracked() {
            playground.go(place);
        }
        shows_hint.set(false);
        focus_bar();
    };
    let goal_button = move |(place, goal): (usize, &PlaygroundGoal)| {
        let name = goal.name;
        let label = move || {
            format!("Goal {}: {name}{}", place + 1, if playground.was_reached(place) { ", done" } else { "" })
        };
        view! {
            <button type="button" data-goal=name aria-label=label title=label class:done=move || playground.was_reached(place)
                aria-current=move || (playground.place.get() == place).then_some("step") on:click=move |_| go(place)></button>
        }
    };
    let is_last = move || playground.place.get() + 1 == PlaygroundGoal::ALL.len();
    let go_on = move |_| {
        if let Some(chapter) = untrack(|| chapters.after_goal()) {
            chapters.open(chapter);
            shows_hint.set(false);
            focus_bar();
        } else if untrack(is_last) {
            summary.open();
        } else {
            go(playground.place.get_untracked() + 1);
        }
    };
    let way_on = move || {
        if !is_reached.get() {
            "Skip".to_owned()
        } else if let Some(chapter) = chapters.after_goal() {
            format!("Next: {}", label_of(chapter))
        } else if is_last() {
            "Finish".to_owned()
        } else {
            "Next goal".to_owned()
        }
    };
    let task = move || {
        let goal = playground.goal();
        let (id, lead, text) = if is_reached.get() {
            (Some("playground-done"), "✓ Done. ".to_owned(), goal.explanation)
        } else {
            (None, format!("Goal {}: ", playground.place.get() + 1), goal.task)
        };
        view! { <span id=id><b>{lead}</b>{text}</span> }
    };
    let hint = move || (shows_hint.get() && !is_reached.get()).then(|| unbroken(playground.goal().hint));
    view! {
        <Only when=move || playground.is_open.get()>
            <section id="playground" class="goal-bar" aria-label="Playground">
                <div class="goals" role="group" aria-label="Goals">
                    {PlaygroundGoal::ALL.iter().enumerate().map(goal_button).collect_view()}
                </div>
                <p id="playground-task" class="bar-text" tabindex="-1" aria-live="polite">{task}</p>
                <button id="playground-hint" type="button" class="link" hidden=is_reached aria-expanded=move || shows_hint.get().to_string()
                    on:click=move |_| shows_hint.update(|shows| *shows = !*shows)>"Hint"</button>
                <button id="playground-on" type="button" class=move || if is_reached.get() { "chip main" } else { "link" }
                    on:click=go_on>{way_on}</button>
                <p class="goal-hint" aria-live="polite">{hint}</p>
            </section>
            <Summary handle=summary new />
        </Only>
    }
}

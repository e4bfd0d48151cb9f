//! The bar above the verdict of a chapter: its question, the answer that this run gives, and the next move.

use explore::PlaygroundGoal;
use leptos::prelude::*;

use crate::state::chapters::{Chapters, Stage, goal_of};
use crate::state::playback::Playback;
use crate::ui::focus::focus;
use crate::ui::terms::WithTerms;

/// Lets the keyboard continue from the text of the bar, when that of a chapter or of a goal has replaced the pressed button.
pub(super) fn focus_bar() {
    request_animation_frame(|| focus(document().query_selector(".bar-text").ok().flatten()));
}

/// The previews in `assets/generated` have a copy with the question, for the time until the program starts.
#[component]
pub(crate) fn ChapterBar() -> impl IntoView {
    let (chapters, playback) = (Chapters::from_context(), Playback::from_context());
    let (stage, is_playing) = (chapters.stage, playback.is_running);
    let question = move || stage.get().map_or("", |stage| stage.chapter.question);
    let offers_both = move || !is_playing.get() && chapters.has_replaced_fault();
    let change = move || {
        if offers_both() { "Your fault has replaced the old one." } else { "You have changed this run." }
    };
    let answer = Memo::new(move |_| match stage.get() {
        Some(stage) if !is_playing.get() => stage.answer.unwrap_or_else(change).to_owned(),
        Some(_) | None => String::new(),
    });
    let is_changed = move || !is_playing.get() && stage.get().is_some_and(|stage| stage.answer.is_none());
    let go_back = move |_| {
        chapters.return_to_written();
        focus_bar();
    };
    let keep_both = move |_| {
        chapters.keep_both();
        focus_bar();
    };
    // One button has all actions, and so keeps the focus.
    let next = move || stage.get()?.next;
    let sequel = move || if next().is_none() && !is_changed() { stage.get()?.chapter.sequel } else { None };
    let label = move || {
        if is_playing.get() {
            "Show result"
        } else if let Some(next) = next() {
            next.button
        } else {
            match chapters.chapter().and_then(goal_of) {
                Some(goal) if PlaygroundGoal::ALL[goal].is_repair() => "Your turn: repair a system",
                Some(_) => "Your turn: get a customer charged twice",
                None => "Next chapter",
            }
        }
    };
    let press = move |_| {
        if is_playing.get_untracked() {
            playback.show_result();
        } else if let Some(next) = untrack(next) {
            chapters.make_next_move(next);
        } else {
            chapters.open_goal();
            focus_bar();
        }
    };
    view! {
        <section id="chapter" class="goal-bar" aria-label="Chapter">
            <div class="moves" prop:style=move || stage.get().map(progress_style).unwrap_or_default()></div>
            <p class="bar-text" tabindex="-1" aria-live="polite">
                <b>{question}</b>" "
                <span id="chapter-answer"><WithTerms text=answer before=String::new() /></span>" "
                <button id="keep-both" type="button" class="link" hidden=move || !offers_both()
                    title="Bring back the fault that yours has replaced" on:click=keep_both>"Keep both"</button>" "
                <button id="chapter-return" type="button" class="link" hidden=move || !is_changed()
                    on:click=go_back>"Return to the chapter as written"</button>
                {move || sequel().map(|sequel| view! {
                    <button id="chapter-sequel" type="button" class="link"
                        on:click=move |_| chapters.open_sequel(sequel)>{sequel.label}</button>
                })}
            </p>
            <button id=move || if is_playing.get() { "show-result" } else { "next-move" } type="button" class="chip"
                class:main=move || !is_playing.get() on:click=press>{label}</button>
        </section>
    }
}

/// Returns the numbers of all runs of a chapter, and of those that the user has seen, for the style sheet.
fn progress_style(Stage { chapter, next, .. }: Stage) -> String {
    let made = chapter.moves.iter().take_while(|each| Some(*each) != next).count();
    format!("--all:{};--seen:{}", chapter.moves.len() + 1, made + 1)
}

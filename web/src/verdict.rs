//! The verdict at the top of the page.

use document::model::EventKind;
use kernel::SimTime;
use leptos::ev::{self, MouseEvent};
use leptos::prelude::*;
use scenario::{Event, Headline, Run, Tone};
pub(crate) use timeline::tone_style;

use crate::conclusion::Conclusion;
use crate::fixes::FixFinder;
use crate::outcomes::{OtherStarts, Outcomes};
use crate::playback::Playback;
use crate::reactive::{State, flag, memo, on, text};
use crate::session::Session;
use crate::tabs::{OpenTab, Tab};
use crate::terms;

/// The verdict and its explanation. Colour, icon and a word for screen readers show the tone.
/// Shows the latest event instead while the run is played, and a question while the result is hidden.
#[component]
pub(crate) fn Verdict() -> impl IntoView {
    let session = Session::from_context();
    let outcomes = Outcomes::from_context();
    let conclusion = Conclusion::from_context();
    let playing = Playback::from_context().playing;
    let other_starts =
        memo(move || outcomes.other_starts().filter(|_| !session.hides_result() && !playing.get()));
    let headline = memo(move || match session.progress.get() {
        _ if playing.get() => session.run.with(|run| event_headline(run, session.at())),
        _ if session.hides_result() => question_headline(),
        Some(progress) => progress_headline(progress),
        None => match (other_starts.get(), conclusion.headline.get()) {
            (Some(OtherStarts { sentence, .. }), headline) => {
                // The document's own fault does damage, whatever other faults did.
                let outlook = if headline.tone == Tone::Good { String::new() } else { headline.outlook };
                Headline { tone: Tone::Fault, data: sentence.clone(), sentence, outlook, ..headline }
            }
            (None, headline) => headline,
        },
    });
    let is_harmless = flag(move || other_starts.get().is_none());
    let is_complete = flag(move || session.hides_result() || playing.get() || !conclusion.ends_early());
    let run_longer = on(move |_: MouseEvent| conclusion.run_longer());
    let show = on(move |_: MouseEvent| {
        if let Some(OtherStarts { fault, edit, .. }) = other_starts.get_untracked() {
            session.selected_fault.set(Some(fault));
            session.commit(&[edit]);
        }
    });
    // A figure has neither comparisons nor a document editor.
    let find_fixes = use_context::<FixFinder>().map(|finder| {
        let is_hidden = flag(move || session.hides_result() || playing.get() || !finder.is_needed());
        let find = on(move |_: MouseEvent| finder.find());
        view! { <button id="find-fixes" type="button" class="chip" hidden=is_hidden on:click=find><span>"What would "</span>"fix"<span>" this?"</span></button> }
    });
    let text_of_document = use_context::<OpenTab>().map(|OpenTab(tab)| {
        let is_hidden = flag(move || {
            session.progress.get().is_some() || session.run.with(|run| run.stopped_at.is_none())
        });
        let open = on(move |_: MouseEvent| tab.set(Tab::Editor));
        view! { <button id="open-document" type="button" class="chip" hidden=is_hidden on:click=open>"Open document"</button> }
    });
    let tone_style = move || headline.with(|headline| tone_style(headline.tone));
    let sentence = text(move || headline.with(|headline| headline.sentence.clone()));
    let because = text(move || headline.with(|headline| headline.because.clone()));
    let second = text(move || headline.with(|headline| headline.second().to_owned()));
    let outlook = text(move || headline.with(|headline| headline.outlook.clone()));
    // On the full page, terms have definitions, and the verdict stays in view.
    let is_page = use_context::<OpenTab>().is_some();
    let words = |text: Signal<String>, before: Signal<String>| {
        if is_page { terms::marked(text, before).into_any() } else { text.into_any() }
    };
    let nothing = Signal::stored(String::new());
    let is_scrolled = State::new(false);
    if is_page {
        let _ = window_event_listener(ev::scroll, move |_| {
            let verdict = document().get_element_by_id("verdict");
            is_scrolled.set(verdict.is_some_and(|verdict| verdict.get_bounding_client_rect().bottom() < 0.0));
        });
    }
    view! {
        <section id="verdict" class=text(move || format!("verdict {}", tone_style().class)) aria-live="polite" aria-atomic="true">
            <svg class="verdict-icon" viewBox="0 0 24 24" role="img" aria-label=text(move || tone_style().word.into())>
                <circle cx="12" cy="12" r="12" />
                <path d=text(move || tone_style().icon.into()) />
            </svg>
            <div>
                <div class="verdict-head">
                    <h2 class="verdict-sentence">{words(sentence, nothing)}</h2>
                    <button id="run-longer" type="button" class="chip" hidden=is_complete on:click=run_longer>"Run longer"</button>
                    <button id="show-harm" type="button" class="chip" hidden=is_harmless on:click=show>"Show one"</button>
                    {find_fixes}
                </div>
                <div class="verdict-more">
                    <p class="verdict-because">{words(because, sentence)}</p>" "
                    <p class="verdict-second">{second}</p>" "
                    <p class="verdict-outlook">{outlook}</p>
                </div>
                {text_of_document}
            </div>
        </section>
        <p class=text(move || format!("verdict-line {}", tone_style().class)) aria-hidden="true"
            hidden=flag(move || !is_scrolled.get())>{sentence}</p>
    }
}

/// Returns the latest event that changes who holds the lock, or that is a fault or its effect.
fn event_headline(run: &Run, at: SimTime) -> Headline {
    let is_shown = |event: &&Event| {
        let changes_holder =
            matches!(event.kind, EventKind::Acquired | EventKind::Expired | EventKind::Released);
        event.at <= at && (event.tone != Tone::Plain || changes_holder)
    };
    let (tone, sentence) = match run.events.iter().rfind(is_shown) {
        Some(event) => (event.tone, event.text.clone()),
        None => (Tone::Plain, "The simulation starts.".to_string()),
    };
    Headline { tone, sentence, ..Headline::default() }
}

/// Returns the headline while the result is hidden.
fn question_headline() -> Headline {
    Headline {
        tone: Tone::Plain,
        sentence: "What happens next?".to_string(),
        because: "Answer the question to see the result.".to_string(),
        ..Headline::default()
    }
}

/// Returns the headline during a long simulation. It changes in steps of 10 %, so that a screen
/// reader can follow.
fn progress_headline(progress: u32) -> Headline {
    Headline {
        tone: Tone::Plain,
        sentence: format!("Simulating: {} %", progress / 10 * 10),
        because: "This scenario takes a while. Meanwhile, the page shows the previous result.".to_string(),
        ..Headline::default()
    }
}

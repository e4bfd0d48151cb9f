//! The verdict at the top of the page.

use document::model::EventKind;
use kernel::SimTime;
use leptos::html;
use leptos::prelude::*;
use scenario::{Event, Headline, Run, Tone};
use timeline::tone_style;

use crate::state::conclusion::Conclusion;
use crate::state::fixes::FixFinder;
use crate::state::outcomes::{OtherStarts, Outcomes};
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::canvas::{on_resize, width_of};
use crate::ui::format::px;
use crate::ui::signal::{Depend as _, SetIfChanged as _};
use crate::ui::terms::WithTerms;

/// The verdict and its explanation. Colour, icon and a word for screen readers show the tone.
/// Shows the latest event instead while the run is played, and a question while the result is hidden.
/// The children are further buttons.
#[component]
pub(crate) fn Verdict(#[prop(optional)] children: Option<Children>) -> impl IntoView {
    let session = Session::from_context();
    let outcomes = Outcomes::from_context();
    let conclusion = Conclusion::from_context();
    let playing = Playback::from_context().playing;
    let other_starts =
        Memo::new(move |_| outcomes.other_starts().filter(|_| !session.hides_result() && !playing.get()));
    let headline = Memo::new(move |_| match session.progress.get() {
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
    let is_complete = move || session.hides_result() || playing.get() || !conclusion.ends_early();
    let show_harm = move |_| {
        if let Some(OtherStarts { fault, edit, .. }) = other_starts.get_untracked() {
            session.selected_fault.set(Some(fault));
            session.commit(&[edit]);
        }
    };
    let style = move || tone_style(headline.read().tone);
    let part = move |read: fn(&Headline) -> &str| Memo::new(move |_| read(&headline.read()).to_owned());
    let (sentence, because) = (part(|headline| &headline.sentence), part(|headline| &headline.because));
    let root = NodeRef::<html::Div>::new();
    let tallest = tallest_height(session, root);
    // The verdict keeps its height during a drag, so that the timeline stays under the pointer.
    let height = move || session.is_dragging.get().then(|| px(tallest.get_untracked()));
    view! {
        <div id="verdict" class=move || format!("verdict {}", style().class) node_ref=root style:height=height
            style=("--tallest", move || px(tallest.get()))>
            <svg class="verdict-icon" viewBox="0 0 24 24" role="img" aria-label=move || style().word>
                <circle cx="12" cy="12" r="12" />
                <path d=move || style().icon />
            </svg>
            <div class="verdict-lines" aria-live="polite" aria-atomic="true">
                <span class="verdict-subject">{part(|headline| timeline::subjects(headline).0)}</span>
                <div>
                    <h2 class="verdict-sentence"><WithTerms text=sentence before=String::new() /></h2>" "
                    <p class="verdict-because"><WithTerms text=because before=sentence /></p>" "
                    <p class="verdict-outlook">{part(|headline| &headline.outlook)}</p>
                </div>
                <span class="verdict-subject">{part(|headline| timeline::subjects(headline).1)}</span>
                <p class="verdict-second">{part(Headline::second)}</p>
            </div>
            <div class="verdict-buttons">
                {children.map(|children| children())}
                <button id="run-longer" type="button" class="chip" hidden=is_complete on:click=move |_| conclusion.run_longer()>"Run longer"</button>
                <button id="show-harm" type="button" class="chip" hidden=move || other_starts.read().is_none() on:click=show_harm>"Show one"</button>
            </div>
        </div>
    }
}

/// Tracks the largest height that the verdict has had for this story at this width. It keeps that height, so
/// that the timeline does not move up and down with the length of the text.
fn tallest_height(session: Session, root: NodeRef<html::Div>) -> RwSignal<f64> {
    let tallest = RwSignal::new(0.0);
    let measure = move || {
        if let Some(root) = root.try_get_untracked().flatten() {
            tallest.set_if_changed(root.get_bounding_client_rect().height());
        }
    };
    on_resize(root, move |_| measure());
    let (width, story) = (width_of(root), Memo::new(move |_| session.choice.read().story.clone()));
    Effect::new(move || {
        width.track();
        story.depend();
        tallest.set(0.0);
        request_animation_frame(measure);
    });
    tallest
}

/// The page's buttons in the verdict. A figure has neither fixes nor a document editor.
#[component]
pub(crate) fn VerdictButtons() -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let finder: FixFinder = expect_context();
    let playing = Playback::from_context().playing;
    let has_no_use = move || session.hides_result() || playing.get() || !finder.is_needed();
    let find = move |_| {
        finder.find();
        tabs.show(Tab::Fixes);
    };
    let is_whole = move || session.progress.get().is_some() || session.run.read().stopped_at.is_none();
    view! {
        <button id="find-fixes" type="button" class="chip" hidden=has_no_use on:click=find>"Fix this"</button>
        <button id="open-document" type="button" class="chip" hidden=is_whole on:click=move |_| tabs.show(Tab::Editor)>"Open document"</button>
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
        because: "The result stays hidden until you have answered the question about it.".to_string(),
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

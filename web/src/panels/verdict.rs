//! The verdict at the top of the page.

use leptos::prelude::*;
use scenario::Tone;
use timeline::tone_style;

use crate::panels::answer::Answer;
use crate::panels::faults::BreakItButton;
use crate::state::assumptions::Assumptions;
use crate::state::conclusion::Conclusion;
use crate::state::fixes::FixFinder;
use crate::state::lesson::Playground;
use crate::state::outcomes::{OtherStarts, Outcomes};
use crate::state::playback::Playback;
use crate::state::search::AssumptionRow;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::terms::WithTerms;
use crate::ui::unbroken::unbroken;

/// Number of characters that a line of a wide banner has room for.
const LINE: usize = 120;
/// Number of characters that a narrow banner has room for in its usual font.
const NARROW: usize = 170;

/// The lines of the verdict.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Lines {
    pub(super) tone: Tone,
    pub(super) summary: String,
    pub(super) cause: String,
    /// Takes the place of the cause after a move.
    pub(super) answer: Option<Answer>,
    /// Warns of assumptions, of a failure of availability, and of the results of other runs. Only this line changes when a search ends.
    pub(super) note: String,
    /// What a good result rests on. It begins the third line.
    pub(super) assumption: Option<AssumptionRow>,
    /// True if the note is about a run with damage that a button can show.
    pub(super) offers_damage: bool,
}

impl Lines {
    fn of(session: Session, conclusion: Conclusion, other_starts: Option<OtherStarts>) -> Self {
        let focus = &session.run.read().focus;
        let offers_damage = other_starts.is_some() || conclusion.has_example();
        let (tone, outlook) = match other_starts {
            // The document's own fault does damage, whatever other faults did.
            Some(other_starts) => (Tone::Fault, other_starts.sentence),
            None => (conclusion.headline.read().tone, conclusion.outlook()),
        };
        let outlook = if outlook.is_empty() { &focus.risk } else { &outlook };
        let availability = focus.availability.as_deref().unwrap_or_default();
        let note = format!("{} {availability} {outlook}", focus.assumed).trim().to_owned();
        Self {
            tone,
            summary: focus.summary.clone(),
            cause: focus.cause.clone(),
            note,
            offers_damage,
            ..Self::default()
        }
    }

    /// Returns true if the text must be set closer to fit the banner.
    fn is_long(&self) -> bool {
        let answer = self.answer.as_ref().map_or(&self.cause, |answer| &answer.text);
        let assumption = self.assumption.as_ref().map_or(0, |row| row.sentence.len());
        let warning = assumption + self.note.len();
        answer.len().max(warning) > LINE || self.summary.len() + answer.len() + warning > NARROW
    }

    pub(super) fn plain(summary: String, cause: &str) -> Self {
        Self { summary, cause: cause.to_owned(), ..Self::default() }
    }
}

/// The verdict. Colour, icon and a word for screen readers show the tone.
/// Shows the latest step instead while the run is played, and a question while the result is hidden.
/// `note` replaces the third line, and `revise` can change any line of the result. The children are further buttons.
#[component]
pub(crate) fn Verdict(
    #[prop(optional, into)] note: Signal<Option<&'static str>>,
    #[prop(optional)] revise: Option<Callback<Lines, Lines>>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let session = Session::from_context();
    let outcomes = Outcomes::from_context();
    let conclusion = Conclusion::from_context();
    let playback = Playback::from_context();
    let playing = playback.is_running;
    let other_starts =
        Memo::new(move |_| outcomes.other_starts().filter(|_| !session.hides_result() && !playing.get()));
    let assumptions = use_context::<Assumptions>();
    // A story describes nobody's own system, so it has its assumptions only in the tab Why.
    let first_assumption = move || {
        if session.choice.read().story.is_empty() { assumptions?.rows.read().first().cloned() } else { None }
    };
    let answer = Memo::new(move |_| Answer::of(session));
    let lines = Memo::new(move |_| match session.progress.get() {
        _ if let Some(caption) = playback.caption() => Lines::plain(caption.sentence, &caption.note),
        _ if session.hides_result() => Lines::plain(
            "What happens next?".to_owned(),
            "The result stays hidden until you have answered the question about it.",
        ),
        // In steps of 10 %, so that a screen reader can follow.
        Some(progress) => Lines::plain(
            format!("Simulating: {} %", progress / 10 * 10),
            "This scenario takes a while. Meanwhile, the page shows the previous result.",
        ),
        None => {
            let lines = Lines::of(session, conclusion, other_starts.get());
            let lines = Lines {
                note: note.get().map_or(lines.note, str::to_owned),
                assumption: first_assumption(),
                answer: answer.get(),
                ..lines
            };
            match revise {
                Some(revise) => revise.run(lines),
                None => lines,
            }
        }
    });
    let is_complete = move || session.hides_result() || playing.get() || !conclusion.ends_early();
    let show_harm = move |_| {
        if let Some(OtherStarts { fault, edit, .. }) = other_starts.get_untracked() {
            session.select_fault(Some(fault));
            session.commit(&[edit]);
        } else {
            conclusion.show_example();
        }
    };
    let tone = Signal::derive(move || lines.read().tone);
    let part = move |read: fn(&Lines) -> &str| Memo::new(move |_| read(&lines.read()).to_owned());
    let (summary, cause) = (part(|lines| &lines.summary), part(|lines| &lines.cause));
    let answer_text = part(|lines| lines.answer.as_ref().map_or("", |answer| &answer.text));
    let note = part(|lines| &lines.note);
    let assumption = Memo::new(move |_| lines.read().assumption.clone());
    let answer = Memo::new(move |_| lines.read().answer.clone());
    let with_button = move |AssumptionRow { sentence, edits, .. }| {
        view! { {sentence}" "<button id="try-without" type="button" class="link" on:click=move |_| session.commit(&edits)>"Try without."</button>" " }
    };
    view! {
        <div id="verdict" class=move || format!("verdict {}", tone_style(tone.get()).class)>
            <ToneIcon tone />
            <div class="verdict-lines" class:long=move || lines.read().is_long() aria-live="polite" aria-atomic="true"
                aria-busy=move || session.is_dragging.get().to_string()>
                <h2 class="verdict-sentence"><WithTerms text=summary before=String::new() /></h2>" "
                <p class="verdict-because" hidden=move || answer.read().is_some()><WithTerms text=cause before=summary /></p>
                <p id="fault-effect" data-role=move || answer.get().map(|answer| answer.role)>
                    <WithTerms text=answer_text before=summary />
                </p>" "
                <p class="verdict-outlook">{move || assumption.get().map(with_button)}{move || unbroken(&note.read())}</p>
            </div>
            <div class="verdict-buttons">
                <button id="show-result" type="button" class="chip" hidden=move || !playing.get() || session.hides_result()
                    on:click=move |_| playback.show_result()>"Show result"</button>
                <button id="run-longer" type="button" class="chip" hidden=is_complete on:click=move |_| conclusion.run_longer()>"Run longer"</button>
                <button id="show-harm" type="button" class="chip" hidden=move || !lines.read().offers_damage on:click=show_harm>"Show the damage"</button>
                {children.map(|children| children())}
            </div>
        </div>
    }
}

/// The icon of a verdict, with a word for screen readers.
#[component]
pub(super) fn ToneIcon(tone: Signal<Tone>) -> impl IntoView {
    let style = move || tone_style(tone.get());
    view! {
        <svg class="verdict-icon" viewBox="0 0 24 24" role="img" aria-label=move || style().word>
            <circle cx="12" cy="12" r="12" />
            <path d=move || style().icon />
        </svg>
    }
}

/// The page's buttons in the verdict. A figure has neither fixes nor a document editor. If it `leads_on`, the way to the
/// playground takes the place of *Break it*.
#[component]
pub(crate) fn VerdictButtons(leads_on: Memo<bool>) -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let finder: FixFinder = expect_context();
    let playing = Playback::from_context().is_running;
    let playground = Playground::from_context();
    // The playground asks the user to do that work.
    let shows_result = move || !session.hides_result() && !playing.get() && !playground.is_open.get();
    let (conclusion, outcomes) = (Conclusion::from_context(), Outcomes::from_context());
    let is_safe = move || conclusion.headline.read().tone == Tone::Good && outcomes.other_starts().is_none();
    let needs_fix = move || finder.is_needed() && !is_safe();
    let offers_fixes = move || shows_result() && needs_fix();
    let offers_playground = move || shows_result() && !needs_fix() && leads_on.get();
    let offers_search = move || shows_result() && !needs_fix() && !leads_on.get();
    let find = move |_| {
        finder.find();
        tabs.show(Tab::Fixes);
    };
    let is_whole = move || session.progress.get().is_some() || session.run.read().stopped_at.is_none();
    view! {
        <button id="find-fixes" type="button" class="chip" hidden=move || !offers_fixes() on:click=find>"Fix this"</button>
        <button id="break-it-yourself" type="button" class="chip main" hidden=move || !offers_playground()
            on:click=move |_| playground.open()>"Now break it yourself"</button>
        <BreakItButton id="open-break" attr:hidden=move || !offers_search() />
        <button id="open-document" type="button" class="chip" hidden=is_whole on:click=move |_| tabs.show(Tab::Editor)>"Open document"</button>
    }
}

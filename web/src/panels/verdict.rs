//! The banner at the top of the page.

use leptos::prelude::*;
use scenario::{Banner, Colour, Move};
use timeline::colour_style;

use crate::panels::other_faults::OtherFaultsControl;
use crate::state::chapters::Chapters;
use crate::state::conclusion::Conclusion;
use crate::state::fixes::FixFinder;
use crate::state::lesson::Playground;
use crate::state::playback::Playback;
use crate::state::sentences::in_page_words;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::flow::Only;
use crate::ui::signal::mirrored;
use crate::ui::terms::WithTerms;
use crate::ui::unbroken::unbroken;

/// Number of characters that a line of a wide banner has room for.
const LINE: usize = 120;
/// The same for its headline.
const HEADLINE: usize = 100;
/// Number of characters that a narrow banner has room for in its usual font.
const NARROW: usize = 170;

/// Content of the banner.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Lines {
    pub(super) colour: Colour,
    pub(super) headline: String,
    pub(super) cause: String,
    /// A line that is not about the result: what the run or an import has assumed, or what to do next.
    pub(super) note: String,
    /// True if the banner asks whether another fault breaks the scenario.
    pub(super) asks_for_other_faults: bool,
    pub(super) offers_longer_run: bool,
}

impl Lines {
    fn of_run(session: Session) -> Self {
        let run = session.live_run.get();
        let dropped = session.dropped_fault();
        let Banner { colour, headline, cause, condition, .. } =
            run.banner(dropped.as_deref().map_or(Move::Opened, Move::Dropped));
        let is_undamaged = colour != Colour::Red;
        Self {
            colour,
            headline,
            cause,
            note: format!("{} {}", in_page_words(&condition.unwrap_or_default()), run.focus.assumed)
                .trim()
                .to_owned(),
            asks_for_other_faults: is_undamaged,
            offers_longer_run: is_undamaged
                && (run.assessment.unsettled.is_some() || run.ends_during_work)
                && run.stopped_at.is_none(),
        }
    }

    /// Returns true if the text must be set closer to fit the banner.
    fn is_long(&self) -> bool {
        let Self { headline, cause, note, .. } = self;
        headline.len() > HEADLINE
            || cause.len().max(note.len()) > LINE
            || headline.len() + cause.len() + note.len() > NARROW
    }

    pub(super) fn plain(headline: String, cause: &str) -> Self {
        Self { headline, cause: cause.to_owned(), ..Self::default() }
    }
}

/// The banner. An icon and a word for screen readers repeat its colour.
/// Shows the latest step instead while the run is played, and a question while the result is hidden.
/// `revise` can change any line of the result. The children are further buttons. While it `is_guided`, the bar of a
/// chapter has the next move, and the banner only this run.
#[component]
pub(crate) fn Verdict(
    #[prop(into)] open_other_faults: Callback<()>,
    #[prop(optional)] show_cell: Option<Callback<(String, String)>>,
    #[prop(optional)] revise: Option<Callback<Lines, Lines>>,
    #[prop(optional, into)] is_guided: Signal<bool>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    let session = Session::from_context();
    let conclusion = Conclusion::from_context();
    let playback = Playback::from_context();
    let in_place_of_result = Memo::new(move |_| {
        if let Some(caption) = playback.caption() {
            return Some(Lines::plain(caption.sentence, &caption.note));
        }
        if session.hides_result() {
            let why = "The result stays hidden until you have answered the question about it.";
            return Some(Lines::plain("What happens next?".to_owned(), why));
        }
        // In steps of 10 %, so that a screen reader can follow.
        Some(Lines::plain(
            format!("Simulating: {} %", session.progress.get()? / 10 * 10),
            "This scenario takes a while. Meanwhile, the page shows the previous result.",
        ))
    });
    let lines = mirrored(move || {
        in_place_of_result.get().unwrap_or_else(|| {
            let lines = Lines::of_run(session);
            match revise {
                Some(revise) => revise.run(lines),
                None => lines,
            }
        })
    });
    let colour = Memo::new(move |_| lines.read().colour);
    let part = move |read: fn(&Lines) -> &str| Memo::new(move |_| read(&lines.read()).to_owned());
    let (headline, cause, note) =
        (part(|lines| &lines.headline), part(|lines| &lines.cause), part(|lines| &lines.note));
    view! {
        <div id="verdict" class=move || format!("verdict {}", colour_style(colour.get()).class)>
            <ColourIcon colour />
            <div class="verdict-lines" class:long=move || lines.read().is_long() aria-live="polite" aria-atomic="true"
                aria-busy=move || session.is_dragging().to_string()>
                <h2 class="verdict-sentence"><WithTerms text=headline before=String::new() /></h2>" "
                <p class="verdict-because"><WithTerms text=cause before=headline /></p>" "
                <p class="verdict-outlook">{move || unbroken(&note.read())}</p>
            </div>
            <OtherFaultsControl open=open_other_faults show=show_cell attr:hidden=move || is_guided.get() || !lines.read().asks_for_other_faults />
            <div class="verdict-buttons">
                <button id=move || (!is_guided.get()).then_some("show-result") type="button" class="chip"
                    hidden=move || is_guided.get() || !playback.is_running.get() || session.hides_result()
                    on:click=move |_| playback.show_result()>"Show result"</button>
                <button id="run-longer" type="button" class="chip" hidden=move || !lines.read().offers_longer_run
                    on:click=move |_| conclusion.run_longer()>"Run longer"</button>
                {children.map(|children| children())}
            </div>
        </div>
    }
}

/// The icon of a banner, with a word for screen readers.
#[component]
pub(super) fn ColourIcon(colour: Memo<Colour>) -> impl IntoView {
    let style = move || colour_style(colour.get());
    view! {
        <svg class="verdict-icon" viewBox="0 0 24 24" role="img" aria-label=move || style().word>
            <circle cx="12" cy="12" r="12" />
            <path d=move || style().icon />
        </svg>
    }
}

/// The page's buttons in the verdict. A figure has neither fixes nor a document editor.
#[component]
pub(crate) fn VerdictButtons() -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let is_guiding = Chapters::from_context().is_guiding;
    let is_whole = move || session.progress.get().is_some() || session.run.read().stopped_at.is_none();
    view! {
        <Only when=move || !is_guiding.get()><FixButton /></Only>
        <button id="open-document" type="button" class="chip" hidden=is_whole on:click=move |_| tabs.show(Tab::Editor)>"Open document"</button>
    }
}

/// The button that opens the table of remedies. In a chapter, it is in the tab Why.
#[component]
pub(super) fn FixButton() -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    let finder = FixFinder::from_context();
    let playing = Playback::from_context().is_running;
    let playground = Playground::from_context();
    // The playground asks the user to do that work.
    let shows_result = move || !session.hides_result() && !playing.get() && !playground.is_open.get();
    let needs_fix = mirrored(move || finder.is_needed());
    let offers_fixes = move || shows_result() && needs_fix.get();
    view! { <button id="find-fixes" type="button" class="chip" hidden=move || !offers_fixes() on:click=move |_| tabs.show(Tab::Safety)>"Fix this"</button> }
}

//! The page's root component.

use leptos::ev;
use leptos::prelude::*;

use crate::address;
use crate::compare::{Compare, Compared};
use crate::conclusion::Conclusion;
use crate::events::Events;
use crate::faults::FaultsPanel;
use crate::fixes::{FixFinder, FixPanel};
use crate::header::Header;
use crate::keys;
use crate::lesson::{Lesson, Panel};
use crate::outcomes::Outcomes;
use crate::playback::Playback;
use crate::reactive::{effect, memo, text};
use crate::rejection::Rejection;
use crate::session::Session;
use crate::storage;
use crate::tabs::{OpenTab, Tabs};
use crate::terms::{self, Definition};
use crate::theme;
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::transport::Transport;
use crate::verdict::Verdict;
use crate::zoom::Zoom;

#[component]
pub(crate) fn App() -> impl IntoView {
    match Session::open() {
        Ok(session) => page(session).into_any(),
        Err(problem) => {
            view! { <p class="refusal" role="alert">"Cannot load the scenario: " {problem}</p> }.into_any()
        }
    }
}

fn page(session: Session) -> impl IntoView {
    let theme = theme::theme();
    let playback = Playback::new(session);
    provide_context(session);
    provide_context(playback);
    let zoom = Zoom::new(session);
    provide_context(zoom);
    let compare = Compare::new(session);
    provide_context(compare);
    let differs = compare.differs(|divergence| &divergence.one);
    let source = TimelineSource {
        run: session.run,
        focused_event: session.focused_event,
        differs,
        shown: memo(|| None),
    };
    let timeline = TimelineContext::new(source, zoom);
    provide_context(timeline);
    let outcomes = Outcomes::new(session, timeline.timing_path());
    provide_context(outcomes);
    let conclusion = Conclusion::new(session);
    provide_context(conclusion);
    provide_context(FixFinder::new(session, outcomes));
    let open = OpenTab::new();
    provide_context(open);
    let lesson = Lesson::new(session, playback);
    provide_context(lesson);
    outcomes.examine_when_idle(lesson);
    storage::save_changes(session, lesson);
    address::sync(session, open, lesson);
    let _ = window_event_listener(ev::keydown, move |event| keys::pressed(&event, session, playback, zoom));
    let takeaway = text(move || session.document.with(|checked| checked.scenario.takeaway.clone()));
    let verdict = text(move || conclusion.headline.with(scenario::Headline::text));
    effect(move || {
        let title = session.document.with(|checked| checked.scenario.title.clone());
        document().set_title(&format!("{title} · Fencepost"));
    });
    let class = text(move || {
        let teaching = if lesson.is_open.get() { " teaching" } else { "" };
        let asking = if session.hides_result() { " asking" } else { "" };
        format!("page{teaching}{asking}")
    });
    view! {
        <Header theme />
        <Rejection />
        <main class=class>
            <div class="verdict-area">
                <Verdict />
                <FixPanel />
                <p class="takeaway">{terms::marked(takeaway, verdict)}</p>
            </div>
            <Panel />
            <div class="timelines">
                <Timeline theme main=true />
                <Compared theme />
            </div>
            <Transport />
            <Events differs />
            <FaultsPanel />
            <Tabs theme />
        </main>
        <Definition />
    }
}

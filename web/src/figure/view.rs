//! Elements of a figure.

use leptos::ev;
use leptos::prelude::*;
use web_sys::HtmlElement;

use super::host_events::HostEvents;
use crate::conclusion::Conclusion;
use crate::events::Events;
use crate::fence::FenceSwitch;
use crate::keys;
use crate::outcomes::Outcomes;
use crate::playback::Playback;
use crate::reactive::{State, memo, on, text};
use crate::rejection::Rejection;
use crate::session::{OpenRequest, Session};
use crate::theme::{self, Theme};
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::transport::{EditButtons, PlaybackButtons, ViewButtons};
use crate::verdict::Verdict;
use crate::zoom::Zoom;

/// Handles for the figure's JavaScript API.
pub(super) struct Handles {
    pub(super) session: Session,
    pub(super) playback: Playback,
    pub(super) theme: State<Theme>,
}

/// Creates a figure in `theme_root`, the element that defines the colour tokens.
pub(super) fn figure(
    opened: OpenRequest,
    theme: Theme,
    theme_root: HtmlElement,
    app: Option<String>,
    host_events: &HostEvents,
) -> (Handles, impl IntoView + use<>) {
    theme::provide_theme_root(theme_root.into());
    let session = Session::of(opened, None);
    let playback = Playback::new(session);
    let theme = State::new(theme);
    provide_context(session);
    provide_context(playback);
    let zoom = Zoom::new(session);
    provide_context(zoom);
    let alone = memo(Vec::new);
    let source = TimelineSource {
        run: session.run,
        focused_event: session.focused_event,
        differs: alone,
        shown: memo(|| None),
    };
    let timeline = TimelineContext::new(source, zoom);
    provide_context(timeline);
    provide_context(Outcomes::new(session, timeline.timing_path()));
    let conclusion = Conclusion::new(session);
    provide_context(conclusion);
    host_events.follow(session, playback, conclusion);
    let pressed = on(move |event: ev::KeyboardEvent| keys::pressed(&event, session, playback, zoom));
    let seen = view! {
        <div class=text(move || if session.hides_result() { "figure-parts asking".into() } else { "figure-parts".into() }) on:keydown=pressed>
            <Verdict />
            <Rejection />
            <Timeline theme main=true />
            <div class="controls">
                <PlaybackButtons />
                <FenceSwitch />
                <ViewButtons />
                <section class="edits" aria-label="Edits">
                    <EditButtons />
                    {app.map(|page| page_link(session, page))}
                </section>
            </div>
            <details class="figure-events">
                <summary>"All events"</summary>
                <Events differs=alone />
            </details>
        </div>
    };
    (Handles { session, playback, theme }, seen)
}

/// Link that opens the figure's document on the full page.
fn page_link(session: Session, page: String) -> impl IntoView {
    let page = page.split('#').next().unwrap_or_default().to_owned();
    let href = text(move || {
        session.document.track();
        session.playhead.track();
        session.selected_fault.track();
        format!("{page}#{}", session.link().fragment())
    });
    view! { <a id="open-app" class="chip" target="_blank" rel="noopener" href=href>"Open in Fencepost"</a> }
}

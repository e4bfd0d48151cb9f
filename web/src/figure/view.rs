//! Elements of a figure.

use editor::Input;
use leptos::prelude::*;
use leptos::{ev, html};
use web_sys::HtmlElement;

use crate::browser::keys;
use crate::panels::events::Events;
use crate::panels::faults::{FaultAnswer, FigurePalette};
use crate::panels::fence::FenceSwitch;
use crate::panels::legend::Legend;
use crate::panels::now::{Logs, Now};
use crate::panels::other_faults::OtherFaultsDetails;
use crate::panels::rejection::Rejection;
use crate::panels::steps::Steps;
use crate::panels::transport::{EditButtons, PlaybackButtons, Reset, Speed, ViewButtons};
use crate::panels::tune::Tune;
use crate::panels::verdict::Verdict;
use crate::state::conclusion::Conclusion;
use crate::state::outcomes::Outcomes;
use crate::state::playback::Playback;
use crate::state::session::{OpenRequest, Session};
use crate::state::tune::Tuner;
use crate::state::zoom::Zoom;
use crate::timeline::{DropLine, MINIMAP_HEIGHT, Timeline, TimelineContext, TimelineSource};
use crate::ui::canvas::height_of;
use crate::ui::double_click;
use crate::ui::flow::Only;
use crate::ui::menu::Menu;
use crate::ui::scroll::reveal_opened;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::theme::{self, Theme};

/// Handles for the figure's JavaScript API.
pub(super) struct Handles {
    pub(super) session: Session,
    pub(super) playback: Playback,
    pub(super) theme: RwSignal<Theme>,
    pub(super) shows_now: RwSignal<bool>,
    pub(super) shows_logs: RwSignal<bool>,
    pub(super) shows_palette: RwSignal<bool>,
    pub(super) shows_tune: RwSignal<bool>,
    pub(super) tuner: Tuner,
    pub(super) conclusion: Conclusion,
    /// True once the reader has clicked the figure, or the host page has asked for its verdict.
    pub(super) is_used: RwSignal<bool>,
}

/// The source of a figure's height.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Fit {
    Lanes,
    /// The lanes get the height that the other parts leave of the window.
    Window,
}

/// Creates a figure in `theme_root`, the element that defines the colour tokens.
pub(super) fn figure(
    opened: OpenRequest,
    theme: Theme,
    theme_root: HtmlElement,
    app: Option<String>,
    fit: Fit,
) -> (Handles, impl IntoView + use<>) {
    double_click::act_once(&theme_root);
    theme::provide_theme_root(theme_root.into());
    let session = Session::of(opened);
    let playback = Playback::new(session, timeline::schedule::Schedule::between);
    let theme = RwSignal::new(theme);
    provide_context(session);
    provide_context(playback);
    let zoom = Zoom::new(session, None.into());
    provide_context(zoom);
    provide_context(theme);
    let alone = Memo::new(|_| Vec::new());
    let (shows_now, pictures) = (RwSignal::new(false), NodeRef::<html::Div>::new());
    let room = if fit == Fit::Window { height_of(pictures) } else { RwSignal::new(None) };
    let minimap = move || if zoom.is_zoomed_in() { MINIMAP_HEIGHT } else { 0.0 };
    let height = Memo::new(move |_| Some(room.get()? - minimap()));
    let timeline = TimelineContext::new(TimelineSource::of(session, alone, height.into()), session, zoom);
    provide_context(timeline);
    provide_context(Outcomes::new(session, zoom, timeline.timing_path()));
    let is_used = RwSignal::new(false);
    let conclusion = Conclusion::on_demand(session, Memo::new(move |_| is_used.get() || session.is_edited()));
    provide_context(conclusion);
    let shows_tune = RwSignal::new(false);
    let tuner = Tuner::new(session, RwSignal::new(None), |_, change| change());
    provide_context(tuner);
    let is_tune = Memo::new(move |_| shows_tune.get());
    let shows_other_faults = RwSignal::new(false);
    let shows_palette = RwSignal::new(false);
    let shows_logs = RwSignal::new(false);
    let pressed = move |event: ev::KeyboardEvent| {
        keys::pressed(&event, session, playback, zoom, None);
        // The host page can have shortcuts of its own.
        if event.default_prevented() || keys::in_field(&event) {
            event.stop_propagation();
        }
    };
    // During a drag, the focus can be outside the figure.
    let escape = window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" {
            session.send(Input::Cancel);
        }
    });
    on_cleanup(move || escape.remove());
    let seen = view! {
        <div class="figure-parts" class:asking=move || session.hides_result() on:keydown=pressed
            on:click=move |_| is_used.set_if_changed(true)>
            <Verdict open_other_faults=move || shows_other_faults.update(|shows| *shows = !*shows)><FenceSwitch /></Verdict>
            <Only when=move || shows_other_faults.get()><OtherFaultsDetails /></Only>
            <Rejection />
            <Only when=move || shows_palette.get()><FigurePalette /></Only>
            <div class="figure-pictures" node_ref=pictures>
                <div class="figure-timeline"><Timeline /></div>
                <Only when=move || shows_logs.get()><Logs /></Only>
                <Only when=move || shows_now.get()>
                    <section id="now" aria-label="Now"><Now shows_details=RwSignal::new(false) /></section>
                </Only>
            </div>
            <Only when=move || shows_palette.get()><div class="figure-answer"><FaultAnswer /><DropLine /></div></Only>
            <div class="controls">
                <PlaybackButtons />
                <ViewButtons />
                <EditButtons />
                <Menu id="more" label="⋯" name="More">
                    <Reset />
                    <Speed />
                </Menu>
            </div>
            <Only when=move || is_tune.get()><section id="tune" aria-label="Tune"><Tune is_open=is_tune /></section></Only>
            <div class="figure-folds" on:click=reveal_opened>
                <details class="figure-more">
                    <summary>"Steps"</summary>
                    <Only when=move || !shows_logs.get()><Logs /></Only>
                    <Steps />
                    <Only when=move || !shows_palette.get()><p><FaultAnswer /></p></Only>
                </details>
                <details id="all-events" class="figure-more">
                    <summary>"All events"</summary>
                    <p class="hint">{move || (!session.is_edited()).then(|| session.about())}</p>
                    <div id="events"><Events differs=alone /></div>
                </details>
                <details id="legend" class="figure-more"><summary>"Legend"</summary><Legend /></details>
                {app.map(|page| page_link(session, page))}
            </div>
        </div>
    };
    (
        Handles {
            session,
            playback,
            theme,
            shows_now,
            shows_logs,
            shows_palette,
            shows_tune,
            tuner,
            conclusion,
            is_used,
        },
        seen,
    )
}

/// Link that opens the figure's document on the full page.
fn page_link(session: Session, page: String) -> impl IntoView {
    let page = page.split('#').next().unwrap_or_default().to_owned();
    let href = move || {
        session.document.track();
        session.playhead.track();
        session.view.track();
        session.shows_all.track();
        session.selected_fault.track();
        format!("{page}#{}", session.link().fragment())
    };
    view! { <a id="open-app" class="link" target="_blank" rel="noopener" href=href>"Open in Fencepost"</a> }
}

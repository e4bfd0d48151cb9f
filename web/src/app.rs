//! The page's root component.

use leptos::prelude::*;
use leptos::{ev, html};

use crate::browser::{address, keys, start, storage, transfer};
use crate::panels::chapter_bar::ChapterBar;
use crate::panels::compare::Compared;
use crate::panels::editor::stay_at_blank_draft;
use crate::panels::faults::{Palette, RemoveInToolbar, SelectedFault};
use crate::panels::fence::FenceSwitch;
use crate::panels::header::Header;
use crate::panels::lesson::LessonPanel;
use crate::panels::new_scenario::NewDialog;
use crate::panels::now::NowInPlaceOfTimeline;
use crate::panels::playground::{self, AttackBands, AttackButtons, CardsBelowVerdict, GoalBar};
use crate::panels::program::ProgramButton;
use crate::panels::rejection::Rejection;
use crate::panels::saving::SaveFailure;
use crate::panels::side_panel::SidePanel;
use crate::panels::table::CellRun;
use crate::panels::transport::{EditButtons, PlaybackButtons, ViewButtons};
use crate::panels::verdict::{Verdict, VerdictButtons};
use crate::state::cell::Selection;
use crate::state::chapters::{self, Chapters};
use crate::state::compare::Compare;
use crate::state::conclusion::Conclusion;
use crate::state::fixes::FixFinder;
use crate::state::importer::Importer;
use crate::state::lesson::{Lesson, Playground};
use crate::state::locks::Locks;
use crate::state::outcomes::Outcomes;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::state::tune::Tuner;
use crate::state::zoom::Zoom;
use crate::timeline::{DropLine, MINIMAP_HEIGHT, Timeline, TimelineContext, TimelineSource};
use crate::ui::canvas::height_of;
use crate::ui::double_click;
use crate::ui::flow::Only;
use crate::ui::format::px;
use crate::ui::screen::Screen;
use crate::ui::signal::effect;
use crate::ui::terms::Definition;
use crate::ui::theme;
use crate::ui::typing::Typing;

#[component]
pub(crate) fn App() -> impl IntoView {
    match start::open_session() {
        Ok(session) => {
            let room = provide_state(session);
            connect_to_browser(session);
            start::continue_introduction(Chapters::from_context(), Playback::from_context());
            view! { <Page room /> }.into_any()
        }
        Err(problem) => {
            view! { <p class="refusal" role="alert">"Cannot load the scenario: " {problem}</p> }.into_any()
        }
    }
}

/// The space for the timelines.
#[derive(Clone, Copy)]
pub(crate) struct Room {
    /// An element as high as the space. It is hidden where the lanes have their natural height.
    probe: NodeRef<html::Div>,
    /// Height that each timeline should fill.
    height: Signal<Option<f64>>,
}

/// Creates the state of the page, and provides it to the components.
pub(crate) fn provide_state(session: Session) -> Room {
    provide_context(theme::theme());
    provide_context(Typing::default());
    provide_context(Screen::new());
    let (playback, compare, tabs) =
        (Playback::new(session, chapters::schedule), Compare::new(session), OpenTab::new(session.scope));
    let zoom = Zoom::new(session, Signal::derive(move || compare.other_run()));
    provide_context(playback);
    provide_context(compare);
    let probe = NodeRef::new();
    let whole = height_of(probe);
    let height = Memo::new(move |_| {
        let minimap = if zoom.is_zoomed_in() { MINIMAP_HEIGHT } else { 0.0 };
        whole.get().map(|whole| whole - minimap)
    })
    .into();
    let source = TimelineSource::of(session, compare.differs(|divergence| &divergence.one), height);
    let timeline = TimelineContext::new(source, session, zoom);
    let outcomes = Outcomes::new(session, zoom, timeline.timing_path());
    let selection = Selection::new(session);
    let lesson = Lesson::new(session, playback, tabs, selection);
    lesson.guide(zoom);
    playback.follow_decisive_event(lesson.is_open, zoom);
    provide_context(session);
    provide_context(zoom);
    provide_context(tabs);
    provide_context(timeline);
    provide_context(outcomes);
    provide_context(lesson);
    let playground = Playground::new(session, lesson);
    provide_context(playground);
    let chapters = Chapters::new(session, playback, lesson, playground);
    provide_context(chapters);
    // In the chapters and the playground, the user looks for damage.
    let is_search_wanted =
        Memo::new(move |_| !chapters.is_guiding.get() && !playground.is_open.get() && !is_search_off());
    provide_context(Conclusion::on_demand(session, is_search_wanted));
    provide_context(selection);
    provide_context(FixFinder::new(session, selection));
    provide_context(Locks::new(session));
    provide_context(Tuner::new(session, tabs.goal, Session::demonstrate));
    provide_context(Importer::new(session, tabs));
    Room { probe, height }
}

/// Returns true if the page was served without the search for other faults, as for most of its tests.
fn is_search_off() -> bool {
    document().document_element().is_some_and(|root| root.has_attribute("data-no-search"))
}

fn connect_to_browser(session: Session) {
    let (tabs, lesson) = (OpenTab::from_context(), Lesson::from_context());
    let (playback, zoom) = (Playback::from_context(), Zoom::from_context());
    double_click::act_once(&window());
    storage::save_changes(session, lesson);
    address::sync(session, tabs, lesson);
    effect(move || lesson.save_whether_open());
    transfer::listen(Importer::from_context());
    let selection = Selection::from_context();
    let _ = window_event_listener(ev::keydown, move |event| {
        // The run of a cell hides the timeline that plain keys act on.
        if selection.shown.read_untracked().is_none() || event.ctrl_key() || event.meta_key() {
            keys::pressed(&event, session, playback, zoom, Some(tabs));
        }
    });
    let title = Memo::new(move |_| session.document.read().scenario.title.clone());
    effect(move || document().set_title(&format!("{} · Fencepost", title.read())));
}

#[component]
fn Page(room: Room) -> impl IntoView {
    let session = Session::from_context();
    let (tabs, lesson, compare) = (OpenTab::from_context(), Lesson::from_context(), Compare::from_context());
    let is_wide = move || matches!(tabs.tab.get(), Tab::Code | Tab::Editor | Tab::Charts);
    let (playback, playground) = (Playback::from_context(), Playground::from_context());
    let is_guided = Chapters::from_context().is_guiding;
    let place = Chapters::from_context().place;
    let has_dragged = Memo::new(move |before| before == Some(&true) || session.is_held());
    let invites_drag = move || !has_dragged.get() && is_guided.get() && place.get() == Some(0);
    let revise = Callback::new(move |lines| playground::revise(session, playground, lines));
    let (finder, selection) = (FixFinder::from_context(), Selection::from_context());
    let show_cell = Callback::new(move |cell| {
        tabs.show(Tab::Safety);
        finder.select_when_finished(cell);
    });
    let is_blank = stay_at_blank_draft(session, tabs);
    let new = NewDialog::new();
    let dock = NodeRef::new();
    let dock_height = height_of(dock);
    view! {
        <button id="skip-to-safety" type="button" class="visually-hidden" hidden=move || playground.is_open.get()
            on:click=move |_| tabs.show(Tab::Safety)>"Skip to “Is it safe?”"</button>
        <Header new />
        <Rejection />
        <SaveFailure />
        <main class="page" class:teaching=move || lesson.is_open.get() && !lesson.is_brief() class:asking=move || session.hides_result() class:wide=is_wide
            class:playing=playback.is_running class:intro=playback.is_introduction class:invites-drag=invites_drag class:trying=move || session.is_trying_fault()
            prop:style=move || format!("--dock-height:{}", px(dock_height.get().unwrap_or_default()))
            class:blank=is_blank
            class:showing-cell=move || selection.shown.read().is_some()
            class:comparing=move || compare.is_open() class:own=move || session.choice.read().story.is_empty()>
            <Only when=move || is_guided.get()><ChapterBar /></Only>
            <GoalBar new />
            <LessonPanel />
            <Verdict revise is_guided show_cell open_other_faults=move || tabs.show(Tab::Safety)>
                <VerdictButtons />
                <AttackButtons />
                <Only when=move || !playground.is_open.get() || playground.offers_fence()>
                    <FenceSwitch raises_first=playground.is_open />
                </Only>
            </Verdict>
            <CellRun />
            <CardsBelowVerdict />
            <div class="dock" node_ref=dock>
                <Palette />
                <div class="controls"><PlaybackButtons /><EditButtons /><RemoveInToolbar /></div>
            </div>
            <div class="timelines">
                <div class="room" node_ref=room.probe></div>
                <Timeline />
                <NowInPlaceOfTimeline />
            </div>
            <Only when=move || playground.is_judged.get() && !compare.is_open()><AttackBands /></Only>
            <Only when=move || compare.is_open()><Compared height=room.height /></Only>
            <div class="selected"><SelectedFault /><ProgramButton /><ViewButtons /><DropLine /></div>
            <SidePanel differs=compare.differs(|divergence| &divergence.one) />
        </main>
        <Definition />
    }
}

//! The timeline: a canvas, and HTML elements over it for text and controls.

mod band_canvas;
mod canvas;
mod captions;
mod clock_readout;
mod drag;
mod drag_edits;
mod drop;
mod faults;
mod glide;
mod highlight;
mod layers;
mod layouts;
mod left_out;
mod lesson_subject;
mod log_marks;
mod minimap;
mod offsets;
mod outcomes;
mod pick_up;
mod pinned_store;
mod playhead;
mod thumbnail;
mod timing_controls;
mod tip;
mod touches;

pub(crate) use band_canvas::{BandPicture, band_canvas};
pub(crate) use drop::DropLine;
pub(crate) use log_marks::log_marks;
pub(crate) use thumbnail::Thumbnail;
pub(crate) use timing_controls::lease_durations;

use kernel::{ProcessId, RecordId, SimTime};
use leptos::html;
use leptos::prelude::*;
use scenario::Run;
use scenario::listing::Visit;
use timeline::{CausalCone, FlightPath, Hue, Layout, Point, Scale, Scene, describe_receipts};
use web_sys::{MouseEvent, PointerEvent, WheelEvent};

use self::layouts::Layouts;
use crate::state::bands::{Bands, searched};
use crate::state::compare::Compare;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::state::zoom::Zoom;
use crate::ui::canvas::width_of;
use crate::ui::focus::focus_next_frame;
use crate::ui::format::px;
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, mirrored};

/// Height of the minimap with its margin.
pub(crate) const MINIMAP_HEIGHT: f64 = minimap::HEIGHT + 4.0;

/// State that the parts of a timeline share.
#[derive(Clone, Copy)]
pub(crate) struct TimelineContext {
    session: Session,
    root: NodeRef<html::Div>,
    run: Memo<Shared<Run>>,
    layout: Memo<Shared<Layout>>,
    /// The same two with the latest move of a drag: see [`Self::live`].
    live_run: Memo<Shared<Run>>,
    live_layout: Memo<Shared<Layout>>,
    /// False for the compared run, and for that of a cell.
    is_main: bool,
    /// Arrow of the write that is on its way during a playback.
    flight_path: Memo<Option<FlightPath>>,
    /// Index of the write whose result the picture leaves out until it has landed.
    falling_write: Memo<Option<usize>>,
    /// Possible causes and effects of the selected event.
    cone: Memo<Option<Shared<CausalCone>>>,
    differs: Memo<Vec<usize>>,
    hover: RwSignal<Hover>,
    /// The place at which a drag has ended, until the pointer leaves it. A tooltip would cover the result.
    released_at: RwSignal<Option<Point>>,
    /// The focused duration of a lease.
    focused_timing: RwSignal<Option<timing_controls::FocusedTiming>>,
    layouts: Layouts,
    /// The bands of the fault that is picked up.
    drop_bands: RwSignal<Bands>,
    /// True while the store's lane is off the screen.
    pins_store: RwSignal<bool>,
    /// Times at the line of a program that is pointed at.
    highlighted: RwSignal<Vec<Visit>>,
}

/// Contents of a timeline.
pub(crate) struct TimelineSource {
    pub(crate) run: Memo<Shared<Run>>,
    /// The selected record.
    pub(crate) focused_event: Memo<Option<RecordId>>,
    /// Events that the compared run does not have.
    pub(crate) differs: Memo<Vec<usize>>,
    /// Height that the lanes should fill; `None` for their natural height.
    pub(crate) height: Signal<Option<f64>>,
    /// True if a gesture on it can edit the session's document.
    pub(crate) is_main: bool,
}

impl TimelineSource {
    /// Returns the session's run.
    pub(crate) fn of(session: Session, differs: Memo<Vec<usize>>, height: Signal<Option<f64>>) -> Self {
        Self { run: session.run, focused_event: session.focused_event, differs, height, is_main: true }
    }
}

impl TimelineContext {
    pub(crate) fn new(source: TimelineSource, session: Session, zoom: Zoom) -> Self {
        let TimelineSource { run, focused_event, differs, height, is_main } = source;
        let root = NodeRef::<html::Div>::new();
        let focused_timing = RwSignal::new(None::<timing_controls::FocusedTiming>);
        let needs_handles =
            Memo::new(move |_| focused_timing.read().as_ref().is_some_and(|timing| timing.is_detail()));
        let playback = Playback::from_context();
        let layouts =
            Layouts::new(session, zoom, run, layouts::options(width_of(root), height), needs_handles);
        let layout = Memo::new(move |_| layouts.of(&run.get(), playback.shown_until.get()));
        let live_run = if is_main { session.live_run } else { run };
        let live_layout = Memo::new(move |_| {
            let live = live_run.get();
            if live == run.get() { layout.get() } else { layouts.of(&live, playback.shown_until.get()) }
        });
        let flying = Memo::new(move |_| playback.flight().map(|flight| flight.write));
        let flight_path = Memo::new(move |_| {
            if !is_main {
                return None;
            }
            // The picture has the write only once it has arrived.
            let write = flying.get()?;
            FlightPath::of(&run.get(), &layouts.of(&run.get(), None), write)
        });
        let cone = Memo::new(move |_| {
            let record = focused_event.get()?;
            layout.with(|layout| run.with(|run| timeline::cone(run, layout, record).map(Shared::new)))
        });
        let band_task = Memo::new(move |_| {
            let new_fault = if is_main { session.new_fault()? } else { return None };
            pick_up::band_task(session, &new_fault, layout.read().scale)
        });
        Self {
            session,
            root,
            run,
            layout,
            live_run,
            live_layout,
            is_main,
            flight_path,
            falling_write: Memo::new(move |_| flight_path.get().and(playback.falling_write())),
            cone,
            differs,
            hover: RwSignal::default(),
            released_at: RwSignal::new(None),
            focused_timing,
            layouts,
            drop_bands: searched(session, band_task),
            pins_store: RwSignal::new(false),
            highlighted: RwSignal::default(),
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the context for a part that follows every move of a drag. The others wait until the pointer rests.
    fn live(self) -> Self {
        Self { run: self.live_run, layout: self.live_layout, ..self }
    }

    /// Returns the colour of a process.
    pub(crate) fn hue(self, process: ProcessId) -> Hue {
        self.layout.with(|layout| layout.hues.get(process.index()).copied().unwrap_or(Hue::Plain))
    }

    /// Returns the width of the picture, and its axis.
    pub(crate) fn axis(self) -> (f64, Scale) {
        let layout = self.layout.read();
        (layout.options.width, layout.scale)
    }

    /// Moves the focus to the slider of a fault, as soon as it exists.
    pub(crate) fn focus_fault(self, id: &str) {
        focus_next_frame(self.root, format!("[data-fault='{id}']"));
    }

    /// Gives the focus to the playhead, for a control that is about to disappear.
    pub(crate) fn focus_playhead(self) {
        focus_next_frame(self.root, ".playhead-handle".to_owned());
    }
}

/// The element under the pointer.
#[derive(Clone, Default, PartialEq)]
struct Hover {
    /// Id of a fault.
    fault: Option<String>,
    /// Index of a mark in the layout.
    mark: Option<usize>,
    /// Index of a lease handle in the layout.
    handle: Option<usize>,
    /// Lane and instant, if the pointer is over an empty part of a lane.
    at: Option<(usize, SimTime)>,
    /// Position, if the pointer is over a message, or over nothing that it can drag or click.
    point: Option<Point>,
    /// CSS cursor.
    cursor: &'static str,
}

/// The timeline of the [`TimelineContext`] in context.
#[component]
pub(crate) fn Timeline() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let zoom = Zoom::from_context();
    let (root, layout, main) = (ctx.root, ctx.layout, ctx.is_main);
    let tabs = use_context::<OpenTab>();
    let pointer_handler = drag::PointerHandler::new(session, ctx, zoom, tabs);
    let [down, moved, up, cancel] = drag::HANDLERS.map(|handle| {
        let pointer_handler = pointer_handler.clone();
        move |event: PointerEvent| handle(&pointer_handler, &event)
    });
    let keep_focus = move |event: MouseEvent| pointer_handler.keep_focus(&event);
    let wheel = move |event: WheelEvent| touches::wheel(ctx, zoom, &event);
    let is_on_page = tabs.is_some();
    let height = move || px(layout.with(|layout| layout.height));
    let cursor = move || ctx.hover.with(|hover| hover.cursor.to_string());
    let receipts =
        move || describe_receipts(&Scene { until: session.hidden_after.get(), ..Scene::of(&ctx.run.read()) });
    let is_moving = mirrored(move || main && session.live_run.get() != session.rested_run());
    view! {
        <section class="timeline" aria-label=if main { "Timeline" } else { "Timeline of the comparison" }>
            <p class="receipts visually-hidden">{receipts}</p>
            <div
                class="stage"
                class:moving=is_moving
                class:held=move || session.is_held()
                class:gliding=ctx.layouts.is_gliding
                class:falling=move || ctx.falling_write.get().is_some()
                node_ref=root
                style:height=height
                style:cursor=cursor
                on:pointerdown=down
                on:pointermove=moved
                on:pointerup=up
                on:pointercancel=cancel
                on:mousedown=keep_focus
                on:wheel=wheel
                on:pointerleave=move |_: PointerEvent| {
                    ctx.hover.set_if_changed(Hover::default());
                    session.pointed_step.set_if_changed(None);
                }
            >
                <canvas::Picture />
                <captions::Captions />
                <faults::Faults />
                {main.then(|| view! { <offsets::Offsets /> })}
                {main.then(|| view! { <outcomes::OutcomeBand /> })}
                {main.then(|| view! { <timing_controls::TimingControls /> })}
                {main.then(|| view! { <log_marks::LogMarks /> })}
                {main.then(|| view! { <lesson_subject::LessonSubject /> })}
                <playhead::Playhead />
                <left_out::LeftOut />
                {main.then(|| view! { <drop::DropTarget /> })}
                <highlight::Highlight />
                {is_on_page.then(|| view! { <pinned_store::PinnedStore /> })}
                {use_context::<Compare>().map(|compare| first_difference(ctx, compare))}
                <clock_readout::ClockReadout />
                <tip::Tip />
            </div>
            {main.then(|| view! { <minimap::Minimap /> })}
        </section>
    }
}

/// A line at the first difference from the compared run.
fn first_difference(ctx: TimelineContext, compare: Compare) -> impl IntoView {
    let at = Memo::new(move |_| compare.first_difference());
    let style = move || {
        at.get().map_or_else(String::new, |at| {
            format!("left:{}", px(ctx.layout.with(|layout| layout.scale.x(at))))
        })
    };
    let is_out_of_view = move || {
        at.get().is_none_or(|at| ctx.layout.with(|layout| at < layout.scale.from() || at > layout.scale.to()))
    };
    view! { <div class="first-difference" aria-hidden="true" hidden=is_out_of_view prop:style=style></div> }
}

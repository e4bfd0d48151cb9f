//! Lays out the runs of one timeline. Each layout has the lanes and rows of the previous one, until the user asks for others.

use explore::FaultDrop;
use kernel::{ProcessId, SimTime};
use leptos::prelude::*;
use scenario::{Focus, Run};
use timeline::{Arrangement, Captions, Detail, Layout, Options, Rect, Scene, layout_like};

use super::fault_named;
use super::pick_up::Picked;
use crate::state::compare::Compare;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::measure::measure;
use crate::ui::palette;
use crate::ui::shared::Shared;

/// Width of the captions' column in a comparison, and the smallest width of a timeline that has room for it.
const NARROW_CAPTIONS: f64 = 104.0;
const BESIDE_MIN: f64 = 400.0;

/// Inputs of an arrangement. If one of them changes, the lanes are arranged again.
#[derive(Clone, Copy, PartialEq)]
struct Occasion {
    /// See [`Zoom::choices`].
    choices: u32,
    detail: Detail,
    /// Options without a view.
    options: Options,
}

#[derive(Default)]
struct Previous {
    occasion: Option<Occasion>,
    arrangement: Arrangement,
    /// The same with room for the fault that is picked up.
    with_room: Option<Arrangement>,
    /// Height that the lanes fill.
    height: Option<f64>,
}

#[derive(Clone, Copy)]
pub(super) struct Layouts {
    session: Session,
    zoom: Zoom,
    /// False for a compared run.
    is_main: bool,
    occasion: Memo<Occasion>,
    previous: StoredValue<Previous>,
    picked: RwSignal<Option<Shared<Picked>>>,
}

impl Layouts {
    /// The layouts have every detail while they `need_handles`.
    pub(super) fn new(
        session: Session,
        zoom: Zoom,
        is_main: bool,
        width: RwSignal<f64>,
        height: Signal<Option<f64>>,
        need_handles: Memo<bool>,
        picked: RwSignal<Option<Shared<Picked>>>,
    ) -> Self {
        let (type_scale, compare) = (palette::type_scale(), use_context::<Compare>());
        let occasion = Memo::new(move |_| {
            let mut options = Options { type_scale, height: height.get(), ..Options::for_width(width.get()) };
            // Two runs side by side have no height for captions above their lanes.
            if options.captions == Captions::Above
                && options.width >= BESIDE_MIN
                && options.height.is_some()
                && compare.is_some_and(Compare::is_open)
            {
                options.captions = Captions::Beside(NARROW_CAPTIONS);
            }
            let detail = if need_handles.get() { Detail::All } else { zoom.frame.read().detail };
            Occasion { choices: zoom.choices.get(), detail, options }
        });
        Self { session, zoom, is_main, occasion, previous: StoredValue::default(), picked }
    }

    /// Keeps the room of the fault that is picked up for the next layouts.
    pub(super) fn keep_room(self) {
        let mut previous = self.previous.write_value();
        if let Some(with_room) = previous.with_room.take() {
            previous.arrangement = with_room;
        }
    }

    /// Returns the place for the band of a fault in the latest layout.
    pub(super) fn band_of_fault(self, layout: &Layout, id: &str) -> Option<Rect> {
        self.previous.read_value().arrangement.band_of_fault(layout, id)
    }

    /// Returns the layout of a run without its events after `until`.
    pub(super) fn of(self, run: &Run, until: Option<SimTime>) -> Shared<Layout> {
        let Self { session, zoom, is_main, .. } = self;
        let (occasion, frame) = (self.occasion.get(), zoom.frame.get());
        let frame = if is_main { frame } else { frame.for_compared(&session.run.read(), run) };
        let mut no_steps = Focus::default();
        no_steps.tone = run.focus.tone;
        let scene = Scene {
            focus: Some(if is_main { &run.focus } else { &no_steps }),
            detail: occasion.detail,
            until: session.hidden_after.get().into_iter().chain(until).min(),
            ..Scene::framed(run, &frame)
        };
        let selected = session.selected_fault.get().and_then(|id| fault_named(&run.topology, &id));
        let lay_out = |previous: &Arrangement, height: Option<f64>| {
            let options = Options { view: Some(frame.view), height, ..occasion.options };
            measure("layout", || layout_like(previous, &scene, &options, selected))
        };
        let mut previous = std::mem::take(&mut *self.previous.write_value());
        let is_new = previous.occasion != Some(occasion);
        if is_new {
            previous.arrangement = Arrangement::with_bands();
            previous.height = occasion.options.height;
        }
        let (mut layout, mut arrangement) = lay_out(&previous.arrangement, previous.height);
        // A layout folds servers for which it has no room. The user's wish to see them wins.
        let folds_servers = layout.folds.iter().any(|fold| fold.is_of_servers && !fold.folded.is_empty());
        if is_new && folds_servers && zoom.shows_servers() {
            previous.height = None;
            (layout, arrangement) = lay_out(&previous.arrangement, None);
        }
        let mut with_room = None;
        if let Some(picked) = self.picked.get().filter(|picked| picked.base.scenario == run.scenario) {
            let targets: Vec<ProcessId> = picked.lanes.iter().map(FaultDrop::process).collect();
            let make_room = |of: &Arrangement| {
                lay_out(&of.with_room(&run.topology, picked.lanes[0].kind(), &targets), previous.height)
            };
            // A lane that was folded can bring faults of its own, whose rows are known only then.
            let (_, unfolded) = make_room(&arrangement);
            let (roomy_layout, roomy) = make_room(&unfolded);
            (layout, with_room) = (roomy_layout, Some(roomy));
        }
        self.previous.set_value(Previous {
            occasion: Some(occasion),
            arrangement,
            with_room,
            height: previous.height,
        });
        Shared::new(layout)
    }
}

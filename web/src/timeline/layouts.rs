//! Lays out the runs of one timeline. Each layout has the lanes and rows of the previous one, until the user asks for others.

use kernel::SimTime;
use leptos::prelude::*;
use scenario::{Focus, Run};
use timeline::{Arrangement, Captions, Detail, Layout, Options, Scene, layout_like};

use super::fault_named;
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
        Self { session, zoom, is_main, occasion, previous: StoredValue::default() }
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
            let (layout, arrangement) =
                measure("layout", || layout_like(previous, &scene, &options, selected));
            self.previous.set_value(Previous { occasion: Some(occasion), arrangement, height });
            Shared::new(layout)
        };
        let previous = std::mem::take(&mut *self.previous.write_value());
        if previous.occasion == Some(occasion) {
            return lay_out(&previous.arrangement, previous.height);
        }
        let layout = lay_out(&Arrangement::default(), occasion.options.height);
        // A layout folds servers for which it has no room. The user's wish to see them wins.
        let folds_servers = layout.folds.iter().any(|fold| fold.is_of_servers && !fold.folded.is_empty());
        if folds_servers && zoom.shows_servers() { lay_out(&Arrangement::default(), None) } else { layout }
    }
}

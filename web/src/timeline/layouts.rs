//! Lays out the runs of one timeline. While the user holds something, the axis and the lanes stay. At rest, they glide to
//! those of the new run.

use kernel::SimTime;
use leptos::prelude::*;
use scenario::{Focus, Group, Run};
use timeline::{Captions, Detail, Frame, Geometry, Layout, Options, Scene, layout_of_run_in};

use super::glide::Glide;
use crate::state::compare::Compare;
use crate::state::fault_info::fault_named;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::measure::measure;
use crate::ui::palette;
use crate::ui::shared::Shared;
use crate::ui::signal::effect;
use crate::ui::timer::now;

/// Width of the captions' column in a comparison, and the smallest width of a timeline that has room for it.
const NARROW_CAPTIONS: f64 = 104.0;
const BESIDE_MIN: f64 = 400.0;

/// If one of these changes, the geometry changes at once, even in the user's hand.
#[derive(Clone, PartialEq)]
struct Occasion {
    /// See [`Zoom::choices`].
    choices: u32,
    detail: Detail,
    width: f64,
    /// The group of each process, and the number of locks.
    groups: Vec<Group>,
    locks: usize,
}

#[derive(Clone, PartialEq)]
struct Latest {
    occasion: Occasion,
    /// Height that the lanes should fill.
    height: Option<f64>,
    glide: Glide,
}

/// Turns the runs of a timeline into scenes.
#[derive(Clone, Copy)]
struct Scenes {
    session: Session,
    /// False for a compared run.
    is_main: bool,
    frame: Memo<Frame>,
}

impl Scenes {
    fn with<R>(self, run: &Run, read: impl FnOnce(Scene<'_>) -> R) -> R {
        let (frame, mut no_steps) = (self.frame.get(), Focus::default());
        no_steps.tone = run.focus.tone;
        read(Scene {
            focus: Some(if self.is_main { &run.focus } else { &no_steps }),
            ..Scene::framed(run, &frame)
        })
    }

    fn geometry_at_rest(self, run: &Run, options: Options, zoom: Zoom) -> Shared<Geometry> {
        let options = Options { view: Some(self.frame.read().view), ..options };
        let selected = self.session.selected_fault.get().and_then(|id| fault_named(&run.topology, &id));
        let of = |options: &Options| self.with(run, |scene| Geometry::of_run(run, &scene, options, selected));
        let geometry = of(&options);
        // Lanes for which there is no room are folded. The user's wish to see them wins.
        if run.topology.members.iter().any(|member| geometry.folds(member) && zoom.has_unfolded(member.group))
        {
            return Shared::new(of(&Options { height: None, ..options }));
        }
        Shared::new(geometry)
    }
}

#[derive(Clone, Copy)]
pub(super) struct Layouts {
    scenes: Scenes,
    geometry: Memo<Shared<Geometry>>,
    pub(super) is_gliding: Memo<bool>,
}

impl Layouts {
    /// The layouts have every detail while they `need_handles`.
    pub(super) fn new(
        session: Session,
        zoom: Zoom,
        run: Memo<Shared<Run>>,
        options: Memo<Options>,
        need_handles: Memo<bool>,
    ) -> Self {
        let is_main = run == session.run;
        let frame = Memo::new(move |_| {
            let mut frame = zoom.frame.get();
            if need_handles.get() {
                frame.detail = Detail::All;
            }
            if is_main { frame } else { frame.for_compared(&session.run.get(), &run.get()) }
        });
        let scenes = Scenes { session, is_main, frame };
        // The time of the latest frame of a glide.
        let clock = RwSignal::new(0.0);
        let latest = Memo::new(move |last: Option<&Latest>| {
            let (run, options, shown_ms) = (run.get(), options.get(), clock.get_untracked());
            let occasion = Occasion {
                choices: zoom.choices.get(),
                detail: frame.read().detail,
                width: options.width,
                groups: run.topology.members.iter().map(|member| member.group).collect(),
                locks: run.terms.locks.len(),
            };
            let at_rest = || scenes.geometry_at_rest(&run, options, zoom);
            let is_resized = |last: &Latest| last.height != options.height && last.glide.is_over(shown_ms);
            let glide = match last.filter(|last| last.occasion == occasion) {
                Some(last) if session.is_held() => Glide::still(last.glide.at(shown_ms)),
                Some(last) if !is_resized(last) => last.glide.on_to(at_rest(), shown_ms),
                Some(_) | None => Glide::still(at_rest()),
            };
            Latest { occasion, height: options.height, glide }
        });
        let is_gliding = Memo::new(move |_| !latest.read().glide.is_over(clock.get()));
        effect(move || {
            clock.track();
            if is_gliding.get() {
                request_animation_frame(move || _ = clock.try_set(now()));
            }
        });
        Self { scenes, geometry: Memo::new(move |_| latest.read().glide.at(clock.get())), is_gliding }
    }

    /// Returns the layout of a run without its events after `until`.
    pub(super) fn of(self, run: &Run, until: Option<SimTime>) -> Shared<Layout> {
        let (session, geometry) = (self.scenes.session, self.geometry.get());
        let until = session.hidden_after.get().into_iter().chain(until).min();
        let mut layout = self.scenes.with(run, |scene| {
            measure("layout", || layout_of_run_in(&geometry, run, &Scene { until, ..scene }))
        });
        // The list of the steps does not follow each move, so their numbers would point to other sentences.
        if session.is_dragging() {
            layout.steps.clear();
        }
        Shared::new(layout)
    }
}

/// Returns the options of a timeline of this size, without a view.
pub(super) fn options(width: RwSignal<f64>, height: Signal<Option<f64>>) -> Memo<Options> {
    let (type_scale, compare) = (palette::type_scale(), use_context::<Compare>());
    Memo::new(move |_| {
        let mut options = Options { type_scale, height: height.get(), ..Options::for_width(width.get()) };
        // Two runs side by side have no height for captions above their lanes.
        if options.captions == Captions::Above
            && options.width >= BESIDE_MIN
            && options.height.is_some()
            && compare.is_some_and(Compare::is_open)
        {
            options.captions = Captions::Beside(NARROW_CAPTIONS);
        }
        options
    })
}

//! Sliders for the durations of leases, for keyboards and assistive technology. The focused slider
//! shows a handle, which can be dragged by touch.

use document::Path;
use document::model::{Client, Scenario};
use editor::Move;
use kernel::Span;
use leptos::ev;
use leptos::prelude::*;
use timeline::{Rect, Timing, TimingDrag, TimingHandle};
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlElement, PointerEvent};

use super::TimelineContext;
use super::faults::arrow;
use super::outcomes::DESCRIPTION;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::ui::focus::focus_in;
use crate::ui::format::{millis, rect_style, slider_length};

/// Minimum size of a slider in pixels.
const MIN_SIZE: f64 = 24.0;

/// A duration in the document: lease, margin or renewal interval.
#[derive(Clone, PartialEq)]
struct Length {
    timing: Timing,
    /// Worker with this duration. All workers share the lease duration; then it is the first
    /// worker.
    worker: String,
}

/// The focused duration, at one of its handles on the timeline.
#[derive(Clone, PartialEq)]
pub(super) struct FocusedTiming {
    length: Length,
    /// Number of the handle, counted from the beginning of the run.
    nth: usize,
    /// False once it has been dragged.
    pub(super) has_tip: bool,
}

impl FocusedTiming {
    fn new(length: Length, nth: usize) -> Self {
        Self { length, nth, has_tip: true }
    }

    /// Returns true if the picture has the handles of this duration only with every detail.
    pub(super) fn is_detail(&self) -> bool {
        self.length.timing != Timing::Ttl
    }
}

impl Length {
    /// Lists the durations of a document.
    fn all(scenario: &Scenario) -> Vec<Self> {
        let of = |timing: Timing, worker: &str| Self { timing, worker: worker.to_string() };
        let first = scenario.worker.first().map(|worker| of(Timing::Ttl, &worker.name));
        let own = scenario.worker.iter().flat_map(|worker| {
            let renews = Client::of(scenario, worker).renews;
            [Some(of(Timing::Margin, &worker.name)), renews.then(|| of(Timing::Interval, &worker.name))]
        });
        let own = own.flatten().filter(|_| !scenario.lock.never_expires());
        first.into_iter().chain(own).filter(|length| length.timing_drag(scenario).is_some()).collect()
    }

    fn timing_drag(&self, scenario: &Scenario) -> Option<TimingDrag> {
        TimingDrag::of(scenario, self.timing, &self.worker)
    }

    fn name(&self) -> String {
        match self.timing {
            Timing::Ttl => "Lease duration".to_string(),
            Timing::Margin => format!("Margin of {}", self.worker),
            Timing::Interval => format!("Renewal interval of {}", self.worker),
        }
    }
}

/// Returns the durations of leases: the path, the name and the current value of each.
pub(crate) fn lease_durations(scenario: &Scenario) -> Vec<(Path, String, Span)> {
    let describe =
        |length: &Length| length.timing_drag(scenario).map(|drag| (drag.path, length.name(), drag.length));
    Length::all(scenario).iter().filter_map(describe).collect()
}

impl TimelineContext {
    /// Returns the handles of a duration, in order of time, as indices in the layout.
    fn grips_of(self, length: &Length) -> Vec<usize> {
        self.layout.with(|layout| {
            self.run.with(|run| {
                let is_of = |handle: &TimingHandle| {
                    let lane = layout.lanes.get(handle.lane);
                    handle.timing == length.timing
                        && (length.timing == Timing::Ttl
                            || lane.is_some_and(|lane| run.name(lane.process) == length.worker))
                };
                let timing_handles = layout.timing_handles.iter().enumerate();
                timing_handles.filter(|(_, handle)| is_of(handle)).map(|(place, _)| place).collect()
            })
        })
    }

    /// Returns the focused handle, or the last one if the layout has fewer handles now.
    pub(super) fn grip_of(self, focused_timing: &FocusedTiming) -> Option<usize> {
        let places = self.grips_of(&focused_timing.length);
        places.get(focused_timing.nth).or(places.last()).copied()
    }

    /// Returns the handle of the focused duration.
    pub(super) fn focused_handle(self) -> Option<usize> {
        self.focused_timing.with(|focused_timing| self.grip_of(focused_timing.as_ref()?))
    }

    /// Returns the name of the focused duration.
    pub(super) fn timing_name(self) -> Option<String> {
        self.focused_timing.with(|focused_timing| Some(focused_timing.as_ref()?.length.name()))
    }

    /// Returns the path of the focused duration.
    pub(crate) fn timing_path(self) -> Memo<Option<Path>> {
        Memo::new(move |_| Some(self.focused_duration()?.path))
    }

    pub(super) fn focused_duration(self) -> Option<TimingDrag> {
        self.focused_timing.get()?.length.timing_drag(&self.run.read().scenario)
    }

    /// Shows the outcomes of the duration with this path, if the timeline has a handle for it.
    pub(crate) fn focus_timing(self, path: Option<Path>) {
        let all = self.run.with_untracked(|run| {
            let path_of = |length: &Length| length.timing_drag(&run.scenario).map(|drag| drag.path);
            Length::all(&run.scenario).into_iter().find(|length| path.is_some() && path_of(length) == path)
        });
        self.focused_timing.set(all.map(|length| FocusedTiming::new(length, 0)));
    }

    /// Returns the handle under a pressed pointer.
    pub(super) fn held(self, event: &PointerEvent) -> Option<usize> {
        let target: HtmlElement = event.target()?.dyn_into().ok()?;
        target.dataset().get("length")?;
        self.focused_handle()
    }

    /// Focuses the slider of a handle.
    pub(super) fn choose(self, handle: usize) {
        let all = self.run.with_untracked(|run| Length::all(&run.scenario));
        let found = all.into_iter().find_map(|length| {
            let nth = self.grips_of(&length).iter().position(|place| *place == handle)?;
            Some(FocusedTiming::new(length, nth))
        });
        let path = self.timing_drag_of(handle).map(|timing_drag| timing_drag.path);
        let (Some(focused_timing), Some(path), Some(root)) = (found, path, self.root.get_untracked()) else {
            return;
        };
        self.focused_timing.set(Some(focused_timing));
        focus_in(&root, &format!("[data-length='{path}']"));
    }
}

#[component]
pub(super) fn TimingControls() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let all = Memo::new(move |_| ctx.run.with(|run| Length::all(&run.scenario)));
    view! {
        <div role="group" aria-label="Leases: arrow keys change a duration">
            <For each=move || all.get() key=|length| (length.name(), length.worker.clone()) let:of_lease><TimingSlider of_lease /></For>
        </div>
    }
}

#[component]
fn TimingSlider(of_lease: Length) -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let name = of_lease.name();
    // The page has fields for the others, under Tune and Setup.
    let is_tab_stop = of_lease.timing == Timing::Ttl || use_context::<OpenTab>().is_none();
    let own = StoredValue::new(of_lease);
    let first_handle = move || FocusedTiming::new(own.get_value(), 0);
    let focused = move || ctx.focused_timing.get().filter(|focused| focused.length == *own.read_value());
    let is_chosen = move || focused().is_some();
    let shown = move || if is_chosen() { ctx.live() } else { ctx };
    let timing_drag = Memo::new(move |_| own.read_value().timing_drag(&shown().run.read().scenario));
    let of = move |read: fn(&TimingDrag) -> String| move || timing_drag.read().as_ref().map(read);
    let place = Memo::new(move |last: Option<&String>| {
        let ctx = shown();
        let handle = ctx.grip_of(&focused().unwrap_or_else(first_handle));
        let style = handle.and_then(|place| ctx.layout.read().timing_handles.get(place).map(style));
        // The focused slider keeps its last position while the layout has no handle for it.
        style.or_else(|| last.filter(|_| is_chosen()).cloned()).unwrap_or_else(|| HIDDEN.to_owned())
    });
    let key = move |event: ev::KeyboardEvent| {
        let Some(micros) = arrow(&event) else { return };
        if let Some(timing_drag) = timing_drag.get_untracked() {
            session.move_by_key(Move::set(timing_drag.by(micros, Span::from_millis(100))));
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let focus = move |_: ev::FocusEvent| {
        if !is_chosen() {
            ctx.focused_timing.set(Some(first_handle()));
        }
    };
    let blur = move |_: ev::FocusEvent| {
        if is_chosen() {
            ctx.focused_timing.set(None);
        }
    };
    let most = move || {
        let horizon = ctx.run.with(|run| millis(run.horizon()));
        timing_drag
            .with(|timing_drag| {
                timing_drag.as_ref().map_or(horizon, |timing_drag| horizon.max(in_millis(timing_drag)))
            })
            .to_string()
    };
    view! {
        <div
            class="length"
            role="slider"
            tabindex=if is_tab_stop { "0" } else { "-1" }
            data-length=of(|timing_drag| timing_drag.path.to_string())
            aria-label=name
            aria-valuemin="0"
            aria-valuemax=most
            aria-valuenow=of(|timing_drag| in_millis(timing_drag).to_string())
            aria-valuetext=of(|timing_drag| slider_length(timing_drag.length))
            aria-describedby=move || is_chosen().then_some(DESCRIPTION)
            prop:style=place
            on:keydown=key
            on:focus=focus
            on:blur=blur
        ></div>
    }
}

fn in_millis(timing_drag: &TimingDrag) -> u64 {
    timing_drag.length.as_micros() / 1_000
}

const HIDDEN: &str = "display:none";

fn style(handle: &TimingHandle) -> String {
    let TimingHandle { x, top, bottom, .. } = *handle;
    rect_style(Rect { x, y: top, w: 0.0, h: bottom - top }.at_least(MIN_SIZE))
}

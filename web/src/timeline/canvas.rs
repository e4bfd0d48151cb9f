//! The timeline's two canvases: one below the playhead, and one above it for marks and text.

use std::cell::RefCell;

use leptos::prelude::*;
use scenario::Topology;
use timeline::paint::{self, Accent, Curtain};
use timeline::{CausalCone, Flight, FlightPath, Layout, MessageArrow, Rect};

use super::layers::{Canvases, Layers};
use super::{TimelineContext, pinned_store};
use crate::state::fault_info::fault_named;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::canvas::paint_on_change;
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::format::fixed_seconds;
use crate::ui::measure::measure;
use crate::ui::palette::Palette;
use crate::ui::shared::Shared;

/// Parts of the picture to highlight.
#[derive(Clone, Default, PartialEq)]
struct Highlights {
    /// Id of a fault.
    fault: Option<String>,
    /// Index of a mark.
    mark: Option<usize>,
    /// Marks of events that the compared run does not have.
    differs: Vec<usize>,
    /// Possible causes and effects of the selected event.
    cone: Option<Shared<CausalCone>>,
    /// Messages that are on their way during a playback.
    messages: Option<Shared<Vec<MessageArrow>>>,
    curtain: Option<Curtain>,
    flight: Option<(FlightPath, Flight)>,
    /// Ticks of the axis under the playhead's handle.
    covered_ticks: Vec<usize>,
    /// Place of the magnified interval's label, if the handle would cover it.
    moved_label: Option<Rect>,
    /// The badge of a step, or the subject of a lesson.
    spot: Option<Rect>,
}

impl Highlights {
    /// Leaves out the highlights that belong to the events of one run.
    fn for_any_run(self) -> Self {
        let Self { fault, curtain, covered_ticks, moved_label, .. } = self;
        Self { fault, curtain, covered_ticks, moved_label, ..Self::default() }
    }

    /// Resolves the fault's id in a run.
    fn of(&self, topology: &Topology) -> Accent<'_> {
        Accent {
            fault: self.fault.as_ref().and_then(|id| fault_named(topology, id)),
            mark: self.mark,
            differs: &self.differs,
            cone: self.cone.as_deref(),
            messages: self.messages.as_deref().map_or(&[], Vec::as_slice),
            curtain: self.curtain,
            covered_ticks: &self.covered_ticks,
        }
    }
}

/// Both canvases.
#[component]
pub(super) fn Picture() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let palette = Palette::current();
    let playback = Playback::from_context();
    let playing = Memo::new(move |_| playback.is_at_speed());
    // A picture with its own arrows reveals them as the curtain moves.
    let all_messages = Memo::new(move |_| {
        let needs_lines = playing.get() && !ctx.layout.read().shows_messages();
        needs_lines.then(|| Shared::new(timeline::messages(&ctx.run.read(), &ctx.layout.read())))
    });
    let messages = Memo::new(move |_| {
        let all = all_messages.get()?;
        Some(Shared::new(timeline::in_flight(&all, ctx.layout.read().scale.x_within(session.at()))))
    });
    let curtain = move || {
        // After the last step, the curtain would hide the store's decision.
        let follows_playhead = playing.get() || playback.shown_until.get().is_some();
        let end = follows_playhead.then(|| session.at()).or(session.hidden_after.get())?;
        Some(Curtain::after(&ctx.layout.read(), end))
    };
    let spot = move || {
        let (layout, step) = (ctx.layout.read(), session.pointed_step.get());
        let badge = layout.steps.iter().find(|badge| Some(badge.step) == step).map(|badge| badge.area());
        badge.or_else(|| {
            let (process, at) = session.lesson_subject.get()?;
            if !ctx.is_main || session.is_edited() {
                return None;
            }
            layout.spot(&ctx.run.read().topology, process, at)
        })
    };
    let half_handle = move |layout: &Layout| {
        let of_text = (4.0 * fixed_seconds(session.at()).len() as f64 + 8.0).max(36.0);
        layout.options.type_scale * if layout.starts.is_some() { 52.0 } else { of_text }
    };
    let handle = move || {
        let layout = ctx.layout.read();
        session.shows_playhead.get().then(|| (layout.scale.x(session.at()), half_handle(&layout)))
    };
    let accent = Memo::new(move |_| Highlights {
        fault: ctx.hover.with(|hover| hover.fault.clone()).or_else(|| session.selected_fault.get()),
        mark: ctx.hover.with(|hover| hover.mark),
        differs: ctx.differs.with(|differs| ctx.marks_of(differs)),
        cone: ctx.cone.get(),
        messages: messages.get(),
        curtain: curtain(),
        flight: ctx.flight_path.get().zip(playback.flight()),
        spot: spot(),
        covered_ticks: handle().map(|(x, half)| ctx.layout.read().ticks_under(x, half)).unwrap_or_default(),
        moved_label: handle().and_then(|(x, half)| ctx.layout.read().magnified_label_beside(x, half)),
    });
    let painted = Memo::new(move |_| match ctx.falling_write.get() {
        Some(write) => Shared::new(ctx.live_layout.read().before_arrival(write)),
        None => ctx.live_layout.get(),
    });
    let canvases = RefCell::new(Canvases::default());
    let paint_now = move || {
        let Some(root) = ctx.root.get_untracked() else { return };
        let run = ctx.live_run.get_untracked();
        let layout = painted.get_untracked();
        let (palette, accent) = (palette.get_untracked(), accent.get_untracked());
        let is_moving = run != ctx.run.get_untracked();
        let mut accent = if is_moving { accent.for_any_run() } else { accent };
        if ctx.falling_write.get_untracked().is_some() {
            // These are indices of marks, some of which are left out now.
            (accent.mark, accent.differs) = (None, Vec::new());
        }
        let size = (layout.options.width, layout.height);
        let Some(Layers { picture, words }) = canvases.borrow_mut().cleared(&root, size, is_moving) else {
            return;
        };
        measure("paint", || {
            let (spot, label, flight, accent) =
                (accent.spot, accent.moved_label, &accent.flight, accent.of(&run.topology));
            paint::picture_with_moved_label(&mut CanvasPen::new(&picture, &palette), &layout, &accent, label);
            paint::words(&mut CanvasPen::new(&words, &palette), &layout, &accent);
            spot.iter().for_each(|spot| paint::highlight(&mut CanvasPen::new(&words, &palette), spot));
            if let Some((path, flight)) = flight {
                paint::flight(&mut CanvasPen::new(&words, &palette), path, flight);
            }
            if ctx.pins_store.get_untracked() {
                pinned_store::paint(&root, &layout, &run);
            }
        });
    };
    let track = move || {
        painted.track();
        palette.track();
        accent.track();
        ctx.root.track();
        ctx.pins_store.track();
    };
    let repaint = paint_on_change(track, paint_now);
    view! {
        <canvas class="picture" aria-hidden="true" on:contextrestored=repaint.clone()></canvas>
        <canvas class="words" aria-hidden="true" on:contextrestored=repaint></canvas>
    }
}

impl TimelineContext {
    /// Returns the marks of these events.
    fn marks_of(self, events: &[usize]) -> Vec<usize> {
        if events.is_empty() {
            return Vec::new();
        }
        self.run.with(|run| {
            let records: Vec<_> =
                events.iter().filter_map(|nth| Some(run.events.get(*nth)?.record)).collect();
            self.layout.with(|layout| {
                let of_them = |(nth, mark)| {
                    timeline::record(&run.facts, mark).filter(|of| records.contains(of)).map(|_| nth)
                };
                layout.marks.iter().enumerate().filter_map(of_them).collect()
            })
        })
    }
}

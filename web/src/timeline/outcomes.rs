//! Shows the band of the fault or the duration that the user holds, as a track along the top of its lane.

use document::{Dur, Path};
use explore::describe_band;
use kernel::{SimTime, Span};
use leptos::prelude::*;
use timeline::{Rect, Scale};

use super::band_canvas::knob;
use super::{BandPicture, TimelineContext, band_canvas};
use crate::state::fault_info::fault_named;
use crate::state::outcomes::{Outcomes, start_of};
use crate::state::session::Session;

/// Id of the description.
pub(super) const DESCRIPTION: &str = "outcomes-text";

/// Place of the band.
#[derive(Clone, PartialEq)]
struct Place {
    /// Path of the varied duration.
    path: Path,
    row: Rect,
    axis: Axis,
}

#[component]
pub(super) fn OutcomeBand() -> impl IntoView {
    let (ctx, session) = (TimelineContext::from_context(), Session::from_context());
    let found = Outcomes::from_context().found;
    // An edit can move the handle of a duration out of view. Its band then stays where it was.
    let of_duration = Memo::new(move |last: Option<&Option<Place>>| {
        let path = ctx.focused_duration()?.path;
        let kept = last.and_then(Option::as_ref).filter(|last| last.path == path).map(|last| last.axis);
        let axis = ctx.axis_of_handle().or(kept).unwrap_or(Axis::FROM_ZERO);
        Some(Place { path, axis, row: ctx.layout.get().outcomes? })
    });
    let place = Memo::new(move |_| {
        if !session.is_held() || session.new_fault().is_some() {
            return None;
        }
        let place = of_duration.get().or_else(|| {
            let id = session.selected_fault.get()?;
            let row = area_of_fault(ctx, &id)?;
            Some(Place { path: start_of(&id), row, axis: Axis::FROM_ZERO })
        })?;
        (found.read().all.first()?.name == *place.path).then_some(place)
    });
    let picture = Memo::new(move |_| {
        let Some(Place { row, axis, .. }) = place.get() else { return BandPicture::default() };
        let (layout, found) = (ctx.live_layout.get(), found.read());
        let placed = |band| layout.band(band, row, &|value| axis.x(value, layout.scale));
        BandPicture {
            area: BandPicture::area_for([row].into_iter(), layout.options.width),
            bands: found.all.iter().map(placed).collect(),
            pale: Vec::new(),
        }
    });
    let current = Memo::new(move |_| current_value(ctx, place.read().as_ref()?));
    let sentence = move || {
        let found = found.read();
        match found.all.first().and_then(describe_band) {
            Some(results) if found.progress.is_none() => {
                format!(
                    "{}, at the values tried: {results}.",
                    ctx.timing_name().as_deref().unwrap_or("Start")
                )
            }
            _ => found.progress.map(|_| "Trying other values…".to_owned()).unwrap_or_default(),
        }
    };
    view! {
        {band_canvas("bands of-selection", found, picture)}
        {knob(current)}
        <p id=DESCRIPTION hidden>{sentence}</p>
    }
}

/// Returns the area for the band of a fault: along the top of the lane with its block.
fn area_of_fault(ctx: TimelineContext, id: &str) -> Option<Rect> {
    let layout = ctx.layout.get();
    let block = layout.block(fault_named(&ctx.run.read().topology, id)?)?.main;
    layout.band_area(
        layout.lanes.iter().find(|lane| lane.rect.contains(block.centre())).map(|lane| lane.process),
    )
}

/// Returns the place of the value that the user holds. It follows every move of a drag.
fn current_value(ctx: TimelineContext, Place { path, row, axis }: &Place) -> Option<(Rect, f64)> {
    let value = match ctx.live().focused_duration() {
        Some(duration) => duration.length,
        None => ctx.session.live_document().document.get(path)?.parse::<Dur>().ok()?.0,
    };
    Some((*row, axis.x(value, ctx.layout.read().scale)))
}

/// Position of a duration's values on the timeline.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Axis {
    /// Instant at which the value 0 is, in microseconds.
    zero: f64,
    /// Distance between two values, per difference of the values.
    factor: f64,
}

impl Axis {
    /// For the start times of a fault, and for a duration without a handle.
    const FROM_ZERO: Self = Self { zero: 0.0, factor: 1.0 };

    fn x(self, value: Span, scale: Scale) -> f64 {
        let at = self.zero + self.factor * value.as_micros() as f64;
        scale.x(SimTime::from_micros(at.max(0.0) as u64))
    }
}

impl TimelineContext {
    /// Returns the position of the focused duration's values, so that each is where a drag of its handle would set it.
    fn axis_of_handle(self) -> Option<Axis> {
        let handle = self.focused_handle()?;
        let length = self.timing_drag_of(handle)?.length.as_micros() as f64;
        let handle = *self.layout.read().timing_handles.get(handle)?;
        let factor = 1.0 / handle.factor;
        Some(Axis { zero: handle.at.as_micros() as f64 - factor * length, factor })
    }
}

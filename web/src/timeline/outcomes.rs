//! Shows the band of the selected fault below its lane, or that of a lease's duration below the timeline.

use document::Dur;
use explore::describe_band;
use kernel::{SimTime, Span};
use leptos::prelude::*;
use timeline::{BandLayout, Captions, Rect, Scale};

use super::{BandPicture, TimelineContext, band_canvas};
use crate::state::outcomes::{Outcomes, start_of};
use crate::state::session::Session;
use crate::ui::format::{px, rect_style};

/// Id of the description.
pub(super) const DESCRIPTION: &str = "outcomes-text";

/// Place of the band.
#[derive(Clone, PartialEq)]
struct Place {
    /// Path of the varied duration.
    path: String,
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
        Some(Place { path, axis: ctx.axis_of_handle().or(kept)?, row: ctx.layout.get().outcomes? })
    });
    let place = Memo::new(move |_| {
        let place = of_duration.get().or_else(|| {
            let id = session.selected_fault.get()?;
            let row = ctx.layouts.band_of_fault(&ctx.layout.get(), &id)?;
            Some(Place { path: start_of(&id), row, axis: Axis::STARTS })
        })?;
        (found.read().all.first()?.name == place.path && ctx.picked.read().is_none()).then_some(place)
    });
    let picture = Memo::new(move |_| {
        let Some(Place { row, axis, .. }) = place.get() else { return BandPicture::default() };
        let (layout, found) = (ctx.layout.get(), found.read());
        let placed = |band| {
            BandLayout::new(band, row, &|value| axis.x(value, layout.scale), layout.options.type_scale)
        };
        BandPicture {
            size: (layout.options.width, layout.height),
            bands: found.all.iter().map(placed).collect(),
        }
    });
    let style = move |of: fn(TimelineContext, Session, &Place) -> Option<String>| {
        move || {
            place
                .read()
                .as_ref()
                .and_then(|place| of(ctx, session, place))
                .unwrap_or_else(|| "display:none".to_owned())
        }
    };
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
        <p class="outcomes-label" aria-hidden="true" prop:style=style(label_style)>
            {move || place.read().as_ref().map(|place| label_of(&place.path))}
        </p>
        <div class="outcomes" aria-hidden="true" prop:style=style(|_, _, place| Some(rect_style(place.row)))></div>
        <div class="outcomes-current" prop:style=style(style_of_current)></div>
        <p id=DESCRIPTION class="outcomes-text tip" hidden=move || place.read().is_none()>{sentence}</p>
    }
}

fn label_style(ctx: TimelineContext, _: Session, &Place { row, .. }: &Place) -> Option<String> {
    Some(rect_style(match ctx.layout.read().options.captions {
        _ if !BandLayout::has_words(row) => return None,
        Captions::Beside(_) => Rect { x: 0.0, w: row.x, ..row },
        // The place above a fault's band has its lane.
        Captions::Above if ctx.focused_duration().is_none() => return None,
        Captions::Above => Rect { y: row.y - row.h, ..row },
    }))
}

fn label_of(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default() {
        "at" => "If it starts here:",
        "ttl" => "If it expires at…",
        "margin" => "If it stops at…",
        _ => "If it renews at…",
    }
}

/// Places the mark of the document's own value. It follows every move of a drag.
fn style_of_current(
    ctx: TimelineContext,
    session: Session,
    Place { path, row, axis }: &Place,
) -> Option<String> {
    let value = match ctx.live().focused_duration() {
        Some(duration) => duration.length,
        None => session.live_document().document.get(path)?.parse::<Dur>().ok()?.0,
    };
    let x = axis.x(value, ctx.layout.read().scale);
    (row.x..=row.right()).contains(&x).then(|| format!("translate:{} {}", px(x), px(row.bottom())))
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
    /// The start times of a fault.
    const STARTS: Self = Self { zero: 0.0, factor: 1.0 };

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

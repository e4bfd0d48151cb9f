//! Shows what the drop of a fault would do: its bands, its block, and its result in words.

use document::text::length;
use explore::describe_band;
use kernel::SimTime;
use leptos::prelude::*;
use scenario::{Band, Colour, Move};
use timeline::{BandLayout, Rect, colour_style};

use super::pick_up::Aim;
use super::{BandPicture, TimelineContext, band_canvas};
use crate::state::session::Session;
use crate::ui::format::{fixed_seconds, rect_style};

/// The bands, and the block of the fault where it would be added.
#[component]
pub(super) fn DropTarget() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let picture = Memo::new(move |_| {
        if ctx.picked.read().is_none() {
            return BandPicture::default();
        }
        let (layout, run, found) = (ctx.layout.get(), ctx.run.get(), ctx.drop_bands.read());
        let placed = |band: &Band| {
            let row = layout.lanes[layout.lane_of(run.topology.process(&band.name)?)?].band();
            Some(BandLayout::new(
                band,
                row,
                &|start| layout.scale.x(SimTime::ZERO + start),
                layout.options.type_scale,
            ))
        };
        BandPicture {
            size: (layout.options.width, layout.height),
            bands: found.all.iter().filter_map(placed).collect(),
        }
    });
    let style = move || {
        let (Aim { process, start }, layout) = (ctx.aim.get()?, ctx.layout.get());
        let end = start + ctx.picked.get()?.on(process)?.length();
        let [left, right] = [start, end].map(|at| layout.scale.x_within(SimTime::ZERO + at));
        let lane = layout.lanes[layout.lane_of(process)?];
        Some(rect_style(Rect { x: left, w: right - left, ..lane.body }))
    };
    let said = move || {
        let Aim { process, start } = ctx.aim.get()?;
        Some(format!("{}, {}", ctx.run.read().name(process), fixed_seconds(SimTime::ZERO + start)))
    };
    view! {
        {band_canvas("bands of-drops", ctx.drop_bands, picture)}
        <div class="aim" aria-hidden="true" hidden=move || style().is_none() prop:style=move || style().unwrap_or_default()>
            <span>{said}</span>
        </div>
    }
}

/// The words for the place at which the user aims.
#[derive(Clone, Default, PartialEq)]
struct Line {
    place: String,
    result: String,
    /// CSS class for the result's colour.
    class: String,
}

impl Line {
    fn of(ctx: TimelineContext, session: Session) -> Option<Self> {
        let (picked, aim, run) = (ctx.picked.get()?, ctx.aim.get()?, ctx.run.get());
        let holds_back_write = picked.on(aim.process).is_some_and(|sized| sized.holds_back_write(aim.start));
        let when = if holds_back_write { ", just before it sends its write" } else { "" };
        let place =
            format!("{} of {} at {}{when}", picked.fault.title(), run.name(aim.process), length(aim.start));
        let (result, class) = match picked.dropped(&run, aim).map(|dropped| dropped.preview) {
            Ok(Some(preview)) if !session.hides_result() => {
                (preview.headline, colour_style(preview.colour).class)
            }
            Ok(_) => return Some(Self { place: place + ".", ..Self::default() }),
            Err(why) => (why, ""),
        };
        Some(Self { place: place + ": ", result, class: class.to_owned() })
    }
}

const fn name_of(colour: Colour) -> &'static str {
    match colour {
        Colour::Red => "red",
        Colour::Amber => "amber",
        Colour::Green => "green",
        _ => "grey",
    }
}

/// The line below the timeline while a fault is picked up. Screen readers also get the bands, as one sentence.
#[component]
pub(crate) fn DropLine() -> impl IntoView {
    let (ctx, session) = (TimelineContext::from_context(), Session::from_context());
    let line = Memo::new(move |_| Line::of(ctx, session).unwrap_or_default());
    let part = move |of: fn(Line) -> String| move || of(line.get());
    let hint = move || {
        let (picked, bands) = (ctx.picked.get()?, ctx.drop_bands.read());
        let how = if picked.is_by_key {
            "Arrow keys aim, Enter adds it, Escape cancels."
        } else {
            "Release it on a lane."
        };
        Some(match bands.progress {
            Some(percent) => format!("{how} Trying the places… {percent} %"),
            None if bands.all.is_empty() => how.to_owned(),
            None => format!(
                "{how} At the empty places tried, the banner stays {}.",
                name_of(ctx.run.read().banner(Move::Opened).colour)
            ),
        })
    };
    let sentence = move || {
        let bands = ctx.drop_bands.read();
        if bands.progress.is_some() || bands.all.is_empty() {
            return None;
        }
        let of_lane =
            |band: &Band| format!("on {}, {}", band.name, describe_band(band).as_deref().unwrap_or("as now"));
        let lanes: Vec<String> = bands.all.iter().map(of_lane).collect();
        Some(format!("At the places tried: {}.", lanes.join("; ")))
    };
    view! {
        <div id="drop-line" class:visually-hidden=move || ctx.picked.read().is_none()>
            <p role="status">
                <b>{part(|line| line.place)}</b><b id="drop-result" class=part(|line| line.class)>{part(|line| line.result)}</b>
            </p>
            <p class="hint">{hint}</p>
            <p id="drop-bands" class="visually-hidden" role="status">{sentence}</p>
        </div>
    }
}

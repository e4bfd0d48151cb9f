//! What the page adds while a new fault is picked up: a track for each lane, and a line of text.

use document::text::length;
use editor::Grip;
use explore::describe_band;
use kernel::SimTime;
use leptos::prelude::*;
use scenario::Band;
use timeline::{BandLayout, Rect};

use super::band_canvas::knob;
use super::{BandPicture, TimelineContext, band_canvas};
use crate::ui::format::rect_style;
use crate::ui::signal::mirrored;

/// The tracks. If the picture cannot follow the pointer, an outline stands for the fault.
#[component]
pub(super) fn DropTarget() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let session = ctx.session;
    let area_of =
        move |lane: usize| ctx.layout.read().band_area(session.new_fault()?.lanes.get(lane)?.process());
    let picture = Memo::new(move |_| {
        if session.new_fault().is_none() {
            return BandPicture::default();
        }
        let (layout, found) = (ctx.live_layout.get(), ctx.drop_bands.read());
        let x = |start| layout.scale.x(SimTime::ZERO + start);
        let area = BandPicture::area_for((0..found.all.len()).filter_map(area_of), layout.options.width);
        let mut picture = BandPicture { area, ..BandPicture::default() };
        for (lane, band) in found.all.iter().enumerate() {
            let Some(area) = area_of(lane) else { continue };
            if session.aim().is_none_or(|aim| aim.lane == lane) {
                picture.bands.push(layout.band(band, area, &x));
            } else {
                picture.pale.push(BandLayout::without_words(band, area, &x));
            }
        }
        picture
    });
    let start = Memo::new(move |_| {
        let aim = session.aim()?;
        Some((area_of(aim.lane)?, ctx.layout.read().scale.x(SimTime::ZERO + aim.start)))
    });
    let outline = mirrored(move || {
        let (aim, picked, layout) = (session.aim()?, session.new_fault()?, ctx.layout.get());
        if session.is_trying_fault() {
            return None;
        }
        let fault = picked.at(aim);
        let [left, right] =
            [aim.start, aim.start + fault.length()].map(|at| layout.scale.x_within(SimTime::ZERO + at));
        let lane = layout.area_of(ctx.run.read().topology.members.get(fault.process().index())?)?;
        Some(rect_style(Rect { x: left, w: right - left, ..lane }))
    });
    view! {
        {band_canvas("bands of-drops", ctx.drop_bands, picture)}
        {knob(start)}
        <div class="aim" hidden=move || outline.read().is_none() prop:style=move || outline.get().unwrap_or_default()></div>
    }
}

/// Names the fault at the aim, or says why there is none.
fn place(ctx: TimelineContext) -> Option<String> {
    let session = ctx.session;
    if let Some(why) = session.refusal() {
        return Some(why);
    }
    let (picked, aim, run) = (session.new_fault()?, session.aim()?, ctx.run.get());
    let fault = picked.at(aim);
    let when = if fault.holds_back_write(aim.start) { ", just before it sends its write" } else { "" };
    Some(format!("{} of {} at {}{when}.", picked.fault.title(), run.name(fault.process()), length(aim.start)))
}

/// The line below the timeline while a fault is picked up, or held over a lane that refuses it. Screen readers also get the banner's headline, and the bands
/// as one sentence.
#[component]
pub(crate) fn DropLine() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let session = ctx.session;
    let result = mirrored(move || {
        (session.is_trying_fault() && !session.hides_result())
            .then(|| session.live_run.read().focus.summary.clone())
    });
    let hint = move || {
        session.new_fault()?;
        let how = if session.grip() == Some(Grip::Keys) {
            "Arrow keys aim, Enter adds it, Escape cancels."
        } else {
            "Release it on a lane."
        };
        let bands = ctx.drop_bands.read();
        Some(match bands.progress {
            Some(percent) => format!("{how} Trying the places… {percent} %"),
            None if bands.all.is_empty() => how.to_owned(),
            None => {
                format!("{how} The line above each lane shows the results of the starts that were tried.")
            }
        })
    };
    let sentence = move || {
        let of_lane = |band: &Band| {
            format!("on {}, {}", band.name, describe_band(band).as_deref().unwrap_or("not possible"))
        };
        let lanes: Vec<String> = ctx.drop_bands.read().complete().iter().map(of_lane).collect();
        (!lanes.is_empty()).then(|| format!("At the places tried: {}.", lanes.join("; ")))
    };
    view! {
        <div id="drop-line" class:visually-hidden=move || session.new_fault().is_none() && session.refusal().is_none()>
            <p role="status">
                <b>{move || place(ctx)}</b>" "<span id="drop-result" class="visually-hidden">{move || result.get()}</span>
            </p>
            <p class="hint">{hint}</p>
            <p id="drop-bands" class="visually-hidden" role="status">{sentence}</p>
        </div>
    }
}

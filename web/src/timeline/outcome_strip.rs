//! Strip with the outcome of every start time of the selected fault, or of every duration of a
//! lease, and its description.

use explore::{Interval, Strip};
use kernel::{FaultId, SimTime, Span};
use leptos::prelude::*;
use scenario::Tone;
use timeline::{Lane, Scale};

use super::TimelineContext;
use crate::state::conclusion::Conclusion;
use crate::state::outcomes::{Outcomes, start_of};
use crate::state::session::Session;
use crate::ui::format::px;

/// Id of the description.
pub(super) const DESCRIPTION: &str = "outcomes-text";

#[component]
pub(super) fn OutcomeStrip() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let conclusion = Conclusion::from_context();
    let axis = Memo::new(move |_| ctx.axis_of(&outcomes.shown()?.strip.vary.path));
    let strip_style = move || {
        let (Some(shown), Some(axis)) = (outcomes.shown(), axis.get()) else { return HIDDEN.into() };
        ctx.layout.with(|layout| {
            let Some(lane) = layout.lanes.get(axis.lane) else { return HIDDEN.into() };
            let view = axis.view(&shown.strip, layout.scale);
            format!(
                "left:{};width:{};top:{};--outcomes:{}",
                px(view.0),
                px(view.1 - view.0),
                px(lane.rect.bottom()),
                colors(&shown.strip, axis, layout.scale, conclusion.is_protected())
            )
        })
    };
    let is_outdated = move || outcomes.shown().is_some_and(|shown| shown.is_outdated);
    view! { <div class="outcomes" class:outdated=is_outdated aria-hidden="true" prop:style=strip_style></div> }
}

/// Describes the strip, below the timeline.
#[component]
pub(crate) fn OutcomeCaption() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let sentence = move || match outcomes.shown() {
        Some(shown) if shown.is_complete && !shown.is_outdated => {
            shown.strip.sentence(&session.document.read().scenario)
        }
        Some(_) => "Trying all values…".to_owned(),
        None => String::new(),
    };
    let name = move || ctx.timing_name().map(|name| format!("{name}: "));
    view! { <span class="outcomes-text"><b>{name}</b><span id=DESCRIPTION>{sentence}</span></span> }
}

const HIDDEN: &str = "display:none";

/// Position of a duration's values on the timeline.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Axis {
    /// Index of the lane below which the strip is.
    lane: usize,
    /// Instant at which the value 0 is, in microseconds.
    zero: f64,
    /// Distance between two values, per difference of the values.
    factor: f64,
}

impl Axis {
    fn x(self, value: Span, scale: Scale) -> f64 {
        let at = self.zero + self.factor * value.as_micros() as f64;
        scale.x(SimTime::from_micros(at.max(0.0) as u64))
    }

    /// Returns the left and the right end of the visible part of a strip.
    fn view(self, strip: &Strip, scale: Scale) -> (f64, f64) {
        let ends = [strip.vary.from, strip.vary.to].map(|value| self.x(value, scale));
        let within = |x: f64| x.clamp(scale.left(), scale.right());
        (within(ends[0].min(ends[1])), within(ends[0].max(ends[1])))
    }
}

impl TimelineContext {
    /// Returns the position of a duration's values: the start times of a fault, or the durations of
    /// a lease, so that each is where a drag of the lease's handle would set it.
    fn axis_of(self, path: &str) -> Option<Axis> {
        if !path.starts_with("fault.") {
            let handle = self.focused_handle()?;
            let length = self.timing_drag_of(handle)?.length.as_micros() as f64;
            return self.layout.with(|layout| {
                let handle = layout.timing_handles.get(handle)?;
                let factor = 1.0 / handle.factor;
                let zero = handle.at.as_micros() as f64 - factor * length;
                Some(Axis { lane: handle.lane, zero, factor })
            });
        }
        let lane = self.layout.with(|layout| {
            self.run.with(|run| {
                let fault = run.topology.faults.iter().position(|fault| start_of(&fault.id) == path)?;
                // If the fault's block is not in view, the lane of its process.
                let block = layout.block(FaultId(fault as u16)).map(|block| block.main.centre().y);
                let of_block =
                    |lane: &Lane| block.is_some_and(|y| y >= lane.rect.y && y <= lane.rect.bottom());
                let of_process = || layout.lane_of(run.topology.faults[fault].on?);
                layout.lanes.iter().position(of_block).or_else(of_process)
            })
        })?;
        Some(Axis { lane, zero: 0.0, factor: 1.0 })
    }
}

/// Returns the colours of a strip as CSS gradients, one for each tone, from front to back. Unknown
/// outcomes have the strip's background.
fn colors(strip: &Strip, axis: Axis, scale: Scale, is_protected: bool) -> String {
    let plain = if is_protected { "--good" } else { "--ink-soft" };
    let colors = [(Tone::Bad, "--bad", 2.0), (Tone::Fault, "--warn", 1.0), (Tone::Plain, plain, 0.0)];
    let gradients = colors.map(|(tone, color, width_min)| {
        let mut stops = "linear-gradient(90deg,#0000 0".to_owned();
        for (from, to) in ranges(strip, axis, scale, tone, width_min) {
            let (from, to) = (px(from), px(to));
            stops.push_str(&format!(" {from},var({color}) {from} {to},#0000 {to}"));
        }
        stops + ",#0000)"
    });
    gradients.join(",")
}

/// Returns the ranges with a tone in pixels from the left end of the strip. Each is at least
/// `width_min` wide. Ranges that touch are merged.
fn ranges(strip: &Strip, axis: Axis, scale: Scale, tone: Tone, width_min: f64) -> Vec<(f64, f64)> {
    let (left, right) = axis.view(strip, scale);
    let place = |interval: &Interval| {
        let ends = [interval.from(), interval.to() + Span::from_millis(1)].map(|value| axis.x(value, scale));
        let (from, to) = (ends[0].min(ends[1]) - left, ends[0].max(ends[1]) - left);
        let missing = (width_min - (to - from)).max(0.0) / 2.0;
        ((from - missing).max(0.0), (to + missing).min(right - left))
    };
    let with_tone = strip.intervals().iter().filter(|interval| interval.tone() == Some(tone));
    let mut places: Vec<(f64, f64)> = with_tone.map(place).filter(|(from, to)| from < to).collect();
    places.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut ranges: Vec<(f64, f64)> = Vec::new();
    for (from, to) in places {
        match ranges.last_mut() {
            Some(last) if from <= last.1 => last.1 = to.max(last.1),
            Some(_) | None => ranges.push((from, to)),
        }
    }
    ranges
}

#[cfg(test)]
mod tests {
    use document::Document;

    use super::*;

    /// Without a fence, the pause does damage in some ranges that are shorter than a pixel is long.
    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn short_ranges_of_damage_stay_visible() {
        let mut document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
        document.set("store.billing.kind", "unfenced").unwrap();
        let strip = Strip::of(&document, &"fault.a-pause.at=0s..10s".parse().unwrap()).unwrap();
        let scale = |from, to| Scale::new(SimTime::from_secs(from), SimTime::from_secs(to), 100.0, 300.0);
        let starts = Axis { lane: 0, zero: 0.0, factor: 1.0 };
        let harm = ranges(&strip, starts, scale(0, 600), Tone::Bad, 2.0);
        assert!(!harm.is_empty());
        assert!(harm.iter().all(|(from, to)| to - from >= 2.0), "{harm:?}");
        assert_eq!(ranges(&strip, starts, scale(20, 30), Tone::Bad, 2.0), [], "out of view");
        let whole = ranges(&strip, starts, scale(2, 3), Tone::Plain, 0.0);
        assert_eq!(whole, [(0.0, 300.0)], "clipped to the view");
    }
}

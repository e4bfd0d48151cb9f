//! Strip with the outcome of every start time of the selected fault, or of every duration of a
//! lease, and its description.

use explore::{Interval, Strip};
use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::Tone;
use timeline::{Captions, Rect, Scale};

use super::TimelineContext;
use crate::state::conclusion::Conclusion;
use crate::state::outcomes::Outcomes;
use crate::state::session::Session;
use crate::ui::format::{px, rect_style};

/// Id of the description.
pub(super) const DESCRIPTION: &str = "outcomes-text";

#[component]
pub(super) fn OutcomeStrip() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let conclusion = Conclusion::from_context();
    let axis = Memo::new(move |_| ctx.axis_of(&outcomes.shown()?.strip.vary.path));
    let strip = Memo::new(move |_| {
        let (shown, axis, layout) = (outcomes.shown()?, axis.get()?, ctx.layout.read());
        let (row, scale, (left, right)) =
            (layout.outcomes?, layout.scale, axis.view(&shown.strip, layout.scale));
        let colors = colors(&shown.strip, axis, scale, conclusion.is_protected());
        let label = match layout.options.captions {
            Captions::Beside(_) => Rect { x: 0.0, w: row.x, ..row },
            Captions::Above => Rect { y: row.y - row.h, ..row },
        };
        Some(Drawn {
            style: format!("{};--outcomes:{colors}", rect_style(Rect { x: left, w: right - left, ..row })),
            label: (label_of(&shown.strip.vary.path), rect_style(label)),
            words: if shown.is_complete { words(&shown.strip, axis, scale) } else { Vec::new() },
        })
    });
    let of = move |read: fn(Drawn) -> String| move || strip.get().map_or_else(|| HIDDEN.to_owned(), read);
    let word = |(text, class, x): (&'static str, &'static str, f64)| view! { <span class=class style:left=px(x)>{text}</span> };
    let is_outdated = move || outcomes.shown().is_some_and(|shown| shown.is_outdated);
    view! {
        <p class="outcomes-label" aria-hidden="true" prop:style=of(|strip| strip.label.1)>{move || strip.get().map(|strip| strip.label.0)}</p>
        <div class="outcomes" class:outdated=is_outdated aria-hidden="true" prop:style=of(|strip| strip.style)>
            {move || strip.get().map(|strip| strip.words.into_iter().map(word).collect_view())}
        </div>
    }
}

/// The strip in its row.
#[derive(Clone, PartialEq)]
struct Drawn {
    style: String,
    /// Text and style of the row's name.
    label: (&'static str, String),
    /// Names of the outcomes, each with its class and its x coordinate.
    words: Vec<(&'static str, &'static str, f64)>,
}

fn label_of(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default() {
        "at" => "If it starts at…",
        "ttl" => "If it expires at…",
        "margin" => "If it stops at…",
        _ => "If it renews at…",
    }
}

/// Names each outcome on its widest range, if that has room. Damage is named even if it is narrow.
fn words(strip: &Strip, axis: Axis, scale: Scale) -> Vec<(&'static str, &'static str, f64)> {
    const ROOM: f64 = 104.0;
    let (bad, plain) =
        if strip.lacks_store() { ("two at once", "no overlap") } else { ("damage", "no damage") };
    let (left, right) = axis.view(strip, scale);
    let mut words: Vec<(&str, &str, f64)> = Vec::new();
    for (tone, text) in [(Tone::Bad, bad), (Tone::Fault, "work is held up"), (Tone::Plain, plain)] {
        let all = ranges(strip, axis, scale, tone, 2.0);
        let widest = all.iter().copied().max_by(|one, other| (one.1 - one.0).total_cmp(&(other.1 - other.0)));
        // A word beside a range must not cover another one.
        let is_free = |x: f64| {
            let end = x + ROOM * 0.8;
            x >= 0.0 && end <= right - left && all.iter().all(|(from, to)| *to <= x || *from >= end)
        };
        let word = match widest {
            Some((from, to)) if to - from >= ROOM * 0.8 && tone == Tone::Bad => {
                (text, "on", (from + to) / 2.0)
            }
            _ if tone == Tone::Bad
                && let Some((_, to)) = all.iter().find(|(_, to)| is_free(*to)) =>
            {
                (text, "after", *to)
            }
            Some((from, _)) if tone == Tone::Bad && is_free(from - ROOM * 0.8) => (text, "before", from),
            Some((from, to)) if to - from >= ROOM => (text, "", (from + to) / 2.0),
            _ => continue,
        };
        if words.iter().all(|(.., x)| (x - word.2).abs() > ROOM * 1.2) {
            words.push(word);
        }
    }
    words
}

/// Describes the strip, below the timeline.
#[component]
pub(crate) fn OutcomeCaption() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let sentence = move || match outcomes.shown() {
        Some(shown) if shown.is_complete && !shown.is_outdated => {
            shown.strip.caption(&session.document.read().scenario)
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
                Some(Axis { zero, factor })
            });
        }
        Some(Axis { zero: 0.0, factor: 1.0 })
    }
}

/// Returns the colours of a strip as CSS gradients, one for each tone, from front to back. Unknown
/// outcomes have the strip's background.
fn colors(strip: &Strip, axis: Axis, scale: Scale, is_protected: bool) -> String {
    let plain = if is_protected { "--good-wash" } else { "--line" };
    let colors = [(Tone::Bad, "--bad", 2.0), (Tone::Fault, "--warn-wash", 1.0), (Tone::Plain, plain, 0.0)];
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
    kernel::order::by(&mut places, |one, other| one.0.total_cmp(&other.0));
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
        let starts = Axis { zero: 0.0, factor: 1.0 };
        let harm = ranges(&strip, starts, scale(0, 600), Tone::Bad, 2.0);
        assert!(!harm.is_empty());
        assert!(harm.iter().all(|(from, to)| to - from >= 2.0), "{harm:?}");
        assert_eq!(ranges(&strip, starts, scale(20, 30), Tone::Bad, 2.0), [], "out of view");
        let whole = ranges(&strip, starts, scale(2, 3), Tone::Plain, 0.0);
        assert_eq!(whole, [(0.0, 300.0)], "clipped to the view");
    }
}

//! Strip with the outcome of every start time of the selected fault, or of every duration of a
//! lease, and its description.

use document::Dur;
use explore::{Interval, Strip};
use kernel::{SimTime, Span};
use leptos::prelude::*;
use timeline::{Captions, Rect, Scale};

use super::TimelineContext;
use crate::state::outcome_kind::OutcomeKind;
use crate::state::outcomes::{Outcomes, ShownStrip};
use crate::state::session::Session;
use crate::ui::format::{px, rect_style};

/// Id of the description.
pub(super) const DESCRIPTION: &str = "outcomes-text";

#[component]
pub(super) fn OutcomeStrip() -> impl IntoView {
    let ctx = TimelineContext::from_context();
    let outcomes = Outcomes::from_context();
    let session = Session::from_context();
    // An edit can move the handle of a duration out of view. Its strip then stays where it was.
    let of_duration = Memo::new(move |last: Option<&Option<(String, Option<Axis>)>>| {
        let path = ctx.focused_duration()?.path;
        let kept = last.and_then(Option::as_ref).filter(|(of, _)| *of == path).and_then(|(_, axis)| *axis);
        Some((path, ctx.axis_of_handle().or(kept)))
    });
    let axis = Memo::new(move |_| of_duration.get().map_or(Some(Axis::STARTS), |(_, axis)| axis));
    let strip = Memo::new(move |_| {
        let (axis, shown, layout) = (axis.get()?, outcomes.shown()?, ctx.layout.read());
        let (row, scale, (left, right)) =
            (layout.outcomes?, layout.scale, axis.view(&shown.strip, layout.scale));
        let without = outcomes.without_fault.get();
        let anyway =
            without.and_then(|(tone, verdict)| OutcomeKind::regardless_of_fault(&shown.strip, tone, verdict));
        let colors = colors(&shown, axis, scale, anyway);
        let label = match layout.options.captions {
            Captions::Beside(_) => Rect { x: 0.0, w: row.x, ..row },
            Captions::Above => Rect { y: row.y - row.h, ..row },
        };
        Some(Drawn {
            style: format!("{};--outcomes:{colors}", rect_style(Rect { x: left, w: right - left, ..row })),
            label: (label_of(&shown.strip.vary.path), rect_style(label)),
            words: if shown.is_complete { words(&shown, axis, scale, anyway) } else { Vec::new() },
        })
    });
    let of = move |read: fn(Drawn) -> String| move || strip.get().map_or_else(|| HIDDEN.to_owned(), read);
    let word = |Word { kind, text, place, x }| {
        let class = format!("{place} {}", if kind == OutcomeKind::Rejected { "rejected" } else { "" });
        let width = px(width(&text));
        view! { <span class=class style:left=px(x) style:width=width>{text}</span> }
    };
    let path = Memo::new(move |_| Some(outcomes.shown()?.strip.vary.path.clone()));
    let current = move || {
        let path = path.get()?;
        let value = match ctx.live().focused_duration() {
            Some(duration) => duration.length,
            None => session.live_document().document.get(&path)?.parse::<Dur>().ok()?.0,
        };
        let layout = ctx.layout.read();
        let (row, x) = (layout.outcomes?, axis.get()?.x(value, layout.scale));
        (row.x..=row.right()).contains(&x).then(|| format!("translate:{} {}", px(x), px(row.y)))
    };
    let is_outdated = move || outcomes.shown().is_some_and(|shown| shown.is_outdated);
    let is_estimated = move || outcomes.shown().is_some_and(|shown| !shown.is_complete);
    view! {
        <p class="outcomes-label" aria-hidden="true" prop:style=of(|strip| strip.label.1)>{move || strip.get().map(|strip| strip.label.0)}</p>
        <div class="outcomes" class:outdated=is_outdated class:estimated=is_estimated aria-hidden="true" prop:style=of(|strip| strip.style)>
            {move || strip.get().map(|strip| strip.words.into_iter().map(word).collect_view())}
        </div>
        <div class="outcomes-current" prop:style=move || current().unwrap_or_else(|| HIDDEN.to_owned())></div>
        <OutcomeCaption />
    }
}

/// The strip in its row.
#[derive(Clone, PartialEq)]
struct Drawn {
    style: String,
    /// Text and style of the row's name.
    label: (&'static str, String),
    words: Vec<Word>,
}

/// The name of an outcome.
#[derive(Clone, PartialEq)]
struct Word {
    kind: OutcomeKind,
    text: String,
    /// Class for its position relative to its range.
    place: &'static str,
    /// Its left end, from that of the strip.
    x: f64,
}

/// Returns the width in pixels that a word needs at most.
fn width(text: &str) -> f64 {
    7.0 * text.len() as f64 + 16.0
}

fn name(kind: OutcomeKind, strip: &Strip) -> &'static str {
    let (with_store, without_store) = match kind {
        OutcomeKind::Damage => ("damage", "two at once"),
        OutcomeKind::NoStaleWrite => ("no stale write", "no overlap"),
        OutcomeKind::Harmless => ("no damage", "no overlap"),
        OutcomeKind::Rejected => return "rejected",
        OutcomeKind::HeldUp => return "work is held up",
        OutcomeKind::Accepted => return "accepted, no damage",
    };
    if strip.lacks_store() { without_store } else { with_store }
}

fn label_of(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default() {
        "at" => "If it starts at…",
        "ttl" => "If it expires at…",
        "margin" => "If it stops at…",
        _ => "If it renews at…",
    }
}

/// Names each outcome on its widest range, if that has room. A sought outcome is named beside a narrow range.
/// The run has the outcome `anyway` without the fault.
fn words(shown: &ShownStrip, axis: Axis, scale: Scale, anyway: Option<OutcomeKind>) -> Vec<Word> {
    let strip = &*shown.strip;
    let (left, right) = axis.view(strip, scale);
    let sought = OutcomeKind::ALL.into_iter().filter(|kind| kind.is_sought());
    let mut taken: Vec<(f64, f64)> = sought.flat_map(|kind| ranges(shown, axis, scale, kind)).collect();
    let mut words = Vec::new();
    for kind in OutcomeKind::ALL {
        let is_anyway = anyway == Some(kind);
        let mut all = ranges(shown, axis, scale, kind);
        let long = format!("{}, with or without this fault", name(kind, strip));
        let is_long = is_anyway && all.iter().any(|(from, to)| to - from >= width(&long));
        let text = if is_long { long } else { name(kind, strip).to_owned() };
        let width = width(&text);
        kernel::order::by(&mut all, |(from, to), (other_from, other_to)| {
            (other_to - other_from).total_cmp(&(to - from))
        });
        let is_free = |&x: &f64| {
            x >= 0.0
                && x + width <= right - left
                && taken.iter().all(|(from, to)| *to <= x || *from >= x + width)
        };
        let mut centred =
            all.iter().filter(|(from, to)| to - from >= width).map(|(from, to)| (from + to - width) / 2.0);
        let placed = if !kind.is_sought() {
            centred.find(is_free).map(|x| ("", x))
        } else if let Some(x) = centred.next() {
            Some((if is_anyway { "" } else { "on" }, x))
        } else {
            let (after, before) =
                (all.iter().map(|(_, to)| *to), all.iter().map(|(from, _)| (from - width).floor()));
            after.chain(before).find(is_free).map(|x| ("beside", x))
        };
        if let Some((place, x)) = placed {
            taken.push((x, x + width));
            words.push(Word { kind, text, place, x });
        }
    }
    words
}

/// Describes the strip to screen readers, and as its tooltip.
#[component]
fn OutcomeCaption() -> impl IntoView {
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
    view! {
        <p class="outcomes-text tip" hidden=move || outcomes.shown().is_none()><b>{name}</b><span id=DESCRIPTION>{sentence}</span></p>
    }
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
    /// The start times of a fault.
    const STARTS: Self = Self { zero: 0.0, factor: 1.0 };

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
    /// Returns the position of the focused duration's values, so that each is where a drag of its handle would set it.
    fn axis_of_handle(self) -> Option<Axis> {
        let handle = self.focused_handle()?;
        let length = self.timing_drag_of(handle)?.length.as_micros() as f64;
        let handle = *self.layout.read().timing_handles.get(handle)?;
        let factor = 1.0 / handle.factor;
        Some(Axis { zero: handle.at.as_micros() as f64 - factor * length, factor })
    }
}

/// Returns the colours of a strip as CSS gradients, one for each outcome, from front to back. Unknown
/// outcomes have the strip's background. The outcome that the run has `anyway` is pale.
fn colors(shown: &ShownStrip, axis: Axis, scale: Scale, anyway: Option<OutcomeKind>) -> String {
    let gradients = OutcomeKind::ALL.map(|kind| {
        let color = match kind {
            OutcomeKind::Damage if anyway == Some(kind) => "--bad-pale",
            OutcomeKind::Rejected if anyway == Some(kind) => "--good-pale",
            OutcomeKind::Damage => "--bad",
            OutcomeKind::Rejected => "--good",
            OutcomeKind::HeldUp => "--warn-pale",
            OutcomeKind::Accepted => "--hue-wash-2",
            OutcomeKind::NoStaleWrite | OutcomeKind::Harmless => "--strip",
        };
        let height = if kind.is_sought() { "100%" } else { "14px" };
        let mut stops = "linear-gradient(90deg,#0000 0".to_owned();
        for (from, to) in ranges(shown, axis, scale, kind) {
            let (from, to) = (px(from), px(to));
            stops.push_str(&format!(" {from},var({color}) {from} {to},#0000 {to}"));
        }
        format!("{stops},#0000) 0 / 100% {height} no-repeat")
    });
    gradients.join(",")
}

/// Returns the ranges with an outcome in pixels from the left end of the strip. Short ones are widened, so that they
/// stay visible. Ranges that touch are merged. During the search, an outcome reaches up to the next examined value.
fn ranges(shown: &ShownStrip, axis: Axis, scale: Scale, kind: OutcomeKind) -> Vec<(f64, f64)> {
    let strip = &*shown.strip;
    let width_min = if kind.is_sought() { 2.0 } else { 1.0 };
    let (left, right) = axis.view(strip, scale);
    let place = |interval: &Interval| {
        let ends = [interval.from(), interval.to() + Span::from_millis(1)].map(|value| axis.x(value, scale));
        let (from, to) = (ends[0].min(ends[1]) - left, ends[0].max(ends[1]) - left);
        let missing = (width_min - (to - from)).max(0.0) / 2.0;
        ((from - missing).max(0.0), (to + missing).min(right - left))
    };
    let mut last = strip.intervals().iter().find_map(OutcomeKind::of);
    let of_kind = strip.intervals().iter().filter(|interval| {
        if shown.is_complete || !interval.is_unexamined() {
            last = OutcomeKind::of(interval);
        }
        last == Some(kind)
    });
    let mut places: Vec<(f64, f64)> = of_kind.map(place).filter(|(from, to)| from < to).collect();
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
    use crate::ui::shared::Shared;

    /// Without a fence, the pause does damage in some ranges that are shorter than a pixel is long.
    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn short_ranges_of_damage_stay_visible() {
        let mut document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
        document.set("store.billing.kind", "unfenced").unwrap();
        let strip = Strip::of(&document, &"fault.a-pause.at=0s..10s".parse().unwrap()).unwrap();
        let strip = ShownStrip { strip: Shared::new(strip), is_complete: true, is_outdated: false };
        let scale = |from, to| Scale::new(SimTime::from_secs(from), SimTime::from_secs(to), 100.0, 300.0);
        let starts = Axis::STARTS;
        let harm = ranges(&strip, starts, scale(0, 600), OutcomeKind::Damage);
        assert!(!harm.is_empty());
        assert!(harm.iter().all(|(from, to)| to - from >= 2.0), "{harm:?}");
        assert_eq!(ranges(&strip, starts, scale(20, 30), OutcomeKind::Damage), [], "out of view");
        let whole = ranges(&strip, starts, scale(2, 3), OutcomeKind::NoStaleWrite);
        assert_eq!(whole, [(0.0, 300.0)], "clipped to the view");
    }
}

//! Finds the start times of a strip that do damage.

use explore::Strip;
use kernel::{SimTime, Span};
use scenario::Tone;
use timeline::Scale;

/// Returns the first and the last start time of each range with damage.
fn harmful_starts(strip: &Strip) -> impl Iterator<Item = (SimTime, SimTime)> {
    let intervals = strip.intervals().iter().filter(|interval| interval.tone() == Some(Tone::Bad));
    intervals.map(|interval| (SimTime::ZERO + interval.from(), SimTime::ZERO + interval.to()))
}

fn distance(one: SimTime, other: SimTime) -> u64 {
    one.as_micros().abs_diff(other.as_micros())
}

/// Returns the middle of the range of harmful start times that is nearest to `at`, as a round number
/// if the range has one.
pub(super) fn middle_of_harm(strip: &Strip, at: SimTime) -> Option<SimTime> {
    let middle = |(from, to): (SimTime, SimTime)| {
        let middle = SimTime::from_micros((from.as_micros() + to.as_micros()) / 2);
        let rounded = [100, 10].map(|step| Scale::rounded(middle, Span::from_millis(step)));
        let precise = Scale::rounded(middle, Span::from_millis(1)).min(to);
        rounded.into_iter().find(|at| (from..=to).contains(at)).unwrap_or(precise)
    };
    harmful_starts(strip).map(middle).min_by_key(|middle| distance(*middle, at))
}

/// Returns the start time with damage that is nearest to `at`. `None` if none is within `near`.
pub(super) fn nearest_harm(strip: &Strip, at: SimTime, near: Span) -> Option<SimTime> {
    let nearest = harmful_starts(strip)
        .map(|(from, to)| at.clamp(from, to))
        .min_by_key(|start| distance(*start, at))?;
    (distance(nearest, at) <= near.as_micros()).then_some(nearest)
}

#[cfg(test)]
mod tests {
    use document::Document;

    use super::*;

    /// Start times of A's pause from 0 to 10 s, without a fence. Two short ranges do damage.
    fn strip() -> Strip {
        let mut document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
        document.set("store.billing.kind", "unfenced").unwrap();
        Strip::of(&document, &"fault.a-pause.at=0s..10s".parse().unwrap()).unwrap()
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_start_near_damage_snaps_into_it() {
        let strip = strip();
        let (from, to) = harmful_starts(&strip).next().unwrap();
        let near = Span::from_millis(50);
        let nearest = |at| nearest_harm(&strip, at, near);
        assert_eq!(nearest(to + Span::from_millis(40)), Some(to));
        assert_eq!(nearest(to + Span::from_millis(60)), None);
        assert_eq!(nearest(from), Some(from), "it is there already");
    }
}

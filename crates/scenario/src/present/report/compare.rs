//! Finds the differences between two runs.

use explain::words::events::Event;
use kernel::SimTime;

use crate::present::run::Run;

/// Events that occur in only one of two runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Divergence {
    /// Indices of the first run's events that the second run does not have.
    pub one: Vec<usize>,
    /// Indices of the second run's events that the first run does not have.
    pub other: Vec<usize>,
    /// Time of the first difference.
    pub first: Option<SimTime>,
}

/// Maximum time between two matching events, in microseconds. Another lock service answers some
/// milliseconds earlier or later; that alone is no difference.
const TOLERANCE_MICROS: u64 = 100_000;
/// The same for a recording, in which the requests of a program take some time each.
const RECORDED_TOLERANCE_MICROS: u64 = 250_000;

/// Compares the events of two runs. Two events match if process, kind and tone are equal and their
/// times are close. Each event matches at most one event of the other run.
pub fn divergence(one: &Run, other: &Run) -> Divergence {
    let is_recorded = one.is_recorded() || other.is_recorded();
    let tolerance = if is_recorded { RECORDED_TOLERANCE_MICROS } else { TOLERANCE_MICROS };
    // The sending of a write is listed only after a race. The event of its result is always compared.
    let is_compared = |event: &Event| event.kind != document::model::EventKind::Sent;
    let mut free: Vec<bool> = other.events.iter().map(is_compared).collect();
    let mut divergence = Divergence::default();
    for (nth, event) in one.events.iter().enumerate().filter(|(_, event)| is_compared(event)) {
        let first = other
            .events
            .partition_point(|candidate| candidate.at.as_micros() + tolerance < event.at.as_micros());
        let nearby = other.events.iter().enumerate().skip(first);
        let is_same = |(index, candidate): &(usize, &Event)| {
            free[*index]
                && candidate.kind == event.kind
                && candidate.tone == event.tone
                && other.name(candidate.process) == one.name(event.process)
        };
        let mut nearby =
            nearby.take_while(|(_, candidate)| candidate.at.as_micros() <= event.at.as_micros() + tolerance);
        match nearby.find(is_same) {
            Some((index, _)) => free[index] = false,
            None => divergence.one.push(nth),
        }
    }
    divergence.other = (0..other.events.len()).filter(|index| free[*index]).collect();
    let at = |run: &Run, places: &[usize]| places.first().and_then(|index| Some(run.events.get(*index)?.at));
    divergence.first = at(one, &divergence.one).into_iter().chain(at(other, &divergence.other)).min();
    divergence
}

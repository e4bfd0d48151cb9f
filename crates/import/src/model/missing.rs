//! Finds the holders, promotions, losses and pauses of a log that are not in a run.

use super::check::Outcome;
use super::draft::Draft;
use super::incident::holder_after;
use crate::Kind;
use crate::formats::{Family, Nuance};
use crate::history::{Event, History};
use crate::time::{MINUTE, Millis, SECOND};

/// Returns the time within which several lines can announce one acquisition. A database takes a while for its promotion.
fn one_acquisition(history: &History) -> Millis {
    if history.family == Family::ClientGo { 2 * SECOND } else { MINUTE }
}

/// Meaning of an event for the terms of the lock.
struct Change {
    /// Party that the line shows as the holder.
    holder: Option<usize>,
    begins_term: bool,
    ends_term: bool,
}

/// Returns the events that the run lacks, in the order of time. [`Outcome::against`] has those of the run's own time
/// that contradict it. Without an outcome, the run has only the first holder.
pub(super) fn missing<'a>(draft: &Draft<'a>, outcome: Option<&Outcome>) -> Vec<&'a Event> {
    let mut missing = Vec::new();
    for (event, change) in changes(draft.history) {
        let is_missing = if event.kind == Kind::Paused {
            !has_pause(draft, event)
        } else if event.kind == Kind::Demoted {
            true
        } else if draft.incident.is_some_and(|(incident, _)| std::ptr::eq(incident.event, event)) {
            false
        } else {
            lacks_change(draft, outcome, event.at, &change)
        };
        if is_missing {
            missing.push(event);
        }
    }
    missing
}

fn changes(history: &History) -> impl Iterator<Item = (&Event, Change)> {
    let (mut holder, mut acquired) = (None, Millis::MIN);
    history.events.iter().map(move |event| {
        let is_of_holder = holder == Some(event.party);
        let begins_term =
            event.kind == Kind::Acquired && (!is_of_holder || event.at > acquired + one_acquisition(history));
        let ends_term = match event.kind {
            Kind::GaveUp => true,
            Kind::Follows if event.entry.nuance == Nuance::Vacant => holder.is_some(),
            Kind::ShutDown | Kind::Follows | Kind::Waiting => is_of_holder,
            _ => false,
        };
        if event.kind == Kind::Acquired || (event.shows_holder() && !is_of_holder) {
            acquired = event.at;
        }
        holder = if ends_term { None } else { holder_after(holder, event) };
        let shown = if event.shows_holder() { Some(event.party) } else { history.leader_in(event) };
        (event, Change { holder: shown, begins_term, ends_term })
    })
}

fn lacks_change(draft: &Draft, outcome: Option<&Outcome>, at: Millis, change: &Change) -> bool {
    // The acquisition with which the run begins.
    let acquired = draft.incident.map_or(Some(draft.starts()), |(incident, _)| incident.acquired);
    let differs_from = |holder: Option<usize>| change.holder.is_some_and(|shown| Some(shown) != holder);
    match outcome {
        Some(during) if during.checked.contains(&at) => {
            let never_holds = change.holder.is_some_and(|shown| !during.holders.contains(&shown));
            never_holds && acquired.is_none_or(|acquired| at > acquired)
        }
        Some(ended) if at > *ended.checked.end() => {
            change.ends_term || change.begins_term || differs_from(ended.last_holder)
        }
        // Before the run, and in one without a fault, only its first holder has a term.
        _ => {
            let is_first_term = acquired
                .is_some_and(|acquired| (0..=one_acquisition(draft.history)).contains(&(acquired - at)));
            change.ends_term || (change.begins_term && !is_first_term) || differs_from(draft.holder())
        }
    }
}

/// Returns whether the fault is the pause that a line reports. Two monitors of a process can report one pause.
fn has_pause(draft: &Draft, line: &Event) -> bool {
    let Some((incident, plan)) = draft.incident else { return false };
    let begins = |pause: &Event| pause.at - pause.entry.duration.unwrap_or_default();
    let is_same =
        |own: &Event| own.entry.writer == line.entry.writer && begins(own) < line.at && begins(line) < own.at;
    let is_stall = plan.fault_id == "pause" && incident.has_stalled() && plan.begins < line.at;
    (plan.has_reported_pause() || is_stall) && incident.pause.is_some_and(is_same)
}

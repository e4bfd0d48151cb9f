//! Finds the facts of a log for which a run has no place: other terms, pauses and outages.

use super::compare::{Comparison, Mismatch};
use super::draft::Draft;
use super::incident::{Incident, holder_after};
use crate::formats::{Family, Nuance};
use crate::history::{Event, History};
use crate::time::{MINUTE, Millis, SECOND};
use crate::{Fact, FactValue, Kind};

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

/// Returns the facts that the run lacks, in the order of time, but failed requests last. [`Comparison::mismatches`] has
/// those of the run's own time that contradict it.
pub(super) fn missing<'a>(comparison: &Comparison<'a, '_>) -> Vec<Mismatch<'a>> {
    let draft = comparison.draft;
    let (mut missing, mut requests) = (Vec::new(), Vec::new());
    for (event, change) in changes(draft.history) {
        let lacking = |fact| Mismatch::of_times(event, fact, Some(event.at), None);
        let is_of_incident = |is_same: fn(&Incident<'a>) -> Option<&'a Event>| {
            draft
                .incident
                .and_then(|(incident, _)| is_same(incident))
                .is_some_and(|own| std::ptr::eq(own, event))
        };
        if event.kind == Kind::Paused {
            missing.extend((!has_pause(draft, event)).then(|| Mismatch::of_truth(event, Fact::Pause, true)));
        } else if event.kind == Kind::Demoted {
            missing.push(lacking(Fact::Loss));
        } else if is_of_incident(|incident| Some(incident.event))
            || is_of_incident(|incident| incident.release)
        {
            continue;
        } else if lacks_change(comparison, event.at, &change) {
            missing.push(match change {
                Change { ends_term: true, .. } => lacking(Fact::Loss),
                Change { begins_term: true, .. } => lacking(Fact::Acquisition),
                Change { holder, .. } => {
                    comparison.of_holders(event, holder, comparison.run.holder_at(event.at))
                }
            });
        } else if event.entry.nuance == Nuance::Release {
            requests.push(Mismatch {
                simulated: FactValue::None,
                ..Mismatch::of_truth(event, Fact::Release, false)
            });
        } else if event.kind == Kind::Failsafe {
            requests.push(Mismatch::of_truth(event, Fact::Failsafe, true));
        } else if event.is_outage() {
            requests.extend(comparison.outage(event));
        }
    }
    missing.extend(requests);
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

fn lacks_change(comparison: &Comparison, at: Millis, change: &Change) -> bool {
    let Comparison { draft, run } = comparison;
    // The acquisition with which the run begins.
    let acquired = draft.incident.map_or(Some(run.starts), |(incident, _)| incident.acquired);
    let differs_from = |holder: Option<usize>| change.holder.is_some_and(|shown| Some(shown) != holder);
    // Before the run, and in one without an incident, only its first holder has a term.
    if draft.incident.is_none() || at < comparison.first_checked() {
        let is_first_term =
            acquired.is_some_and(|acquired| (0..=one_acquisition(draft.history)).contains(&(acquired - at)));
        return change.ends_term || (change.begins_term && !is_first_term) || differs_from(draft.holder());
    }
    if at > run.ends {
        return change.ends_term
            || change.begins_term
            || differs_from(run.holds.last().and_then(|last| last.party));
    }
    let never_holds = change.holder.is_some_and(|shown| run.holds_of(shown).next().is_none());
    never_holds && acquired.is_none_or(|acquired| at > acquired)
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

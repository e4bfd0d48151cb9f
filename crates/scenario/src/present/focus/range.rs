//! Chooses the time range that shows the steps.

use judge::facts::{Facts, Loss};
use kernel::{SimTime, Span};

use super::{Focus, StepSubject};

/// Steps within this time give no scale for the range.
const MOMENT: Span = Span::from_secs(1);

/// Returns the range of the steps, with their context and a margin. `end` is the end of the run.
pub(super) fn of(focus: &Focus, facts: &Facts, end: SimTime) -> (SimTime, SimTime) {
    let (Some(first), Some(last)) = (focus.steps.first(), focus.steps.last()) else {
        return (SimTime::ZERO, end);
    };
    let whole = end.since(SimTime::ZERO);
    let (mut from, mut to) = (first.at, last.at.max(focus.decisive.map_or(last.at, |(_, to)| to)));
    for part in &focus.wait {
        (from, to) = (from.min(part.from), to.max(part.until));
    }
    let span = to.since(from);
    let span = if span < MOMENT { span.max(whole.scaled(1, 20)) } else { span };
    if let Some(next) = end_of_vacancy(facts, last.at).filter(|next| *next <= to + span.scaled(3, 1)) {
        to = to.max(next);
    }
    // The context may at most double the range.
    let (earliest, latest) = (from.saturating_sub(span), to + span);
    for at in context(focus, facts).filter(|at| (earliest..=latest).contains(at)) {
        (from, to) = (from.min(at), to.max(at));
    }
    // The first lease needs room for its name, and the last write for its result.
    let span = to.since(from).max(span);
    let is_held =
        facts.leases.iter().any(|lease| lease.granted < from && lease.ended.is_none_or(|(at, _)| at >= from));
    let lead = span.scaled(1, if is_held { 4 } else { 16 });
    let trail = span.scaled(1, if matches!(last.subject, StepSubject::Write(_)) { 3 } else { 4 });
    let (from, to) = (from.saturating_sub(lead), (to.max(from + span) + trail).min(end));
    // A small part of the run is not worth hiding.
    let slack = to.since(from).scaled(1, 6);
    (
        if from.since(SimTime::ZERO) < slack { SimTime::ZERO } else { from },
        if end.since(to) < slack { end } else { to },
    )
}

/// Returns when a lock has a holder again, if its last one has given it up by this instant.
fn end_of_vacancy(facts: &Facts, at: SimTime) -> Option<SimTime> {
    let (earlier, later) = facts.beliefs.split_at(facts.beliefs.partition_point(|belief| belief.from <= at));
    let last = earlier.last()?;
    let (ended, why) = last.ended?;
    if ended > at || why == Loss::Released {
        return None;
    }
    later.iter().find(|next| next.lock == last.lock).map(|next| next.from)
}

/// Returns the other ends of the steps' faults and leases, and the time of the last duplicate.
fn context<'a>(focus: &'a Focus, facts: &'a Facts) -> impl Iterator<Item = SimTime> + 'a {
    let other_ends = focus.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Fault(fault) => facts.block(fault)?.until,
        StepSubject::Lease(lease) => Some(facts.leases[lease].granted),
        StepSubject::Write(_) | StepSubject::Process => None,
    });
    other_ends.chain(facts.writes.iter().rfind(|write| write.duplicates > 0).map(|write| write.at))
}

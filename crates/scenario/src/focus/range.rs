//! Chooses the time range that shows the steps.

use kernel::SimTime;

use super::StepSubject;
use crate::facts::Facts;
use crate::why::Account;

/// Returns the range of the steps, with their context and a margin. `end` is the end of the run.
pub(super) fn of(account: &Account, facts: &Facts, end: SimTime) -> (SimTime, SimTime) {
    let (Some(first), Some(last)) = (account.steps.first(), account.steps.last()) else {
        return (SimTime::ZERO, end);
    };
    let whole = end.since(SimTime::ZERO);
    let (mut from, mut to) = (first.at, last.at.max(account.decisive.map_or(last.at, |(_, to)| to)));
    let span = to.since(from).max(whole.scaled(1, 20));
    // The context may at most double the range.
    let (earliest, latest) = (from.saturating_sub(span), to + span);
    for at in context(account, facts).filter(|at| (earliest..=latest).contains(at)) {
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

/// Returns the other ends of the steps' faults and leases, and the time of the last duplicate.
fn context<'a>(account: &'a Account, facts: &'a Facts) -> impl Iterator<Item = SimTime> + 'a {
    let other_ends = account.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Fault(fault) => facts.blocks.iter().find(|block| block.fault == fault)?.until,
        StepSubject::Lease(lease) => Some(facts.leases[lease].granted),
        StepSubject::Write(_) | StepSubject::Process => None,
    });
    other_ends.chain(facts.writes.iter().rfind(|write| write.duplicates > 0).map(|write| write.at))
}

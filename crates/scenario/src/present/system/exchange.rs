//! The range of time in which the messages of a grant or an election can be seen.

use judge::peers::message_behind;
use judge::world::topology::Group;
use kernel::{RecordId, SimTime, Span};

use crate::present::focus::FocusStep;
use crate::present::run::Run;

/// Length of the range in delays of a message, before and after the decision. A phone has room for both together.
const DELAYS_BEFORE: u64 = 24;
const DELAYS_AFTER: u64 = 8;

/// Returns the range with the requests and answers of a step; `None` unless the step states a grant or an election.
pub fn exchange(run: &Run, step: &FocusStep) -> Option<(SimTime, SimTime)> {
    let decision = step.decision?;
    let (server, at) = run.trace.get(decision).map(|record| (record.process, record.at))?;
    let causes: Vec<RecordId> =
        std::iter::successors(message_behind(&run.trace, decision), |sent| message_behind(&run.trace, *sent))
            .take(DELAYS_BEFORE as usize)
            .collect();
    let sent = causes.iter().filter_map(|sent| run.trace.get(*sent));
    // A region decides without the others.
    let servers = run.topology.group(Group::LockService).filter(|_| !run.scenario.lock.has_regions());
    let others = servers.chain(run.topology.group(Group::Workers));
    let partner = others.map(|member| member.process).find(|other| *other != server)?;
    let delay = run.usual_delay(server, partner);
    if run.is_recorded() || delay == Span::ZERO {
        return None;
    }
    let earliest = at.saturating_sub(delay.times(DELAYS_BEFORE));
    let first = sent.map(|record| record.at).filter(|sent| *sent >= earliest).min().unwrap_or(at);
    let learned = run
        .facts
        .beliefs
        .iter()
        .find(|belief| run.facts.lease_of(belief).is_some_and(|lease| lease.record == decision));
    let answered = learned.map_or(at, |belief| belief.from).clamp(at, at + delay.times(DELAYS_AFTER));
    Some((first.saturating_sub(delay), (answered.max(at + delay.times(2)) + delay).min(run.horizon())))
}

//! The stages of an election or a promotion, for a playback.

use kernel::{InputKind, RecordKind, SimTime, Span};

use super::flights::Flight;
use super::phrases;
use crate::judge::facts::{DeadlineBy, Failover, Succession};
use crate::present::run::Run;

/// Number of records before a leader's note among which its timeout is expected.
const CAUSES_MAX: usize = 32;

/// A part of a failover that is worth watching in the picture "Now".
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Stage {
    pub from: SimTime,
    /// The last instant that still shows what the sentence says.
    pub to: SimTime,
    pub sentence: String,
}

/// Returns the stages of a failover in order: the successor's timeout, its request for votes, the deciding vote, and what
/// becomes of the leases. A promotion has no votes, and a restart has no stages.
pub fn stages(run: &Run, failover: &Failover) -> Vec<Stage> {
    let mut terms = run.facts.leader_terms.iter();
    let term = terms.find(|term| Some((term.process, term.from)) == failover.successor);
    let Some(term) =
        term.filter(|term| term.process != failover.server || failover.how == Succession::Election)
    else {
        return Vec::new();
    };
    let (successor, is_election) = (run.name(term.process), failover.how == Succession::Election);
    let just_before = |at: SimTime| at.saturating_sub(Span::from_micros(1));
    let causes = std::iter::successors(run.trace.get(term.record), |record| run.trace.get(record.cause));
    let causes: Vec<_> = causes.take(CAUSES_MAX).take_while(|record| record.at >= failover.from).collect();
    let mut all = Vec::new();

    let timer = causes.iter().find(|record| matches!(record.what, RecordKind::Input(InputKind::Timer(_))));
    if let Some(timer) = timer.filter(|timer| timer.process == term.process) {
        let sentence = if is_election {
            format!("{successor} hears from no leader, and its election timer runs out.")
        } else {
            format!("{successor} hears nothing from the primary, and waits for its timeout.")
        };
        all.push(Stage { from: failover.from, to: just_before(timer.at).max(failover.from), sentence });
    }

    let mut flights = causes.iter().filter_map(|record| Flight::of(run, record));
    if let (Some(vote), Some(request)) = (flights.next(), flights.next())
        && phrases::is_granted_vote(vote.msg)
    {
        let stage = |flight: Flight<'_>, sentence: String| Stage {
            from: flight.record.at,
            to: just_before(flight.ends).max(flight.record.at),
            sentence,
        };
        all.push(stage(
            request,
            format!("{successor} asks the other servers for their votes in term {}.", term.term),
        ));
        let voter = run.name(vote.record.process);
        all.push(stage(vote, format!("{voter} votes for {successor}. That makes a majority.")));
    }

    let deadlines = failover.leases.iter().flat_map(|(lease, _)| &run.facts.leases[*lease].deadlines);
    let restart = deadlines
        .filter(|deadline| deadline.by == DeadlineBy::NewLeader)
        .map(|deadline| deadline.set)
        .find(|set| *set >= term.from);
    let role = if is_election { "is the new leader." } else { "is promoted, with the data that it has." };
    let sentence = format!("{successor} {role}{}", failover.fates(&run.facts, &run.topology));
    all.push(Stage { from: term.from, to: restart.unwrap_or(term.from), sentence });
    all
}

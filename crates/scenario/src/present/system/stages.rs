//! The stages of a commit, an election or a promotion, for a playback.

use document::text::{join_words, possessive};
use explain::words::failover::lease_fates;
use judge::facts::{DeadlineBy, Failover, Succession};
use judge::peers::PeerMessage;
use judge::world::topology::Group;
use kernel::{InputKind, RecordKind, SimTime, Span};

use super::flights::Flight;
use crate::present::focus::{LeaseEvent, MarkSubject};
use crate::present::run::Run;

/// Number of records before a leader's note among which its timeout is expected.
const CAUSES_MAX: usize = 32;

/// A part of a commit or a failover that is worth watching in the picture "Now".
#[derive(Clone, PartialEq, Eq, Debug)]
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
        && PeerMessage::is_granted_vote(vote.record)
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
    let sentence = format!("{successor} {role}{}", lease_fates(failover, &run.facts, &run.topology));
    all.push(Stage { from: term.from, to: restart.unwrap_or(term.from), sentence });
    all
}

fn just_before(at: SimTime) -> SimTime {
    at.saturating_sub(Span::from_micros(1))
}

/// Returns the stages of the grant that the next leader inherits in the focus of a run: its copies, the confirmation that
/// makes a majority, and the grant. There are none unless that commit has led to the grant at once.
pub fn commit_stages(run: &Run) -> Vec<Stage> {
    let inherited = run.focus.marks.iter().find_map(|mark| match mark.subject {
        MarkSubject::Lease(lease, LeaseEvent::Copied { .. }) => Some(lease),
        _ => None,
    });
    inherited.and_then(|lease| stages_of_grant(run, lease)).unwrap_or_default()
}

fn stages_of_grant(run: &Run, index: usize) -> Option<Vec<Stage>> {
    let (logs, lease) = (run.logs(), &run.facts.leases[index]);
    let entry = logs.entry_of(index)?;
    let (first, commit) = (logs.writes_of(entry).next()?, &logs.commits[logs.entries[entry].commit?]);
    if (commit.at, commit.leader) != (lease.granted, first.server) || first.at < run.focus.from {
        return None;
    }
    let confirmation = run.trace.get(commit.confirmation)?;
    let holders = logs.servers_with(entry, commit.at);
    let followers: Vec<&str> = holders[1..].iter().map(|server| run.name(*server)).collect();
    let (leader, worker) = (run.name(commit.leader), run.name(lease.worker));
    let servers = run.topology.group(Group::LockService).count();
    let with_token =
        lease.token.map(|token| format!(", with token {}", run.terms.token(token))).unwrap_or_default();
    let copy = format!(
        "{leader} stores {} request in its log, and copies it to {}.",
        possessive(worker),
        join_words(&followers, "and")
    );
    let majority = format!(
        "{} confirms its copy. That makes a majority, {} of {servers}, so the entry is committed.",
        run.name(confirmation.process),
        servers / 2 + 1
    );
    Some(vec![
        Stage { from: first.at, to: just_before(confirmation.at).max(first.at), sentence: copy },
        Stage { from: confirmation.at, to: just_before(commit.at).max(confirmation.at), sentence: majority },
        Stage {
            from: commit.at,
            to: commit.at,
            sentence: format!("Only now does {leader} grant {worker} the lock{with_token}."),
        },
    ])
}

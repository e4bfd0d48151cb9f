//! Marks for the messages that begin and decide an election, for the leader lease that should end before it, and for
//! the stale read if it does not.

use actors::Actor;
use document::model::Reads;
use explain::steps::LogEvent;
use judge::facts::{Clocks, LeaderTerm, StaleRead};
use judge::peers::PeerMessage;
use kernel::{InputKind, Mono, RecordKind, SimTime};
use locks::{ClockReading, Server};

use super::{ElectionEvent, MarkSubject, Marks};
use crate::present::system::{Message, sent_between, vote_behind};

impl Marks<'_> {
    /// Marks the election that is a step, or else the first one in the range.
    pub(super) fn election(&mut self) {
        let run = self.run;
        let terms = run.facts.leader_terms.iter().enumerate();
        let in_range = terms.filter(|(_, term)| (run.focus.from..=run.focus.to).contains(&term.from));
        let is_step = |term: &LeaderTerm| run.focus.has_step(term.process, term.from);
        let elections =
            in_range.filter_map(|(index, term)| Some((index, term, vote_behind(run, term.record)?)));
        let Some((index, term, vote)) = elections.min_by_key(|(_, term, _)| !is_step(term)) else {
            return;
        };
        let Some(vote) = Message::deciding(run, vote) else { return };
        self.add(vote.sent, vote.from, MarkSubject::Election(index, ElectionEvent::DecidingVote));
        self.messages.push(vote);
        if let Some(at) = self.last_heartbeat(index, term) {
            self.add(at, term.process, MarkSubject::Election(index, ElectionEvent::LastHeartbeat));
        }
        if let Some(previous) = run.facts.leader_terms[..index].last()
            && let Some((from, until)) = self.last_leader_lease(previous, term.from)
        {
            self.add(from, previous.process, MarkSubject::LeaderLease { until });
        }
    }

    /// Adds the vote that a step's server refuses, and the requests of a step's candidate that reach nobody.
    pub(super) fn failed_votes(&mut self) {
        let run = self.run;
        for step in &run.focus.steps {
            if let Some(LogEvent::Lacked { vote, .. }) = step.log_event {
                self.messages.extend(Message::deciding(run, vote));
            }
            if let Some(reached) = step.missing_majority {
                self.add(step.at, step.process, MarkSubject::VotesMissing { reached });
                let requests = sent_between(run, step.at, step.at).filter(|(_, record)| {
                    record.process == step.process
                        && matches!(PeerMessage::of(record), Some(PeerMessage::VoteRequest { .. }))
                });
                self.messages.extend(requests.filter_map(|(id, _)| Message::deciding(run, id)));
            }
        }
    }

    /// Marks the stale read of a lock server that is a step. Returns false if there is none.
    pub(super) fn stale_read(&mut self) -> bool {
        let run = self.run;
        let is_step = |read: &StaleRead<'_>| {
            run.topology.kind_of(read.server).is_none() && run.focus.has_step(read.server, read.at)
        };
        let Some(read) = run.facts.stale_reads().find(is_step) else { return false };
        let misjudged = read.misjudged.map(|write| run.facts.writes_before(write).len());
        self.add(read.at, read.server, MarkSubject::StaleRead { incident: read.index, misjudged });
        true
    }

    /// Returns the start and the end of a leader's last lease before an election, if it answers reads from that.
    fn last_leader_lease(&self, leader: &LeaderTerm, election: SimTime) -> Option<(SimTime, SimTime)> {
        let run = self.run;
        if run.scenario.lock.reads()? != Reads::Lease {
            return None;
        }
        let end_of_term = leader.until.unwrap_or(run.end());
        let still_leads = SimTime::from_micros(end_of_term.min(election).as_micros().checked_sub(1)?);
        let world = run.world_at(still_leads)?;
        let (reads, end) = match world.machine(leader.process) {
            Actor::Lock(Server::Member(member), ..) => {
                (member.raft().config().reads, member.raft().lease_until()?)
            }
            Actor::Lock(Server::Etcd(member), ..) => {
                (member.raft().config().reads, member.raft().lease_until()?)
            }
            _ => return None,
        };
        let raft::Reads::Lease { span } = reads else { return None };
        let start = Mono::from_micros(end.as_micros().checked_sub(span.as_micros())?);
        let (clocks, host) = (Clocks::new(&run.trace), run.topology.host_of(leader.process));
        let when = |reading| clocks.when(host, leader.from, ClockReading::Mono(reading)).min(end_of_term);
        Some((when(start), when(end)))
    }

    /// Returns the last time before its campaign at which the winner of a term heard from the previous leader.
    fn last_heartbeat(&self, index: usize, term: &LeaderTerm) -> Option<SimTime> {
        let (facts, trace) = (&self.run.facts, &self.run.trace);
        let previous = facts.leader_terms[..index].last()?;
        let campaign =
            facts.campaigns.iter().rfind(|one| one.process == term.process && one.from <= term.from)?;
        let during_previous = trace.records().get(previous.record.index()?..term.record.index()?)?;
        let arrival = during_previous.iter().rfind(|record| {
            record.process == term.process
                && record.at <= campaign.from
                && matches!(record.what, RecordKind::Input(InputKind::Message))
                && trace.get(record.cause).is_some_and(|sent| {
                    sent.process == previous.process && previous.until.is_none_or(|until| sent.at <= until)
                })
        })?;
        Some(arrival.at)
    }
}

//! Steps for what the servers' logs decide in an election: a request that is never committed, a vote that is refused,
//! and the commit of a grant.

use judge::logs::{Entry, ServerLogs};
use kernel::{RecordId, RecordKind, SimTime};

use super::{Event, Rank, StepSubject, Steps, new_leader_in};
use crate::leaders::commits_by_majority;

/// An event of an entry. `entry` is its index in [`ServerLogs::entries`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogEvent {
    /// A leader stores a request that no leader commits.
    StoredInVain { entry: usize },
    /// That server drops it.
    Replaced { entry: usize },
    /// A server refuses its `vote` to a candidate that lacks the entry.
    Lacked { entry: usize, vote: RecordId },
    /// The commit of the entry is the step's grant.
    Committed { entry: usize },
}

impl LogEvent {
    pub const fn entry(self) -> usize {
        let (Self::StoredInVain { entry }
        | Self::Replaced { entry }
        | Self::Lacked { entry, .. }
        | Self::Committed { entry }) = self;
        entry
    }
}

impl Steps<'_> {
    pub(super) fn logs(&mut self) {
        let explainer = self.explainer;
        if let Some(leader) = new_leader_in(&self.all)
            && leader.is_elected
            && commits_by_majority(explainer.assessor)
            && let Some(logs) = explainer.logs()
        {
            let elected = leader.term.from;
            let previous = explainer.facts.leader_terms.iter().rfind(|term| term.from < elected);
            let since = previous.map_or(SimTime::ZERO, |previous| previous.from);
            self.refused_vote(logs, since, elected);
            // If leadership is the lock, the election decides the grant.
            if !explainer.topology.tokens_are_terms {
                self.uncommitted_claim(logs, since, elected);
                self.commits(logs);
            }
        }
    }

    /// Adds the last request for a lock that a leader has stored in vain between two instants, and its replacement.
    fn uncommitted_claim(&mut self, logs: &ServerLogs, from: SimTime, to: SimTime) {
        let is_lost_claim = |entry: &Entry| entry.never_commits() && entry.decides_grant();
        let mut stored = logs.writes[logs.writes_between(from, to)].iter().flat_map(|write| &write.entries);
        let Some(&entry) = stored.rfind(|entry| is_lost_claim(&logs.entries[**entry])) else { return };
        let (Some(first), Some(worker)) = (logs.writes_of(entry).next(), logs.entries[entry].worker) else {
            return;
        };
        let copies = logs.servers_with(entry, self.explainer.activity.end).len();
        self.add(Rank::Context, first.at, first.server, Event::NeverCommitted { worker, copies }).log_event =
            Some(LogEvent::StoredInVain { entry });
        if let Some(replacement) = logs.replacement_of(entry, first.server) {
            self.add(Rank::Context, replacement.at, first.server, Event::EntryReplaced(worker)).log_event =
                Some(LogEvent::Replaced { entry });
        }
    }

    /// Adds the first vote between two instants that a server refused because of the candidate's log.
    fn refused_vote(&mut self, logs: &ServerLogs, from: SimTime, to: SimTime) {
        let Some(trace) = self.explainer.trace else { return };
        let records = trace.records();
        let first = records.partition_point(|record| record.at <= from);
        let later = (first as u32..).map(RecordId).zip(&records[first..]);
        let refusal = later
            .take_while(|(_, record)| record.at < to)
            .find_map(|(id, record)| Some((id, record, logs.entry_that_candidate_lacks(trace, record)?)));
        if let Some((vote, refusal, entry)) = refusal
            && let RecordKind::Sent { to: candidate, .. } = refusal.what
        {
            let event = Event::RefusedVote { candidate, worker: logs.entries[entry].worker };
            self.add(Rank::Context, refusal.at, refusal.process, event).log_event =
                Some(LogEvent::Lacked { entry, vote });
        }
    }

    /// Gives each step of a grant the entry whose commit it was. Beside a step about a log, such a grant is no filler.
    fn commits(&mut self, logs: &ServerLogs) {
        let is_about_log = self.all.iter().any(|step| step.log_event.is_some());
        for step in &mut self.all {
            if let (Event::Acquired(lease), StepSubject::Lease(index)) = (&step.fact.event, step.subject)
                && let Some(entry) = logs.entry_of(index)
                && logs.committed_at(entry) == Some(lease.granted)
            {
                step.log_event = Some(LogEvent::Committed { entry });
                if is_about_log && step.rank == Rank::Filler {
                    step.rank = Rank::Context;
                }
            }
        }
    }
}

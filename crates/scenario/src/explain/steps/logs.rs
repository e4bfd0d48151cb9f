//! Steps for what Raft's log decides in an election: a request that is never committed, and a vote that is refused.

use kernel::{RecordKind, SimTime};

use super::{Event, Rank, Steps, new_leader_in};
use crate::explain::leaders::commits_by_majority;
use crate::judge::logs::{Entry, ServerLogs};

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
            // If leadership is the lock, the election decides the grant.
            if !explainer.topology.tokens_are_terms {
                self.uncommitted_claim(logs, since, elected);
            }
            self.refused_vote(logs, since, elected);
        }
    }

    /// Adds the last request for a lock that a leader has stored in vain between two instants.
    fn uncommitted_claim(&mut self, logs: &ServerLogs, from: SimTime, to: SimTime) {
        let is_lost_claim = |entry: &Entry| entry.never_commits() && entry.decides_grant();
        let mut stored = logs.writes[logs.writes_between(from, to)].iter().flat_map(|write| &write.entries);
        let Some(&entry) = stored.rfind(|entry| is_lost_claim(&logs.entries[**entry])) else { return };
        let (Some(first), Some(worker)) = (logs.writes_of(entry).next(), logs.entries[entry].worker) else {
            return;
        };
        let copies = logs.servers_with(entry, self.explainer.activity.end).len();
        let mut writes = logs.writes.iter();
        let replacement =
            writes.find(|write| write.server == first.server && write.replaced.contains(&entry));
        let event = Event::NeverCommitted { worker, copies, replaced: replacement.map(|write| write.at) };
        self.add(Rank::Context, first.at, first.server, event);
    }

    /// Adds the first vote between two instants that a server refused because of the candidate's log.
    fn refused_vote(&mut self, logs: &ServerLogs, from: SimTime, to: SimTime) {
        let Some(trace) = self.explainer.trace else { return };
        let records = trace.records();
        let later = records[records.partition_point(|record| record.at <= from)..].iter();
        let mut during = later.take_while(|record| record.at < to);
        let refusal =
            during.find_map(|record| Some((record, logs.entry_that_candidate_lacks(trace, record)?)));
        if let Some((refusal, entry)) = refusal
            && let RecordKind::Sent { to: candidate, .. } = refusal.what
        {
            let event = Event::RefusedVote { candidate, worker: logs.entries[entry].worker };
            self.add(Rank::Context, refusal.at, refusal.process, event);
        }
    }
}

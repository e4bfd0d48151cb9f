//! Marks for the way of a grant to the server that leads next.

use actors::types::{Msg, Note, SimTypes};
use document::model::Lock;
use kernel::{InputKind, ProcessId, Record, RecordKind, Span};
use locks::replicated::{MemberMsg, PackedMsg};
use locks::{Peer, etcd, redis_replicated};
use raft::Message;

use super::{LeaseEvent, MarkSubject, Marks};
use crate::judge::facts::{Clocks, Ending, LeaderTerm, Lease};
use crate::world::topology::Group;

/// Number of records before a grant that are searched for the confirmations of its log entry.
const SEARCHED_RECORDS: usize = 2_000;

/// A lease that was open when another server became the leader.
#[derive(Clone, Copy)]
struct Inherited<'a> {
    index: usize,
    lease: &'a Lease,
    /// Server that granted the lease.
    from: ProcessId,
    term: &'a LeaderTerm,
    /// Records from shortly before the grant to the start of the term.
    records: &'a [Record<SimTypes>],
    /// Index of the grant in `records`.
    grant: usize,
}

/// Returns the index up to which a record confirms the log to a leader.
fn confirmed(record: &Record<SimTypes>, leader: ProcessId) -> Option<u64> {
    let RecordKind::Sent { to, msg: Msg::Lock(msg), .. } = &record.what else { return None };
    let through = match msg {
        locks::Msg::Etcd(etcd::Msg::Peer(Message::Accepted { through, .. })) => *through,
        locks::Msg::Member(PackedMsg::Other(msg)) => match **msg {
            MemberMsg::Raft(Message::Accepted { through, .. }) => through,
            _ => return None,
        },
        _ => return None,
    };
    (*to == leader).then_some(through)
}

fn sends_state(record: &Record<SimTypes>) -> bool {
    let RecordKind::Sent { msg: Msg::Lock(locks::Msg::Peer(peer)), .. } = &record.what else { return false };
    matches!(&**peer, Peer::Redis(redis_replicated::Peer::State(state)) if !state.is_vote())
}

impl<'a> Marks<'a> {
    pub(super) fn replication(&mut self) {
        let run = self.run;
        // A term that is itself the grant has no copies.
        if run.topology.tokens_are_terms {
            return;
        }
        let range = run.focus.from..=run.focus.to;
        let mut terms = run.facts.leader_terms.iter().filter(|term| range.contains(&term.from));
        let Some(inherited) = terms.find_map(|term| self.inherited(term)) else { return };
        match &run.scenario.lock {
            Lock::RedisReplicated(redis) => self.replica(inherited, redis.lag.0),
            _ => self.majority(inherited),
        }
    }

    fn inherited(&self, term: &'a LeaderTerm) -> Option<Inherited<'a>> {
        let run = self.run;
        let is_open = |lease: &Lease| {
            lease.granted < term.from && lease.ended.is_none_or(|(ended, _)| ended >= term.from)
        };
        let takes_part = |lease: &Lease| run.focus.processes.contains(&lease.worker);
        let index = run.facts.leases.iter().rposition(|lease| is_open(lease) && takes_part(lease))?;
        let lease = &run.facts.leases[index];
        let (from, grant) = (run.trace.get(lease.record)?.process, lease.record.index()?);
        let first = grant.saturating_sub(SEARCHED_RECORDS);
        let records = run.trace.records().get(first..term.record.index()?)?;
        (from != term.process).then_some(Inherited {
            index,
            lease,
            from,
            term,
            records,
            grant: grant - first,
        })
    }

    /// Adds the first state with the grant that reached the next primary, or its absence.
    fn replica(&mut self, Inherited { index, lease, from, term, records, grant }: Inherited<'_>, lag: Span) {
        let trace = &self.run.trace;
        // Heartbeats repeat an older state for as long as the lag holds the grant back.
        let due = Clocks::new(trace).after(self.run.topology.host_of(from), lease.granted, lag);
        let is_copy = |record: &&Record<SimTypes>| {
            let is_arrival = matches!(record.what, RecordKind::Input(InputKind::Message));
            is_arrival
                && record.process == term.process
                && trace
                    .get(record.cause)
                    .is_some_and(|sent| sent.process == from && sent.at >= due && sends_state(sent))
        };
        let own_term =
            self.run.facts.leader_terms.iter().rfind(|own| own.process == from && own.from <= lease.granted);
        let last_chance = own_term.and_then(|own| own.until).map_or(term.from, |until| until.min(term.from));
        let is_lost = lease.ended == Some((term.from, Ending::Forgotten));
        let (at, event) = match records[grant..].iter().find(is_copy) {
            Some(copy) if !is_lost => (copy.at, LeaseEvent::Copied { from }),
            None if is_lost => (due.min(last_chance), LeaseEvent::NotCopied { from }),
            Some(_) | None => return,
        };
        self.add(at, term.process, MarkSubject::Lease(index, event));
    }

    /// Adds the followers that stored the grant, and the votes for the next leader.
    fn majority(&mut self, Inherited { index, lease, from, term, records, grant }: Inherited<'_>) {
        if matches!(lease.ended, Some((_, Ending::Forgotten))) {
            return;
        }
        // The entry of the grant is committed, so it is not after the last one that a follower has confirmed.
        let Some(entry) = records[..grant].iter().filter_map(|record| confirmed(record, from)).max() else {
            return;
        };
        let is_vote = |record: &&Record<SimTypes>| match record.what {
            RecordKind::Noted(Note::Raft(raft::Note::Voted { term: number, candidate })) => {
                number == term.term && candidate == term.process && candidate != record.process
            }
            _ => false,
        };
        for server in self.run.topology.group(Group::LockService) {
            let mut own = records.iter().filter(|record| record.process == server.process);
            if let Some(copy) = own.find(|record| confirmed(record, from) >= Some(entry)) {
                self.add(copy.at, copy.process, MarkSubject::Lease(index, LeaseEvent::Copied { from }));
            }
        }
        for vote in records[grant..].iter().filter(is_vote) {
            self.add(
                vote.at,
                vote.process,
                MarkSubject::Lease(index, LeaseEvent::Vote { candidate: term.process }),
            );
        }
    }
}

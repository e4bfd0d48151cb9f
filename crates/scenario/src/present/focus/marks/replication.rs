//! Marks for the way of a grant or a write to the server that leads next.

use actors::types::{Note, SimTypes};
use judge::facts::{Clocks, Ending, LeaderTerm, Lease};
use judge::logs::LogWrite;
use kernel::{ProcessId, Record, RecordKind, SimTime, Span};

use super::{LeaseEvent, MarkSubject, Marks};
use crate::present::focus::StepSubject;
use crate::present::system::Message;

/// A lease that was open when another server became the leader.
#[derive(Clone, Copy)]
struct Inherited<'a> {
    index: usize,
    lease: &'a Lease,
    /// Server that granted the lease.
    from: ProcessId,
    term: &'a LeaderTerm,
}

impl<'a> Marks<'a> {
    pub(super) fn replication(&mut self) {
        let run = self.run;
        // A term that is itself the grant has no copies.
        if run.topology.tokens_are_terms || self.lost_write().is_some() {
            return;
        }
        let range = run.focus.from..=run.focus.to;
        let mut terms = run.facts.leader_terms.iter().filter(|term| range.contains(&term.from));
        let Some(inherited) = terms.find_map(|term| self.inherited(term)) else { return };
        match run.scenario.lock.replicas() {
            Some(replicas) => self.replica(inherited, replicas.lag),
            None => self.majority(inherited),
        }
    }

    /// Adds the copy that a step's lost write has not got.
    fn lost_write(&mut self) -> Option<()> {
        let run = self.run;
        let (index, write, loss) = run.focus.steps.iter().find_map(|step| {
            let StepSubject::Write(index) = step.subject else { return None };
            let write = &run.facts.writes[index];
            Some((index, write, write.lost?))
        })?;
        let from = run.trace.get(write.record)?.process;
        // A primary can also lose a write with its own disk, or take it after its replacement.
        if from == loss.primary || loss.at == write.at {
            return None;
        }
        let lost = self.end_of_wait(from, write.at, run.scenario.lock.replicas()?.lag).min(loss.at);
        self.add(lost, loss.primary, MarkSubject::WriteNotCopied(index));
        self.messages.push(Message::lost_copy(write.worker, from, loss.primary, write.at..lost));
        Some(())
    }

    /// Returns the time at which a primary sends a change, or at which its term ends before that.
    fn end_of_wait(&self, primary: ProcessId, changed: SimTime, lag: Span) -> SimTime {
        let run = self.run;
        let due = Clocks::new(&run.trace).after(run.topology.host_of(primary), changed, lag);
        let term =
            run.facts.leader_terms.iter().rfind(|term| term.process == primary && term.from <= changed);
        term.and_then(|term| term.until).map_or(due, |until| until.min(due))
    }

    fn inherited(&self, term: &'a LeaderTerm) -> Option<Inherited<'a>> {
        let run = self.run;
        let is_open = |lease: &Lease| {
            lease.granted < term.from && lease.ended.is_none_or(|(ended, _)| ended >= term.from)
        };
        let takes_part = |lease: &Lease| run.focus.processes.contains(&lease.worker);
        let index = run.facts.leases.iter().rposition(|lease| is_open(lease) && takes_part(lease))?;
        let lease = &run.facts.leases[index];
        let from = run.trace.get(lease.record)?.process;
        (from != term.process).then_some(Inherited { index, lease, from, term })
    }

    /// Returns the writes with which other servers copy the grant from its server, before the next leader takes over.
    fn copies(&self, Inherited { index, from, term, .. }: Inherited<'_>) -> Vec<&'a LogWrite> {
        let (trace, logs) = (&self.run.trace, self.run.logs());
        let writes = logs.entry_of(index).into_iter().flat_map(|entry| logs.writes_of(entry).skip(1));
        let is_sent_by_grantor =
            |write: &LogWrite| trace.get(write.message).is_some_and(|sent| sent.process == from);
        writes.filter(|write| write.at <= term.from && is_sent_by_grantor(write)).collect()
    }

    /// Adds the copy that reached the next primary, or its absence. It waits at the primary for the lag.
    fn replica(&mut self, inherited @ Inherited { index, lease, from, term }: Inherited<'_>, lag: Span) {
        let run = self.run;
        let is_lost = lease.ended == Some((term.from, Ending::Forgotten));
        let copy = self.copies(inherited).into_iter().find(|copy| copy.server == term.process);
        let (message, event) = match copy {
            Some(copy) if !is_lost => {
                let Some(sent) = Message::deciding(run, copy.message) else { return };
                (
                    Message { sent: lease.granted, worker: Some(lease.worker), ..sent },
                    LeaseEvent::Copied { from },
                )
            }
            None if is_lost => {
                let lost = self.end_of_wait(from, lease.granted, lag).min(term.from);
                (
                    Message::lost_copy(lease.worker, from, term.process, lease.granted..lost),
                    LeaseEvent::NotCopied { from },
                )
            }
            Some(_) | None => return,
        };
        self.add(message.ends, term.process, MarkSubject::Lease(index, event));
        self.messages.push(message);
    }

    /// Adds the followers that stored the grant, and the votes for the next leader.
    fn majority(&mut self, inherited @ Inherited { index, lease, from, term }: Inherited<'_>) {
        let run = self.run;
        if matches!(lease.ended, Some((_, Ending::Forgotten))) {
            return;
        }
        for copy in self.copies(inherited) {
            self.add(copy.at, copy.server, MarkSubject::Lease(index, LeaseEvent::Copied { from }));
            self.messages.extend(Message::deciding(run, copy.message));
        }
        let is_vote = |record: &&Record<SimTypes>| match record.what {
            RecordKind::Noted(Note::Raft(raft::Note::Voted { term: number, candidate })) => {
                number == term.term && candidate == term.process && candidate != record.process
            }
            _ => false,
        };
        let since_grant = run.trace.records().get(lease.record.0 as usize..term.record.0 as usize);
        for vote in since_grant.unwrap_or_default().iter().filter(is_vote) {
            self.add(
                vote.at,
                vote.process,
                MarkSubject::Lease(index, LeaseEvent::Vote { candidate: term.process }),
            );
        }
    }
}
